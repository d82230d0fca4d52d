"""The Python cases of TestPackagesReadNoMorePagesThanTopics."""

import sys
from unittest import TestCase

from fingerpost import FingerpostError, Nodes

nodes = Nodes([sys.argv[1]])
with nodes.follow(["x", "xx", "xxx"]) as routes:
    assert routes.get("xxx") == {"queueDatas": []}
with nodes.follow(["x", "xx"]) as routes, TestCase().assertRaisesRegex(FingerpostError, "more pages than topics"):
    routes.get("x")
