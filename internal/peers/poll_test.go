package peers_test

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/peers"
	"fingerpost/internal/testing/testcert"
	"fingerpost/remoting/wire"
)

func TestPollIsOneRequest(t *testing.T) {
	for _, java := range []bool{false, true} {
		t.Run(fmt.Sprintf("java=%v", java), func(t *testing.T) {
			inSet(t, func(t *testing.T, s *nodeSet) {
				s.register(brokerA, "b:1")
				s.nodes["b:1"].java = java
				s.watch("a:1", nil)
				time.Sleep(poll / 2)
				s.nodes["b:1"].takeRequestCount(wire.GetBrokerClusterInfo)
				time.Sleep(poll)
				if n := s.nodes["b:1"].takeRequestCount(wire.GetBrokerClusterInfo); n != 1 {
					t.Errorf("%d requests, want 1", n)
				}
			})
		})
	}
}

func TestOwnAddressIsPolledOnlyOnceAnotherNodeHasIt(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "b:1")
		self := s.nodes["a:1"]
		w := s.watch("a:1", withPeers("a:1"))
		synctest.Wait()
		self.takeRequestCount(wire.GetBrokerClusterInfo)
		time.Sleep(3 * poll)
		if n := self.takeRequestCount(wire.GetBrokerClusterInfo); n > 0 || w.Behind() {
			t.Errorf("%d polls of itself; behind: %v, want 0 and false", n, w.Behind())
		}
		s.move("a:1", "b:1")
		time.Sleep(interval)
		if addr, _ := w.RouteSource(); addr != "a:1" || w.Report(addr).State != peers.Reachable {
			t.Errorf("routes come from %q; the peers are %+v, want a:1 as a reachable source", addr, w.List())
		}
	})
}

func TestPollsResumeWithoutADelay(t *testing.T) {
	for _, pause := range []time.Duration{poll / 2, poll} {
		t.Run(pause.String(), func(t *testing.T) {
			inSet(t, func(t *testing.T, s *nodeSet) {
				s.register(brokerA, "a:1", "b:1")
				s.watch("a:1", withPeers("b:1"))
				time.Sleep(pause)
				s.remove(brokerA, "a:1")
				began := time.Now()
				if wantRoute(t, s.client("a:1"), "A", brokerA.addr); time.Since(began) > 0 {
					t.Errorf("the lookup took %v, want no delay", time.Since(began))
				}
			})
		})
	}
}

func TestWhichPeersSupplyRoutes(t *testing.T) {
	isPeer := func(req *wire.Command) bool { return req.Ext.Text(wire.FieldDigests).Present }
	for name, x := range map[string]struct {
		alter func(req, resp *wire.Command)
		want  string
	}{
		"it advertises addresses until it knows the node": {want: brokerA.addr, alter: func(req, resp *wire.Command) {
			if req.Opaque == 1 {
				resp.Ext.Set(wire.FieldAdvertised, "true")
			}
		}},
		"it always advertises addresses": {alter: func(_, resp *wire.Command) { resp.Ext.Set(wire.FieldAdvertised, "true") }},
		"it does not say which members are services": {alter: func(req, resp *wire.Command) {
			if !isPeer(req) {
				*resp = *wire.Response(wire.SystemError, req.Opaque)
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			inSet(t, func(t *testing.T, s *nodeSet) {
				s.register(brokerA, "b:1")
				s.nodes["b:1"].alterResponses(x.alter)
				s.watch("a:1", nil)
				time.Sleep(startRetries)
				wantRoute(t, s.client("a:1"), "A", x.want)
			})
		})
	}
}

func TestPollsDoNotHurryAComparisonThatFails(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "b:1")
		b := s.nodes["b:1"]
		b.java = true
		b.alterResponses(func(req, resp *wire.Command) {
			if wire.RequestCode(req.Code) == wire.GetAllTopicListFromNamesrv {
				resp.Body = []byte("[")
			}
		})
		w := s.watch("a:1", nil)
		time.Sleep(poll)
		b.takeDialCount()
		time.Sleep(recheck / 2)
		if n := b.takeDialCount(); n > 0 || w.Report("b:1").State != peers.Unreachable {
			t.Errorf("%d comparisons: %+v, want 0 and b:1 unreachable", n, w.List())
		}
	})
}

// refusingCertificates returns TLS configurations for a server and a client. The server rejects the client's certificate.
func refusingCertificates() (server, client *tls.Config) {
	cert := testcert.New(testcert.Options{}).TLS()
	server = &tls.Config{
		Certificates: []tls.Certificate{cert}, ClientAuth: tls.VerifyClientCertIfGiven, ClientCAs: x509.NewCertPool(),
		MaxVersion: tls.VersionTLS12, // with 1.3 the refusal comes after the client's handshake
	}
	offer := func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &cert, nil }
	return server, &tls.Config{InsecureSkipVerify: true, GetClientCertificate: offer}
}

func TestPeerThatRefusesTheClientCertificateIsPolled(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "b:1")
		server, client := refusingCertificates()
		var open atomic.Int32
		var isReady atomic.Bool
		b := s.nodes["b:1"]
		b.distance = time.Millisecond // such a connection buffers, and TLS may send an alert while the client is writing
		b.fakeServer = func(c net.Conn) {
			open.Add(1)
			defer open.Add(-1)
			b.forward(tls.Server(c, server), func(req, resp *wire.Command) {
				if !isReady.Load() {
					*resp = *wire.Response(wire.SystemError, req.Opaque)
				}
			})
		}
		s.watch("a:1", func(o *peers.Options) {
			o.Addrs, o.Client.TLS = []string{"b:1"}, func() *tls.Config { return client }
		})
		time.Sleep(poll / 2)
		if n := open.Load(); n > 0 {
			t.Errorf("%d connections remain after failures, want 0", n)
		}
		isReady.Store(true)
		time.Sleep(poll)
		wantRoute(t, s.client("a:1"), "A", brokerA.addr)
	})
}

func TestComparisonsKeepTrackOfAPeerThatIsNotPolled(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, "a:1", "b:1")
		w := s.watch("a:1", withPeers("b:1"))
		time.Sleep(2 * poll)
		s.register(brokerB, "c:1")
		s.move("b:1", "c:1")
		for _, step := range []struct {
			after     time.Duration
			isForeign bool // only once the differences are confirmed
		}{{after: interval}, {after: recheck, isForeign: true}} {
			time.Sleep(step.after)
			if notes := w.Report("b:1").Notes; slices.Contains(notes, peers.NoteOtherCluster) != step.isForeign {
				t.Errorf("%+v: the notes are %q, want NoteForeign present = %v", step, notes, step.isForeign)
			}
		}
	})
}
