// Prints the route of a topic, and again whenever it changes. See README.md.
import { readFileSync } from 'node:fs';
import { Nodes } from '../../api/node/index.js'; // once installed: from 'fingerpost'

const { NAMESERVERS, TOKEN, TOKEN_FILE } = process.env;
const servers = (NAMESERVERS || 'http://127.0.0.1:8876').trim().split(/\s+/);
const token = TOKEN || (TOKEN_FILE ? () => readFileSync(TOKEN_FILE, 'utf8') : undefined);

if (process.argv.length !== 3) {
  console.error('usage: node follow.mjs TOPIC');
  process.exit(1);
}
let printed = '';
new Nodes(servers, { token }).follow([process.argv[2]], {
  notify(_topic, route, error) {
    if (error && error.code !== 'topic-not-found') {
      console.error(error.message);
      if (!error.temporary) process.exit(1);
    } else if (JSON.stringify(route) !== printed) {
      printed = JSON.stringify(route);
      console.log(printed);
    }
  },
});
