"""Brokers that register a part of their topics: a new topic alone, or their list in parts. No other topic loses its route."""
import threading
import time

from peers import Api
from report import Section, lab, rmqwire

NEW = 10            # topics created on each broker, one after the other
LEAVES = 300        # seconds until a topic deleted on its broker has left: two rounds of 90 s and more
IDLE = 40           # seconds without a change, in which each broker registers several times


def lists(report, world, version):
    if not world.args.fingerpost:
        report.say("left out: the Java nameserver takes a part for the whole")
        return
    world.stop()
    s = Section(report, world, version, "lists", 3)
    server = world.new_server("lists", s.ports[2], settings={"deleteTopicWithBrokerRegistration": "true"})
    world.namesrv, watch = server.addr, None
    try:
        s.broker("a", 0, s.ports[0], {"forceRegister": "false"})
        s.broker("b", 0, s.ports[1], {"enableSplitRegistration": "true", "splitRegistrationSize": "3"})     # 5.x knows it
        for broker in s.servers.values():
            broker.wait_ready()
        report.eventually("both brokers register", lambda: s.ids("a") and s.ids("b"), 60, needed=True)
        for letter in "ab":
            create(s, letter, "gone")
        watch = Watch(s)
        report.eventually("each topic of both has its route", watch.complete, 60, lambda: watch.missing(), needed=True)
        watch.start()
        for number in range(NEW):
            for letter in "ab":
                create(s, letter, "new%d" % number)
            time.sleep(1)
        gone = s.topic("gone")
        watch.ignored.add(gone)
        for broker in s.servers.values():
            rmqwire.call(broker.addr, 215, {"topic": gone})
        deleted, last = time.monotonic(), 0
        while s.route(gone) and time.monotonic() - deleted < LEAVES:
            if time.monotonic() - last > 30:        # a new round may begin with a single topic
                create(s, "a", "late%d" % (time.monotonic() - deleted))
                last = time.monotonic()
            time.sleep(1)
        report.check("a topic that was deleted on its brokers leaves", not s.route(gone), s.route(gone),
                     "%.0f s" % (time.monotonic() - deleted))
        report.eventually("each created topic has its route", watch.complete, 30, lambda: watch.missing())
        watch.stop()
        report.check("meanwhile no other topic lost its route", not watch.lost, sorted(watch.lost.items())[:5],
                     "%d topics, %d looks at all" % (len(watch.topics()), watch.rounds))
        api = Api(server)
        unlisted = [t for t in watch.topics() for part in api.ask("/topics/" + t.replace("%", "%25"))["brokers"] if part.get("unlisted")]
        report.check("none is called unlisted", not unlisted, unlisted)
        time.sleep(15)      # the last topic's broker sends its whole list once more
        before = api.ask("/topics?limit=1")["revision"]
        time.sleep(IDLE)
        after = api.ask("/topics?limit=1")["revision"]
        report.check("idle brokers change nothing for %d s" % IDLE, before == after, "%s, then %s: %s" % (before, after, api.ask("/events?limit=2")))
    finally:
        if watch:
            watch.stop()
        s.close()
        server.stop()


def create(s, letter, word):
    rmqwire.call(s.servers[(letter, 0)].addr, 17, {
        "topic": s.topic(word), "defaultTopic": "TBW102", "readQueueNums": "4", "writeQueueNums": "4", "perm": "6",
        "topicFilterType": "SINGLE_TAG", "topicSysFlag": "0", "order": "false"})


class Watch(threading.Thread):
    """Looks at the routes of all topics that the brokers have, again and again."""

    def __init__(self, s):
        super().__init__(daemon=True)
        self.s, self.lost, self.ignored, self.seen = s, {}, set(), set()
        self.rounds, self.over = 0, threading.Event()

    def topics(self):
        return sorted({topic for _, topic in self.seen} - self.ignored)

    def owned(self):
        """Returns the pairs of a broker and one of its topics, from the brokers themselves."""
        return {(letter, topic) for (letter, _), broker in self.s.servers.items()
                for topic in rmqwire.loose_json(rmqwire.call(broker.addr, 21)["body"])["topicConfigTable"] if topic not in self.ignored}

    def missing(self):
        return sorted(x for x in self.owned() if x[0] not in self.s.brokers_of(x[1]))

    def complete(self):
        return not self.missing()

    def run(self):
        while not self.over.wait(0.1):
            for letter, topic in self.owned():
                there = letter in self.s.brokers_of(topic)
                if there:
                    self.seen.add((letter, topic))
                elif (letter, topic) in self.seen and topic not in self.ignored:
                    self.lost[(letter, topic)] = self.lost.get((letter, topic), 0) + 1
            self.rounds += 1

    def stop(self):
        self.over.set()
        if self.is_alive():
            self.join(10)
