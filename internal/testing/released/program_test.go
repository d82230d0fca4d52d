package released

import (
	"bytes"
	"encoding/json"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testenv"
	"fingerpost/remoting/wire"
)

// program is the path of a fingerpost binary.
type program string

// build compiles the current program.
func build(t *testing.T) program {
	t.Helper()
	const root = "../../.."
	// The test cache does not see what the compiler reads. Listing the directories makes the
	// result depend on every file in them.
	check(t, filepath.WalkDir(root, func(_ string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && (entry.Name() == ".git" || entry.Name() == "interop") {
			return fs.SkipDir
		}
		return err
	}))
	binary := filepath.Join(t.TempDir(), "fingerpost.exe")
	cmd := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-ldflags=-s", "-o", binary, "./cmd/fingerpost")
	cmd.Dir = root
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("go build: %v\n%s", err, output)
	}
	return program(binary)
}

// command prepares a process that has dir as its home and working directory.
func (p program) command(t *testing.T, dir string, args ...string) *exec.Cmd {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), string(p), args...)
	cmd.Dir = dir
	cmd.Env = []string{"HOME=" + dir, "XDG_STATE_HOME=" + dir}
	return cmd
}

// output runs a command that must succeed.
func (p program) output(t *testing.T, dir string, args ...string) string {
	t.Helper()
	var stderr bytes.Buffer
	cmd := p.command(t, dir, args...)
	cmd.Stderr = &stderr
	stdout, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s", args, err, &stderr)
	}
	return string(stdout)
}

// server is a running program.
type server struct {
	t             *testing.T
	cmd           *exec.Cmd
	remoting      string
	url           string
	authorization string
}

// serve starts a server on free ports. It is killed when the test ends.
func (p program) serve(t *testing.T, dir string, flags ...string) *server {
	t.Helper()
	return p.serveWithEnv(t, dir, nil, flags...)
}

func (p program) serveWithEnv(t *testing.T, dir string, env []string, flags ...string) *server {
	t.Helper()
	log := nstest.NewOutput()
	cmd := p.command(t, dir, "serve", "--bind-address=127.0.0.1", "--listen-port=0", "--http-listen=127.0.0.1:0")
	cmd.Args = append(cmd.Args, flags...)
	cmd.Env = append(cmd.Env, env...)
	cmd.Stderr = log
	check(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })
	serving := log.Line(t, "serving")
	return &server{
		t:             t,
		cmd:           cmd,
		remoting:      serving["remoting"].(string),
		url:           "http://" + serving["http"].(string),
		authorization: "Bearer " + strings.TrimSpace(readFile(t, filepath.Join(dir, "fingerpost/admin-token"))),
	}
}

// stop lets the server save its files and exit.
func (s *server) stop() {
	s.t.Helper()
	testenv.SkipOnWindows(s.t, "sends a signal")
	check(s.t, s.cmd.Process.Signal(os.Interrupt))
	check(s.t, s.cmd.Wait())
}

type response struct {
	status int
	header http.Header
	body   []byte
}

// request sends an HTTP request, and repeats it while it is rate limited.
func (s *server) request(method, path, body string) (r response) {
	s.t.Helper()
	eventually(s.t, method+" "+path, func() bool {
		req, err := http.NewRequestWithContext(s.t.Context(), method, s.url+path, strings.NewReader(body))
		check(s.t, err)
		req.Header.Set("Authorization", s.authorization)
		req.Header.Set("Content-Type", "application/json")
		resp, err := (&http.Client{Timeout: time.Minute}).Do(req)
		check(s.t, err)
		defer resp.Body.Close()
		data, err := io.ReadAll(resp.Body)
		check(s.t, err)
		r = response{status: resp.StatusCode, header: resp.Header, body: data}
		return r.status != http.StatusTooManyRequests
	})
	return r
}

// must sends a request that must succeed, and returns the body of the response.
func (s *server) must(method, path, body string) []byte {
	s.t.Helper()
	r := s.request(method, path, body)
	if r.status >= http.StatusBadRequest {
		s.t.Fatalf("%s %s: %d %s", method, path, r.status, r.body)
	}
	return r.body
}

func (s *server) get(path string, into any) {
	s.t.Helper()
	check(s.t, json.Unmarshal(s.must("GET", path, ""), into))
}

const registration = `{"clusterName":"C","brokerAddr":"127.0.0.1:1","zoneName":"z",
	"topicConfigTable":{"Bridged":{"readQueueNums":4,"writeQueueNums":2,"perm":6}}}`

// seed registers brokers over both protocols, and sets a key.
func (s *server) seed() {
	s.t.Helper()
	s.register(nstest.BrokerConfig{Cluster: "C", Name: "a", Addr: "127.0.0.1:2", Zone: wire.TextOf("z")})
	s.register(nstest.BrokerConfig{Cluster: "C", Name: "a", Addr: "127.0.0.1:3", ID: 1})
	s.must("PUT", "/api/v1/brokers/bridge/members/0", registration)
	s.must("PUT", "/api/v1/kv/N/k", `{"value":"值 \"\\\n"}`)
}

func (s *server) register(config nstest.BrokerConfig) *nstest.Broker {
	s.t.Helper()
	broker := nstest.StartBroker(s.t, s.remoting, config)
	broker.Topic("T", 8)
	broker.Topic("Only-"+config.Name, 1)
	_, err := nstest.Must(broker.Register())
	check(s.t, err)
	return broker
}

func eventually(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}
