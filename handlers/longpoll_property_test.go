package handlers

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/auth"
	"fingerpost/internal/overview"
	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testenv"
	"fingerpost/registry"
)

// bubble is a server without a port, for use with testing/synctest.
type bubble struct {
	reg      *registry.Registry
	overview *overview.Watcher
	h        *Handler
}

func newBubble(t *testing.T) *bubble {
	d := Deps{
		Registry: registry.New(registry.Options{}), Auth: newAuthenticator(auth.Options{AnonymousRole: auth.Viewer}, "admin admin"),
		Settings: newFakeSettings(), Log: slog.New(slog.DiscardHandler),
	}
	// Run is not called, so the watcher processes changes only when it is queried.
	watcher := overview.New(d.Registry)
	d.Overview = watcher
	fillDefaultDeps(t, &d)
	h, err := New(d)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(h.Close)
	return &bubble{reg: d.Registry, overview: watcher, h: h}
}

func (b *bubble) get(path, etag string) *httptest.ResponseRecorder {
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, v1+path, nil)
	r.Header.Set(ifNoneMatch, etag)
	b.h.ServeHTTP(w, r)
	return w
}

func (b *bubble) register(name string, id int64, topics ...string) {
	reg := registry.Registration{MemberInfo: registry.MemberInfo{Cluster: "C", Name: name, ID: id, Addr: addrOf(name, id), Timeout: 40 * time.Second}}
	for _, topic := range append(topics, "TBW102", "Always") {
		reg.Topics.Add(topic, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 6}})
	}
	_, _ = b.reg.Register(reg, nil, registry.Cause{}) // a refused registration is a valid step too
}

func addrOf(name string, id int64) string { return fmt.Sprintf("127.0.0.1:%d%d", name[0], id) }

// step makes a random change, with or without a revision.
func (b *bubble) step(r *rand.Rand) {
	name, id := []string{"a", "b"}[r.IntN(2)], r.Int64N(2)
	switch r.IntN(10) {
	case 0:
		b.register(name, id, "T")
	case 1, 2:
		b.register(name, id)
	case 3, 4:
		b.reg.Heartbeat("C", addrOf(name, id), name, nil)
	case 5:
		_, _ = b.reg.Unregister("C", name, addrOf(name, id), id, registry.Cause{})
	case 6:
		b.overview.Forget(name)
	case 7:
		b.reg.Sweep(time.Hour, registry.Cause{})
	case 8:
		b.reg.WipeWritePerm(name, registry.Cause{})
	default:
		_, _, _ = b.reg.PutKV("n", "k", name, registry.KVCondition{}, registry.Cause{})
	}
}

var longPolls = []string{
	"/topics/T/route?", "/routes?topic=T&", "/topics?", "/topics?writable=false&", "/topics?stale&", "/topics/T?", "/stale-topics?",
	"/brokers?", "/brokers?state=late&", "/brokers?state=gone&", "/brokers/a?", "/brokers/a/members/0?", "/brokers/a/topics?",
	"/clusters?", "/clusters/C?", "/cluster-info?", "/kv?", "/kv/n?", "/kv/n/k?", "/digest?", "/config?",
}

func TestALongPollEndsUnchangedOnlyIfNothingHasChanged(t *testing.T) {
	nstest.Slow(t, "plays many random steps")
	t.Parallel()
	var mu sync.Mutex
	statuses := make(map[int]int)
	for seed := range testenv.Seeds(4) {
		synctest.Test(t, func(t *testing.T) {
			b, end := newBubble(t), time.Now().Add(5*time.Minute)
			var wg sync.WaitGroup
			for i, path := range longPolls {
				r := rand.New(rand.NewPCG(seed, uint64(i)))
				wg.Go(func() {
					for etag := ""; time.Now().Before(end); {
						polled := b.get(fmt.Sprintf("%swait=%dms", path, 500+r.IntN(15_000)), etag)
						plain := b.get(path, etag)
						if polled.Code != http.StatusOK && plain.Code == http.StatusOK {
							t.Errorf("seed %d: %s gave %d with wait, and without it:\n%s", seed, path, polled.Code, plain.Body)
							return
						}
						etag = polled.Header().Get("Etag")
						mu.Lock()
						statuses[polled.Code]++
						mu.Unlock()
					}
				})
			}
			for r := rand.New(rand.NewPCG(seed, 1000)); time.Now().Before(end); {
				time.Sleep(time.Duration(r.IntN(8000)) * time.Millisecond)
				synctest.Wait() // long polls that end at this moment have been checked
				b.step(r)
			}
			wg.Wait()
		})
	}
	if statuses[http.StatusOK] < 100 || statuses[http.StatusNotModified] < 100 {
		t.Errorf("too few long polls were checked: %v, want at least 100 each of 200 and 304", statuses)
	}
}

func TestALongPollEndsSoonAfterAChangeWithoutARevision(t *testing.T) {
	const untilLate = 20 * time.Second
	for _, path := range []string{"/brokers?state=late&", "/brokers/a?", "/clusters/C?", "/brokers?state=gone&"} {
		synctest.Test(t, func(t *testing.T) {
			b, began := newBubble(t), time.Now()
			b.register("a", 0)
			b.register("b", 0)
			_, _ = b.reg.Unregister("C", "b", addrOf("b", 0), 0, registry.Cause{})
			time.AfterFunc(untilLate, func() { b.overview.Forget("b") })
			status := b.get(path+"wait=300s", b.get(path, "").Header().Get("Etag")).Code
			if took := time.Since(began); status != http.StatusOK || took < untilLate || took > untilLate+minRecheck {
				t.Errorf("%s: %d after %s, want 200 within %s after %s", path, status, took, minRecheck, untilLate)
			}
		})
	}
}
