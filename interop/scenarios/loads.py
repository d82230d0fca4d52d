"""Drives lab/java/Loads.java, which describes the commands."""

from __future__ import annotations

import threading
import uuid
from typing import Any, NamedTuple

from consolelab import SETTLES
from report import Report, lab
from scripted import Client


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
        super().__init__(name, lab.java_command(version, source, [world.namesrv], ["-Xms128m", "-Xmx512m"]), home)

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
