package headline

import (
	"strings"
	"testing"

	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// connection is that of a broker whose latest request has this number.
type connection struct{ request uint32 }

func (*connection) Evict(string) {}

func (c *connection) RequestNumber() (uint32, bool) { return c.request, true }

// wipeScene is a registry with the broker set a.
type wipeScene struct {
	*testing.T
	*registry.Registry
}

func (s wipeScene) registration(id int64, perm int32) registry.Registration {
	reg := registry.Registration{MemberInfo: registry.MemberInfo{
		Cluster: "c", Name: "a", ID: id, Addr: []string{"master:1", "slave:1"}[id], Timeout: registry.DefaultTimeout,
	}}
	for _, topic := range []string{"T", "U"} {
		reg.Topics.Add(topic, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: perm}})
	}
	return reg
}

func (s wipeScene) register(id int64, perm int32, h registry.Holder) {
	s.Helper()
	if _, err := s.Register(s.registration(id, perm), h, registry.Cause{Face: "remoting", Action: "registerBroker"}); err != nil {
		s.Fatal(err)
	}
}

func (s wipeScene) lastHeadline() string {
	changes, _ := s.History()
	h := Summarize(changes[len(changes)-1])[0].Headline()
	parts := []string{lang.English.Format(h.What)}
	for _, detail := range h.Detail {
		parts = append(parts, lang.English.Format(detail))
	}
	return strings.Join(parts, "; ")
}

func TestHeadlineSaysHowAWipeEnded(t *testing.T) {
	const (
		writable = registry.PermReadWrite
		readOnly = registry.PermReadWrite &^ registry.PermWrite
		returned = "a registered, and writes to it are allowed again; the broker restarted or was offline, which ended the stop on writes"
		came     = "a registered; master:1; 2 topics"
	)
	for name, x := range map[string]struct {
		then func(s wipeScene, first *connection)
		want string
	}{
		"a restart that the registry missed": {
			then: func(s wipeScene, _ *connection) { s.register(0, writable, &connection{request: 1}) },
			want: "Writes to a are allowed again; 2 topics; the broker restarted",
		},
		"the set left": {
			then: func(s wipeScene, first *connection) {
				s.Release(first, registry.Cause{})
				if _, _, err := s.WouldRegister(s.registration(0, writable)); err != nil {
					s.Fatal(err)
				}
				s.register(0, writable, new(connection))
			},
			want: returned,
		},
		"a slave stayed": {
			then: func(s wipeScene, first *connection) {
				s.register(1, writable, new(connection))
				s.Release(first, registry.Cause{})
				s.register(0, writable, new(connection))
			},
			want: returned,
		},
		"a slave came back first": {
			then: func(s wipeScene, first *connection) {
				s.Release(first, registry.Cause{})
				s.register(1, writable, new(connection))
				s.register(0, writable, new(connection))
			},
			want: returned,
		},
		"only the first return ends it": {
			then: func(s wipeScene, first *connection) {
				for range 2 {
					s.Release(first, registry.Cause{})
					s.register(0, writable, first)
				}
			},
			want: came,
		},
		"it came back read-only": {
			then: func(s wipeScene, first *connection) {
				s.Release(first, registry.Cause{})
				s.register(0, readOnly, new(connection))
			},
			want: came,
		},
		"a console copied the registration": {
			then: func(s wipeScene, first *connection) {
				s.Release(first, registry.Cause{})
				s.register(0, writable, nil)
			},
			want: came,
		},
		"it made itself read-only": {
			then: func(s wipeScene, first *connection) { s.register(0, readOnly, first) },
			want: "a is read-only by its own configuration; 2 topics; it has registered all its topics as read-only",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, first := wipeScene{T: t, Registry: registry.New(registry.Options{})}, &connection{request: 500}
			s.register(0, writable, first)
			s.WipeWritePerm("a", registry.Cause{})
			x.then(s, first)
			if got := s.lastHeadline(); got != x.want {
				t.Errorf("got %q, want %q", got, x.want)
			}
		})
	}
}
