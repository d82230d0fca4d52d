"""Keeps routes in memory, by the rules of api/follow.go."""

from __future__ import annotations

import logging
import os
import threading
import time
from collections.abc import Callable, Iterator
from urllib.parse import urlencode

from ._errors import FingerpostError, combine
from ._http import NODE_TIMEOUT, Json, Node, Response, beginning_with, is_timeout
from ._waiting import wait_in_steps

log = logging.getLogger("fingerpost")

# Times are in seconds.
WAIT = 5  # of a long poll, and the longest delay while no node responds
MIN_BACKOFF = 1
MIN_POLL_INTERVAL = 0.1  # nodes behind a balancer that disagree respond to every long poll at once
FROZEN_PERIOD = 30  # after a timeout, a node is not searched for missing topics, which would delay the others
REGISTRATION_PERIOD = 60  # the longest time between two registrations of a RocketMQ broker

MAX_SENDERS = 16  # each restart of a node adds one
MAX_POLL_TOPICS = 200
MAX_QUERY_BYTES = 6000  # nginx and Apache httpd accept a request line of 8 kB


def is_route(body: object) -> bool:
    return isinstance(body, dict) and isinstance(body.get("queueDatas"), list)


def is_route_list(body: Json) -> bool:
    items = body.get("items")
    if not isinstance(items, list) or "notFound" not in body:
        return False
    return all(isinstance(item, dict) and "topic" in item and is_route(item.get("route")) for item in items)


class Topic:
    """What is known about the route of one topic."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.result: Json | FingerpostError = FingerpostError(f"closed before the route of {name} was known")
        self.begun = threading.Event()  # set when the first lookup has ended
        self.changed_at = 0.0
        self.asked_singly_at = 0.0
        self.news: list[tuple[Json | None, FingerpostError | None]] = []  # what notify has yet to get
        self.answered = False  # whether a node has sent the route, or has said that there is none
        self._outage: FingerpostError | None = None  # as last reported
        self._senders: list[str | None] = []  # the epochs of the processes that had the route when they last responded
        self._lacking_since: dict[str | None, float] = {}  # by epoch

    @property
    def route(self) -> Json | None:
        return self.result if isinstance(self.result, dict) else None

    def found(self, route: Json, epoch: str | None) -> None:
        if epoch not in self._senders:
            self._senders = [*self._senders, epoch][-MAX_SENDERS:]
        self._lacking_since.clear()
        self._publish(route)

    def missing(self, epochs: list[str | None]) -> None:
        """Records that all processes that have responded lack the topic."""
        is_gone = self.route is None or any(self._proves_gone(epoch) for epoch in epochs)
        self.forget_senders(epochs)
        self._publish(None if is_gone else self.route)

    def forget_senders(self, epochs: list[str | None]) -> None:
        """Keeps processes that have lost the route from outweighing, time and again, one that still has it."""
        self._senders = [epoch for epoch in self._senders if epoch not in epochs]

    def failed(self, error: FingerpostError) -> None:
        if not self.answered:
            self.result = error
            self.begun.set()
        if self._outage is None or self._outage.temporary != error.temporary:
            self._outage = error
            self.news.append((self.route, error))

    def _proves_gone(self, epoch: str | None) -> bool:
        """A process is believed if it has had the route itself, or brokers have had time to register with it."""
        now = time.monotonic()
        return epoch in self._senders or now - self._lacking_since.setdefault(epoch, now) >= REGISTRATION_PERIOD

    def _publish(self, route: Json | None) -> None:
        if self.answered and self._outage is None and route == self.route:
            return
        error = None
        if route is None:
            message = f"topic-not-found: No registered broker has topic {self.name}."
            self.result = error = FingerpostError(message, code="topic-not-found", status=404, temporary=False)
        else:
            self.result = route
        self.answered = True
        self._outage = None
        self.changed_at = time.monotonic()
        self.begun.set()
        self.news.append((route, error))


class Poll:
    """One long poll for several topics."""

    def __init__(
        self,
        nodes: list[Node],
        topics: list[Topic],
        query: Json,
        closed: threading.Event,
        notify: Callable[[str, Json | None, FingerpostError | None], None],
    ) -> None:
        self._nodes = nodes  # the first one gets the long poll
        self._topics = topics
        self._query = query
        self._closed = closed
        self._notify = notify
        self._pages: dict[tuple[Node, str], Response] = {}  # the last response to each query
        self._frozen_until: dict[Node, float] = {}

    def run(self) -> None:
        backoff = 0
        while not self._closed.is_set():
            began = time.monotonic()
            failures = self._look_up(self._topics, self._nodes, wait=not backoff)
            if failures:
                self._look_up_singly(failures)
                self._report_news()
                backoff = min(max(MIN_BACKOFF, 2 * backoff), WAIT)
                self._closed.wait(backoff)
                continue
            backoff = 0
            has_news = any(topic.changed_at >= began for topic in self._topics)
            interval = MIN_POLL_INTERVAL if has_news else MIN_BACKOFF  # in case a proxy responds without waiting
            self._closed.wait(began + interval - time.monotonic())

    def _report_news(self) -> None:
        """Holds news back until each topic has a result, or a call of get in notify would wait for its own thread."""
        if not all(topic.begun.is_set() for topic in self._topics):
            return
        for topic in self._topics:
            while topic.news:
                self._notify(topic.name, *topic.news.pop(0))

    def _look_up_singly(self, failures: dict[Node, FingerpostError]) -> None:
        """A node that is behind refuses a whole request for one topic that it lacks, but may have the others."""
        error = combine(list(failures.values()))
        behind = list(failures) if len(self._topics) > 1 else []
        deadline = time.monotonic() + NODE_TIMEOUT  # then the other nodes get their turn again
        for topic in sorted(self._topics, key=lambda topic: topic.asked_singly_at):
            behind = [node for node in behind if failures[node].code == "name-server-not-ready"]
            if behind and time.monotonic() > deadline:
                if not topic.answered:
                    topic.failed(error)
                continue
            topic.asked_singly_at = time.monotonic()
            new_failures = self._look_up([topic], behind, wait=False) if behind else failures
            if new_failures:
                failures = {**failures, **new_failures}
                topic.failed(error)

    def _look_up(self, topics: list[Topic], nodes: list[Node], *, wait: bool) -> dict[Node, FingerpostError]:
        """Asks one node after the other until each topic has a route. Returns the errors if no node responds.

        One node's word that a topic is missing is not enough, because a node without peers is ready while empty.
        """
        pending = {topic.name: topic for topic in topics}
        failures = {}
        route_counts = {}
        epochs: list[str | None] = []
        for node in nodes:
            if self._closed.is_set():
                return {}
            only_searches = epochs and all(topic.answered and topic.route is None for topic in pending.values())
            if only_searches and time.monotonic() < self._frozen_until.get(node, 0):
                continue
            try:
                routes, epoch = self._ask(node, topics, wait=wait and node is nodes[0])
            except FingerpostError as error:
                log.debug("%s", error)
                failures[node] = error
                if is_timeout(error):
                    self._frozen_until[node] = time.monotonic() + FROZEN_PERIOD
                continue
            self._frozen_until.pop(node, None)
            route_counts[node] = len(routes)
            for name, route in routes.items():
                if name in pending:
                    pending[name].forget_senders(epochs)
                    pending.pop(name).found(route, epoch)
            epochs.append(epoch)
            if not pending:
                break
            self._report_news()  # the next node may be frozen
        if not route_counts:
            return failures
        for topic in pending.values():
            topic.missing(epochs)
        self._report_news()
        self._nodes = beginning_with(max(route_counts, key=lambda node: route_counts[node]), self._nodes)
        return {}

    def _ask(self, node: Node, topics: list[Topic], *, wait: bool) -> tuple[dict[str, Json], str | None]:
        """Returns a node's routes by topic, and its epoch. Only the request for the first page waits."""
        query = {**self._query, "topic": [topic.name for topic in topics]}
        routes: dict[str, Json] = {}
        for _ in topics:  # there cannot be more pages than topics
            key = (node, urlencode(query, doseq=True))
            cached = self._pages.get(key)
            waits = wait and cached is not None and "after" not in query
            page = self._pages[key] = node.request(
                "GET",
                "routes",
                query={**query, "wait": f"{WAIT}s"} if waits else query,
                timeout=NODE_TIMEOUT + (WAIT if waits else 0),
                expect=is_route_list,
                cached=cached,
            )
            routes.update((item["topic"], item["route"]) for item in page.body["items"])
            if not page.body.get("next"):
                return routes, page.epoch
            if page.body["next"] == query.get("after"):
                raise FingerpostError(f"{node.url}: the same page of routes was sent twice")
            query["after"] = page.body["next"]
        self._pages.clear()
        raise FingerpostError(f"{node.url}: the routes have more pages than topics")


def batches(topics: list[Topic]) -> Iterator[list[Topic]]:
    """Splits topics into groups that fit into a URL."""
    batch: list[Topic] = []
    size = 0
    for topic in topics:
        length = len("&" + urlencode({"topic": topic.name}))
        is_full = len(batch) == MAX_POLL_TOPICS or size + length > MAX_QUERY_BYTES
        if batch and is_full:
            yield batch
            batch, size = [], 0
        batch.append(topic)
        size += length
    if batch:
        yield batch


class Routes:
    """The routes that Nodes.follow keeps current. Only that method creates an instance."""

    def __init__(
        self,
        nodes: list[Node],
        topics: list[str],
        query: Json,
        notify: Callable[[str, Json | None, FingerpostError | None], object] | None,
    ) -> None:
        if not all(isinstance(name, str) and name for name in topics):
            raise ValueError("the name of a topic must be a string that is not empty")
        self._notify = notify
        self._process_id = os.getpid()
        self._notifying = threading.Lock()
        self._logged: FingerpostError | None = None
        self._closed = threading.Event()
        self._topics = {name: Topic(name) for name in topics}
        for batch in batches(list(self._topics.values())):
            poll = Poll(nodes, batch, query, self._closed, self._report)
            threading.Thread(target=poll.run, name="fingerpost-follow", daemon=True).start()

    def get(self, topic: str, timeout: float | None = None) -> Json:
        """Returns a route, which must not be modified. It waits only for the first lookup, up to timeout seconds.

        While no node responds, it returns the last route. Its error has the code "topic-not-found", or says why no
        node has responded yet. Brokers may not have reached a node that has just started, so a route stays for a
        minute unless a process that sent it says that it is gone.
        """
        if os.getpid() != self._process_id:
            raise RuntimeError("a forked process has no threads that follow these routes: call follow after the fork")
        if topic not in self._topics:
            raise ValueError(f"the topic {topic!r} is not followed")
        if not wait_in_steps(self._topics[topic].begun.wait, timeout):
            raise FingerpostError(f"the route of {topic} is not known after {timeout} s")
        result = self._topics[topic].result
        if isinstance(result, FingerpostError):
            raise combine([result])  # a copy, because an exception's traceback grows each time that it is raised
        return result

    def close(self) -> None:
        """Stops following. It waits neither for open long polls nor for a running call of notify."""
        if os.getpid() != self._process_id:
            return
        self._closed.set()
        for topic in self._topics.values():
            topic.begun.set()

    def __enter__(self) -> Routes:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _report(self, topic: str, route: Json | None, error: FingerpostError | None) -> None:
        with self._notifying:
            if self._closed.is_set():
                return
            is_outage = error is not None and error.code != "topic-not-found"
            if is_outage and error is not self._logged:  # the topics of a poll share the error
                self._logged = error
                log.warning("cannot look up routes: %s", error)
            try:
                if self._notify:
                    self._notify(topic, route, error)
            except BaseException:  # sys.exit would end only this thread, and silently
                log.exception("notify has failed for the topic %s", topic)
