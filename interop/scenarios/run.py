#!/usr/bin/env python3
"""Runs real brokers, clients and the admin tool against a nameserver and checks what they see of it.

  run.py --fingerpost BINARY            Fingerpost, started here, a fresh one for each scenario
  run.py --oracle 5.5.0                 the Java nameserver of that version, the same way
  run.py --namesrv HOST:PORT            one that already runs (what needs a restart is left out)

Every check prints "PASS ..." or "FAIL ...: reason". A scenario with a failure is tried once more at the end, alone and with new names, and
says so; what counts is its last try. After a panic of Fingerpost there is no second try.
The last line is "N passed, N failed"; the exit status is 0 only where nothing
failed. Scenarios: cluster, discovery, cli, acting, switch, replicas, swap, mixed, paused, proxy, rest, push, reach, warm, lists, tls, acl, peers, rolling,
console, plans, drill, groups, nat, frozen, empty, outages, suspension, wipe, maintenance, grpc, spring, upgrade, thirdparty; --set chooses what and which versions.
"""
import argparse
import pathlib
import shutil
import sys
import tempfile
import time

import goclient
from acting import acting
from closed import acl, tls
from cluster import cluster
from console import console
from discovery import cli, discovery
from drill import drill
from ecosystem import grpc, prepare, spring
from empty import empty
from frozen import frozen
from groups import groups
from lists import lists
from maintenance import maintenance
from nat import nat
from outages import outages
from peers import peers
from plans import plans
from push import push
from reach import reach
from replicas import replicas
from report import lab
from rest import rest
from rolling import rolling
from schedule import Try, run_all
from suspension import suspension
from swap import swap
from switch import switch
from thirdparty import thirdparty
from together import mixed, paused, proxy
from upgrade import releases, upgrade
from warm import warm
from wipe import wipe

import loopback

VERSIONS = ["4.8.0", "4.9.7", "5.3.3", "5.5.0"]
PORT_BASE = 21000       # schedule.py takes 10000 ports from here

# The plan: (scenario, argument). Scenarios start in this order. The drills are far apart: two at once are too much for two cores.
FULL = [(drill, "5.5.0"), (cluster, "5.5.0"), (discovery, "5.5.0"), (cli, "5.5.0"), (cli, "4.9.7"), (acting, "5.5.0"), (cluster, "5.3.3"), (acting, "5.3.3"), (cluster, "4.9.7"), (cluster, "4.8.0"),
        (replicas, "5.5.0"), (switch, "5.5.0"), (switch, "5.3.3"), (switch, "4.9.7"), (switch, "4.8.0"), (mixed, ("4.9.7", "5.5.0")),
        (mixed, ("4.8.0", "5.3.3")), (paused, ("4.9.7", "5.5.0")), (proxy, "5.5.0"), (proxy, "5.3.3"), (rest, "5.5.0"), (reach, "5.5.0"), (warm, "5.5.0"), (lists, "5.5.0"), (lists, "4.9.7"), (tls, "5.5.0"), (acl, "5.5.0"), (peers, "5.5.0"), (rolling, "5.5.0"), (peers, "4.9.7"), (console, ("4.9.7", "5.5.0")),
        (plans, ("4.9.7", "5.5.0")), (plans, ("4.9.7", "5.3.3")), (drill, "4.9.7"), (groups, ("4.9.7", "5.5.0")), (nat, "4.9.7"), (nat, "5.5.0"),
        (frozen, "4.9.7"), (frozen, "5.5.0"), (empty, "4.9.7"), (empty, "5.5.0"), (outages, "5.5.0"), (suspension, "4.9.7"), (wipe, "5.5.0"), (drill, "5.3.3"),
        (maintenance, "5.5.0"), (maintenance, "4.9.7"),
        (push, "5.5.0"), (push, "4.9.7"), (grpc, "5.5.0"), (spring, "5.5.0"), (upgrade, ("4.9.7", "5.5.0")), (swap, tuple(VERSIONS))]
# Messages, REST and the websocket with both major versions, for every change.
SHORT = [(rest, "5.5.0"), (mixed, ("4.9.7", "5.5.0")), (push, "5.5.0"), (push, "4.9.7")]
# The drill can fill two cores, so short scenarios run beside it, whose second try costs little. The long ones follow, so that none
# is left running on its own at the end. Each runs once; a release requires FULL.
CI = [(drill, "4.9.7"), *SHORT, (acl, "5.5.0"), (warm, "5.5.0"),
      (maintenance, "5.5.0"), (cluster, "5.5.0"), (rolling, "5.5.0"), (peers, "5.5.0"), (console, ("4.9.7", "5.5.0")),
      (nat, "5.5.0"), (outages, "5.5.0"), (acting, "5.5.0"), (swap, ("4.9.7", "5.5.0")), (suspension, "4.9.7"), (plans, ("4.9.7", "5.5.0")),
      (tls, "5.5.0")]
# These measure times, or count failed sends with the clients' stock timeouts: nothing runs beside them.
ALONE = (frozen, empty)
# A broker, a producer and a consumer of each version that the other scenarios do not cover, and third-party clients.
COMPATIBILITY = [(thirdparty, ("4.9.7", "5.5.0")),
                 (mixed, ("4.1.0-incubating", "5.5.1")), (mixed, ("4.4.0", "5.5.1")), (mixed, ("4.7.1", "5.5.1"))]
SETS = {"full": FULL, "ci": CI, "short": SHORT, "compatibility": COMPATIBILITY}


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    where = parser.add_mutually_exclusive_group(required=True)
    where.add_argument("--fingerpost", metavar="BINARY")
    where.add_argument("--oracle", metavar="VERSION", help="start the Java nameserver and test that")
    where.add_argument("--namesrv", metavar="HOST:PORT")
    parser.add_argument("--baseline", metavar="BINARY", help="an older Fingerpost, which the drill scores too")
    parser.add_argument("--set", default="full", choices=sorted(SETS), help="default %(default)s")
    parser.add_argument("--versions", help="of brokers: only scenarios about these alone, with commas between")
    parser.add_argument("--scenarios", help="only these, with commas between")
    parser.add_argument("--overlap", type=int, default=2, help="scenarios that run at the same time (default %(default)s)")
    parser.add_argument("--once", action="store_true", help="no second try")
    parser.add_argument("--port-base", type=int, default=PORT_BASE, help="servers take free ports from here up")
    parser.add_argument("--work", metavar="DIR", help="keep the servers' folders, logs in them, here")
    a = parser.parse_args()
    plan = SETS[a.set]
    isolated = plan is COMPATIBILITY     # ali-ons has a public address as its default
    if isolated and a.namesrv:
        parser.error("the set compatibility runs in a network namespace, from which it cannot reach --namesrv")
    if a.versions:
        allowed = set(a.versions.split(","))
        plan = [(s, v) for s, v in plan if set([v] if isinstance(v, str) else v) <= allowed]
    if a.scenarios:
        plan = [(s, v) for s, v in plan if s.__name__ in a.scenarios.split(",")]
    if a.namesrv:
        plan, a.overlap = [(s, v) for s, v in plan if s not in (swap, peers, rolling, lists, console, plans, drill, groups, upgrade)], 1
    if not plan:
        parser.error("nothing to run: no scenario fits")
    versions = sorted({v for _, vs in plan for v in ([vs] if isinstance(vs, str) else vs)})
    for version in versions:
        lab.probe_classes(version)
    prepare({scenario for scenario, _ in plan})
    root = pathlib.Path(a.work or tempfile.mkdtemp(prefix="rmq-interop-")).resolve()
    root.mkdir(parents=True, exist_ok=True)
    began = time.monotonic()
    try:
        tries = [Try(scenario=s, argument=v, alone=s in ALONE, part=part)
                 for s, v in plan for part in (releases() if s is upgrade else [()])]
        go_client = goclient.build(root)
        if isolated:
            loopback.enter()    # after the last download
        passed, failures, again = run_all(a, tries, root, go_client)
    finally:
        if not a.work:
            shutil.rmtree(root, ignore_errors=True)
    print("     set %s, brokers %s, in all %.0f s" % (a.set, " ".join(versions), time.monotonic() - began))
    for prefix in again:
        print("     %s needed a second try" % prefix)
    for line in failures:
        print(line)     # once more, where everybody looks first
    print("%d passed, %d failed" % (passed, len(failures)))
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
