// When the session of a sign-on proxy ends, the page asks for a reload instead of reporting an outage.
import test from 'node:test';
import { Browser } from './lib/browser.mjs';
import { Server } from './lib/server.mjs';

const refusals = [
  { status: 401, contentType: 'application/json', body: '{}' },
  { status: 403, contentType: 'text/html', body: '<p>Company login' },
  { status: 302, headers: { Location: 'http://localhost/login' } },
];

test("a proxy's session ends", async (t) => {
  const server = await Server.start();
  t.after(() => server.stop());
  const browser = await Browser.open();
  t.after(() => browser.close());
  const { page } = browser;
  const advice = page.getByText('A proxy in front of the server refused the request.').first();

  for (const refusal of refusals) {
    await t.test(`with status ${refusal.status}`, async () => {
      await browser.show(server, '#/brokers');
      await page.route('**/api/v1/**', (route) => route.fulfill(refusal));
      await browser.show(server, '#/config');
      await advice.waitFor();
      const reloaded = page.waitForEvent('load');
      await page.route('**/ui/', (route) => page.unroute('**/api/v1/**').then(() => route.continue()), { times: 1 });
      await page.getByRole('button', { name: 'Reload' }).first().click();
      await reloaded;
      await browser.settled();
      await advice.waitFor({ state: 'hidden' });
    });
  }
});
