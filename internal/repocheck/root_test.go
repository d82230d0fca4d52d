package repocheck

import (
	"reflect"
	"strings"
	"testing"
)

// module is the path of this module.
var module = strings.TrimSuffix(reflect.TypeFor[source]().PkgPath(), "/internal/repocheck")

// atRoot runs the test in the root of the repository. TestMain cannot do that for all tests: the
// test cache would miss the change of directory, and with it every change to the files read.
func atRoot(t *testing.T) {
	t.Helper()
	t.Chdir("../..")
}
