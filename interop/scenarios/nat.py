"""Clients on both sides of a NAT use the same brokers.

nat() runs this file as a program in a new network namespace, which becomes the inside.
"""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import re
import socket
import subprocess
import sys
from collections.abc import Callable
from typing import Any

from natlab import (
    BROKERS,
    CLIENTS,
    MAIN,
    MASTER_A,
    MASTER_B,
    PATIENCE,
    SECOND,
    SLAVE_A,
    UNCONFIGURED,
    NatCluster,
    addresses,
    max_offset,
)
from report import Report, Stop, lab
from scripted import Client

# isort: split
import netns

RESULT = "result.json"
MASTERS = (MASTER_A.name, MASTER_B.name)
REGISTERED = {broker.port.inside for broker in BROKERS}
ADVERTISED = {broker.port.outside for broker in BROKERS}


def nat(report: Report, world: Any, version: str) -> None:
    if not world.args.fingerpost:
        report.say("SKIPPED: it needs --fingerpost")
        return
    if reason := netns.unavailable():
        report.say(f"SKIPPED: it needs Linux network namespaces: {reason}")
        if os.environ.get("CI") == "true":
            report.check("network namespaces are available", False, reason)
        return
    arguments = [report.prefix, str(world.root), version, os.path.abspath(world.args.fingerpost), str(world.goclient)]
    subprocess.run(netns.isolated(sys.executable, __file__, world.args.set, *arguments), check=True)
    report.passed, report.failures = json.loads((world.root / RESULT).read_text())


def main(scenario_set: str, prefix: str, folder: str, version: str, fingerpost: str, goclient: str) -> None:
    report, root = Report(prefix), pathlib.Path(folder)
    try:
        with contextlib.ExitStack() as cleanup:
            cluster = NatCluster(report, root, version, cleanup, fingerpost, goclient)
            registration(report)
            without_settings(report, cluster)
            with_settings(report, cluster)
            clients = [cluster.start_client(name, namesrv) for name, namesrv in CLIENTS.items()]
            messages(report, clients)
            message_ids(report, clients)
            if scenario_set == "full":
                failing_ordered_message(report, clients)
            failover(report, cluster, clients)
            leaked = [body for client in clients for body in client.received() if "/rolled-back/" in body]
            report.check("no client has received a rolled-back message", not leaked, leaked)
    except Stop as stop:
        report.say(f"the rest was left out after: {stop}")
    (root / RESULT).write_text(json.dumps([report.passed, report.failures]))


def expect(report: Report, name: str, observe: Callable[[], Any], accept: Callable[[Any], object]) -> None:
    """Waits for an acceptable observation. Without one, it reports the last and stops the scenario."""
    passed, seconds = lab.wait_until(lambda: accept(observe()), PATIENCE, every=0.5)
    report.need(name, passed, "" if passed else observe(), f"{seconds:.1f} s")


def expect_all(report: Report, name: str, clients: list[Client], done: Callable[[Client], object]) -> None:
    expect(report, name, lambda: {c.name: c.tail() for c in clients if not done(c)}, lambda late: not late)


def expect_sent(report: Report, name: str, clients: list[Client]) -> None:
    expect_all(report, name, clients, lambda client: len(client.sent()) == client.count)


def expect_received(report: Report, name: str, clients: list[Client], bodies: list[str]) -> None:
    expect(
        report,
        f"every client receives all {len(bodies)} {name}",
        lambda: {client.name: client.missing(bodies)[:5] for client in clients},
        lambda missing: not any(missing.values()),
    )


def expect_reachable(report: Report, name: str, check: Callable[[], object], brokers: set[str]) -> None:
    expect(report, name, check, lambda result: result.returncode == 0 and brokers_in(result.stdout) == brokers)


def brokers_in(text: str) -> set[str]:
    return {address for address in REGISTERED | ADVERTISED if address in text}


def registration(report: Report) -> None:
    expect(
        report,
        "two masters and a slave register their inside addresses with both name servers",
        lambda: [addresses(UNCONFIGURED), addresses(MAIN)],
        lambda found: found == [REGISTERED, REGISTERED],
    )


def without_settings(report: Report, cluster: NatCluster) -> None:
    outside = cluster.network.outside
    routes = outside.ip("-4 route").splitlines()
    report.need(
        "the outside has a route to its own network only", len(routes) == 1 and "scope link" in routes[0], routes
    )

    clients = [cluster.start_client(f"{language}-outside-failing", UNCONFIGURED.outside) for language in ("java", "go")]
    for client in clients:
        client.send("plain", MASTER_A.name, 1)
    expect_all(
        report,
        "without the settings, Java and Go clients outside cannot connect to the registered address",
        clients,
        lambda client: any(MASTER_A.port.inside in error for error in client.events("error")) and not client.sent(),
    )
    for client in clients:
        client.close()

    advice = [*REGISTERED, "advertise.addresses", "brokerIP1"]
    expect(
        report,
        "check outside exits with 1, and names the three addresses and the settings that help",
        lambda: cluster.check(outside, UNCONFIGURED.outside),
        lambda result: result.returncode == 1 and all(word in result.stdout for word in advice),
    )


def with_settings(report: Report, cluster: NatCluster) -> None:
    inside, outside = cluster.network.inside, cluster.network.outside
    expect_reachable(report, "check passes inside", lambda: cluster.check(inside, MAIN.inside), REGISTERED)
    expect_reachable(
        report, "check passes with advertise.listen", lambda: cluster.check(outside, SECOND.outside), ADVERTISED
    )
    expect_reachable(
        report, "check passes with advertise.clients", lambda: cluster.check(outside, MAIN.outside), ADVERTISED
    )
    expect(
        report,
        "mqadmin clusterList outside gets each broker's version from its advertised address",
        lambda: cluster.mqadmin_outside("clusterList"),
        lambda text: set(re.findall(r"(\S+)\s+V\d", text)) == ADVERTISED,
    )


def messages(report: Report, clients: list[Client]) -> None:
    # Transactions go first: a Go producer that knows no broker at its first heartbeat cannot be checked for 30 s.
    bodies = {
        kind: [body for client in clients for broker in MASTERS for body in client.send(kind, broker, 2)]
        for kind in ("committed", "checked", "rolled-back", "plain", "retried")
    }
    sequences = [client.send("ordered", broker, 10) for client in clients for broker in MASTERS]
    bodies["ordered"] = [body for sequence in sequences for body in sequence]
    expect_sent(report, "Java and Go clients inside and outside send to both masters at the same time", clients)
    for kind in ("plain", "ordered", "committed", "checked", "retried"):
        expect_received(report, f"{kind} messages", clients, bodies[kind])
    for client in clients:
        received = client.received()
        disordered = [sequence for sequence in sequences if sorted(sequence, key=received.index) != sequence]
        report.check(f"{client.name} has received the ordered messages in order", not disordered, disordered)


def message_ids(report: Report, clients: list[Client]) -> None:
    """A documented limit: an offset message id begins with the IPv4 address and port that its broker registered."""
    ids = [message_id for client in clients for body, message_id in client.sent().items() if "/plain/" in body]
    found = {f"{socket.inet_ntoa(bytes.fromhex(each[:8]))}:{int(each[8:16], 16)}" for each in ids}
    report.check(
        "offset message ids keep the inside addresses", found == {MASTER_A.port.inside, MASTER_B.port.inside}, found
    )


def failing_ordered_message(report: Report, clients: list[Client]) -> None:
    """A documented limit: the Go client v2.1.2 returns such a message to the address that its broker registered."""
    by_name = {client.name: client for client in clients}
    inside, outside = by_name["go-inside"], by_name["go-outside"]
    inside.send("failing", MASTER_B.name, 1)
    following = inside.send("ordered", MASTER_B.name, 1)
    expect_all(
        report,
        "inside, the Go client gives up a failing ordered message and receives the next",
        [inside],
        lambda client: not client.missing(following),
    )
    tries = len(inside.events("failed"))
    expect_all(
        report,
        f"outside, it tries that message more than twice as often as the {tries} times inside",
        [outside],
        lambda client: len(client.events("failed")) > 2 * tries,
    )
    report.check("and does not receive the next", outside.missing(following) == following, outside.tail())


def failover(report: Report, cluster: NatCluster, clients: list[Client]) -> None:
    for client in clients:
        client.command("suspend")
    expect_all(report, "the consumers are suspended", clients, lambda client: client.events("suspended"))
    start = max_offset(MASTER_A)
    # A pull that is already waiting takes at most 32 of these.
    backlog = [body for client in clients for body in client.send("plain", MASTER_A.name, 20)]
    expect_sent(report, "a backlog builds up on one master", clients)
    expect(
        report,
        "its slave replicates the backlog",
        lambda: (max_offset(MASTER_A), max_offset(SLAVE_A)),
        lambda offsets: offsets[0] == offsets[1] >= start + len(backlog),
    )

    cluster.kill(MASTER_A)
    lag = {client.name: len(client.missing(backlog)) for client in clients}
    report.need("the master is killed before any consumer has caught up", all(lag.values()), lag)
    later = [body for client in clients for body in client.send("plain", MASTER_B.name, 4)]
    for client in clients:
        client.command("resume")
    expect_reachable(
        report,
        "check outside reaches the slave and the other master",
        lambda: cluster.check(cluster.network.outside, SECOND.outside),
        {SLAVE_A.port.outside, MASTER_B.port.outside},
    )
    expect_received(report, "new messages from the other master", clients, later)
    expect_received(report, "messages of the backlog, now from the slave", clients, backlog)


if __name__ == "__main__":
    main(*sys.argv[1:])
