package wire

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Numbers are parsed like Java's Long.parseLong and Integer.parseInt.
func TestFieldNumbers(t *testing.T) {
	tests := []struct {
		in            string
		long, integer bool
		want          int64
	}{
		{"0", true, true, 0},
		{"+1", true, true, 1},
		{"-1", true, true, -1},
		{"007", true, true, 7},
		{"2147483648", true, false, 2147483648},
		{"9223372036854775807", true, false, 9223372036854775807},
		{"99999999999999999999", false, false, 0},
		{"", false, false, 0},
		{"abc", false, false, 0},
		{"1.5", false, false, 0},
		{" 1", false, false, 0},
		{"1 ", false, false, 0},
		{"0x1", false, false, 0},
		{"1_0", false, false, 0},
	}
	for _, tt := range tests {
		f := Fields{{"n", tt.in}}
		long, integer := f.Long("n"), f.Integer("n")
		if long.Present != tt.long || tt.long && long.Value != tt.want {
			t.Errorf("%q as long: %+v, want present: %t, value %d", tt.in, long, tt.long, tt.want)
		}
		if integer.Present != tt.integer || tt.integer && integer.Value != tt.want {
			t.Errorf("%q as integer: %+v, want present: %t, value %d", tt.in, integer, tt.integer, tt.want)
		}
	}
	if got := (Fields{}).Long("n"); got.Present {
		t.Errorf("no field: %+v, want absent", got)
	}
}

func TestFieldBooleans(t *testing.T) {
	for in, want := range map[string]bool{"true": true, "TRUE": true, "tRuE": true, "false": false, "1": false, "yes": false, "": false, "true ": false} {
		if got := (Fields{{"b", in}}).Bool("b"); got.Value != want || !got.Present {
			t.Errorf("%q: %+v, want %t", in, got, want)
		}
	}
	if got := (Fields{}).Bool("b"); got.Present || got.Value {
		t.Errorf("no field: %+v, want absent", got)
	}
}

func TestBrokerIdentityCheck(t *testing.T) {
	whole := Fields{{FieldClusterName, "c"}, {FieldBrokerName, "b"}, {FieldBrokerAddr, "a:1"}, {FieldBrokerID, "0"}}
	without := func(name string) Fields {
		return slices.DeleteFunc(slices.Clone(whole), func(f Field) bool { return f.Name == name })
	}
	with := func(name, value string) Fields {
		f := append(Fields(nil), whole...)
		f.Set(name, value)
		return f
	}
	tests := []struct {
		name      string
		in        Fields
		all, some string // the field that is missing, with and without the id
	}{
		{name: "whole", in: whole},
		{name: "empty texts are texts", in: with(FieldBrokerName, "")},
		{name: "sign", in: with(FieldBrokerID, "-1")},
		{name: "nothing", all: "clusterName", some: "clusterName"},
		{name: "no cluster", in: without(FieldClusterName), all: "clusterName", some: "clusterName"},
		{name: "no name", in: without(FieldBrokerName), all: "brokerName", some: "brokerName"},
		{name: "no address", in: without(FieldBrokerAddr), all: "brokerAddr", some: "brokerAddr"},
		{name: "no id", in: without(FieldBrokerID), all: "brokerId"},
		{name: "id no number", in: with(FieldBrokerID, "abc"), all: "brokerId"},
		{name: "id empty", in: with(FieldBrokerID, ""), all: "brokerId"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			id := tt.in.BrokerIdentity()
			for needsID, missing := range map[bool]string{true: tt.all, false: tt.some} {
				err := id.Check(needsID)
				if missing == "" && err != nil || missing != "" && (err == nil || err.Error() != missing+" is required") {
					t.Errorf("Check(%v): %v, want %q", needsID, err, missing)
				}
			}
		})
	}
}

func TestHeadersThereAndBack(t *testing.T) {
	h := RegisterBrokerHeader{
		Broker:                 BrokerIdentity{Cluster: TextOf("c"), Name: TextOf("b"), Addr: TextOf("a:1"), ID: Int{Value: 7, Present: true}},
		HAServerAddr:           TextOf("ha:1"),
		HeartbeatTimeoutMillis: Int{Value: 10000, Present: true},
		EnableActingMaster:     BoolOf(false),
		Compressed:             true,
		BodyCRC:                Int{Value: 5, Present: true},
		ZoneName:               TextOf(""),
	}
	if diff := cmp.Diff(h, RegisterFields(&h).RegisterBrokerHeader()); diff != "" {
		t.Errorf("REGISTER_BROKER (-want +got):\n%s", diff)
	}
	if got := (Fields{}).RegisterBrokerHeader(); got.EnableActingMaster.Present || got.HAServerAddr.Present || got.Compressed {
		t.Errorf("REGISTER_BROKER without fields: %+v, want all absent", got)
	}
	m := MinBrokerIDChange{MinBrokerID: 1, MinBrokerAddr: "127.0.0.1:21001", OfflineBrokerAddr: TextOf("127.0.0.1:21000")}
	if diff := cmp.Diff(m, ReadMinBrokerIDChange(m.Fields())); diff != "" {
		t.Errorf("NOTIFY_MIN_BROKER_ID_CHANGE (-want +got):\n%s", diff)
	}
	// Recorded from a Java NameServer.
	c := Command{Code: int32(NotifyMinBrokerIDChange), Flag: FlagOneway, Opaque: 42, Version: 479, Ext: m.Fields()}
	frame, err := c.AppendTo(nil, JSONHeader)
	if err != nil {
		t.Fatal(err)
	}
	want := `{"code":905,"extFields":{"offlineBrokerAddr":"127.0.0.1:21000","minBrokerAddr":"127.0.0.1:21001","minBrokerId":"1"},"flag":2,"language":"JAVA","opaque":42,"serializeTypeCurrentRPC":"JSON","version":479}`
	if diff := cmp.Diff(want, string(split(t, frame).Header)); diff != "" {
		t.Errorf("NOTIFY_MIN_BROKER_ID_CHANGE (-want +got):\n%s", diff)
	}
}

func TestFieldsSet(t *testing.T) {
	var f Fields
	f.Set("a", "1")
	f.Set("b", "2")
	f.Set("a", "3")
	if diff := cmp.Diff(Fields{{"a", "3"}, {"b", "2"}}, f); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestFieldsSetReplacesARepeatedField(t *testing.T) {
	f := Fields{{Name: "a", Value: "1"}, {Name: "a", Value: "2"}}
	f.Set("a", "3")
	if got, _ := f.Get("a"); got != "3" {
		t.Errorf("Get returned %q after Set, want 3", got)
	}
}
