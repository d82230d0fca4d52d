// Rules that the server owns and the dashboard has to apply itself. Go tests read the same cases.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { PERM_WRITE, permText } from '../../../static/lib/format.js';
import { groups, messageTypes, typeOf, types } from '../../../static/lib/model.js';
import { parseOrder, writeOrder } from '../../../static/lib/order.js';
import { servingSets, usableQueues } from '../../../static/lib/queues.js';

const load = (file) => JSON.parse(readFileSync(new URL(`../../../${file}`, import.meta.url), 'utf8'));
const cases = load('internal/convert/testdata/dashboard.json');

test('order configurations', () => {
  for (const { value, entries } of load('internal/orderconf/testdata/cases.json')) {
    assert.deepEqual(parseOrder(value), entries, value);
    if (entries) assert.deepEqual(parseOrder(writeOrder(entries)), entries, value);
  }
  assert.equal(writeOrder(parseOrder('a:4;b:5;')), 'a:4;b:5');
});

test('usable queues of topics without an order configuration', () => {
  for (const { name, brokers, write, read } of load('handlers/testdata/queues.json').filter(({ order }) => !order)) {
    const members = brokers.flatMap(({ name: brokerName, ids = [0], suspended = [] }) =>
      ids.map((brokerId) => ({ brokerName, brokerId, suspended: suspended.includes(brokerId) })),
    );
    const queues = brokers.map(({ name: brokerName, perm = 6, write = 4, read = 4, wiped }) => ({
      brokerName,
      perm: wiped ? perm & ~PERM_WRITE : perm,
      writeQueueNums: write,
      readQueueNums: read,
    }));
    const sets = groups({ members: new Map(members.entries()), wipes: new Map() }, new Map());
    assert.deepEqual(usableQueues(queues, servingSets(sets)), { write, read }, name);
  }
});

test('types of topics', () => {
  assert.deepEqual(types.toSorted(), Object.keys(cases.topicTypes).toSorted());
  const isPeer = (name) => name === cases.cluster || name === cases.broker;
  for (const [type, names] of Object.entries(cases.topicTypes)) {
    for (const name of names) assert.equal(typeOf(name, isPeer), type, name);
  }
});

test('permissions', () => {
  for (const [perm, text] of Object.entries(cases.permissions)) assert.equal(permText(Number(perm)), text);
});

test('the form of a topic offers the message types that the API accepts', () => {
  const { TopicSettings } = load('openapi/openapi.json').components.schemas;
  assert.deepEqual(messageTypes, TopicSettings.properties.messageType.enum);
});
