// What a caller must know before the first request.

import { curl, userShell } from '../../lib/commands.js';
import { rich, t } from '../../lib/i18n.js';
import { Code } from '../../ui/atoms.js';
import { html } from '../../vendor/preact.js';

export function Introduction() {
  const formats = rich('Responses are JSON. Add {parameter} to get a table or indented text.', {
    parameter: html`<code>format=text</code>`,
  });
  const tokens = rich(
    'Send a token as {header}. The curl commands for changes read it from a file: run {command}. In the demo, first paste the variables that it printed.',
    {
      header: html`<code>Authorization: Bearer TOKEN</code>`,
      command: html`<code>fingerpost curlrc ${userShell().curlrc}</code>`,
    },
  );
  return html`<section class="card api-introduction">
    <p>${formats}</p>
    <${Code} text=${curl('GET', 'brokers?format=text')} label=${t('Example')} />
    <p>${t('Each operation shows the role that it needs. A viewer may read, a registrar may also register brokers, and an admin may do everything.')}</p>
    <p>${tokens}</p>
  </section>`;
}
