package nsclient

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"
)

func TestNamespaceDomain(t *testing.T) {
	for resolvConf, want := range map[string]string{
		"nameserver 192.0.2.1\nsearch mq.svc.cluster.local svc.cluster.local\n": "mq.svc.cluster.local",

		"search\tmq.svc.example.":           "mq.svc.example",
		"search example.com mq.svc.example": "",
		"# search mq.svc.cluster.local":     "",
		"search\n":                          "",
	} {
		if got := namespaceDomain(resolvConf); got != want {
			t.Errorf("%q: got %q, want %q", resolvConf, got, want)
		}
	}
}

func FuzzNamespaceDomain(f *testing.F) {
	f.Add("search mq.svc.cluster.local. svc.cluster.local\n")
	f.Fuzz(func(t *testing.T, resolvConf string) {
		domain := namespaceDomain(resolvConf)
		if again := namespaceDomain("search " + domain); again != domain {
			t.Errorf("got %q, and then %q", domain, again)
		}
	})
}

func TestQualifyChangesOnlyNamesOfTheNamespace(t *testing.T) {
	// The pod ns-1 is being replaced, and ns-2.other is a Service of another namespace.
	list := []string{"ns-0.ns:1", "ns-1.ns:1", "single:2", "ns-2.other:1", "ns.example.ns:1", "10.0.0.9:1"}
	for domain, want := range map[string]string{
		"":            strings.Join(list, " "),
		"mq.svc.test": "ns-0.ns.mq.svc.test:1 ns-1.ns.mq.svc.test:1 single.mq.svc.test:2 ns-2.other:1 ns.example.ns:1 10.0.0.9:1",
	} {
		known := []string{"ns-0.ns", "ns-0.ns.mq.svc.test.", "single", "single.mq.svc.test.", "ns-2.other", "ns.example.ns"}
		names := NewNames(func(_ context.Context, _, host string) ([]netip.Addr, error) {
			if !slices.Contains(known, host) {
				return nil, &net.DNSError{Name: host, Err: "no such host"}
			}
			return []netip.Addr{netip.MustParseAddr("10.0.0.1")}, nil
		})
		names.namespaceDomain = domain
		names.lookUpCNAME = func(ctx context.Context, host string) (string, error) {
			_, err := names.lookUp(ctx, "ip", host)
			return host, err
		}
		for _, dns := range []string{"up", "down"} {
			if got := strings.Join(names.Qualify(names.Resolve(t.Context(), list)), " "); got != want {
				t.Errorf("in %q with DNS %s: got %s, want %s", domain, dns, got, want)
			}
			known = nil
		}
	}
}

func TestQualifyWithAutopath(t *testing.T) {
	canonicalNames := map[string]string{
		"ns-0.ns.mq.svc.test.":    "ns-0.ns.mq.svc.test.",
		"ns-a.mq.mq.svc.test.":    "ns-a.mq.svc.test.",
		"ns-b.other.mq.svc.test.": "ns-b.other.svc.test.",
		"ns.example.mq.svc.test.": "ns.example.",
		"outside.mq.svc.test.":    "outside.corp.example.",
	}
	names := NewNames(func(context.Context, string, string) ([]netip.Addr, error) {
		return []netip.Addr{netip.MustParseAddr("10.0.0.1")}, nil
	})
	names.namespaceDomain = "mq.svc.test"
	names.lookUpCNAME = func(_ context.Context, host string) (string, error) {
		if canonical, ok := canonicalNames[host]; ok {
			return canonical, nil
		}
		return "", &net.DNSError{Name: host, Err: "no such host"}
	}
	list := []string{"ns-0.ns:1", "ns-1.ns:1", "ns-a.mq:1", "ns-b.other:1", "ns.example:1", "outside:2"}
	const want = "ns-0.ns.mq.svc.test:1 ns-1.ns.mq.svc.test:1 ns-a.mq.svc.test:1 ns-b.other.svc.test:1 ns.example:1 outside.corp.example:2"
	for _, dns := range []string{"up", "down"} {
		if got := strings.Join(names.Qualify(names.Resolve(t.Context(), list)), " "); got != want {
			t.Errorf("with DNS %s: got %s, want %s", dns, got, want)
		}
		canonicalNames = nil
	}
}
