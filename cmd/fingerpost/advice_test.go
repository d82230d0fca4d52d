package main

import (
	"encoding/json"
	"net/http"
	"os"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"fingerpost/api"
	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testenv"
)

// These tests hold the rule for advice in CONTRIBUTING.md. An operator works on the cluster Staging through a remote
// node, and runs whatever is printed.

var printedCommand = regexp.MustCompile(`(?m)fingerpost ((?:topics|brokers|kv|config|drain)\b.*?)(?:["”;]| or | \(|$)`)

func TestAdviceReachesNoFurtherThanTheRequest(t *testing.T) {
	testenv.UsePOSIXShell(t)
	for _, c := range []struct {
		before, typed string
		// effect is what the remote node's state must contain in the end. Without it, nothing may change.
		effect string
	}{
		{typed: "deleteTopic -c Staging -t Orders"},
		{typed: "updateTopic -b 127.0.0.1:1 -t Orders"},
		{typed: "updateTopicPerm -c Staging -t Orders -p 4"},
		{typed: "updateOrderConf -m get -t Orders"},
		{typed: "wipeWritePerm -b staging-a REMOTE"},
		{before: "brokers wipe staging-a", typed: "addWritePerm -b staging-a REMOTE"},
		{typed: "updateKvConfig -k k -v v REMOTE"},
		{typed: "deleteKvConfig -k k REMOTE"},
		{typed: "updateNamesrvConfig -k log.level -v debug REMOTE"},
		{typed: "topics delete Orders --cluster Staging CONSOLE"},
		{typed: "topics delete Orders --cluster Staging --dry-run REMOTE"},
		{typed: "topics get Orders"},
		{typed: "topics create Orders"},
		{typed: "undrain"},
		{typed: "drian --status"},
		{typed: "topics delte Orders --cluster Staging --dry-run REMOTE"},
		{typed: "brokers wpie staging-a REMOTE", effect: `"staging-a","perm":4`},
		{typed: "kv set n k new REMOTE", effect: `"k":"new"`},
		{before: "drain", typed: "drain --no-wait REMOTE", effect: "not-draining failed"},
		{before: "brokers wipe staging-a REMOTE", typed: "status REMOTE", effect: `"staging-a","perm":6`},
		{before: "brokers wipe REMOTE -- -east-1", typed: "status REMOTE", effect: `"-east-1","perm":6`},
		{before: "drain REMOTE", typed: "status REMOTE", effect: "[+] not-draining"},
	} {
		t.Run(c.typed, func(t *testing.T) {
			site := startTwoClusters(t)
			if c.before != "" {
				site.mustRun(t, c.before)
			}
			local, remote := site.stateOf(t, site.local), site.stateOf(t, site.remote)
			_, hint := site.run(t, c.typed)
			site.follow(t, hint)
			if diff := cmp.Diff(local, site.stateOf(t, site.local)); diff != "" {
				t.Errorf("following\n%s\nchanges the other node:\n%s", hint, diff)
			}
			after := site.stateOf(t, site.remote)
			if c.effect == "" && after != remote || !strings.Contains(after, c.effect) {
				t.Errorf("following\n%s\nleaves\n%s\nwant the effect %q", hint, after, c.effect)
			}
			if !strings.Contains(after, "live-a RW-") || site.brokerChanges.Load() > 0 {
				t.Errorf("following\n%s\nchanges a broker or the other cluster:\n%s", hint, after)
			}
		})
	}
}

// follow runs each command in a hint as its words say, with the placeholders filled in.
func (s *twoClusters) follow(t *testing.T, hint string) {
	t.Helper()
	if strings.Contains(hint, "bin/mqadmin deleteTopic") {
		t.Errorf("nobody has asked to delete messages:\n%s", hint)
	}
	values := strings.NewReplacer("ORDER_TOPIC_CONFIG", "ORDER_TOPIC_CONFIG", "TOPIC", "Orders", "CLUSTER", "Staging", "BROKER", "staging-a",
		"KEY=VALUE", "log.level=debug", "NAMESPACE", "n", "KEY", "k", "VALUE", "staging-a:1", "PERM", "r",
		"delete --brokers", "delete Orders --brokers")
	for _, match := range printedCommand.FindAllStringSubmatch(hint, -1) {
		command, dashed, hasDashed := strings.Cut(values.Replace(match[1]), " -- ")
		if strings.Contains(hint, "this status is from --server "+s.remote.url(t)) {
			command += " REMOTE"
		}
		if hasDashed {
			command += " -- " + dashed
		}
		_, output := s.run(t, command)
		t.Logf("%s\n%s", command, output)
	}
}

// The hint for deleteTopic leads to this row of the manual. It also shows that a deletion reaches the brokers of these tests.
func TestManualsDeletionSparesTheOtherCluster(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/commands.md")
	if err != nil {
		t.Fatal(err)
	}
	site := startTwoClusters(t)
	site.follow(t, "fingerpost "+regexp.MustCompile("topics delete [^`]*").FindString(string(page)))
	if got := site.brokerChanges.Load(); got != 2 {
		t.Errorf("%d brokers were asked to delete the topic, want only the two of Staging", got)
	}
}

func TestAdvisedDeletionNamesItsClusterAndItsLoss(t *testing.T) {
	t.Parallel()
	hint := startTwoClusters(t).mustRun(t, "topics delete Orders --cluster Staging REMOTE")
	if !regexp.MustCompile(`with all its messages: .* -c Staging -t Orders`).MatchString(hint) || strings.Contains(hint, "Live") {
		t.Errorf("got:\n%s", hint)
	}
}

func TestAdviceForgetsARESTBrokerOnTheChosenNode(t *testing.T) {
	testenv.Long(t, "waits for a broker to expire")
	t.Parallel()
	site := startTwoClusters(t)
	expiring := api.Registration{ClusterName: "Staging", BrokerAddr: "127.0.0.1:1", HeartbeatTimeoutMillis: new(int64(5000))}
	for _, node := range []*program{site.local, site.remote} {
		client := apiClient(t, node.url(t), site.token)
		if _, err := client.Register(t.Context(), "bridge", 0, expiring, api.RegisterOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	advisesToForget := func(line string) bool {
		return strings.Contains(site.mustRun(t, line), "“fingerpost brokers forget bridge”")
	}
	waitFor(t, func() bool { return advisesToForget("status") && advisesToForget("status REMOTE") })
	site.follow(t, site.mustRun(t, "status REMOTE"))
	waitFor(t, func() bool { return !advisesToForget("status REMOTE") })
	if !advisesToForget("status") {
		t.Error("the other node has forgotten the broker too")
	}
}

func TestSuggestedRequestStaysADryRun(t *testing.T) {
	t.Parallel()
	site := startTwoClusters(t)
	send := func(line string) (detail string) {
		method, path, _ := strings.Cut(line, " ")
		request, _ := http.NewRequestWithContext(t.Context(), method, site.local.url(t)+path, nil)
		request.Header.Set("Authorization", "Bearer "+site.token)
		request.Close = true
		response, err := new(http.Client).Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		var problem api.Problem
		json.NewDecoder(response.Body).Decode(&problem)
		return problem.Detail
	}
	site.mustRun(t, "brokers wipe staging-a")
	before := site.stateOf(t, site.local)
	for _, line := range []string{
		"PUT /brokers/staging-a/write-perm?dryRun=true",
		"POST /api/v1/brokers/staging-a/write-perm",
		"DELETE /api/topics/Orders/brokers?cluster=Staging&dryRun=true",
		"DELETE /api/v1/topics/Orders/brokers/",
	} {
		if _, suggested, found := strings.Cut(send(line), "Did you mean "); found {
			send(strings.TrimSuffix(suggested, "?"))
		}
		if diff := cmp.Diff(before, site.stateOf(t, site.local)); diff != "" {
			t.Fatalf("the suggestion for %s makes a change:\n%s", line, diff)
		}
	}
}

func TestGuideAndExamplesLeaveOrdersAlone(t *testing.T) {
	t.Parallel()
	requireTools(t, "bash", "curl", "sed", "tr")
	testenv.SkipOnWindows(t, "ends the examples with a signal")
	site := startTwoClusters(t)
	base := site.local.url(t)
	// The history also shows a change that a later command has undone.
	history := func() string {
		_, route := get(t, base+"/api/v1/topics/Orders/route", site.token)
		events := site.mustRun(t, "events --topic Orders")
		table, _, _ := strings.Cut(events, "\n#")
		return route + table
	}
	before := history()

	shell := docShellFor(t, site.local)
	mustRun(t, shell, "echo fail-with-body >>~/.curlrc; export "+strings.Join(site.env, " "))
	for _, b := range shellBlocks(t, restGuide) {
		if b.mark == "" && !wscatCommand.MatchString(b.text) {
			mustRun(t, shell, b.text)
		}
	}
	for _, line := range commandsOf(t, "commands.md") {
		if !strings.Contains(line, " watch ") && !strings.Contains(line, " --at ") {
			site.mustRun(t, strings.NewReplacer("fingerpost ", "", "broker-a", "live-a").Replace(line))
		}
	}
	client := apiClient(t, base, site.token)
	for file := range registerExamples {
		t.Run(file, func(t *testing.T) {
			example, output := exampleProcess(t.Context(), exampleCommand(t, file)), nstest.NewOutput()
			example.Stdout, example.Stderr = output, output
			example.Env = append(exampleEnv(t), "TOKEN="+site.token, "NAMESERVERS="+base+"/")
			startUntilCleanup(t, example)
			waitForRoute(t, client, "Bridged", true, output.String)
			if err := example.Process.Signal(syscall.SIGTERM); err != nil {
				t.Fatal(err)
			}
			waitForRoute(t, client, "Bridged", false, output.String)
		})
	}
	if diff := cmp.Diff(before, history()); diff != "" {
		t.Errorf("Orders has changed:\n%s", diff)
	}
}

func TestOddNamesAreShownAsText(t *testing.T) {
	t.Parallel()
	d := newFixture(t)
	const warning = "a space at its start or end"
	for _, name := range []string{"a\x1b[2J\nFORGED", "spaced "} {
		broker := startBroker(t, d.addr, nstest.BrokerConfig{Cluster: "C", Name: name})
		broker.Topic("Odd", 1)
		broker.Topic("Other", 1)
		must(t)(broker.Register())
		must(t)(broker.Unregister())
		_, _, stderr := d.run(t, "route", "Odd")
		if !strings.Contains(stderr, "a·[2J·FORGED") {
			t.Errorf("got %q, want the name without its control characters", stderr)
		}
	}
	waitFor(t, func() bool { return strings.Contains(d.server.stderr.String(), `"name":"spaced "`) })
	if got := strings.Count(d.server.stderr.String(), warning); got != 2 {
		t.Errorf("got %d warnings, want one for each odd name:\n%s", got, d.server.stderr)
	}
}
