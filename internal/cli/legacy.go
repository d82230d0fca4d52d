package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"net/url"

	"fingerpost/api"
	"fingerpost/internal/text/texttable"
)

// legacyEventFilters are the hidden filters of `fingerpost events`.
type legacyEventFilters struct {
	Cluster []string `hidden:""`
	Actor   []string `hidden:""`
	Face    []string `hidden:""`
	Action  []string `hidden:""`
	Until   string   `hidden:""`
}

// addTo adds the filters that select whole change sets to a query.
func (f *legacyEventFilters) addTo(query url.Values) {
	query["actor"] = f.Actor
	query["face"] = f.Face
	query["action"] = f.Action
	query.Set("until", f.Until)
}

// create is `fingerpost kv put --create`, which fails if the key exists.
func (c *PutKV) create(e *Env) error {
	options := api.KVWrite{Write: api.Write{Effect: api.Effect(c.DryRun)}, Create: true}
	set, err := call(e, &c.Server, func(client *api.Client, ctx context.Context) (*api.KVSet, error) {
		return client.PutKV(ctx, c.Namespace, c.Key, c.Value, options)
	})
	if err != nil {
		return err
	}
	tb := texttable.New("NAMESPACE", "KEY", "VALUE", "CREATED")
	tb.Row(set.Namespace, set.Key, set.Value, set.Created)
	for _, warning := range set.Warnings {
		tb.Note("%s", texttable.Cell(warning.Detail))
	}
	if c.DryRun {
		tb.Note("dry run: nothing was changed")
	}
	return tableResult(set, tb).print(e, c.Form)
}

// indented returns JSON as release 437f1f9 printed it, and anything else unchanged.
func indented(response []byte) []byte {
	var out bytes.Buffer
	if json.Indent(&out, response, "", "  ") != nil {
		return response
	}
	return out.Bytes()
}
