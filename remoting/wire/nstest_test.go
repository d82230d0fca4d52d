package wire_test

import (
	"testing"

	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

func TestMain(m *testing.M) {
	wire.RegisterJSON, wire.DeflatedRegister = nstest.RegisterJSON, nstest.DeflatedRegister
	wire.RegisterFields, wire.ReadMinBrokerIDChange = nstest.RegisterFields, nstest.MinBrokerIDChange
	m.Run()
}
