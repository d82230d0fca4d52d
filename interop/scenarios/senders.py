"""Drives lab/java/Senders.java, and counts what became of sends."""

from __future__ import annotations

import pathlib
from collections.abc import Sequence
from typing import NamedTuple

from report import lab
from scripted import Client

SLOW = 1.0  # seconds
HEAP = ["-Xms64m", "-Xmx512m"]
QUICK_REBALANCE = "-Drocketmq.client.rebalance.waitInterval=2000"  # else the consumer waits 20 s for its queues


class Send(NamedTuple):
    label: str
    body: str
    began: float  # in time.time()
    took: float
    ok: bool
    detail: str  # the broker's name, or the reason of a failure


def failed(sends: list[Send]) -> list[Send]:
    return [send for send in sends if not send.ok]


def summary(sends: list[Send]) -> str:
    slow = sum(send.ok and send.took > SLOW for send in sends)
    return f"{len(sends)} sends, {len(failed(sends))} failed, {slow} slow"


class Senders(Client):
    """One JVM with all Java producers of a scenario, and one consumer."""

    def __init__(self, version: str, folder: pathlib.Path, topic: str, timeout: int, jvm: Sequence[str] = ()) -> None:
        lab.make_home(folder, version)
        source = str(lab.HERE / "java" / "Senders.java")
        command = lab.java_command(version, source, [topic, str(timeout * 1000)], HEAP, [QUICK_REBALANCE, *jvm])
        super().__init__("senders", command, folder)

    def sends(self, label: str | None = None) -> list[Send]:
        """Returns the finished sends, of one label or of all."""
        found = []
        for event in self.events("send"):
            who, body, began, took, outcome, detail = event.split(" ", 5)
            if label in (None, who):
                found.append(
                    Send(
                        label=who,
                        body=body,
                        began=int(began) / 1000,
                        took=int(took) / 1000,
                        ok=outcome == "ok",
                        detail=detail,
                    )
                )
        return found

    def idle(self) -> bool:
        return len(self.events("send")) == len(self.events("sending"))

    def unreceived(self) -> list[str]:
        """Returns the bodies that a broker has acknowledged and the consumer lacks."""
        return self.missing([send.body for send in self.sends() if send.ok])
