"""The console while brokers, consumers and the nameserver are in trouble: REST, commands and metrics beside mqadmin."""

from __future__ import annotations

import contextlib
import copy
import signal
import time
from collections.abc import Callable
from typing import Any

from console import Console
from incidentlab import BACKLOG, FLOW, QUEUES, ConsoleCluster
from report import Report, lab, rmqwire

# isort: split
from relay import CLIENT, SERVER, Origin, Relay  # report has put the lab on the path

ROUND = 25  # seconds for one round of the console on a busy machine
NOTICES = 12  # seconds until it knows that a nameserver stopped or is back
PAUSE = 35  # seconds for which a master is stopped
RUNTIME_INFO = 28  # request code
SLOW_TPS = 10  # the group slow consumes 2 messages a second, and commits them unevenly


def incidents(report: Report, world: Any, version: str) -> None:
    if not world.args.fingerpost:
        report.say("left out: only Fingerpost has a console")
        return
    scenes: list[Callable[[ConsoleCluster], None]] = [calm, failing_group]
    if world.args.set == "full":
        scenes += [hung_client, offsets_reset, slow_runtime_info, paused_master, access_denied]
    scenes += [namesrv_restart, killed_master]
    with contextlib.ExitStack() as cleanup:
        cluster = ConsoleCluster(report, world, version, cleanup)
        cluster.start()
        for scene in scenes:
            report.say(scene.__name__.replace("_", " "))
            scene(cluster)
        report.check("no page of the console failed", not cluster.console.errors, cluster.console.errors)


def calm(c: ConsoleCluster) -> None:
    c.expect_group("healthy", state="fine", attention=None)
    c.expect_group("idle", lag=c.mqadmin_lag("idle"), stale=None)


def failing_group(c: ConsoleCluster) -> None:
    c.expect_group("failing", attention="failing")
    c.expect(
        "with dead letters and a reason", lambda: c.group("failing"), lambda g: g["deadLetters"] and g.get("reason")
    )
    c.expect_output("status", "Group failing is failing to consume")
    c.expect_metric("console_group_attention", 1, consumer_group="failing")


def hung_client(c: ConsoleCluster) -> None:
    """One of two clients hangs from its first message."""
    c.expect_group("half", stuckQueues=QUEUES)
    c.expect(
        "only the client that hangs is marked",
        lambda: [client["clientId"] for client in c.group("half")["consumers"] if client.get("stuck")],
        lambda ids: len(ids) == 1 and "@hangs" in ids[0],
    )
    queues = [queue for t in c.console.group("half")["topics"] if t["topic"] == FLOW for queue in t["queues"]]
    c.report.check("all queues are listed", len(queues) == 2 * QUEUES, queues)
    lag = c.mqadmin_lag("half")
    c.expect("the growing lag reaches that of mqadmin", lambda: c.group("half")["lag"], lambda ours: ours >= lag, ROUND)
    c.expect_output("status", "Group half has stuck queues", "a thread dump on ")


def offsets_reset(c: ConsoleCluster) -> None:
    """A slow group skips its backlog, and is then rewound to the start."""

    def consumed() -> float:
        return float(c.metric("messages_out_total", consumer_group="slow", topic=FLOW))

    def reset(timestamp: str) -> None:
        began = time.monotonic()
        groups, counts = [c.group("slow")], [consumed()]

        def observe() -> object:
            groups.append(c.group("slow"))
            counts.append(consumed())
            return groups[-1].get("offsetsResetAt")

        c.section.admin("resetOffsetByTime", "-g", "slow", "-t", FLOW, "-s", timestamp)
        c.expect(f"a reset to time {timestamp} is noticed", observe, lambda at: at != groups[0].get("offsetsResetAt"))
        for _ in range(ROUND):  # the other broker is read later
            time.sleep(1)
            observe()
        wrong = [g for g in groups if g["state"] == "catching-up" or g.get("outPerSecond", 0) > SLOW_TPS]
        c.report.check("and not taken for consumption", not wrong, wrong)
        c.report.check("the counter only rises", counts == sorted(counts), counts)
        most = SLOW_TPS * (time.monotonic() - began)
        c.report.check("by no more than was consumed", counts[-1] - counts[0] <= most, counts)

    reset("now")
    reset("1")


def slow_runtime_info(direct: ConsoleCluster) -> None:
    """A second console reaches broker b through a relay, where request 28 times out."""
    c, addr = copy.copy(direct), direct.master("b").addr
    withheld: set[int] = set()  # request codes

    def withhold(origin: Origin, frame: bytes) -> bytes:
        return b"" if origin.side == CLIENT and rmqwire.decode(frame)["code"] in withheld else frame

    def redirect(origin: Origin, frame: bytes) -> bytes:
        """Both addresses have the same length."""
        return frame.replace(addr.encode(), broker.addr.encode()) if origin.side == SERVER else frame

    with contextlib.ExitStack() as cleanup:
        broker = cleanup.enter_context(Relay(f"{lab.LOOPBACK}:{next(c.ports)}", addr, withhold))
        namesrv = cleanup.enter_context(Relay(f"{lab.LOOPBACK}:{next(c.ports)}", c.world.namesrv, redirect))
        section = copy.copy(c.section)
        section.world = copy.copy(c.world)
        section.world.namesrv = namesrv.addr
        c.console = cleanup.enter_context(Console(section, "relayed"))
        c.expect("the broker is read through a relay", lambda: c.broker("b"), lambda b: "diskUsed" in b)

        withheld.add(RUNTIME_INFO)
        c.expect("its disk and TPS are marked stale", lambda: c.broker("b"), lambda b: b.get("stale"))
        c.add_backlog()
        c.expect_group("idle", lag=c.mqadmin_lag("idle"), stale=None)
        c.expect_metric("broker_up", 1, node_id=c.name("b"))

        withheld.clear()
        c.expect("they are fresh again", lambda: c.broker("b"), lambda b: not b.get("stale"), 2 * ROUND)


def paused_master(c: ConsoleCluster) -> None:
    """A master without a slave stands still, as in a long GC pause."""
    lag = c.mqadmin_lag("idle")
    c.expect_group("idle", lag=lag)
    c.master("b").process.send_signal(signal.SIGSTOP)
    resume_at = time.monotonic() + PAUSE
    c.expect_group("idle", within=PAUSE, lag=lag, stale=True)
    c.report.check("no group on it counts as healthy", c.group("healthy")["state"] != "fine", c.group("healthy"))
    c.expect_output("status", "response from " + c.name("b"))
    c.expect_metric("console_group_complete", 0, consumer_group="idle")
    time.sleep(max(0, resume_at - time.monotonic()))
    c.master("b").process.send_signal(signal.SIGCONT)
    c.expect_group("idle", within=ROUND, lag=lag, stale=None, brokerIssues=None)
    c.expect_metric("broker_up", 1, node_id=c.name("b"))


def access_denied(c: ConsoleCluster) -> None:
    """A broker with ACL joins, and the console has no key."""
    name, setting = c.name("acl"), "console.keyFile"
    if lab.is_five(c.version):
        provider = "org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider"
        settings = {"authenticationEnabled": "true", "authenticationMetadataProvider": provider}
    else:
        conf = c.world.root / f"{name}-0" / "home" / "conf"
        conf.mkdir(parents=True)
        (conf / "plain_acl.yml").write_text("accounts:\n- accessKey: somebody\n  secretKey: some-secret\n")
        settings = {"aclEnable": "true"}
    c.start_broker("acl", 0, settings)
    c.expect(
        "REST has the cause and the setting",
        lambda: c.broker("acl").get("issue", {}),
        lambda issue: issue.get("cause") == "denied" and issue.get("error") and issue.get("setting") == setting,
    )
    c.expect_output("status", "Access denied by " + name, setting)
    c.expect_output("groups", name, setting)
    c.expect_metric("console_access_denied", 1, node_id=name)
    c.expect("the log has the setting", c.console.server.output.read_text, lambda log: setting in log, ROUND)


def namesrv_restart(c: ConsoleCluster) -> None:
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
        c.expect("so does the list of peers", c.console.peers, lambda p: p[c.world.namesrv]["state"] == want, NOTICES)

    c.world.kill()
    expect_state("unreachable")
    c.start_namesrv()
    expect_state("reachable")
    kinds = c.console.incidents()
    c.report.check("brokers do not count as offline meanwhile", not {"gone", "no-master"} & set(kinds), kinds)
    c.expect("they register again", c.console.incidents, lambda kinds: "registering" not in kinds)


def killed_master(c: ConsoleCluster) -> None:
    """The slave lives on. One of 5.5.0 may have no consumer offsets, which leaves the last values read."""
    lag = c.mqadmin_lag("idle")
    c.expect_group("idle", lag=lag)
    dead_letters = c.group("failing")["deadLetters"]
    sources = ("slave", "last-read") if lab.is_five(c.version) else ("slave",)
    c.master("a").kill()
    c.expect(
        "the figures are from: " + " or ".join(sources),
        lambda: c.group("idle").get("brokerIssues", []),
        lambda issues: any(issue["cause"] == "offline" and issue["source"] in sources for issue in issues),
    )
    c.expect_group("idle", within=ROUND, lag=lag)
    if not lab.is_five(c.version):
        c.report.check("mqadmin reads the same from the slave", c.mqadmin_lag("idle") == lag)
    failing = c.group("failing")
    c.report.check("dead letters do not fall", failing["deadLetters"] >= dead_letters, (dead_letters, failing))
    c.expect_metric("consumer_lag_messages", lag, consumer_group="idle", topic=BACKLOG)
    c.expect_metric("broker_up", 0, node_id=c.name("a"))
    c.expect_output("groups", c.name("a"))

    c.master("b").kill()
    c.expect_output("status", f"Affected topics: {BACKLOG}, {FLOW}")
    c.expect_group("idle", lag=lag, stale=True)
