"""Checks that the periodic registrations of real brokers are recognized as repeats, and so are not decoded."""

from __future__ import annotations

import re

from peers import Api
from report import Section

PATIENCE_SECONDS = 75
# Two brokers with the same period take turns, so neither sends three registrations in a row.
REPEATS_IN_A_ROW = 3


def count_registrations(api: Api) -> dict[str, int]:
    """Returns the number of registrations on the remoting port by their result."""
    sample = r'(?m)^rocketmq_namesrv_registrations_total\{result="(\w+)",source="remoting"\} (\d+)$'
    return {result: int(count) for result, count in re.findall(sample, api.text("/metrics"))}


def check_repeats(section: Section) -> None:
    """Waits until both brokers of a section have registered again, while no registration was decoded."""
    if not section.world.args.fingerpost:
        return
    api = Api(section.world.server)
    at_last_decoding = count_registrations(api)

    def have_both_repeated() -> bool:
        counts = count_registrations(api)
        if counts["registered"] != at_last_decoding["registered"]:
            at_last_decoding.update(counts)
        return counts["reaffirmed"] - at_last_decoding["reaffirmed"] >= REPEATS_IN_A_ROW

    section.report.eventually(
        "the repeated registrations of both brokers are not decoded",
        have_both_repeated,
        PATIENCE_SECONDS,
        lambda: count_registrations(api),
    )
