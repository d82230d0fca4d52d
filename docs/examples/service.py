import os
from contextlib import suppress

from fingerpost import Nodes

topics = {"Bridged": {"readQueueNums": 4, "writeQueueNums": 4}}
broker = {"clusterName": "DefaultCluster", "brokerAddr": "127.0.0.1:10911", "topicConfigTable": topics}
with suppress(KeyboardInterrupt), Nodes(os.environ["NAMESERVERS"].split(), token=os.environ["TOKEN"]) as nodes:
    nodes.follow(["Bridged"], notify=lambda topic, route, error: print(topic, route or error, flush=True))
    nodes.keep_alive("bridge-1", broker).wait()
