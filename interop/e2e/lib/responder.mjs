// The port of a simulated broker: it responds to every request with success, unless it is frozen.
import { once } from 'node:events';
import net from 'node:net';

const RESPONSE_FLAG = 1;

/** @param {number} opaque */
function responseTo(opaque) {
  const header = Buffer.from(JSON.stringify({ code: 0, flag: RESPONSE_FLAG, language: 'JAVA', opaque }));
  const sizes = Buffer.alloc(8);
  sizes.writeInt32BE(4 + header.length, 0);
  sizes.writeInt32BE(header.length, 4);
  return Buffer.concat([sizes, header]);
}

export class Responder {
  frozen = false;
  addr = '';
  #server = net.createServer((socket) => this.#serve(socket));
  /** @type {Set<net.Socket>} */
  #sockets = new Set();
  /** Resolves after the first response. */
  responded = once(this.#server, 'responded');

  static async start() {
    const responder = new Responder();
    await once(responder.#server.listen(0, '127.0.0.1'), 'listening');
    const { port } = /** @type {net.AddressInfo} */ (responder.#server.address());
    responder.addr = `127.0.0.1:${port}`;
    return responder;
  }

  /** @param {net.Socket} socket */
  #serve(socket) {
    let unread = Buffer.alloc(0);
    this.#sockets.add(socket);
    socket.on('error', () => socket.destroy());
    socket.on('data', (/** @type {Buffer} */ data) => {
      unread = Buffer.concat([unread, data]);
      while (unread.length >= 8 && unread.length >= 4 + unread.readInt32BE(0)) {
        const header = unread.subarray(8, 8 + unread.readInt32BE(4));
        unread = unread.subarray(4 + unread.readInt32BE(0));
        if (this.frozen) continue;
        socket.write(responseTo(JSON.parse(header.toString()).opaque));
        this.#server.emit('responded');
      }
    });
  }

  stop() {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
