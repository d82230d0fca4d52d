// A proxy whose open connections can go silent, as after a VPN has reconnected.

import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';

export class Link {
  /** The requests that have arrived, such as "GET /api/v1/kv". */
  requests = [];
  /** The responses that a browser is waiting for in vain. */
  stalled = new Set();
  /** Whether a silent connection still delivers the start of its next response. */
  stallsInBody = false;
  /** @type {RegExp|null} the requests that stall on new connections too */
  stalls = null;
  /** @type {Record<string, unknown>} responses that replace those of the server, by path */
  invented = {};
  #open = new Set();
  #silent = new Set();
  #proxy = http.createServer({ keepAliveTimeout: 0 });
  #target;

  /** @param {import('./server.mjs').Server} server */
  static async to(server) {
    const link = new Link();
    link.#target = { host: '127.0.0.1', port: server.ports.httpPort };
    link.#proxy.on('connection', (socket) => link.#open.add(socket));
    link.#proxy.on('request', (request, response) => link.#respond(request, response));
    link.#proxy.on('upgrade', (request, socket) => link.#tunnel(request, socket));
    await once(link.#proxy.listen(0, '127.0.0.1'), 'listening');
    link.base = `http://127.0.0.1:${link.#proxy.address().port}`;
    return link;
  }

  /** Silences the open connections for good. */
  silence() {
    for (const socket of this.#open) this.#silent.add(socket);
  }

  closeSilent() {
    for (const socket of this.#silent) socket.destroy();
  }

  close() {
    for (const socket of this.#open) socket.destroy();
    this.#proxy.close();
  }

  /**
   * @param {http.IncomingMessage} request
   * @param {http.ServerResponse} response
   */
  #respond(request, response) {
    const { method, url, headers } = request;
    const json = { 'Content-Type': 'application/json' };
    const invented = this.invented[url.split('?')[0]];
    this.requests.push(`${method} ${url}`);
    if (this.#silent.has(request.socket) || this.stalls?.test(url)) {
      this.stalled.add(response);
      response.on('close', () => this.stalled.delete(response));
      if (this.stallsInBody && method === 'GET') response.writeHead(200, json).write('{');
    } else if (invented) {
      response.writeHead(200, json).end(JSON.stringify(invented));
    } else {
      const upstream = http.request({ ...this.#target, method, path: url, headers }, (reply) => {
        reply.pipe(response.writeHead(reply.statusCode, reply.rawHeaders));
      });
      request.pipe(upstream).on('error', () => response.destroy());
    }
  }

  /**
   * @param {http.IncomingMessage} request
   * @param {net.Socket} socket
   */
  #tunnel({ url, headers }, socket) {
    const upstream = net.connect(this.#target);
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
    upstream.write(`GET ${url} HTTP/1.1\r\n${lines.join('')}\r\n`);
    const forward = (from, to) => {
      from.on('data', (data) => this.#silent.has(socket) || to.write(data));
      from.on('error', () => {}).on('close', () => to.destroy());
    };
    forward(socket, upstream);
    forward(upstream, socket);
  }
}
