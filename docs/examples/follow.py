"""Prints the route of a topic, and again whenever it changes. See README.md."""

from __future__ import annotations

import contextlib
import itertools
import json
import os
import sys
import time
from collections.abc import Iterator
from http.client import HTTPException
from pathlib import Path
from urllib.error import HTTPError
from urllib.parse import quote
from urllib.request import Request, urlopen

SERVERS = (os.environ.get("NAMESERVERS") or "http://127.0.0.1:8876").split()
TOKEN = os.environ.get("TOKEN")
TOKEN_FILE = None if TOKEN else os.environ.get("TOKEN_FILE")
WAIT_SECONDS = 5  # of a long poll
TIMEOUT_SECONDS = 5  # in addition
REGISTRATION_SECONDS = 60  # the longest time between two registrations of a broker


def authorization() -> dict[str, str]:
    token = Path(TOKEN_FILE).read_text().strip() if TOKEN_FILE else TOKEN
    return {"Authorization": f"Bearer {token}"} if token else {}


def check_refusal(server: str, error: HTTPError) -> None:
    """Returns for topic-not-found, exits if a retry cannot help, and otherwise raises the error."""
    body = error.read().decode(errors="replace")
    if '"urn:problem:topic-not-found"' in body:
        return
    from_name_server = '"urn:problem:' in body
    temporary = error.code >= 500 or error.code in (408, 429) or (error.code == 401 and TOKEN_FILE)
    if from_name_server and not temporary:
        sys.exit(f"{server}: {body}")
    raise error


def routes(server: str, topic: str) -> Iterator[tuple[str | None, object]]:
    """Yields the epoch of the server's process with the route of each response. Ends with None for no route."""
    url, etag = f"{server}/api/v1/topics/{quote(topic, safe='')}/route", ""
    while True:
        request, timeout = Request(url, headers=authorization()), TIMEOUT_SECONDS
        if etag:
            request.full_url += f"?wait={WAIT_SECONDS}s"
            request.add_header("If-None-Match", etag)
            timeout += WAIT_SECONDS
        try:
            with urlopen(request, timeout=timeout) as response:
                route, etag = json.load(response), response.headers["ETag"]
            if not (etag and isinstance(route, dict) and "queueDatas" in route):
                raise ValueError("the response is not a route")
            yield response.headers["Namesrv-Epoch"], route
        except HTTPError as error:
            if not (etag and error.code == 304):
                check_refusal(server, error)
                yield error.headers["Namesrv-Epoch"], None
                return
            yield error.headers["Namesrv-Epoch"], route
        time.sleep(0.1)  # nodes behind a balancer that disagree answer every long poll at once


def follow(topic: str) -> Iterator[object]:
    """Yields routes from one server after the other, and None if none of those that answer has the topic."""
    tried, not_found = 0, False  # since the last route
    # By epoch, from when a process is believed if it lacks the route. Brokers may not have reached a new one yet.
    believed_from: dict[str | None, float] = {}
    for server in itertools.cycle(SERVERS):
        try:
            for epoch, route in routes(server, topic):
                now = time.monotonic()
                if route is not None:
                    tried, not_found, believed_from = 0, False, {epoch: now}
                    yield route
                elif not believed_from or believed_from.setdefault(epoch, now + REGISTRATION_SECONDS) <= now:
                    not_found = True
        except (OSError, HTTPException, ValueError) as error:
            print(f"{server}: {error}", file=sys.stderr)
        tried += 1
        if tried == len(SERVERS):
            if not_found:
                believed_from = {}
                yield None
            tried, not_found = 0, False
            time.sleep(1)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit("usage: python3 follow.py TOPIC")
    with contextlib.suppress(KeyboardInterrupt, BrokenPipeError):
        for line, _repeats in itertools.groupby(map(json.dumps, follow(sys.argv[1]))):
            print(line, flush=True)
