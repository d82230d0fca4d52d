"""An operator follows each procedure of the manual, on three nodes under traffic."""

from __future__ import annotations

import base64
import contextlib
import shutil
import socket
import ssl

import manual
from closed import ours, refuses
from maintenancelab import BROKERS, MEMORY_MIB, Node, ProductionCluster
from maintenancetraffic import GET_ROUTE, Traffic, writable
from outagelab import PATIENCE, QUEUES, TOPIC
from report import Report, lab, rmqwire
from world import World

WHOAMI = "/api/v1/whoami"


def maintenance(report: Report, world: World, version: str) -> None:
    if not ours(report, world):
        return
    world.stop()
    with contextlib.ExitStack() as cleanup:
        cluster = ProductionCluster(report, world, version, cleanup)
        cluster.start()
        traffic = Traffic(cluster)
        traffic.start()
        for procedure in (
            drain,
            repeat_missed_wipe,
            turn_on_tls,
            renew_certificates,
            rotate_credentials,
            retire_broker,
            restore_backup,
        ):
            procedure(cluster, traffic)
            traffic.check(procedure.__name__)
        traffic.stop_producer()
        traffic.await_consumer()
        cluster.expect_status("in the end all nodes are healthy", 200, "/healthz?verbose")
        traffic.check("in the end")
        for node in cluster.nodes:
            node.measure_memory()
            peak = f"{node.peak_mib} MiB"
            report.check(f"{node.name} stays within {MEMORY_MIB} MiB", node.peak_mib < MEMORY_MIB, peak, peak)


def restart_nodes(cluster: ProductionCluster, new_settings: str) -> None:
    for node in cluster.nodes:
        node.configure(new_settings)
        node.stop()
        node.start()
        cluster.await_members(node)


def stop_writes(traffic: Traffic, node: Node, broker: str) -> None:
    with traffic.change(broker):
        node.run(manual.block("maintenance", "brokers wipe").replace("broker-a", broker))
        traffic.expected[TOPIC].remove(broker)
    traffic.await_sends_to(traffic.expected[TOPIC])


def restart_broker(cluster: ProductionCluster, traffic: Traffic, broker: str) -> None:
    """The broker's writes must have been stopped."""
    cluster.brokers[broker].stop()
    with traffic.change(broker):
        cluster.start_broker(broker)
        traffic.expected[TOPIC].add(broker)
    traffic.await_sends_to(set(BROKERS))


def allow_writes(node: Node, broker: str) -> None:
    node.run(manual.block("maintenance", "brokers restore").replace("broker-a", broker))


def drain(cluster: ProductionCluster, traffic: Traffic) -> None:
    node, broker = cluster.nodes[0], BROKERS[0]  # the node that the follower and the subscriber use
    node.in_service = False
    node.run(manual.inline("maintenance", "fingerpost drain"))
    status = node.run(manual.inline("maintenance", "fingerpost drain --status"))
    cluster.report.check("the node is drained", "drained" in status, status)
    cluster.await_members(node)
    stop_writes(traffic, node, broker)
    restart_broker(cluster, traffic, broker)
    node.run(manual.inline("maintenance", "fingerpost drain --cancel"))
    node.in_service = True
    cluster.await_members(node)
    allow_writes(node, broker)


def repeat_missed_wipe(cluster: ProductionCluster, traffic: Traffic) -> None:
    drained, other, broker = cluster.nodes[0], cluster.nodes[1], BROKERS[0]
    drained.in_service = False
    drained.run(manual.inline("maintenance", "fingerpost drain"))
    with traffic.change(broker):
        wipe = other.try_command(f"fingerpost brokers wipe {broker} --all-servers")
        cluster.report.check("the drained node misses a wipe", wipe.returncode == 1, wipe.stdout + wipe.stderr)
        drained.run(f"fingerpost brokers wipe {broker}")
        traffic.expected[TOPIC].remove(broker)

    drained.run(manual.inline("maintenance", "fingerpost drain --cancel"))
    drained.in_service = True
    masters = writable(drained.get(f"/api/v1/topics/{TOPIC}/route")[1])
    cluster.report.check("after the cancel, the node offers no wiped broker", broker not in masters, masters)
    with traffic.change(broker):
        allow_writes(drained, broker)
        traffic.expected[TOPIC].add(broker)


def turn_on_tls(cluster: ProductionCluster, traffic: Traffic) -> None:
    for node in cluster.nodes:
        cluster.authority.issue(node.etc / "server")
        shutil.copy(cluster.authority.certificate, node.etc)
    restart_nodes(cluster, manual.block("security", "need.client.auth"))
    traffic.check("restart_nodes")

    options = manual.block("security", "-Dtls.enable").split()
    cluster.java_options = [option.replace("/etc/rocketmq", str(cluster.authority.folder)) for option in options]
    for broker in BROKERS:
        stop_writes(traffic, cluster.nodes[0], broker)
        restart_broker(cluster, traffic, broker)
        allow_writes(cluster.nodes[0], broker)
    traffic.deploy_java_clients()
    traffic.uses_tls = True

    restart_nodes(cluster, manual.block("security", "peers.tls"))
    results = {refuses(node.addr, GET_ROUTE, {"topic": TOPIC}) for node in cluster.nodes}
    cluster.report.check("plain connections are refused", results == {"closed"}, results)


def renew_certificates(cluster: ProductionCluster, _: Traffic) -> None:
    for node in cluster.nodes:
        renew_certificate(cluster, node, "server", node.addr)
        renew_certificate(cluster, node, "http", node.http)


def renew_certificate(cluster: ProductionCluster, node: Node, name: str, addr: str) -> None:
    """Copies the new files slowly, so that the node sees a chain that is half written."""

    def served() -> str:
        connection = socket.create_connection(rmqwire.address(addr), PATIENCE)
        with cluster.authority.client.wrap_socket(connection, server_hostname=lab.LOOPBACK) as secure:
            return ssl.DER_cert_to_PEM_cert(secure.getpeercert(binary_form=True) or b"")

    def is_reported() -> bool:
        return "[-] certificates" in node.get("/healthz?verbose&format=text")[1]

    old, file = served(), node.etc / f"{name}.pem"
    cluster.authority.issue(cluster.home / name)
    new, issuer = (cluster.home / file.name).read_text(), cluster.authority.certificate.read_text()
    file.write_text(new + issuer[: len(issuer) // 2])
    shutil.copy(cluster.home / f"{name}.key", node.etc)
    cluster.expect(f"{node.name} reports a half-written {file.name}", is_reported)
    cluster.report.check(f"{node.name} keeps the old {file.name}", served() == old)
    file.write_text(new + issuer)
    cluster.expect(f"{node.name} serves the new {file.name}", lambda: served() == new and not is_reported())


def rotate_credentials(cluster: ProductionCluster, traffic: Traffic) -> None:
    for_admin = manual.block("security", "--rotate")
    rotate_token(cluster, "ops", for_admin)
    rotate_token(cluster, "support", for_admin.replace("ops --role admin", "support --role viewer"))
    rotate_token(cluster, "bridge", manual.block("configuration", "--name bridge").strip() + " --rotate")
    traffic.await_heartbeats()

    def basic(password: str) -> str:
        return "Basic " + base64.b64encode(f"ops:{password}".encode()).decode()

    cluster.expect_status("the password works", 200, WHOAMI, basic("first-password"))
    cluster.set_password("second-password")
    cluster.expect_status("the old password is refused", 401, WHOAMI, basic("first-password"))
    cluster.expect_status("the new password works", 200, WHOAMI, basic("second-password"))


def rotate_token(cluster: ProductionCluster, name: str, command: str) -> None:
    old, new = cluster.tokens[name], cluster.nodes[0].run(command)
    cluster.distribute("tokens")
    cluster.expect_status(f"the new token of {name} works", 200, WHOAMI, f"Bearer {new}")
    cluster.tokens[name] = new
    cluster.expect_status(f"the old token of {name} still works", 200, WHOAMI, f"Bearer {old}")

    file = cluster.home / "tokens"
    lines = file.read_text().splitlines(keepends=True)
    lines.remove(next(line for line in lines if line.split()[:1] == [name]))
    file.write_text("".join(lines))
    cluster.distribute("tokens")
    cluster.expect_status(f"the old token of {name} is refused", 401, WHOAMI, f"Bearer {old}")


def add_order_configuration(cluster: ProductionCluster) -> None:
    for node in cluster.nodes:
        node.run("fingerpost config set orderMessageEnable=true")
    queues = ";".join(f"{broker}:{QUEUES}" for broker in BROKERS)
    cluster.nodes[0].run(f"fingerpost kv put ORDER_TOPIC_CONFIG {TOPIC} '{queues}' --all-servers")

    def flags() -> list[bool]:
        return [each["order"] for node in cluster.nodes for each in node.get(f"/api/v1/topics/{TOPIC}")[1]["brokers"]]

    # A broker sets the flag when it learns of the configuration, and registering that change would end a wipe.
    cluster.expect("the brokers have registered the order flag", lambda: all(flags()), flags)


def retire_broker(cluster: ProductionCluster, traffic: Traffic) -> None:
    broker = BROKERS[0]
    add_order_configuration(cluster)
    cluster.nodes[0].run(manual.block("maintenance", "ORDER_TOPIC_CONFIG").replace(" TOPIC ", f" {TOPIC} "))
    stop_writes(traffic, cluster.nodes[0], broker)
    traffic.await_consumer()
    cluster.brokers.pop(broker).stop()
    for node in cluster.nodes:
        cluster.await_members(node)
    cluster.nodes[0].run(manual.block("maintenance", "brokers forget"))

    def incidents() -> list[object]:
        return [incident for node in cluster.nodes for incident in node.get("/api/v1/overview")[1]["incidents"]]

    cluster.expect("no node has an incident", lambda: not incidents(), incidents)


def restore_backup(cluster: ProductionCluster, _: Traffic) -> None:
    node, survivor = cluster.nodes[:2]
    node.run("fingerpost kv put owners Orders checkout --all-servers")
    node.repeat("is backed up", manual.block("maintenance", "tar -c"))

    def restore(*files_of_survivor: str) -> str:
        """Returns the value of the key afterwards."""
        node.stop()
        for folder in ("etc", "var"):
            shutil.rmtree(node.root / folder)
        node.run(manual.block("maintenance", "tar -x"))
        for file in files_of_survivor:
            shutil.copyfile(survivor.root / file, node.root / file)
        node.start()
        cluster.await_members(node)
        return node.run("fingerpost kv get owners Orders")

    node.run("fingerpost kv put owners Orders billing --all-servers")
    value = restore()
    cluster.report.check("the backup alone has the old key", value == "checkout", value)
    value = restore("etc/fingerpost/tokens", "etc/fingerpost/users", "var/lib/fingerpost/kvConfig.json")
    cluster.report.check("the survivor's files bring the new key", value == "billing", value)

    files = cluster.authority.folder
    tls = f"--tls on --ca-cert {files}/ca.pem --cert {files}/own.pem --key {files}/own.key"
    node.run(f"fingerpost diff ns1:9876 ns2:9876 {tls}")
