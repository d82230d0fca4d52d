// A reverse proxy that strips a prefix, keeps the host and forwards websockets, like the nginx
// configuration in the documentation of the dashboard.
import http from 'node:http';
import net from 'node:net';

/** @returns {Promise<{base: string, close: () => void}>} base has the prefix */
export const prefixProxy = (server, prefix) => balancer(() => server, prefix);

/** As prefixProxy, but `choose` returns the server for each request. Open websockets stay where they are. */
export async function balancer(choose, prefix = '') {
  const sockets = new Set();
  const proxy = http.createServer((req, res) => {
    if (!req.url.startsWith(prefix + '/')) {
      res.writeHead(404).end();
      return;
    }
    const up = http.request({ host: '127.0.0.1', port: choose(req).ports.httpPort, method: req.method, path: req.url.slice(prefix.length), headers: req.headers }, (r) => {
      res.writeHead(r.statusCode, r.rawHeaders);
      r.pipe(res);
    });
    up.on('error', () => res.destroy());
    req.pipe(up);
  });
  proxy.on('upgrade', (req, socket) => {
    const up = net.connect(choose(req).ports.httpPort, '127.0.0.1', () => {
      const lines = [`${req.method} ${req.url.slice(prefix.length)} HTTP/1.1`];
      for (let i = 0; i < req.rawHeaders.length; i += 2) lines.push(req.rawHeaders[i] + ': ' + req.rawHeaders[i + 1]);
      up.write(lines.join('\r\n') + '\r\n\r\n');
      up.pipe(socket);
      socket.pipe(up);
    });
    for (const s of [up, socket]) {
      sockets.add(s);
      s.on('error', () => {}).on('close', () => {
        up.destroy();
        socket.destroy();
      });
    }
  });
  await new Promise((r) => proxy.listen(0, '127.0.0.1', r));
  return {
    base: `http://127.0.0.1:${proxy.address().port}${prefix}`,
    close: () => {
      sockets.forEach((s) => s.destroy());
      proxy.closeAllConnections();
      proxy.close();
    },
  };
}
