// The code is CommonJS, so that require and import get the same classes. It requires none of Node's own modules, because
// that fails once esbuild has bundled it into an ES module.
const { FingerpostError } = require('./lib/errors.cjs');
const { Nodes } = require('./lib/nodes.cjs');

module.exports = { FingerpostError, Nodes };
