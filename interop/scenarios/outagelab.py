"""The cluster of the outage scenarios: brokers that register with two nodes of ours and, to compare, two of Java."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import signal
import time
import urllib.request
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from clusterlab import Cluster
from report import Report, Stop, lab, rmqwire
from senders import Send, Senders, failed

# isort: split
from relay import Origin, Relay

TOPIC = "Orders"
QUEUES = 4  # of the topic on each broker
WRITE = 2  # the bit in perm
REGISTER_BROKER = 103
WIPE_WRITE_PERM = 205
PROBE_TIMEOUT = 10  # seconds
PATIENCE = 120  # seconds for a start, or a step that clients repeat only after 30
JAVA_VERSION = "5.5.0"  # of the Java name servers


class Timing(NamedTuple):
    """In seconds."""

    register_period: int
    client_timeout: int


STOCK = Timing(register_period=30, client_timeout=3)
TOLERANT = Timing(register_period=10, client_timeout=30)  # for checks that must hold on a busy machine


class Broker(NamedTuple):
    name: str
    id: int


MASTER_A = Broker(name="broker-a", id=0)
MASTER_B = Broker(name="broker-b", id=0)
SLAVE_B = Broker(name="broker-b", id=1)


class Node:
    """A Java name server. Clients connect to addr, and brokers through link."""

    def __init__(self, folder: pathlib.Path, port: int, cleanup: contextlib.ExitStack) -> None:
        self.folder = folder / f"node-{port}"
        self.port = port
        self.addr = f"{lab.LOOPBACK}:{port}"
        self.cleanup = cleanup
        self.registered_at: dict[str, float] = {}  # by broker name, in time.monotonic()
        self.aliases: dict[str, str] = {}  # by broker address: one of the same length, which the name server gets
        self.link = cleanup.enter_context(Relay(f"{lab.LOOPBACK}:{port + 1}", self.addr, self.edit_frame))

    def edit_frame(self, _: Origin, frame: bytes) -> bytes:
        command = rmqwire.decode(frame)
        if command["code"] == REGISTER_BROKER:
            self.registered_at[command["extFields"]["brokerName"]] = time.monotonic()
        for address, alias in list(self.aliases.items()):
            frame = frame.replace(address.encode(), alias.encode())
        return frame

    def launch(self) -> Any:
        return lab.start_namesrv(JAVA_VERSION, self.port, self.folder)

    def start(self) -> None:
        self.server = self.launch()
        self.cleanup.callback(self.server.kill)
        self.server.wait_ready()

    def routed(self) -> set[Broker]:
        """Returns the brokers in the topic's route."""
        route = lab.topic_route(self.addr, TOPIC) or {"brokerDatas": []}
        return {
            Broker(name=data["brokerName"], id=int(broker_id))
            for data in route["brokerDatas"]
            for broker_id in data["brokerAddrs"]
        }

    def writable(self) -> set[Broker]:
        """Returns the masters to which the topic's route lets producers send."""
        route = lab.topic_route(self.addr, TOPIC) or {"brokerDatas": [], "queueDatas": []}
        with_master = {data["brokerName"] for data in route["brokerDatas"] if "0" in data["brokerAddrs"]}
        permitted = {queue["brokerName"] for queue in route["queueDatas"] if queue["perm"] & WRITE}
        return {Broker(name=name, id=0) for name in with_master & permitted}

    def registered(self) -> int:
        """Returns the number of brokers that are registered with this node itself."""
        return sum(len(data["brokerAddrs"]) for data in lab.cluster_info(self.addr)["brokerAddrTable"].values())


class OurNode(Node):
    """Fingerpost, with the settings that production.md recommends against outages."""

    binary: str
    peers: str

    @property
    def http(self) -> str:
        return f"{lab.LOOPBACK}:{self.port - 2}"

    def launch(self) -> Any:
        self.folder.mkdir(exist_ok=True)
        settings = {
            "bindAddress": lab.LOOPBACK,
            "listenPort": self.port,
            "http.listen": self.http,
            "dataDir": "data",
            "kvConfigPath": "kvConfig.json",
            "peers": self.peers,
            "brokerProbe.timeout": f"{PROBE_TIMEOUT}s",
        }
        lab.write_properties(self.folder / lab.NAMESRV_FILE, settings)
        return lab.Server("fingerpost", [self.binary, "-c", lab.NAMESRV_FILE], self.folder, self.addr, False)

    def members(self) -> list[dict[str, Any]]:
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(f"http://{self.http}/api/v1/brokers", timeout=PATIENCE) as response:
            return [member for group in json.load(response)["items"] for member in group["members"]]

    def registered(self) -> int:
        # Not by request 106, which a node that is behind passes on to its peer.
        return len(self.members())

    def suspended(self) -> int:
        return self.probe_states().count("suspended")

    def probe_states(self) -> list[str]:
        return [member.get("probe", {}).get("state", "unknown") for member in self.members()]


class Pair(NamedTuple):
    """The name servers of some clients. Outages of a name server hit the first."""

    label: str
    first: Node
    second: Node

    @property
    def nodes(self) -> tuple[Node, Node]:
        return self.first, self.second

    @property
    def addresses(self) -> str:
        return f"{self.first.addr};{self.second.addr}"


class OutageCluster(Cluster):
    """Its brokers reach each name server through a relay."""

    def __init__(self, report: Report, world: Any, version: str, cleanup: contextlib.ExitStack) -> None:
        if not world.args.fingerpost:
            raise Stop("only Fingerpost probes brokers and asks its peers")
        world.stop()
        super().__init__(report, world.root, version, cleanup)
        self.world = world
        self.ports = iter(lab.free_ports(7, world.port_base))
        self.brokers: dict[Broker, Any] = {}
        self.broker_ports: dict[Broker, int] = {}
        self.our_nodes = [OurNode(world.root, next(self.ports), cleanup) for _ in range(2)]
        self.ours = self.start_ours()
        self.pairs = [self.ours]

    def start_ours(self) -> Pair:
        first, second = self.our_nodes
        pair = Pair(label="Fingerpost", first=first, second=second)
        self.start_with_peers(pair.addresses)
        return pair

    def start_with_peers(self, addresses: str) -> None:
        for node in self.our_nodes:
            node.binary = os.path.abspath(self.world.args.fingerpost)
            node.peers = addresses
            node.start()

    def all_nodes(self) -> list[Node]:
        return [node for pair in self.pairs for node in pair.nodes]

    def add_java(self) -> None:
        first, second = (Node(self.world.root, next(self.ports), self.cleanup) for _ in range(2))
        first.start()
        second.start()
        self.pairs.append(Pair(label="Java", first=first, second=second))

    def start(self, brokers: list[Broker], timing: Timing) -> None:
        """Starts the brokers and the clients' JVM, and returns when messages reach both masters."""
        for broker in brokers:
            self.start_broker(broker, timing)
        self.senders = Senders(self.version, self.world.root / "senders", TOPIC, timing.client_timeout)
        self.cleanup.callback(self.senders.close)
        self.expect_registered("the brokers register with every node")
        self.expect("messages reach both masters", self.reaches_both_masters)

    def start_broker(self, broker: Broker, timing: Timing) -> None:
        self.store_topics(broker.name, broker.id, [TOPIC], QUEUES)
        self.broker_ports[broker] = next(self.ports)
        self.launch_broker(broker, timing)

    def launch_broker(self, broker: Broker, timing: Timing) -> None:
        settings = {"registerNameServerPeriod": timing.register_period * 1000, "autoCreateTopicEnable": "false"}
        links = ";".join(node.link.addr for node in self.all_nodes())
        port = self.broker_ports[broker]
        self.brokers[broker] = self.run_broker("outage", broker.name, broker.id, port, links, settings)

    def reaches_both_masters(self) -> bool:
        sends = self.batch("warm-up", self.ours.addresses, 16)
        return not failed(sends) and {send.detail for send in sends} == {MASTER_A.name, MASTER_B.name}

    def batch(self, label: str, namesrv: str, count: int) -> list[Send]:
        """Sends with a new Java producer."""
        before = len(self.senders.sends(label))
        self.senders.command(f"batch {label} {namesrv} {count}")
        sends: list[Send] = []
        while len(sends) < count:  # as long as it makes progress, however busy the machine is
            if not lab.wait_until(lambda: len(self.senders.sends(label)) > before + len(sends), PATIENCE)[0]:
                self.report.need(f"the producer {label} ends", False, self.senders.tail())
            sends[:] = self.senders.sends(label)[before:]
        return sends

    def expect(self, name: str, holds: Callable[[], object], state: Callable[[], object] | None = None) -> None:
        self.report.eventually(name, holds, PATIENCE, state or self.senders.tail, needed=True)

    def expect_registered(self, name: str) -> None:
        nodes = self.all_nodes()
        self.expect(
            name,
            lambda: all(
                node.registered() == len(self.brokers) and node.routed() == set(self.brokers) for node in nodes
            ),
            lambda: [(node.addr, node.registered(), node.routed()) for node in nodes],
        )

    def expect_responding(self) -> None:
        """Only a broker that has responded to a probe can be suspended."""
        self.expect(
            "every broker responds to the probes",
            lambda: all(node.probe_states() == ["responding"] * len(self.brokers) for node in self.our_nodes),
            lambda: [node.probe_states() for node in self.our_nodes],
        )

    def writes_go_to(self, *masters: Broker) -> bool:
        """Reports whether both of our nodes let producers send to exactly these masters."""
        return all(node.writable() == set(masters) for node in self.ours.nodes)

    def expect_writes(self, name: str, *masters: Broker) -> None:
        self.expect(name, lambda: self.writes_go_to(*masters), lambda: [node.writable() for node in self.ours.nodes])

    @contextlib.contextmanager
    def frozen(self, broker: Broker) -> Iterator[None]:
        """Stops the broker's process. Its connections stay open, as when its machine dies."""
        os.kill(self.brokers[broker].pid, signal.SIGSTOP)
        try:
            yield
        finally:
            os.kill(self.brokers[broker].pid, signal.SIGCONT)
