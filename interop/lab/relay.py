"""The TCP relay of all labs. It can fail as a network does, and show, change or drop remoting frames.

relay.py LISTEN TARGET forwards a port, as Docker does for a published one. It prints a line when it is ready.
"""

from __future__ import annotations

import contextlib
import itertools
import socket
import socketserver
import sys
import threading
from collections.abc import Callable
from typing import NamedTuple

import rmqwire

CLIENT, SERVER = "client", "server"


class Origin(NamedTuple):
    connection: int  # counts from 1
    side: str  # CLIENT or SERVER


class Relay(socketserver.ThreadingTCPServer):
    """Forwards from listen to target until it is closed.

    edit gets each frame and returns what to send in its place. Without it, the bytes need not be frames.
    on_end learns of each side's end before the other side does.
    """

    daemon_threads = True
    allow_reuse_address = True
    request_queue_size = 128

    def __init__(
        self,
        listen: str,
        target: str,
        edit: Callable[[Origin, bytes], bytes] | None = None,
        on_end: Callable[[Origin], None] | None = None,
    ) -> None:
        super().__init__(rmqwire.address(listen), Connection)
        host, port = self.socket.getsockname()
        self.addr = f"{host}:{port}"
        self.target = target
        self.edit = edit
        self.on_end = on_end
        self.silent = False
        self.refusing = False
        self.numbers = itertools.count(1)
        self.sockets: set[socket.socket] = set()
        self.lock = threading.Lock()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self.shutdown()
        self.server_close()
        self.refuse()

    def silence(self) -> None:
        """Drops everything, also the end of a connection, as a firewall does."""
        self.silent = True

    def refuse(self) -> None:
        """Ends all connections, and new ones at once."""
        with self.lock:
            self.refusing = True
            for end in self.sockets:
                hang_up(end)

    def repair(self) -> None:
        self.refuse()  # old connections have lost frames
        self.silent = False
        self.refusing = False

    def carry(self, client: socket.socket) -> None:
        """Returns when both sides of the connection have ended."""
        with self.lock:
            if self.refusing:
                return
            server = socket.create_connection(rmqwire.address(self.target))
            number = next(self.numbers)
            self.sockets |= {client, server}
        responses = threading.Thread(target=self.forward, args=(Origin(number, SERVER), server, client), daemon=True)
        responses.start()
        self.forward(Origin(number, CLIENT), client, server)
        responses.join()
        with self.lock:
            self.sockets -= {client, server}
        server.close()

    def forward(self, origin: Origin, source: socket.socket, sink: socket.socket) -> None:
        buffer = bytearray()
        with contextlib.suppress(OSError, rmqwire.BadFrame):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(65536):
                if self.silent:
                    continue
                if self.edit:
                    buffer += data
                    data = b"".join(self.edit(origin, frame) for frame in rmqwire.split_frames(buffer))
                sink.sendall(data)
        if self.on_end:
            self.on_end(origin)
        if not self.silent:
            hang_up(sink)


class Connection(socketserver.BaseRequestHandler):
    server: Relay

    def handle(self) -> None:
        with contextlib.suppress(OSError):
            self.server.carry(self.request)


def hang_up(end: socket.socket) -> None:
    with contextlib.suppress(OSError):
        end.shutdown(socket.SHUT_RDWR)


if __name__ == "__main__":
    Relay(listen=sys.argv[1], target=sys.argv[2])
    print("ready", flush=True)
    threading.Event().wait()
