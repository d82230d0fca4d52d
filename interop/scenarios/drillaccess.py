"""Scenes of the drill in which the console cannot read a broker or a name server, or reads the wrong ones."""

from __future__ import annotations

import json

from console import EXACT, Console
from consolelab import SETTLES, SLOWLY
from drillgroups import BACKLOG
from drilllab import RUNTIME_INFO, STEADY, DrillCluster, Load
from drillsight import Cause, Sight, Verdict, at_broker
from report import lab, rmqwire

# isort: split
from relay import CLIENT, Origin  # report has put the lab on the path

NOTICES = 20  # seconds until the console knows that a name server stopped or is back


def slow_runtime_info(direct: DrillCluster) -> None:
    """A second console reaches a broker through a relay, where request 28 times out."""
    withheld: set[int] = set()  # request codes

    def withhold(origin: Origin, frame: bytes) -> bytes:
        return b"" if origin.side == CLIENT and rmqwire.decode(frame)["code"] in withheld else frame

    idle = Load(direct, "relayed", STEADY)
    idle.abandon(BACKLOG)
    namesrv = direct.with_detour(direct.of_steady.addr, direct.relay(direct.master(STEADY).addr, edit=withhold))
    with idle, direct.new_console("relayed", direct.console.binary, namesrv) as console:
        c = direct.with_console(console)
        # While all other scenes run, request 28 can time out without help.
        c.expect("the broker is read through a relay", lambda: c.broker(STEADY), lambda b: "diskUsed" in b, SLOWLY)

        withheld.add(RUNTIME_INFO)
        c.expect("its disk and TPS are marked stale", lambda: c.broker(STEADY), lambda b: b.get("stale"))
        idle.send(BACKLOG)
        c.expect_group(idle.group, lag=c.mqadmin_lag(idle.group), stale=None)
        c.expect_metric("broker_up", 1, node_id=c.name(STEADY))

        withheld.clear()
        c.expect("they are fresh again", lambda: c.broker(STEADY), lambda b: not b.get("stale"))


def access_denied(c: DrillCluster) -> None:
    """A broker with ACL joins, and the console has no key."""
    name, setting = c.name("acl"), "console.keyFile"
    if c.is_five:
        provider = "org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider"
        settings = {"authenticationEnabled": "true", "authenticationMetadataProvider": provider}
    else:
        conf = c.root / f"{name}-0" / "home" / "conf"
        conf.mkdir(parents=True)
        (conf / "plain_acl.yml").write_text("accounts:\n- accessKey: somebody\n  secretKey: some-secret\n")
        settings = {"aclEnable": "true"}
    c.launch_broker("acl", 0, next(c.ports), settings)
    c.await_broker("acl")
    c.board.eventually("a broker denies access", at_broker(name, Cause.ACCESS_DENIED, names=setting))
    c.expect(
        "REST has the cause and the setting",
        lambda: c.broker("acl").get("issue", {}),
        lambda issue: issue.get("cause") == "denied" and issue.get("error") and issue.get("setting") == setting,
    )
    c.expect_output("status", "Access denied by " + name, setting)
    c.expect_output("groups", name, setting)
    c.expect_metric("console_access_denied", 1, node_id=name)
    c.expect("the log has the setting", c.console.server.output.read_text, lambda log: setting in log)
    c.master("acl").kill()


def second_environment(c: DrillCluster) -> None:
    """It has a Java name server, and a broker with the same name as one of ours."""
    port, name = next(c.ports), c.name(STEADY)
    namesrv = c.own(c.world.new_server("production", port, java=c.version))
    folder = c.root / "production-broker"
    broker = c.own(lab.start_broker(c.version, namesrv.addr, name, c.section.cluster, 0, next(c.ports), folder, EXACT))
    c.report.eventually("its broker registers", lambda: lab.broker_ids(namesrv.addr, name), SLOWLY, needed=True)
    delete_topic_of_both(c, namesrv.addr, broker.addr)
    with c.new_console("production-console", c.console.binary, namesrv.addr) as console:
        restart_namesrv(c.with_console(console), namesrv, port)
    broker.kill()


def delete_topic_of_both(c: DrillCluster, namesrv: str, broker: str) -> None:
    def look(ours: Console) -> Sight:
        topic = Load(c, f"shared{c.board.consoles.index(ours)}", STEADY).topic
        c.put_topic(broker, topic, 1, 1)
        c.report.eventually("both environments have a topic", lambda: lab.topic_route(namesrv, topic), SETTLES)
        with c.new_console(f"console-{topic}", ours.binary, f"{c.of_steady.addr};{namesrv}") as console:
            c.expect(
                "a console reads both",
                lambda: (
                    {server["state"] for server in console.ask("/overview")["nameServers"]},
                    console.ask("/topics"),
                ),
                lambda seen: seen[0] == {"reachable"} and topic in json.dumps(seen[1]),
            )
            result = console.command("topics", "delete", topic, "--brokers")
        c.report.check("and responds to the deletion", result["steps"] or result.get("findings"), result)
        asked = {step["addr"] for step in result["steps"] if step["result"] == "done"}
        environments = {c.of_steady.addr: c.master(STEADY).addr, namesrv: broker}
        cut_off = [addr for server, addr in environments.items() if addr not in asked and server in asked]
        return Sight(Verdict.WRONG if cut_off else Verdict.RIGHT, json.dumps(result))

    c.board.once("a topic is deleted through a console that lists two environments", look)


def restart_namesrv(c: DrillCluster, namesrv: lab.Server, port: int) -> None:
    def expect_state(want: str) -> None:
        c.expect(
            f"the only nameserver is {want}",
            lambda: c.console.ask("/overview")["nameServers"][0],
            lambda server: server["state"] == want,
            NOTICES,
        )
        status = c.output("status")
        c.report.check(
            "fingerpost status agrees", ("No name server is responding" in status) == (want == "unreachable"), status
        )
        c.expect("so does the list of peers", c.console.peers, lambda p: p[namesrv.addr]["state"] == want, NOTICES)

    c.expect("a console reads that broker", lambda: c.broker(STEADY), bool)
    namesrv.kill()
    expect_state("unreachable")
    restarted = c.own(c.world.new_server("production", port, java=c.version))
    expect_state("reachable")
    kinds = c.console.incidents()
    c.report.check("brokers do not count as offline meanwhile", not {"gone", "no-master"} & set(kinds), kinds)
    c.expect("they register again", c.console.incidents, lambda kinds: "registering" not in kinds)
    restarted.kill()


SCENES = [slow_runtime_info, second_environment, access_denied]
