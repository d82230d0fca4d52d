// Reads the checkpoints of TestOpenPageEqualsFreshPage, and prints the first difference in each field.
import { json } from 'node:stream/consumers';
import { isDeepStrictEqual } from 'node:util';
import { Store } from '../../static/lib/store.js';

// These change without a message as time passes. Views take the state from the overview.
const CLOCK_FIELDS = ['members.leftMillis', 'members.state', 'members.suspect'];

// The registry reports neither a new data version nor a member's first response to a probe, and no view shows them.
const reported = (member) => ({
  ...member,
  dataVersion: undefined,
  probe: member.probe?.state === 'responding' ? undefined : member.probe,
});

const tablesOf = ({ members, topics, wipes, epoch, revision, topicsHidden }) => ({
  members: new Map([...members].map(([key, member]) => [key, reported(member)])),
  topics,
  wipes,
  store: new Map([['the store', { epoch, revision, topicsHidden }]]),
});

function* differences(open, fresh) {
  for (const table of Object.keys(fresh)) {
    for (const key of new Set([...open[table].keys(), ...fresh[table].keys()])) {
      const got = open[table].get(key) ?? {};
      const want = fresh[table].get(key) ?? {};
      const names = Object.keys({ ...got, ...want }).filter((name) => !isDeepStrictEqual(got[name], want[name]));
      for (const name of names) yield { field: `${table}.${name}`, key, open: got[name], fresh: want[name] };
    }
  }
}

const skipped = new Set(CLOCK_FIELDS);
for (const [seed, checkpoints] of (await json(process.stdin)).entries()) {
  const open = new Store();
  for (const [checkpoint, messages] of checkpoints.entries()) {
    const fresh = new Store();
    for (const message of messages.open) open.take(message);
    for (const message of messages.fresh) fresh.take(message);
    for (const difference of differences(tablesOf(open), tablesOf(fresh))) {
      if (skipped.has(difference.field)) continue;
      skipped.add(difference.field);
      process.stdout.write(`${JSON.stringify({ seed, checkpoint, ...difference })}\n`);
      process.exitCode = 1;
    }
  }
}
