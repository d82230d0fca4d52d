"""A broker and clients that are configured with a domain only, and a node that stops meanwhile."""
import json
import re
import subprocess
import urllib.request

import goclient
from report import Section, lab, produced, received

import rmqwire

FOUND = 90          # seconds: a broker asks 10 s after its start at the earliest, and every minute


class Command:
    """The command line of the server under test."""

    def __init__(self, world):
        self.binary, self.folder = world.args.fingerpost, world.root

    def run(self, *words, timeout=120):
        """Returns (exit status, output)."""
        done = subprocess.run([self.binary] + [str(w) for w in words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, timeout=timeout, cwd=str(self.folder))
        return done.returncode, done.stdout


def rest_of(server):
    """Returns (URL, token file) of the API of a Fingerpost."""
    line = lab.wait_until(lambda: re.search(r'"serving".*?"http":"([^"]+)"', server.output.read_text(errors="replace")), 15)[0]
    return "http://" + line.group(1), server.folder / "data" / "admin-token"


def discovery(report, world, version):
    if not world.args.fingerpost:
        report.say("left out: only Fingerpost serves addresses")
        return
    s = Section(report, world, version, "discovery", 4)
    one, two = s.ports[1] + 7, s.ports[2] + 7
    lists = s.ports[3]
    a = world.new_server("first", one, settings={"peers": "127.0.0.1:%d" % two, "http.nsaddr.listen": "127.0.0.1:%d" % lists})
    b = world.new_server("second", two, settings={"peers": "127.0.0.1:%d" % one, "http.nsaddr.listen": "127.0.0.1:%d" % (lists + 1)})
    domain = "127.0.0.1:%d" % (lists + 1)       # of the node that stays
    told = ["-Drocketmq.namesrv.domain=" + domain]
    url = "http://%s/rocketmq/nsaddr" % domain
    topic, traffic = s.topic("dom"), None
    s.probe = lab.Probe(version, told)
    try:
        s.broker("d", 0, s.ports[0], {"namesrvAddr": None, "fetchNamesrvAddrByAddressServer": "true"}, told).wait_ready()
        name = s.cluster + "-d"
        for server in (a, b):
            report.eventually("the broker finds %s by the domain" % server.label, lambda: lab.broker_ids(server.addr, name), FOUND,
                              needed=True)
        s.probe.admin("updateTopic", "-c", s.cluster, "-t", topic, "-n", a.addr)
        s.probe.close()     # mqadmin leaves -n in a system property, which clients prefer to the domain
        s.probe = lab.Probe(version, told)
        report.eventually("a topic has a route at both",
                          lambda: lab.topic_route(a.addr, topic) and lab.topic_route(b.addr, topic), 30, needed=True)
        text = s.probe.run("produce", url, topic, 16, "j")[1]
        report.check("a Java producer that knows the domain only sends", produced(text)[:2] == (16, 0), text)
        text = goclient.run(s, "produce", url, topic, 16, "g")
        report.check("a Go producer that knows the domain only sends", produced(text)[:2] == (16, 0), text)
        text = s.probe.run("consume", url, "jd_" + s.cluster, topic, 32, 60)[1]
        report.check("a Java consumer that knows the domain only gets all of it", received(text)[0] == 32, text)
        text = goclient.run(s, "consume", url, "gd_" + s.cluster, topic, 32, 60)
        report.check("and so does a Go consumer", received(text)[0] == 32, text)
        traffic = goclient.Traffic(s, s.probe, topic, "dd_" + s.cluster, 90, url)
        # A Java client fails if it starts while a listed name server is down.
        report.eventually("both clients have started", lambda: started(s.servers[("d", 0)].addr, "dd_" + s.cluster), 60, needed=True)
        report.eventually("clients are connected to either node", lambda: clients(a) + clients(b), 30)
        report.check("a node stops cleanly under them", a.stop())
        report.check("the broker is known at the one that stays", lab.broker_ids(b.addr, name))
        traffic.finish(report)
    finally:
        if traffic:
            traffic.close()
        s.close()
        a.stop()
        b.stop()


def started(broker: str, group: str) -> bool:
    """Reports whether the Java producer and the Go consumer are connected to a broker."""
    producers = rmqwire.call(broker, 204, {"producerGroup": "probe_producer"})
    consumers = rmqwire.call(broker, 203, {"consumerGroup": "go" + group})
    return producers["code"] == 0 and consumers["code"] == 0


def clients(server):
    """Returns the number of clients connected to a Fingerpost."""
    base, token = rest_of(server)
    request = urllib.request.Request(base + "/api/v1/connections?limit=1000", headers={"Authorization": "Bearer " + token.read_text().strip()})
    with urllib.request.urlopen(request, timeout=10) as answer:
        return sum(item["kind"] == "client" for item in json.load(answer)["items"])


def cli(report, world, version):
    """The command line shows the same brokers for the Java nameserver and for Fingerpost."""
    if not world.args.fingerpost:
        report.say("left out: the command line is Fingerpost's")
        return
    s = Section(report, world, version, "cli", 3)
    java = world.new_server("java", s.ports[1] + 7, java=version)
    command, topic = Command(world), s.topic("cli")
    base, token = rest_of(world.server)
    try:
        s.broker("c", 0, s.ports[0], namesrv="%s;%s" % (world.namesrv, java.addr)).wait_ready()
        name = s.cluster + "-c"
        for addr in (world.namesrv, java.addr):
            report.eventually("the broker registers", lambda: lab.broker_ids(addr, name), 60, needed=True)
        for addr in (world.namesrv, java.addr):
            s.probe.admin("updateTopic", "-c", s.cluster, "-t", topic, "-n", addr)
            s.probe.admin("updateKvConfig", "-s", "ORDER_TOPIC_CONFIG", "-k", topic, "-v", name + ":4", "-n", addr)
        report.eventually("a topic has a route at both",
                          lambda: lab.topic_route(java.addr, topic) and lab.topic_route(world.namesrv, topic), 30, needed=True)
        status, text = command.run("route", topic, "--server", base, "--token-file", token)
        report.check("and route the broker over HTTP", status == 0 and name in text, text)
        status, text = command.run("diff", java.addr, world.namesrv)
        report.check("diff finds no difference", status == 0, text)
        s.probe.admin("deleteKvConfig", "-s", "ORDER_TOPIC_CONFIG", "-k", topic, "-n", java.addr)
        status, text = command.run("diff", java.addr, world.namesrv)
        report.check("and then the one that is made", status == 3 and topic in text, text)
    finally:
        s.close()
        java.stop()
