"""The drill's scoreboard: it watches the consoles during each case, and prints the table."""

from __future__ import annotations

import collections
import contextlib
import dataclasses
import threading
import time
from collections.abc import Iterator

from console import Console
from consolelab import SLOWLY
from drillsight import Look, Sight, Verdict
from report import Report, essence

GLANCE = 2  # seconds between two looks
STEADY = 20  # seconds for which a verdict must stay, which is more than a round of the console


@dataclasses.dataclass
class Case:
    name: str
    sights: list[Sight]  # one for each console
    is_incident: bool = True
    needs: Verdict = Verdict.RIGHT  # the worst that passes; less only if no broker or client shows the cause


class Scoreboard:
    """The first console is under test. Any other is only scored."""

    def __init__(self, report: Report, consoles: list[Console]) -> None:
        self.report = report
        self.consoles = consoles
        self.cases: list[Case] = []
        self.left_out: dict[str, str] = {}

    def look(self, look: Look) -> list[Sight]:
        return [look(console) for console in self.consoles]

    def once(self, name: str, look: Look) -> None:
        """Scores the response to a command."""
        self.record(Case(name, self.look(look)), "at once")

    def eventually(
        self, name: str, look: Look, within: float = SLOWLY, may_lag: bool = False, needs: Verdict = Verdict.RIGHT
    ) -> None:
        """Scores what is shown in the end. Anything wrong before counts too, unless it may only be outdated."""

        def is_final(sight: Sight) -> bool:
            return sight.verdict == Verdict.WRONG and not may_lag

        began = undecided_at = time.monotonic()
        sights = self.look(look)
        while time.monotonic() - undecided_at < STEADY and undecided_at - began < within:
            time.sleep(GLANCE)
            sights = [old if is_final(old) else new for old, new in zip(sights, self.look(look))]
            if sights[0].verdict > needs and not is_final(sights[0]):
                undecided_at = time.monotonic()
        self.record(Case(name, sights, needs=needs), f"after {undecided_at - began:.0f} s")

    @contextlib.contextmanager
    def throughout(
        self, name: str, look: Look, is_incident: bool = True, needs: Verdict = Verdict.RIGHT
    ) -> Iterator[None]:
        """Scores the worst that is shown while the block runs."""
        seen, over = [self.look(look)], threading.Event()

        def watch() -> None:
            while not over.wait(GLANCE):
                seen.append(self.look(look))

        watcher = threading.Thread(target=watch, daemon=True)
        watcher.start()
        try:
            yield
            if not watcher.is_alive():
                self.report.need(f"{name}: is watched to its end", False)
        finally:
            over.set()
            watcher.join()
        worst = [max(sights, key=lambda sight: sight.verdict) for sights in zip(*seen)]
        self.record(Case(name, worst, is_incident=is_incident, needs=needs), f"in {len(seen)} looks")

    def leave_out(self, name: str, reason: str) -> None:
        self.left_out[name] = reason

    def record(self, case: Case, when: str) -> None:
        self.cases.append(case)
        verdict, shown = case.sights[0]
        note = f"{when}: {essence(shown)[:240]}" if shown else when
        self.report.check(f"{case.name}: {verdict}", verdict <= case.needs, shown or "nothing is shown", note)
        for verdict, shown in case.sights[1:]:
            if verdict != Verdict.RIGHT:
                self.report.say(f"baseline: {case.name}: {verdict}: {essence(shown)[:300]}")

    def finish(self) -> None:
        """Prints the table."""
        titles = ["under test", "baseline"][: len(self.consoles)]
        self.say_row(titles, "case")
        for case in sorted(self.cases, key=lambda case: (not case.is_incident, case.name)):
            self.say_row([str(sight.verdict) for sight in case.sights], case.name)
        for name, reason in self.left_out.items():
            self.say_row(["-"] * len(titles), f"{name}: left out, because {reason}")
        for column, title in enumerate(titles):
            for kind, is_incident in (("incidents", True), ("healthy cases", False)):
                tally = collections.Counter(
                    c.sights[column].verdict for c in self.cases if c.is_incident == is_incident
                )
                scores = ", ".join(f"{tally[verdict]} {verdict}" for verdict in Verdict)
                self.report.say(f"{title}, {sum(tally.values())} {kind}: {scores}")

    def say_row(self, verdicts: list[str], name: str) -> None:
        self.report.say("".join(f"{verdict:14}" for verdict in verdicts) + name)
