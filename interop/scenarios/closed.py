"""Nodes with restricted access: TLS in both modes, and address lists. Fingerpost only."""
import pathlib
import re
import subprocess

from peers import Api
from report import Report, Section, lab, produced, received

import rmqwire

LABCERTS = pathlib.Path(__file__).resolve().parents[2] / "internal/testing/testcert/labcerts"
NO_PERMISSION = 16
GET_MAX_OFFSET = 30
PROBING = {"brokerProbe.timeout": "10s"}
ENFORCING = {"tls.server.mode": "enforcing"}
BROKER_ACL = {
    "authenticationEnabled": "true",
    "authenticationMetadataProvider": "org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider",
}


def ours(report, world):
    """Reports whether the server under test can be started with other settings."""
    if world.args.fingerpost:
        return True
    report.say("left out: only Fingerpost, started here, has these settings")
    return False


def refuses(addr, code, ext=None):
    """Returns the result of a request without TLS: a code, or that the connection was closed."""
    try:
        return rmqwire.call(addr, code, ext)["code"]
    except (OSError, rmqwire.BadFrame):
        return "closed"


def expect_probe(report: Report, label: str, server: lab.Server, broker: str, state: str, code: str = "") -> None:
    """Checks the result of a node's probes of a master."""
    api = Api(server)

    def result() -> tuple[str, str]:
        probe = api.ask("/brokers/%s/members/0" % broker).get("probe", {})
        return probe.get("state", ""), probe.get("code", "")

    report.eventually(label, lambda: result() == (state, code), 45, result)


def expect_self_signed(report: Report, topic: str, default: str, enforcing: str) -> None:
    """Checks that clients with nothing but useTLS get a route from two nodes without a certificate."""
    for version in ("4.9.7", "5.5.0"):
        client = lab.Probe(version, ["-Dtls.enable=true"])  # the default of useTLS
        try:
            for label, addr in (("has no TLS settings", default), ("only enforces TLS", enforcing)):
                ok, text = client.run("queues", addr, topic)
                report.check("a %s client with TLS gets a route from a node that %s" % (version, label), ok and topic in text, text)
        finally:
            client.close()
    report.check("a node that only enforces TLS refuses a plain request", refuses(enforcing, 106) == "closed")


def tls(report, world, version):
    """One broker, one client and one admin tool with tls.enable, on a node that enforces it and on one that permits it."""
    if not ours(report, world):
        return
    pems = world.root / "pems"
    pems.mkdir()
    subprocess.run(["go", "run", ".", str(pems.resolve())], cwd=LABCERTS, check=True, timeout=600)
    pair = {"tls.server.certPath": pems / "server.pem", "tls.server.keyPath": pems / "server.key"}
    known = {"tls.server.trustCertPath": pems / "ca.pem", "tls.server.authClient": "true", "tls.server.need.client.auth": "require"}
    nodes = []
    s = None

    def node(word, settings):
        port = lab.free_ports(1, world.port_base + 50 + 10 * len(nodes))[0]
        nodes.append(world.new_server(word, port, settings=dict({
            "listenPort": port, "bindAddress": lab.LOOPBACK, "kvConfigPath": "kvConfig.json"}, **PROBING, **settings)))
        return nodes[-1].addr

    def secure(name):
        """Returns the TLS options of a Java program: its certificate and the authority that it trusts."""
        return ["-Dtls.enable=true", "-Dtls.test.mode.enable=false", "-Dtls.client.authServer=true",
                "-Dtls.client.trustCertPath=%s" % (pems / "ca.pem"), "-Dtls.client.certPath=%s" % (pems / (name + ".pem")),
                "-Dtls.client.keyPath=%s" % (pems / (name + ".key")), "-Dtls.server.mode=permissive",
                "-Dtls.server.certPath=%s" % (pems / (name + ".pem")), "-Dtls.server.keyPath=%s" % (pems / (name + ".key"))]

    probe = lab.Probe(version, secure("client"))
    stranger = lab.Probe(version, ["-Dtls.enable=true", "-Dtls.test.mode.enable=true"])
    try:
        enforcing, permissive = node("enforcing", {**ENFORCING, **pair, **known}), node("permissive", pair)
        s = Section(report, world, version, "tls", 1)
        s.broker("a", 0, s.ports[0], jvm=secure("broker"), namesrv="%s;%s" % (enforcing, permissive)).wait_ready()
        name = s.cluster + "-a"
        report.eventually("a broker with TLS registers at the node that permits it", lambda: lab.broker_ids(permissive, name), 45,
                          needed=True)
        for word, addr in (("enforces", enforcing), ("permits", permissive)):
            # A broker that misses one node at its start registers there only in the next round.
            report.eventually("mqadmin with TLS sees the broker at the node that %s it" % word,
                              lambda addr=addr: s.cluster in probe.admin("clusterList", "-n", addr)[1], 45)
        report.check("a plain request is refused by the node that enforces TLS", refuses(enforcing, 106) == "closed")
        report.check("and answered by the other", refuses(permissive, 106) == 0)
        text = stranger.admin("clusterList", "-n", enforcing)[1]
        report.check("TLS without a certificate is refused where clients have to show one", s.cluster not in text, text)
        topic = s.topic("tls")
        probe.admin("updateTopic", "-c", s.cluster, "-t", topic, "-n", permissive)
        report.eventually("a topic gets its route", lambda: lab.topic_route(permissive, topic), 15, needed=True)
        for word, addr in (("enforces", enforcing), ("permits", permissive)):
            text = probe.run("produce", addr, topic, 12, word)[1]
            report.check("a producer with TLS sends through the node that %s it" % word, produced(text)[:2] == (12, 0), text)
        text = probe.run("consume", enforcing, "tls_" + s.cluster, topic, 24, 60)[1]
        report.check("a consumer with TLS gets all 24", received(text)[0] == 24, text)
        text = s.probe.run("produce", permissive, topic, 4, "plain")[1]
        report.check("a client without TLS sends through the node that permits it", produced(text)[:2] == (4, 0), text)
        s.servers[("a", 0)].stop()
        report.eventually("the stopped broker is gone", lambda: not lab.broker_ids(permissive, name), 30)

        disabled, strict = node("disabled", {"tls.server.mode": "disabled"}), s.cluster + "-b"
        # Unless told otherwise, a broker that enforces TLS also registers with TLS.
        enforced = dict(known, **{"tls.server.mode": "enforcing", "tls.enable": "false", "tls.test.mode.enable": "false",
                                  "tls.server.certPath": pems / "broker.pem", "tls.server.keyPath": pems / "broker.key"})
        s.broker("b", 0, s.ports[0], jvm=["-D%s=%s" % item for item in enforced.items()],
                 namesrv="%s;%s" % (permissive, disabled)).wait_ready()
        expect_probe(report, "a broker that requires client certificates responds to the probes of a node with one",
                     nodes[1], strict, "responding")
        expect_probe(report, "a node without one says that its probes are rejected", nodes[2], strict, "unreachable", "rejected")
        report.check("and keeps the broker in its routes", lab.topic_route(disabled, strict))
        s.servers[("b", 0)].stop()

        self_signed = node("default", {}), node("only-enforcing", ENFORCING)
        s.broker("c", 0, s.ports[0], jvm=["-Dtls.enable=true"], namesrv=";".join(self_signed)).wait_ready()
        own_topic = s.cluster + "-c"
        report.eventually("a broker with TLS registers at both nodes without a certificate",
                          lambda: all(stranger.run("queues", addr, own_topic)[0] for addr in self_signed), 60)
        expect_self_signed(report, own_topic, *self_signed)
    finally:
        probe.close()
        stranger.close()
        if s:
            s.close()
        for server in nodes:
            server.stop()


def perms(addr: str, topic: str) -> set[int]:
    """Returns the permissions in the route of a topic."""
    return {queues["perm"] for queues in lab.topic_route(addr, topic)["queueDatas"]}


def acl(report, world, version):
    """An address list for admins: brokers and clients still work, mqadmin from elsewhere is refused."""
    if not ours(report, world):
        return
    port = lab.free_ports(1, world.port_base + 50)[0]
    server, s = world.new_server("protected", port, settings={
        "listenPort": port, "bindAddress": lab.LOOPBACK, "kvConfigPath": "kvConfig.json",
        "remoting.access.brokerAddresses": lab.LOOPBACK, "remoting.access.adminAddresses": "192.0.2.1", **PROBING}), None
    try:
        s = Section(report, world, version, "acl", 1)
        addr, name = server.addr, s.cluster + "-a"
        s.broker("a", 0, s.ports[0], {}, namesrv=addr).wait_ready()
        report.eventually("a listed broker registers", lambda: lab.broker_ids(addr, name), 45, needed=True)
        topic = s.topic("acl")
        s.probe.admin("updateTopic", "-c", s.cluster, "-t", topic, "-n", addr)
        report.eventually("its new topic gets a route", lambda: lab.topic_route(addr, topic), 30, needed=True)
        text = s.probe.run("produce", addr, topic, 8, "x")[1]
        report.check("a client finds the route and sends", produced(text)[:2] == (8, 0), text)
        for label, words in (("wipeWritePerm", ("wipeWritePerm", "-b", name)), ("topicList", ("topicList",)),
                             ("getNamesrvConfig", ("getNamesrvConfig",)), ("updateKvConfig", ("updateKvConfig", "-s", "ns", "-k", "k", "-v", "v"))):
            text = s.probe.admin(*words, "-n", addr)[1]
            report.check("mqadmin %s from elsewhere is refused" % label, re.search(r"\b16\b", text), text)
        report.check("nothing was wiped", perms(addr, topic) == {6}, perms(addr, topic))
        for code in (216, 319):
            report.check("request %d from elsewhere is refused" % code, refuses(addr, code, {"topic": topic}) == NO_PERMISSION)
        report.check("the topic is still there", lab.topic_route(addr, topic))
        s.servers[("a", 0)].stop()
        report.eventually("the broker unregisters", lambda: not lab.broker_ids(addr, name), 30)

        guarded = s.cluster + "-b"
        broker = s.broker("b", 0, s.ports[0], BROKER_ACL, namesrv=addr)
        broker.wait_ready()
        expect_probe(report, "a broker with ACL responds to probes", server, guarded, "responding")
        code = refuses(broker.addr, GET_MAX_OFFSET, {"topic": "TBW102", "queueId": 0})
        report.check("although it denies them", code == NO_PERMISSION, code)
    finally:
        if s:
            s.close()
        server.stop()
