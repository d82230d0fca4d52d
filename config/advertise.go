package config

import (
	"strings"

	"fingerpost/internal/advertise"
)

// Advertise selects the clients for which broker addresses are rewritten, such as clients outside a
// NAT. They get "advertised" addresses instead of those that the brokers registered. The rules that
// map the addresses are in registry.Rules.
type Advertise struct {
	Listen  string   `key:"advertise.listen" check:"hostPort" doc:"second remoting address, which serves only clients and gives them the advertised broker addresses; the default host is bindAddress"`
	Clients []string `key:"advertise.clients" check:"network" doc:"addresses and networks of clients that get the advertised broker addresses on the main port too"`
}

// advertiseAddressesKey is the setting that holds the address mapping rules.
const advertiseAddressesKey = "advertise.addresses"

// checkAdvertiseRules checks the syntax of the address mapping rules.
func checkAdvertiseRules(text string) error {
	if _, err := advertise.Parse(text); err != nil {
		return translatableError("is invalid: {why}", "why", err)
	}
	return nil
}

// joinLines replaces line breaks and tabs with spaces, so that rules can be written as a multi-line YAML block.
func joinLines(rules string) string {
	return strings.NewReplacer("\r\n", " ", "\n", " ", "\t", " ").Replace(rules)
}
