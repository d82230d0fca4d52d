package brokerprobe

import (
	"bytes"
	"testing"
)

// A broker before 4.1.0 closes the connection if a request names a language that it does not know, such as GO.
func TestProbesNameALanguageThatEveryBrokerKnows(t *testing.T) {
	for _, frame := range [][]byte{request, confirmation} {
		if !bytes.Contains(frame, []byte(`"language":"JAVA"`)) {
			t.Errorf("got %q", frame)
		}
	}
}
