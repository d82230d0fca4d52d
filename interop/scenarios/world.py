"""What the runner gives to a scenario."""

from __future__ import annotations

import argparse
import pathlib
from collections.abc import Mapping

from report import lab


class World:
    """The environment of one attempt at a scenario: a folder, ports and a nameserver."""

    def __init__(
        self, args: argparse.Namespace, root: pathlib.Path, port_base: int, mark: str, goclient: pathlib.Path
    ) -> None:
        self.args = args
        self.goclient = goclient
        self.mark = mark
        self.root = root
        self.root.mkdir(parents=True)
        self.port_base = port_base
        self.can_restart = not args.namesrv
        self.namesrv: str = args.namesrv
        self.server: lab.Server | None = None
        if self.can_restart:
            self.port: int = lab.free_ports(1, self.port_base + 80)[0]
            self.start()

    def start(self) -> None:
        """Starts the nameserver again, on the same port and in the same folder."""
        self.server = self.new_server("namesrv", self.port)
        self.namesrv = self.server.addr

    def new_server(
        self, folder: str, port: int, java: str | None = None, settings: Mapping[str, object] | None = None
    ) -> lab.Server:
        """Starts a nameserver of the kind under test, or the Java one of a version, in the same folder."""
        store = self.root / folder
        server: lab.Server
        if version := java or self.args.oracle:
            server = lab.start_namesrv(version, port, store, settings)
        else:
            server = lab.start_fingerpost(self.args.fingerpost, port, store, settings)
        server.wait_ready()
        return server

    def stop(self) -> None:
        if self.server:
            self.server.stop()

    def kill(self) -> None:
        if self.server:
            self.server.kill()
