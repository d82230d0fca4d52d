// What a console knows of traffic, invented: it stands in for the console's part of the REST API
// in front of a name server with the demo data.

import { rewrite } from './browser.mjs';

const ago = (ms) => new Date(Date.now() - ms).toISOString();

/** One consumer group for each state, with the fields that only some have. */
export function groupList() {
  const group = (name, state, more = {}) => ({ group: name, state, lag: 0, delayMillis: 0, inPerSecond: 120.4, outPerSecond: 120.1, retrying: 0, deadLetters: 0, clients: 4, topicCount: 1, readAt: ago(3000), ...more });
  return [
    group('audit-svc', 'fine', { clients: 2 }),
    group('billing', 'falling-behind', { lag: 90_112, delayMillis: 752_000, outPerSecond: 80.3 }),
    group('cache-refresh', 'broadcasting', { inPerSecond: undefined, outPerSecond: undefined }),
    group('coupon-svc', 'stuck', { lag: 4096, delayMillis: 3_700_000, inPerSecond: 0, outPerSecond: 0 }),
    group('grpc-orders', 'popping', { lag: 12, delayMillis: 400, clients: undefined }),
    group('old-report', 'offline', { clients: 0, inPerSecond: 0, outPerSecond: 0, readAt: ago(900_000) }),
    group('order-svc', 'catching-up', { lag: 18_204, delayMillis: 95_000, caughtUpInMillis: 240_000, outPerSecond: 310.2, retrying: 292, deadLetters: 3, topicCount: 2 }),
    group('refund-svc', 'offline', { lag: 77, delayMillis: 86_400_000, clients: 0, outPerSecond: 0, inPerSecond: 0.4 }),
    group('search-index', 'unknown', { lag: 250, missingBrokers: ['broker-c'], inPerSecond: undefined, outPerSecond: undefined, clients: undefined, delayMillis: undefined }),
  ];
}

export function detailOf(group) {
  const brokers = ['broker-a', 'broker-b'];
  const queues = brokers.flatMap((brokerName, b) => Array.from({ length: 8 }, (_, queueId) => ({
    brokerName, queueId, position: queueId === 7 ? undefined : 90_210 + queueId, end: 94_761 + b, lag: Math.floor(group.lag / 16),
  })));
  const part = { lag: group.lag, delayMillis: group.delayMillis, inPerSecond: group.inPerSecond, outPerSecond: group.outPerSecond };
  return {
    ...group,
    topics: [{ topic: 'OrderCreated', type: 'normal', ...part, queues }, { topic: '%RETRY%' + group.group, type: 'retry', lag: group.retrying, queues: [{ brokerName: 'broker-a', queueId: 0, position: 12, end: 304, lag: group.retrying, lastMessageAt: ago(9000) }] }],
    consumers: Array.from({ length: group.clients ?? 0 }, (_, i) => ({ clientId: `10.0.0.3${i}@1#17`, address: `10.0.0.3${i}:51022`, language: 'JAVA', version: '5.5.0' })),
  };
}

const brokerList = () => [
  { brokerName: 'broker-a', brokerAddr: '10.0.0.21:10911', state: 'ok', readAt: ago(2000), version: '5.5.0', startedAt: ago(86_400_000 * 9), diskUsed: 0.712, diskFree: '71.6 GiB', inPerSecond: 4210.5, outPerSecond: 8110, writeMillis: 1.2, sendWaitMillis: 0,
    oldestMessageAt: ago(86_400_000 * 3), slaves: [{ brokerId: 1, brokerAddr: '10.0.1.21:10911', behindBytes: 310 << 20, replication: 'lagging', noPositions: true }] },
  { brokerName: 'broker-c', brokerAddr: '10.0.0.23:10911', state: 'unreachable', error: 'connection refused', slaves: [] },
  { brokerName: 'broker-d', brokerAddr: '10.0.0.24:10911', state: 'denied', error: 'username cannot be null.', slaves: [] },
].map((b) => ({ clusterName: 'DefaultCluster', ...b }));

const topicList = () => [
  { topic: 'OrderCreated', inPerSecond: 120.4, groups: ['billing', 'order-svc'], largestLag: 90_112, laggingGroup: 'billing', lastMessageAt: ago(400), readAt: ago(2000) },
  { topic: 'RefundPaid', inPerSecond: 0, groups: [], largestLag: 0, lastMessageAt: ago(7_200_000), readAt: ago(2000), missingBrokers: ['broker-c'] },
];

/** The response to a change that would cut off messages. */
function refusal({ topic, dryRun, body }) {
  const before = { writeQueueNums: 4, readQueueNums: 8, perm: 6, messageType: 'FIFO', order: false };
  const detail = '50 messages are not consumed.';
  return {
    topic, dryRun, done: false, refused: true,
    findings: ['broker-a', 'broker-b'].map((brokerName) => ({ severity: 'risk', code: 'unconsumed-messages', brokerName, detail })),
    steps: [{ where: 'broker', name: 'broker-a', addr: '10.0.0.21:10911', action: 'change', result: 'failed', detail, before, after: { ...before, ...body } }],
  };
}

/**
 * Answers a page's requests as a console does. One name server is down for the first change of a
 * topic.
 * @param {import('playwright-core').Page} page
 * @param {{readOnly?: boolean}} [o]
 * @returns {Promise<object[]>} the changes that the page asked for, as they come
 */
export async function actAsConsole(page, { readOnly = true } = {}) {
  const changes = [];
  const list = (items) => ({ total: items.length, items });
  const answers = { groups: () => list(groupList()), 'traffic/topics': () => list(topicList()), 'traffic/brokers': () => list(brokerList()) };
  await rewrite(page, '**/api/v1/whoami', (who) => ({ ...who, traffic: true, readOnly }));
  for (const [address, answer] of Object.entries(answers)) await page.route((url) => url.pathname.endsWith('/api/v1/' + address), (r) => r.fulfill({ json: answer() }));
  await page.route('**/api/v1/groups/*', (r) => {
    const name = decodeURIComponent(new URL(r.request().url()).pathname.split('/').at(-1));
    const group = groupList().find((g) => g.group === name);
    return group ? r.fulfill({ json: detailOf(group) }) : r.fulfill({ status: 404, contentType: 'application/problem+json', json: { code: 'group-not-found', title: 'Consumer group not found', detail: `No broker knows ${name}.`, suggestions: ['order-svc'] } });
  });
  await page.route('**/api/v1/topics/*/brokers*', (r) => {
    const url = new URL(r.request().url());
    const topic = decodeURIComponent(url.pathname.split('/').at(-2));
    const dryRun = url.searchParams.get('dryRun') === 'true';
    const remove = r.request().method() === 'DELETE';
    const tries = changes.filter((c) => !c.dryRun).length;
    const change = { ...Object.fromEntries(url.searchParams), method: r.request().method(), topic, dryRun, body: r.request().postDataJSON() };
    changes.push(change);
    if (change.createOnly && topic === 'OrderCreated') {
      return r.fulfill({ status: 409, contentType: 'application/problem+json', json: { code: 'conflict', detail: `Topic ${topic} already exists on broker-a.` } });
    }
    const headers = { 'Namesrv-Epoch': 'console' };
    if (change.body?.readQueueNums < 8 && !change.force) return r.fulfill({ headers, json: refusal(change) });
    const step = (where, name, addr, action, result, detail) => ({ where, name, addr, action, result: dryRun ? 'planned' : result, detail: dryRun ? undefined : detail });
    const steps = [
      step('broker', 'broker-a', '10.0.0.21:10911', remove ? 'delete' : 'create', tries ? 'unchanged' : 'done'),
      step('name-server', '', '10.0.0.1:9876', remove ? 'delete' : 'check', 'done'),
      step('name-server', '', '10.0.0.2:9876', remove ? 'delete' : 'check', tries ? 'done' : 'failed', tries ? undefined : 'connection refused'),
    ];
    return r.fulfill({ headers, json: { topic, dryRun, done: !dryRun && tries > 0, steps } });
  });
  return changes;
}
