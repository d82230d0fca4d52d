package requests

import (
	"slices"
	"strings"
	"testing"

	"fingerpost/remoting/wire"
)

// topicsOf decodes the registrations of a batch's first broker. It also returns the checksum of the last one.
func topicsOf(t *testing.T, batch Batch) (names []string, checksum int32) {
	t.Helper()
	for _, r := range batch.requests {
		if r.sender != batch.requests[0].sender {
			break
		}
		header := r.fields.RegisterBrokerHeader()
		checksum = wire.BodyCRC(r.body)
		body, err := wire.DecodeRegister(r.body, r.version, header.Compressed, 0)
		if err != nil || header.BodyCRC.Value != int64(checksum) {
			t.Fatalf("error %v and checksum %d, want none and %d", err, header.BodyCRC.Value, checksum)
		}
		for _, topic := range body.Topics {
			names = append(names, topic.Name)
		}
	}
	return names, checksum
}

func TestRegistrationsAreWhatTheirLabelsSay(t *testing.T) {
	for _, row := range NewWorkload(2, 1000).Rows() {
		if !strings.Contains(row.Label, "registration") {
			continue
		}
		first, firstChecksum := topicsOf(t, row.Next())
		second, secondChecksum := topicsOf(t, row.Next())
		isUnchanged := strings.HasPrefix(row.Label, "unchanged")
		if slices.Equal(first, second) != isUnchanged {
			t.Errorf("%s: %d topics follow %d", row.Label, len(second), len(first))
		}
		wantSameBytes := isUnchanged && strings.Contains(row.Label, "4.9.7")
		if hasSameBytes := firstChecksum == secondChecksum; hasSameBytes != wantSameBytes {
			t.Errorf("%s: the bytes repeat: %t, want %t", row.Label, hasSameBytes, wantSameBytes)
		}
	}
}
