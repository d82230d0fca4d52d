//go:build unix

package server

import (
	"crypto/sha256"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"path/filepath"
	"runtime/pprof"
	"slices"
	"strings"
	"testing"
	"time"

	"fingerpost/internal/testing/nstest"
	"fingerpost/openapi"
	"fingerpost/remoting/wire"
)

// diskNode is a server with TLS and a token, all of whose files are in one folder.
type diskNode struct {
	*liveServer
	files  []string
	client *http.Client
}

const diskNodeToken = "secret"

func startDiskNode(t *testing.T) *diskNode {
	n := new(diskNode)
	dir := t.TempDir()
	file := func(name, content string) string {
		path := filepath.Join(dir, name)
		writeFile(t, path, content)
		n.files = append(n.files, path)
		return path
	}
	cert, key := file("cert.pem", ""), file("key.pem", "")
	writeKeyPair(t, cert, key, "node")
	file(warmFileName, "")
	log, stop := start(t, map[string]string{
		"dataDir":             dir,
		"warmRestart.enabled": "true",
		"kvConfigPath":        file("kv.json", ""),
		"configStorePath":     file("namesrv.properties", ""),
		"auth.tokensFile":     file("tokens", fmt.Sprintf("ops admin %x\n", sha256.Sum256([]byte(diskNodeToken)))),
		"auth.usersFile":      file("users", ""),
		"http.tls.certFile":   cert,
		"http.tls.keyFile":    key,
		"tls.server.certPath": cert,
		"tls.server.keyPath":  key,
	})
	n.liveServer = attach(t, log, stop)
	port := n.url[strings.LastIndex(n.url, ":")+1:]
	file("sessions-"+port+".json", "{}")
	n.url = strings.Replace(n.url, "http:", "https:", 1)
	n.client = &http.Client{
		Timeout:   2 * time.Minute,
		Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true},
	}
	return n
}

// call sends a request on a new TLS connection, with the token unless the client keeps cookies.
func (n *diskNode) call(method, path, body string) (status int, response string) {
	n.t.Helper()
	req, err := http.NewRequestWithContext(n.t.Context(), method, n.url+path, strings.NewReader(body))
	n.must(err)
	req.Header.Set("Content-Type", "application/json")
	if n.client.Jar == nil {
		req.Header.Set("Authorization", "Bearer "+diskNodeToken)
	}
	resp, err := n.client.Do(req)
	n.must(err)
	defer resp.Body.Close()
	if isEndless := path == "/api/v1/watch"; isEndless {
		return resp.StatusCode, ""
	}
	text, err := io.ReadAll(resp.Body)
	n.must(err)
	return resp.StatusCode, string(text)
}

func (n *diskNode) expect(method, path, body string, want int) {
	n.t.Helper()
	if status, text := n.call(method, path, body); status != want {
		n.t.Errorf("%s %s: status %d, want %d: %s", method, path, status, want, text)
	}
}

func (n *diskNode) awaitHealth(want string) {
	n.t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		_, text := n.call("GET", "/healthz?verbose", "")
		if strings.Contains(text, want) {
			return
		}
		if time.Now().After(deadline) {
			n.t.Fatalf("/healthz lacks %q:\n%s", want, text)
		}
	}
}

func (n *diskNode) dialTLS() *nstest.Client {
	conn, err := tls.DialWithDialer(&net.Dialer{Timeout: time.Minute}, "tcp", n.remoting, &tls.Config{InsecureSkipVerify: true})
	n.must(err)
	n.t.Cleanup(func() { conn.Close() })
	return nstest.NewClient(conn, wire.JSONHeader)
}

func fieldsOf(namesAndValues ...string) (fields wire.Fields) {
	for pair := range slices.Chunk(namesAndValues, 2) {
		fields = append(fields, wire.Field{Name: pair[0], Value: pair[1]})
	}
	return fields
}

// readEverything returns the status of each GET operation of the API, and the code of each read over remoting.
func (n *diskNode) readEverything() map[string]int {
	var description struct{ Paths map[string]map[string]any }
	n.must(json.Unmarshal(openapi.Description(), &description))
	examples := strings.NewReplacer("{brokerName}", "a", "{brokerId}", "0", "{cluster}", "c", "{", "", "}", "")
	results := make(map[string]int)
	for path, operations := range description.Paths {
		if operations["get"] != nil {
			results[path], _ = n.call("GET", examples.Replace(path), "")
		}
	}
	client := n.dialTLS()
	fields := fieldsOf("topic", "topic", "namespace", "namespace", "key", "key", "cluster", "c", "clusterName", "c", "brokerName", "a")
	for _, code := range []wire.RequestCode{
		wire.GetRouteInfoByTopic, wire.GetKVConfig, wire.GetKVListByNamespace, wire.GetBrokerClusterInfo,
		wire.GetAllTopicListFromNamesrv, wire.GetTopicsByCluster, wire.GetSystemTopicListFromNS, wire.GetUnitTopicList,
		wire.GetHasUnitSubTopicList, wire.GetHasUnitSubUnunitTopicList, wire.GetNamesrvConfig, wire.GetBrokerMemberGroup,
	} {
		resp, err := client.Call(code, fields, nil)
		n.must(err)
		results[fmt.Sprint("remoting ", code)] = int(resp.Code)
	}
	return results
}

func (n *diskNode) registerService(name, addr string) {
	member := "/api/v1/brokers/" + name + "/members/0"
	n.expect("PUT", member, `{"clusterName": "c", "brokerAddr": "`+addr+`", "heartbeatTimeoutMillis": 600000,
		"topicConfigTable": {"topic": {"readQueueNums": 1, "writeQueueNums": 1}}}`, http.StatusCreated)
	n.expect("POST", member+"/heartbeat", "", http.StatusOK)
}

// Not parallel, because it counts the goroutines of the process.
func TestNodeServesWhileItsDiskHangs(t *testing.T) {
	n := startDiskNode(t)
	n.registerService("a", "127.0.0.1:1")
	n.expect("PUT", "/api/v1/kv/namespace/key", `{"value": "v"}`, http.StatusCreated)
	want := n.readEverything()
	want["/healthz"] = http.StatusServiceUnavailable

	var releases []func()
	for _, file := range n.files {
		releases = append(releases, nstest.HoldFile(t, file))
	}
	kvWriter, settingsWriter := n.dial(), n.dial()
	n.must(kvWriter.Send(&wire.Command{
		Code: int32(wire.PutKVConfig), HasExt: true, Ext: fieldsOf("namespace", "namespace", "key", "late", "value", "v"),
	}))
	n.must(settingsWriter.Send(&wire.Command{Code: int32(wire.UpdateNamesrvConfig), Body: []byte("orderMessageEnable=true")}))
	n.awaitHealth("credentials failed: the disk does not respond")
	n.awaitHealth("certificates failed: the disk does not respond")

	for operation, got := range n.readEverything() {
		if got != want[operation] {
			t.Errorf("%s: got %d, want %d", operation, got, want[operation])
		}
	}
	n.expect("POST", "/api/v1/routes/query", `{"topics": ["topic"]}`, http.StatusOK)
	n.expect("GET", "/api/v1/kv/namespace/late", "", http.StatusNotFound)
	n.registerService("b", "127.0.0.1:2")
	broker := n.broker("c")
	_, err := nstest.Must(broker.Heartbeat())
	n.must(err)
	_, err = nstest.Must(broker.QueryDataVersion())
	n.must(err)
	n.client.Jar, _ = cookiejar.New(nil)
	n.expect("POST", "/api/v1/session", `{"token": "`+diskNodeToken+`"}`, http.StatusOK)
	n.expect("GET", "/api/v1/export", "", http.StatusOK)
	n.expect("POST", "/api/v1/session", `{"token": "new"}`, http.StatusServiceUnavailable)
	n.expect("POST", "/api/v1/session", `{"name": "new", "password": "new"}`, http.StatusServiceUnavailable)

	var stacks strings.Builder
	n.must(pprof.Lookup("goroutine").WriteTo(&stacks, 2))
	if waiting := strings.Count(stacks.String(), "\nos.OpenFile("); waiting == 0 || waiting > len(n.files) {
		t.Errorf("%d goroutines wait for %d files", waiting, len(n.files))
	}

	for _, release := range slices.Backward(releases) { // the key first, which is read after the certificate
		release()
	}
	_, err = nstest.Must(kvWriter.Receive())
	n.must(err)
	_, err = settingsWriter.Receive() // a refusal, if this machine needed more than maxSaveTime to get here
	n.must(err)
	n.expect("GET", "/api/v1/kv/namespace/late", "", http.StatusOK)
	n.awaitHealth("credentials ok")
	n.awaitHealth("certificates ok")
	n.expect("POST", "/api/v1/session", `{"token": "new"}`, http.StatusUnauthorized)
	n.expect("POST", "/api/v1/session", `{"name": "new", "password": "new"}`, http.StatusUnauthorized)
}

// The right password still works during a hang, so a 503 tells a caller as much as a 401.
func TestWrongPasswordsCountWhileTheDiskHangs(t *testing.T) {
	t.Parallel()
	users, tokens := filepath.Join(t.TempDir(), "users"), filepath.Join(t.TempDir(), "tokens")
	writeFile(t, users, "")
	writeFile(t, tokens, "")
	log, stop := start(t, map[string]string{"auth.usersFile": users, "auth.tokensFile": tokens, "http.failedLoginsPerMinute": "1"})
	n := &diskNode{liveServer: attach(t, log, stop), client: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}}
	n.client.Jar, _ = cookiejar.New(nil)
	nstest.HoldFile(t, users)
	nstest.HoldFile(t, tokens)
	n.awaitHealth("credentials failed: the disk does not respond")

	n.expect("POST", "/api/v1/session", `{"token": "new"}`, http.StatusServiceUnavailable) // must not use up the limit
	n.expect("POST", "/api/v1/session", `{"name": "anna", "password": "wrong"}`, http.StatusServiceUnavailable)
	n.expect("POST", "/api/v1/session", `{"name": "bo", "password": "wrong"}`, http.StatusTooManyRequests)
	if _, metrics := n.call("GET", "/metrics", ""); !strings.Contains(metrics, `auth_failures_total{reason="session"} 1`) {
		t.Errorf("the metrics do not count the failure:\n%s", metrics)
	}
}
