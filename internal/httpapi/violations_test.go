package httpapi

import (
	"strconv"
	"strings"
	"testing"
)

type bodyWithTable struct {
	Name  string            `json:"name" validate:"required"`
	Table map[string]string `json:"table" validate:"dive,keys,max=255,endkeys,good"`
}

func TestLargeTableIsValidatedUntilEnoughErrors(t *testing.T) {
	const size = 3*entriesPerPart + 1
	for name, c := range map[string]struct {
		name                               string
		badEntries, wantErrors, wantChecks int
	}{
		"valid":                   {name: "a", wantChecks: size},
		"error outside the table": {wantErrors: 1, wantChecks: size},
		"scattered errors":        {badEntries: 20, wantErrors: 21, wantChecks: size},
		"only errors":             {name: "a", badEntries: size, wantErrors: MaxFieldErrors, wantChecks: entriesPerPart},
	} {
		body := bodyWithTable{Name: c.name, Table: map[string]string{}}
		for i := range size {
			body.Table[strconv.Itoa(i)] = strconv.FormatBool(i >= c.badEntries)
		}
		checks := 0
		isGood := func(value string) bool {
			checks++
			return value == "true"
		}
		found := firstViolations(newValidator([]ValidationRule{{Tag: "good", IsValid: isGood}}), &body)
		if len(found) != c.wantErrors || checks != c.wantChecks {
			t.Errorf("%s: %d errors after %d checks, want %d after %d", name, len(found), checks, c.wantErrors, c.wantChecks)
		}
		if len(body.Table) != size {
			t.Errorf("%s: the body was changed", name)
		}
	}
}

func TestErrorsDoNotRepeatAHugeKey(t *testing.T) {
	rules := newValidator([]ValidationRule{{Tag: "good", IsValid: func(string) bool { return false }}})
	found := firstViolations(rules, &bodyWithTable{Name: "a", Table: map[string]string{strings.Repeat("k", 1<<20): ""}})
	if len(found) != 2 {
		t.Errorf("got %d errors, want one for the key and one for its value", len(found))
	}
	for _, violation := range found {
		if key := splitFieldPath(violation.Namespace())[1]; len(key) != maxKeyBytes {
			t.Errorf("an error has %d bytes of the key, want %d", len(key), maxKeyBytes)
		}
	}
}
