// Reads the steps of TestViewsAgreeThroughOverlappingFailures, and fails at the first disagreement.
import assert from 'node:assert/strict';
import { json } from 'node:stream/consumers';
import { groups, topicCounts } from '../../static/lib/model.js';
import { withVerdicts } from '../../static/lib/sets.js';
import { Store } from '../../static/lib/store.js';

// Importing sets.js schedules a read of the overview, which must reach no server.
globalThis.fetch = () => Promise.reject(new Error('this test has no server'));

const statesOf = (members) => members.map((m) => `${m.brokerAddr} ${m.state}`).sort();
const namesOf = (sets) => sets.map((set) => set.brokerName ?? set.name).sort();
const isLate = (member) => member.state === 'late';

function compare(store, { overview, clusters, gauges }, where) {
  const agree = (what, got, want) => assert.deepEqual({ [`${where}: ${what}`]: got }, { [`${where}: ${what}`]: want });
  const [{ sets }] = overview.clusters;
  const members = sets.flatMap((set) => set.members);
  const withoutMaster = namesOf(sets.filter((set) => ['gone', 'no-master'].includes(set.state)));
  const late = namesOf(sets.filter((set) => set.members.some(isLate)));

  const shown = withVerdicts(groups(store, topicCounts(store)), overview.clusters);
  agree('dashboard', statesOf(shown.flatMap((set) => [...set.members, ...set.gone])), statesOf(members));
  agree('dashboard, no master', namesOf(shown.filter((set) => !set.hasMaster)), withoutMaster);

  const [{ problems, health }] = clusters.items;
  agree('no-master', namesOf(problems.filter(({ code }) => code === 'no-master')), withoutMaster);
  agree('member-late', namesOf(problems.filter(({ code }) => code === 'member-late')), late);
  const troubled = namesOf(sets.filter((set) => set.state !== 'well' || set.members.some((m) => m.state !== 'live')));
  agree('level', namesOf(sets.filter((set) => set.level !== 'ok')), troubled);
  agree('dashboard, level', namesOf(shown.filter((set) => set.level !== 'ok')), troubled);
  agree('health', health, troubled.length > 0 ? 'degraded' : 'ok');

  agree('late_brokers', gauges.late_brokers, members.filter(isLate).length);
  agree('gone_brokers', gauges.gone_brokers, members.filter(({ state }) => state === 'gone').length);
}

for (const [seed, steps] of Object.entries(await json(process.stdin))) {
  const store = new Store();
  for (const [step, views] of steps.entries()) {
    for (const message of views.feed) store.take(message);
    compare(store, views, `seed ${seed}, step ${step}`);
  }
}
