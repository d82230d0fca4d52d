"""The cluster of the scenario groups, which scenes use from several threads at once."""

from __future__ import annotations

import contextlib
import dataclasses
import datetime
import json
import pathlib
import re
import threading
import uuid
from typing import Any

from console import EXACT
from incidentlab import SETTLES, ConsoleCluster, Json
from report import Report, lab, rmqwire
from scripted import Client

OLD, NEW, RESTARTED = "old", "new", "restarted"  # the brokers; only NEW is of 5.x
UPDATE_CONSUMER_OFFSET = 15  # request codes
SET_MESSAGE_REQUEST_MODE = 401


@dataclasses.dataclass
class Message:
    body: str
    stored_at: float  # seconds since 1970


class Clients(Client):
    """A JVM with lab/java/Groups.java, which describes the commands."""

    def __init__(self, report: Report, world: Any, version: str) -> None:
        self.report = report
        self.lock = threading.Lock()
        home = world.root / f"clients-{version}"
        lab.make_home(home, version)
        source = str(lab.HERE / "java" / "Groups.java")
        super().__init__(version, lab.java_command(version, source, [world.namesrv], ["-Xms64m", "-Xmx256m"]), home)

    def run(self, *words: object) -> None:
        """Returns when the command is done."""
        label = uuid.uuid4().hex
        with self.lock:
            self.command("\t".join(map(str, (label, *words))))
        if not lab.wait_until(lambda: label in self.events("done"), SETTLES, every=0.25)[0]:
            self.report.need(f"the clients run {words}", False, self.tail())

    def accepted(self, group: str) -> set[int]:
        return {int(body) for body in self.events(group)}


class GroupCluster(ConsoleCluster):
    """Its mqadmin is that of 4.x, which reads brokers of both versions."""

    clients: Clients
    idle_client: Clients  # in a JVM of its own, so that a scene can pause it

    def __init__(self, report: Report, world: Any, versions: tuple[str, str], cleanup: contextlib.ExitStack) -> None:
        super().__init__(report, world, versions[0], cleanup)
        self.versions = {OLD: versions[0], NEW: versions[1], RESTARTED: versions[0]}
        self.broker_ports = {suffix: next(self.ports) for suffix in self.versions}
        self.admin_lock = threading.Lock()

    def start(self) -> None:
        for suffix in self.versions:
            self.launch(suffix)
        self.clients = Clients(self.report, self.world, self.versions[NEW])
        self.cleanup.callback(self.clients.close)
        self.idle_client = Clients(self.report, self.world, self.versions[OLD])
        self.cleanup.callback(self.idle_client.close)
        self.admin("clusterList")  # starts its JVM meanwhile
        for suffix in self.versions:
            self.await_broker(suffix)

    def launch(self, suffix: str) -> None:
        self.section.broker(suffix, 0, self.broker_ports[suffix], EXACT, version=self.versions[suffix])

    def await_broker(self, suffix: str) -> None:
        self.report.eventually(f"broker {suffix} registers", lambda: self.section.ids(suffix), SETTLES, needed=True)

    def admin(self, *words: object) -> str:
        with self.admin_lock:
            return str(self.section.admin(*words))

    def mqadmin_lag(self, group: str) -> int:
        with self.admin_lock:
            return super().mqadmin_lag(group)

    def mqadmin_offsets(self, group: str, topic: str) -> list[tuple[int, int]]:
        """Returns the consumer offset and the broker offset of each queue."""
        rows = re.findall(rf"(?m)^{topic} +\S+ +\d+ +(\d+) +(\d+) ", self.admin("consumerProgress", "-g", group))
        return [(int(position), int(end)) for end, position in rows]

    def mqadmin_message(self, topic: str, broker: str, queue: int, offset: int) -> Message:
        text = self.admin("queryMsgByOffset", "-t", topic, "-b", broker, "-i", queue, "-o", offset)
        fields = dict(re.findall(r"(?m)^([\w ]+): +(.*)$", text))
        self.report.need(f"mqadmin shows message {offset} of {topic}", "Message Body Path" in fields, text)
        file = pathlib.Path(fields["Message Body Path"])
        body = file.read_text()
        file.unlink()
        stored = datetime.datetime.strptime(fields["Store Timestamp"], "%Y-%m-%d %H:%M:%S,%f").astimezone()
        return Message(body=body, stored_at=stored.timestamp())

    def queues(self, group: str, topic: str) -> list[Json]:
        topics = self.console.group(group).get("topics", [])
        return [queue for consumed in topics if consumed["topic"] == topic for queue in consumed["queues"]]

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

    def commit(self, group: str, topic: str, offset: int) -> None:
        """Stores an offset for queue 0 on the broker OLD."""
        fields = {"consumerGroup": group, "topic": topic, "queueId": "0", "commitOffset": str(offset)}
        self.request(OLD, UPDATE_CONSUMER_OFFSET, fields)

    def set_pop_mode(self, group: str, topic: str) -> None:
        """Does what setConsumeMode does, which the mqadmin of 4.x lacks."""
        mode = {"consumerGroup": group, "topic": topic, "mode": "POP", "popShareQueueNum": 0}
        self.request(NEW, SET_MESSAGE_REQUEST_MODE, {}, json.dumps(mode).encode())

    def request(self, suffix: str, code: int, fields: dict[str, str], body: bytes = b"") -> None:
        with rmqwire.Client(self.master(suffix).addr, timeout=SETTLES) as client:
            response = client.call(code, fields, body)
        if response["code"] != 0:
            self.report.need(f"broker {suffix} accepts request {code}", False, response)
