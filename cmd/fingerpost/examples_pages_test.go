package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestPackagesReadNoMorePagesThanTopics(t *testing.T) {
	t.Parallel()
	// The server has a page for each of the topics x, xx and xxx, whichever are requested.
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		topic := r.URL.Query().Get("after") + "x"
		next := topic
		if topic == "xxx" {
			next = ""
		}
		fmt.Fprintf(w, `{"items":[{"topic":%q,"route":{"queueDatas":[]}}],"notFound":[],"next":%q}`, topic, next)
	}))
	t.Cleanup(server.Close)
	runPackageScripts(t, "pages", server.URL)
}
