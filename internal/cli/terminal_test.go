package cli

import (
	"errors"
	"net"
	"net/url"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
)

const clusters = "CLUSTER  NAMES\nShop     broker-a,broker-b,broker-c,broker-d\n# offline in Shop: broker-x, broker-y, broker-z\n"

func TestOnlyListsAreShortened(t *testing.T) {
	const short = "CLUSTER  NAMES\nShop     broker-a,broker-b and 2 more\n# offline in Shop: broker-x and 2 more\n"
	if got := string(fitTable([]byte(clusters), 40, lang.English)); got != short {
		t.Errorf("got\n%s", got)
	}
	for text, width := range map[string]int{clusters: 120, "KEY    VALUE\npeers  ns1:9876,ns2:9876,ns3:9876,ns4:9876\n": 20, "a,b,c,d": 2, "": 80} {
		if got := string(fitTable([]byte(text), width, lang.English)); got != text {
			t.Errorf("%q becomes %q", text, got)
		}
	}
}

func FuzzFitTable(f *testing.F) {
	f.Add(clusters, uint8(40))
	f.Fuzz(func(t *testing.T, text string, width uint8) {
		text += "\n"
		if got := string(fitTable([]byte(text), int(width), lang.English)); strings.Count(got, "\n") != strings.Count(text, "\n") {
			t.Errorf("%q has other lines than %q", got, text)
		}
	})
}

func TestProxyIsNamedUnlessTheServerResponds(t *testing.T) {
	proxy := &url.URL{Host: "127.0.0.1:3128", User: url.UserPassword("me", "secret")}
	for err, isNamed := range map[error]bool{
		&net.OpError{Op: "proxyconnect", Err: errors.New("refused")}: true,
		&api.Problem{Status: 502, Code: api.CodeForeignAnswer}:       true,
		&api.Problem{Status: 404, Code: "topic-not-found"}:           false,
	} {
		got := explainBehindProxy(err, "http://ns1:8876", proxy)
		if strings.Contains(got.Error(), "proxy 127.0.0.1:3128") != isNamed || strings.Contains(got.Error(), "secret") {
			t.Errorf("%v: got %v", err, got)
		}
	}
}
