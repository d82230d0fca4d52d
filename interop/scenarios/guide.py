"""Runs what docs/other-languages.md prints: its mqadmin commands, and the programs of docs/examples that it uses.

A test in internal/repocheck checks that the programs printed on the page equal their files.
"""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

from push import EXAMPLES, START_SECONDS, Program, curl
from report import Report, Section, setting
from rest import Sidecar

PAGE = EXAMPLES.parent / "other-languages.md"
TOPIC = "QuickStartTopic"
INTERPRETERS = {".py": sys.executable, ".mjs": "node"}


def mqadmin_commands(s: Section) -> list[list[str]]:
    """Returns the arguments of the page's mqadmin commands, with the addresses and names of this cluster."""
    ours = {"localhost:9876": s.namesrv, "DefaultCluster": s.cluster}
    lines = re.findall(r"(?m)^sh bin/mqadmin (.+)$", PAGE.read_text(encoding="utf-8"))
    return [[ours.get(word, word) for word in shlex.split(line, comments=True)] for line in lines]


def create_topic_and_group(report: Report, s: Section) -> None:
    """Runs before the proxy starts, as in the guide."""
    commands = mqadmin_commands(s)
    names = [words[0] for words in commands]
    report.need("the guide creates a topic and a group", names == ["updateTopic", "updateSubGroup"], names)
    for words in commands:
        text = s.probe.admin(*words)[1]
        report.need(f"the guide's mqadmin {words[0]}", text.count("success") == 2, text)
    report.eventually("the guide's topic has a route", lambda: set(s.brokers_of(TOPIC)) == {"a", "b"}, 15, needed=True)


class Project:
    """A folder like the reader's: the programs of one language, and the installed client."""

    def __init__(self, root: Path, kind: str, client_home: Path, proxy: str) -> None:
        self.suffix = ".py" if kind == "python" else ".mjs"
        self.folder = root / f"guide-{kind}"
        self.folder.mkdir()
        for name in ("send", "receive"):
            shutil.copy(EXAMPLES / (name + self.suffix), self.folder)
        self.env = dict(os.environ, HOME=str(self.folder), ROCKETMQ_PROXY=proxy)
        if kind == "python":
            self.env["PYTHONPATH"] = str(client_home / "lib")
        else:
            (self.folder / "node_modules").symlink_to(client_home / "node_modules")

    def command(self, name: str) -> list[str | Path]:
        return [INTERPRETERS[self.suffix], self.folder / (name + self.suffix)]

    def send(self, report: Report) -> str:
        """Returns the id of the message."""
        done = subprocess.run(self.command("send"), env=self.env, capture_output=True, text=True, timeout=START_SECONDS)
        ids: list[str] = re.findall(r"(?m)^sent (\w+)$", done.stdout)
        good = done.returncode == 0 and len(ids) == 1
        report.need(f"send{self.suffix} sends a message and exits", good, done.stdout + done.stderr)
        return ids[0]

    def receive(self, report: Report, message_ids: list[str]) -> None:
        program = Program(self.folder / "received.log", self.command("receive"), self.env)
        try:
            for message_id in message_ids:
                wanted = f"received {message_id} hello from "
                program.expect(report, f"receive{self.suffix} prints a message", wanted, START_SECONDS)
        finally:
            program.close()


def send_and_receive(report: Report, projects: list[Project]) -> None:
    """Each language receives from all. The receivers take turns, because they share one consumer group."""
    for receiver in projects:
        receiver.receive(report, [sender.send(report) for sender in projects])


def compare_queues(report: Report, s: Section, api: str, case: str, counts: dict[str, int]) -> None:
    """Checks that the examples and the Java producer find these numbers of queues on the brokers."""
    want = [
        (f"{s.cluster}-{name}", queue_id, s.servers[(name, 0)].addr)
        for name, count in counts.items()
        for queue_id in range(count)
    ]
    text = s.probe.run("queues", s.namesrv, TOPIC)[1]
    same = text.splitlines() == [f"{name} {queue_id}" for name, queue_id, _ in want]
    report.check(f"{case}: the Java producer has {len(want)} queues", same, text)
    route = json.dumps(curl(f"{api}/topics/{TOPIC}/route"))
    for suffix, interpreter in INTERPRETERS.items():
        command = [interpreter, str(EXAMPLES / f"queues{suffix}")]
        done = subprocess.run(command, input=route, capture_output=True, text=True, timeout=START_SECONDS)
        same = done.stdout.splitlines() == [f"{name} {queue_id} {address}" for name, queue_id, address in want]
        report.check(f"{case}: queues{suffix} prints the same", same, done.stdout + done.stderr)


def choose_queues(report: Report, s: Section) -> None:
    api = Sidecar(s.world.server, "", None).base
    a, b = f"{s.cluster}-a", f"{s.cluster}-b"
    compare_queues(report, s, api, "two masters", {"a": 8, "b": 8})
    s.admin("wipeWritePerm", "-b", b)
    compare_queues(report, s, api, "one without write permission", {"a": 8})
    with setting(s, "orderMessageEnable", "true"):
        s.admin("updateOrderConf", "-m", "put", "-t", TOPIC, "-v", f"{a}:2;{b}:3")
        compare_queues(report, s, api, "an order configuration", {"a": 2, "b": 3})
        s.admin("updateOrderConf", "-m", "delete", "-t", TOPIC)
    s.admin("addWritePerm", "-b", b)
