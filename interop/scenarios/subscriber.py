"""Runs the manual's websocket example, and reads the routes that it prints."""

from __future__ import annotations

import json
from collections.abc import Iterable
from typing import Any

import manual
from maintenancelab import ProductionCluster
from outagelab import WRITE
from report import lab


class Subscriber:
    def __init__(self, cluster: ProductionCluster, topics: Iterable[str]) -> None:
        folder = cluster.root / "subscriber"
        folder.mkdir()
        variables = [
            f"NAMESERVERS={' '.join(node.url for node in cluster.nodes)}",
            f"NODE_EXTRA_CA_CERTS={cluster.authority.certificate}",
            f"TOKEN={cluster.tokens['subscriber']}",
        ]
        example = str(manual.PROJECT / "docs/examples/subscribe.mjs")
        command = ["env", *variables, "node", "--experimental-websocket", example, *topics]
        self.output = cluster.own(lab.Server("subscriber", command, folder, "", False)).output

    def writable(self) -> dict[str, set[str]]:
        """Returns the writable masters of each topic."""
        complete_lines = self.output.read_bytes().split(b"\n")[:-1]
        lookups = [line for line in complete_lines if line.startswith(b'{"op":"routes"')]
        items = json.loads(lookups[-1])["routes"] if lookups else []
        return {item["topic"]: writable_masters(item["route"]) for item in items}


def writable_masters(route: Any) -> set[str]:
    masters = {broker["brokerName"] for broker in route["brokerDatas"] if "0" in broker["brokerAddrs"]}
    return {queue["brokerName"] for queue in route["queueDatas"] if queue["perm"] & WRITE} & masters
