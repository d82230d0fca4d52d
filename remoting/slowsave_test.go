package remoting_test

import (
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

func TestSlowSaveLeavesTheCallerTimeToRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reg := registry.New(registry.Options{SaveKV: func(registry.KV) error {
			time.Sleep(time.Minute)
			return nil
		}})
		b := startPipes(t, func(b *fixture) { b.reg, b.srv.Registry = reg, reg })
		c := b.client(wire.JSONHeader)
		c.Timeout = time.Hour
		resp := call(t, c, wire.PutKVConfig, fields("namespace", "n", "key", "k", "value", "v"), nil)
		if slowReaders := b.srv.Stats.SlowReaders.Load(); resp.Code != int32(wire.Success) || slowReaders != 0 {
			t.Errorf("got %s and %d slow readers", formatResponse(resp), slowReaders)
		}
	})
}
