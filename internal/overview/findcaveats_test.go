package overview

import (
	"fmt"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/nsclient"
	"fingerpost/internal/peers"
	"fingerpost/remoting/wire"
)

func TestBusyNameServerIsNotBlamedForItsSettings(t *testing.T) {
	for code, want := range map[wire.ResponseCode]string{wire.SystemBusy: "overloaded", wire.SystemError: "enableAllTopicList"} {
		refusal := &nsclient.Error{Code: code}
		var facts diagnosisFacts
		facts.nameServers = []api.NameServer{{Address: "ns1:9876", State: peers.Reachable, Error: refusal.Error()}}
		if got := fmt.Sprint(facts.addMirrorCaveats(nil)[0].Help); !strings.Contains(got, want) {
			t.Errorf("%v: the help is %s, want it to say %q", code, got, want)
		}
	}
}
