"""Drives a long-running client: lab/java/Scripted.java or goclient/scripted.go.

A client consumes EVENTS concurrently and ORDERS in order, in groups called NAME-TOPIC, and prints "received BODY" for
each message. It reads one command a line:

    KIND BROKER BODY   sends to queue 0 of the broker (Java picks the broker of a transaction itself); prints
                       "error REASON" for each failed attempt, and then "sent BODY OFFSET_MESSAGE_ID"
    suspend            stops pulling EVENTS, and prints "suspended"
    resume             pulls again

KIND is one of:

    plain         an ordinary message
    ordered       goes to ORDERS; all others but the next go to EVENTS
    failing       Go only: goes to ORDERS; consumers refuse it, print "failed BODY", and give up after two retries
    retried       consumers refuse it until the broker redelivers it through their retry topic
    committed     a transaction that is committed at once, and never by the broker's check
    checked       a transaction that is committed only when the broker checks its state
    rolled-back   a transaction that is rolled back
"""

from __future__ import annotations

import pathlib
import subprocess
from typing import Any

EVENTS = "Events"
ORDERS = "Orders"


class Client:
    def __init__(self, name: str, command: list[str], folder: pathlib.Path, **options: Any) -> None:
        self.name = name
        self.log = folder / "client.log"  # a panic in stdout.log would be blamed on Fingerpost
        self.count = 0
        with self.log.open("w") as log:
            self.process = subprocess.Popen(
                command, cwd=folder, stdin=subprocess.PIPE, stdout=log, stderr=subprocess.STDOUT, text=True, **options
            )

    def close(self) -> None:
        self.process.kill()
        self.process.wait()

    def command(self, line: str) -> None:
        print(line, file=self.process.stdin, flush=True)

    def send(self, kind: str, broker: str, count: int) -> list[str]:
        """Queues messages for sending, and returns their bodies."""
        bodies = [f"{self.name}/{kind}/{broker}/{self.count + i}" for i in range(count)]
        self.count += count
        for body in bodies:
            self.command(f"{kind} {broker} {body}")
        return bodies

    def events(self, name: str) -> list[str]:
        """Returns the rest of each complete line whose first word is name."""
        lines = self.log.read_text(errors="replace").split("\n")[:-1]
        return [rest for first, _, rest in (line.partition(" ") for line in lines) if first == name]

    def sent(self) -> dict[str, str]:
        """Returns the offset message ids by body."""
        return dict(event.split(" ") for event in self.events("sent"))

    def received(self) -> list[str]:
        """Returns the bodies in the order of their first delivery."""
        return list(dict.fromkeys(self.events("received")))

    def missing(self, bodies: list[str]) -> list[str]:
        return sorted(set(bodies) - set(self.received()))

    def tail(self) -> str:
        return self.log.read_text(errors="replace")[-500:]
