import os
import signal
import sys

from fingerpost import FingerpostError, Nodes

topics = {"Bridged": {"readQueueNums": 4, "writeQueueNums": 4}}
broker = {"clusterName": "DefaultCluster", "brokerAddr": "127.0.0.1:10911", "topicConfigTable": topics}
for ending in signal.SIGINT, signal.SIGTERM:
    signal.signal(ending, lambda *_: sys.exit())
with Nodes(os.environ["NAMESERVERS"].split(), token=os.environ["TOKEN"]) as nodes:
    nodes.follow(["Bridged"], notify=lambda topic, route, error: print(topic, route or error, flush=True))
    try:
        nodes.keep_alive("bridge-1", broker).wait()
    except FingerpostError as refusal:
        sys.exit(str(refusal))
