package overview

import (
	"io"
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
