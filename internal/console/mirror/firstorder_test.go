package mirror

import (
	"log/slog"
	"testing"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// Each change copies the whole namespace.
func TestFirstOrderConfigurationsAreOneChange(t *testing.T) {
	entries := []wire.Field{{Name: "T", Value: "a:1"}, {Name: "U", Value: "a:2"}, {Name: "V", Value: "a:3"}}
	for isFirstReading, wantChanges := range map[bool]uint64{true: 1, false: 3} {
		m := New(Options{Registry: registry.New(registry.Options{}), Log: slog.New(slog.DiscardHandler)})
		m.complete = !isFirstReading
		before := m.Registry.Snapshot().Revision
		m.setOrder(entries)
		m.setOrder(entries)

		s := m.Registry.Snapshot()
		if got, _ := s.KV(registry.OrderNamespace, "U"); got.Value != "a:2" || s.Revision-before != wantChanges {
			t.Errorf("U is %q after %d changes, want a:2 after %d", got.Value, s.Revision-before, wantChanges)
		}
	}
}
