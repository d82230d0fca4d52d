package convert

import (
	"reflect"
	"testing"

	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
)

func TestEveryFieldOfQueuesIsInEvents(t *testing.T) {
	filled := nstest.Filled[registry.QueueSpec](t)
	for field := range reflect.TypeFor[registry.QueueSpec]().Fields() {
		changed := filled
		reflect.ValueOf(&changed).Elem().FieldByName(field.Name).SetZero()
		if reflect.DeepEqual(queueFields(changed), queueFields(filled)) {
			t.Errorf("events do not show a change of %s: add it to queueFields in event.go", field.Name)
		}
	}
}
