// Reads a JSON Schema of the OpenAPI description one level at a time, so that it may contain itself.

import { deref } from './openapi.js';

/** @typedef {Record<string, any>} Schema */
/** @typedef {{name: string, required: boolean, schema: Schema}} Field */

// Keywords that restrict a value, shown under their names in JSON Schema.
const RULES = [
  'format',
  'default',
  'minimum',
  'maximum',
  'minLength',
  'maxLength',
  'minItems',
  'maxItems',
  'maxProperties',
  'pattern',
];

/**
 * Follows a reference, whose name becomes the title, and turns "X or null" into a type that allows null.
 * @param {Schema} spec
 * @param {Schema} schema
 * @returns {Schema}
 */
export function resolve(spec, schema) {
  const { $ref, anyOf, ...own } = schema;
  if ($ref) return { title: $ref.split('/').at(-1), ...resolve(spec, deref(spec, schema)), ...own };
  const notNull = anyOf?.filter((/** @type {Schema} */ choice) => choice.type !== 'null');
  if (notNull?.length !== 1) return schema;
  const only = resolve(spec, notNull[0]);
  return { ...only, type: anyOf.length > 1 ? [only.type, 'null'].flat() : only.type, ...own };
}

/**
 * The schema of the elements of an array, however deeply nested; any other schema itself.
 * @param {Schema} spec
 * @param {Schema} schema
 * @returns {Schema}
 */
export function elementOf(spec, schema) {
  const resolved = resolve(spec, schema);
  return resolved.items ? elementOf(spec, resolved.items) : resolved;
}

/**
 * The type as TypeScript would write it, such as "QueueData[] | null".
 * @param {Schema} spec
 * @param {Schema} schema
 * @returns {string}
 */
export function typeName(spec, schema) {
  const { type = 'any', title, items = {} } = resolve(spec, schema);
  const names = [type].flat().map((name) => {
    if (name === 'object') return title ?? name;
    if (name !== 'array') return name;
    const element = typeName(spec, items);
    return element.includes('|') ? `(${element})[]` : `${element}[]`;
  });
  return names.join(' | ');
}

/**
 * The restrictions of a value and of its elements, each as a keyword and its values.
 * @param {Schema} spec
 * @param {Schema} schema
 * @returns {[string, unknown[]][]}
 */
export function rulesOf(spec, schema) {
  const resolved = resolve(spec, schema);
  /** @type {[string, unknown[]][]} */
  const rules = RULES.filter((keyword) => keyword in resolved).map((keyword) => [keyword, [resolved[keyword]]]);
  if (resolved.enum) rules.unshift(['enum', resolved.enum]);
  for (const part of ['items', 'propertyNames']) {
    if (!resolved[part]) continue;
    for (const [keyword, values] of rulesOf(spec, resolved[part])) rules.push([`${part}.${keyword}`, values]);
  }
  return rules;
}

/**
 * The fields of an object, or of the elements of an array. The entries of a map are one field, named {key} or by
 * the pattern of their keys. Required fields come first.
 * @param {Schema} spec
 * @param {Schema} schema
 * @returns {Field[]}
 */
export function fieldsOf(spec, schema) {
  const { properties = {}, patternProperties = {}, additionalProperties, required = [] } = elementOf(spec, schema);
  const entries = [
    ...Object.entries(properties),
    ...Object.entries(patternProperties).map(([pattern, value]) => [`/${pattern}/`, value]),
  ];
  if (typeof additionalProperties === 'object') entries.push(['{key}', additionalProperties]);
  const fields = entries.map(([name, value]) => ({ name, required: required.includes(name), schema: value }));
  return fields.sort((a, b) => Number(b.required) - Number(a.required));
}
