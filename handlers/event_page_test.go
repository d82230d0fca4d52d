package handlers

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/httpapi"
	"fingerpost/registry"
)

func TestPagesOfEventsEndEarly(t *testing.T) {
	const crashes, topicCount = 30, 190
	e := newEnv(t)
	var topics []string
	for i := range topicCount {
		topics = append(topics, fmt.Sprint("topic-", i))
	}
	for range crashes {
		e.broker("a", 0, "127.0.0.1:1", topics...)
		e.reg.Unregister("DefaultCluster", "a", "127.0.0.1:1", 0, registry.Cause{})
	}
	for _, query := range []string{"", "&sort=revision", "&since=" + e.reg.Epoch() + ".0"} {
		var first, second api.EventList
		e.direct("GET", v1+"/events?limit=1000"+query, nil).wantStatus(t, 200).decode(t, &first)
		if len(first.Items) > httpapi.MaxLimit/topicCount+1 {
			t.Fatalf("%q: the page has %d change sets, want at most %d", query, len(first.Items), httpapi.MaxLimit/topicCount+1)
		}
		next := query + "&after=" + first.Next
		if strings.Contains(query, "since") {
			next = "&since=" + first.Revision
		}
		e.direct("GET", v1+"/events?limit=1000"+next, nil).wantStatus(t, 200).decode(t, &second)
		sets, revisions := slices.Concat(first.Items, second.Items), make(map[string]bool)
		for _, set := range sets {
			revisions[set.Revision] = true
		}
		if len(sets) != 2*crashes || len(revisions) != 2*crashes {
			t.Errorf("%q: both pages have %d change sets of %d revisions, want %d of each", query, len(sets), len(revisions), 2*crashes)
		}
	}
}
