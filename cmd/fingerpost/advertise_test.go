package main

import "testing"

func TestRepeatedAdvertiseFlagsAddUp(t *testing.T) {
	t.Parallel()
	d := &fixture{dir: t.TempDir()}
	d.expect(t, "config show --advertise-addresses a=x,b=y --advertise-addresses c=z", 0, `addresses +a=x,b=y,c=z +flag`)
	d.expect(t, "config show --advertise-clients ::1 --advertise-clients 127.0.0.1", 0, `clients +::1;127.0.0.1 +flag`)
	d.env = append(d.env, "FINGERPOST_ADVERTISE_ADDRESSES=a=x")
	d.expect(t, "config show", 0, `addresses +a=x +env`)
	d.expect(t, "config show --all --advertise-addresses=", 0, `advertise.addresses[ "-]+flag`)
}
