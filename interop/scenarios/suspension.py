"""A suspension does no harm: consumers lose no message, and producers keep the last master that they can write to."""

from __future__ import annotations

import contextlib
import itertools
import time
from typing import Any

from outagelab import (
    MASTER_A,
    MASTER_B,
    PATIENCE,
    QUEUES,
    SLAVE_B,
    TOLERANT,
    TOPIC,
    WIPE_WRITE_PERM,
    Broker,
    OutageCluster,
    Timing,
)
from report import Report, lab, rmqwire
from senders import failed, summary

# isort: split
from relay import Origin, Relay

POLL = 1  # seconds: the clients' pollNameServerInterval
# Seconds in which a consumer acts on a new route: it polls, rebalances and saves its offsets. On a machine too busy for
# that, the scenario proves less, but does not fail.
REACTION = 12
SENDS = 16
SEND_MESSAGE = 10
PROBED_TOPIC = "TBW102"
SERIAL = itertools.count()


class ClusterWithDoor(OutageCluster):
    """Name servers and clients know MASTER_B by the address of a door, which can drop the name servers' probes."""

    drops_probes = False

    def edit_at_door(self, _: Origin, frame: bytes) -> bytes:
        is_probe = (rmqwire.decode(frame)["extFields"] or {}).get("topic") == PROBED_TOPIC
        return b"" if is_probe and self.drops_probes else frame

    def launch_broker(self, broker: Broker, timing: Timing) -> None:
        if broker == MASTER_B:
            address = f"{lab.LOOPBACK}:{self.broker_ports[broker]}"
            door = self.cleanup.enter_context(Relay(f"{lab.LOOPBACK}:{next(self.ports)}", address, self.edit_at_door))
            for node in self.all_nodes():
                node.aliases[address] = door.addr
        super().launch_broker(broker, timing)


def suspension(report: Report, world: Any, version: str) -> None:
    with contextlib.ExitStack() as cleanup:
        cluster = ClusterWithDoor(report, world, version, cleanup)
        cluster.start([MASTER_A, MASTER_B, SLAVE_B], TOLERANT)
        broadcast_over_pause(cluster)
        last_writable_master(cluster)


def broadcast_over_pause(cluster: OutageCluster) -> None:
    """A broadcasting consumer of version 4 forgets its offsets of queues that leave the route, and skips messages."""
    senders = cluster.senders
    senders.command(f"broadcast {cluster.ours.addresses} {POLL * 1000}")
    cluster.expect("a broadcasting consumer reads every queue of the master", lambda: reads_every_queue(cluster))
    cluster.expect_responding()
    with cluster.frozen(MASTER_A):
        cluster.expect_writes("the paused master is no longer writable", MASTER_B)
        time.sleep(REACTION)
    bodies = send_to_master_a(cluster, SENDS)
    cluster.report.eventually(
        "the consumer gets every message that the master acknowledges after its pause",
        lambda: not senders.missing(bodies),
        PATIENCE,
        lambda: f"{len(senders.missing(bodies))} of {len(bodies)} are missing",
    )
    cluster.expect_writes("the master is writable again", MASTER_A, MASTER_B)


def reads_every_queue(cluster: OutageCluster) -> bool:
    """The consumer starts at the end of each queue, so it misses what is sent too early."""
    bodies = send_to_master_a(cluster, QUEUES)
    return bool(lab.wait_until(lambda: not cluster.senders.missing(bodies), 5)[0])


def send_to_master_a(cluster: OutageCluster, count: int) -> list[str]:
    """Sends to its queues in turn, like a producer that has not polled since the pause began. Returns the bodies."""
    bodies = [f"direct{next(SERIAL)}" for _ in range(count)]
    with rmqwire.Client(cluster.brokers[MASTER_A].addr, PATIENCE) as client:
        for i, body in enumerate(bodies):
            header = {
                "producerGroup": "direct",
                "topic": TOPIC,
                "defaultTopic": TOPIC,
                "defaultTopicQueueNums": QUEUES,
                "queueId": i % QUEUES,
                "sysFlag": 0,
                "bornTimestamp": int(time.time() * 1000),
                "flag": 0,
            }
            response = client.call(SEND_MESSAGE, header, body.encode())
            if response["code"] != 0:
                cluster.report.need("the master acknowledges a message", False, response)
    return bodies


def last_writable_master(cluster: ClusterWithDoor) -> None:
    """The nodes lose their path to a healthy master. Neither its slave nor a wiped master can take its messages."""
    report, nodes = cluster.report, cluster.our_nodes
    for node in nodes:
        rmqwire.call(node.addr, WIPE_WRITE_PERM, {"brokerName": MASTER_A.name})
    cluster.expect_writes("after a wipe, one master is writable", MASTER_B)
    cluster.expect_responding()

    cluster.drops_probes = True
    for node in nodes:
        node.link.silence()
    cluster.expect(
        "the nodes suspend the master that they cannot reach",
        lambda: all(node.suspended() for node in nodes),
        lambda: [node.probe_states() for node in nodes],
    )
    report.check("it stays writable", cluster.writes_go_to(MASTER_B), [node.writable() for node in nodes])
    sends = cluster.batch("cut-off", cluster.ours.addresses, SENDS)
    report.check("no send of a new producer fails", not failed(sends), f"{summary(sends)}: {failed(sends)[:1]}")
