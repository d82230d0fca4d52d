// The broker sets with the members that left: the store has only those that are registered, and
// the overview knows the others for a day.
import { computed } from '../vendor/preact.js';
import { sortNaturally } from './format.js';
import { useGroups } from './live.js';
import { present } from './overview.js';

const sets = computed(() => {
  const byName = new Map(useGroups().map((g) => [g.name, { ...g, gone: [], allTopics: g.topics }]));
  for (const { clusterName, sets: all } of present.value?.clusters ?? []) {
    for (const { brokerName, members, topics } of all) {
      const here = byName.get(brokerName);
      const gone = members.filter((m) => m.state === 'gone' && !here?.members.some((x) => x.brokerId === m.brokerId)).map((m) => ({ ...m, brokerName, clusterName }));
      const zone = here?.zone || (gone.find((m) => m.zoneName)?.zoneName ?? '');
      // The overview's count leaves out system topics, as the map and the sidebar do.
      if (here) Object.assign(here, { gone, topics, zone });
      else if (gone.length > 0) byName.set(brokerName, { name: brokerName, cluster: clusterName, zone, members: [], gone, topics, wipe: null, hasMaster: false, acting: null, clash: false });
    }
  }
  return sortNaturally(byName.values(), (set) => set.name);
});

/** The groups of model.js, each with `gone`. A set that left altogether has no other members. */
export const useSets = () => sets.value;
