// The broker sets with the members that left: the store has only those that are registered, and
// the overview knows the others for a day.
import { computed } from '../vendor/preact.js';
import { sortNaturally } from './format.js';
import { useGroups } from './live.js';
import { withVerdicts } from './model.js';
import { present } from './overview.js';

const sets = computed(() => sortNaturally(withVerdicts(useGroups(), present.value?.clusters ?? []), (set) => set.name));

/** The groups of model.js, each with `gone`. A set that left altogether has no other members. */
export const useSets = () => sets.value;
