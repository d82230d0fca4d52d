package traffic

import (
	"slices"

	"fingerpost/api"
	"fingerpost/internal/console/brokers"
	"fingerpost/internal/convert"
)

// askable returns the clients of a group to which a broker may forward the console's requests (223 and 307).
func askable(clients []brokers.Client) []brokers.Client {
	consumers := make([]api.Consumer, len(clients))
	for i, c := range clients {
		consumers[i] = api.Consumer{ClientID: c.ID, Language: c.Language, Version: c.Version}
	}
	ids := convert.AskableIDs(consumers)
	return slices.DeleteFunc(slices.Clone(clients), func(c brokers.Client) bool { return !ids[c.ID] })
}
