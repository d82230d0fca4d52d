package httpapi

import (
	"encoding/json"
	"reflect"
	"testing"
)

func FuzzNormalizeBody(f *testing.F) {
	for _, seed := range []string{`{"id":0}`, `{ "id":"0" , "id":0.0 , "a":[4.0,"4.0",1e3,4.5] }`, `{"a":{"id":0},"id":0,"b":1}`, `{"id":1}`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		var want, got map[string]any
		if json.Unmarshal(body, &want) != nil {
			return
		}
		normalized := normalizeBody(body, reflect.TypeFor[*struct{}](), map[string]string{"id": "0"})
		err := json.Unmarshal(normalized, &got)
		delete(want, "id")
		delete(got, "id")
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s became %s, want the same other fields", body, normalized)
		}
	})
}
