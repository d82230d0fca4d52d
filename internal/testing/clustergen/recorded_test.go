package clustergen

import (
	"bytes"
	"compress/zlib"
	"encoding/hex"
	"encoding/json"
	"io"
	"os"
	"regexp"
	"slices"
	"testing"

	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// recording is a registration of a real broker.
type recording struct {
	version wire.Version
	body    []byte
	decoded *wire.RegisterBody
}

func readRecordings(t *testing.T, name string) (recordings []recording) {
	t.Helper()
	file, err := os.ReadFile("../../../interop/frames/" + name + ".jsonl")
	if err != nil {
		t.Fatal(err)
	}
	for line := range bytes.Lines(file) {
		var frame struct {
			Code                   wire.RequestCode
			Version                wire.Version
			Dir, BodyText, BodyHex string
		}
		if err := json.Unmarshal(line, &frame); err != nil {
			t.Fatal(err)
		}
		if frame.Dir != "req" || frame.Code != wire.RegisterBroker {
			continue
		}
		body, err := hex.AppendDecode([]byte(frame.BodyText), []byte(frame.BodyHex))
		if err != nil {
			t.Fatal(err)
		}
		decoded, err := wire.DecodeRegister(body, frame.Version, frame.BodyHex != "", 0)
		if err != nil {
			t.Fatal(err)
		}
		recordings = append(recordings, recording{version: frame.Version, body: body, decoded: decoded})
	}
	if len(recordings) == 0 {
		t.Fatalf("%s has no registration", name)
	}
	return recordings
}

func TestPlainBodiesEqualRecordedOnes(t *testing.T) {
	sendingTime := regexp.MustCompile(`("mappingDataVersion":[^}]*"timestamp":)\d{13}`)
	withoutTime := func(body []byte) string { return sendingTime.ReplaceAllString(string(body), "$1") }
	for _, r := range slices.Concat(readRecordings(t, "broker-4.9.7"), readRecordings(t, "broker-5.5.0")) {
		first := nstest.PlainRegister(r.decoded, r.version)
		for _, repeat := range [][]byte{nstest.PlainRegister(r.decoded, r.version), nstest.Restamp(bytes.Clone(first))} {
			if withoutTime(repeat) != withoutTime(r.body) {
				t.Errorf("got  %s\nwant %s", repeat, r.body)
			}
			if differs, want := !bytes.Equal(repeat, first), sendingTime.Match(r.body); differs != want {
				t.Errorf("version %d: a repeat differs: %t, want %t", r.version, differs, want)
			}
		}
	}
}

func TestCompressedBodiesEqualRecordedOnes(t *testing.T) {
	inflate := func(body []byte) string {
		reader, err := zlib.NewReader(bytes.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		plain, err := io.ReadAll(reader)
		if err != nil {
			t.Fatal(err)
		}
		return string(plain)
	}
	for _, r := range slices.Concat(readRecordings(t, "broker-compressed-4.9.7"), readRecordings(t, "broker-compressed-5.5.0")) {
		if got, want := inflate(nstest.DeflatedRegister(r.decoded, r.version)), inflate(r.body); got != want {
			t.Errorf("got  %q\nwant %q", got, want)
		}
	}
}

func TestRecordedTopicsAreInHashOrder(t *testing.T) {
	// The table of 4.x starts large, which makes no difference from 768 topics on.
	for name, initialBuckets := range map[string]uint32{"broker-4.9.7": 2048, "broker-5.5.0": 0} {
		for _, r := range readRecordings(t, name) {
			topics := r.decoded.Topics
			if !slices.IsSortedFunc(topics, hashOrder(max(initialBuckets, bucketCount(len(topics))))) {
				t.Errorf("%s has another order: %v", name, topics)
			}
		}
	}
}
