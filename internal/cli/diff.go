package cli

import (
	"encoding/json"
	"errors"
	"reflect"
	"slices"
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
// one after the other, so a change in between shows as a difference. If a DNS name has several nodes,
// the first node is compared with each of the others.
func (c *Diff) Run(e *Env) error {
	written := []string{c.A, c.B}
	for i, arg := range written {
		var err error
		if written[i], err = remotingAddr(arg); err != nil {
			return err
		}
	}
	o := nsclient.Options{Timeout: c.Timeout, Names: nsclient.NewNames(nil)}
	nodes := o.Names.Resolve(e.Ctx, written)
	if slices.Equal(nodes, written) {
		nodes = []string{c.A, c.B}
	}
	var result error
	for _, other := range nodes[1:] {
		switch err := diffNodes(e, nodes[0], other, o); {
		case errors.Is(err, ErrDifferent):
			result = err
		case err != nil:
			return err
		}
	}
	return result
}

// diffNodes prints the differences between two nodes, and returns [ErrDifferent] if there are any.
func diffNodes(e *Env, addrA, addrB string, o nsclient.Options) error {
	var servers [2]*nsclient.Client
	for i, arg := range []string{addrA, addrB} {
		addr, err := remotingAddr(arg)
		if err != nil {
			return err
		}
		client, err := dialRemoting(e, addr, o)
		if err != nil {
			return err
		}
		defer client.Close()
		servers[i] = client
	}
	found, err := peers.Compare(e.Ctx, servers[0], servers[1], []string{registry.OrderNamespace})
	if err != nil {
		return ExplainError(err, addrA+" or "+addrB)
	}
	tb := texttable.New("KIND", "NAME", "A", "B")
	for _, d := range found.Differences {
		tb.Row(d.Kind, peers.ItemName(&d), formatFacts(d.Here), formatFacts(d.There))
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
	tb.Note("A %s  B %s  different %d", addrA, addrB, tb.Rows())
	tb.Note("not compared: %s outside %s, because name servers do not list their namespaces", peers.KindKV, registry.OrderNamespace)
	for _, n := range found.Notes {
		tb.Note("not compared: %s", n)
	}
	for _, namespace := range found.RefusedNamespaces {
		tb.Note("not compared: %s", peers.KindKV+" "+namespace)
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
