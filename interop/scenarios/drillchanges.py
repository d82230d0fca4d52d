"""Scenes of the drill in which an operator changes a topic or a broker, or plans to."""

from __future__ import annotations

import json
import re

from console import Console
from consolelab import SETTLES, output_of
from drillgroups import score
from drilllab import QUEUES, STEADY, STRICT, DrillCluster, Load
from drillsight import Cause, Look, Sight, Verdict, judge_text, text_of

WRITE_ONLY = 2


def plan_names(group: str, *command: str, refuses: bool = False) -> Look:
    """Looks at the dry run of a change that would cut off a group."""

    def look(console: Console) -> Sight:
        plan = console.command(*command, "--dry-run")
        shown = json.dumps(plan.get("findings", []))
        if not plan.get("findings") or (refuses and not plan.get("refused")):
            return Sight(Verdict.MISSED, json.dumps(plan))
        return Sight(Verdict.RIGHT if re.search(rf"\b{group}\b", shown) else Verdict.SYMPTOM_ONLY, shown)

    return look


def more_write_queues(c: DrillCluster) -> None:
    def at_node(console: Console) -> Sight:
        incidents = c.nodes[console].ask("/overview")["incidents"]
        texts = [text_of(card) for card in incidents if load.topic in card.get("topicNames", [])]
        return judge_text(" | ".join(texts), Cause.UNREADABLE_QUEUES)

    with Load(c, "widened", STEADY) as load:
        load.run("ACCEPTS")
        load.await_consumed(QUEUES)
        c.put_topic(c.master(STEADY).addr, load.topic, read=QUEUES, write=2 * QUEUES)
        score(load, "a topic has more write than read queues", Cause.UNREADABLE_QUEUES)
        c.board.eventually("a topic has more write than read queues, seen by a node", at_node, within=30)
        shrink = plan_names(load.group, "topics", "put", load.topic, "--queues", str(QUEUES), refuses=True)
        c.board.once("a plan would strand the messages in unreadable queues", shrink)
        c.put_topic(c.master(STEADY).addr, load.topic, read=2 * QUEUES, write=2 * QUEUES)
        c.expect_group(load.group, state="fine", attention=None)


def no_read_permission(c: DrillCluster) -> None:
    with Load(c, "write-only", STEADY) as load:
        load.run("ACCEPTS")
        load.await_consumed(QUEUES)
        c.put_topic(c.master(STEADY).addr, load.topic, QUEUES, QUEUES, perm=WRITE_ONLY)
        score(load, "a topic loses its read permission", Cause.NO_READ_PERMISSION)


def group_not_on_broker(c: DrillCluster) -> None:
    with Load(c, "billing", STEADY) as load:
        load.run("ACCEPTS")
        load.await_consumed(QUEUES)
        extend = plan_names(load.group, "topics", "put", load.topic, "--broker", c.name(STRICT))
        c.board.once("a plan adds a topic to a broker that refuses its group", extend)
        c.put_topic(c.master(STRICT).addr, load.topic, QUEUES, QUEUES)
        score(load, "one of two brokers refuses a group", Cause.GROUP_MISSING)


def wipe_only_master(c: DrillCluster) -> None:
    def look(console: Console) -> Sight:
        token = c.root / f"node-{c.board.consoles.index(console)}" / "data" / "admin-token"
        wipe = ["brokers", "wipe", c.name(STRICT), "--dry-run", "--token-file", str(token)]
        shown = output_of(console.binary, c.nodes[console].root, *wipe, "--timeout", f"{SETTLES}s")
        return Sight(Verdict.RIGHT if load.topic in shown else Verdict.MISSED, shown)

    load = Load(c, "alone", STRICT)
    c.board.once("a wipe would take the last writable master of a topic", look)


SCENES = [more_write_queues, no_read_permission, group_not_on_broker, wipe_only_master]
