package convert

import (
	"strings"

	"fingerpost/api"
)

// AskableIDs returns the IDs of the consumers to which a broker may forward requests 223 and 307.
// The broker finds a client by its ID, so an ID counts only if every client that has it survives them.
func AskableIDs(consumers []api.Consumer) map[string]bool {
	ids := make(map[string]bool, len(consumers))
	for _, client := range consumers {
		ids[client.ClientID] = true
	}
	for _, client := range consumers {
		reachesAll := strings.TrimSpace(client.ClientID) == "" // request 223 would go to the whole group
		if reachesAll || !survivesRequests(client) {
			delete(ids, client.ClientID)
		}
	}
	return ids
}

// survivesRequests reports whether a client is known to handle forwarded requests safely. Only Apache's Java
// client is, from 4.0.0 on. Request 223 can crash rocketmq-client-go 2.1.2, request 307 can crash 2.0.0, and
// both report the same version. Unrelated libraries report the language CPP. A broker also lists a client
// as JAVA if the client names no language, so the version must be that of a release too.
func survivesRequests(client api.Consumer) bool {
	isFourOrLater := strings.Contains(client.Version, ".") // earlier versions are bare numbers
	return client.Language == "JAVA" && isFourOrLater
}
