"""The network between brokers and one name server, as a loopback relay that can fail."""

from __future__ import annotations

import contextlib
import socket
import socketserver
import threading
import time

import lab
import rmqwire

REGISTER_BROKER = 103


class Link(socketserver.ThreadingTCPServer):
    """Forwards frames to target, and notes when each broker name last registered."""

    daemon_threads = True
    allow_reuse_address = True

    def __init__(self, port: int, target: str) -> None:
        super().__init__((lab.LOOPBACK, port), Connection)
        self.addr = f"{lab.LOOPBACK}:{port}"
        self.target = target
        self.registered: dict[str, float] = {}  # in time.monotonic()
        self.aliases: dict[str, str] = {}  # by broker address: one of the same length, which the name server gets
        self.silent = False
        self.refusing = False
        self.sockets: list[socket.socket] = []
        self.lock = threading.Lock()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_: object) -> None:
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
                with contextlib.suppress(OSError):
                    end.shutdown(socket.SHUT_RDWR)
                end.close()
            self.sockets.clear()

    def repair(self) -> None:
        self.refuse()  # old connections have lost frames
        self.silent = False
        self.refusing = False

    def connect(self, broker: socket.socket) -> socket.socket:
        """Returns the connection to the name server for that of a broker."""
        with self.lock:
            if self.refusing:
                raise ConnectionRefusedError
            node = socket.create_connection(rmqwire.address(self.target))
            self.sockets += [broker, node]
            return node

    def forward(self, source: socket.socket, sink: socket.socket) -> None:
        buffer = bytearray()
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                buffer += data
                for frame in rmqwire.split_frames(buffer):
                    if not self.silent:
                        self.note(frame)
                        sink.sendall(self.with_aliases(frame))
        if not self.silent:
            with contextlib.suppress(OSError):
                sink.shutdown(socket.SHUT_RDWR)

    def with_aliases(self, frame: bytes) -> bytes:
        for address, alias in list(self.aliases.items()):
            frame = frame.replace(address.encode(), alias.encode())
        return frame

    def note(self, frame: bytes) -> None:
        command = rmqwire.decode(frame)
        if command["code"] == REGISTER_BROKER:
            self.registered[command["extFields"]["brokerName"]] = time.monotonic()


class Connection(socketserver.BaseRequestHandler):
    server: Link

    def handle(self) -> None:
        link = self.server
        with contextlib.suppress(OSError):
            node = link.connect(self.request)
            threading.Thread(target=link.forward, args=(node, self.request), daemon=True).start()
            link.forward(self.request, node)
