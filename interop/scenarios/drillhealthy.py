"""Scenes of the drill in which all is well, although it may look odd. Any alarm is wrong."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterator

from consolelab import SETTLES
from drilllab import QUEUES, STEADY, DrillCluster, Load
from drillsight import at_group
from report import rmqwire

WATCHED = 180  # seconds
PULL_MESSAGE = 11  # request code
HAS_SUBSCRIPTION = 4  # a flag of that request


@contextlib.contextmanager
def calm(load: Load, case: str) -> Iterator[None]:
    with load.c.board.throughout(case, at_group(load.group, None), is_incident=False):
        yield
    load.c.report.check(f"the console lists group {load.group}", "lag" in load.c.group(load.group))


def healthy(c: DrillCluster) -> None:
    with Load(c, "healthy", STEADY) as load, calm(load, "a third client joins a group"):
        load.run("ACCEPTS", "ACCEPTS")
        time.sleep(WATCHED / 2)
        load.consume("ACCEPTS")
        time.sleep(WATCHED / 2)
        c.expect_group(load.group, state="fine", attention=None)


def broadcasting(c: DrillCluster) -> None:
    with Load(c, "broadcasting", STEADY) as load, calm(load, "a broadcasting group has no offsets"):
        load.run("BROADCASTS")
        time.sleep(WATCHED)


def filtered_bursts(c: DrillCluster) -> None:
    with Load(c, "bursts", STEADY) as load, calm(load, "bursts have a tag that the group does not want"):
        load.consume("ACCEPTS", tags="C")
        for _ in range(4):
            load.send(160)
            time.sleep(WATCHED / 4)


def stream_job(c: DrillCluster) -> None:
    load = Load(c, "stream-job", STEADY)
    with calm(load, "a pull consumer commits only at checkpoints"):
        c.clients.run("checkpoint", load.group, load.topic)
        load.run()
        time.sleep(WATCHED)
        c.expect("the stream job keeps up", load.counts, lambda counts: counts.waiting <= QUEUES < counts.sent)


def unlisted_job(c: DrillCluster) -> None:
    """The job sends no heartbeats, so the broker lists no client."""
    load, offset = Load(c, "unlisted-job", STEADY, queues=1), 0
    fields = {"consumerGroup": load.group, "topic": load.topic, "queueId": 0, "maxMsgNums": 32, "subscription": "*"}
    fields |= {"sysFlag": HAS_SUBSCRIPTION, "commitOffset": 0, "suspendTimeoutMillis": 0, "subVersion": 0}
    load.run()
    with load, rmqwire.Client(c.master(STEADY).addr, timeout=SETTLES) as broker:
        with calm(load, "a job fetches every message, but is not listed as connected"):
            for second in range(WATCHED):
                response = broker.call(PULL_MESSAGE, {**fields, "queueOffset": offset, "expressionType": "TAG"})
                offset = int(response["extFields"]["nextBeginOffset"])
                if second == 5:
                    c.commit(STEADY, load.group, load.topic, offset)
                time.sleep(1)
        c.report.check("the unlisted job has fetched messages", offset > WATCHED, offset)


SCENES = [healthy, broadcasting, filtered_bursts, stream_job, unlisted_job]
