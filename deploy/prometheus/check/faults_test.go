package check

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"math/big"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// fault makes an alert fire: the failure, and the setup that it needs.
type fault struct {
	under  []string               // a command that wraps the server's command line
	args   []string               // of the server
	first  func(*server) []string // done before it starts; it returns more args
	before func(*server)          // done when it runs and before anything is wrong
	fault  func(*server)
}

var faults = map[string]fault{
	"FingerpostDown":       {fault: func(s *server) { s.stop() }},
	"FingerpostNotReady":   {args: []string{"--need-wait-for-service", "--wait-seconds-for-service", "600"}, fault: func(*server) {}},
	"FingerpostRestarting": {},
	"FingerpostNoBrokers": {
		before: func(s *server) { s.member("a", 0, "10.0.0.1:10911") },
		fault:  func(s *server) { s.ask("DELETE", "/api/v1/brokers/a/members/0", "") },
	},
	"FingerpostRoutesWithheld": {args: []string{"--need-wait-for-service", "--wait-seconds-for-service", "600"}, fault: func(*server) {}},
	"FingerpostBrokerGone": {before: topicsOfOneBroker, fault: func(s *server) {
		s.conn.Close()
		s.shows("gone_brokers 1")
	}},
	"FingerpostTopicsNotReadable": {before: topicsOfOneBroker, fault: func(s *server) {
		s.conn.Close()
		s.shows("unreadable_topics 2")
	}},
	"FingerpostTopicsNotWritable": {before: topicsOfOneBroker, fault: func(s *server) {
		s.ask("DELETE", "/api/v1/brokers/a/write-perm", "")
		s.shows("unwritable_topics 2")
	}},
	"FingerpostWritePermWiped": {
		before: topicsOfOneBroker,
		fault:  func(s *server) { s.ask("DELETE", "/api/v1/brokers/a/write-perm", "") },
	},
	"FingerpostBrokerReadOnly": {
		before: func(s *server) {
			topicsOfOneBroker(s)
			s.ask("DELETE", "/api/v1/brokers/a/write-perm", "")
			s.member("service", 0, "127.0.0.1:8080", `,"topicConfigTable":{"Feed":{"readQueueNums":1,"writeQueueNums":1,"perm":4}}`)
		},
		fault: func(s *server) {
			answered(s.t, s.send(request(103, `"clusterName":"c","brokerName":"b","brokerId":"0","haServerAddr":"","brokerAddr":"127.0.0.2:10911"`,
				`{"topicConfigSerializeWrapper":{"topicConfigTable":{"T":{"topicName":"T","perm":4},"U":{"topicName":"U","perm":4}}}}`)))
			s.shows("groups_wiped 1")
		},
	},
	"FingerpostConflict": {before: func(s *server) { registers(s, "10.0.0.1:10911") }, fault: func(s *server) {
		many(2, func() {
			registers(s, "10.0.0.2:10911")
			registers(s, "10.0.0.1:10911")
		})
	}},
	"FingerpostRegistrationsRefused": {before: twoAtOneAddress(false), fault: twoAtOneAddress(true)},
	"FingerpostRegistrationsInvalid": {fault: func(s *server) { s.ask("PUT", "/api/v1/brokers/a/members/0", `{"clusterName":"c"}`) }},
	"FingerpostAuthFailures": {fault: func(s *server) {
		many(5, func() { s.ask("GET", "/api/v1/topics", "", "Authorization", "Bearer wrong") })
	}},
	"FingerpostFramesOverLimit": {fault: func(s *server) {
		s.send([]byte{0x7f, 0xff, 0xff, 0xff, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0})
		s.shows(`frames_refused_total{reason="over_limit"} 1`)
	}},
	"FingerpostConnectionsRejected": {args: []string{"--remoting-max-connections", "1"}, fault: func(s *server) {
		s.send(nil)
		s.send(nil)
		s.until("a refused connection", func(text string) bool { return !strings.Contains(text, "connections_rejected_total 0\n") })
	}},
	"FingerpostRequestsFailing": {args: []string{"--need-wait-for-service", "--wait-seconds-for-service", "600"}, fault: func(s *server) {
		many(5, func() { answered(s.t, s.send(request(105, `"topic":"T"`))) })
	}},
	"FingerpostSaveFailing":  {fault: unsaved},
	"FingerpostCheckFailing": {fault: unsaved},
	"FingerpostPeerDown":     {args: []string{"--peers", "127.0.0.1:1"}, fault: func(s *server) { s.shows(`peer_up{peer="127.0.0.1:1"} 0`) }},
	// The scan for expired brokers is put off, so that the broker stays late for as long as the test takes.
	"FingerpostBrokersLate": {args: []string{"--scan-not-active-broker-interval", "600000"}, fault: func(s *server) {
		s.member("a", 0, "10.0.0.1:10911", soon)
		s.shows("late_brokers 1")
	}},
	"FingerpostBrokersSuspended": {args: probing, before: func(s *server) { s.freeze = respondingBroker(s) }, fault: func(s *server) {
		s.freeze()
		s.shows("suspended_brokers 1")
	}},
	"FingerpostBrokersNotProbed": {args: probing, fault: func(s *server) {
		registers(s, "127.0.0.2:10911") // not the host that it registers from
		s.shows(`unreachable_brokers{reason="address-not-allowed"} 1`)
	}},
	"FingerpostAccessDenied": {args: []string{"--remoting-access-admin-addresses", "192.0.2.1"}, fault: func(s *server) {
		answered(s.t, s.send(request(205, `"brokerName":"a"`)))
		s.shows(`access_denied_total{class="admin",reason="unlisted",sender="admin"} 1`)
	}},
	"FingerpostCertificateEnds": {first: pair, fault: func(s *server) {
		ends := certify(s, 3*24*time.Hour)
		s.shows(`tls_certificate_not_after_timestamp_seconds{face="remoting"} ` + strconv.FormatFloat(float64(ends.Unix()), 'g', -1, 64))
	}},
	"FingerpostPeersDiffer": {
		first: func(s *server) []string {
			s.other = start(s.t, fault{})
			return []string{"--peers", s.other.remoting, "--peers-interval", "5s"}
		},
		before: func(s *server) { s.shows(fmt.Sprintf("peer_up{peer=%q} 1", s.other.remoting)) },
		fault: func(s *server) {
			s.other.member("a", 0, "10.0.0.1:10911", `,"answersTools":true`)
			s.shows(fmt.Sprintf(`peer_differences{kind="broker",peer=%q} 1`, s.other.remoting))
		},
	},
	"FingerpostSlowClients":  {args: []string{"--remoting-write-timeout", "2s"}, fault: neverReads},
	"FingerpostBusy":         {under: []string{"env", "GOMAXPROCS=1"}, fault: crowd},
	"FingerpostSlowRequests": {fault: slowly},
	"FingerpostTooManyFiles": {under: []string{"sh", "-c", `ulimit -n 512 && exec "$0" "$@"`}, fault: fillFiles},
}

// topicsOfOneBroker registers broker a with two topics.
func topicsOfOneBroker(s *server) {
	s.conn = s.send(request(103, `"clusterName":"c","brokerName":"a","brokerId":"0","haServerAddr":"","brokerAddr":"10.0.0.1:10911"`,
		`{"topicConfigSerializeWrapper":{"topicConfigTable":{"T":{"topicName":"T"},"U":{"topicName":"U"}}}}`))
	answered(s.t, s.conn)
}

// soon is the shortest timeout of a member.
const soon = `,"heartbeatTimeoutMillis":5000`

// pair creates a long-lived certificate for the remoting port.
func pair(s *server) []string {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		s.t.Fatal(err)
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		s.t.Fatal(err)
	}
	s.key = key
	s.put("key.pem", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
	certify(s, 365*24*time.Hour)
	return []string{"--tls-server-cert-path", filepath.Join(s.dir, "cert.pem"), "--tls-server-key-path", filepath.Join(s.dir, "key.pem")}
}

// certify installs a certificate that expires after a while, and returns when.
func certify(s *server, lasts time.Duration) time.Time {
	ends := time.Now().Add(lasts)
	of := &x509.Certificate{SerialNumber: big.NewInt(ends.Unix()), NotBefore: time.Now().AddDate(0, 0, -90), NotAfter: ends}
	der, err := x509.CreateCertificate(rand.Reader, of, of, s.key.Public(), s.key)
	if err != nil {
		s.t.Fatal(err)
	}
	s.put("cert.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	return ends
}

// registers registers broker a, without topics, at an address.
func registers(s *server, addr string) {
	answered(s.t, s.send(request(103, `"clusterName":"c","brokerName":"a","brokerId":"0","haServerAddr":"","brokerAddr":"`+addr+`"`)))
}

func many(n int, f func()) {
	for range n {
		f()
	}
}

func twoAtOneAddress(second bool) func(*server) {
	return func(s *server) {
		name, want := "a", http.StatusCreated
		if second {
			name, want = "b", http.StatusConflict
		}
		if got := s.member(name, 0, "10.0.0.1:10911"); got != want {
			s.t.Fatalf("the registration is answered with %d, want %d", got, want)
		}
	}
}

// unsaved makes saving the key-value file fail: it puts a file in place of its folder.
func unsaved(s *server) {
	place := filepath.Join(s.dir, "namesrv")
	_ = os.RemoveAll(place)
	if err := os.WriteFile(place, nil, 0o600); err != nil {
		s.t.Fatal(err)
	}
	if got := s.ask("PUT", "/api/v1/kv/n/k", `{"value":"v"}`); got < 500 {
		s.t.Fatalf("the key is saved all the same: %d", got)
	}
}
