// Reading schemas, and turning names into addresses.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { path, urlOf } from '../../../static/lib/api.js';
import { curl } from '../../../static/lib/commands.js';
import { table } from '../../../static/lib/export.js';
import { address } from '../../../static/lib/openapi.js';
import { fieldsOf, resolve, rulesOf, typeName } from '../../../static/lib/schema.js';

const node = { $ref: '#/components/schemas/Node' };
const properties = {
  size: { type: 'integer', minimum: 0 },
  colours: { type: 'array', maxItems: 2, items: { type: 'string', enum: ['red', 'blue'] } },
  parent: { ...node, description: 'the parent', deprecated: true },
  children: { type: 'array', items: { anyOf: [node, { type: 'null' }] } },
  byName: { type: 'object', additionalProperties: node, patternProperties: { '^x': { type: 'string' } } },
};
const spec = {
  components: { schemas: { Node: { type: 'object', description: 'a node', required: ['size'], properties } } },
};

test('fields have a name, a type, and may be required', () => {
  const list = (schema) =>
    fieldsOf(spec, schema).map((f) => `${f.name}${f.required ? '' : '?'}: ${typeName(spec, f.schema)}`);
  const want = [
    'size: integer',
    'colours?: string[]',
    'parent?: Node',
    'children?: (Node | null)[]',
    'byName?: object',
  ];
  assert.deepEqual(list(node), want);
  assert.deepEqual(list(properties.children), want);
  assert.deepEqual(list(properties.byName), ['/^x/?: string', '{key}?: Node']);
});

test('keywords beside a reference win', () => {
  const { description, deprecated } = resolve(spec, properties.parent);
  assert.deepEqual({ description, deprecated }, { description: 'the parent', deprecated: true });
});

test('rules include zero, and those of elements', () => {
  assert.deepEqual(rulesOf(spec, properties.size), [['minimum', [0]]]);
  assert.deepEqual(rulesOf(spec, properties.colours), [
    ['maxItems', [2]],
    ['items.enum', ['red', 'blue']],
  ]);
});

test('the page shows every keyword that the schemas of the server use', () => {
  const real = JSON.parse(readFileSync(new URL('../../../openapi/openapi.json', import.meta.url), 'utf8'));
  const structure = ['title', 'type', 'description', 'deprecated', 'example', 'required', 'items', 'propertyNames'];
  const fields = ['properties', 'patternProperties', 'additionalProperties'];
  const check = (schema, where) => {
    const resolved = resolve(real, schema);
    const shown = [...structure, ...fields, ...rulesOf(real, schema).map(([keyword]) => keyword)];
    assert.deepEqual(
      Object.keys(resolved).filter((keyword) => !shown.includes(keyword)),
      [],
      where,
    );
    if (resolved.title) return; // checked under its own name
    if (resolved.items) check(resolved.items, `${where}[]`);
    else for (const field of fieldsOf(real, schema)) check(field.schema, `${where}.${field.name}`);
  };
  for (const [name, schema] of Object.entries(real.components.schemas)) check(schema, name);
});

test('a path parameter may be typed escaped or not', () => {
  const sent = (name) => address({ path: '/{name}', parameters: [] }, { name });
  assert.equal(sent('%RETRY%g'), '%25RETRY%25g');
  assert.equal(sent('%25RETRY%25g'), '%25RETRY%25g');
  assert.equal(sent('%RETRY%25g'), '%25RETRY%2525g');
  assert.equal(sent('a/b c'), 'a%2Fb%20c');
  assert.equal(sent('a%2fb c'), 'a%2Fb%20c');
  assert.equal(sent('a%252Fb'), 'a%252Fb');
});

test('a name of dots never addresses another resource', () => {
  for (const dots of [path('kv', '..', 'drain'), path('kv', 'a', '.'), '../../api/v1/topics/..?dryRun=true']) {
    assert.throws(() => urlOf(dots), /cannot send the names/);
  }
  assert.equal(urlOf('../../openapi.json'), 'http://localhost/openapi.json');
  assert.equal(urlOf('kv/.../a?q=/../'), 'http://localhost/api/v1/kv/.../a?q=/../');
  assert.equal(curl('GET', path('kv', '..', '.')), 'curl --path-as-is http://localhost/api/v1/kv/../.');
});

test('an unknown value is an empty cell, and zero is not', () => {
  const columns = ['a', 'b', 'c'].map((id) => ({ id, text: (row) => row[id] }));
  assert.equal(table(columns, [{ a: null, c: 0 }]), 'a,b,c\r\n,,0\r\n');
});
