// Runs Chromium and records for every test the console, errors of the page, failed requests,
// and violations of the content security policy.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import assert from 'node:assert/strict';
import { chromium } from 'playwright-core';
import { until, within } from './wait.mjs';

const axeSource = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

// Options for headless machines, and against requests of the browser itself.
const flags = ['--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync'];

/** A time zone in which it is about noon, so that the last hour never begins on another day. */
function aboutNoon() {
  const ahead = 12 - new Date().getUTCHours();
  return `Etc/GMT${ahead > 0 ? '-' : '+'}${Math.abs(ahead)}`; // POSIX counts to the west
}

/** Changes the JSON of the server's responses. */
export async function rewrite(page, url, change) {
  await page.route(url, async (r) => {
    const response = await r.fetch().catch(() => null);
    if (!response) return r.abort(); // at the end of a test the server stops before the page
    const text = await response.text(); // empty if nothing has changed
    return r.fulfill({ response, body: text && JSON.stringify(change(JSON.parse(text))) });
  });
}

/** Returns an overview in which a broker set has a problem that only a console finds. */
export function withProblem(overview, broker, code) {
  const marked = (set) => (set.brokerName === broker ? { ...set, level: 'warn', problems: [code] } : set);
  return { ...overview, clusters: overview.clusters.map((cluster) => ({ ...cluster, sets: cluster.sets.map(marked) })) };
}

/** Runs in the page: changes the fragment, and resolves once the previous view is replaced. */
function navigate(hash) {
  const before = location.href;
  location.hash = hash;
  if (location.href === before) return undefined;
  return new Promise((resolve) => {
    const { port1, port2 } = new MessageChannel(); // a later task; tests may have stopped the timers
    port1.onmessage = () => resolve();
    addEventListener('hashchange', () => port2.postMessage(null), { once: true });
  });
}

/**
 * Runs in the page: returns the fragment that the router has switched to.
 * @returns {Promise<string>}
 */
async function routedFragment() {
  const { format, route } = await import(new URL('lib/router.js', document.querySelector('script[type=module]').src));
  return format(route.value.path, route.value.query);
}

export class Browser {
  #isClosing = false;

  static async open(o = {}) {
    const b = new Browser();
    b.dir = mkdtempSync(path.join(tmpdir(), 'chromium-'));
    b.complaints = [];
    b.requests = [];
    b.context = await chromium.launchPersistentContext(b.dir, {
      executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', headless: true, args: [...flags, ...(o.args ?? [])],
      ignoreDefaultArgs: ['--hide-scrollbars'], // people see them
      viewport: o.viewport ?? { width: 1280, height: 800 }, locale: o.locale ?? 'en-US', colorScheme: o.colorScheme ?? 'light', timezoneId: aboutNoon(),
      deviceScaleFactor: o.deviceScaleFactor ?? 1, reducedMotion: o.reducedMotion, httpCredentials: o.httpCredentials,
    });
    b.page = b.context.pages()[0] ?? await b.context.newPage();
    await b.context.addInitScript(() => {
      globalThis.policyReports = [];
      document.addEventListener('securitypolicyviolation', (e) => globalThis.policyReports.push(`${e.violatedDirective} ${e.blockedURI} ${e.sample}`));
    });
    b.page.on('console', (m) => { if (m.type() === 'error' || m.type() === 'warning') b.complaints.push(`${m.type()}: ${m.text()} (${m.location().url})`); });
    b.page.on('pageerror', (e) => b.complaints.push('error of the page: ' + e.stack));
    b.page.on('request', (r) => b.requests.push(r.url()));
    b.page.setDefaultTimeout(30_000);
    // The time limit of the browser does not apply to scripts in the page: a promise that
    // never resolves would block until the whole run is stopped, without a message.
    const evaluate = b.page.evaluate.bind(b.page);
    b.page.evaluate = (...args) => within(120_000, 'the page to answer', evaluate(...args));
    // page.unroute passes pending requests on to the server, even while their handler still runs.
    // And closing the browser discards the responses that handlers are still reading.
    const route = b.page.route.bind(b.page);
    b.page.route = (url, handler, options) => route(url, async (...args) => {
      try {
        await handler(...args);
      } catch (error) {
        if (!b.#isClosing && !error.message.includes('Route is already handled')) throw error;
      }
    }, options);
    return b;
  }

  /** Opens a view in the running page, or loads the page if it is not there yet. */
  async show(server, hash) {
    const url = server.base + '/ui/' + hash;
    if (this.page.url().startsWith(server.base + '/ui/')) await this.page.evaluate(navigate, hash);
    else await this.page.goto(url);
    await this.settled();
  }

  /**
   * Waits until a click or a key has led to a view. Waiting for location.hash is not enough,
   * because the previous view stays on the page until the browser delivers hashchange.
   * @param {string|RegExp} fragment
   */
  async waitForView(fragment) {
    await until(`the view ${fragment}`, async () => {
      const shown = await this.page.evaluate(routedFragment);
      return typeof fragment === 'string' ? shown === fragment : fragment.test(shown);
    });
    await this.settled();
  }

  /** Waits until the view is drawn and nothing is loading. */
  async settled() {
    await this.page.waitForFunction(() => document.querySelector('main h1') && !document.querySelector('main .skeleton'));
  }

  async signIn(server) {
    const res = await this.context.request.post(server.base + '/api/v1/session', { data: { token: server.token } });
    assert.ok(res.ok(), `sign in: ${res.status()}`);
  }

  /** Returns the accessibility violations of the current page. */
  async axe() {
    if (!await this.page.evaluate(() => 'axe' in globalThis)) await this.page.evaluate(axeSource);
    const found = await this.page.evaluate(() => globalThis.axe.run(document, { runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'] }));
    return found.violations.map((v) => `${v.id}: ${v.help}\n    ${v.nodes.slice(0, 3).map((n) => n.target.join(' ') + ' ' + n.failureSummary.replace(/\s+/g, ' ').slice(0, 200)).join('\n    ')}`);
  }

  /** Checks that nothing was logged to the console or blocked since the last call. */
  async quiet(what, allowed = /$^/) {
    const reports = await this.page.evaluate(() => globalThis.policyReports.splice(0));
    assert.deepEqual(reports, [], what + ': reports of the policy');
    assert.deepEqual(this.complaints.splice(0).filter((c) => !allowed.test(c)), [], what + ': the console');
  }

  /** Waits until the views that are prefetched after the first one are loaded. */
  async allViews() {
    await this.page.waitForFunction(() => performance.getEntriesByType('resource').some((e) => e.name.endsWith('/views/api.js')));
  }

  /** Returns the content of the store in the page. */
  dump() {
    return this.page.evaluate(async () => {
      const { store } = await import(new URL('lib/live.js', document.querySelector('script[type=module]').src));
      return store.dump();
    });
  }

  async close() {
    this.#isClosing = true;
    await this.context.close();
    rmSync(this.dir, { recursive: true, force: true });
  }
}
