package legacyhttp

import (
	"net/http"
	"reflect"
	"testing"

	"fingerpost/internal/httpapi"
)

func TestDeprecatedHeadersKeepThoseOfTheOperation(t *testing.T) {
	own := http.Header{"Retry-After": {"1"}}
	dryRun := &httpapi.Call{Operation: &httpapi.Operation{Method: http.MethodDelete}, DryRun: true}
	got := new(API).finish(dryRun, httpapi.Reply{Header: own}, false).Header
	if want := (http.Header{"Retry-After": {"1"}, "Namesrv-Dry-Run": {"true"}}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if len(own) != 1 {
		t.Errorf("the operation's headers became %v", own)
	}
}
