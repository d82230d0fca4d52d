"""Programs without Java read routes and cluster info, and are told when a real broker dies."""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
from pathlib import Path
from typing import Any

from report import HERE, PROMPT, Report, Section
from rest import Sidecar
from world import World

EXAMPLES = HERE.parent.parent / "docs" / "examples"
START_SECONDS = 60


class Program:
    """A running client whose output goes to a file."""

    def __init__(self, output: Path, command: list[str | Path], env: dict[str, str]) -> None:
        self.output = output
        with output.open("wb") as file:
            self.process = subprocess.Popen(command, env=env, stdout=file, stderr=subprocess.STDOUT)

    def text(self) -> str:
        return self.output.read_text(errors="replace")

    def expect(self, report: Report, check: str, wanted: str, seconds: float) -> None:
        report.eventually(check, lambda: wanted in self.text(), seconds, self.text, needed=True)

    def close(self) -> None:
        self.process.kill()
        self.process.wait()


def curl(url: str) -> Any:
    return json.loads(subprocess.check_output(["curl", "-sS", "--noproxy", "*", "--max-time", "10", url]))


def check_reads(report: Report, api: str, name: str, topic: str, address: str) -> None:
    """Checks that a master is in the route of its topic and in the cluster info."""
    route = curl(f"{api}/topics/{topic}/route")
    addresses = [broker["brokerAddrs"] for broker in route.get("brokerDatas", [])]
    report.check(f"curl gets the route to {name}", addresses == [{"0": address}], route)
    info = curl(f"{api}/cluster-info")
    listed = info["brokerAddrTable"].get(name, {}).get("brokerAddrs")
    report.check(f"curl finds {name} in the cluster info", listed == {"0": address}, info)


def push(report: Report, world: World, version: str) -> None:
    if not world.args.fingerpost:
        report.say("left out: only Fingerpost has REST")
        return
    with contextlib.ExitStack() as cleanup:
        section = cleanup.enter_context(contextlib.closing(Section(report, world, version, "push", 2)))
        name = topic = f"{section.cluster}-a"  # every broker has a topic of its own name
        access = Sidecar(world.server, name, None)
        api, server = access.base, access.base.removesuffix("/api/v1")
        bridge_address = f"127.0.0.1:{section.ports[1]}"
        env = dict(os.environ, NAMESERVERS=server, TOKEN=access.token, ADDRESS=bridge_address, no_proxy="*")

        def start(label: str, *command: str | Path) -> Program:
            program = Program(world.root / f"{label}.log", list(command), env)
            return cleanup.enter_context(contextlib.closing(program))

        broker = section.broker("a", 0, section.ports[0])
        broker.wait_ready()
        report.eventually("a real broker registers", lambda: section.route(topic), START_SECONDS, needed=True)
        bridge = start("register", "python3", EXAMPLES / "register.py")
        bridge.expect(report, "the Python example registers", "registered", START_SECONDS)
        check_reads(report, api, name, topic, broker.addr)
        check_reads(report, api, "bridge-1", "Bridged", bridge_address)

        socket_url = server.replace("http:", "ws:") + "/ws"
        socket = start("socket", "node", "--experimental-websocket", HERE / "subscribe.mjs", socket_url, name)
        stream = start("stream", "curl", "-sSN", f"{api}/watch?topic={topic}")
        follower = start("follow", "python3", EXAMPLES / "follow.py", topic)
        socket.expect(report, "a websocket client subscribes", '"op":"ack"', START_SECONDS)
        stream.expect(report, "curl -N watches", '"event":"hello"', START_SECONDS)
        follower.expect(report, "the Python example follows the route", broker.addr, START_SECONDS)

        broker.kill()
        socket.expect(report, "the websocket client sees the broker die", '"op":"disconnected"', PROMPT)
        stream.expect(report, "curl -N sees it leave the route", '"kind":"topic","op":"deleted"', PROMPT)
        follower.expect(report, "the Python example sees that no route is left", "\nnull\n", PROMPT)
        clusters = curl(f"{api}/cluster-info")["clusterAddrTable"]
        report.check("only the other broker is left", clusters == {"DefaultCluster": ["bridge-1"]}, clusters)
