package legacycli

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"fingerpost/internal/cli"
)

// With --remoting, this package runs these commands in place of package cli, and ignores flags that it does not know.
func TestEveryFilterIsAppliedOrRefused(t *testing.T) {
	for command, known := range map[reflect.Type]string{
		reflect.TypeFor[cli.ListBrokers](): "Match Cluster State Zone",
		reflect.TypeFor[cli.ListTopics]():  "Match Cluster Broker Type Writable Readable Limit Stale",
		reflect.TypeFor[cli.Clusters]():    "",
		reflect.TypeFor[cli.Route]():       "Topic Zone",
		reflect.TypeFor[cli.ShowTopic]():   "Topic",
		reflect.TypeFor[cli.GetConfig]():   "Match",
		reflect.TypeFor[cli.ListKV]():      "Namespace",
		reflect.TypeFor[cli.GetKV]():       "kvKey",
	} {
		for field := range command.Fields() {
			if field.Name != "Source" && !slices.Contains(strings.Fields(known), field.Name) {
				t.Errorf("--remoting would ignore %s.%s: apply or refuse it in reads.go, and then list it here", command, field.Name)
			}
		}
	}
}
