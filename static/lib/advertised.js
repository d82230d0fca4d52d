// Finds the brokers without an advertised address of their own. Duplicates are found here because
// the feed sends only the brokers that change, and not those whose address they take.

import { computed } from '../vendor/preact.js';
import { useGroups } from './live.js';
import { memberKey } from './model.js';

/**
 * @typedef {object} Member
 * @property {string} brokerName
 * @property {number} brokerId
 * @property {string} brokerAddr
 * @property {{addr: string, rule?: string, error?: import('./types.js').Sentence}} [advertised] absent without rules
 */

/**
 * A member without a working rule, or with the same advertised address as `other`.
 * @typedef {{member: Member, other?: Member}} Problem
 */

/**
 * @param {Member[]} members
 * @returns {Problem[]}
 */
function findProblems(members) {
  const problems = [];
  /** @type {Map<string, Member>} */
  const firstByAddress = new Map();
  for (const member of members) {
    if (!member.advertised) continue;
    const { addr, rule, error } = member.advertised;
    if (!rule || error) problems.push({ member });
    const first = firstByAddress.get(addr);
    if (!first) firstByAddress.set(addr, member);
    else if (first.brokerAddr !== member.brokerAddr) problems.push({ member: first, other: member });
  }
  return problems;
}

export const addressProblems = computed(() => findProblems(useGroups().flatMap((group) => group.members)));

const affectedKeys = computed(() => {
  const members = addressProblems.value.flatMap(({ member, other }) => (other ? [member, other] : [member]));
  return new Set(members.map(memberKey));
});

/** @param {Member} member */
export const hasAddressProblem = (member) => affectedKeys.value.has(memberKey(member));
