"""Runs scenarios side by side, because they mostly wait. Each try has its own process, folder and ports."""

from __future__ import annotations

import argparse
import collections
import dataclasses
import multiprocessing
import multiprocessing.connection
import os
import pathlib
import sys
import time
import traceback
from collections.abc import Callable

from panics import report_panics
from report import Report, Stop, lab
from world import World

LIMIT = 900  # seconds for one try
# Tries take ranges of ports in turn. All must be below 32768, from where Linux picks the ports of outgoing connections.
PORT_RANGES = 50
PORTS_PER_RANGE = 200
STAGGER = 10  # seconds between two starts, because a scenario needs the most CPU while its JVMs start


@dataclasses.dataclass(frozen=True)
class Try:
    scenario: Callable[..., None]  # takes a Report, a World, the argument, and the part if there is one
    argument: str | tuple[str, ...]
    alone: bool
    part: tuple[str, ...] = ()  # of a scenario that is too long for one try
    second: bool = False

    @property
    def label(self) -> str:
        versions = self.argument if isinstance(self.argument, str) else "+".join(self.argument)
        name = " ".join([self.scenario.__name__, versions, *self.part])
        return f"{name} (second try)" if self.second else name


class Running:
    """A try in a child process. Its servers die with it, and it dies with this process."""

    def __init__(self, attempt: Try, folder: pathlib.Path, make_world: Callable[[pathlib.Path], World]) -> None:
        self.attempt = attempt
        self.folder = folder
        self.has_panicked = False
        self.began = time.monotonic()
        context = multiprocessing.get_context("fork")
        self.result, sender = context.Pipe(duplex=False)
        self.process = context.Process(target=lambda: sender.send(play(attempt, folder, make_world)), daemon=True)
        self.process.start()
        sender.close()

    def finish(self) -> Report:
        try:
            report: Report = self.result.recv()
        except EOFError:
            report = Report(self.attempt.label)
            report.check("the scenario's process reports a result", False)
        self.process.join()
        self.result.close()
        seconds = time.monotonic() - self.began
        if seconds > LIMIT:
            report.check(f"the scenario ends within {LIMIT} s", False)
        self.has_panicked = report_panics(report, self.folder)
        report.say(f"{report.passed} passed, {len(report.failures)} failed, {seconds:.0f} s")
        return report


def play(attempt: Try, folder: pathlib.Path, make_world: Callable[[pathlib.Path], World]) -> Report:
    if sys.platform == "linux":
        lab.die_with_parent()
    report, world = Report(attempt.label), make_world(folder)
    try:
        attempt.scenario(report, world, attempt.argument, *attempt.part)
    except Stop as stop:
        report.say(f"the rest was left out after: {stop}")
    except Exception:
        report.check("the scenario runs to its end", False, traceback.format_exc(limit=-2))
    finally:
        world.stop()
    return report


def run_all(
    args: argparse.Namespace, plan: list[Try], root: pathlib.Path, goclient: pathlib.Path
) -> tuple[int, list[str], list[str]]:
    """Returns the number of checks passed, the lines of those that failed, and the scenarios that were tried twice."""
    seed = int(time.time() * 7) + os.getpid()
    todo = collections.deque(sorted(plan, key=lambda attempt: attempt.alone))
    running: list[Running] = []
    started, passed = 0, 0
    failures: list[str] = []
    repeated: list[str] = []

    def make_world(folder: pathlib.Path) -> World:
        port_base = args.port_base + PORTS_PER_RANGE * (started % PORT_RANGES)
        mark = f"{(seed + started * 977) % 16**4:04x}"
        return World(args, folder, port_base, mark, goclient)

    while todo or running:
        if todo and has_room(running, todo[0], args.overlap):
            running.append(Running(todo.popleft(), root / f"try-{started}", make_world))
            started += 1
        ready = multiprocessing.connection.wait([each.result for each in running], timeout=1)
        for ended in [each for each in running if each.result in ready]:
            running.remove(ended)
            report = ended.finish()
            is_last_try = ended.has_panicked or ended.attempt.second or args.once
            if report.failures and not is_last_try:
                report.say(f"TRIED A SECOND TIME at the end, for {len(report.failures)} of its checks failed")
                repeated.append(report.prefix)
                todo.append(dataclasses.replace(ended.attempt, alone=True, second=True))
            else:
                passed += report.passed
                failures += report.failures
    return passed, failures, repeated


def has_room(running: list[Running], attempt: Try, overlap: int) -> bool:
    if not running:
        return True
    exclusive = attempt.alone or any(each.attempt.alone for each in running)
    settled = time.monotonic() - running[-1].began >= STAGGER
    return not exclusive and settled and len(running) < overlap
