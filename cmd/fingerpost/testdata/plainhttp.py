"""The Python cases of TestPackagesAdviseHTTPS."""

import sys
from unittest import TestCase

from fingerpost import FingerpostError, Nodes

raises = TestCase().assertRaisesRegex

with Nodes([sys.argv[1]]) as nodes, raises(FingerpostError, "foreign-answer.*400.*use https://.*proxy"):
    nodes.route("Orders")
with Nodes([sys.argv[2]]) as nodes, raises(FingerpostError, "foreign-answer.*404 is not from the API$"):
    nodes.route("Orders")
