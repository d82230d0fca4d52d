"""The console over two Java nameservers that know nothing of it: it shows what they, the brokers and mqadmin say."""
import json
import pathlib
import re
import subprocess
import threading
import urllib.error
import urllib.parse

from goclient import trafficked
from peers import Api
from report import PROMPT, Section, essence, lab, received, rmqwire, slave_has

REGISTERS = 60      # until a broker is on all nameservers and in the console
ASKED = 100         # until the console has asked a broker again who consumes
LAG = 40            # messages that one group has not consumed
BEHIND = range(LAG, LAG + 8)        # its lag: a consumer that stops may not have committed its last messages
PULL = 60           # until a client asks again for messages whose response was lost
RETRIES = 2
QUEUES = 4          # of each topic on each broker
EXACT = {"autoCreateTopicEnable": "false"}

# Consumers of each kind, until the process is killed. Of the ordered one it says how many messages came, how many queues it
# has locked, and how many locks it has lost.
CONSUMERS = """
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.*;
import org.apache.rocketmq.client.impl.consumer.ProcessQueue;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.remoting.protocol.heartbeat.MessageModel;

public class Consumers {
    public static void main(String[] words) throws Exception {
        AtomicInteger came = new AtomicInteger();
        DefaultMQPushConsumer ordered = null;
        for (int i = 2; i < words.length; i += 3) {
            String kind = words[i];
            DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(words[i + 1]);
            consumer.setNamesrvAddr(words[0]);
            consumer.setInstanceName(kind);
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            consumer.subscribe(words[i + 2], "*");
            consumer.setMaxReconsumeTimes(Integer.parseInt(words[1]));
            if (kind.equals("broadcasts")) {
                consumer.setMessageModel(MessageModel.BROADCASTING);
            } else if (kind.equals("pops")) {
                consumer.setClientRebalance(false);
            }
            if (kind.equals("ordered")) {
                ordered = consumer;
                consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
                    came.addAndGet(messages.size());
                    return ConsumeOrderlyStatus.SUCCESS;
                });
            } else {
                consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                    context.setDelayLevelWhenNextConsume(1);
                    boolean again = kind.equals("fails") || kind.equals("pops") && messages.get(0).getReconsumeTimes() == 0;
                    return again ? ConsumeConcurrentlyStatus.RECONSUME_LATER : ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                });
            }
            consumer.start();
        }
        Set<ProcessQueue> locked = new HashSet<>();
        for (int lost = 0;; Thread.sleep(500)) {
            for (ProcessQueue queue : ordered.getDefaultMQPushConsumerImpl().getRebalanceImpl().getProcessQueueTable().values()) {
                if (queue.isLocked() && !queue.isLockExpired()) {
                    locked.add(queue);
                } else if (locked.remove(queue)) {
                    lost++;
                }
            }
            System.out.println("ordered " + came + " " + locked.size() + " " + lost);
        }
    }
}
"""


class Console(Api):
    """A running console, with somebody who has all its pages open."""

    PAGES = ("/overview", "/groups", "/traffic/topics", "/traffic/brokers")

    def __init__(self, s, folder, *flags):
        self.namesrv = s.world.namesrv
        self.binary = str(pathlib.Path(s.world.args.fingerpost).resolve())
        home = s.world.root / folder
        home.mkdir()
        self.server = lab.Server("console", [self.binary, "console", "--namesrv", s.world.namesrv, "--http-listen", lab.LOOPBACK + ":0",
                                             "--data-dir", "data", *flags], home, "", False)
        super().__init__(self.server)
        self.over, self.errors, self.pages = threading.Event(), [], {}
        threading.Thread(target=self._look, daemon=True).start()

    def _look(self):
        while not self.over.wait(1):
            for page in self.PAGES:
                try:
                    self.pages[page] = self.ask(page)
                except (OSError, ValueError) as e:
                    self.errors.append("%s %r" % (page, e))

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.over.set()
        self.server.stop()

    def command(self, *words):
        """Returns the result of a command that changes topics."""
        done = subprocess.run([self.binary, *words, "-o", "json", "--timeout", "60s", "-s", self.root, "--token-file",
                               str(self.server.folder / "data" / "admin-token")], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        return json.loads(done.stdout or "{}") or {"done": False, "steps": [], "error": done.stderr}

    def diff(self):
        """Returns what fingerpost diff prints of the Java nameservers, None if they agree."""
        done = subprocess.run([self.binary, "diff", *self.namesrv.split(";")], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        return done.stdout if done.returncode else None

    def all_well(self):
        found = self.ask("/overview")
        reach = found["reach"]
        return reach["topics"] == reach["writable"] == reach["readable"] > 0 and all(i["kind"] == "group" for i in found["incidents"]) and self.text("/healthz") == "ok\n"

    def incidents(self):
        return {i["kind"]: i["brokerNames"] for i in self.ask("/overview")["incidents"]}

    def sample(self, path, name, **labels):
        """Returns the sum of the samples with these labels, None without any."""
        found = [float(line.rsplit(" ", 1)[1]) for line in self.text(path).splitlines()
                 if re.match(name + r"[ {]", line) and all('%s="%s"' % pair in line for pair in labels.items())]
        return sum(found) if found else None

    def group(self, name):
        try:
            return self.ask("/groups/" + name)
        except urllib.error.HTTPError as e:
            return {"state": "HTTP %d" % e.code}

    def unlike(self, namesrv):
        """Returns what this console and a nameserver say differently of brokers and routes."""
        said = {b["brokerName"]: {str(m["brokerId"]): m["brokerAddr"] for m in b["members"]} for b in self.ask("/brokers?limit=10000")["items"]}
        known = {name: b["brokerAddrs"] for name, b in lab.cluster_info(namesrv)["brokerAddrTable"].items()}
        for topic in self.ask("/topics?limit=10000")["items"]:
            said[topic["topic"]] = spots(self.ask("/topics/%s/route" % urllib.parse.quote(topic["topic"], safe="")))
        for topic in rmqwire.loose_json(rmqwire.call(namesrv, 206)["body"])["topicList"]:
            known[topic] = spots(lab.topic_route(namesrv, topic))
        return {name: (said.get(name), known.get(name)) for name in set(said) | set(known) if said.get(name) != known.get(name)}


def spots(route):
    """Returns the part of a route that all versions have."""
    return route and ({b["brokerName"]: b["brokerAddrs"] for b in route["brokerDatas"]},
                      {q["brokerName"]: (q["readQueueNums"], q["writeQueueNums"], q["perm"]) for q in route["queueDatas"]})


def console(report, world, versions):
    if not world.args.fingerpost:
        report.say("left out: only Fingerpost has a console")
        return
    world.stop()
    old, new = versions
    s = Section(report, world, new, "console", 6)
    java = {"%s:%d" % (lab.LOOPBACK, port): port for port in s.ports[:2]}
    servers, consumers, old_tools = {}, None, lab.Probe(old)
    try:
        for addr, port in java.items():
            servers[addr] = world.new_server("java%d" % port, port, java=new)
        world.namesrv = ";".join(java)
        s.broker("old", 0, s.ports[2], EXACT, version=old)
        s.broker("new", 0, s.ports[3], EXACT)
        for server in s.servers.values():
            server.wait_ready()
        report.eventually("both brokers register with two Java nameservers", lambda: registered(s, s.cluster + "-old") and registered(
            s, s.cluster + "-new"), REGISTERS, needed=True)
        consumers = start_groups(s, old_tools)
        with Console(s, "console") as window:
            healthy(s, window, java)
            topics(s, window, servers, java)
            killed(s, window)
            groups(s, window)
            if full(s):
                stopped(s, window)      # the console reads permissions every 30 s, too slowly for CI
            sent = finish(s, old_tools, consumers)
            report.check("no page of the console failed", not window.errors, window.errors)
        with Console(s, "exporter", "--console-metrics", "exporter") as window:
            for kind in ("lags", "fine", "ordered", "fails"):
                same_lag(s, window, old_tools, kind)
            report.eventually("and its messages are dead letters", lambda: window.group(s.topic("fails")).get("deadLetters") == sent, ASKED,
                              lambda: (sent, window.group(s.topic("fails"))))

            def exported():
                return window.sample("/metrics/brokers", "rocketmq_group_diff", group=s.topic("lags"), topic=s.topic("late"))
            report.eventually("the metric of RocketMQ's exporter has the same lag", lambda: exported() == window.group(s.topic("lags")).get("lag"), ASKED,
                              exported)
        if full(s):
            moved_queues(s)
            keys(s)
    finally:
        (world.root / "stop").touch()
        old_tools.close()
        if consumers:
            consumers.kill()
        s.close()
        for server in servers.values():
            server.stop()


def finish(s, sender, consumers):
    """Ends the steady traffic, which the console must not have disturbed, and returns the number of its messages."""
    (s.world.root / "stop").touch()
    text = sender.finish(120)[1]
    sent, failed, got = trafficked(text)
    s.report.check("meanwhile a producer and its consumer lost nothing", sent > 0 and (failed, got) == (0, sent), text, "%d messages" % sent)
    s.report.eventually("the ordered consumer got all, too", lambda: ordered(consumers)[0] == sent, PULL, lambda: ordered(consumers))
    _, locked, lost = ordered(consumers)
    s.report.check("and kept the locks of its queues", locked >= QUEUES and not lost, ordered(consumers))

    def settled():
        rows, lag = progress(s, sender, s.topic("fails"))
        retried = sum(end for (topic, _, _), (end, _) in rows.items() if topic.startswith("%RETRY%"))
        return retried >= RETRIES * sent and lag == 0 == progress(s, sender, s.topic("ordered"))[1]
    s.report.eventually("each message of the group that fails is tried %d times again" % RETRIES, settled, 60,
                        lambda: progress(s, sender, s.topic("fails")))
    return sent


def full(s):
    return s.world.args.set == "full"


def routes(s, topic):
    """Returns the route that each Java nameserver has, None where it has none."""
    return [lab.topic_route(addr, topic) for addr in s.namesrv.split(";")]


def registered(s, name):
    return all(lab.broker_ids(addr, name) for addr in s.namesrv.split(";"))


def ordered(consumers):
    """Returns how many messages the ordered consumer got, how many queues it has locked, and how many locks it lost."""
    said = re.findall(r"(?m)^ordered (\d+) (\d+) (\d+)$", consumers.output.read_text(errors="replace"))
    return tuple(map(int, said[-1])) if said else (0, 0, 0)


def start_groups(s, sender):
    """Creates the topics, and a group for each state. flow has steady traffic, on the old broker."""
    addr = {suffix: server.addr for (suffix, _), server in s.servers.items()}
    for topic, where in (("flow", ("-b", addr["old"])), ("late", ("-c", s.cluster)), ("only", ("-b", addr["new"]))):
        s.admin("updateTopic", *where, "-t", s.topic(topic), "-r", str(QUEUES), "-w", str(QUEUES))
    s.report.eventually("topics are created", lambda: all(all(routes(s, s.topic(t))) for t in ("flow", "late", "only")), 20, needed=True)
    s.admin("setConsumeMode", "-b", addr["new"], "-t", s.topic("only"), "-g", s.topic("pops"), "-m", "POP", "-q", "0")
    kinds = [("ordered", "flow"), ("fails", "flow"), ("broadcasts", "flow"), ("pops", "only")]
    home = s.world.root / "consumers"
    lab.make_home(home, s.version)
    (home / "Consumers.java").write_text(CONSUMERS)
    words = [word for kind, topic in kinds for word in (kind, s.topic(kind), s.topic(topic))]
    consumers = lab.Server("consumers", lab.java_command(s.version, "Consumers.java", [s.namesrv, str(RETRIES)] + words, ["-Xms64m", "-Xmx256m"]), home, "", False)
    s.probe.run("produce", s.namesrv, s.topic("only"), 8, "p")
    s.probe.run("produce", s.namesrv, s.topic("late"), LAG, "a")
    text = s.probe.run("consume", s.namesrv, s.topic("lags"), s.topic("late"), LAG, 60)[1]
    s.report.check("a consumer gets %d messages and stops" % LAG, received(text)[0] == LAG, text)
    s.probe.run("produce", s.namesrv, s.topic("late"), LAG, "b")
    s.report.eventually("consumers of each kind start", lambda: "ordered" in consumers.output.read_text(), 60,
                        lambda: consumers.output.read_text()[-800:], needed=True)
    sender.begin("traffic", s.namesrv, s.topic("fine"), s.topic("flow"), 900, s.world.root / "stop", 10)
    return consumers


def healthy(s, window, java):
    s.report.eventually("the console is ready", lambda: "ok" in window.text("/readyz").split(), 20,
                        lambda: window.text("/readyz?verbose"), needed=True)
    s.report.eventually("all can write and read", window.all_well, 40, lambda: (window.ask("/overview")["answer"]["text"], window.text("/healthz")))
    for addr in java:
        s.report.eventually("brokers, topics and routes are those of a Java nameserver", lambda: not window.unlike(addr), 60,
                            lambda: window.unlike(addr))


def groups(s, window):
    """Each group is in its state, and the lag of the one that stopped is right."""
    report = s.report
    states = {"lags": "offline", "broadcasts": "broadcasting", "fine": "fine", "ordered": "fine"}
    if full(s):
        states["pops"] = "popping"      # known once a message has been handed out again, which takes a minute
    for kind, state in states.items():
        report.eventually("the state of group %s is %s" % (kind, state), lambda: window.group(s.topic(kind))["state"] == state, ASKED,
                          lambda: window.group(s.topic(kind)))

    def late():
        return window.group(s.topic("lags"))

    def exported():
        return window.sample("/metrics/brokers", "rocketmq_consumer_lag_messages", consumer_group=s.topic("lags"), topic=s.topic("late"))
    report.eventually("the group that stopped lags %d messages behind" % LAG, lambda: late()["lag"] in BEHIND and late()["clients"] == 0, ASKED, late)
    report.eventually("the metric for Prometheus is the same", lambda: exported() == late()["lag"], ASKED, exported)
    report.eventually("messages of the group that fails wait for a retry", lambda: window.group(s.topic("fails"))["retrying"], ASKED,
                      lambda: window.group(s.topic("fails")))


def killed(s, window):
    """A master is killed and returns."""
    report, name = s.report, s.cluster + "-new"

    def unwritable():
        return window.sample("/metrics", "rocketmq_namesrv_unwritable_topics")

    s.servers[("new", 0)].kill()
    report.eventually("a killed master is in the overview within a minute", lambda: window.incidents().get("gone") == [name], 60, window.incidents)
    report.eventually("in /healthz", lambda: "[-]" in window.text("/healthz"), 5, lambda: window.text("/healthz"))
    report.eventually("and in the metric", lambda: unwritable() > 0, PROMPT, unwritable)
    s.broker("new", 0, s.ports[3], EXACT).wait_ready()
    report.eventually("all is well after its return", window.all_well, REGISTERS, lambda: (window.incidents(), window.diff()))
    report.eventually("also in the metric", lambda: unwritable() == 0, PROMPT, unwritable)


def stopped(s, window):
    """Writes to a broker are stopped and allowed again. A Java nameserver would forget it if the broker registered changed
    topics meanwhile, as it does after its start."""
    report, name = s.report, s.cluster + "-new"
    text = s.admin("wipeWritePerm", "-b", name)
    report.eventually("mqadmin wipeWritePerm shows as stopped writes", lambda: window.incidents().get("writes-stopped") == [name], REGISTERS,
                      lambda: (window.incidents(), text))
    text = s.admin("addWritePerm", "-b", name)
    report.eventually("addWritePerm ends it", lambda: "writes-stopped" not in window.incidents(), REGISTERS, lambda: (window.incidents(), text))


def results(answer):
    return sorted((step["where"], step["action"], step["result"]) for step in answer["steps"])


def topics(s, window, servers, java):
    """A topic is created while a nameserver is down, completed, deleted everywhere and created again."""
    report, topic, first = s.report, s.topic("put"), next(iter(java))
    create = ("topics", "put", topic, "--cluster", s.cluster, "--queues", "3")

    def on_brokers():
        return [slave_has(s, key, topic) for key in s.servers]

    servers[first].stop()
    answer = window.command(*create)
    report.check("with a nameserver down, topics put says what it did", results(answer) == [
        ("broker", "create", "done"), ("broker", "create", "done"), ("name-server", "check", "done"), ("name-server", "check", "failed")], answer)
    report.check("which is true", on_brokers() == [True, True] and lab.topic_route(list(java)[1], topic), on_brokers())
    servers[first] = s.world.new_server("java%d" % java[first], java[first], java=s.version)
    report.eventually("repeated when it is back, all is done", lambda: window.command(*create)["done"], REGISTERS, lambda: window.command(*create))
    report.check("everywhere", all(routes(s, topic)), routes(s, topic))
    report.eventually("fingerpost diff finds no difference", lambda: window.diff() is None, REGISTERS, window.diff)
    answer = window.command("topics", "delete", topic, "--brokers")
    report.check("topics delete --brokers deletes it", answer["done"], answer)
    report.check("everywhere", (on_brokers(), routes(s, topic)) == ([False, False], [None, None]), (on_brokers(), routes(s, topic)))
    answer = window.command(*create)
    report.check("and it can be created again", answer["done"] and on_brokers() == [True, True] and all(routes(s, topic)), answer)


def progress(s, tools, group):
    """Returns what mqadmin consumerProgress says: {(topic, broker, queue): (end, position)} and the sum of the lag."""
    text = tools.admin("consumerProgress", "-g", group, "-n", s.namesrv)[1]     # that of 5.x fails at a 4.x broker
    total = re.search(r"Diff Total: (-?\d+)", text)
    rows = re.findall(r"(?m)^(\S+) +(%s-\w+) +(\d+) +(-?\d+) +(-?\d+) " % s.cluster, text)
    return {(t, b, int(q)): (int(end), int(at)) for t, b, q, end, at in rows}, int(total.group(1)) if total else essence(text)


def same_lag(s, window, tools, kind):
    """Once nothing is sent any more, each queue of a group is where mqadmin says."""
    group = s.topic(kind)

    def ours():
        found = window.group(group)
        if "topics" not in found:       # the console has just started
            return found
        return ({(t["topic"], q["brokerName"], q["queueId"]): (q["end"], q.get("position", 0)) for t in found["topics"] for q in t["queues"]},
                found["lag"] + found["retrying"])
    s.report.eventually("group %s is where mqadmin consumerProgress says, in each queue" % kind, lambda: ours() == progress(s, tools, group), 60,
                        lambda: (ours(), progress(s, tools, group)))


def moved_queues(s):
    """Two queues of a static topic move to a third broker."""
    report, topic, group, third = s.report, s.topic("static"), s.topic("moved"), s.cluster + "-third"
    s.servers[("old", 0)].kill()        # mqadmin asks all brokers for static topics, and 4.x refuses
    s.broker("third", 0, s.ports[4], EXACT).wait_ready()
    report.eventually("a third broker registers", lambda: registered(s, third), REGISTERS, needed=True)
    said = [s.admin("updateStaticTopic", "-t", topic, "-qn", "4", "-b", s.cluster + "-new")]
    report.eventually("a static topic is created", lambda: all(routes(s, topic)), 40, lambda: said, needed=True)
    said.append(s.admin("remappingStaticTopic", "-t", topic, "-b", "%s-new,%s" % (s.cluster, third)))
    report.eventually("two of its queues move", lambda: len(routes(s, topic)[0]["queueDatas"]) == 2, 40, lambda: said)
    said += [s.probe.run("produce", s.namesrv, topic, LAG, "a")[1], s.probe.run("consume", s.namesrv, group, topic, LAG, 60)[1],
             s.probe.run("produce", s.namesrv, topic, LAG, "b")[1]]
    with Console(s, "static") as window:
        report.eventually("what waits in the static topic is counted once", lambda: window.group(group).get("lag") in BEHIND, ASKED,
                          lambda: (window.group(group), said))


def keys(s):
    """A broker with access control: keys are used as configured, and only where they may be."""
    report, name, topic = s.report, s.cluster + "-closed", s.topic("secret")
    accounts = {"readonly": "false", "manager": "true"}
    conf = s.world.root / (name + "-0") / "home" / "conf"
    conf.mkdir(parents=True)
    (conf / "plain_acl.yml").write_text("accounts:\n" + "".join(
        "- accessKey: %s\n  secretKey: %s-secret\n  admin: %s\n  defaultTopicPerm: DENY\n  defaultGroupPerm: DENY\n" % (user, user, admin)
        for user, admin in accounts.items()))
    for user in accounts:
        (s.world.root / user).write_text("accessKey: %s\nsecretKey: %s-secret\n" % (user, user))
    s.broker("closed", 0, s.ports[5], dict(EXACT, aclEnable="true"), version="4.9.7").wait_ready()
    report.eventually("a broker with access control registers", lambda: registered(s, name), REGISTERS, needed=True)
    files = ["--console-key-file", str(s.world.root / "readonly"), "--console-admin-key-file", str(s.world.root / "manager"), "--console-sign-to"]
    for label, flags, state in (("without a key", [], "denied"), ("with keys for other networks", files + ["10.0.0.0/8"], "denied"),
                                ("with keys", files + ["127.0.0.0/8"], "ok")):
        with Console(s, label.replace(" ", "-"), *flags) as window:
            def states():
                return {b["brokerName"]: b["state"] for b in window.ask("/traffic/brokers")["items"]}
            report.eventually("%s it is %s" % (label, state), lambda: states().get(name) == state, ASKED, states)
            answer = window.command("topics", "put", topic, "--broker", name)
            report.check("and a topic is %screated" % ("" if state == "ok" else "not "),
                         (answer["done"], all(routes(s, topic))) == (state == "ok", state == "ok"), answer)
