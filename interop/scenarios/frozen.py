"""A master stops responding while its connections stay open: brokerProbe.timeout steers producers away from it."""

from __future__ import annotations

import contextlib
import time
from typing import Any

from outagelab import MASTER_A, MASTER_B, PROBE_TIMEOUT, SLAVE_B, STOCK, OutageCluster, Pair
from report import Report, lab
from senders import Send, failed, summary

DEFAULT_POLL = 30  # seconds: a client's pollNameServerInterval
SHORT_POLL = 5
PRODUCERS = 6  # for each pair of name servers and each poll interval
OUTAGE = 150  # seconds, in which Java expires the broker and all clients learn of it
UNWRITABLE_WITHIN = PROBE_TIMEOUT + 2


def frozen(report: Report, world: Any, version: str) -> None:
    with contextlib.ExitStack() as cleanup:
        cluster = OutageCluster(report, world, version, cleanup)
        cluster.add_java()
        cluster.start([MASTER_A, MASTER_B, SLAVE_B], STOCK)
        start_consumer(cluster)
        start_producers(cluster)
        short_pause(cluster)
        measure(cluster)
        master_with_slave(cluster)


def start_consumer(cluster: OutageCluster) -> None:
    cluster.senders.command(f"consume {cluster.ours.addresses} {SHORT_POLL * 1000}")
    expect_all_received(cluster, "a consumer gets them")


def expect_all_received(cluster: OutageCluster, name: str) -> None:
    senders = cluster.senders
    cluster.expect(
        name, lambda: senders.idle() and not senders.unreceived(), lambda: f"{len(senders.unreceived())} are missing"
    )


def label(pair: Pair, poll: int) -> str:
    return f"{pair.label}/{poll}"


def start_producers(cluster: OutageCluster) -> None:
    """Spreads the producers over the poll interval, so that the figures do not depend on the moment of the freeze."""
    for pair in cluster.pairs:
        for poll in (DEFAULT_POLL, SHORT_POLL):
            for i in range(PRODUCERS):
                delay = poll * 1000 * i // PRODUCERS
                cluster.senders.command(f"steady {label(pair, poll)} {pair.addresses} {poll * 1000} {delay}")
    time.sleep(DEFAULT_POLL)


def short_pause(cluster: OutageCluster) -> None:
    def is_whole_for(seconds: float) -> bool:
        return not lab.wait_until(lambda: not cluster.writes_go_to(MASTER_A, MASTER_B), seconds)[0]

    cluster.expect_responding()
    with cluster.frozen(MASTER_A):
        whole_during = is_whole_for(PROBE_TIMEOUT / 2)
    whole_after = is_whole_for(PROBE_TIMEOUT)
    cluster.report.check("a pause of half the timeout changes no route", whole_during and whole_after)


def measure(cluster: OutageCluster) -> None:
    """Freezes the master that has no slave, and counts the sends of the producers."""
    report, senders = cluster.report, cluster.senders
    cluster.expect("the master is midway between two registrations", lambda: is_midway(cluster))
    began = time.time()
    with cluster.frozen(MASTER_A):
        unwritable_after = watch_routes(cluster)
        senders.command("stop")
        cluster.expect("the last sends end", senders.idle)
    expect_return(cluster)

    def sends(pair: Pair, poll: int) -> list[Send]:
        return [send for send in senders.sends(label(pair, poll)) if 0 <= send.began - began < OUTAGE]

    for pair in cluster.pairs:
        seconds = unwritable_after.get(pair.label)
        when = f"not within {OUTAGE} s" if seconds is None else f"after {seconds:.1f} s"
        report.say(f"{pair.label}: no longer writable {when}")
        for poll in (DEFAULT_POLL, SHORT_POLL):
            failures = failed(sends(pair, poll))
            last = f", the last failure after {max(send.began for send in failures) - began:.0f} s" if failures else ""
            report.say(f"{pair.label}, polled every {poll} s: {summary(sends(pair, poll))}{last}")
    in_time = unwritable_after.get(cluster.ours.label, OUTAGE) <= UNWRITABLE_WITHIN
    report.check(f"the frozen master is no longer writable within {UNWRITABLE_WITHIN} s", in_time, unwritable_after)
    ours, java = (len(failed(sends(pair, DEFAULT_POLL))) for pair in cluster.pairs)
    figures = f"{ours} and {java}"
    report.check("at most a third as many sends fail as with Java", java > 0 and 3 * ours <= java, figures, figures)


def is_midway(cluster: OutageCluster) -> bool:
    """Java counts from the last registration, so the middle of the period is its average case."""
    since_registration = time.monotonic() - cluster.ours.first.registered_at[MASTER_A.name]
    return 0 <= since_registration - STOCK.register_period / 2 < 1


def watch_routes(cluster: OutageCluster) -> dict[str, float]:
    """Returns after the outage, with the seconds until neither node of a pair sent producers to the frozen master."""
    began = time.monotonic()
    unwritable_after: dict[str, float] = {}
    while time.monotonic() - began < OUTAGE:
        for pair in cluster.pairs:
            if pair.label not in unwritable_after and all(node.writable() == {MASTER_B} for node in pair.nodes):
                unwritable_after[pair.label] = time.monotonic() - began
        time.sleep(0.25)
    return unwritable_after


def expect_return(cluster: OutageCluster) -> None:
    cluster.expect_writes("the thawed master is writable again", MASTER_A, MASTER_B)
    cluster.expect("messages reach both masters again", cluster.reaches_both_masters)
    expect_all_received(cluster, "no acknowledged message is lost")


def master_with_slave(cluster: OutageCluster) -> None:
    """Producers avoid the frozen master, and consumers get the route that they had."""
    report = cluster.report
    cluster.expect_responding()
    with cluster.frozen(MASTER_B):
        cluster.expect_writes("a frozen master that has a slave is no longer writable", MASTER_A)
        suspended = [node.suspended() for node in cluster.our_nodes]
        report.check("it stays registered, as suspended", all(suspended), suspended)
        routed = [node.routed() for node in cluster.our_nodes]
        report.check("every broker stays in the route", all(each == set(cluster.brokers) for each in routed), routed)
        sends = cluster.batch("meanwhile", cluster.ours.addresses, 16)
        only_the_other = {send.detail for send in sends} == {MASTER_A.name}
        report.check("a new producer sends to the other master, and no send fails", only_the_other, sends)
    expect_return(cluster)
