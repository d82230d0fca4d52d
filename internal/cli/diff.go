package cli

import (
	"encoding/json"
	"reflect"
	"strings"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/internal/peers"
	"fingerpost/internal/text/texttable"
	"fingerpost/registry"
)

// Diff is `fingerpost diff`.
type Diff struct {
	A       string        `arg:"" help:"HOST:PORT of a name server's remoting port; it may be a Java one."`
	B       string        `arg:"" help:"HOST:PORT of the other name server."`
	Timeout time.Duration `default:"10s" help:"How long to wait for each response."`
	legacyDiffFlags
}

// KindSetting is the kind of a difference in settings.
const KindSetting = "setting"

// Run compares two name servers as a server compares itself with its peers. The servers are read
// one after the other, so a change in between shows as a difference.
func (c *Diff) Run(e *Env) error {
	var servers [2]*nsclient.Client
	for i, addr := range []string{c.A, c.B} {
		client, err := DialRemoting(e, addr, c.Timeout)
		if err != nil {
			return err
		}
		defer client.Close()
		servers[i] = client
	}
	found, err := peers.Compare(e.Ctx, servers[0], servers[1], []string{registry.OrderNamespace})
	if err != nil {
		return ExplainError(err, c.A+" or "+c.B)
	}
	tb := texttable.New("KIND", "NAME", "A", "B")
	for _, d := range found.Differences {
		tb.Row(d.Kind, peers.Name(&d), formatFacts(d.Here), formatFacts(d.There))
	}
	// Routes show the effect of some settings only once a broker fails.
	var settings [2]map[string]string
	for i, s := range servers {
		if settings[i], err = ReadSettings(e.Ctx, s); err != nil {
			found.Notes = append(found.Notes, "settings: "+err.Error())
			break
		}
	}
	for rule := range reflect.TypeFor[registry.Rules]().Fields() {
		key := rule.Tag.Get("key")
		if a, b := settings[0][key], settings[1][key]; a != b && a != "" && b != "" { // older servers lack some
			tb.Row(KindSetting, key, a, b)
		}
	}
	tb.Note("A %s  B %s  different %d", c.A, c.B, tb.Rows())
	for _, n := range found.Notes {
		tb.Note("not compared: %s", n)
	}
	if _, err := e.Stdout.Write(tb.Bytes()); err != nil {
		return err
	}
	if tb.Rows() > 0 {
		return ErrDifferent
	}
	return nil
}

// formatFacts formats what one side has, "" if it has nothing.
func formatFacts(f map[string]any) string {
	if f == nil {
		return ""
	}
	text, _ := json.Marshal(f) // with sorted keys
	return strings.Trim(string(text), "{}")
}
