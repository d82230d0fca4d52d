// The broker sets with the members that left: the store has only those that are registered, and
// the overview knows the others for a day.
import { computed } from '../vendor/preact.js';
import { sortNaturally } from './format.js';
import { useGroups } from './live.js';
import { present } from './overview.js';

/**
 * Adds the overview's verdicts to the registered broker sets: their health, the state of each member, and who is offline.
 * @param {ReturnType<typeof useGroups>} registered
 * @param {any[]} clusters those of the overview
 */
export function withVerdicts(registered, clusters) {
  const byName = new Map(registered.map((g) => [g.name, { ...g, gone: [], allTopics: g.topics, level: 'ok', problems: [] }]));
  for (const { clusterName, sets } of clusters) {
    for (const { brokerName, members, topics, level, problems = [] } of sets) {
      const here = byName.get(brokerName);
      const gone = members.filter((m) => m.state === 'gone' && !here?.members.some((x) => x.brokerId === m.brokerId)).map((m) => ({ ...m, brokerName, clusterName }));
      const zone = here?.zone || (gone.find((m) => m.zoneName)?.zoneName ?? '');
      // A member that has just returned keeps the state that the feed sent, until the overview follows.
      const judged = (m) => ({ ...m, state: members.find((x) => x.brokerId === m.brokerId && x.state !== 'gone')?.state ?? m.state });
      // The overview's count leaves out system topics, as the map and the sidebar do.
      if (here) Object.assign(here, { members: here.members.map(judged), gone, topics, zone, level, problems });
      else if (gone.length > 0) byName.set(brokerName, { name: brokerName, cluster: clusterName, zone, members: [], gone, topics, wipe: null, hasMaster: false, acting: null, level, problems });
    }
  }
  return [...byName.values()];
}

const sets = computed(() => sortNaturally(withVerdicts(useGroups(), present.value?.clusters ?? []), (set) => set.name));

/** The groups of model.js, each with `gone`. A set that left altogether has no other members. */
export const useSets = () => sets.value;
