package server

import (
	"context"
	"crypto/hmac"
	"crypto/sha1"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fingerpost/config"
	"fingerpost/internal/auth"
	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// guardedNode is a running server for the tests of access rules and limits.
type guardedNode struct {
	t              *testing.T
	log            *nstest.Output
	remoting, http string
	token          string // sent with HTTP requests; at first the administrator's
}

// startGuarded starts a server with settings of the form key=value. A leading dot stands for remoting.access.
func startGuarded(t *testing.T, settings ...string) *guardedNode {
	t.Helper()
	flags := map[string]string{"dataDir": t.TempDir()}
	for _, setting := range settings {
		if strings.HasPrefix(setting, ".") {
			setting = "remoting.access" + setting
		}
		key, value, _ := strings.Cut(setting, "=")
		flags[key] = value
	}
	log, _ := start(t, flags)
	serving := log.Line(t, "serving")
	token, _ := auth.ReadToken(filepath.Join(flags["dataDir"], "admin-token")) // none with credential files
	return &guardedNode{t: t, log: log, remoting: fmt.Sprint(serving["remoting"]), http: fmt.Sprint(serving["http"]), token: token}
}

const behindProxy = "remoting.trustedProxies=127.0.0.1"

// dial connects to the remoting port. A non-empty from is sent as the source address in a PROXY header.
func (n *guardedNode) dial(from string) *nstest.Client {
	n.t.Helper()
	c, err := nstest.Dial(n.remoting, wire.JSONHeader)
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(func() { c.Close() })
	if from != "" {
		if err := c.Write([]byte("PROXY TCP4 " + from + " 127.0.0.1 1 2\r\n")); err != nil {
			n.t.Fatal(err)
		}
	}
	return c
}

func (n *guardedNode) refuses(c *nstest.Client, code wire.RequestCode, ext wire.Fields, body string) bool {
	n.t.Helper()
	resp, err := c.Call(code, ext, []byte(body))
	if err != nil {
		n.t.Fatal(err)
	}
	return resp.Code == int32(wire.NoPermission)
}

// send returns an HTTP response whose body is closed at the end of the test.
func (n *guardedNode) send(request, body string) (int, io.Reader) {
	n.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	if !strings.HasPrefix(path, "/") {
		path = "/api/v1/" + path
	}
	req, err := http.NewRequestWithContext(n.t.Context(), method, "http://"+n.http+path, strings.NewReader(body))
	if err != nil {
		n.t.Fatal(err)
	}
	req.Close = true
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Authorization", "Bearer "+n.token)
	resp, err := (&http.Client{Timeout: time.Minute}).Do(req)
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(func() { resp.Body.Close() })
	return resp.StatusCode, resp.Body
}

func (n *guardedNode) expect(want int, request, body string) string {
	n.t.Helper()
	status, r := n.send(request, body)
	text, err := io.ReadAll(r)
	if status != want || err != nil {
		n.t.Fatalf("%s: %d %.300s, %v; want %d", request, status, text, err, want)
	}
	return string(text)
}

// await waits until a condition holds.
func (n *guardedNode) await(what string, holds func() bool) {
	n.t.Helper()
	for deadline := time.Now().Add(20 * time.Second); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			n.t.Fatalf("waited in vain for %s\n%s", what, n.log)
		}
	}
}

func (n *guardedNode) awaitMetric(line string) {
	n.t.Helper()
	n.await(line, func() bool { return strings.Contains(n.expect(200, "GET /metrics", ""), line+"\n") })
}

func writeKeysFile(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "acl.yml")
	writeFile(t, file, "accounts:\n- accessKey: RocketMQ\n  secretKey: 12345678\n  admin: true\n- accessKey: service\n  secretKey: 87654321\n")
	return file
}

// signedTopic returns the signed fields of a request about the topic T.
func signedTopic(accessKey, secret, body string) wire.Fields {
	mac := hmac.New(sha1.New, []byte(secret))
	mac.Write([]byte(accessKey + "T" + body))
	return wire.Fields{
		{Name: "topic", Value: "T"},
		{Name: "AccessKey", Value: accessKey},
		{Name: "Signature", Value: base64.StdEncoding.EncodeToString(mac.Sum(nil))},
	}
}

func TestAccessRules(t *testing.T) {
	classes := map[string][]wire.RequestCode{
		"client": {
			wire.GetRouteInfoByTopic, wire.GetBrokerClusterInfo, wire.GetRouteInfoByTopic,
		}, // later lookups take the fast path
		"broker": {
			wire.RegisterBroker, wire.UnregisterBroker, wire.RegisterTopicInNamesrv,
			wire.QueryDataVersion, wire.GetBrokerMemberGroup, wire.BrokerHeartbeat,
		},
		"admin": {
			wire.PutKVConfig, wire.GetKVConfig, wire.DeleteKVConfig,
			wire.WipeWritePermOfBroker, wire.GetAllTopicListFromNamesrv, wire.DeleteTopicInNamesrv,
			wire.GetKVListByNamespace, wire.GetTopicsByCluster, wire.GetSystemTopicListFromNS,
			wire.GetUnitTopicList, wire.GetHasUnitSubTopicList, wire.GetHasUnitSubUnunitTopicList,
			wire.AddWritePermOfBroker,
		},
		"config": {wire.UpdateNamesrvConfig, wire.GetNamesrvConfig},
	}
	const guarded = "broker admin config"
	words := strings.NewReplacer("ON", "remotingProtection=on", "KEYS", ".keysFile="+writeKeysFile(t),
		"HERE", "192.0.2.1", "OTHER", "192.0.2.9", "FORMS", "legacy.forms=true")
	for _, c := range []struct {
		settings string
		// The request classes that are refused without a signature (unsigned) and with a signature (signed).
		unsigned, signed string
		warning          string
	}{
		{settings: ".client=closed", unsigned: "client", signed: "client"},
		{settings: ".broker=closed remotingProtection=off", unsigned: "broker", signed: "broker"},
		{settings: ".admin=closed remotingProtection=log", unsigned: "admin", signed: "admin"},
		{settings: ".config=closed", unsigned: "config", signed: "config"},
		{settings: ".client=listed .clientAddresses=OTHER", unsigned: "client", signed: "client"},
		{settings: ".client=listed .clientAddresses=HERE .brokerAddresses=OTHER", unsigned: guarded, signed: guarded},
		{settings: ".clientAddresses=OTHER", warning: "set remoting.access.client=listed"},
		{settings: "KEYS", warning: "keysFile restricts nothing"},
		{settings: "KEYS .client=signed .admin=signed", unsigned: "client admin"},
		{settings: "KEYS .broker=either .brokerAddresses=HERE .client=either .clientAddresses=OTHER", unsigned: "client"},
		{settings: "KEYS remotingProtection=log"},
		{settings: "ON", unsigned: guarded, signed: guarded, warning: "set remoting.access.brokerAddresses and remoting.access.adminAddresses, or remove"},
		{settings: "ON FORMS", unsigned: guarded, signed: guarded, warning: "all broker requests are refused"},
		{settings: "ON KEYS", unsigned: guarded},
		{settings: "ON KEYS .brokerAddresses=HERE .adminAddresses=OTHER", unsigned: guarded, signed: "admin"},
		{settings: "ON .brokerAddresses=HERE .adminAddresses=HERE .configAddresses=OTHER", unsigned: "config", signed: "config"},
		{settings: "ON .brokerAddresses=HERE .adminAddresses=HERE", warning: "remoting.access.config=closed"},
		{settings: "ON .adminAddresses=HERE", warning: "every address can register brokers"},
		{settings: "ON .brokerAddresses=HERE", warning: "the addresses of brokers can delete topics"},
		{settings: "ON FORMS .adminAddresses=HERE", unsigned: "broker config", signed: "broker config"},
		{settings: "ON FORMS .brokerAddresses=HERE", unsigned: "admin config", signed: "admin config"},
		{settings: "FORMS .brokerAddresses=OTHER", unsigned: guarded, signed: guarded},
		{settings: "FORMS .adminAddresses=OTHER", unsigned: "admin config", signed: "admin config"},
		{settings: "FORMS .configAddresses=OTHER", unsigned: "config", signed: "config"},
		{settings: "FORMS remotingProtection=off .brokerAddresses=OTHER", warning: "brokerAddresses restricts nothing"},
	} {
		t.Run(c.settings, func(t *testing.T) {
			settings := []string{behindProxy, "http.listen="}
			for word := range strings.FieldsSeq(c.settings) {
				settings = append(settings, words.Replace(word))
			}
			n := startGuarded(t, settings...)
			if !strings.Contains(n.log.String(), c.warning) {
				t.Errorf("no warning %q:\n%s", c.warning, n.log)
			}
			conn := n.dial("192.0.2.1")
			check := func(refused string, ext wire.Fields) {
				for class, codes := range classes {
					want := strings.Contains(refused, class)
					for _, code := range codes {
						hasOwnList := code == wire.UpdateNamesrvConfig && !want // see TestSettingsNeedAListedAddress
						if !hasOwnList && n.refuses(conn, code, ext, "") != want {
							t.Errorf("%d with %v: refused is %v", code, ext, !want)
						}
					}
				}
			}
			signed := signedTopic("RocketMQ", "12345678", "")
			check(c.signed, signed)
			check(c.unsigned, signed[:1])
		})
	}
}

func TestSettingsNeedAListedAddress(t *testing.T) {
	n := startGuarded(t, behindProxy, ".config=signed", ".configAddresses=192.0.2.1", ".keysFile="+writeKeysFile(t), ".replayWindow=0s")
	for from, want := range map[string]bool{"": false, "192.0.2.1": false, "192.0.2.2": true} {
		if n.refuses(n.dial(from), wire.UpdateNamesrvConfig, signedTopic("RocketMQ", "12345678", ""), "") != want {
			t.Errorf("from %q: refused is %v", from, !want)
		}
	}
	n.awaitMetric(`access_denied_total{class="config",reason="unlisted",sender="admin"} 1`)
	n.awaitMetric(`access_denied_total{class="admin",reason="unlisted",sender="admin"} 0`)
}

func TestLargeLocalUpdateIsApplied(t *testing.T) {
	n := startGuarded(t, ".adminAddresses=192.0.2.1")
	n.refuses(n.dial(""), wire.UpdateNamesrvConfig, nil, strings.Repeat("# comment\n", 5000)+"productEnvName=padded\n")
	if !strings.Contains(n.expect(200, "GET config", ""), "padded") {
		t.Error("the change was lost")
	}
}

func TestSignedRequests(t *testing.T) {
	t.Parallel()
	keys := writeKeysFile(t)
	n := startGuarded(t, behindProxy, "remotingProtection=on", ".client=signed", ".keysFile="+keys)
	conn, valid := n.dial("192.0.2.1"), signedTopic("RocketMQ", "12345678", "")
	large := strings.Repeat(" ", 200_000) + "{}"
	zone := wire.Fields{{Name: wire.FieldZoneMode, Value: "true"}, {Name: wire.FieldZoneName, Value: "east"}}
	ofJava := wire.Fields{
		{Name: "topic", Value: "主题 T7"},
		{Name: "AccessKey", Value: "RocketMQ"},
		{Name: "SecurityToken", Value: "tok"},
		{Name: "Signature", Value: "StxWQdqxNlnoE6qc38NhJD19rk0="},
	}
	for what, refused := range map[string]bool{
		"a change":           n.refuses(conn, wire.DeleteTopicInNamesrv, valid, ""),
		"its repetition":     n.refuses(conn, wire.DeleteTopicInNamesrv, valid, ""),
		"Java's signature":   n.refuses(conn, wire.RegisterTopicInNamesrv, ofJava, `{"queueDatas":[]}`),
		"a large body":       n.refuses(conn, wire.RegisterTopicInNamesrv, signedTopic("RocketMQ", "12345678", large), large),
		"a zone added later": n.refuses(conn, wire.GetRouteInfoByTopic, append(signedTopic("service", "87654321", ""), zone...), ""),
	} {
		if refused {
			t.Errorf("%s is refused", what)
		}
	}
	for reason, ext := range map[string]wire.Fields{
		"unsigned":        nil,
		"unknown-key":     signedTopic("unknown", "", ""),
		"wrong-signature": signedTopic("RocketMQ", "12345679", ""),
		"key-not-allowed": signedTopic("service", "87654321", ""),
		"replayed":        valid,
	} {
		if !n.refuses(n.dial("192.0.2.2"), wire.DeleteTopicInNamesrv, ext, "") {
			t.Errorf("%s: served, want a refusal", reason)
		}
		n.awaitMetric(`access_denied_total{class="admin",reason="` + reason + `",sender="admin"} 1`)
	}
	writeFile(t, keys, "accessKey: RocketMQ\nsecretKey: replaced\n")
	n.await("the new secret", func() bool { return n.refuses(conn, wire.GetAllTopicListFromNamesrv, valid, "") })
}

func TestMissingKeysFileStopsTheStart(t *testing.T) {
	dir := t.TempDir()
	flags := map[string]string{"bindAddress": "127.0.0.1", "listenPort": "0", "http.listen": "", "remoting.access.keysFile": filepath.Join(dir, "missing")}
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	err := Run(ctx, Options{SettingsSource: config.Source{Flags: flags, Home: dir, State: dir}, LogOutput: io.Discard})
	if err == nil || !strings.Contains(err.Error(), "remoting.access.keysFile") {
		t.Errorf("got %v, want an error that names remoting.access.keysFile", err)
	}
}

// selfSigned returns the files of a new certificate, and a client configuration that trusts it.
func selfSigned(t *testing.T, name string) (cert, key string, trusting *tls.Config) {
	t.Helper()
	cert, key = filepath.Join(t.TempDir(), "cert"), filepath.Join(t.TempDir(), "key")
	writeKeyPair(t, cert, key, name)
	bundle, err := readCABundle(cert)
	if err != nil {
		t.Fatal(err)
	}
	return cert, key, &tls.Config{RootCAs: bundle.pool, ServerName: "localhost"}
}

func TestTLSMinimumVersions(t *testing.T) {
	cert, key, client := selfSigned(t, "server")
	for _, raised := range []string{"tls.server.minVersion", "http.tls.minVersion"} {
		n := startGuarded(t, raised+"=1.3", "tls.server.certPath="+cert, "tls.server.keyPath="+key, "http.tls.certFile="+cert, "http.tls.keyFile="+key)
		for setting, addr := range map[string]string{"tls.server.minVersion": n.remoting, "http.tls.minVersion": n.http} {
			for name, version := range tlsVersions {
				client.MaxVersion = version
				conn, err := tls.Dial("tcp", addr, client.Clone())
				if err == nil {
					conn.Close()
				}
				if wantRefusal := setting == raised && name == "1.2"; (err != nil) != wantRefusal {
					t.Errorf("%s=1.3, TLS %s at the port of %s: %v, want refusal: %t", raised, name, setting, err, wantRefusal)
				}
			}
		}
	}
}

func TestRolesOfClientCertificates(t *testing.T) {
	cert, key, client := selfSigned(t, "server")
	trusted, trustedKey, _ := selfSigned(t, "bridge")
	untrusted, untrustedKey, _ := selfSigned(t, "bridge")
	roles := filepath.Join(t.TempDir(), "roles")
	writeFile(t, roles, "cn:bridge registrar bridge-*\n")
	n := startGuarded(t, "http.tls.certFile="+cert, "http.tls.keyFile="+key, "http.tls.clientCAFile="+trusted, "auth.certRolesFile="+roles)
	whoAmI := func(cert, key string) string {
		conf := client.Clone()
		if pair, err := tls.LoadX509KeyPair(cert, key); err == nil {
			conf.Certificates = []tls.Certificate{pair}
		}
		c := http.Client{Timeout: time.Minute, Transport: &http.Transport{TLSClientConfig: conf, DisableKeepAlives: true}}
		resp, err := c.Get("https://" + n.http + "/api/v1/whoami")
		if err != nil {
			return "failed"
		}
		defer resp.Body.Close()
		body, _ := io.ReadAll(resp.Body)
		return string(body)
	}
	for want, got := range map[string]string{
		`"principal":"cert:cn:bridge"`: whoAmI(trusted, trustedKey),
		`"role":"registrar"`:           whoAmI(trusted, trustedKey),
		`"role":"none"`:                whoAmI("", ""),
		"failed":                       whoAmI(untrusted, untrustedKey),
	} {
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	if n.token != "" {
		t.Error("an administrator token was created")
	}
}

func TestRegistrarWithoutTopicPatterns(t *testing.T) {
	token, file := auth.NewToken(), filepath.Join(t.TempDir(), "tokens")
	line, err := auth.TokenLine(token, "bridge", "registrar", []string{"bridge-*"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, file, line)
	n := startGuarded(t, "auth.tokensFile="+file)
	n.token = token
	n.expect(201, "PUT "+bridgeMember, bridgeWithTopics(2))
	n.expect(403, "PUT brokers/other/members/0", bridgeWithTopics(2))
	if !strings.Contains(n.log.String(), "registrars without topic patterns") {
		t.Errorf("want a warning about registrars without topic patterns, got:\n%s", n.log)
	}
}
