"""Finds Fingerpost's panics in the logs of a scenario, also those that it survived."""

from __future__ import annotations

import pathlib
import re
import shutil
import tempfile

from report import Report

# A crash of Go's runtime with the start of its stack, or a log line with the stack of a recovered panic.
PANIC = re.compile(r"(?m)^(?:panic|fatal error): (?:.*\n?){1,12}|^.*goroutine \d+ \[running.*")


def report_panics(report: Report, folder: pathlib.Path) -> bool:
    """Fails a check for each server's log that has a panic, and keeps that log. Returns whether there was one."""
    has_panic = False
    for log in sorted(folder.rglob("stdout.log")):
        if panic := PANIC.search(log.read_text(errors="replace")):
            kept = shutil.copy(log, tempfile.mkdtemp(prefix="fingerpost-panic-"))
            report.say(panic[0])  # in full, because a check shortens its reason, and CI keeps no files
            advice = f"fix the panic, even if another run passes. The log is kept as {kept}"
            report.check(f"{log.parent.name} does not panic", False, f"{advice}\n{panic[0]}")
            has_panic = True
    return has_panic
