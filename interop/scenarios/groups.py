"""Groups that lose messages or only seem to be in trouble: what the console says of them, beside mqadmin."""

from __future__ import annotations

import contextlib
import signal
import time
from concurrent.futures import ThreadPoolExecutor, wait
from typing import Any

from console import Console
from consolelab import SETTLES, SLOWLY
from grouplab import NEW, OLD, RESTARTED, GroupCluster
from report import Report, lab

FLOW = "Flow"  # has steady traffic
POISON = 7  # the message that the orderly consumer rejects for ever
RETIRED_GROUPS = 25  # more than the console asks one broker about in a minute
HEARTBEAT = 30  # seconds between two heartbeats of a client
CLIENT_LIST_AGE = 60  # seconds after which the console asks a restarted broker for clients at once


def groups(report: Report, world: Any, versions: tuple[str, str]) -> None:
    if not world.args.fingerpost:
        report.say("left out: only Fingerpost has a console")
        return
    scenes = [
        pop_consumer_gone,
        broker_restart,
        recreated_topic,
        quiet_topic,
        pop_consumer_hangs,
        poison_message,
        different_tags,
        some_dead_letters,
    ]
    # The threads end last, because a server dies with the thread that started it.
    with ThreadPoolExecutor(len(scenes)) as threads, contextlib.ExitStack() as cleanup:
        c = GroupCluster(report, world, versions, cleanup)
        c.start()
        c.create_topic(FLOW, OLD, queues=3)
        c.clients.run("flow", FLOW, 10)
        for tags in ("A||B", "B || A"):
            c.clients.run("pull", "healthy", FLOW, tags, "ACCEPTS")
        c.console = cleanup.enter_context(Console(c.section, "console"))
        for ended in wait([threads.submit(scene, c) for scene in scenes]).done:
            ended.result()
        c.expect_group("healthy", state="fine", attention=None, clients=2)
        report.check("no page of the console failed", not c.console.errors, c.console.errors)


def expect_attention(c: GroupCluster, group: str, attention: str, **fields: object) -> None:
    c.expect_group(group, within=SLOWLY, attention=attention, **fields)
    exported = c.metric("console_group_attention", consumer_group=group, reason=attention)
    c.report.check(f"the metric of group {group} has the reason {attention}", exported == 1, exported)


def expect_pop_retry_topic(c: GroupCluster, group: str, topic: str) -> None:
    """By this topic the console knows that a Java client pops."""
    retry = f"%RETRY%{group}_{topic}"
    c.expect(f"the console reads {retry}", lambda: c.queues(group, retry), bool)


def poison_message(c: GroupCluster) -> None:
    """An orderly consumer is stuck on one message. The group's page builds its command from these fields."""
    group, topic = "orderly", "Orders"
    c.create_topic(topic, OLD)
    c.clients.run("send", topic, 60)
    c.clients.run("pull", group, topic, "*", "ORDERLY_REJECTS_SEVEN")
    expect_attention(c, group, "stuck", lag=60 - POISON, stuckQueues=1)
    c.report.check(f"mqadmin has the same lag for group {group}", c.mqadmin_lag(group) == 60 - POISON)
    queue = c.queues(group, topic)[0]
    message = c.mqadmin_message(topic, queue["brokerName"], queue["queueId"], queue["end"] - queue["lag"])
    c.report.check("the stuck queue leads to the rejected message", message.body == str(POISON), (queue, message))


def some_dead_letters(c: GroupCluster) -> None:
    """Every fifth message ends in the DLQ, and the group keeps up."""
    group = "lossy"

    def mqadmin_count() -> int:
        rows = [line.split() for line in c.admin("topicStatus", "-t", "%DLQ%" + group).splitlines()]
        return sum(int(row[3]) for row in rows if row[:1] == [c.name(OLD)])

    c.clients.run("pull", group, FLOW, "*", "REJECTS_EVERY_FIFTH")
    expect_attention(c, group, "dead-letters", state="failing")
    before = mqadmin_count()
    c.expect("dead letters reach the count of mqadmin", lambda: c.group(group)["deadLetters"], lambda n: n >= before)
    ours = c.group(group)["deadLetters"]
    after = mqadmin_count()
    c.report.check("and do not exceed it", 0 < ours <= after, (ours, after))


def different_tags(c: GroupCluster) -> None:
    """Two clients of one group subscribe to the tags A and B."""
    group = "tags"
    for tag in "AB":
        c.clients.run("pull", group, FLOW, tag, "ACCEPTS")
    expect_attention(c, group, "subscriptions-differ")
    found = c.group(group)
    named = {client["clientId"]: client.get("subscription") for client in found["consumers"]}
    c.report.need("both subscriptions are named", set(named.values()) == {f"{FLOW}: A", f"{FLOW}: B"}, found)
    for client, subscription in named.items():
        c.report.check(f"the reason has {subscription}", f'{client} has "{subscription}"' in found["reason"], found)
        text = c.admin("consumerStatus", "-g", group, "-i", client)
        c.report.check("mqadmin consumerStatus agrees", f"SubExpression: {subscription[-1]}" in text, text)
    c.expect(
        "messages are indeed skipped",
        lambda: c.clients.accepted(group),
        lambda accepted: accepted and len(accepted) < 0.9 * (max(accepted) - min(accepted)),
    )


def recreated_topic(c: GroupCluster) -> None:
    """A 4.x broker keeps the offsets of a deleted topic."""
    group, topic, position, end = "ahead", "Recreated", 347, 75
    c.create_topic(topic, OLD)
    c.consume_and_stop(group, topic, position)
    c.expect_group(group, lag=0, attention=None)
    c.admin("deleteTopic", "-c", c.section.cluster, "-t", topic)
    c.create_topic(topic, OLD)
    c.clients.run("send", topic, end)
    offsets = c.mqadmin_offsets(group, topic)
    c.report.check("mqadmin has the consumer offset ahead", offsets == [(position, end)], offsets)
    c.expect(
        "the console has the same offsets",
        lambda: [(queue.get("position"), queue["end"]) for queue in c.queues(group, topic)],
        lambda ours: ours == offsets,
        SLOWLY,
    )
    expect_attention(c, group, "offset-ahead", lag=0)


def broker_restart(c: GroupCluster) -> None:
    """A broker restarts under an idle group, whose next heartbeat comes as late as it can."""
    group, topic = "idle", "Idle"
    states = []

    def observe() -> str:
        states.append(str(c.group(group)["state"]))
        return states[-1]

    c.create_topic(topic, RESTARTED)
    c.idle_client.run("send", topic, 5)
    c.idle_client.run("pull", group, topic, "*", "ACCEPTS")
    c.await_offset(group, topic, 5)
    c.expect_group(group, state="fine", clients=1)
    time.sleep(CLIENT_LIST_AGE)

    c.master(RESTARTED).stop()
    c.idle_client.process.send_signal(signal.SIGSTOP)
    c.launch(RESTARTED)
    c.await_broker(RESTARTED)
    lab.wait_until(lambda: observe() == "offline", HEARTBEAT, every=0.5)
    text = c.admin("consumerConnection", "-g", group)
    c.report.check("mqadmin finds no client before its heartbeat", "not online" in text, text)
    c.idle_client.process.send_signal(signal.SIGCONT)

    def is_connected() -> bool:
        observe()
        return f"@{group}-0" in c.admin("consumerConnection", "-g", group)

    c.report.check("mqadmin finds the client again", lab.wait_until(is_connected, SETTLES, every=5)[0])
    c.expect(f"group {group} is fine after the restart", observe, lambda state: state == "fine")
    seen = ", ".join(dict.fromkeys(states))
    c.report.check("and was never offline", "offline" not in states, seen, seen)
    c.expect_group(group, state="fine", clients=1, attention=None)


def quiet_topic(c: GroupCluster) -> None:
    """Three messages wait for a dead consumer, on a broker where many retired groups have larger lags."""
    group, topic = "quiet", "Quiet"
    c.create_topic("Archive", OLD)
    c.clients.run("send", "Archive", 100)
    for number in range(RETIRED_GROUPS):
        c.commit(OLD, f"retired-{number:02}", "Archive", number + 1)
    c.create_topic(topic, OLD)
    c.consume_and_stop(group, topic, 5)
    c.clients.run("send", topic, 3)
    c.report.check(f"mqadmin has a lag of 3 for group {group}", c.mqadmin_lag(group) == 3)
    stored_at = c.mqadmin_message(topic, c.name(OLD), 0, 5).stored_at
    c.expect(
        f"the delay metric of group {group} is the age of its oldest message, as of the last minute or so",
        lambda: (c.metric("console_group_delay_seconds", consumer_group=group), time.time() - stored_at),
        lambda pair: pair[0] and pair[1] - 75 < pair[0] < pair[1] + 1,
        SLOWLY,
    )
    expect_attention(c, group, "offline", lag=3)


def pop_consumer_gone(c: GroupCluster) -> None:
    """The pop retry topic of a group stays after its only redelivery, and after its consumer has stopped."""
    group, topic = "popped", "Popped"
    c.create_topic(topic, NEW)
    c.set_pop_mode(NEW, group, topic)
    c.clients.run("send", topic, 5)
    c.clients.run("pop", group, topic, "*", "RETRIES_FIRST")
    c.expect("a popped message is redelivered", lambda: c.clients.accepted(group), lambda bodies: 0 in bodies)
    expect_pop_retry_topic(c, group, topic)
    c.expect_group(group, state="popping", attention=None)
    c.clients.run("stop", group)
    c.clients.run("send", topic, 200)
    c.expect_group(group, within=SLOWLY, state="offline")
    lag = sum(end - position for position, end in c.mqadmin_offsets(group, topic))
    c.report.check(f"mqadmin has a lag for group {group}", lag > 0, lag)
    expect_attention(c, group, "offline", lag=lag)


def pop_consumer_hangs(c: GroupCluster) -> None:
    """The client stops popping once about a hundred messages are not acknowledged."""
    group, topic = "pop-hangs", "Unacknowledged"
    c.create_topic(topic, NEW)
    c.set_pop_mode(NEW, group, topic)
    c.clients.run("send", topic, 300)
    c.clients.run("pop", group, topic, "*", "RETRIES_FIRST_THEN_HANGS")
    expect_pop_retry_topic(c, group, topic)
    expect_attention(c, group, "stuck", clients=1)
    c.expect(
        f"group {group} is where mqadmin says",
        lambda: [(queue.get("position"), queue["end"]) for queue in c.queues(group, topic)],
        lambda ours: ours == c.mqadmin_offsets(group, topic),
    )
