"""Looks up and follows routes, and keeps a broker registered, on a list of Fingerpost nodes."""

from ._errors import FingerpostError
from ._follow import Routes
from ._keepalive import KeepAlive
from ._nodes import Nodes

__all__ = ["FingerpostError", "KeepAlive", "Nodes", "Routes"]
