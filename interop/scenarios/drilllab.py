"""The cluster of the scenario drill, and the load of one case."""

from __future__ import annotations

import contextlib
import copy
import os
import signal
import types
from collections.abc import Iterator, Mapping
from typing import Any

from console import EXACT, Console
from consolelab import SETTLES, SLOWLY, ConsoleCluster
from drillscore import Scoreboard
from loads import Clients, Counts
from peers import Api
from report import Report, lab

# isort: split
import smalldisk  # report has put the lab on the path
from relay import SERVER, Origin, Relay

# The brokers. A scene that harms one has it to itself.
STEADY = "steady"  # is never harmed; has a low maxMessageSize
STRICT = "strict"  # creates no groups; with 4.x it has a raised disk limit
LONE = "lone"  # has a small disk
PAIR = "pair"  # has a slave, which cannot reach it at first
SYNC = "sync"  # waits for its slave

QUEUES = 4  # of a topic on each broker
RATE = 2  # messages a second
PROBE_TIMEOUT = "20s"  # so long that a busy machine causes no suspension
UPDATE_TOPIC = 17  # request codes
RUNTIME_INFO = 28
DELETE_GROUP = 207
READ_WRITE = 6


class DrillCluster(ConsoleCluster):
    """Each binary runs a name server, with which all brokers register, and a console that reads it."""

    clients: Clients
    spare_clients: Clients  # in a JVM of their own, so that a scene can freeze it
    board: Scoreboard
    of_steady: lab.Server  # a name server that knows only the broker STEADY

    def __init__(self, report: Report, world: Any, version: str, cleanup: contextlib.ExitStack) -> None:
        super().__init__(report, world, version, cleanup)
        self.is_five = lab.is_five(version)
        self.no_small_disk = smalldisk.unavailable()
        self.broker_ports = {suffix: next(self.ports) for suffix in (STEADY, STRICT, LONE, PAIR, SYNC)}
        self.replication = {name: self.relay(f"{lab.LOOPBACK}:{self.broker_ports[name] + 1}") for name in (PAIR, SYNC)}
        self.nodes: dict[Console, Api] = {}

    def start(self) -> None:
        self.world.stop()
        binaries = filter(None, [self.world.args.fingerpost, self.world.args.baseline])
        for number, (binary, port) in enumerate(zip(binaries, [self.world.port, self.world.port + 2])):
            settings = {"brokerProbe.timeout": PROBE_TIMEOUT}
            node = self.own(lab.start_fingerpost(binary, port, self.root / f"node-{number}", settings))
            node.wait_ready()
            self.nodes[self.cleanup.enter_context(self.new_console(f"console-{number}", binary, node.addr))] = Api(node)
        self.console = next(iter(self.nodes))
        self.board = Scoreboard(self.report, list(self.nodes))
        self.of_steady = self.own(self.world.new_server("node-of-steady", next(self.ports)))
        self.replication[PAIR].refuse()
        for suffix in self.broker_ports:
            self.launch(suffix)
        for suffix, relay in self.replication.items():
            detours = [self.with_detour(console.namesrv, relay) for console in self.nodes]
            self.launch_broker(suffix, 1, next(self.ports), {"namesrvAddr": ";".join(detours)})
        self.clients, self.spare_clients = self.new_clients("clients"), self.new_clients("spare-clients")
        self.admin("clusterList")  # starts its JVM meanwhile
        for suffix, broker_id in self.section.servers:
            self.await_broker(suffix, broker_id)

    def launch(self, suffix: str) -> None:
        """Starts a master, also again."""
        settings = {
            STEADY: {"maxMessageSize": "65536"},
            STRICT: {"autoCreateSubscriptionGroup": "false"},
            SYNC: {"brokerRole": "SYNC_MASTER", "totalReplicas": "2", "inSyncReplicas": "2"},
        }
        self.launch_broker(suffix, 0, self.broker_ports[suffix], settings.get(suffix, {}))

    def launch_broker(self, suffix: str, broker_id: int, port: int, settings: Mapping[str, str]) -> None:
        has_raised_limit = suffix == STRICT and not self.is_five
        has_small_disk = (suffix == LONE or has_raised_limit) and not self.no_small_disk
        namesrvs = [console.namesrv for console in self.nodes] + ([self.of_steady.addr] if suffix == STEADY else [])
        # In 5.x, request 28 walks the whole timer wheel. Only STEADY needs it, for delayed and popped messages.
        timer = {} if suffix == STEADY else {"timerWheelEnable": "false"}
        self.section.broker(
            suffix,
            broker_id,
            port,
            {**EXACT, **timer, **settings},
            jvm=["-Drocketmq.broker.diskSpaceWarningLevelRatio=0.98"] if has_raised_limit else [],
            namesrv=";".join(namesrvs),
            prefix=smalldisk.prefix() if has_small_disk else [],
        )

    def new_console(self, folder: str, binary: str, namesrv: str) -> Console:
        world = copy.copy(self.world)
        world.namesrv, world.args = namesrv, types.SimpleNamespace(fingerpost=binary)
        return Console(types.SimpleNamespace(world=world), folder)

    def with_console(self, console: Console) -> DrillCluster:
        """Returns the cluster as another console sees it."""
        other = copy.copy(self)
        other.console = console
        return other

    def new_clients(self, name: str) -> Clients:
        clients = Clients(self.report, self.world, self.version, name)
        self.cleanup.callback(clients.close)
        return clients

    def relay(self, target: str, **options: Any) -> Relay:
        return self.cleanup.enter_context(Relay(f"{lab.LOOPBACK}:{next(self.ports)}", target, **options))

    def with_detour(self, namesrv: str, door: Relay) -> str:
        """Returns an address at which a name server lists a relay in place of its target. Both have the same length."""

        def redirect(origin: Origin, frame: bytes) -> bytes:
            return frame.replace(door.target.encode(), door.addr.encode()) if origin.side == SERVER else frame

        return str(self.cleanup.enter_context(Relay(f"{lab.LOOPBACK}:0", namesrv, redirect)).addr)

    def put_topic(self, addr: str, topic: str, read: int, write: int, perm: int = READ_WRITE) -> None:
        """Does what mqadmin updateTopic does."""
        fields = {"topic": topic, "defaultTopic": "TBW102", "topicFilterType": "SINGLE_TAG", "order": "false"}
        self.request(addr, UPDATE_TOPIC, {**fields, "readQueueNums": read, "writeQueueNums": write, "perm": perm})

    def has_small_disks(self, case: str) -> bool:
        """Reports whether a case can fill a disk. In CI it must."""
        if self.no_small_disk:
            self.board.leave_out(case, f"this machine cannot mount a small disk: {self.no_small_disk}")
            self.report.check("CI can mount a small disk", os.environ.get("CI") != "true", self.no_small_disk)
        return not self.no_small_disk

    @contextlib.contextmanager
    def frozen(self, suffix: str) -> Iterator[None]:
        self.master(suffix).process.send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            self.master(suffix).process.send_signal(signal.SIGCONT)


class Load:
    """The topic and the group of one case, with their clients. The end of a with block retires the group."""

    def __init__(self, c: DrillCluster, group: str, *brokers: str, queues: int = QUEUES) -> None:
        self.c, self.group, self.topic = c, group, group.title().replace("-", "")
        self.brokers = brokers
        for suffix in brokers:
            c.put_topic(c.master(suffix).addr, self.topic, queues, queues)
        if not lab.wait_until(lambda: len(c.section.brokers_of(self.topic)) == len(brokers), SETTLES, every=1)[0]:
            c.report.need(f"topic {self.topic} is created", False)

    def __enter__(self) -> Load:
        return self

    def __exit__(self, *_: object) -> None:
        self.halt()
        self.stop()
        for suffix in self.brokers:  # the versions have different names for the option
            fields = {"groupName": self.group, "removeOffset": "true", "cleanOffset": "true"}
            self.c.request(self.c.master(suffix).addr, DELETE_GROUP, fields)

    def consume(self, *behaviours: str, tags: str = "*") -> None:
        """Starts a client for each behaviour. Their ids end with GROUP-0, GROUP-1 and so on."""
        for behaviour in behaviours:
            self.c.clients.run("pull", self.group, self.topic, tags, behaviour)

    def pop(self, behaviour: str) -> None:
        """Starts a client in pop mode, which needs 5.x."""
        for suffix in self.brokers:
            self.c.set_pop_mode(suffix, self.group, self.topic)
        self.c.clients.run("pop", self.group, self.topic, "*", behaviour)

    def run(self, *behaviours: str, rate: float = RATE, kind: str = "PLAIN") -> None:
        """Starts clients and a flow of messages."""
        self.consume(*behaviours)
        self.c.clients.run("flow", self.topic, rate, kind)

    def send(self, count: int) -> None:
        self.c.clients.run("send", self.topic, count)

    def halt(self) -> None:
        self.c.clients.run("halt", self.topic)

    def stop(self) -> None:
        self.c.clients.run("stop", self.group)

    def counts(self) -> Counts:
        return self.c.clients.counts(self.group, self.topic)

    def await_consumed(self, count: int, lag: int | None = None) -> None:
        """Waits until every console has read that the group's offsets have passed that many messages."""

        def has_read(console: Console) -> bool:
            queues = self.c.with_console(console).queues(self.group, self.topic)
            consumed = sum(queue.get("position", 0) for queue in queues)
            return consumed >= count and lag in (None, sum(queue["lag"] for queue in queues))

        found, _ = lab.wait_until(lambda: all(map(has_read, self.c.nodes)), SLOWLY, every=2)
        self.c.report.need(f"group {self.group} consumes {count} messages", found, self.c.group(self.group))

    def abandon(self, lag: int) -> None:
        """Leaves the group without clients, and with that lag."""
        self.consume("ACCEPTS")
        self.send(lag)
        self.await_consumed(lag)
        self.stop()
        self.send(lag)

    def check_property(self, name: str) -> None:
        """Checks that the group has received the kind of message that has this property."""
        names = self.c.clients.run("properties", self.group).split()
        self.c.report.check(f"group {self.group} has received messages with {name}", name in names, names)

    def check_suffers(self) -> None:
        """Checks that the clients have really had an incident."""
        counts = self.counts()
        suffers = counts.failed + counts.waiting > 0
        self.c.report.check(f"the clients of {self.group} suffer", suffers, counts, str(counts))
