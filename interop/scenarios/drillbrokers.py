"""Scenes of the drill in which a master freezes, dies or restarts. Each begins with a case of its broker's store."""

from __future__ import annotations

import collections
import time

from console import Console
from consolelab import SLOWLY, Json
from drillgroups import BACKLOG
from drilllab import LONE, PAIR, RATE, STEADY, SYNC, DrillCluster, Load
from drillsight import Cause, Sight, Verdict, at_broker, at_group, broker_alarm, group_card, group_row
from drillstore import blocked_replication, full_disk, idle_slave

RECOVERY = 50  # seconds for which the console is watched after a master's return
BURST = 500
# A master returns without the offsets that it had not saved, or that only its slave has got.
OF_A_FAILOVER = [Cause.WAITS_FOR_MASTER, Cause.OFFSETS_RESET]


def failovers(c: DrillCluster) -> None:
    """A master with a slave is killed, restarts, and freezes. Until then all its topics have a second broker."""
    idle = Load(c, "pair-idle", PAIR, STEADY)
    with Load(c, "pair-failing", PAIR, STEADY) as failing, Load(c, "pair-healthy", PAIR, STEADY) as healthy:
        failing.run("REJECTS_ALL")
        healthy.run("ACCEPTS")
        idle.abandon(BACKLOG)
        idle_slave(c)
        c.expect("the slave catches up", lambda: c.broker(PAIR)["slaves"][0], has_copied)
        look = at_group(healthy.group, None, also=OF_A_FAILOVER)
        with c.board.throughout("a master restarts under a healthy group", look, is_incident=False):
            killed_master(c, idle, failing)
            c.launch(PAIR)
            c.await_broker(PAIR)
            catch_up_after_restart(c, idle)
        frozen_master(c, healthy)


def catch_up_after_restart(c: DrillCluster, idle: Load) -> None:
    """The offsets jump while the broker's statistics are new, which is no reset."""
    look = at_group(idle.group, None, also=[Cause.NO_CONSUMER])
    with idle, c.board.throughout("a group catches up just after a restart", look, is_incident=False):
        c.expect_group(idle.group, brokerIssues=None, outPerSecond=0)
        idle.consume("ACCEPTS")
        time.sleep(RECOVERY)


def has_copied(slave: Json) -> bool:
    return slave.get("replication") == "in-sync"


def killed_master(c: DrillCluster, idle: Load, failing: Load) -> None:
    """The slave lives on. One of 5.5.0 may have no consumer offsets, which leaves the last values read."""

    def look(console: Console) -> Sight:
        shown = broker_alarm(console, c.name(PAIR))
        if not c.is_five and "The slave also needs slaveReadEnable" in shown:  # a slave of 4.x serves consumers anyway
            return Sight(Verdict.WRONG, shown)
        return at_broker(c.name(PAIR), Cause.MASTER_GONE, also=[Cause.MASTER_FROZEN, Cause.REPLICATION])(console)

    lag = c.mqadmin_lag(idle.group)
    c.expect_group(idle.group, lag=lag)
    dead_letters = c.group(failing.group)["deadLetters"]
    sources = ("slave", "last-read") if c.is_five else ("slave",)
    c.master(PAIR).kill()
    c.board.eventually("a master with a slave is killed", look)
    c.expect(
        "the figures are from: " + " or ".join(sources),
        lambda: c.group(idle.group).get("brokerIssues", []),
        lambda issues: any(issue["cause"] == "offline" and issue["source"] in sources for issue in issues),
    )
    c.expect_group(idle.group, lag=lag)
    if not c.is_five:
        c.report.check("mqadmin reads the same from the slave", c.mqadmin_lag(idle.group) == lag)
    group = c.group(failing.group)
    c.report.check("dead letters do not fall", group["deadLetters"] >= dead_letters > 0, (dead_letters, group))
    c.expect_metric("consumer_lag_messages", lag, consumer_group=idle.group, topic=idle.topic)
    c.expect_metric("broker_up", 0, node_id=c.name(PAIR))
    c.expect_output("groups", c.name(PAIR))


def frozen_master(c: DrillCluster, load: Load) -> None:
    """The slave has the group's offsets of the earlier failover, and the group has consumed much more since."""

    def state(overview: Json) -> str:
        sets = [found for cluster in overview["clusters"] for found in cluster["sets"]]
        return str(next(found["state"] for found in sets if found["brokerName"] == c.name(PAIR)))

    def agrees_with_node(console: Console) -> Sight:
        ours, nodes = state(console.pages["/overview"]), state(c.nodes[console].ask("/overview"))
        if ours != nodes:
            return Sight(Verdict.WRONG, f"the console shows the broker as {ours}, and its node as {nodes}")
        return at_broker(c.name(PAIR), Cause.MASTER_FROZEN, also=[Cause.MASTER_GONE], names="suspended")(console)

    def shows_no_lag(console: Console) -> Sight:
        row = group_row(console, load.group)
        shown = f"lag {row['lag']}, delay {row.get('delayMillis', 0)} ms"
        return Sight(Verdict.WRONG if row["lag"] or row.get("delayMillis") else Verdict.RIGHT, shown)

    load.halt()
    load.send(BURST)
    load.await_consumed(load.counts().sent, lag=0)
    time.sleep(2)  # until the open pages have that reading too
    with c.board.throughout("a slave has the offsets of an earlier failover", shows_no_lag), c.frozen(PAIR):
        c.board.eventually("a master with a slave is frozen", agrees_with_node, within=80, may_lag=True)


def fails_now(row: Json) -> bool:
    """The state alone may rest on retries from before the replication was blocked."""
    has_traffic = all(row.get(rate, 0) > RATE / 2 for rate in ("inPerSecond", "retriesPerSecond"))
    return has_traffic and row["state"] == "failing"


def expired_master(c: DrillCluster) -> None:
    """A group fails while its only master freezes, expires and returns."""
    starts: dict[Console, set[str]] = collections.defaultdict(set)

    def keeps_its_card(console: Console) -> Sight:
        if card := group_card(console, load.group):
            starts[console].add(card["since"])
        if len(starts[console]) > 1:
            return Sight(Verdict.WRONG, f"the start of the incident moves: {sorted(starts[console])}")
        return at_group(load.group, Cause.FAILING, also=OF_A_FAILOVER)(console)

    with Load(c, "a-retrying", SYNC) as load:  # the name puts its card first
        load.run("RETRIES_ALL")
        c.expect_group(load.group, attention="failing")
        blocked_replication(c)
        c.expect(
            "the group fails while replication works",
            lambda: [group_row(console, load.group) for console in c.nodes],
            lambda rows: all(map(fails_now, rows)),
        )
        with c.board.throughout("a group fails while its master expires and returns", keeps_its_card):
            with c.frozen(SYNC):
                c.expect("the frozen master expires", lambda: c.section.ids(SYNC), lambda ids: "0" not in ids, SLOWLY)
                time.sleep(10)
            c.await_broker(SYNC)
            time.sleep(RECOVERY)


def lone_master(c: DrillCluster) -> None:
    """A master without a slave stands still, as in a long GC pause, and is killed later."""
    idle, healthy, name = Load(c, "backlog", LONE), Load(c, "calm", LONE), c.name(LONE)
    idle.abandon(BACKLOG)
    healthy.run("ACCEPTS")
    full_disk(c)
    lag = c.mqadmin_lag(idle.group)
    c.expect_group(idle.group, lag=lag)
    with c.frozen(LONE):
        c.board.eventually("a master without a slave is paused", at_broker(name, Cause.MASTER_FROZEN))
        c.expect_group(idle.group, lag=lag, stale=True)
        group = c.group(healthy.group)
        c.report.check("no group on it counts as healthy", group["state"] != "fine", group)
        c.expect_output("status", name, "No response from ")
        c.expect_metric("console_group_complete", 0, consumer_group=idle.group)
    c.expect_group(idle.group, lag=lag, stale=None, brokerIssues=None)
    c.expect_metric("broker_up", 1, node_id=name)

    c.master(LONE).kill()
    look = at_broker(name, Cause.MASTER_GONE, also=[Cause.MASTER_FROZEN])
    c.board.eventually("a master without a slave is killed", look)
    healthy.check_suffers()
    c.expect_output("status", f"Affected topics: {idle.topic}, {healthy.topic}")
    c.expect_group(idle.group, lag=lag, stale=True)


SCENES = [failovers, expired_master, lone_master]
