package handlers

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/convert"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/testing/testenv"
)

// With pretty, the list is encoded as a whole instead of from cached parts.
func TestCachedPartsMakeTheSameList(t *testing.T) {
	queries := []string{"topic=T&topic=Other&topic=%22<订单>", "topic=None", "match=*&limit=2", "match=*&zone=Zone&advertised", "match=*&actingMaster=off"}
	for seed := range testenv.Seeds(2) {
		synctest.Test(t, func(t *testing.T) {
			b, r := newBubble(t), rand.New(rand.NewPCG(seed, 0))
			steps := routeSteps(b.reg, r)
			for range 100 {
				steps[r.IntN(len(steps))].apply([]string{"a", "b"}[r.IntN(2)], r.Int64N(2))
				for _, query := range queries {
					var want bytes.Buffer
					err := json.Compact(&want, b.get("/routes?pretty&"+query, "").Body.Bytes())
					if got := b.get("/routes?"+query, ""); err != nil || got.Code != http.StatusOK || got.Body.String() != want.String()+"\n" {
						t.Fatalf("seed %d, %s: got %s want %s (%v)", seed, query, got.Body, &want, err)
					}
				}
				checkCachedZones(t, b)
			}
		})
	}
}

func checkCachedZones(t *testing.T, b *bubble) {
	t.Helper()
	route, err := b.reg.Snapshot().Route([]byte("T"))
	if err != nil {
		return
	}
	for _, zone := range []string{"far", "zone", "ZONE", "other"} {
		want := httpapi.EncodeJSON(convert.Route(route.ForZone(zone)))
		if got := b.get("/topics/T/route?zone="+zone, "").Body; !bytes.Equal(got.Bytes(), want) {
			t.Fatalf("zone %s: got %s want %s", zone, got, want)
		}
	}
}

func TestEqualRoutesHaveEqualETagsOnAllNodes(t *testing.T) {
	one, other := newBubble(t), newBubble(t)
	one.register("a", 0, "T", "U")
	other.register("b", 0, "Unrelated")
	other.register("a", 0, "U", "T")
	etag := one.get("/routes?topic=T&topic=U", "").Header().Get("Etag")
	if got := other.get("/routes?topic=U&topic=T", etag); got.Code != http.StatusNotModified {
		t.Errorf("the other node responds with %d to %s", got.Code, etag)
	}
}

func TestSharedPollWakesOnlyForItsOwnRoutes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const path = "/routes?topic=U&topic=T&wait=30s"
		b := newBubble(t)
		b.register("a", 0, "T")
		synctest.Wait()
		etag, status := b.get(path, "").Header().Get("Etag"), make(chan int)
		go func() { status <- b.get(path, etag).Code }()
		synctest.Wait()
		b.register("b", 0, "Unrelated")
		b.register("b", 1)
		synctest.Wait()
		if _, wakeUps := b.h.longPollWaiters.Counts(); wakeUps != 0 {
			t.Errorf("%d wake-ups for another broker's topics", wakeUps)
		}
		began := time.Now()
		b.register("a", 1)
		if got := <-status; got != http.StatusOK || time.Since(began) > 0 {
			t.Errorf("a new slave ends the poll with %d after %s", got, time.Since(began))
		}
	})
}

func TestUnchangedPollBuildsNoRoute(t *testing.T) {
	b, topics := newBubble(t), make([]string, 200)
	for i := range topics {
		topics[i] = fmt.Sprint("T", i)
	}
	b.register("a", 0, topics...)
	path := "/routes?zone=z&topic=" + strings.Join(topics, "&topic=")
	etag := b.get(path, "").Header().Get("Etag")
	if got := testing.AllocsPerRun(20, func() { b.get(path, etag) }); int(got) >= len(topics) {
		t.Errorf("%v allocations for %d topics", got, len(topics))
	}
}
