export { FingerpostError, Nodes } from './index.cjs';
