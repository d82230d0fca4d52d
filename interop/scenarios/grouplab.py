"""The cluster of the scenario groups."""

from __future__ import annotations

import contextlib
from typing import Any

from console import EXACT
from consolelab import SETTLES, ConsoleCluster
from loads import Clients
from report import Report, lab

OLD, NEW, RESTARTED = "old", "new", "restarted"  # the brokers; only NEW is of 5.x


class GroupCluster(ConsoleCluster):
    """Its mqadmin is that of 4.x, which reads brokers of both versions."""

    clients: Clients
    idle_client: Clients  # in a JVM of its own, so that a scene can pause it

    def __init__(self, report: Report, world: Any, versions: tuple[str, str], cleanup: contextlib.ExitStack) -> None:
        super().__init__(report, world, versions[0], cleanup)
        self.versions = {OLD: versions[0], NEW: versions[1], RESTARTED: versions[0]}
        self.broker_ports = {suffix: next(self.ports) for suffix in self.versions}

    def start(self) -> None:
        for suffix in self.versions:
            self.launch(suffix)
        self.clients = Clients(self.report, self.world, self.versions[NEW], "clients")
        self.cleanup.callback(self.clients.close)
        self.idle_client = Clients(self.report, self.world, self.versions[OLD], "idle-client")
        self.cleanup.callback(self.idle_client.close)
        self.admin("clusterList")  # starts its JVM meanwhile
        for suffix in self.versions:
            self.await_broker(suffix)

    def launch(self, suffix: str) -> None:
        self.section.broker(suffix, 0, self.broker_ports[suffix], EXACT, version=self.versions[suffix])

    def create_topic(self, topic: str, suffix: str, queues: int = 1) -> None:
        text = self.admin("updateTopic", "-b", self.master(suffix).addr, "-t", topic, "-r", queues, "-w", queues)
        self.report.eventually(
            f"topic {topic} is created", lambda: self.section.route(topic), SETTLES, lambda: text, needed=True
        )

    def consume_and_stop(self, group: str, topic: str, count: int) -> None:
        """Leaves a group without clients at the end of a topic that has one queue."""
        self.clients.run("send", topic, count)
        self.clients.run("pull", group, topic, "*", "ACCEPTS")
        self.await_offset(group, topic, count)
        self.clients.run("stop", group)

    def await_offset(self, group: str, topic: str, offset: int) -> None:
        found, _ = lab.wait_until(lambda: self.mqadmin_offsets(group, topic) == [(offset, offset)], SETTLES, every=5)
        self.report.need(f"mqadmin has group {group} at offset {offset}", found, self.clients.tail())
