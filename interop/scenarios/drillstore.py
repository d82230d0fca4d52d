"""Scenes of the drill in which a master does not store messages, or its slave does not copy them."""

from __future__ import annotations

import re
import time

from drilllab import LONE, PAIR, STEADY, STRICT, SYNC, DrillCluster, Load
from drillsight import Cause, Verdict, at_broker

# isort: split
import smalldisk  # report has put the lab on the path

FIRST_DISK_CHECK = 60  # seconds after its start
WATCHED = 45  # seconds, in which the console reads a full disk several times


def slave_address(c: DrillCluster, suffix: str) -> str:
    return re.escape(str(c.section.servers[(suffix, 1)].addr))


def blocked_replication(c: DrillCluster) -> None:
    with Load(c, "replicated", SYNC) as load:
        load.run("ACCEPTS")
        c.expect("the synchronous master stores messages", load.counts, lambda counts: counts.sent > 0)
        failed = load.counts().failed
        c.replication[SYNC].silence()
        look = at_broker(c.name(SYNC), Cause.REPLICATION, names=slave_address(c, SYNC))
        c.board.eventually("the replication port of a SYNC_MASTER is blocked", look)
        c.report.check("its sends fail", load.counts().failed > failed, load.counts(), str(load.counts()))
    c.replication[SYNC].repair()


def idle_slave(c: DrillCluster) -> None:
    """The slave has never reached its master, and no send fails."""
    with Load(c, "uncopied", PAIR, STEADY) as load:
        load.run("ACCEPTS")
        look = at_broker(c.name(PAIR), Cause.REPLICATION, names=slave_address(c, PAIR))
        c.board.eventually("a slave is registered but copies nothing", look)
    c.replication[PAIR].repair()


def full_disk(c: DrillCluster) -> None:
    case = "a disk is 92 % full"
    if not c.has_small_disks(case):
        return
    disk, rejects = c.master(LONE).pid, at_broker(c.name(LONE), Cause.DISK_FULL, also=[Cause.DISK_FILLING])
    with Load(c, "disk", LONE) as load:
        load.run("ACCEPTS")
        c.expect("the small disk takes messages", load.counts, lambda counts: counts.sent > 0)
        smalldisk.fill(disk, 92)
        c.board.eventually(case, rejects)
        c.expect_metric("console_disk_used_ratio", 0.92, node_id=c.name(LONE))
        stored = load.counts().sent
        case = "a full disk is freed only to 88 %"
        smalldisk.fill(disk, 88)
        if c.is_five:
            with c.board.throughout(case, rejects):
                time.sleep(WATCHED)
            c.report.check("the broker has stored nothing meanwhile", load.counts().sent == stored, load.counts())
        else:
            warns = at_broker(c.name(LONE), Cause.DISK_FILLING)  # 4.x stores messages again at 90 %
            c.board.eventually(case, warns, may_lag=True)
        smalldisk.fill(disk, 50)
        c.expect("it stores messages again", load.counts, lambda counts: counts.sent > stored)
        recovered = at_broker(c.name(LONE), None)
        c.expect("and its incident ends", lambda: recovered(c.console), lambda sight: sight.verdict == Verdict.RIGHT)


def raised_disk_limit(c: DrillCluster) -> None:
    case = "a broker with a raised disk limit stores messages at 93 %"
    if c.is_five:
        c.board.leave_out(case, "5.x allows no limit above 90 %")
        return
    if not c.has_small_disks(case):
        return
    with Load(c, "raised-limit", STRICT) as load:
        load.run()
        c.expect("the broker with the raised limit takes messages", load.counts, lambda counts: counts.sent > 0)
        only_warns = at_broker(c.name(STRICT), None, also=[Cause.DISK_FILLING])
        with c.board.throughout(case, only_warns, is_incident=False):
            smalldisk.fill(c.master(STRICT).pid, 93)
            c.expect("the console reads its disk", lambda: c.broker(STRICT), lambda b: b.get("diskUsed", 0) > 0.9)
            time.sleep(FIRST_DISK_CHECK + WATCHED)
        stored = load.counts().sent
        c.expect("it still stores messages", load.counts, lambda counts: counts.sent > stored)


SCENES = [raised_disk_limit]
