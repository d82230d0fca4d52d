package traffic

import (
	"slices"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/console/brokers"
)

// askable returns the clients of a group to which a broker may forward the console's requests (223 and 307).
// The broker finds a client by its ID, so an ID counts only if every client that has it survives them.
func askable(clients []brokers.Client) []brokers.Client {
	unsafeIDs := make(map[string]bool)
	for _, client := range clients {
		reachesAll := strings.TrimSpace(client.ID) == "" // request 223 would go to the whole group
		if reachesAll || !survivesRequests(client) {
			unsafeIDs[client.ID] = true
		}
	}
	if len(unsafeIDs) == 0 {
		return clients
	}
	return slices.DeleteFunc(slices.Clone(clients), func(c brokers.Client) bool { return unsafeIDs[c.ID] })
}

// AskableIDs returns the sorted IDs of the consumers that the console would query itself.
func AskableIDs(consumers []api.Consumer) (ids []string) {
	clients := make([]brokers.Client, len(consumers))
	for i, c := range consumers {
		clients[i] = brokers.Client{ID: c.ClientID, Language: c.Language, Version: c.Version}
	}
	for _, client := range askable(clients) {
		ids = append(ids, client.ID)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// survivesRequests reports whether a client is known to handle forwarded requests safely. Only Apache's Java
// client is, from 4.0.0 on. Request 223 can crash rocketmq-client-go 2.1.2, request 307 can crash 2.0.0, and
// both report the same version. Unrelated libraries report the language CPP. A broker also lists a client
// as JAVA if the client names no language, so the version must be that of a release too.
func survivesRequests(client brokers.Client) bool {
	isFourOrLater := strings.Contains(client.Version, ".") // earlier versions are bare numbers
	return client.Language == "JAVA" && isFourOrLater
}
