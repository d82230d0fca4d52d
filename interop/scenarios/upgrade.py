"""Three nodes of each release are upgraded one at a time, under real brokers and a sending producer."""

from __future__ import annotations

import contextlib
import pathlib
import subprocess
from typing import Any

import goclient
from clusterlab import Cluster
from peers import Api
from report import Report, Section, lab, produced, rmqwire
from rolling import knows, stored

ROOT = pathlib.Path(__file__).resolve().parents[2]
RATE = 200  # messages a second
LONGEST = 500  # seconds of traffic
KEYS = {"plain": "value", "键 /%": '值"\\\n'}
FILES = (lab.NAMESRV_FILE, "kvConfig.json", "data/admin-token")


def releases() -> list[tuple[str, ...]]:
    """Returns the number and the revision of each release. Together, they would exceed the time limit of one try."""
    listing = subprocess.check_output(["bash", str(ROOT / ".ci/releases")], text=True)
    return [tuple(line.split()) for line in listing.splitlines()]


def upgrade(report: Report, world: Any, versions: tuple[str, str], release: str, revision: str) -> None:
    if not world.args.fingerpost:
        report.say("skipped: it upgrades Fingerpost")
        return
    world.stop()
    with contextlib.ExitStack() as cleanup:
        section = Section(report, world, versions[-1], "upgrade", 5)
        cluster = ReleaseCluster(section, cleanup, release, revision)
        cluster.start(versions)
        cluster.upgrade()


class ReleaseCluster(Cluster):
    """Three name servers that begin as one release, two brokers and a producer."""

    def __init__(self, section: Section, cleanup: contextlib.ExitStack, release: str, revision: str) -> None:
        super().__init__(section.report, section.world.root, section.version, cleanup)
        self.section = section
        self.world = section.world
        self.release = release
        self.revision = revision  # the tag or commit from which the release is built
        self.ports = {f"{release}-n{i}": port for i, port in enumerate(section.ports[2:], 1)}
        self.addresses = ";".join(f"{lab.LOOPBACK}:{port}" for port in self.ports.values())
        self.topic = section.topic("upgrade")
        self.nodes: dict[str, lab.Server] = {}
        self.producer = lab.Probe(section.version)
        cleanup.callback(section.close)
        cleanup.callback(self.producer.close)

    def start(self, versions: tuple[str, str]) -> None:
        source = subprocess.check_output(["bash", str(ROOT / ".ci/build-release"), self.revision], text=True)
        binary = pathlib.Path(source.strip()) / "fingerpost"
        settings = {"peers": self.addresses, "warmRestart.enabled": "true"}
        for name, port in self.ports.items():
            self.nodes[name] = self.own(lab.start_fingerpost(binary, port, self.root / name, settings))
            self.nodes[name].wait_ready()
        for letter, port, version in zip("ab", self.section.ports, versions):
            self.section.broker(letter, 0, port, version=version, namesrv=self.addresses)
        for broker in self.section.servers.values():
            broker.wait_ready()
        for name, node in self.nodes.items():
            knows(self.section, node, name, needed=True)
        self.section.probe.admin("updateTopic", "-c", self.section.cluster, "-t", self.topic, "-n", self.addresses)
        for name in self.nodes:
            self.fill(name)

    def fill(self, name: str) -> None:
        """Makes the release write its key-value table and its settings file."""
        address = self.nodes[name].addr
        self.report.eventually(f"{name} has the route", lambda: len(self.queues(name)) == 2, 60, needed=True)
        responses = [rmqwire.call(address, 100, {"namespace": "N", "key": k, "value": v}) for k, v in KEYS.items()]
        responses.append(rmqwire.call(address, 318, None, b"productEnvName=upgraded"))
        self.report.need(f"{name} saves keys and a setting", all(r["code"] == 0 for r in responses), responses)

    def upgrade(self) -> None:
        stop = self.world.root / f"stop-{self.release}"
        self.producer.begin("traffic", self.addresses, self.section.cluster, self.topic, LONGEST, stop, RATE)
        self.wait_for_traffic()
        for name in self.ports:
            self.upgrade_node(name)
            self.wait_for_traffic()
        stop.touch()
        output = self.producer.finish(LONGEST)[1]
        sent, failed, received = goclient.trafficked(output)
        self.report.check(
            f"no send failed and no message was lost in the upgrade from {self.release}",
            sent > 0 and failed == 0 and received == sent,
            output[-600:],
            f"{sent} messages",
        )

    def upgrade_node(self, name: str) -> None:
        check = self.report.check
        queues = self.queues(name)
        check(f"{name} stops", self.nodes[name].stop())
        files = self.files(name)
        node = self.nodes[name] = self.own(self.world.new_server(name, self.ports[name]))
        restored = self.queues(name)
        check(f"{name} serves the saved route at once", restored == queues, restored)
        table = rmqwire.call(node.addr, 219, {"namespace": "N"})
        check(f"{name} has every key", table["code"] == 0 and rmqwire.loose_json(table["body"])["table"] == KEYS, table)
        check(f"{name} has the saved setting", b"productEnvName=upgraded" in rmqwire.call(node.addr, 319)["body"])

        # The running producer has cached the route; a new one depends on this node.
        output = self.section.probe.run("produce", node.addr, self.topic, 20, f"new{self.ports[name]}")[1]
        check(f"a new producer sends through {name} alone", produced(output)[:2] == (20, 0), output)
        api = Api(node)
        self.report.eventually(f"brokers reconnect to {name}", lambda: connected_brokers(api) >= 2, 60)
        self.report.eventually(f"{name} is ready", lambda: api.text("/readyz").strip() == "ok", 90)
        check(f"{name} leaves its files unchanged", self.files(name) == files)

    def wait_for_traffic(self) -> None:
        goal = stored(self.section, self.topic) + RATE
        self.report.eventually("the producer sends", lambda: stored(self.section, self.topic) > goal, 60, needed=True)

    def queues(self, name: str) -> dict[str, Any]:
        route = lab.topic_route(self.nodes[name].addr, self.topic) or {}
        return {queue["brokerName"]: queue for queue in route.get("queueDatas", [])}

    def files(self, name: str) -> dict[str, bytes]:
        return {file: (self.nodes[name].folder / file).read_bytes() for file in FILES}


def connected_brokers(api: Api) -> int:
    return sum(connection["kind"] == "broker" for connection in api.ask("/connections")["items"])
