package nstest

import "testing"

// Slow skips a test under go test -short. why says what takes the time, such as "waits for probes".
func Slow(t testing.TB, why string) {
	t.Helper()
	if testing.Short() {
		t.Skip("skipped with -short: it " + why)
	}
}
