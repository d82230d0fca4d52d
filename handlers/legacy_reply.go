package handlers

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"reflect"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/httpapi/generic"
	"fingerpost/internal/text/negotiate"
)

// finish adds the deprecated fields and headers to a reply, and applies legacy.forms and the deprecated parameters
// that shape a body. lines is whether the caller wants NDJSON.
func (a *legacyAPI) finish(c *call, rep reply, lines bool) reply {
	rep = c.tagged(a.withFields(c, rep)) // all forms have the ETag of this one, with a suffix
	if c.dry {
		rep.header = http.Header{"Namesrv-Dry-Run": {"true"}}
	}
	if rep.body != nil {
		rep = shaped(c, a.withText(c, a.withForms(c, withNextLink(c, rep))), lines)
	}
	if lines {
		c.text = false
		if rep.etag != "" {
			rep.etag = strings.TrimSuffix(rep.etag, `"`) + `-ndjson"`
		}
	}
	if !c.text && c.query.flag("pretty") {
		return indented(rep)
	}
	return rep
}

// withNextLink adds the URL of a list's next page.
func withNextLink(c *call, rep reply) reply {
	if !c.isRead() {
		return rep
	}
	if next := bodyField(rep.body, "Next"); next.Kind() == reflect.String && next.Len() > 0 {
		values := c.r.URL.Query()
		values.Del("wait")
		values.Set("after", next.String())
		rep.header = http.Header{"Link": {"<" + c.ownURL() + "?" + values.Encode() + `>; rel="next"`}}
	}
	return rep
}

// bodyField returns the first of these fields that a body has, or the zero Value.
func bodyField(body any, names ...string) reflect.Value {
	if v := reflect.Indirect(reflect.ValueOf(body)); v.Kind() == reflect.Struct {
		for _, name := range names {
			if field := v.FieldByName(name); field.IsValid() {
				return field
			}
		}
	}
	return reflect.Value{}
}

// wantsLines reports whether the caller requested NDJSON.
func wantsLines(c *call) bool {
	if c.query.has("format") {
		return c.query.one("format") == "ndjson"
	}
	return negotiate.ContentType(c.r, "application/json", "text/plain", typeNDJSON) == typeNDJSON
}

// shaped applies the parameters fields and format=ndjson to a list.
func shaped(c *call, rep reply, lines bool) reply {
	if !lines && !c.query.has("fields") {
		return rep
	}
	if export, ok := rep.body.(api.Export); ok {
		rep.raw, rep.contentType = linesReply(exportLines(c, &export)).raw, typeNDJSON
		return rep
	}
	list := bodyField(rep.body, "Items", "Changes")
	if !list.IsValid() {
		return rep
	}
	items := make([]any, list.Len())
	for i := range items {
		items[i] = list.Index(i).Interface()
	}
	if c.query.has("fields") {
		keepFields(items, strings.Split(strings.Join(c.query.all("fields"), ","), ","))
		rep.body = withField(rep.body, "items", items)
	}
	if lines {
		rep.raw, rep.contentType = linesReply(items).raw, typeNDJSON
	}
	return rep
}

// linesReply returns a reply with one line of JSON per item.
func linesReply[T any](items []T) reply {
	raw := []byte{}
	for _, item := range items {
		raw = append(raw, encodeJSON(item)...)
	}
	return reply{raw: raw, contentType: typeNDJSON}
}

// keepFields replaces each item with an object that has only these fields.
func keepFields(items []any, names []string) {
	wanted := make(map[string]bool)
	for _, name := range names {
		wanted[name] = true
	}
	for i, item := range items {
		fields := jsonFields(item)
		maps.DeleteFunc(fields, func(name string, _ json.RawMessage) bool { return !wanted[name] })
		items[i] = fields
	}
}

// withField returns the JSON object of a struct with one field replaced.
func withField(body any, name string, value any) map[string]json.RawMessage {
	fields := jsonFields(body)
	fields[name] = encodeJSON(value)
	return fields
}

func jsonFields(body any) map[string]json.RawMessage {
	fields := make(map[string]json.RawMessage)
	_ = json.Unmarshal(encodeJSON(body), &fields) // a struct is encoded as an object
	return fields
}

// indented indents a reply if it is JSON.
func indented(rep reply) reply {
	if rep.contentType != "" && rep.contentType != mediaJSON {
		return rep
	}
	if rep.raw == nil {
		rep.raw = encodeJSON(rep.body)
	}
	var b bytes.Buffer
	_ = json.Indent(&b, rep.raw, "", "  ") // the input is valid
	rep.raw = b.Bytes()
	return rep
}

// exportLines returns an export with one item in each line.
func exportLines(c *call, x *api.Export) []api.ExportLine {
	lines := []api.ExportLine{{Head: &api.ExportHead{Revision: x.Revision, Time: x.Time, Version: x.Version, Digest: x.Digest}}}
	for i := range x.Brokers {
		lines = append(lines, api.ExportLine{Broker: &x.Brokers[i]})
	}
	for i := range x.Topics {
		lines = append(lines, api.ExportLine{Topic: &x.Topics[i]})
	}
	for _, namespace := range generic.SortedKeys(x.KV) {
		for _, key := range generic.SortedKeys(x.KV[namespace]) {
			e, _ := c.snap.KV(namespace, key)
			entry := api.KVEntry{Namespace: namespace, Key: key, Value: e.Value, Revision: c.revision(e.Revision)}
			lines = append(lines, api.ExportLine{KV: &entry})
		}
	}
	for i := range x.Config {
		lines = append(lines, api.ExportLine{Config: &x.Config[i]})
	}
	return lines
}
