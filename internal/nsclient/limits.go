package nsclient

import (
	"fmt"
	"slices"

	"fingerpost/remoting/wire"
)

// The size of a frame does not bound what a response costs its readers: a few bytes can describe a broker.
const (
	// maxListedBrokers limits a broker list. Comparing it with another takes about 1.5 kB for each broker.
	maxListedBrokers = 1 << 16
	// maxListedMembers limits one broker set in that list, because its members are compared with each other. It is
	// more than a Fingerpost accepts.
	maxListedMembers = 1 << 10
	// maxBatchMemory limits the routes that [Client.Routes] holds. It is enough if each has 5,000 broker sets.
	maxBatchMemory = 128 << 20
)

var errBatchTooLarge = fmt.Errorf("the routes of one batch take more than %d MiB", maxBatchMemory>>20)

// decodeClusterInfo decodes a broker list within the limits. Of broker sets with the same name, the first counts.
func decodeClusterInfo(body []byte) (*wire.ClusterInfo, error) {
	info, err := wire.DecodeClusterInfo(body)
	if err != nil {
		return nil, err
	}

	total := 0
	for _, b := range info.Brokers {
		if len(b.Addrs) > maxListedMembers {
			return nil, fmt.Errorf("the server lists more than %d brokers with the name %.100q", maxListedMembers, b.Name)
		}
		total += max(1, len(b.Addrs))
	}
	if total > maxListedBrokers {
		return nil, fmt.Errorf("the server lists more than %d brokers", maxListedBrokers)
	}

	seen := make(map[string]bool, len(info.Brokers))
	info.Brokers = slices.DeleteFunc(info.Brokers, func(b wire.BrokerData) bool {
		isRepeated := seen[b.Name]
		seen[b.Name] = true
		return isRepeated
	})
	return info, nil
}

// memoryOf estimates the bytes that a decoded route holds, apart from the text of its response.
func memoryOf(route *wire.Route) int {
	if route == nil {
		return 0
	}

	const entryBytes, addrBytes, queueIDBytes = 96, 24, 8
	size := entryBytes * (len(route.Brokers) + len(route.Queues) + len(route.FilterServers) + len(route.Mappings))
	for _, b := range route.Brokers {
		size += addrBytes * len(b.Addrs)
	}
	for _, f := range route.FilterServers {
		size += addrBytes * len(f.Servers)
	}
	for _, m := range route.Mappings {
		size += queueIDBytes * len(m.IDs)
	}
	return size
}
