"""The healthy mixed load that runs throughout the drill. A red incident or a cause for it is wrong."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterator

from console import Console
from drilllab import RATE, RUNTIME_INFO, STEADY, DrillCluster, Load
from drillsight import Look, Sight, Verdict, at_group, cards, group_row, text_of
from report import rmqwire

OVERSIZED_RATE = 3 / 60  # messages a second
OF_OTHER_SCENES = ("group", "unreadable-queues")  # kinds of incidents that they cause on the same broker


@contextlib.contextmanager
def mixed_load(c: DrillCluster) -> Iterator[None]:
    transactional, delayed, pulled, oversized, popped = (
        Load(c, f"mixed-{name}", STEADY) for name in ("transactional", "delayed", "pulled", "oversized", "popped")
    )
    consumed = [transactional, delayed, pulled]
    transactional.run("ACCEPTS", kind="TRANSACTIONAL")
    delayed.run("ACCEPTS", kind="DELAYED")
    c.clients.run("poll", pulled.group, pulled.topic)
    pulled.run()
    oversized.run(rate=OVERSIZED_RATE, kind="OVERSIZED")
    if c.is_five:
        popped.pop("ACCEPTS")
        popped.run()
        consumed.append(popped)

    began = time.monotonic()
    with contextlib.ExitStack() as watches:
        looks = {"its broker": no_red_incident(c.name(STEADY))}
        looks |= {f"group {load.group}": no_cause(load.group) for load in consumed}
        for name, look in looks.items():
            watches.enter_context(c.board.throughout(f"a mixed load runs: {name}", look, is_incident=False))
        yield
    seconds = time.monotonic() - began

    for load in consumed:
        check_consumed(load, least=RATE * seconds / 2)
    check_refused(oversized, least=OVERSIZED_RATE * seconds / 2)
    transactional.check_property("PGROUP")
    delayed.check_property("REAL_TOPIC")
    if c.is_five:
        popped.check_property("POP_CK")


def no_red_incident(broker: str) -> Look:
    def look(console: Console) -> Sight:
        own = [card for card in cards(console) if broker in card["brokerNames"] and card["kind"] not in OF_OTHER_SCENES]
        false = [card for card in own if card["level"] == "bad" or "transaction" in card["kind"]]
        return Sight(Verdict.WRONG if false else Verdict.RIGHT, " | ".join(map(text_of, false)))

    return look


def no_cause(group: str) -> Look:
    def look(console: Console) -> Sight:
        cause = group_row(console, group).get("cause")
        if cause and cause["code"] != "unknown":
            return Sight(Verdict.WRONG, text_of(cause))
        return at_group(group, None)(console)

    return look


def check_consumed(load: Load, least: float) -> None:
    c, counts = load.c, load.counts()
    has_run = counts.sent - counts.waiting >= least
    c.report.check(f"group {load.group} has consumed its load", has_run, counts, str(counts))
    c.expect(
        f"the console shows that group {load.group} consumes",
        lambda: c.group(load.group),
        lambda group: group["state"] in ("fine", "popping") and group.get("outPerSecond"),
    )


def check_refused(load: Load, least: float) -> None:
    c, counts = load.c, load.counts()
    runtime = rmqwire.loose_json(c.request(c.master(STEADY).addr, RUNTIME_INFO, {}))["table"]
    failed = int(runtime["putMessageFailedTimes"])
    shown = f"{counts}; the broker counts {failed} failed writes"
    c.report.check("the broker has refused the oversized messages", counts.sent == 0 and failed >= least, shown, shown)
