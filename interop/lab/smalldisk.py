"""A small disk for a broker's store: a tmpfs in a mount namespace, which disappears with the broker."""

from __future__ import annotations

import os
import pathlib
import shutil
import subprocess
import tempfile

from netns import DIE_WITH_PARENT

MOUNT = 'mkdir -p store && mount -t tmpfs -o size=200m tmpfs store && exec "$@"'


def prefix() -> list[str]:
    """Returns the words that go before a command to give it such a folder store."""
    as_root = [] if os.geteuid() == 0 else ["--map-root-user"]
    return ["unshare", "--mount", *as_root, *DIE_WITH_PARENT, "sh", "-c", MOUNT, "sh"]


def unavailable() -> str:
    """Returns why this machine cannot make such a disk, or an empty string."""
    if missing := [tool for tool in ("unshare", "setpriv") if not shutil.which(tool)]:
        return f"not on the PATH: {', '.join(missing)}"
    with tempfile.TemporaryDirectory() as folder:
        trial = subprocess.run([*prefix(), "true"], cwd=folder, capture_output=True, text=True)
    return f"exit status {trial.returncode}: {trial.stderr.strip()}" if trial.returncode else ""


def fill(pid: int, percent: int) -> None:
    """Grows or shrinks a file until the disk of a process is that full. Brokers round the figure up."""
    store = pathlib.Path(f"/proc/{pid}/cwd/store")
    if os.stat(store).st_dev == os.stat(store.parent).st_dev:
        raise RuntimeError(f"{store} is not a disk of its own")
    with (store / "filler").open("ab") as filler:
        disk = shutil.disk_usage(store)
        size = max(1, filler.tell() + int(disk.total * (percent - 0.5) / 100) - disk.used)
        filler.truncate(size)
        os.posix_fallocate(filler.fileno(), 0, size)
