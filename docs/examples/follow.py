"""Prints the route of a topic, and again whenever it changes. See README.md."""

from __future__ import annotations

import contextlib
import itertools
import json
import os
import sys
import time
from collections.abc import Iterator
from http.client import HTTPException, HTTPResponse
from urllib.error import HTTPError
from urllib.parse import quote
from urllib.request import Request, urlopen

SERVERS = (os.environ.get("NAMESERVERS") or "http://127.0.0.1:8876").split()
TOKEN = os.environ.get("TOKEN")
IDLE_SECONDS = 45  # the server sends a bookmark every 15 s
MAX_DELAY_SECONDS = 15


def get(url: str) -> HTTPResponse:
    headers = {"Authorization": f"Bearer {TOKEN}"} if TOKEN else {}
    response: HTTPResponse = urlopen(Request(url, headers=headers), timeout=IDLE_SECONDS)
    return response


def look_up(server: str, topic: str) -> object:
    """Returns the route of a topic, or None if no broker has it."""
    try:
        with get(f"{server}/api/v1/topics/{quote(topic, safe='')}/route") as response:
            return json.load(response)
    except HTTPError as error:
        if error.code == 404:
            return None
        raise


def routes(server: str, topic: str) -> Iterator[object]:
    """Yields the route whenever it may have changed, until the stream ends."""
    with get(f"{server}/api/v1/watch?format=ndjson&topic={quote(topic, safe='')}") as stream:
        # The first line arrives as soon as the watch is in place, so no change is missed.
        for _line in stream:
            yield look_up(server, topic)


def follow(topic: str) -> None:
    """Prints each new route. After a failure it continues with the next server."""
    printed, delay = "", 1
    for server in itertools.cycle(SERVERS):
        reason = "the stream ended"
        try:
            for route in routes(server, topic):
                delay = 1
                line = json.dumps(route)
                if line != printed:
                    print(line, flush=True)
                    printed = line
        except BrokenPipeError:  # the reader of the output has exited
            return
        except HTTPError as error:
            if error.code < 500 and error.code not in (408, 429):
                sys.exit(f"{server}: {error.read().decode()}")
            reason = str(error)
        except (OSError, HTTPException, json.JSONDecodeError) as error:
            reason = str(error)
        print(f"{server}: {reason}; reconnecting in {delay} s", file=sys.stderr)
        time.sleep(delay)
        delay = min(2 * delay, MAX_DELAY_SECONDS)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit("usage: python3 follow.py TOPIC")
    with contextlib.suppress(KeyboardInterrupt):
        follow(sys.argv[1])
