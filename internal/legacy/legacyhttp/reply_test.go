package legacyhttp

import (
	"net/http"
	"reflect"
	"testing"

	"fingerpost/internal/httpapi"
)

func TestDeprecatedHeadersKeepThoseOfTheOperation(t *testing.T) {
	own := http.Header{"Retry-After": {"1"}}
	got := withHeader(httpapi.Reply{Header: own}, "Namesrv-Dry-Run", "true").Header
	if want := (http.Header{"Retry-After": {"1"}, "Namesrv-Dry-Run": {"true"}}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if len(own) != 1 {
		t.Errorf("the operation's headers became %v", own)
	}
}
