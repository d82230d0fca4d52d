package nsclient

import (
	"bytes"
	"testing"

	"fingerpost/remoting/wire"
)

// RocketMQ before 4.1.0 closes the connection if a request names a language that it does not know, such as GO.
func TestRequestsNameALanguageThatEveryServerKnows(t *testing.T) {
	frame, err := new(Client).encodeNext(wire.GetNamesrvConfig, nil, nil)
	if err != nil || !bytes.Contains(frame, []byte(`"language":"JAVA"`)) {
		t.Errorf("got %q, %v", frame, err)
	}
}
