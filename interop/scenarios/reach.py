"""What a Java producer and consumer experience with each topic is what this server says of it."""
import os
import re
import time
import urllib.error
import urllib.request

from report import PROMPT, SLAVE_COPIES, Section, lab, produced, received, setting, slave_has
from rest import TTL, Sidecar

CALM = int(os.environ.get("REACH_CALM", "180"))     # seconds after everything has come back


class Said:
    """What the server says over HTTP."""

    def __init__(self, server):
        self.at = Sidecar(server, "", None)
        self.root = self.at.base[:-len("/api/v1")]

    def text(self, path):
        try:
            with urllib.request.urlopen(self.root + path, timeout=20) as answer:
                return answer.read().decode()
        except urllib.error.HTTPError as refusal:
            return refusal.read().decode()

    def of(self, topic):
        """Returns (writable, readable) of a topic as REST and the text table have it."""
        status, found = self.at.ask("GET", "/topics/" + topic)
        rest = (found["writable"], found["readable"]) if status == 200 else (False, False)
        row = re.search(r"(?m)^%s .*$" % re.escape(topic), self.text("/api/v1/topics?format=text&match=" + topic))
        words = row.group().split()[8] if row else ""
        table = ("write" in words, "read" in words)
        return rest if rest == table else "REST %s, text %s" % (rest, table)

    def counts(self):
        """Returns how many topics are not writable and not readable: overview, metrics."""
        reach = self.at.ask("GET", "/overview")[1]["reach"]
        scrape = self.text("/metrics")
        return ([reach["topics"] - reach["writable"], reach["topics"] - reach["readable"]],
                [int(re.search(r"(?m)^rocketmq_namesrv_%s_topics (\d+)" % word, scrape).group(1)) for word in ("unwritable", "unreadable")])


def experience(s, topic, serial):
    """Returns (whether all messages are taken, whether a new consumer gets any), with the output."""
    how = "ordered" if topic.startswith("ordered") else "produce"
    sent = s.probe.run(how, s.namesrv, topic, 8, "m%d" % serial, timeout=180)[1]
    got = s.probe.run("consume", s.namesrv, "reach%d_%s" % (serial, topic), topic, 1, 45 if s.route(topic) else 8, timeout=120)[1]
    return (produced(sent)[:2] == (8, 0), received(got)[0] > 0), sent[-300:] + got


def agree(s, said, name, serial, expected):
    """Checks each topic of expected, {topic: (writable, readable)}, and the counts."""
    for topic, want in expected.items():
        s.report.eventually("%s: the server says of %s %s" % (name, topic.split("_")[0], spoken(want)),
                            lambda: said.of(topic) == want, 20, lambda: said.of(topic))
        is_so, output = experience(s, topic, serial)
        s.report.check("%s: clients experience the same" % name, is_so == want, "%s: %s" % (is_so, output))
    want = [sum(not state[i] for state in expected.values()) for i in (0, 1)]
    s.report.eventually("%s: overview and metrics count %d not writable, %d not readable" % (name, *want),
                        lambda: said.counts() == (want, want), 10, said.counts)


def spoken(state):
    return " and ".join(word if able else "not " + word for able, word in zip(state, ("writable", "readable")))


def reach(report, world, version):
    if not world.args.fingerpost:
        report.say("left out: only Fingerpost says it")
        return
    s = Section(report, world, version, "reach", 4)
    elsewhere = world.new_server("elsewhere", s.ports[3] + 7)
    said, sidecar = Said(world.server), None
    exact = {"autoCreateTopicEnable": "false"}      # else a message to a lost topic creates it on another broker
    both, a, b, ordered, rest = topics = [s.topic(word) for word in ("both", "onlya", "onlyb", "ordered", "rest")]
    all_well = dict.fromkeys(topics, (True, True))
    try:
        with setting(s, "orderMessageEnable", "true") as on:
            report.need("orderMessageEnable can be switched on", on)
            s.broker("a", 0, s.ports[0], exact).wait_ready()
            s.broker("b", 0, s.ports[1], exact).wait_ready()
            s.broker("c", 0, s.ports[2], exact, namesrv=elsewhere.addr).wait_ready()
            report.eventually("two brokers register", lambda: s.ids("a") and s.ids("b"), 60, needed=True)
            s.admin("updateTopic", "-c", s.cluster, "-t", both)
            # With two queues each, the probe's four keys reach both brokers, whichever mqadmin lists first.
            s.admin("updateTopic", "-c", s.cluster, "-t", ordered, "-o", "true", "-r", "2", "-w", "2")
            s.admin("updateTopic", "-b", s.servers[("a", 0)].addr, "-t", a)
            s.admin("updateTopic", "-b", s.servers[("b", 0)].addr, "-t", b)
            report.eventually("with their topics", lambda: all(s.route(t) for t in topics[:4]), 30, needed=True)
            report.eventually("a third one registers elsewhere", lambda: lab.broker_ids(elsewhere.addr, s.cluster + "-c"), 60, needed=True)
            s.probe.admin("updateTopic", "-b", s.servers[("c", 0)].addr, "-t", rest, "-n", elsewhere.addr)
            sidecar = Sidecar(world.server, s.cluster + "-c", {
                "clusterName": s.cluster, "brokerAddr": s.servers[("c", 0)].addr, "heartbeatTimeoutMillis": TTL,
                "topicConfigTable": {rest: {"readQueueNums": 8, "writeQueueNums": 8, "perm": 6}}})
            report.need("and here over REST", sidecar.register()[0] == 201)
            sidecar.live()
            s.broker("a", 1, s.ports[3], exact).wait_ready()
            agree(s, said, "all is well", 1, all_well)
            report.eventually("the slave knows the topics", lambda: all(slave_has(s, ("a", 1), t) for t in (both, a, ordered)), SLAVE_COPIES)

            s.servers[("a", 0)].kill()
            s.admin("wipeWritePerm", "-b", s.cluster + "-b")
            report.eventually("the killed master is gone", lambda: "0" not in s.ids("a"), PROMPT)
            agree(s, said, "no master of a, writes to b stopped", 2, {
                both: (False, True), a: (False, True), b: (False, True), ordered: (False, True), rest: (True, True)})
            one = said.at.ask("GET", "/overview")[1]["incidents"]
            report.check("each cause is an incident", [(i["kind"], i["topics"]) for i in one] == [("no-master", 3), ("writes-stopped", 2)], one)

            s.admin("addWritePerm", "-b", s.cluster + "-b")
            sidecar.still()
            agree(s, said, "no master of a, the REST member left", 3, {
                both: (True, True), a: (False, True), b: (True, True), ordered: (False, True), rest: (False, False)})

            s.broker("a", 0, s.ports[0], exact).wait_ready()
            sidecar.register()
            sidecar.live()
            report.eventually("the master is back", lambda: "0" in s.ids("a"), 60)
            time.sleep(CALM)
            agree(s, said, "%d s after all are back" % CALM, 4, all_well)
            text = said.text("/healthz")
            report.check("nothing is left to do", text == "ok\n", text)
    finally:
        if sidecar:
            sidecar.still()
        s.close()
        elsewhere.stop()
