package handlers

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"fingerpost/internal/text/negotiate"
)

// legacyReply sets the deprecated headers, and applies legacy.forms and the deprecated parameters that shape a body.
func (c *call) legacyReply(rep reply) reply {
	if c.dry {
		c.Header().Set("Namesrv-Dry-Run", "true")
	}
	if rep.body != nil {
		c.setLinks(rep)
		rep = c.shaped(c.withLegacyText(c.withLegacyForms(rep)))
	}
	if !c.text && c.query.flag("pretty") {
		return indented(rep)
	}
	return rep
}

// setLinks sets the URL of a created resource, or of the next page of a list.
func (c *call) setLinks(rep reply) {
	if rep.status == http.StatusCreated && c.op.Method == http.MethodPut {
		c.Header().Set("Location", c.ownURL())
	}
	if !c.isRead() {
		return
	}
	if next := bodyField(rep.body, "Next"); next.Kind() == reflect.String && next.Len() > 0 {
		values := c.r.URL.Query()
		values.Del("wait")
		values.Set("after", next.String())
		c.Header().Set("Link", "<"+c.ownURL()+"?"+values.Encode()+`>; rel="next"`)
	}
}

// ownURL returns the URL of the request without its query.
func (c *call) ownURL() string {
	return c.linkBase() + strings.TrimPrefix(c.r.URL.EscapedPath(), c.h.deps.Site.BasePath)
}

// linkBase returns the prefix of links to this server.
func (c *call) linkBase() string {
	return cmp.Or(strings.TrimSuffix(c.h.deps.Site.ExternalURL, "/"), c.h.deps.Site.BasePath)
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

// wantsLines reports whether the caller requested NDJSON from an operation that offers it.
func (c *call) wantsLines() bool {
	format := c.params["format"]
	switch {
	case format == nil || !slices.Contains(format.Enum, "ndjson"):
		return false
	case c.query.has("format"):
		return c.query.one("format") == "ndjson"
	}
	return negotiate.ContentType(c.r, "application/json", "text/plain", typeNDJSON) == typeNDJSON
}

// shaped applies the parameters fields and format=ndjson to a list.
func (c *call) shaped(rep reply) reply {
	lines := c.wantsLines()
	if !lines && !c.query.has("fields") {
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
	if rep.contentType != "" && rep.contentType != typeJSON[0] {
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
