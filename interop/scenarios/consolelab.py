"""What the scenarios drill and groups share: a cluster with a console, which many threads use at once."""

from __future__ import annotations

import contextlib
import dataclasses
import datetime
import json
import os
import pathlib
import re
import subprocess
import threading
from collections.abc import Callable, Mapping
from typing import Any

from clusterlab import Cluster
from console import Console, progress
from report import Report, Section, lab, rmqwire

Json = dict[str, Any]

SETTLES = 120  # seconds for whatever takes several rounds of the console, or a broker's start
SLOWLY = 360  # seconds for what the console notices only after several pauses
UPDATE_CONSUMER_OFFSET = 15  # request codes
SET_MESSAGE_REQUEST_MODE = 401


@dataclasses.dataclass
class Message:
    body: str
    stored_at: float  # seconds since 1970


def output_of(binary: str, server: str, *words: str) -> str:
    """Returns what a command of Fingerpost prints in English."""
    environment = dict(os.environ, LC_ALL="C")
    done = subprocess.run([binary, *words, "-s", server], capture_output=True, text=True, env=environment)
    return done.stdout + done.stderr


class ConsoleCluster(Cluster):
    """Reads what the console and mqadmin say of its servers."""

    console: Console

    def __init__(self, report: Report, world: Any, version: str, cleanup: contextlib.ExitStack) -> None:
        super().__init__(report, world.root, version, cleanup)
        self.world = world
        self.section = Section(report, world, version, "console", 0)
        self.ports = iter(port for port in lab.free_ports(19, world.port_base) if port != world.port)
        self.admin_lock = threading.Lock()
        cleanup.callback(self.section.close)

    def name(self, suffix: str) -> str:
        return f"{self.section.cluster}-{suffix}"

    def master(self, suffix: str) -> Any:
        return self.section.servers[(suffix, 0)]

    def await_broker(self, suffix: str, broker_id: int = 0) -> None:
        self.report.eventually(
            f"broker {suffix}/{broker_id} registers",
            lambda: str(broker_id) in self.section.ids(suffix),
            SLOWLY,
            needed=True,
        )

    def request(self, addr: str, code: int, fields: Mapping[str, object], body: bytes = b"") -> bytes:
        with rmqwire.Client(addr, timeout=SETTLES) as client:
            response = client.call(code, fields, body)
        if response["code"] != 0:
            self.report.need(f"the broker at {addr} accepts request {code}", False, response)
        return bytes(response["body"])

    def commit(self, suffix: str, group: str, topic: str, offset: int) -> None:
        """Stores an offset for queue 0."""
        fields = {"consumerGroup": group, "topic": topic, "queueId": 0, "commitOffset": offset}
        self.request(self.master(suffix).addr, UPDATE_CONSUMER_OFFSET, fields)

    def set_pop_mode(self, suffix: str, group: str, topic: str) -> None:
        """Does what setConsumeMode does, which the mqadmin of 4.x lacks."""
        mode = {"consumerGroup": group, "topic": topic, "mode": "POP", "popShareQueueNum": 0}
        self.request(self.master(suffix).addr, SET_MESSAGE_REQUEST_MODE, {}, json.dumps(mode).encode())

    def admin(self, *words: object) -> str:
        with self.admin_lock:
            return str(self.section.admin(*words))

    def mqadmin_lag(self, group: str) -> int:
        with self.admin_lock:
            lag = progress(self.section, self.section.probe, group)[1]
        self.report.need(f"mqadmin reports the lag of {group}", isinstance(lag, int), lag, str(lag))
        return int(lag)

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

    def group(self, name: str) -> Json:
        """Returns a group without its long lists."""
        return {key: value for key, value in self.console.group(name).items() if key not in ("topics", "lagHistory")}

    def broker(self, suffix: str) -> Json:
        brokers = self.console.ask("/traffic/brokers")["items"]
        return next((broker for broker in brokers if broker["brokerName"] == self.name(suffix)), {})

    def metric(self, name: str, **labels: str) -> Any:
        return self.console.sample("/metrics/brokers", "rocketmq_" + name, **labels)

    def output(self, command: str) -> str:
        return output_of(self.console.binary, self.console.root, *command.split())

    def expect(
        self, label: str, read: Callable[[], Any], holds: Callable[[Any], object], within: float = SETTLES
    ) -> None:
        """Checks that what read returns is soon right."""
        good, took = lab.wait_until(lambda: holds(read()), within, every=1)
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
        self.expect(f"rocketmq_{name} {labels} is {want}", lambda: self.metric(name, **labels), lambda got: got == want)

    def expect_output(self, command: str, *parts: str) -> None:
        self.expect(
            f"fingerpost {command} says {', '.join(parts)}",
            lambda: self.output(command),
            lambda text: all(part in text for part in parts),
        )
