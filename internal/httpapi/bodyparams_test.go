package httpapi

import (
	"encoding/json"
	"testing"
)

func FuzzFieldsOf(f *testing.F) {
	for _, seed := range []string{`{"dryRun":true}`, `{dryRun:true}`, `a=1&%`, `{"a":[{},null],"b`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		fields := fieldsOf(body)
		var object map[string]any
		_ = json.Unmarshal(body, &object)
		if isDryRun, _ := object["dryRun"].(bool); isDryRun && !fields.Has("dryRun") {
			t.Errorf("the fields of %s are %v, want dryRun", body, fields)
		}
	})
}
