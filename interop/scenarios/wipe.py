"""An operator stops writes to a broker on all name servers, one of them Java, restarts it, and allows them again."""

from __future__ import annotations

import contextlib
import json
import time
import urllib.request
from typing import Any

from outagelab import MASTER_A, MASTER_B, PATIENCE, TOLERANT, WIPE_WRITE_PERM, Node, OurNode, OutageCluster, Pair
from report import Report, rmqwire
from senders import failed, summary

POLL = 1  # seconds: the producers' pollNameServerInterval
QUIET_SENDS = 16  # in a row that avoid a broker; with all queues in the route, a producer changes broker after 4


class MixedCluster(OutageCluster):
    """Two nodes of ours and one of Java, which is their peer."""

    def start_ours(self) -> Pair:
        self.java = Node(self.world.root, next(self.ports), self.cleanup)
        self.java.start()
        self.nodes: list[Node] = [*self.our_nodes, self.java]
        self.addresses = ";".join(node.addr for node in self.nodes)
        self.start_with_peers(self.addresses)
        first, second = self.our_nodes
        return Pair(label="Fingerpost", first=first, second=second)

    def all_nodes(self) -> list[Node]:
        return self.nodes


class Dashboard:
    """Sends what the dashboard's dialogs send, with a session. interop/e2e/allservers.test.mjs checks that they do."""

    def __init__(self, node: OurNode) -> None:
        self.origin = f"http://{node.http}"
        self.browser = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor()
        )
        self.send("POST", "session", {"token": (node.folder / "data" / "admin-token").read_text().strip()})

    def send(self, method: str, path: str, body: object = None) -> Any:
        headers = {"Origin": self.origin, "Accept": "application/json", "Content-Type": "application/json"}
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"{self.origin}/api/v1/{path}", data, headers, method=method)
        with self.browser.open(request, timeout=PATIENCE) as response:
            return json.load(response)

    def partial_wipes(self) -> list[str]:
        incidents = self.send("GET", "overview")["incidents"]
        return [incident["what"]["text"] for incident in incidents if incident["kind"] == "partly-stopped"]


def wipe(report: Report, world: Any, version: str) -> None:
    with contextlib.ExitStack() as cleanup:
        cluster = MixedCluster(report, world, version, cleanup)
        cluster.start([MASTER_A, MASTER_B], TOLERANT)
        dashboard = Dashboard(cluster.our_nodes[0])
        cluster.senders.command(f"consume {cluster.addresses} {POLL * 1000}")
        for node in cluster.nodes:  # a producer with all addresses may never ask some of them
            cluster.senders.command(f"steady {node.addr} {node.addr} {POLL * 1000} 0")
        expect_traffic(cluster, "at first")

        partial_wipe(cluster, dashboard)
        stop_writes(cluster, dashboard)
        restart(cluster)
        allow_writes(cluster, dashboard, "after the restart")

        cluster.senders.command("stop")
        senders = cluster.senders
        cluster.expect("the consumer gets all messages", lambda: senders.idle() and not senders.unreceived())
        sends = [send for node in cluster.nodes for send in senders.sends(node.addr)]
        report.check("no send has failed", not failed(sends), failed(sends)[:1], summary(sends))


def partial_wipe(cluster: MixedCluster, dashboard: Dashboard) -> None:
    """A restarted broker is writable anyway, so this is what shows that allowing writes reaches the Java node."""
    rmqwire.call(cluster.java.addr, WIPE_WRITE_PERM, {"brokerName": MASTER_B.name})
    expected = [f"Writes to {MASTER_B.name} are stopped on 1 of 3 name servers"]
    cluster.expect(
        "a wipe on the Java node alone is reported",
        lambda: dashboard.partial_wipes() == expected,
        dashboard.partial_wipes,
    )
    allow_writes(cluster, dashboard, "after that wipe")
    cluster.expect("the report ends", lambda: not dashboard.partial_wipes(), dashboard.partial_wipes)


def stop_writes(cluster: MixedCluster, dashboard: Dashboard) -> None:
    change(cluster, dashboard, "stopping writes", writable=False)

    def avoids_broker(node: Node) -> bool:
        last = cluster.senders.sends(node.addr)[-QUIET_SENDS:]
        return [send.detail for send in last] == [MASTER_A.name] * QUIET_SENDS

    cluster.expect("the producers of all nodes avoid the broker", lambda: all(map(avoids_broker, cluster.nodes)))


def restart(cluster: MixedCluster) -> None:
    cluster.brokers[MASTER_B].stop()
    cluster.expect("the broker leaves all nodes", lambda: all(node.routed() == {MASTER_A} for node in cluster.nodes))
    cluster.launch_broker(MASTER_B, TOLERANT)
    cluster.expect_registered("the broker is back on all nodes")


def allow_writes(cluster: MixedCluster, dashboard: Dashboard, when: str) -> None:
    change(cluster, dashboard, f"allowing writes {when}", writable=True)
    expect_traffic(cluster, when)


def change(cluster: MixedCluster, dashboard: Dashboard, name: str, writable: bool) -> None:
    response = dashboard.send("PUT" if writable else "DELETE", f"brokers/{MASTER_B.name}/write-perm?fanout=peers")
    statuses = {result["peer"]: result["status"] for result in response["results"]}
    cluster.report.need(
        f"{name} succeeds on both peers", statuses == {n.addr: 200 for n in cluster.nodes[1:]}, response
    )
    found = [MASTER_B in node.writable() for node in cluster.nodes]
    cluster.report.need(f"{name} shows in the routes of all nodes", found == [writable] * len(found), found)


def expect_traffic(cluster: MixedCluster, when: str) -> None:
    since = time.time()

    def reaches_broker(node: Node) -> bool:
        return any(send.began > since and send.detail == MASTER_B.name for send in cluster.senders.sends(node.addr))

    cluster.expect(f"the producers of all nodes use the broker {when}", lambda: all(map(reaches_broker, cluster.nodes)))
