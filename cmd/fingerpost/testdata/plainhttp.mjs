// The Node.js cases of TestPackagesAdviseHTTPS.
import { rejects } from 'node:assert/strict';
import { Nodes } from '../../../api/node/index.js';

const [secure, other] = process.argv.slice(2).map((url) => new Nodes([url]));
await rejects(secure.route('Orders'), /foreign-answer.*400.*use https:\/\/.*proxy/);
await rejects(other.route('Orders'), /foreign-answer.*404 is not from the API$/);
