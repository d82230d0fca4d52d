package registry

import (
	"reflect"
	"slices"
	"testing"

	"fingerpost/internal/testing/nstest"
)

// If equal overlooks a field, a broker that changes only this field keeps its old routes.
func TestEveryFieldOfAGroupIsCompared(t *testing.T) {
	derived := []string{"Name", "Cluster", "Revision"} // the key, and what follows from the members
	filled := nstest.Filled[Group](t)
	for field := range reflect.TypeFor[Group]().Fields() {
		if !field.IsExported() || slices.Contains(derived, field.Name) {
			continue
		}
		changed := filled
		reflect.ValueOf(&changed).Elem().FieldByName(field.Name).SetZero()
		if changed.equal(&filled) {
			t.Errorf("Group.equal must compare %s", field.Name)
		}
	}
}
