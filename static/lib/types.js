// The fields of API responses that several modules read. Types only: the browser never loads this file.

/** @typedef {{template: string, text: string}} Sentence */
/** @typedef {{level: string, what: Sentence}} Headline */
/** @typedef {{revision: string, time: string, headline?: Headline}} ChangeSet */
/** @typedef {{principal: string, role: string, method: string, linkCommand?: string}} Identity */

/**
 * @typedef {object} Overview
 * @property {Sentence} answer
 * @property {{topics: number, writable: number, readOnly?: number}} reach
 * @property {{sets: {state: string, members: {state: string}[]}[]}[]} clusters
 * @property {{kind: string, level: string, topics: number, brokerNames: string[], what: Sentence}[]} incidents
 * @property {{address: string, state: 'unknown'|'reachable'|'unreachable'}[]} [nameServers]
 */

/** @typedef {{code: string, detail: string}} Note */
/** @typedef {{topic: string, notes: Note[], brokers: {brokerName: string, notes: Note[]}[]}} Explanation */

export {};
