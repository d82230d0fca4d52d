package testenv

import (
	"encoding/json"
	"fmt"
)

// JSONError returns what this release of Go says about invalid JSON.
func JSONError(text string) string {
	return fmt.Sprint(json.Unmarshal([]byte(text), new(any)))
}
