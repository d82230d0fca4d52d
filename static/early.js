// A classic script before the style sheets and the modules. It is a file because the content
// security policy forbids inline scripts.

// The theme must be set before the first paint, or a dark page flashes white.
try {
  const theme = localStorage.getItem('fingerpost.theme');
  if (theme === 'light' || theme === 'dark') document.documentElement.dataset.theme = theme;
} catch {
  // Storage may be blocked; then the system's theme is used.
}

// The first answer is on its way while the modules are loaded: see lib/overview.js.
globalThis.firstAnswer = fetch('../api/v1/overview', { headers: { Accept: 'application/json' }, signal: AbortSignal.timeout(30_000) })
  .then(async (r) => (r.ok ? { etag: r.headers.get('ETag'), body: await r.json() } : null))
  .catch(() => null);
