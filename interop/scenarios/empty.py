"""One of two name servers has no brokers while producers start: with peers, it fetches their routes from the other."""

from __future__ import annotations

import collections
import contextlib
import time
from collections.abc import Callable
from typing import Any

import goclient
from outagelab import MASTER_A, MASTER_B, PROBE_TIMEOUT, STOCK, TOPIC, OutageCluster
from report import Report, lab, produced
from senders import Send, failed, summary

ROUNDS = 30  # of new producers, one a second: as long as a restarted node can wait for a registration
EXPIRY = 180  # seconds within which a node drops brokers that it does not hear; the timeout is 120


def empty(report: Report, world: Any, version: str) -> None:
    with contextlib.ExitStack() as cleanup:
        cluster = OutageCluster(report, world, version, cleanup)
        cluster.add_java()
        cluster.start([MASTER_A, MASTER_B], STOCK)
        cold(cluster, ROUNDS)
        silently_cut_off(cluster)


def cold(cluster: OutageCluster, rounds: int) -> None:
    """The first node restarts without its routes, and no registration arrives before the last producer."""
    for pair in reversed(cluster.pairs):  # ours last, so that it gets no time while a JVM starts
        pair.first.link.refuse()
        pair.first.server.kill()
        pair.first.start()
    while_empty(cluster, "cold", rounds)


def connections_reset(cluster: OutageCluster, rounds: int) -> None:
    """The connections from the brokers to our first node end, but the brokers still respond to its probes."""
    node = cluster.ours.first
    cluster.expect_responding()
    node.link.refuse()
    dropped = lab.wait_until(lambda: node.registered() < len(cluster.brokers), PROBE_TIMEOUT / 2)[0]
    cluster.report.check("reset: the node keeps the brokers whose connections have ended", not dropped)
    start_producers(cluster, "reset", lambda done: done == rounds)


def silently_cut_off(cluster: OutageCluster) -> None:
    """Nothing from the brokers arrives at the first node any more, so they expire there, one after the other."""
    for pair in cluster.pairs:
        pair.first.link.silence()
    deadline = time.monotonic() + EXPIRY
    start_producers(cluster, "expiring", lambda _: is_empty(cluster) or time.monotonic() > deadline)
    while_empty(cluster, "cut off", ROUNDS)


def is_empty(cluster: OutageCluster) -> bool:
    return all(pair.first.registered() == 0 for pair in cluster.pairs)


def while_empty(cluster: OutageCluster, scene: str, rounds: int) -> None:
    start_producers(cluster, scene, lambda done: done == rounds)
    cluster.report.check(f"{scene}: no broker has registered with the first node", is_empty(cluster))
    for pair in cluster.pairs:
        pair.first.link.repair()
    cluster.expect_registered(f"{scene}: afterwards the brokers register with it again")


def start_producers(cluster: OutageCluster, scene: str, is_over: Callable[[int], bool]) -> None:
    """Starts rounds of producers that send one message each, until is_over says so for the number of rounds.

    Clients with both addresses may never ask the first node, so others are given that node alone.
    """
    sends: dict[tuple[str, str], list[Send]] = collections.defaultdict(list)
    rounds = 0
    while not is_over(rounds):
        next_round = time.monotonic() + 1
        for pair in cluster.pairs:
            for nodes, namesrv in (("both nodes", pair.addresses), ("the first node", pair.first.addr)):
                sends[pair.label, f"Java producers with {nodes}"] += cluster.batch("new", namesrv, 1)
                sends[pair.label, f"Go producers with {nodes}"].append(send_with_go(cluster, namesrv))
        rounds += 1
        time.sleep(max(0, next_round - time.monotonic()))
    for (pair_label, clients), made in sends.items():
        if pair_label == cluster.ours.label:
            reason = f"{summary(made)}: {failed(made)[:1]}"
            cluster.report.check(f"{scene}: no send of {clients} fails", not failed(made), reason, summary(made))
        else:
            cluster.report.say(f"{scene}, Java name servers, {clients}: {summary(made)}")


def send_with_go(cluster: OutageCluster, namesrv: str) -> Send:
    began = time.time()
    text = goclient.run(cluster, "produce", namesrv, TOPIC, 1, "go")
    ok = produced(text)[:2] == (1, 0)
    return Send(label="go", body="go-0", began=began, took=time.time() - began, ok=ok, detail=text)
