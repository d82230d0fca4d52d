package cli

import (
	"errors"
	"net"
	"net/url"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
	"fingerpost/internal/text/texttable"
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

const brokers = `BROKER  ROLE    ZONE  STATE  EXPIRES-IN  VERSION
a       master  east  live   1m          5.5.0
b       master  west  live   2m          5.5.0
# total 2
`

func TestStatesRolesAndDifferingZonesStay(t *testing.T) {
	const withoutVersion = `BROKER  ROLE    ZONE  STATE  EXPIRES-IN
a       master  east  live   1m
b       master  west  live   2m
# In each row: VERSION 5.5.0
# total 2
`
	const narrowest = `BROKER  ROLE    ZONE  STATE
a       master  east  live
b       master  west  live
# In each row: VERSION 5.5.0
# To see EXPIRES-IN, pipe the output.
# total 2
`
	for width, want := range map[int]string{48: brokers, 47: withoutVersion, 27: narrowest, 26: brokers} {
		if got := string(fitTable([]byte(brokers), width, lang.English)); got != want {
			t.Errorf("in %d columns: got\n%swant\n%s", width, got, want)
		}
	}
}

func TestNotesStateHiddenSharedValues(t *testing.T) {
	const (
		header = "TOPIC   TYPE    MESSAGE  CLUSTERS                ORDER\n"
		orders = "Orders  normal  FIFO     Shipping,Shop,Stocking  yes\n"
		audit  = "Audit   normal  NORMAL   Shipping,Shop,Stocking  yes\n"
	)
	for _, c := range []struct {
		name, table string
		width       int
		want        string
	}{
		{name: "all fits", table: header + orders, width: 54, want: header + orders},
		{name: "values share a note", table: header + orders, width: 38, want: `TOPIC   TYPE    CLUSTERS
Orders  normal  Shipping and 2 more
# In each row: MESSAGE FIFO, ORDER yes
`},
		{name: "one note would wrap", table: header + orders, width: 37, want: `TOPIC   TYPE    CLUSTERS
Orders  normal  Shipping and 2 more
# In each row: MESSAGE FIFO
# In each row: ORDER yes
`},
		{name: "differing values stay, and a long hidden list is shortened", table: header + orders + audit, width: 37, want: `TOPIC   TYPE    MESSAGE
Orders  normal  FIFO
Audit   normal  NORMAL
# In each row: ORDER yes
# In each row: CLUSTERS Shipping and 2 more
`},
		{name: "no rows", table: header + "# total 0\n", width: 11, want: "TOPIC  TYPE\n# total 0\n"},
	} {
		if got := string(fitTable([]byte(c.table), c.width, lang.English)); got != c.want {
			t.Errorf("%s: got\n%swant\n%s", c.name, got, c.want)
		}
	}
}

// A broker of 5.x has a topic with its name, which by default is that of its host.
func TestTopicsOfARealBrokerFit80Columns(t *testing.T) {
	const updated = "2026-01-02T03:04:05.678Z"
	for broker, want := range map[string]string{
		"broker-a":              "TOPIC TYPE READ WRITE PERM WORKS",
		"laptop-17.example.com": "TOPIC READ WRITE PERM WORKS",
	} {
		tb := texttable.New("TOPIC", "TYPE", "MESSAGE", "CLUSTERS", "BROKERS", "READ", "WRITE", "PERM", "WORKS", "ORDER", "UPDATED")
		tb.Row("QuickStartTopic", "normal", "NORMAL", "DefaultCluster", 1, 4, 4, "RW-", "read,write", false, updated)
		tb.Row("rmq_sys_SYNC_BROKER_MEMBER_"+broker, "system", "NORMAL", "DefaultCluster", 1, 1, 1, "--X", "", false, updated)
		got := fitTable(tb.Bytes(), 80, lang.English)
		if rows, _ := parseTable(string(got)); widestLine(got) > 80 || strings.Join(rows[0], " ") != want {
			t.Errorf("got\n%swant the columns %s", got, want)
		}
	}
}

func TestOtherTablesKeepTheirColumns(t *testing.T) {
	for _, text := range []string{"STATE     BROKERS\ndraining  3\n", "KEY  VALUE  SOURCE\nk    v      flag\n"} {
		if got := string(fitTable([]byte(text), 12, lang.English)); got != text {
			t.Errorf("%q becomes %q", text, got)
		}
	}
}

func FuzzFitTable(f *testing.F) {
	f.Add(clusters, uint8(40))
	f.Add(strings.TrimSpace(brokers), uint8(40))
	countLines := func(s string) int {
		return strings.Count(s, "\n") - strings.Count(s, "\n# To see ") - strings.Count(s, "\n# In each row: ")
	}
	f.Fuzz(func(t *testing.T, text string, width uint8) {
		text += "\n"
		if got := string(fitTable([]byte(text), int(width), lang.English)); countLines(got) != countLines(text) {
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
		got := explainBehindProxy(err, explainDirect(err, "http://ns1:8876"), proxy)
		if strings.Contains(got.Error(), "proxy 127.0.0.1:3128") != isNamed || strings.Contains(got.Error(), "secret") {
			t.Errorf("%v: got %v", err, got)
		}
	}
}
