// The fields of API responses that several modules read. Types only: the browser never loads this file.

/** @typedef {{template: string, text: string, values?: Record<string, unknown>}} Sentence */
/** @typedef {{level: string, kind: string, what: Sentence, detail?: Sentence[]}} Headline */
/** @typedef {{principal: string, role: string, method: string, linkCommand?: string, tokenFile?: string}} Identity */

/**
 * @typedef {object} ChangeSet
 * @property {string} revision
 * @property {string} time
 * @property {Headline} [headline]
 * @property {{face: string}} [cause]
 * @property {boolean} [truncated]
 * @property {{kind: string, op: string, topic: string, brokerName: string}[]} [changes]
 */

/**
 * @typedef {object} Overview
 * @property {Sentence} answer
 * @property {{topics: number, writable: number, readOnly?: number}} reach
 * @property {{sets: {level: string, state: string, members: {state: string}[]}[]}[]} clusters
 * @property {{kind: string, level: string, topics: number, brokerNames: string[], what: Sentence}[]} incidents
 * @property {{address: string, state: 'unknown'|'reachable'|'unreachable'}[]} [nameServers]
 */

/** @typedef {{code: string, detail: string}} Note */
/** @typedef {{topic: string, notes: Note[], brokers: {brokerName: string, notes: Note[]}[]}} Explanation */

export {};
