package server

import (
	"math"
	"runtime/debug"
	"testing"

	"fingerpost/config"
)

// The remoting and HTTP ports leave enough file descriptors for each other and for saving files.
func TestConnectionLimits(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(math.MaxInt64)) // servers of other tests set it
	for _, x := range []struct{ files, remoting, http int }{
		{64, 28, 4},
		{1024, 854, 122},
		{65_536, 56_420, 8060},
		{assumedMaxFiles, 1_007_160, maxHTTPConnections},
	} {
		remoting, http := connectionLimits(new(config.Config), x.files)
		if remoting != x.remoting || http != x.http {
			t.Errorf("with %d files: %d, %d, want %d, %d", x.files, remoting, http, x.remoting, x.http)
		}
	}
	debug.SetMemoryLimit(400 << 20)
	if remoting, http := connectionLimits(new(config.Config), 65_536); remoting != 11_200 || http != 2133 {
		t.Errorf("with 400 MiB: %d, %d, want 11200, 2133", remoting, http)
	}
	if remoting, _ := connectionLimits(&config.Config{TLS: config.TLS{CertPath: "server.pem"}}, 65_536); remoting != 5600 {
		t.Errorf("with 400 MiB and TLS: %d, want 5600", remoting)
	}
	if n := requestMemoryLimit(); n != 100<<20 {
		t.Errorf("with 400 MiB: %d bytes for requests, want 100 MiB", n)
	}
	if n := maxFiles(); n < 1 || n > assumedMaxFiles {
		t.Errorf("%d files, want 1 to %d", n, assumedMaxFiles)
	}
}
