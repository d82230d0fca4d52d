"""Three anonymous network namespaces, which disappear with their last process.

    inside 192.0.2.2 --- 192.0.2.1 gateway 198.51.100.1 --- 198.51.100.2 outside

None has a default route or a link to the machine. Only forwarded ports lead from outside to inside.
"""

from __future__ import annotations

import contextlib
import os
import pathlib
import shutil
import subprocess
import sys

INSIDE = "192.0.2.2"
GATEWAY_INSIDE = "192.0.2.1"
GATEWAY_OUTSIDE = "198.51.100.1"
OUTSIDE = "198.51.100.2"

IP = shutil.which("ip") or shutil.which("ip", path="/usr/sbin:/sbin") or "ip"
DIE_WITH_PARENT = ["setpriv", "--pdeathsig", "KILL"]


def isolated(*command: str) -> list[str]:
    """Returns a command line that runs command in a new network namespace."""
    as_root = [] if os.geteuid() == 0 else ["--map-root-user"]
    return ["unshare", "--net", *as_root, *DIE_WITH_PARENT, *command]


def unavailable() -> str:
    """Returns why this machine cannot make the namespaces, or an empty string."""
    if missing := [tool for tool in ("unshare", "nsenter", "setpriv", IP) if not shutil.which(tool)]:
        return f"not on the PATH: {', '.join(missing)}"
    trial = subprocess.run(isolated(IP, "link", "add", "type", "veth"), capture_output=True, text=True)
    return f"exit status {trial.returncode}: {trial.stderr.strip()}" if trial.returncode else ""


class Namespace:
    """The network namespace of a running process."""

    def __init__(self, pid: int) -> None:
        self.pid = pid

    def command(self, *words: str) -> list[str]:
        return ["nsenter", "--net", f"--target={self.pid}", *DIE_WITH_PARENT, *words]

    def ip(self, arguments: str) -> str:
        return subprocess.check_output(self.command(IP, *arguments.split()), text=True)

    def configure(self, device: str, address: str) -> None:
        self.ip(f"address add {address}/24 dev {device}")
        self.ip(f"link set dev {device} up")


class Network:
    """Makes the caller's namespace the inside, so the caller must have been started by isolated()."""

    def __init__(self, cleanup: contextlib.ExitStack) -> None:
        self.cleanup = cleanup
        self.inside = Namespace(os.getpid())
        if self.inside.ip("-oneline address"):
            raise RuntimeError("refusing to change a network namespace that has addresses")
        self.gateway = self._new_namespace()
        self.outside = self._new_namespace()
        for namespace in (self.inside, self.gateway, self.outside):
            namespace.ip("link set dev lo up")
        self.gateway.ip(f"link add name inside type veth peer name eth0 netns {self.inside.pid}")
        self.gateway.ip(f"link add name outside type veth peer name eth0 netns {self.outside.pid}")
        self.inside.configure("eth0", INSIDE)
        self.gateway.configure("inside", GATEWAY_INSIDE)
        self.gateway.configure("outside", GATEWAY_OUTSIDE)
        self.outside.configure("eth0", OUTSIDE)

    def forward(self, listen: str, target: str) -> subprocess.Popen[bytes]:
        """Forwards an address of the gateway until the returned process ends."""
        script = pathlib.Path(__file__).with_name("relay.py")
        return self._start(self.gateway.command(sys.executable, str(script), listen, target))

    def _new_namespace(self) -> Namespace:
        return Namespace(self._start(isolated("sh", "-c", "echo ready && exec cat")).pid)

    def _start(self, command: list[str]) -> subprocess.Popen[bytes]:
        """Starts a process and waits for its first line."""
        process = self.cleanup.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        self.cleanup.callback(process.kill)
        if not (process.stdout and process.stdout.readline()):
            raise RuntimeError(f"did not start: {' '.join(command)}")
        return process
