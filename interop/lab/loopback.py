"""Confines the running process to loopback, as .ci/loopback-only does for a new one."""

from __future__ import annotations

import ctypes
import os
import pathlib
import subprocess

import netns

CLONE_NEWUSER = 0x10000000
CLONE_NEWNET = 0x40000000


def enter() -> None:
    """Moves this process and its future children to a new network namespace. It must have only one thread."""
    if reason := netns.unavailable():
        raise SystemExit(f"lab: this needs Linux network namespaces: {reason}")
    user, group = os.geteuid(), os.getegid()
    flags = CLONE_NEWNET if user == 0 else CLONE_NEWNET | CLONE_NEWUSER
    if ctypes.CDLL(None, use_errno=True).unshare(flags) != 0:  # os.unshare needs Python 3.12
        raise SystemExit(f"lab: cannot make a network namespace: {os.strerror(ctypes.get_errno())}")
    if user != 0:
        # Only root of the new user namespace may bring loopback up.
        process = pathlib.Path("/proc/self")
        (process / "setgroups").write_text("deny")
        (process / "uid_map").write_text(f"0 {user} 1")
        (process / "gid_map").write_text(f"0 {group} 1")
    subprocess.run([netns.IP, "link", "set", "lo", "up"], check=True)
