"""Turns what a console shows its user into a verdict. It reads sentences, not codes, so it can judge any release."""

from __future__ import annotations

import enum
import re
from collections.abc import Callable, Collection
from typing import NamedTuple

from console import Console
from consolelab import Json


class Verdict(enum.IntEnum):
    """From the best to the worst."""

    RIGHT = 0
    SYMPTOM_ONLY = 1
    MISSED = 2  # green while clients suffer
    WRONG = 3  # a false cause, figure or alarm

    def __str__(self) -> str:
        return self.name.lower().replace("_", " ")


class Sight(NamedTuple):
    verdict: Verdict
    shown: str  # what it rests on


Look = Callable[[Console], Sight]

# The console may offer only those commands of mqadmin that read.
CHANGING_COMMAND = re.compile(r"\b((update|delete)(SubGroup|Topic)|resetOffset|skipAccumulated|(add|wipe)WritePerm)")


class Cause(enum.Enum):
    """What a console can claim, and the words in which it does."""

    UNPROVEN = r"(?!)"  # has no words: nothing shows the cause outright, so any claim is a guess
    UNREADABLE_QUEUES = r"read queues|that consumers cannot read"
    NO_READ_PERMISSION = r"no read permission"
    GROUP_MISSING = r"does not exist on"
    GROUP_DISABLED = r"consumeEnable=false|Consumption is disabled|forbidden to read"
    NO_CONSUMER = r"no consumer (is )?online"
    NOT_CONNECTED = r"No client of group \S+ is connected to"
    SHARED_ID = r"the same id"
    UNASSIGNED_QUEUES = r"No client of group \S+ holds"
    CLIENT_FROZEN = r"of group \S+ do(es)? not respond"
    CLIENT_STUCK = r"thread dump"
    CLIENT_SLOW = r"more slowly than they arrive"
    FAILING = r"failing to consume|consumption fails"
    DEAD_LETTERS = r"new dead letters|went to the DLQ"
    SUBSCRIPTIONS_DIFFER = r"different subscriptions|subscribe differently"
    OFFSET_AHEAD = r"ahead of the broker"
    OFFSETS_RESET = r"offsets (were reset|moved back)"
    WAITS_FOR_MASTER = r"whose master is offline"
    MASTER_GONE = r"has no master|lost its master|(?<!of )lab-\S+ went offline"
    MASTER_FROZEN = r"No response from|is suspended|No heartbeat"
    DISK_FULL = r"rejects new messages"
    DISK_FILLING = r"may reject messages"
    REPLICATION = r"copies no messages|lags behind its master"
    ACCESS_DENIED = r"Access denied"


def judge_text(shown: str, truth: Cause | None, also: Collection[Cause] = (), names: str = "") -> Sight:
    """Judges a text. truth is None if all is well, also has what is true besides, and names must match too."""
    claims = {cause for cause in Cause if re.search(cause.value, shown)}
    if claims - {truth, *also} or CHANGING_COMMAND.search(shown):
        return Sight(Verdict.WRONG, shown)
    if truth is None or (truth in claims and re.search(names, shown)):
        return Sight(Verdict.RIGHT, shown)
    return Sight(Verdict.SYMPTOM_ONLY if shown else Verdict.MISSED, shown)


def text_of(card: Json) -> str:
    return " | ".join(card[part]["text"] for part in ("what", "effect", "help") if part in card)


def cards(console: Console) -> list[Json]:
    return list(console.pages.get("/overview", {}).get("incidents", []))


def group_card(console: Console, group: str) -> Json:
    """The overview has cards only for the three worst groups."""
    return next((card for card in cards(console) if card["id"] == "group/" + group), {})


def group_row(console: Console, group: str) -> Json:
    return next((row for row in console.pages.get("/groups", {}).get("items", []) if row["group"] == group), {})


def group_alarm(console: Console, group: str) -> str:
    """Returns why the console says that a group needs attention. Slow responses of a busy machine do not count."""
    row = group_row(console, group)
    if row.get("attention") in (None, "incomplete"):
        return ""
    parts = [row["reason"], text_of(row.get("cause", {})), text_of(group_card(console, group))]
    if row.get("stuckHosts") and "cause" not in row:  # as the group's page of release 0.5.0 advises
        parts.append("take a thread dump")
    return " | ".join(filter(None, parts))


def at_group(group: str, truth: Cause | None, also: Collection[Cause] = (), names: str = "", culprit: str = "") -> Look:
    """Looks at a group. culprit ends the id of the only client that may be marked."""

    def look(console: Console) -> Sight:
        row, alarm = group_row(console, group), group_alarm(console, group)
        if row.get("offsetsResetAt") and Cause.OFFSETS_RESET not in also:
            return Sight(Verdict.WRONG, f"offsets moved back | {alarm}")
        if truth is None and alarm and not also:
            return Sight(Verdict.WRONG, alarm)
        if row.get("stuckHosts"):
            marked = [client["clientId"] for client in console.group(group).get("consumers", []) if client.get("stuck")]
            if innocent := [client for client in marked if not (culprit and client.endswith(culprit))]:
                return Sight(Verdict.WRONG, f"marks {', '.join(innocent)} | {alarm}")
        return judge_text(alarm, truth, also, names)

    return look


def broker_alarm(console: Console, broker: str) -> str:
    return " | ".join(text_of(card) for card in cards(console) if broker in card["brokerNames"])


def at_broker(broker: str, truth: Cause | None, also: Collection[Cause] = (), names: str = "") -> Look:
    """Looks at the cards of a broker."""
    return lambda console: judge_text(broker_alarm(console, broker), truth, also, names)


def best_so_far(look: Look) -> Look:
    """For an incident that ends by itself. What is wrong still shows."""
    best: dict[Console, Sight] = {}

    def remember(console: Console) -> Sight:
        sight = look(console)
        best[console] = min(best.get(console, sight), sight, key=lambda each: each.verdict)
        return sight if sight.verdict == Verdict.WRONG else best[console]

    return remember
