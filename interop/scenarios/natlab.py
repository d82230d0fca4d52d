"""The cluster of the scenario nat: two masters, a slave and two name servers behind forwarded ports."""

from __future__ import annotations

import contextlib
import pathlib
import subprocess
from typing import NamedTuple

from clusterlab import CLIENT_HEAP, Cluster
from report import Report, lab, rmqwire
from scripted import EVENTS, ORDERS, Client

# isort: split
import netns

PATIENCE = 180  # seconds for a step; clients repeat a failed heartbeat, lookup or pull only after 30


class Port(NamedTuple):
    """A forwarded port. The numbers can be fixed because the namespaces are private."""

    number: int

    @property
    def inside(self) -> str:
        return f"{netns.INSIDE}:{self.number}"

    @property
    def outside(self) -> str:
        return f"{netns.GATEWAY_OUTSIDE}:{self.number + 10000}"


class Broker(NamedTuple):
    name: str
    id: int
    port: Port


UNCONFIGURED = Port(9870)  # the name server without the settings
MAIN = Port(9880)  # the one with them
SECOND = Port(9881)  # its advertise.listen

MASTER_A = Broker(name="broker-a", id=0, port=Port(10911))
SLAVE_A = Broker(name="broker-a", id=1, port=Port(10921))
MASTER_B = Broker(name="broker-b", id=0, port=Port(10931))
BROKERS = (MASTER_A, SLAVE_A, MASTER_B)

# The name server address of each client. Names begin with the language and the side.
CLIENTS = {
    "java-inside": MAIN.inside,
    "java-outside": SECOND.outside,
    "go-inside": MAIN.inside,
    "go-outside": SECOND.outside,
    "go-outside-main-port": MAIN.outside,
}
RULES = (
    f"{MASTER_A.name}/{MASTER_A.id}={MASTER_A.port.outside}",
    f"{SLAVE_A.name}/{SLAVE_A.id}={SLAVE_A.port.outside}",
    f"{MASTER_B.port.inside}={MASTER_B.port.outside}",
)
ADVERTISE = {
    "advertise.addresses": ",".join(RULES),
    "advertise.listen": SECOND.inside,
    "advertise.clients": netns.GATEWAY_INSIDE,
}
BROKER_SETTINGS = {
    "bindAddress": netns.INSIDE,
    "brokerIP1": netns.INSIDE,
    "brokerIP2": netns.INSIDE,
    "messageDelayLevel": " ".join(["1s"] * 18),
    "transactionTimeOut": 1000,
    "transactionCheckInterval": 3000,
    "transactionCheckMax": 1000,  # checks fail until the producer's first heartbeat
}


class NatCluster(Cluster):
    def __init__(
        self,
        report: Report,
        root: pathlib.Path,
        version: str,
        cleanup: contextlib.ExitStack,
        fingerpost: str,
        goclient: str,
    ) -> None:
        super().__init__(report, root, version, cleanup)
        self.fingerpost = fingerpost
        self.goclient = goclient
        self.network = netns.Network(cleanup)
        ports = [UNCONFIGURED, MAIN, SECOND, *(broker.port for broker in BROKERS)]
        self.forwarders = {port: self.network.forward(port.outside, port.inside) for port in ports}
        lab.make_home(root, version)
        self._start_namesrv(UNCONFIGURED, {})
        self._start_namesrv(MAIN, ADVERTISE)
        self.brokers = {broker: self._start_broker(broker) for broker in BROKERS}

    def _start_namesrv(self, port: Port, settings: dict[str, str]) -> None:
        folder = self.root / f"fingerpost-{port.number}"
        server = lab.start_fingerpost(self.fingerpost, port.number, folder, {"bindAddress": "0.0.0.0", **settings})
        self.own(server).wait_ready()

    def _start_broker(self, broker: Broker) -> lab.Server:
        # With the retry topics, consumers need not wait 30 s to find them.
        retries = [f"%RETRY%{client}-{topic}" for client in CLIENTS for topic in (EVENTS, ORDERS)]
        self.store_topics(broker.name, broker.id, [EVENTS, ORDERS, *retries], queues=1)
        namesrv = f"{UNCONFIGURED.inside};{MAIN.inside}"
        return self.run_broker("nat", broker.name, broker.id, broker.port.number, namesrv, BROKER_SETTINGS)

    def kill(self, broker: Broker) -> None:
        """Kills a broker and closes its forwarded port, as the end of a container does."""
        self.brokers[broker].kill()
        self.forwarders[broker.port].kill()

    def start_client(self, name: str, namesrv: str) -> Client:
        language, side, *_ = name.split("-")
        folder = self.root / name
        folder.mkdir()
        if language == "java":
            command = self.java_client(folder, "Scripted.java", namesrv, name)
        else:
            command = [self.goclient, "scripted", namesrv, name]
        namespace = self.network.inside if side == "inside" else self.network.outside
        client = Client(name, namespace.command(*command), folder)
        self.cleanup.callback(client.close)
        return client

    def run(self, namespace: netns.Namespace, *command: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            namespace.command(*command),
            cwd=self.root,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=PATIENCE,
        )

    def check(self, namespace: netns.Namespace, namesrv: str) -> subprocess.CompletedProcess[str]:
        return self.run(namespace, self.fingerpost, "check", "-n", namesrv, EVENTS)

    def mqadmin_outside(self, *words: str) -> str:
        """Runs in a new JVM, because mqadmin leaves its -n in a system property."""
        main = "org.apache.rocketmq.tools.command.MQAdminStartup"
        command = lab.java_command(self.version, main, [*words, "-n", SECOND.outside], CLIENT_HEAP)
        return self.run(self.network.outside, *command).stdout


def addresses(namesrv: Port) -> set[str]:
    """Returns the brokers' addresses in the route of EVENTS, as a caller inside gets it."""
    route = lab.topic_route(namesrv.inside, EVENTS) or {"brokerDatas": []}
    return {address for group in route["brokerDatas"] for address in group["brokerAddrs"].values()}


def max_offset(broker: Broker) -> int:
    get_max_offset = 30
    response = rmqwire.call(broker.port.inside, get_max_offset, {"topic": EVENTS, "queueId": 0})
    return int(response["extFields"]["offset"])
