package config

import (
	"strings"

	"fingerpost/internal/advertise"
)

// Advertise says who gets advertised broker addresses. The rules are in registry.Rules.
type Advertise struct {
	Listen  string   `key:"advertise.listen" check:"hostPort" doc:"second remoting address, which serves only clients and gives them the advertised broker addresses; the default host is bindAddress"`
	Clients []string `key:"advertise.clients" check:"network" doc:"addresses and networks of clients that get the advertised broker addresses on the main port too"`
}

// advertiseAddresses is the key of the rules.
const advertiseAddresses = "advertise.addresses"

// advertiseRules checks a list of rules.
func advertiseRules(text string) error {
	if _, err := advertise.Parse(text); err != nil {
		return phrase("is invalid: {why}", "why", err)
	}
	return nil
}

// onOneLine replaces the line breaks and tabs of rules, as in a YAML block, with spaces.
func onOneLine(rules string) string {
	return strings.NewReplacer("\r\n", " ", "\n", " ", "\t", " ").Replace(rules)
}
