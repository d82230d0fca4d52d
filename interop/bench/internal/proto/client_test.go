package proto

import "testing"

func TestClientHeaders(t *testing.T) {
	const (
		begin = `{"code":105,"extFields":{`
		end   = `},"flag":0,"language":"JAVA","opaque":1000000007,"serializeTypeCurrentRPC":"JSON","version":513}`
		topic = `"topic":"T0000042"`
	)
	for client, want := range map[Client]string{
		JavaClient: begin + topic + end,
		ACLClient:  begin + `"AccessKey":"rocketmq2",` + topic + `,"Signature":"yvZvKMqXR7E4uBCgkiiGE2OZ9Zg="` + end,
		ZoneClient: begin + `"__ZONE_MODE":"true","__ZONE_NAME":"zone-a",` + topic + end,
		GoClient:   `{"code":105,"language":"GO","version":317,"opaque":1000000007,"flag":0,"remark":"","extFields":{` + topic + `}}`,
	} {
		f := Dataset{Client: client}.RouteFrame(JSON, VersionV550, false, "T0000042")
		PatchOpaque(f.Ser, f.Head, f.OpaqueOff, OpaqueBase+7)
		if got := string(f.Head[8:]); got != want {
			t.Errorf("%s:\ngot  %s\nwant %s", client, got, want)
		}
	}
}
