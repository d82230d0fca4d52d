package main

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"fingerpost/internal/testing/nstest"
)

func TestHabitsOfMqadminAreExplained(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"topicList":                            `use "fingerpost topics"`,
		"topicRoute -n ns1:9876;ns2:9876 -t T": `use "fingerpost route TOPIC --server ns1:8876"`,
		"topics -n [::1]:9876":                 "--server [::1]:8876",
		"wipeWritePerm -n ns1:9876;ns2:9876":   `see "fingerpost brokers wipe --help"`,
		"deleteTopic -c Staging -t T":          "give mqadmin the same arguments",
		"updateTopicPerm -c Staging -t T":      "lower the numbers of queues",
		"updateOrderConf -m get -t T":          "give mqadmin the same arguments",
		"topicList -s ns2:8877":                `use "fingerpost topics --server ns2:8877"`,
		"consumerProgress -s true":             `use "fingerpost groups"`,
		"drain -n ns1:9877;ns2:9877":           "--server ns1:HTTP_PORT; repeat the command for each node",
		"addWritePerm -n ns1:9876;ns2:9876":    "repeat the command for each node",
		"sendMessage -t T":                     `run "mqadmin sendMessage"`,
		"topics --writable":                    "--writable needs a value: one of true, false",
		"status -s":                            "-s needs a value",
		"topics create Foo":                    "to create a topic, use mqadmin updateTopic",
		"brokers show a":                       `as in "brokers NAME"`,
		"brokers create a":                     "expected one of list, wipe",
		"topisc":                               `did you mean "fingerpost topics"`,
	} {
		if status, stdout, stderr := runCommand(t, t.TempDir(), nil, strings.Fields(line)...); status != 2 || stdout != "" || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit status %d, %q, %q", line, status, stdout, stderr)
		}
	}
}

func TestOutputForAPersonAndForAPipe(t *testing.T) {
	t.Parallel()
	p := start(t, t.TempDir())
	for i := range 30 {
		broker := startBroker(t, p.remoting(t), nstest.BrokerConfig{Cluster: "C", Name: fmt.Sprint("broker-", i)})
		broker.Topic("Orders", 4)
		broker.Topic("Payments", 4)
		broker.Topic("Drained", 0)
		if _, err := nstest.Must(broker.Register()); err != nil {
			t.Fatal(err)
		}
		if i < 15 {
			continue
		}
		if _, err := nstest.Must(broker.Unregister()); err != nil {
			t.Fatal(err)
		}
	}
	env := append([]string{"FINGERPOST_HTTP_LISTEN=" + strings.TrimPrefix(p.url(t), "http://")}, p.env...)
	// Each pattern matches standard output, a tilde, and standard error.
	for _, c := range []struct{ line, terminal, pipe string }{
		{line: "clusters", terminal: `and \d+ more\n.*# BROKERS counts online`, pipe: `,broker-9\n.*broker-29\n~$`},
		{line: "route Orders", terminal: `writable queues 60\n~$`},
		{line: "route Drained", terminal: `queues 0\n# Writes need a live master`, pipe: `queues 0\n~$`},
		{line: "topics show Orders", terminal: `# WORKS: `, pipe: `updated \S+\n~$`},
		{line: "events --limit 3", terminal: `# shown 3\n# To see more, raise --limit`, pipe: `next page: after=\S+\n~$`},
		{line: "topics Orders", terminal: `# total 1\n~$`},
		{line: "topics", terminal: `add --type normal.\n~$`, pipe: `# total \d+\n~$`},
		{line: "topics --type normal", terminal: `# total \d+\n~$`},
		{line: "clusters -o json", terminal: `^\{.*\}\n~$`},
		{line: "status", terminal: `DLQ topics.\n\n[^#]*went offline\nAll topics still have routes.\n~$`, pipe: `\d\n~$`},
		{line: "kv put n k v", terminal: `^~Saved the key n/k`, pipe: `^\{.*\}\n~$`},
		{line: "kv put n k v --dry-run", terminal: `^~Dry run: n/k would be overwritten.\n$`, pipe: `^\{.*\}\n~$`},
		{line: "config set log.level=debug", terminal: `^~Changed log.level`, pipe: `^\{.*\}\n~$`},
		{line: "brokers wipe broker-1 --dry-run", terminal: `nothing was changed\n~$`},
		{line: "brokers wipe broker-1", terminal: `^BROKER.*~Wiped .* on this server`, pipe: `^BROKER.*~$`},
		{line: "status", terminal: `# stopped: the broker runs`, pipe: `  stopped  .*\d\n~$`},
		{line: "brokers wipe broker-1 --all-servers", terminal: `^~fingerpost: .*--all-servers requires`},
		{line: "brokers forget broker-29", terminal: `^~Forgot .*one server only`, pipe: `^~fingerpost: .*no offline members`},
		{line: "events --since 1d", terminal: `went offline.*~$`},
		{line: "events --since 2999-01-01", terminal: `total 0\n~warning: .*future`},
		{line: "events --since 05/12/2026", terminal: `^~.*read in two ways`},
		{line: "status --at 05/12/2026", terminal: `^~.*read in two ways`},
		{line: "brokers restore broker-2", terminal: `~This applies only to this server.\n$`, pipe: `^BROKER.*~$`},
		{line: "status --at soon", terminal: `^~.*--at must be .*"soon"`},
	} {
		for i, want := range []string{c.terminal, cmp.Or(c.pipe, c.terminal)} {
			var stdout, stderr strings.Builder
			a := newApp(t.Context(), env, &stdout, &stderr)
			a.terminalWidth = []int{120, 0}[i]
			a.run(strings.Fields(c.line + " --timeout=" + waitLimit.String()))
			if got := stdout.String() + "~" + stderr.String(); !regexp.MustCompile("(?s)" + want).MatchString(got) {
				t.Errorf("%s with %d columns: got\n%s\nwant %s", c.line, a.terminalWidth, got, want)
			}
		}
	}
}
