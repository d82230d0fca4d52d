package httpapi

import (
	"fmt"
	"testing"
)

func TestSuggestions(t *testing.T) {
	names := []string{"OrderCreated", "OrderPaid", "PayDone", "ordercreated2"}
	for name, want := range map[string]string{
		"OrderCreatd": "[OrderCreated ordercreated2]", "ordercreated": "[OrderCreated ordercreated2]", "OrderPiad": "[OrderPaid]", "Zebra": "[]", "x": "[]", "": "[]",
	} {
		if got := fmt.Sprint(SimilarNames(name, names)); got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}
