"""A master stops responding while its connections stay open: brokerProbe.timeout takes it out of the routes."""

from __future__ import annotations

import contextlib
import time
from typing import Any

from outagelab import MASTER_A, MASTER_B, PROBE_TIMEOUT, QUEUES, SLAVE_B, STOCK, TOPIC, Cluster, Pair
from report import Report, lab, rmqwire
from senders import Send, failed, summary

DEFAULT_POLL = 30  # seconds: a client's pollNameServerInterval
SHORT_POLL = 5
PRODUCERS = 6  # for each pair of name servers and each poll interval
OUTAGE = 150  # seconds, in which Java expires the broker and all clients learn of it
OUT_OF_ROUTE = PROBE_TIMEOUT + 2
BACKLOG = 400  # messages; more than the pulls that a suspended consumer has open can fetch
GET_MAX_OFFSET = 30


def frozen(report: Report, world: Any, version: str) -> None:
    with contextlib.ExitStack() as cleanup:
        cluster = Cluster(report, world, version, cleanup)
        cluster.add_java()
        cluster.start([MASTER_A, MASTER_B, SLAVE_B], STOCK)
        start_consumer(cluster)
        start_producers(cluster)
        short_pause(cluster)
        measure(cluster)
        master_with_slave(cluster)


def start_consumer(cluster: Cluster) -> None:
    cluster.senders.command(f"consume {cluster.ours.addresses} {SHORT_POLL * 1000}")
    expect_all_received(cluster, "a consumer gets them")


def expect_all_received(cluster: Cluster, name: str) -> None:
    senders = cluster.senders
    cluster.expect(
        name, lambda: senders.idle() and not senders.unreceived(), lambda: f"{len(senders.unreceived())} are missing"
    )


def label(pair: Pair, poll: int) -> str:
    return f"{pair.label}/{poll}"


def start_producers(cluster: Cluster) -> None:
    """Spreads the producers over the poll interval, so that the figures do not depend on the moment of the freeze."""
    for pair in cluster.pairs:
        for poll in (DEFAULT_POLL, SHORT_POLL):
            for i in range(PRODUCERS):
                delay = poll * 1000 * i // PRODUCERS
                cluster.senders.command(f"steady {label(pair, poll)} {pair.addresses} {poll * 1000} {delay}")
    time.sleep(DEFAULT_POLL)


def short_pause(cluster: Cluster) -> None:
    def is_whole_for(seconds: float) -> bool:
        return not lab.wait_until(lambda: not cluster.our_routes_lack(), seconds)[0]

    cluster.expect_responding()
    with cluster.frozen(MASTER_A):
        whole_during = is_whole_for(PROBE_TIMEOUT / 2)
    whole_after = is_whole_for(PROBE_TIMEOUT)
    cluster.report.check("a pause of half the timeout changes no route", whole_during and whole_after)


def measure(cluster: Cluster) -> None:
    """Freezes the master that has no slave, and counts the sends of the producers."""
    report, senders = cluster.report, cluster.senders
    cluster.expect("the master is midway between two registrations", lambda: is_midway(cluster))
    began = time.time()
    with cluster.frozen(MASTER_A):
        left_route = watch_routes(cluster)
        senders.command("stop")
        cluster.expect("the last sends end", senders.idle)
    expect_return(cluster)

    def sends(pair: Pair, poll: int) -> list[Send]:
        return [send for send in senders.sends(label(pair, poll)) if 0 <= send.began - began < OUTAGE]

    for pair in cluster.pairs:
        left = f"after {left_route[pair.label]:.1f} s" if pair.label in left_route else f"not within {OUTAGE} s"
        report.say(f"{pair.label}: out of the route {left}")
        for poll in (DEFAULT_POLL, SHORT_POLL):
            failures = failed(sends(pair, poll))
            last = f", the last failure after {max(send.began for send in failures) - began:.0f} s" if failures else ""
            report.say(f"{pair.label}, polled every {poll} s: {summary(sends(pair, poll))}{last}")
    in_time = left_route.get(cluster.ours.label, OUTAGE) <= OUT_OF_ROUTE
    report.check(f"the frozen master is out of the route within {OUT_OF_ROUTE} s", in_time, left_route)
    ours, java = (len(failed(sends(pair, DEFAULT_POLL))) for pair in cluster.pairs)
    figures = f"{ours} and {java}"
    report.check("at most a third as many sends fail as with Java", java > 0 and 3 * ours <= java, figures, figures)


def is_midway(cluster: Cluster) -> bool:
    """Java counts from the last registration, so the middle of the period is its average case."""
    since_registration = time.monotonic() - cluster.ours.first.link.registered[MASTER_A.name]
    return 0 <= since_registration - STOCK.register_period / 2 < 1


def watch_routes(cluster: Cluster) -> dict[str, float]:
    """Returns after the outage, with the seconds until neither node of a pair routed to the frozen master."""
    began = time.monotonic()
    left_route: dict[str, float] = {}
    while time.monotonic() - began < OUTAGE:
        for pair in cluster.pairs:
            if pair.label not in left_route and all(node.routed() == {MASTER_B, SLAVE_B} for node in pair.nodes):
                left_route[pair.label] = time.monotonic() - began
        time.sleep(0.25)
    return left_route


def expect_return(cluster: Cluster) -> None:
    cluster.expect("the thawed master is back in the route", cluster.our_routes_lack, cluster.our_routes)
    cluster.expect("messages reach both masters again", cluster.reaches_both_masters)
    expect_all_received(cluster, "no acknowledged message is lost")


def master_with_slave(cluster: Cluster) -> None:
    """A running consumer reads from the slave what it had not yet read from the master."""
    report, senders = cluster.report, cluster.senders
    senders.command("suspend")
    cluster.expect("the consumer pauses", lambda: "suspended" in senders.log.read_text(errors="replace"))
    backlog = cluster.batch("backlog", cluster.ours.addresses, BACKLOG)
    cluster.expect("the slave has copied the backlog", lambda: slave_is_in_step(cluster))
    cluster.expect_responding()
    with cluster.frozen(MASTER_B):
        expect_suspension(cluster)
        unread = senders.missing([send.body for send in backlog if send.detail == MASTER_B.name])
        report.check("the consumer lacks messages of that master", unread, note=f"{len(unread)} messages")
        sends = cluster.batch("meanwhile", cluster.ours.addresses, 16)
        only_the_other = {send.detail for send in sends} == {MASTER_A.name}
        report.check("a new producer sends to the other master, and no send fails", only_the_other, sends)
        senders.command("resume")
        expect_all_received(cluster, "the consumer goes on, with the slave and the other master")
    expect_return(cluster)


def expect_suspension(cluster: Cluster) -> None:
    cluster.expect(
        "a frozen master leaves the route, and its slave stays",
        lambda: cluster.our_routes_lack(MASTER_B),
        cluster.our_routes,
    )
    states = [node.probe_states() for node in cluster.our_nodes]
    cluster.report.check("it stays registered, as suspended", all("suspended" in each for each in states), states)


def slave_is_in_step(cluster: Cluster) -> bool:
    def offsets(address: str) -> list[object]:
        return [
            rmqwire.call(address, GET_MAX_OFFSET, {"topic": TOPIC, "queueId": queue})["extFields"]["offset"]
            for queue in range(QUEUES)
        ]

    return offsets(cluster.brokers[SLAVE_B].addr) == offsets(cluster.brokers[MASTER_B].addr)
