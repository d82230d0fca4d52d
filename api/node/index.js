export { FingerpostError } from './lib/errors.js';
export { Nodes } from './lib/nodes.js';
