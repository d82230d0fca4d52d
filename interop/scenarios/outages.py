"""The scenarios frozen and empty in short: one set of brokers, no Java name servers, and no bounds on times."""

from __future__ import annotations

import contextlib
from typing import Any

from empty import cold, connections_reset
from frozen import master_with_slave, start_consumer
from outagelab import MASTER_A, MASTER_B, SLAVE_B, TOLERANT, OutageCluster
from report import Report

ROUNDS = 3  # of new producers


def outages(report: Report, world: Any, version: str) -> None:
    with contextlib.ExitStack() as cleanup:
        cluster = OutageCluster(report, world, version, cleanup)
        cluster.start([MASTER_A, MASTER_B, SLAVE_B], TOLERANT)
        start_consumer(cluster)
        cold(cluster, ROUNDS)
        master_with_slave(cluster)
        connections_reset(cluster, ROUNDS)  # last, because it leaves the brokers without connections
