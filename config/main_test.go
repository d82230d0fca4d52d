package config

import (
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) {
	defaultTLSFile = "testdata/missing.properties" // the machine may run RocketMQ
	goleak.VerifyTestMain(m)
}
