package overview

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"strings"
	"syscall"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/nsclient"
	"fingerpost/internal/peers"
	"fingerpost/remoting/wire"
)

func TestAdviceNamesAWrongPort(t *testing.T) {
	_, fromHTTP := wire.ReadFrame(strings.NewReader("HTTP/1.1 400 Bad Request\r\n\r\n"), 0)
	_, tooLarge := wire.ReadFrame(strings.NewReader("\x02\x00\x00\x00\x00\x00\x00\x02{}"), 0)
	for cause, wantPort := range map[error]bool{
		fromHTTP: true,
		&nsclient.Error{Code: wire.RequestCodeNotSupported}: true,
		&nsclient.Error{Code: wire.NoPermission}:            false,
		tooLarge:                                            false,
		io.EOF:                                              false,
		syscall.ECONNREFUSED:                                false,
	} {
		var facts diagnosisFacts
		facts.server.Peers = []peers.Report{{Peer: api.Peer{Peer: "ns2:9876", State: peers.Unreachable, LastError: cause.Error()}}}
		if help := facts.findPeerProblems()[0].Help.Template; strings.Contains(help, "port") != wantPort {
			t.Errorf("%v: the advice is %q", cause, help)
		}
	}
}

// alertFromPeer returns the error of a TLS connection that has received the alert with this number.
func alertFromPeer(number tls.AlertError) error {
	return fmt.Errorf("request 106 to ns2:9876: %w", &net.OpError{Op: "remote error", Err: number})
}

func TestAdviceNamesARefusalOnlyForAlertsAboutCertificates(t *testing.T) {
	for cause, wantRefusal := range map[error]bool{
		alertFromPeer(42):  true,  // bad certificate
		alertFromPeer(43):  true,  // unsupported certificate
		alertFromPeer(45):  true,  // expired certificate
		alertFromPeer(46):  true,  // unknown certificate, from Java 4.9.7
		alertFromPeer(48):  true,  // unknown certificate authority
		alertFromPeer(116): true,  // certificate required
		alertFromPeer(40):  false, // handshake failure
		alertFromPeer(70):  false, // protocol version not supported
		alertFromPeer(80):  false, // internal error

		&net.OpError{Op: "local error", Err: tls.AlertError(42)}:                        false,
		&tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}}:            false,
		fmt.Errorf("request 106 to certificate.example:9876: %w", alertFromPeer(40)):    false,
		fmt.Errorf("request 106 to certificate.example:9876: %w", syscall.ECONNREFUSED): false,
	} {
		var facts diagnosisFacts
		facts.server.Peers = []peers.Report{{Peer: api.Peer{State: peers.Unreachable, LastError: cause.Error()}}}
		if help := facts.findPeerProblems()[0].Help.Template; strings.Contains(help, "refused") != wantRefusal {
			t.Errorf("%v: the advice is %q", cause, help)
		}
	}
}

func TestAdviceBlamesOnlyACertificateThatHasFailed(t *testing.T) {
	const (
		checkCertificate = "This server cannot verify its certificate."
		checkOwn         = "It has refused this server's certificate."
		checkProcess     = "Check that it is running"
		cannotRead       = "This server cannot read from it"
		failOver         = "Clients fail over"
		noRoutes         = "Clients that start now get no routes."
	)
	unverified := &tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}}
	refused := alertFromPeer(48)
	stopped, silent := syscall.ECONNREFUSED, context.DeadlineExceeded

	for _, c := range []struct {
		causes                  []error // the finding is that of the first name server
		help, onNode, onConsole string
	}{
		{[]error{unverified}, checkCertificate, cannotRead, cannotRead},
		{[]error{unverified, stopped}, checkCertificate, cannotRead, cannotRead},
		{[]error{stopped, unverified}, checkProcess, failOver, failOver},
		{[]error{refused}, checkOwn, cannotRead, cannotRead},
		{[]error{refused, stopped}, checkOwn, cannotRead, cannotRead},
		{[]error{stopped, refused}, checkProcess, failOver, failOver},
		{[]error{stopped, silent}, checkProcess, failOver, noRoutes},
		{[]error{silent}, checkProcess, failOver, noRoutes},
		{[]error{io.EOF}, checkProcess, failOver, noRoutes},
	} {
		for isConsole, effect := range map[bool]string{false: c.onNode, true: c.onConsole} {
			var facts diagnosisFacts
			facts.isStandaloneConsole = isConsole
			for _, cause := range c.causes {
				facts.server.Peers = append(facts.server.Peers, peers.Report{Peer: api.Peer{State: peers.Unreachable, LastError: cause.Error()}})
			}

			got := facts.findPeerProblems()[0]
			if !strings.HasPrefix(got.Help.Template, c.help) || !strings.HasPrefix(got.Effect.Template, effect) {
				t.Errorf("%v, console %t: got %q and %q, want %q and %q", c.causes, isConsole, got.Effect.Template, got.Help.Template, effect, c.help)
			}
			if isRed := got.Level == levelBad; isRed != isConsole {
				t.Errorf("%v, console %t: the level is %s", c.causes, isConsole, got.Level)
			}
		}
	}
}

func TestAdviceDoubtsTheEnvironmentOnlyIfBrokersDiffer(t *testing.T) {
	for kind, wantDoubt := range map[string]bool{peers.KindBrokerSet: true, peers.KindBrokerInstance: true, peers.KindRoute: false, peers.KindKV: false} {
		var x finding
		new(diagnosisFacts).fillOutOfSyncFinding(&x, &peers.Report{Peer: api.Peer{Differences: 1, ByKind: map[string]int{kind: 1}}})
		if strings.Contains(x.Help.Template, "environment") != wantDoubt {
			t.Errorf("%s: the advice is %q", kind, x.Help.Template)
		}
	}
}

func TestAdviceOnAPartialWipeDoubtsTheEnvironment(t *testing.T) {
	var node, consoleOfJava, consoleOfFingerpost diagnosisFacts
	consoleOfJava.isStandaloneConsole = true
	consoleOfFingerpost.nameServerReports.AllRunFingerpost = true
	for _, facts := range []*diagnosisFacts{&node, &consoleOfJava, &consoleOfFingerpost} {
		if help := facts.partialWipeHelp(peers.PartialWipe{Broker: "a"}).Template; !strings.Contains(help, "environment") {
			t.Errorf("the advice is %q", help)
		}
	}
}
