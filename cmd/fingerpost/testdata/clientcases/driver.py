"""The driver of the Python client. clientcases_drivers_test.go describes its commands."""

import logging
import os
import sys
import threading

from fingerpost import FingerpostError, Nodes


def report(subject, result, error=None):
    if error:
        result = error.code or "no response"
    os.write(sys.stdout.fileno(), f"{subject}: {result}\n".encode())  # one write, so that threads do not mix lines


def report_route(subject, route, error=None):
    if route is None:
        report(subject, None, error)
        return
    queues = route["queueDatas"][0]["writeQueueNums"]
    report(subject, f"{queues} queues, stale" if error else f"{queues} queues")


def report_end(broker):
    try:
        broker.wait()
        report("registration", "unregistered")
    except FingerpostError as error:
        report("registration", None, error)


logging.basicConfig(level=logging.INFO)
with Nodes(sys.argv[1:], token=os.environ["TOKEN"], ca_file=os.environ["CA_FILE"] or None) as nodes:
    for line in sys.stdin:
        command, *args = line.split()
        try:
            if command == "route":
                report_route(command, nodes.route(args[0]))
            elif command == "clusters":
                report(command, " ".join(sorted(nodes.cluster_info()["clusterAddrTable"])))
            elif command == "follow":
                nodes.follow(args, notify=report_route)
            elif command == "register":
                registration = {"clusterName": "DefaultCluster", "brokerAddr": args[1], "heartbeatTimeoutMillis": 5000}
                broker = nodes.keep_alive(args[0], registration)
                threading.Thread(target=report_end, args=[broker]).start()
            elif command == "unregister":
                broker.close()
        except FingerpostError as error:
            report(command, None, error)
