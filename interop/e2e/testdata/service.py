"""Registers a broker on the name servers in the arguments, and prints "routed" when it sees the route."""

import os
import sys

from fingerpost import Nodes

topics = {"python": {"readQueueNums": 1, "writeQueueNums": 1}}
broker = {"clusterName": "Demo", "brokerAddr": "127.0.0.1:20912", "topicConfigTable": topics}
with Nodes(sys.argv[1:], token=os.environ["FINGERPOST_TOKEN"], ca_file=os.environ["SSL_CERT_FILE"]) as nodes:
    nodes.follow(["python"], notify=lambda _topic, route, _error: print("routed", flush=True) if route else None)
    nodes.keep_alive("broker-python", broker).wait()
