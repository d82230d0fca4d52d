"""Keeps a broker registered at every name server until it is told to end. See README.md."""
import http.client
import json
import os
import pathlib
import random
import signal
import sys
import threading
import urllib.error
import urllib.parse
import urllib.request

SERVERS = (os.environ.get("NAMESERVERS") or "http://127.0.0.1:8876").split()
PLACE = "/api/v1/brokers/" + urllib.parse.quote(os.environ.get("BROKER", "bridge-1"), "") + "/members/0"
ADDRESS = os.environ.get("ADDRESS", "127.0.0.1:10911")
MINE = "?brokerAddr=" + ADDRESS  # another program may have registered the name since
STATEMENT = {
    "clusterName": "DefaultCluster",
    "brokerAddr": ADDRESS,
    "heartbeatTimeoutMillis": int(os.environ.get("TTL", "60000")),
    "topicConfigTable": {"Bridged": {"readQueueNums": 4, "writeQueueNums": 4}},
}
MAX_DELAY = max(1, min(15, STATEMENT["heartbeatTimeoutMillis"] // 3000))  # seconds; no longer than between heartbeats
TOKEN = os.environ.get("TOKEN")
STATE = os.environ.get("XDG_STATE_HOME") or os.path.expanduser("~/.local/state")
TOKEN_FILE = pathlib.Path(os.environ.get("TOKEN_FILE") or STATE + "/fingerpost/admin-token")
if not TOKEN and not os.access(TOKEN_FILE, os.R_OK):
    sys.exit("cannot read %s: set TOKEN or TOKEN_FILE" % TOKEN_FILE)
over = threading.Event()
refused = []  # servers that another broker or a wrong token keeps this one out of
held = set()  # servers that have had this broker


def ask(server, method, path, body=None, timeout=10):
    token = TOKEN or TOKEN_FILE.read_text().strip()
    headers = {"Authorization": "Bearer " + token, "Content-Type": "application/json"}
    data = json.dumps(body).encode() if body else None
    try:
        answer = urllib.request.urlopen(urllib.request.Request(server + path, data, headers, method=method), timeout=timeout)
    except urllib.error.HTTPError as refusal:
        answer = refusal
    with answer:
        return answer.getcode(), answer.read().decode(errors="replace").strip()


def say(server, text):
    print("%s %s\n" % (server, text), end="", flush=True)  # one write, so that threads do not mix their lines


def reports_takeover(server: str) -> bool:
    try:
        status, body = ask(server, "POST", PLACE + "/heartbeat" + MINE, timeout=1)
    except (OSError, http.client.HTTPException):
        return False
    return status == 409 and '"urn:problem:' in body


def keep(server):
    known, first, delay = False, True, 1
    while not over.is_set():
        if not known and not first and any(reports_takeover(other) for other in held - {server}):
            over.wait(MAX_DELAY)  # that server's next heartbeat ends the program
            continue
        first = False
        try:
            status, body = ask(server, "POST", PLACE + "/heartbeat" + MINE) if known else ask(server, "PUT", PLACE, STATEMENT)
            if status < 300 and '"nextHeartbeatMillis":' in body:
                interval = json.loads(body)["nextHeartbeatMillis"] / 1000
                if not known:
                    held.add(server)
                    say(server, "registered")
                known, delay = True, 1
                over.wait(interval * random.uniform(0.9, 1.1))
                continue
            from_name_server = '"urn:problem:' in body  # a proxy can send any status
            if from_name_server and status == 404 and known:  # forgotten, or restarted: register again
                say(server, "has lost the registration")
                known = False
                continue
            temporary = status >= 500 or status in (408, 429) or (status == 401 and not TOKEN)
            if from_name_server and not temporary:  # 409: another has the place
                say(server, body)
                refused.append(server)
                if known and status == 409:  # taken over: leave the other servers to the successor too
                    over.set()
                return
            reason = "status %d" % status
        except (OSError, http.client.HTTPException, ValueError) as failure:  # the latter two: a broken answer
            reason = failure
        say(server, "%s; retrying in %d s" % (reason, delay))
        over.wait(delay)
        delay = min(2 * delay, MAX_DELAY)
    try:
        ask(server, "DELETE", PLACE + MINE)
    except (OSError, http.client.HTTPException) as failure:
        say(server, failure)


for end in signal.SIGINT, signal.SIGTERM:
    signal.signal(end, lambda *_: over.set())
threads = [threading.Thread(target=keep, args=(server,)) for server in SERVERS]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
sys.exit(1 if refused else 0)
