"""Reads commands and settings from the manual, so that a scenario runs what an operator would copy."""

from __future__ import annotations

import pathlib
import re
import textwrap

PROJECT = pathlib.Path(__file__).resolve().parents[2]
BLOCK = re.compile(r"(?ms)^ *```\w*\n(.*?)^ *```$")


def block(page: str, part: str) -> str:
    """Returns the only code block of a page that contains part."""
    return only(page, part, [textwrap.dedent(text) for text in BLOCK.findall(read(page))])


def inline(page: str, pattern: str) -> str:
    """Returns the only inline code of a page that matches a regular expression."""
    return only(page, "", re.findall(f"`({pattern})`", read(page)))


def read(page: str) -> str:
    return (PROJECT / "docs" / f"{page}.md").read_text(encoding="utf-8")


def only(page: str, part: str, texts: list[str]) -> str:
    found = {text for text in texts if part in text}
    if len(found) != 1:
        raise LookupError(f"{page}.md has {len(found)} matches for {part!r} instead of one: {found}")
    return found.pop()
