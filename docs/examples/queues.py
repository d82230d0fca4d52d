"""Reads a route from standard input, and prints the queues that a producer chooses from."""

import json
import sys
from typing import Any

MASTER_ID = "0"
PERM_WRITE = 2


def writable_queues(route: dict[str, Any]) -> list[tuple[str, int, str]]:
    """Returns the broker name, the queue id and the master's address of each queue."""
    masters = {broker["brokerName"]: broker["brokerAddrs"].get(MASTER_ID) for broker in route["brokerDatas"]}
    if route.get("orderTopicConf"):
        entries = [entry.split(":") for entry in route["orderTopicConf"].split(";") if entry]
        counts = [(name, int(count)) for name, count in entries]
    else:
        counts = [
            (data["brokerName"], data["writeQueueNums"])
            for data in route["queueDatas"]
            if data["perm"] & PERM_WRITE and masters.get(data["brokerName"])
        ]
    return [(name, queue_id, masters.get(name) or "offline") for name, count in counts for queue_id in range(count)]


if __name__ == "__main__":
    for queue in writable_queues(json.load(sys.stdin)):
        print(*queue)
