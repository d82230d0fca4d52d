"""Drives lab/java/Loads.java, which describes the commands."""

from __future__ import annotations

import sys
import threading
import uuid
from typing import Any, NamedTuple

from consolelab import SETTLES
from report import Report, lab
from scripted import Client

# A client that reconnects after a timeout may be listed twice for a while, which would be an incident of its own.
KEEP_CONNECTIONS = "-Dcom.rocketmq.remoting.client.closeSocketIfTimeout=false"


class Counts(NamedTuple):
    """What the clients of one topic and group have experienced."""

    sent: int
    failed: int
    waiting: int
    repeated: int

    def __str__(self) -> str:
        return f"{self.failed} of {self.sent + self.failed} sends failed, {self.waiting} messages wait"


class Clients(Client):
    """A JVM with many producers and consumers."""

    def __init__(self, report: Report, world: Any, version: str, name: str) -> None:
        self.report = report
        self.lock = threading.Lock()
        home = world.root / name
        lab.make_home(home, version)
        source = str(lab.HERE / "java" / "Loads.java")
        command = lab.java_command(version, source, [world.namesrv], ["-Xms128m", "-Xmx512m"], [KEEP_CONNECTIONS])
        dies_with_us = lab.die_with_parent if sys.platform == "linux" else None
        # Linux shares the CPU among sessions, and each broker has its own.
        super().__init__(name, command, home, start_new_session=True, preexec_fn=dies_with_us)

    def run(self, *words: object) -> str:
        """Returns the result of a command."""
        label = uuid.uuid4().hex

        def results() -> list[str]:
            return [event.removeprefix(label) for event in self.events("done") if event.startswith(label)]

        with self.lock:
            self.command("\t".join(map(str, (label, *words))))
        if not lab.wait_until(results, SETTLES, every=0.25)[0]:
            self.report.need(f"the clients run {words}", False, self.events("error") or self.tail())
        return results()[0]

    def accepted(self, group: str) -> set[int]:
        return {int(body) for body in self.run("accepted", group).split()}

    def counts(self, group: str, topic: str) -> Counts:
        return Counts(*map(int, self.run("counts", group, topic).split()))
