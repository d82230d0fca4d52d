"""A loopback relay for the remoting protocol that can withhold requests and replace an address in responses."""

from __future__ import annotations

import contextlib
import socket
import socketserver
import threading
from collections.abc import Callable

import lab
import rmqwire


class Relay(socketserver.ThreadingTCPServer):
    """Forwards to target until it is closed. Both addresses of replace must have the same length."""

    daemon_threads = True
    allow_reuse_address = True

    def __init__(self, port: int, target: str, replace: tuple[str, str] = ("", "")) -> None:
        super().__init__((lab.LOOPBACK, port), Connection)
        self.addr = f"{lab.LOOPBACK}:{port}"
        self.target = target
        self.replace = replace
        self.withheld_code: int | None = None
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()

    def edit_request(self, frame: bytes) -> bytes:
        return b"" if rmqwire.decode(frame)["code"] == self.withheld_code else frame

    def edit_response(self, frame: bytes) -> bytes:
        old, new = self.replace
        return frame.replace(old.encode(), new.encode())


class Connection(socketserver.BaseRequestHandler):
    server: Relay

    def handle(self) -> None:
        relay = self.server
        with contextlib.suppress(OSError), socket.create_connection(rmqwire.address(relay.target)) as upstream:
            threading.Thread(target=forward, args=(upstream, self.request, relay.edit_response), daemon=True).start()
            forward(self.request, upstream, relay.edit_request)


def forward(source: socket.socket, sink: socket.socket, edit: Callable[[bytes], bytes]) -> None:
    buffer = bytearray()
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            buffer += data
            for frame in rmqwire.split_frames(buffer):
                sink.sendall(edit(frame))
    with contextlib.suppress(OSError):
        sink.shutdown(socket.SHUT_RDWR)
