"""Changes of topics through a console, on real brokers of 4.x and 5.x: nothing is lost without --force."""

from __future__ import annotations

import contextlib
import json
import re
import time
from collections.abc import Iterator
from typing import Any

from console import EXACT, REGISTERS, Console
from report import Report, Section, lab, rmqwire

# Request codes.
SEND = 10
COMMIT = 15
PUT_TOPIC = 17
ALL_TOPICS = 21
PUT_SETTINGS = 25
MAX_OFFSET = 30
HEARTBEAT = 34
PUT_KV = 100
GET_KV = 101
PUT_GROUP = 200
WIPE = 205
DELETE_TOPIC = 215
PUT_STATIC = 513

ORDER = "ORDER_TOPIC_CONFIG"
GROUP = "billing"
LAST_QUEUE = 7
READ_ONLY = 4
Json = dict[str, Any]


class Bench:
    """The brokers old (4.x), new and untimed (5.x, one without a timer wheel), and a console."""

    def __init__(self, section: Section, console: Console) -> None:
        self.section, self.console, self.check = section, console, section.report.check
        self.with_mqadmin = section.world.args.set == "full"  # it takes a further JVM

    def name(self, broker: str) -> str:
        return f"{self.section.cluster}-{broker}"

    def call(self, broker: str, code: int, body: bytes = b"", **fields: object) -> Json:
        """Sends a request that must succeed."""
        header = {key: str(value) for key, value in fields.items()}
        response: Json = rmqwire.call(self.section.servers[(broker, 0)].addr, code, header, body)
        if response["code"] != 0:
            self.section.report.need(f"{broker} accepts request {code}", good=False, reason=response)
        return response

    def create(self, broker: str, topic: str, code: int = PUT_TOPIC, body: bytes = b"", **fields: object) -> None:
        """Creates a topic as mqadmin does, and waits for its route."""
        defaults = {"readQueueNums": 8, "writeQueueNums": 8, "perm": 6, "topicSysFlag": 0, "order": "false"}
        self.call(
            broker, code, body, topic=topic, defaultTopic="TBW102", topicFilterType="SINGLE_TAG", **(defaults | fields)
        )
        lab.wait_until(lambda: self.section.route(topic), REGISTERS)

    def config(self, broker: str, topic: str) -> Json:
        return dict(rmqwire.loose_json(self.call(broker, ALL_TOPICS)["body"])["topicConfigTable"].get(topic, {}))

    def send(self, broker: str, topic: str, count: int, queue: int = LAST_QUEUE, properties: str = "") -> None:
        """Sends messages to an empty queue. Without properties it waits until they are stored there."""
        header = {
            "producerGroup": "shop",
            "defaultTopic": "TBW102",
            "defaultTopicQueueNums": 4,
            "sysFlag": 0,
            "flag": 0,
            "reconsumeTimes": 0,
            "properties": properties,
        }
        for _ in range(count):
            now = int(time.time() * 1000)
            self.call(broker, SEND, b"order", topic=topic, queueId=queue, bornTimestamp=now, **header)
        if not properties:
            lab.wait_until(lambda: self.end(broker, topic, queue) == count, REGISTERS)

    def end(self, broker: str, topic: str, queue: int = LAST_QUEUE) -> int:
        return int(self.call(broker, MAX_OFFSET, topic=topic, queueId=queue)["extFields"]["offset"])

    def commit(self, broker: str, topic: str, offset: int, group: str = GROUP, queue: int = LAST_QUEUE) -> None:
        self.call(broker, PUT_GROUP, json.dumps({"groupName": group}).encode())
        self.call(broker, COMMIT, consumerGroup=group, topic=topic, queueId=queue, commitOffset=offset)

    @contextlib.contextmanager
    def consumer(self, broker: str, topic: str, group: str, model: str = "CLUSTERING") -> Iterator[None]:
        """Keeps a consumer of a group online that consumes nothing."""
        consumer = {
            "groupName": group,
            "consumeType": "CONSUME_PASSIVELY",
            "messageModel": model,
            "consumeFromWhere": "CONSUME_FROM_FIRST_OFFSET",
            "subscriptionDataSet": [{"topic": topic, "subString": "*"}],
        }
        heartbeat = {"clientID": f"127.0.0.1@{group}", "consumerDataSet": [consumer], "producerDataSet": []}
        with rmqwire.Client(self.section.servers[(broker, 0)].addr, timeout=REGISTERS) as client:
            response = client.call(HEARTBEAT, {}, json.dumps(heartbeat).encode())
            self.section.report.need(f"{group} is online", response["code"] == 0, response)
            yield

    def admin_shows(self, topic: str, count: int) -> None:
        """Checks the number of messages that mqadmin topicStatus shows."""

        def shown() -> bool:
            text = self.section.admin("topicStatus", "-t", topic)
            return sum(map(int, re.findall(r"(?m)^lab-\S+\s+\d+\s+\d+\s+(\d+)", text))) == count

        if self.with_mqadmin:  # on a busy machine its first request can time out
            self.section.report.eventually(f"mqadmin shows {count} messages in {topic}", shown, REGISTERS)

    def run(self, command: str) -> Json:
        return dict(self.console.command("topics", *command.split()))

    def applies(self, command: str, warning: str = "", text: str = "") -> Json:
        result = self.run(command)
        warned = not warning or any(f["code"] == warning and text in f["detail"] for f in result.get("findings", []))
        self.check(f"{command} is applied {warning}".strip(), result["done"] and warned, result)
        return result

    def refuses(self, command: str, code: str, text: str = "") -> None:
        """Checks that a command is refused for a reason, and that no broker changes."""

        def configs() -> list[Json]:
            return [self.config(broker, command.split()[1]) for broker, _ in self.section.servers]

        before, result = configs(), self.run(command)
        explained = any(f["code"] == code and text in f["detail"] for f in result.get("findings", []))
        self.check(f"{command} is refused: {code}", result.get("refused") and explained and configs() == before, result)


def plans(report: Report, world: Any, versions: tuple[str, str]) -> None:
    if not world.args.fingerpost:
        report.say("left out: only Fingerpost has a console")
        return
    old, new = versions
    section = Section(report, world, new, "plans", 3)
    patient = dict(EXACT, brokerFastFailureEnable="false")
    try:
        section.broker("old", 0, section.ports[0], patient, version=old)
        section.broker("new", 0, section.ports[1], patient)
        section.broker("untimed", 0, section.ports[2], dict(patient, timerWheelEnable="false"))
        for server in section.servers.values():
            server.wait_ready()
        with Console(section, "console") as console:
            count = len(section.servers)
            report.eventually(
                "the console has all brokers", lambda: console.ask("/brokers")["total"] == count, REGISTERS, needed=True
            )
            bench = Bench(section, console)
            bench.create("untimed", "Alone")
            for case in (actor, shrink, consumed, delayed, settings, fifo, order, static, system):
                case(bench)
            for case in (delete, unread, retries, lite, wiped, offline, read_only):
                case(bench)
    finally:
        section.close()


def actor(b: Bench) -> None:
    def has_actor() -> bool:
        causes = [event["cause"] for event in b.console.ask("/events?topic=Signed")["items"]]
        named = {cause["action"] for cause in causes if cause["face"] == "rest" and cause["actor"]}
        return named == {"putTopicOnBrokers", "deleteTopicOnBrokers"}

    def listed() -> bool:
        return bool(b.console.ask("/topics?match=Signed")["total"])

    def create_and_delete() -> bool:
        b.run(f"put Signed --broker {b.name('old')}")
        lab.wait_until(listed, REGISTERS)
        b.run("delete Signed --brokers")
        lab.wait_until(lambda: not listed(), REGISTERS)
        return has_actor()

    # It is repeated, because a change that the console reads together with others has no single actor.
    b.section.report.eventually("the history names who changed a topic", create_and_delete, 2 * REGISTERS)


def shrink(b: Bench) -> None:
    for broker in ("old", "new"):
        topic = f"Shrink-{broker}"
        b.create(broker, topic)
        b.send(broker, topic, 20)
        b.refuses(f"put {topic} --queues 4", "unconsumed-messages", ": 20.")
        b.commit(broker, topic, 5)
        b.applies(f"put {topic} --write-queues 4")
        b.refuses(f"put {topic} --queues 4", "unconsumed-messages", ": 15.")
        b.refuses(f"put {topic} --perm w", "unconsumed-messages", GROUP)
        b.commit(broker, topic, 20)
        b.applies(f"put {topic} --queues 4")
        unread = f"HalfRead-{broker}"
        b.create(broker, unread, readQueueNums=4)
        b.send(broker, unread, 20)
        b.refuses(f"put {unread} --queues 4", "unconsumed-messages", f": 20. Their queues: {LAST_QUEUE}.")
        b.applies(f"put {unread} --queues 8")
    b.create("new", "Later", attributes="+message.type=DELAY")
    b.refuses("put Later --queues 4", "pending-messages")
    b.applies("put Later --queues 4 --force")


def consumed(b: Bench) -> None:
    """For an online group, 5.3.3 lists the name of the topic."""
    b.create("new", "Consumed")
    b.send("new", "Consumed", 3)
    b.commit("new", "Consumed", 3)
    b.admin_shows("Consumed", 3)
    b.applies("put Consumed --write-queues 6")
    with b.consumer("new", "Consumed", GROUP):
        b.applies("put Consumed --queues 6")
    b.create("new", "Broadcast")
    b.send("new", "Broadcast", 3)
    b.commit("new", "Broadcast", 3)
    with b.consumer("new", "Broadcast", "screens", "BROADCASTING"):
        b.refuses("put Broadcast --queues 6", "unconsumed-messages", "screens")


def delayed(b: Bench) -> None:
    """Brokers take delayed messages for any type of topic."""
    b.create("new", "Plain", attributes="+message.type=NORMAL")
    b.applies("put Plain --write-queues 4", "pending-messages", "cannot count delayed messages")
    b.applies("put Plain --queues 4", "pending-messages")
    b.create("new", "Plain2", attributes="+message.type=NORMAL")
    b.send("new", "Plain2", 1, properties="DELAY\x011\x02")
    b.section.report.eventually("a NORMAL topic gets a delayed message", lambda: b.end("new", "Plain2") == 1, REGISTERS)
    b.admin_shows("Plain2", 1)


def fifo(b: Bench) -> None:
    b.create("new", "Steps", attributes="+message.type=FIFO")
    b.send("new", "Steps", 9)
    b.commit("new", "Steps", 2)
    b.admin_shows("Steps", 9)
    b.applies(f"put Steps --broker {b.name('untimed')}", "message-order", ": 7.")
    if b.with_mqadmin:
        remove_type(b, "Steps")


def remove_type(b: Bench, topic: str) -> None:
    """Runs the manual's repair for slaves that cannot copy attributes."""
    master = b.section.servers[("new", 0)].addr
    command = f"updateTopic -b {master} -t {topic} -r 8 -w 8 -p 6 -a -message.type"
    stored = b.end("new", topic)

    def removed() -> bool:
        b.section.admin(*command.split())
        return not b.config("new", topic)["attributes"]

    b.section.report.eventually("mqadmin removes a message type", removed, REGISTERS)
    b.check("and the topic keeps its messages", b.end("new", topic) == stored)


def settings(b: Bench) -> None:
    attributes = "+message.type=FIFO,+reserve.time=48"
    b.create("new", "Fifo", readQueueNums=16, writeQueueNums=16, perm=4, order="true", attributes=attributes)
    b.applies(f"put Fifo --broker {b.name('untimed')}")
    original, copy = b.config("new", "Fifo"), b.config("untimed", "Fifo")
    b.check("a further broker gets all settings", original == copy, (original, copy))
    b.refuses("put Fifo --message-type NORMAL", "message-type")
    b.refuses(f"put Typed --message-type FIFO --cluster {b.section.cluster}", "attributes-unsupported")
    result = b.run("put Fifo --queues 8 --create-only")
    b.check(
        "--create-only leaves a topic alone",
        "already exists" in str(result) and b.config("new", "Fifo") == original,
        result,
    )
    b.create("old", "Template", perm=5)
    b.applies("put Template --perm rw")
    b.check("the inherit bit stays", b.config("old", "Template")["perm"] & 1)


def order(b: Bench) -> None:
    key = {"namespace": ORDER, "key": "Ordered"}
    b.create("new", "Ordered", order="true")
    b.section.call(PUT_KV, dict(key, value=f"{b.name('new')}:8"))
    b.applies("put Ordered --queues 4", "message-order")
    b.applies(f"put Ordered --broker {b.name('old')}")
    value = b.section.call(GET_KV, key)["extFields"]["value"]
    b.check("the order configuration follows", value == f"{b.name('new')}:4;{b.name('old')}:4", value)


def static(b: Bench) -> None:
    name = b.name("new")
    queues = {str(i): [{"bname": name, "queueId": i, "endOffset": -1}] for i in range(8)}
    mapping = {"topic": "Static", "bname": name, "epoch": 1, "totalQueues": len(queues), "hostedQueues": queues}
    b.create("new", "Static", PUT_STATIC, json.dumps(mapping).encode())
    b.refuses("put Static --queues 2", "static-topic")


def system(b: Bench) -> None:
    for topic in ("SELF_TEST_TOPIC", b.section.cluster, b.section.cluster + "_REPLY_TOPIC"):
        command = f"put {topic} --queues 32"
        codes = [finding["code"] for finding in b.run(command + " --dry-run").get("findings", [])]
        b.check(f"a dry run warns that {topic} is a system topic", codes == ["system-topic"], codes)
        results = {step["result"] for step in b.run(command)["steps"] if step["where"] == "broker"}
        b.check("and all brokers refuse the change", results == {"failed"}, results)


def delete(b: Bench) -> None:
    b.applies("delete Shrink-old --brokers", "stale-offsets")
    b.applies(f"put Shrink-old --broker {b.name('old')}", "stale-offsets")
    b.applies("delete Fifo --brokers")
    b.check("also on a broker without a timer wheel", not b.section.route("Fifo") and not b.config("untimed", "Fifo"))
    retry, namesake = f"%RETRY%{GROUP}_Shrink-new", "%RETRY%other_Shrink-new"
    b.create("new", retry)
    b.create("new", namesake)
    b.applies("delete Shrink-new --brokers", "retry-topic", retry)
    b.check("only its own pop retry topic loses its route", not b.section.route(retry) and b.section.route(namesake))
    for topic in ("Misspelt", "%RETRY%group+Misspelt"):
        steps = b.applies(f"delete {topic} --brokers")["steps"]
        b.check("and changes nothing", {step["result"] for step in steps} == {"unchanged"}, steps)


def unread(b: Bench) -> None:
    for broker in ("old", "new"):
        topic = f"Unread-{broker}"
        b.create(broker, topic)
        b.send(broker, topic, 40)
        findings = b.run(f"delete {topic} --brokers --dry-run").get("findings", [])
        counts = [f["detail"][-5:] for f in findings]
        b.check(f"a dry run names the messages of {topic}, which has no group", counts == [": 40."], findings)
    b.admin_shows("Unread-new", 40)


def retries(b: Bench) -> None:
    """Group order reads pay, and the retry topic of group order_pay has the name of its pop retry topic."""
    retry = "%RETRY%order_pay"
    for broker in ("old", "new"):
        b.create(broker, "pay")
        b.commit(broker, "pay", 0, "order")
        b.create(broker, retry, readQueueNums=1, writeQueueNums=1)
        b.commit(broker, retry, 0, "order_pay", queue=0)
        b.send(broker, retry, 5, queue=0)
    b.refuses("delete pay --brokers", "retry-topic", "order_pay. Retries that are due and would be lost: 5.")
    findings = b.run("delete pay --brokers --dry-run")["findings"]
    named = [f["brokerName"] for f in findings if f["code"] == "retry-topic"]
    b.check("only for the 5.x broker", named == [b.name("new")], findings)
    text = b.section.admin("deleteTopic", "-t", "pay", "-c", b.section.cluster) if b.with_mqadmin else ""
    for broker in ("old", "new"):  # mqadmin can stop at the error of the broker without a timer wheel
        if b.config(broker, "pay"):
            b.call(broker, DELETE_TOPIC, topic="pay")
    b.check("mqadmin's request destroys them there", b.config("old", retry) and not b.config("new", retry), text)


def lite(b: Bench) -> None:
    command = f"put Chats --message-type LITE --broker {b.name('new')}"
    if b.section.version == "5.3.3":
        b.refuses(command, "attributes-unsupported", "LITE")
        return
    b.applies(command)
    b.applies("delete Chats --brokers", "consumption-unknown")
    b.applies(f"put Urgent --message-type PRIORITY --broker {b.name('new')}")


def read_only(b: Bench) -> None:
    """No registration undoes a broker's own brokerPermission."""

    def closed() -> bool:
        return bool(b.section.brokers_of("Plain")["new"][1]["perm"] == READ_ONLY)

    b.call("new", PUT_SETTINGS, b"brokerPermission=4")
    b.section.report.eventually("brokerPermission closes a route", closed, REGISTERS, needed=True)
    b.applies("put Plain --queues 16")
    b.check("and it stays closed", closed())


def wiped(b: Bench) -> None:
    def refused() -> bool:
        b.section.call(WIPE, {"brokerName": b.name("old")})  # a registration of the earlier changes can undo it
        result = b.run("put Template --queues 16 --dry-run")
        return bool(result.get("refused")) and result["findings"][0]["code"] == "writes-stopped"

    b.section.report.eventually("a change on a wiped broker is refused", refused, REGISTERS)


def offline(b: Bench) -> None:
    eventually, name = b.section.report.eventually, b.name("untimed")
    eventually("the console lists a topic", lambda: b.console.ask("/topics?match=Alone")["total"], REGISTERS)
    b.check("without a message type, which routes lack", b.console.ask("/topics/Alone")["messageType"] == "")
    b.section.servers[("untimed", 0)].kill()
    eventually("its only broker goes offline", lambda: b.console.incidents().get("gone") == [name], REGISTERS)
    for command in ("put Alone --perm rw", "delete Alone --brokers"):
        result = b.run(command)
        failed = [step["name"] for step in result["steps"] if step["where"] == "broker" and step["result"] == "failed"]
        b.check(f"{command} names the offline broker", failed == [name], result)
        b.check("and creates the topic nowhere", not b.config("old", "Alone") and not b.config("new", "Alone"))
