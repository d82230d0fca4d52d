"""The cluster on which the labs of the scenarios build."""

from __future__ import annotations

import contextlib
import json
import pathlib
from collections.abc import Mapping

from report import Report, lab

CLIENT_HEAP = ["-Xms64m", "-Xmx256m"]


class Cluster:
    """Starts servers and clients of one version in folders below root. cleanup kills them."""

    def __init__(self, report: Report, root: pathlib.Path, version: str, cleanup: contextlib.ExitStack) -> None:
        self.report = report
        self.root = root
        self.version = version
        self.cleanup = cleanup

    def own(self, server: lab.Server) -> lab.Server:
        self.cleanup.callback(server.kill)
        return server

    def broker_folder(self, name: str, broker_id: int) -> pathlib.Path:
        return self.root / f"{name}-{broker_id}"

    def store_topics(self, name: str, broker_id: int, topics: list[str], queues: int) -> None:
        """Gives a broker its topics before its first start, so that a slave need not wait a minute to copy them."""
        table = {
            topic: {"topicName": topic, "readQueueNums": queues, "writeQueueNums": queues, "perm": 6}
            for topic in topics
        }
        config = self.broker_folder(name, broker_id) / "store" / "config"
        config.mkdir(parents=True)
        (config / "topics.json").write_text(json.dumps({"topicConfigTable": table}))

    def run_broker(
        self, cluster: str, name: str, broker_id: int, port: int, namesrv: str, settings: Mapping[str, object]
    ) -> lab.Server:
        """Starts a broker's process, also again after a stop."""
        folder = self.broker_folder(name, broker_id)
        return self.own(lab.start_broker(self.version, namesrv, name, cluster, broker_id, port, folder, settings))

    def java_client(self, folder: pathlib.Path, source: str, *arguments: str) -> list[str]:
        """Prepares the folder for a program of lab/java, and returns its command line."""
        lab.make_home(folder, self.version)
        return list(lab.java_command(self.version, str(lab.HERE / "java" / source), arguments, CLIENT_HEAP))
