package traffic

import (
	"slices"
	"testing"
	"time"

	"fingerpost/internal/console/brokers"
)

func javaClient(id, addr string) brokers.Client {
	return brokers.Client{ID: id, Addr: addr, Language: "JAVA", Version: "5.5.0"}
}

func goClient(id string) brokers.Client {
	return brokers.Client{ID: id, Language: "GO", Version: "4.5.2"}
}

func TestAskable(t *testing.T) {
	want := []brokers.Client{javaClient("a", ""), {ID: "b", Language: "JAVA", Version: "4.0.0"}}
	for name, others := range map[string][]brokers.Client{
		"only Java":         nil,
		"Go":                {goClient("c")},
		"C++":               {{ID: "c", Language: "CPP", Version: "4.6.0"}},
		"no language":       {{ID: "c", Version: "4.6.0"}},
		"no version":        {{ID: "c", Language: "JAVA"}},
		"before 4.0.0":      {{ID: "c", Language: "JAVA", Version: "37"}},
		"blank ID":          {javaClient("", ""), javaClient(" ", "")},
		"ID of a Go client": {javaClient("c", ""), goClient("c")},
	} {
		clients := slices.Concat(others, want)
		if got := askable(clients); !slices.Equal(got, want) {
			t.Errorf("%s: got %+v", name, got)
		}
		if !slices.Equal(clients, slices.Concat(others, want)) {
			t.Errorf("%s: the group's list became %+v", name, clients)
		}
	}
}

func TestGoClientsAreNeitherAskedNorBlamed(t *testing.T) {
	for name, denial := range map[string]error{"open broker": nil, "access control": answer(t, 16)} {
		run(t, func(t *testing.T, b *bed) {
			one := b.withSubscribers(nil)
			one.conns["g"].Clients = []brokers.Client{goClient("a"), goClient("b")}
			one.errs["assignment"] = denial
			b.stay(6 * time.Minute)
			for _, kind := range []string{"assignment", "held", "subscriptions"} {
				if n := one.count(kind); n > 0 {
					t.Errorf("%s: %d requests for %s", name, n, kind)
				}
			}
			b.wantGroup("stuck", "stuck")
			if g := b.group("g"); g.Cause == nil || g.Cause.Code != unproven || len(g.StuckHosts) > 0 {
				t.Errorf("%s: got %+v, %+v", name, g.ConsumerGroup, g.Cause)
			}
		})
	}
}
