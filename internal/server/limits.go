package server

import (
	"log/slog"
	"runtime/debug"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"fingerpost/config"
	"fingerpost/internal/brokerprobe"
	"fingerpost/remoting"
)

const (
	// connectionMemory is what an idle connection needs, the system's part included: 10 KB. With TLS
	// it is 25 KB, and twice that after a long request, so that half as many are allowed.
	connectionMemory = 16 << 10
	// spareFiles is how many file descriptors are left for listeners, peers and files to save.
	spareFiles = 32
	// maxHTTPConnections is the maximum number of HTTP connections, which need more memory than
	// remoting ones.
	maxHTTPConnections = 25_000
	// assumedMaxFiles is the assumed number of file descriptors where the system sets no limit.
	assumedMaxFiles = 1 << 20
)

// limitMemory lets the garbage collector keep the process below the memory limit of its container, or
// of the machine, unless GOMEMLIMIT is set. The limits of this package follow from it.
func limitMemory(log *slog.Logger) {
	if _, err := memlimit.Set(memlimit.WithProvider(memlimit.ApplyFallback(memlimit.FromCgroup, memlimit.FromSystem))); err != nil {
		log.Warn("the memory limit is unknown", "err", err)
	}
}

// requestMemory returns how much memory the requests and responses of the remoting port may use.
func requestMemory() int64 { return min(remoting.DefaultMemory, debug.SetMemoryLimit(-1)/4) }

// connectionLimits returns how many connections the remoting port and HTTP may have so that a
// process with that many file descriptors can always save its files, and uses at most half of its
// memory for them.
func connectionLimits(cfg *config.Config, fileLimit int) (remoting, http int) {
	bytesPerConn := int64(connectionMemory)
	if cfg.TLS.CertPath != "" && cfg.TLS.Mode != "disabled" {
		bytesPerConn *= 2
	}
	fileLimit -= probedBrokerLimit(cfg, fileLimit) * brokerprobe.ConnectionsPerBroker
	maxConns := max(fileLimit-spareFiles-fileLimit/64, fileLimit/2)
	maxConns = int(min(int64(maxConns), debug.SetMemoryLimit(-1)/2/bytesPerConn))
	http = min(maxConns/8, maxHTTPConnections)
	return maxConns - http, http
}
