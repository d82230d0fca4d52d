"""A dead replica stays reported through an election and a restart of the name server, until it returns."""

from __future__ import annotations

import json
import re
import time
import urllib.request
from typing import Any

from report import Report, Section, lab
from world import World

REPLICAS = 3
# A restarted name server waits this long for the brokers that it knew.
REGISTER_GRACE_SECONDS = 75


class ReplicaSet:
    """Three replicas under a controller. A replica keeps its store, and so its id, wherever it starts."""

    def __init__(self, section: Section) -> None:
        self.section = section
        self.controller_port, self.spare_port, *self.ports = section.ports
        self.name = f"{section.cluster}-r"

    def start(self, replica: int, port: int) -> None:
        settings = {
            "enableControllerMode": "true",
            "controllerAddr": f"{lab.LOOPBACK}:{self.controller_port}",
            "controllerHeartBeatTimeoutMills": 10000,
            "brokerRole": "SLAVE",
            "brokerId": -1,
            "syncBrokerMetadataPeriod": 2000,
            "syncControllerMetadataPeriod": 2000,
        }
        self.section.broker("r", replica, port, settings, store=f"replica{replica}").wait_ready()

    def addr(self, replica: int) -> str:
        return str(self.section.servers["r", replica].addr)

    def in_sync(self) -> int:
        controller = self.section.servers["controller"].addr
        return len(
            re.findall("InSyncReplica:", self.section.admin("getSyncStateSet", "-a", controller, "-b", self.name))
        )

    def get(self, path: str) -> dict[str, Any]:
        log = self.section.world.server.output.read_text(errors="replace")
        latest_addr = re.findall(r'"serving".*?"http":"([^"]+)"', log)[-1]
        with urllib.request.urlopen(f"http://{latest_addr}/api/v1/{path}", timeout=30) as response:
            return dict(json.load(response))

    def health(self) -> dict[str, Any]:
        """Returns what the overview and the cluster say."""
        found = self.get("overview")["clusters"][0]["sets"][0]
        return {
            "offline": [member["brokerAddr"] for member in found["members"] if member["state"] == "gone"],
            "problems": found.get("problems", []),
            "cluster": self.get(f"clusters/{self.section.cluster}")["health"],
        }

    def expect(self, name: str, offline: list[str]) -> None:
        wanted = {
            "offline": offline,
            "problems": ["slave-gone"] if offline else [],
            "cluster": "degraded" if offline else "ok",
        }
        self.section.report.eventually(name, lambda: self.health() == wanted, 90, self.health, needed=True)


def replicas(report: Report, world: World, version: str) -> None:
    if not world.args.fingerpost:
        report.say("left out: only Fingerpost reports offline brokers")
        return
    section = Section(report, world, version, "replicas", REPLICAS + 2)
    try:
        play(report, world, ReplicaSet(section))
    finally:
        section.close()


def play(report: Report, world: World, brokers: ReplicaSet) -> None:
    section = brokers.section
    controller = lab.start_controller(section.version, brokers.controller_port, world.root / "controller")
    section.servers["controller"] = controller
    controller.wait_ready(60)
    for replica, port in enumerate(brokers.ports):
        brokers.start(replica, port)
    report.eventually("three replicas are in sync", lambda: brokers.in_sync() == REPLICAS, 90, needed=True)
    brokers.expect("the set is healthy", [])

    dead = brokers.addr(0)
    report.need("the first replica is the master", section.ids("r").get("0") == dead, section.ids("r"))
    section.servers["r", 0].kill()
    report.eventually("another is elected", lambda: section.ids("r").get("0") not in {None, dead}, 60, needed=True)
    brokers.expect("the dead replica is reported after the election", [dead])

    world.stop()
    world.start()
    time.sleep(REGISTER_GRACE_SECONDS + 5)
    brokers.expect("and after a restart of the name server", [dead])

    brokers.start(0, brokers.spare_port)
    brokers.expect("and no longer once it has returned at a new address", [])
