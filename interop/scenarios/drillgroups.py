"""Scenes of the drill in which the fault lies with a group or its clients."""

from __future__ import annotations

import signal
import time

from console import Console
from consolelab import SLOWLY
from drilllab import QUEUES, RATE, STEADY, STRICT, DrillCluster, Load
from drillsight import Cause, Sight, Verdict, at_group, best_so_far, group_row

ROUND = 25  # seconds for one round of the console on a busy machine
SLOW_TPS = 10  # the group slow consumes 2 messages a second, and commits them unevenly
POP_TPS = 6
CLIENT_EXPIRES = 120  # seconds without a heartbeat after which a broker drops a client
REWOUND = 240  # more messages than the group slow consumes between two readings
BACKLOG = 80
BURST_SECONDS = 60  # of traffic that may wait for a healthy group while it consumes
WATCHED = 120  # seconds
ALL_GROUPS = 201  # request code


def score(load: Load, case: str, truth: Cause, *also: Cause, culprit: str = "") -> None:
    load.c.board.eventually(case, at_group(load.group, truth, also, culprit=culprit))
    load.check_suffers()


def failing(c: DrillCluster) -> None:
    load = Load(c, "failing", STEADY)
    load.run("REJECTS_ALL")
    score(load, "a group rejects every message", Cause.FAILING, Cause.DEAD_LETTERS)
    c.expect_group(load.group, attention="failing")
    c.expect(
        "with dead letters and a reason", lambda: c.group(load.group), lambda g: g["deadLetters"] and g.get("reason")
    )
    c.expect_metric("console_group_attention", 1, consumer_group=load.group)


def hung_client(c: DrillCluster) -> None:
    load = Load(c, "half", STEADY, queues=2 * QUEUES)
    load.run("HANGS", "ACCEPTS")
    score(load, "one of two clients hangs", Cause.CLIENT_STUCK, culprit="@half-0")
    c.expect_group(load.group, stuckQueues=QUEUES)
    c.expect(
        "only the client that hangs is marked",
        lambda: [client["clientId"] for client in c.group(load.group)["consumers"] if client.get("stuck")],
        lambda ids: len(ids) == 1 and ids[0].endswith("@half-0"),
    )
    queues = c.queues(load.group, load.topic)
    c.report.check("all queues are listed", len(queues) == 2 * QUEUES, queues)
    lag = c.mqadmin_lag(load.group)
    c.expect("the growing lag reaches that of mqadmin", lambda: c.group(load.group)["lag"], lambda ours: ours >= lag)


def status_names_the_worst(c: DrillCluster) -> None:
    """Comes last: status has room for three groups, and the other scenes have retired theirs."""
    c.expect_output("status", "Group failing is failing to consume")
    c.expect_output("status", "@half-0 of group half has fetched messages", "a thread dump on ")


def slow_client(c: DrillCluster) -> None:
    """A slow group falls behind, is rewound to the start, and then skips its backlog."""
    with Load(c, "slow", STEADY) as load:
        load.run("SLOW", rate=6)
        c.expect("the slow client falls behind", load.counts, lambda counts: counts.waiting > BACKLOG, SLOWLY)
        score(load, "a client is too slow", Cause.CLIENT_SLOW, culprit="@slow-0")
        load.await_consumed(REWOUND)
        rewind(load)
        noted = c.group(load.group).get("offsetsResetAt")
        c.admin("resetOffsetByTime", "-g", load.group, "-t", load.topic, "-s", "now")
        load.await_consumed(load.counts().sent - BACKLOG)
        group = c.group(load.group)
        c.report.check("a forward jump gets no note", group.get("offsetsResetAt") in (noted, None), group)


def rewind(load: Load) -> None:
    c, began = load.c, time.monotonic()

    def consumed() -> float:
        return float(c.metric("messages_out_total", consumer_group=load.group, topic=load.topic))

    def observe() -> object:
        groups.append(c.group(load.group))
        counts.append(consumed())
        return groups[-1].get("offsetsResetAt")

    groups, counts = [c.group(load.group)], [consumed()]
    c.admin("resetOffsetByTime", "-g", load.group, "-t", load.topic, "-s", 1)
    c.expect("offsets that move back are noticed", observe, lambda at: at != groups[0].get("offsetsResetAt"))
    for _ in range(ROUND):
        time.sleep(1)
        observe()
    wrong = [g for g in groups if g["state"] == "catching-up" or g.get("outPerSecond", 0) > SLOW_TPS]
    c.report.check("and not taken for consumption", not wrong, wrong)
    c.report.check("the counter only rises", counts == sorted(counts), counts)
    most = SLOW_TPS * (time.monotonic() - began)
    c.report.check("by no more than was consumed", counts[-1] - counts[0] <= most, counts)


def frozen_client(c: DrillCluster) -> None:
    """A missing response proves no cause. The incident ends by itself when the broker drops the client."""
    with Load(c, "frozen-client", STEADY) as load:
        other = c.spare_clients
        load.consume("ACCEPTS")
        other.run("pull", load.group, load.topic, "*", "ACCEPTS", c.world.namesrv, "frozen")
        load.run()
        load.await_consumed(2 * QUEUES)
        other.process.send_signal(signal.SIGSTOP)
        look = best_so_far(at_group(load.group, Cause.UNPROVEN))
        c.board.eventually("the process of a client is frozen", look, within=CLIENT_EXPIRES, needs=Verdict.SYMPTOM_ONLY)
        other.close()


def stopped_polling(c: DrillCluster) -> None:
    """The client still fetches ahead, so to a broker it looks like a stream job between two checkpoints."""
    with Load(c, "not-polling", STEADY) as load:
        c.clients.run("poll", load.group, load.topic, BACKLOG)
        load.run()
        watch_backlog(load, "a pull consumer stops polling", Cause.UNPROVEN)


def slow_pop_group(c: DrillCluster) -> None:
    case = "a pop group is too slow"
    if not c.is_five:
        c.board.leave_out(case, "4.x has no pop mode")
        return
    with Load(c, "slow-pop", STEADY) as load:
        load.pop("SLOW")
        load.run(rate=POP_TPS)
        watch_backlog(load, case, Cause.CLIENT_SLOW, POP_TPS)
        load.check_property("POP_CK")


def watch_backlog(load: Load, case: str, truth: Cause, rate: float = RATE) -> None:
    """Scores a group whose trouble nothing shows outright. It must not count as healthy, nor get a false cause."""
    c = load.c

    def look(console: Console) -> Sight:
        row = group_row(console, load.group)
        figures = f"{row['state']} with a lag of {row['lag']}"
        consumes_a_burst = row.get("outPerSecond") and row["lag"] <= BURST_SECONDS * rate
        if row["state"] == "fine" and row["lag"] > BACKLOG and not consumes_a_burst:
            return Sight(Verdict.WRONG, figures)
        sight = at_group(load.group, truth, culprit=f"@{load.group}-0")(console)
        return Sight(Verdict.SYMPTOM_ONLY, figures) if sight.verdict == Verdict.MISSED else sight

    c.expect(f"group {load.group} lags", lambda: c.group(load.group), lambda g: g.get("lag", 0) > BACKLOG, SLOWLY)
    with c.board.throughout(case, look, needs=Verdict.SYMPTOM_ONLY):
        time.sleep(WATCHED)
    load.check_suffers()


def shared_id(c: DrillCluster) -> None:
    with Load(c, "twins", STEADY) as load:
        load.run("SHARES_ITS_ID", "SHARES_ITS_ID")
        score(load, "two clients have one id", Cause.SHARED_ID)


def unassigned_queues(c: DrillCluster) -> None:
    with Load(c, "unassigned", STEADY) as load:
        load.run("TAKES_HALF_OF_THE_QUEUES")
        look = at_group(load.group, Cause.UNPROVEN)
        c.board.eventually("an allocation strategy leaves out queues", look, needs=Verdict.SYMPTOM_ONLY)
        load.check_suffers()


def unreachable_broker(c: DrillCluster) -> None:
    with Load(c, "cut-off", STEADY, STRICT) as load:
        c.admin("updateSubGroup", "-b", c.master(STRICT).addr, "-g", load.group)
        door = c.relay(c.master(STRICT).addr)
        c.clients.run("pull", load.group, load.topic, "*", "ACCEPTS", c.with_detour(c.world.namesrv, door))
        load.run()
        load.await_consumed(5 * QUEUES)
        door.close()
        score(load, "the client cannot reach one of two brokers", Cause.NOT_CONNECTED)


def disabled_group(c: DrillCluster) -> None:
    with Load(c, "disabled", STEADY) as load:
        load.run("ACCEPTS")
        load.await_consumed(QUEUES)
        c.admin("updateSubGroup", "-b", c.master(STEADY).addr, "-g", load.group, "-s", "false")
        score(load, "consumption is disabled for a group", Cause.GROUP_DISABLED)


def different_tags(c: DrillCluster) -> None:
    with Load(c, "tags", STEADY, queues=3) as load:
        for tag in "AB":
            load.consume("ACCEPTS", tags=tag)
        load.run()
        score(load, "clients subscribe to different tags", Cause.SUBSCRIPTIONS_DIFFER)


def some_dead_letters(c: DrillCluster) -> None:
    with Load(c, "lossy", STEADY) as load:
        load.run("REJECTS_EVERY_FIFTH")
        score(load, "every fifth message ends in the DLQ", Cause.DEAD_LETTERS)


def offset_ahead(c: DrillCluster) -> None:
    """As after a topic was created anew."""
    load = Load(c, "ahead", STEADY, queues=1)
    load.send(BACKLOG)
    c.admin("updateSubGroup", "-b", c.master(STEADY).addr, "-g", load.group)
    c.commit(STEADY, load.group, load.topic, 3 * BACKLOG)
    score(load, "a consumer offset is beyond the end", Cause.OFFSET_AHEAD)
    c.commit(STEADY, load.group, load.topic, BACKLOG)


def abandoned_group(c: DrillCluster) -> None:
    """The consumer stops. The operator then deletes the group, which leaves its offsets."""
    load = Load(c, "abandoned", STEADY)
    load.abandon(BACKLOG)
    score(load, "the only consumer has stopped", Cause.NO_CONSUMER)
    c.expect_group(load.group, lag=c.mqadmin_lag(load.group), stale=None)
    delete = ["deleteSubGroup", "-b", c.master(STEADY).addr, "-g", load.group]
    c.admin(*delete)
    if f'"{load.group}"'.encode() in c.request(c.master(STEADY).addr, ALL_GROUPS, {}):  # 5.5.0 creates it again
        look = at_group(load.group, Cause.NO_CONSUMER)
    else:
        look = at_group(load.group, None)
    c.board.eventually("a deleted group has left its offsets", look, may_lag=True)
    c.admin(*delete, "-r", "true")
    c.expect_group(load.group, attention=None)


SCENES = [
    slow_client,
    stopped_polling,
    slow_pop_group,
    abandoned_group,
    unassigned_queues,
    frozen_client,
    unreachable_broker,
    failing,
    hung_client,
    shared_id,
    disabled_group,
    different_tags,
    some_dead_letters,
    offset_ahead,
]
