"""The cluster of the scenario incidents: a Java nameserver, brokers a (with a slave) and b, clients and a console."""

from __future__ import annotations

import contextlib
import os
import subprocess
from collections.abc import Callable
from typing import Any

from clusterlab import Cluster
from console import EXACT, Console, progress
from report import Report, Section, lab

Json = dict[str, Any]

FLOW = "Flow"  # the topic of Workload.java
BACKLOG = "Backlog"  # the topic of the group idle, whose lag changes only when a scene sends to it
BATCH = 80  # messages sent to it at a time
QUEUES = 4  # of a topic on each broker
SETTLES = 120  # seconds for whatever takes several rounds of the console, or a broker's start


class ConsoleCluster(Cluster):
    """Reads what the console and mqadmin say of its servers."""

    console: Console

    def __init__(self, report: Report, world: Any, version: str, cleanup: contextlib.ExitStack) -> None:
        super().__init__(report, world.root, version, cleanup)
        self.world = world
        self.section = Section(report, world, version, "incidents", 6)
        self.ports = iter(self.section.ports)
        cleanup.callback(self.section.close)

    def start(self) -> None:
        section = self.section
        self.world.stop()
        self.start_namesrv()
        for suffix, broker_id in (("a", 0), ("a", 1), ("b", 0)):
            self.start_broker(suffix, broker_id, EXACT)
        for topic in (FLOW, BACKLOG):
            section.admin("updateTopic", "-c", section.cluster, "-t", topic, "-r", QUEUES, "-w", QUEUES)
        self.report.eventually(
            "topics are created", lambda: len(section.brokers_of(BACKLOG)) == 2, SETTLES, needed=True
        )
        self.start_workload()
        self.console = self.cleanup.enter_context(Console(section, "console"))
        self.add_backlog()
        section.probe.run("consume", section.namesrv, "idle", BACKLOG, BATCH, 60)
        self.add_backlog()

    def start_namesrv(self) -> None:
        self.world.server = self.world.new_server("java", self.world.port, java=self.version)

    def start_broker(self, suffix: str, broker_id: int, settings: dict[str, str]) -> None:
        self.section.broker(suffix, broker_id, next(self.ports), settings)
        self.report.eventually(
            f"broker {suffix}/{broker_id} registers",
            lambda: str(broker_id) in self.section.ids(suffix),
            SETTLES,
            needed=True,
        )

    def start_workload(self) -> None:
        home = self.root / "workload"
        command = self.java_client(home, "Workload.java", self.world.namesrv, FLOW)
        self.own(lab.Server("workload", command, home, "", False))

    def add_backlog(self) -> None:
        self.section.probe.run("produce", self.world.namesrv, BACKLOG, BATCH, "m")

    def name(self, suffix: str) -> str:
        return f"{self.section.cluster}-{suffix}"

    def master(self, suffix: str) -> Any:
        return self.section.servers[(suffix, 0)]

    def mqadmin_lag(self, group: str) -> int:
        lag = progress(self.section, self.section.probe, group)[1]
        self.report.need(f"mqadmin reports the lag of {group}", isinstance(lag, int), lag, str(lag))
        return int(lag)

    def group(self, name: str) -> Json:
        """Returns a group without its long lists."""
        return {key: value for key, value in self.console.group(name).items() if key not in ("topics", "lagHistory")}

    def broker(self, suffix: str) -> Json:
        brokers = self.console.ask("/traffic/brokers")["items"]
        return next((broker for broker in brokers if broker["brokerName"] == self.name(suffix)), {})

    def metric(self, name: str, **labels: str) -> Any:
        return self.console.sample("/metrics/brokers", "rocketmq_" + name, **labels)

    def output(self, command: str) -> str:
        words = [self.console.binary, *command.split(), "-s", self.console.root]
        done = subprocess.run(words, capture_output=True, text=True, env=dict(os.environ, LC_ALL="C"))
        return done.stdout + done.stderr

    def expect(
        self, label: str, read: Callable[[], Any], holds: Callable[[Any], object], within: float = SETTLES
    ) -> None:
        """Checks that what read returns is soon right."""
        good, took = lab.wait_until(lambda: holds(read()), within, every=0.5)
        self.report.check(label, good, "" if good else f"not within {within} s; last: {read()}", f"{took:.1f} s")

    def expect_group(self, name: str, within: float = SETTLES, **fields: object) -> None:
        """Checks fields of a group; None stands for an absent one."""
        self.expect(
            f"group {name} has {fields}",
            lambda: self.group(name),
            lambda group: all(group.get(key) == value for key, value in fields.items()),
            within,
        )

    def expect_metric(self, name: str, want: float, **labels: str) -> None:
        self.expect(
            f"rocketmq_{name} {labels} is {want}", lambda: self.metric(name, **labels), lambda got: got == want, 60
        )

    def expect_output(self, command: str, *parts: str) -> None:
        self.expect(
            f"fingerpost {command} says {', '.join(parts)}",
            lambda: self.output(command),
            lambda text: all(part in text for part in parts),
            60,
        )
