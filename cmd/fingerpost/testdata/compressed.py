"""The cases of TestPythonReadsCompressedResponses."""

import sys
from unittest import TestCase

from fingerpost import FingerpostError, Nodes

nodes = Nodes([sys.argv[1]])
for topic in ("Whole", "Chunked"):
    assert nodes.route(topic) == {"queueDatas": []}
with TestCase().assertRaisesRegex(FingerpostError, "longer than"):
    nodes.route("Huge")
with TestCase().assertRaisesRegex(FingerpostError, "gzip"):
    nodes.route("Damaged")
