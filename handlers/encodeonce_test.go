package handlers

import (
	"bytes"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/httpapi"
)

func TestOneEncodingKeepsBodyAndETag(t *testing.T) {
	page := api.Page{Revision: "k7f2mq3a.18", Total: 1}
	for _, body := range []any{
		api.EventList{},
		api.EventList{Page: page, Items: []api.ChangeSet{{Revision: page.Revision}}},
	} {
		encoded, digest := encodeWithDigest(body)
		if want := httpapi.EncodeJSON(body); !bytes.Equal(encoded, want) {
			t.Errorf("body %s, want %s", encoded, want)
		}
		if want := digestOfBody(nil, body); digest != want {
			t.Errorf("digest of %s is %s, want %s", encoded, digest, want)
		}
	}
}
