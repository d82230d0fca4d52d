package main

import (
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testenv"
)

// fixture is a server with two brokers, and the environment of a user of it.
type fixture struct {
	dir    string
	env    []string
	base   string
	addr   string // of the remoting port
	broker *nstest.Broker
	server *program
}

func newFixture(t *testing.T, args ...string) *fixture {
	t.Helper()
	d := &fixture{dir: t.TempDir()}
	p := start(t, d.dir, append([]string{"--need-wait-for-service=false"}, args...)...)
	d.base, d.addr, d.server = p.url(t), p.remoting(t), p
	d.broker = registerBrokers(t, d.addr)
	d.env = []string{"FINGERPOST_SERVER=" + d.base, "FINGERPOST_TOKEN_FILE=" + filepath.Join(p.dataDir(), "admin-token")}
	return d
}

// dataDir returns the directory of the program's token.
func (p *program) dataDir() string { return filepath.Join(p.dir, ".local", "state", "fingerpost") }

func (d *fixture) run(t *testing.T, args ...string) (status int, stdout, stderr string) {
	t.Helper()
	return runCommand(t, d.dir, d.env, args...)
}

// expect runs a command line, checks its exit status and a pattern in its output and errors, and
// returns the output.
func (d *fixture) expect(t *testing.T, line string, wantStatus int, pattern string) string {
	t.Helper()
	status, stdout, stderr := d.run(t, words(line)...)
	if status != wantStatus || !regexp.MustCompile(pattern).MatchString(stdout+stderr) {
		t.Errorf("%s: exit status %d, want %d and %s in\n%.2000s%s", line, status, wantStatus, pattern, stdout, stderr)
	}
	return stdout
}

// Each command prints the response of the API.
func TestCommands(t *testing.T) {
	t.Parallel()
	d := newFixture(t)
	for _, c := range []struct {
		args   string
		status int
		want   []string // patterns in standard output, or in standard error of a failure
	}{
		{"route OrderCreated", 0, []string{`^BROKER +CLUSTER +ZONE`, `(?m)^broker-b +DefaultCluster +- +RW- +8 +8 +0 +master +10\.0\.0\.2:10911 `}},
		{"route OrderCreated -o json", 0, []string{`"brokerName":"broker-a"`}},
		{"route OrderCreatd", 3, []string{`^fingerpost: http://\S+: No registered broker has topic OrderCreatd\. Did you mean OrderCreated\?`}},
		{"topics", 0, []string{`(?m)^%DLQ%order-svc +dlq`, `total 4`}},
		{"topics Order*", 0, []string{`OrderCreated +normal +NORMAL +DefaultCluster +2`, `total 1`}},
		{"topics --type retry --limit 1", 0, []string{`RETRY`}},
		{"topics --type nonsense", 1, []string{`type .*normal`}},
		{"topics show OrderCreated", 0, []string{`(?s)broker-a.*8.*8.*RW-`}},
		{"topics show None", 3, []string{`None`}},
		{"brokers", 0, []string{`broker-a +0 +master +DefaultCluster +- +10\.0\.0\.1:10911 +remoting +live`}},
		{"brokers *-b -o json", 0, []string{`"total":1`, `"brokerName":"broker-b"`}},
		{"clusters", 0, []string{`^CLUSTER +BROKERS`, `DefaultCluster +2 +2 +2 +4 +- +ok +broker-a,broker-b`}},
		{"clusters -o json", 0, []string{`"clusterName":"DefaultCluster"`}},
		{"watch --kind nonsense", 2, []string{`--kind.*member.*"nonsense"`}},
		{"watch --count=-1", 2, []string{`--count`}},
		{"watch --quiet=-1s", 2, []string{`--quiet`}},
		{"watch --since nonsense", 1, []string{`since`}},
		{"kv", 0, []string{`^NAMESPACE`}},
		{"kv put ORDER_TOPIC_CONFIG OrderCreated broker-a:8", 0, []string{`OrderCreated[^}]*broker-a:8`}},
		{"kv ORDER_TOPIC_CONFIG", 0, []string{`OrderCreated +broker-a:8`}},
		{"kv get ORDER_TOPIC_CONFIG OrderCreated", 0, []string{`^broker-a:8\n$`}},
		{"kv get ORDER_TOPIC_CONFIG None", 3, []string{`None`}},
		{"kv delete ORDER_TOPIC_CONFIG OrderCreated --dry-run", 0, nil},
		{"kv delete ORDER_TOPIC_CONFIG OrderCreated", 0, nil},
		{"kv delete ORDER_TOPIC_CONFIG OrderCreated", 3, []string{`OrderCreated`}},
		{"brokers wipe broker-a --dry-run", 0, []string{`(?s)broker-a.*wiped.*4`}},
		{"route OrderCreated", 0, []string{`broker-a +DefaultCluster +- +RW-`}},
		{"brokers wipe broker-a", 0, []string{`(?s)broker-a.*wiped.*4`}},
		{"route OrderCreated", 0, []string{`broker-a +DefaultCluster +- +R--`}},
		{"brokers restore broker-a", 0, []string{`(?s)broker-a.*granted`}},
		{"brokers wipe none", 3, []string{`none`}},
		{"topics delete Archive --dry-run -o json", 0, []string{`"dryRun":true`}},
		{"topics delete Archive", 0, []string{`(?s)Archive.*broker-a.*broker-a`}},
		{"events --kind kv", 0, []string{`Order configuration of OrderCreated changed +set to broker-a:8 +rest +putKV`}},
		{"events --kind nonsense", 1, []string{`nonsense|kind`}},
		{"config get log.*", 0, []string{`log\.level +info +default`}},
		{"config set log.level=ERROR --dry-run", 0, []string{`log\.level`}},
		{"config set", 2, []string{`expected`}},
		{"config set log.level", 2, []string{`must be KEY=VALUE`}},
		{"config set nonsense=1", 1, []string{`nonsense`}},
	} {
		status, stdout, stderr := d.run(t, words(c.args)...)
		said := stdout
		if c.status != 0 {
			said = stderr
		}
		if status != c.status {
			t.Errorf("%s: exit status %d, want %d\n%s%s", c.args, status, c.status, stdout, stderr)
		}
		for _, p := range c.want {
			if !regexp.MustCompile(p).MatchString(said) {
				t.Errorf("%s: no %s in\n%s", c.args, p, said)
			}
		}
	}
}

// A broker that left does not vanish from the commands.
func TestCommandsShowWhoLeft(t *testing.T) {
	t.Parallel()
	d := newFixture(t)
	must(t)(d.broker.Unregister())
	for args, want := range map[string]string{
		"brokers":             `broker-a +0 +master .* gone `,
		"status":              `(?m)^\d\d-\d\d \d\d:\d\d  broker-a went offline$`, // with the date, because yesterday's events are listed too
		"topics show Archive": `broker-a had the topic and went offline at`,
	} {
		if _, stdout, stderr := d.run(t, strings.Fields(args)...); !regexp.MustCompile(want).MatchString(stdout + stderr) {
			t.Errorf("%s: no %s in\n%s%s", args, want, stdout, stderr)
		}
	}
}

// Errors say what to do.
func TestCommandsThatFail(t *testing.T) {
	// Not parallel: another test could take the port that this one has closed.
	d := newFixture(t)
	impatient := start(t, t.TempDir(), "--http-header-timeout=100ms").url(t)
	closed, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	nobody := closed.Addr().String()
	closed.Close()
	other := httptest.NewServer(http.NotFoundHandler())
	defer other.Close()
	secure := httptest.NewTLSServer(http.NotFoundHandler())
	defer secure.Close()
	refusing := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusForbidden)
		_, _ = w.Write([]byte(`{"code":"host-not-allowed","detail":"No.","help":"Do this."}`))
	}))
	defer refusing.Close()
	notPEM := filepath.Join(d.dir, "ca.txt")
	put(t, notPEM, "plain text")
	put(t, filepath.Join(d.dir, "empty"), " \n")
	for _, c := range []struct {
		args, env string
		status    int
		want      string
	}{
		{"topics --server " + nobody, "", 1, `^fingerpost: no server is listening at http://` + regexp.QuoteMeta(nobody) + `: start one with "fingerpost serve", or choose another with --server or FINGERPOST_SERVER\n$`},
		{"diff " + nobody + " " + nobody, "", 1, `no server is listening at ` + regexp.QuoteMeta(nobody) + `\n$`}, // it has no --server
		{"topics --server " + refusing.URL, "", 1, `No\.\nfingerpost: Do this\.\n$`},
		{"topics --server " + d.base + "/mq", "", 3, `/mq/api/v1/topics does not exist\.\n$`},
		{"topics --server " + other.URL, "", 1, `: answered 404 Not Found: 404 page not found; is this the address of a Fingerpost\?`},
		{"topics --server " + strings.Replace(secure.URL, "https:", "http:", 1), "", 1, `HTTPS server; use https:// in --server .* proxy's settings\n$`},
		{"topics --server " + strings.Replace(secure.URL, "127.0.0.1", "localhost", 1) + " --ca-cert " + otherAuthority(t), "", 1, `the certificate of https://localhost:\d+ is for example\.com`},
		{"topics --server nonsense://x", "", 2, `--server: the base URL`},
		{"diff x y", "", 2, `"x" is not an address`},
		{"diff " + d.addr + " " + strings.TrimPrefix(impatient, "http://"), "", 1, `uses another protocol`},
		{"kv put n k v", "FINGERPOST_TOKEN_FILE=", 4, `Repeat the command with --token-file .*admin-token`},
		{"kv put n k v", "FINGERPOST_TOKEN=wrong-token-0123456789", 4, `token`},
		{"kv put n k v --token-file " + filepath.Join(d.dir, "empty"), "", 1, `contains no token`},
		{"kv put n k v --token-file " + filepath.Join(d.dir, "none"), "", 1, `read the token`},
		{"topics --ca-cert " + notPEM, "", 2, `contains no PEM certificate`},
		{"events nonsense", "", 1, `revision`},
		{"groups", "", 1, `: only a console has this command: start one with "fingerpost serve --console"`},
		{"groups", "LANG=zh_CN.UTF-8", 1, `: 该接口只有监控台提供`},
		{"topics delete OrderCreated --cluster=", "", 2, `--cluster needs a name`},
	} {
		env := slices.Clone(d.env)
		if c.env != "" {
			env = append(env, c.env)
		}
		status, stdout, stderr := runCommand(t, d.dir, env, words(c.args)...)
		if status != c.status || stdout != "" || !regexp.MustCompile(c.want).MatchString(stderr) {
			t.Errorf("%s %s: exit status %d, want %d; %q, want %s; %q", c.args, c.env, status, c.status, stderr, c.want, stdout)
		}
	}
}

func TestTokenFileThatOthersCanRead(t *testing.T) {
	t.Parallel()
	testenv.SkipOnWindows(t, "needs Unix file modes")
	d := newFixture(t)
	file := filepath.Join(d.dir, "readable")
	put(t, file, "token-that-others-can-read")
	if err := os.Chmod(file, 0o644); err != nil {
		t.Fatal(err)
	}
	status, stdout, stderr := runCommand(t, d.dir, d.env, "kv", "put", "n", "k", "v", "--token-file", file)
	want := regexp.MustCompile(`other users can read the token in .*: chmod 600`)
	if status != 1 || stdout != "" || !want.MatchString(stderr) {
		t.Errorf("got exit status %d, %q and %q, want 1 and only the error %s", status, stdout, stderr, want)
	}
}

// A token comes from a variable, from a file that contains only it, and for the server of this
// machine from its data directory.
func TestWhereTokensComeFrom(t *testing.T) {
	t.Parallel()
	d := newFixture(t)
	bare, err := os.ReadFile(strings.TrimPrefix(d.env[1], "FINGERPOST_TOKEN_FILE="))
	if err != nil {
		t.Fatal(err)
	}
	server := d.env[0]
	settings := filepath.Join(d.dir, "s.properties")
	put(t, settings, "http.listen="+strings.TrimPrefix(d.base, "http://")+"\n")
	for name, c := range map[string]struct{ env, args []string }{
		"variable": {[]string{server, "FINGERPOST_TOKEN=" + string(bare)}, nil},
		"file":     {[]string{server, "FINGERPOST_TOKEN=wrong"}, []string{"--token-file", strings.TrimPrefix(d.env[1], "FINGERPOST_TOKEN_FILE=")}},
		"local":    {[]string{"FINGERPOST_SERVER=127.0.0.1:1"}, []string{"-c", settings}},
		"both":     {nil, []string{"-c", settings, "--server", d.base}},
	} {
		status, _, stderr := runCommand(t, d.dir, c.env, append([]string{"kv", "put", "n", "k", "v"}, c.args...)...)
		if status != 0 || stderr != "" {
			t.Errorf("%s: exit status %d, %s", name, status, stderr)
		}
	}
	// The user has also run a server, whose token is of no use here.
	for args, want := range map[string]int{"topics -c ": 0, "kv put n k v -c ": 4} {
		if status, _, stderr := runCommand(t, newFixture(t).dir, nil, words(args+settings)...); status != want {
			t.Errorf("%s: exit status %d, %s", args, status, stderr)
		}
	}
}

// The help is in the language of the user.
func TestHelpInChinese(t *testing.T) {
	t.Parallel()
	for lang, want := range map[string]string{"en_US.UTF-8": "Show past changes.", "zh_CN.UTF-8": "显示历史变更。", "zh_CN.GB18030": "Show past changes."} {
		if status, help, stderr := runCommand(t, t.TempDir(), []string{"LANG=" + lang}, "events", "--help"); status != 0 || !strings.Contains(help, want) {
			t.Errorf("%s: exit status %d, %s%s", lang, status, stderr, help)
		}
	}
}
