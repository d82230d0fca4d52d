// Fails if the dashboard uses a function that one of the oldest supported browsers lacks. .ci/lint-scripts runs it.
// TypeScript says what a name refers to, and MDN's data says since when browsers have it.

const { relative } = require('node:path');
const ts = require('typescript');

/** @typedef {import('@mdn/browser-compat-data').Identifier} Entry */
/** @typedef {{name: string, entry: Entry}} Feature */

/** @type {import('@mdn/browser-compat-data').CompatData} */
const data = require(require.resolve('@mdn/browser-compat-data'));

/** @type {{browser: 'chrome'|'firefox', version: number}[]} */
const OLDEST = [
  { browser: 'chrome', version: 108 },
  { browser: 'firefox', version: 115 },
];

/**
 * Features whose absence a file handles.
 * @type {Record<string, string[]>}
 */
const WITH_FALLBACK = { 'static/ui/picture.js': ['Clipboard.write', 'ClipboardItem'] };

const { builtins } = data.javascript;
/** @type {Record<string, Entry>} */
const globals = { ...data.api.Window, ...data.api, ...builtins.Intl, ...builtins };

const files = ts.sys.readDirectory('static', ['.js'], ['vendor']);
const program = ts.createProgram(files, { allowJs: true, target: ts.ScriptTarget.ESNext, types: [] });
const checker = program.getTypeChecker();
const names = files.flatMap((file) => namesIn(/** @type {ts.SourceFile} */ (program.getSourceFile(file))));
const ownMethods = new Set(names.filter(definesMember).map(({ text }) => text));

/**
 * @param {ts.Node} node
 * @returns {ts.Identifier[]}
 */
function namesIn(node) {
  const found = ts.isIdentifier(node) ? [node] : [];
  node.forEachChild((child) => {
    found.push(...namesIn(child));
  });
  return found;
}

/** @param {ts.Identifier} name */
function definesMember(name) {
  return ts.isObjectLiteralElementLike(name.parent) && name.parent.name === name;
}

/** @param {Feature} feature */
function browsersWithout({ entry }) {
  return OLDEST.filter(({ browser, version }) => {
    const ranges = [entry.__compat?.support[browser] ?? []].flat();
    return !ranges.some((range) => {
      const isStandard = !range.flags && !range.prefix && !range.alternative_name;
      const added = Number(String(range.version_added).replace('≤', '')); // NaN if it never was
      const wasRemoved = Number(range.version_removed) <= version;
      return isStandard && added <= version && !wasRemoved;
    });
  });
}

/**
 * @param {string} name
 * @returns {Feature[]}
 */
const globalFeatures = (name) => (globals[name]?.__compat ? [{ name, entry: globals[name] }] : []);

/**
 * @param {string} owner
 * @param {string} key
 * @returns {Feature[]}
 */
function memberFeatures(owner, key) {
  const entries = [globals[owner]?.[key], globals[owner]?.[`${key}_static`]];
  return entries.filter((entry) => entry?.__compat).map((entry) => ({ name: `${owner}.${key}`, entry }));
}

/** @param {ts.Symbol} [symbol] */
function isOurs(symbol) {
  return symbol?.declarations?.every((node) => !node.getSourceFile().isDeclarationFile) ?? false;
}

/**
 * The names of a type and of those that it extends.
 * @param {ts.Type} type
 * @returns {string[]}
 */
function typeNames(type) {
  if (type.isUnionOrIntersection()) return type.types.flatMap(typeNames);
  const name = checker.getApparentType(type).getSymbol()?.name ?? '';
  return [name, ...(type.getBaseTypes() ?? []).flatMap(typeNames)];
}

/**
 * The features that `receiver.key` may be.
 * @param {ts.Node} receiver
 * @param {string} key
 * @param {boolean} isCalled
 */
function propertyFeatures(receiver, key, isCalled) {
  const type = checker.getTypeAtLocation(receiver);
  if (isOurs(type.getProperty(key))) return [];
  const text = receiver.getText().replace(/^(globalThis|window)\./, '');
  if (text === 'globalThis' || text === 'window') return globalFeatures(key);
  const known = [text, ...typeNames(type)].flatMap((owner) => memberFeatures(owner, key));
  if (known.length > 0 || !isCalled || ownMethods.has(key)) return known;
  // The type says nothing, so this may be a method of any common object.
  const owners = [...Object.keys(builtins), 'Document', 'Element', 'HTMLElement', 'HTMLDialogElement', 'Response'];
  return owners.flatMap((owner) => memberFeatures(owner, key));
}

/**
 * The features that a name may refer to. A name before `?.` may be missing, and has none.
 * @param {ts.Identifier} name
 */
function featuresOf(name) {
  const { parent, text } = name;
  const isProperty = ts.isPropertyAccessExpression(parent) && parent.name === name;
  if (isProperty) {
    const user = parent.parent;
    const isCalled = ts.isCallExpression(user) && user.expression === parent;
    const isOptional = (isCalled || ts.isPropertyAccessExpression(user)) && user.questionDotToken;
    return isOptional ? [] : propertyFeatures(parent.expression, text, isCalled);
  }
  if (ts.isBindingElement(parent) && (parent.propertyName ?? parent.name) === name) {
    const source = parent.parent.parent.initializer;
    return source ? propertyFeatures(source, text, false) : [];
  }
  return isOurs(checker.getSymbolAtLocation(name)) ? [] : globalFeatures(text);
}

/** @param {ts.Identifier} node */
function check(node) {
  const features = featuresOf(node);
  const isMissing = features.length > 0 && features.every((feature) => browsersWithout(feature).length > 0);
  if (!isMissing) return;
  const file = node.getSourceFile();
  const path = relative('.', file.fileName);
  if (WITH_FALLBACK[path]?.includes(features[0].name)) return;
  const line = file.getLineAndCharacterOfPosition(node.getStart()).line + 1;
  const browsers = browsersWithout(features[0]).map(({ browser, version }) => `${browser} ${version}`);
  console.log(`${path}:${line}: ${features[0].name} is missing in ${browsers.join(' and ')}`);
  process.exitCode = 1;
}

names.forEach(check);
