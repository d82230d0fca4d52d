"""Clients with an implementation of the remoting protocol of their own exchange messages with the Java client."""

from __future__ import annotations

import contextlib
import socket

from report import Report, Section, produced, received
from world import World

# isort: split
import clients

CLIENTS = [clients.Client("cpp-python", "python"), clients.Client("ons-node", "node")]
MESSAGES = 32  # from each client: enough to reach all queues of both brokers
PATIENCE = 60  # seconds


def thirdparty(report: Report, world: World, versions: tuple[str, str]) -> None:
    """Each client sends to an old and a new broker, and receives what all clients have sent."""
    devices = [name for _, name in socket.if_nameindex()]
    report.need("the network has only loopback", devices == ["lo"], devices)
    report.need("the clients are installed", clients.ready(CLIENTS) == CLIENTS, "they need npm and pip")
    with contextlib.closing(Section(report, world, versions[-1], "thirdparty", 2)) as section:
        topic = start_brokers(report, section, versions)
        text = section.probe.run("produce", section.namesrv, topic, MESSAGES, "java")[1]
        sent, failed, by_broker = produced(text)
        report.need("Java sends to both brokers", (sent, failed, set(by_broker)) == (MESSAGES, 0, {"a", "b"}), text)
        for client in CLIENTS:
            text = client.run(world.root, "produce", section.namesrv, topic, MESSAGES, client.label)
            report.need(f"{client.label} sends", produced(text)[:2] == (MESSAGES, 0), text)

        total = MESSAGES * (len(CLIENTS) + 1)
        for client in CLIENTS:
            text = client.run(world.root, "consume", section.namesrv, client.label, topic, total, PATIENCE)
            report.check(f"{client.label} receives all {total} messages", received(text)[0] == total, text)
        text = section.probe.run("consume", section.namesrv, "java", topic, total, PATIENCE)[1]
        report.check(f"Java receives all {total} messages", received(text)[0] == total, text)


def start_brokers(report: Report, section: Section, versions: tuple[str, str]) -> str:
    """Starts the masters a and b, and returns a topic that is on both."""
    for name, port, version in zip("ab", section.ports, versions):
        section.broker(name, 0, port, version=version).wait_ready()
    report.eventually("both brokers register", lambda: section.ids("a") and section.ids("b"), PATIENCE, needed=True)
    topic: str = section.topic("shared")
    section.admin("updateTopic", "-c", section.cluster, "-t", topic)
    report.eventually("a topic is on both", lambda: set(section.brokers_of(topic)) == {"a", "b"}, PATIENCE, needed=True)
    return topic
