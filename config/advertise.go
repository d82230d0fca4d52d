package config

import "fingerpost/internal/advertise"

// Advertise says who gets advertised broker addresses. The rules are in Config.AdvertiseAddresses.
type Advertise struct {
	Listen  string   `key:"advertise.listen" check:"hostPort" doc:"second remoting address, which serves only clients and gives them the advertised broker addresses"`
	Clients []string `key:"advertise.clients" check:"network" doc:"addresses and networks of clients that get the advertised broker addresses on the main port too"`
}

func advertiseRules(text string) error {
	_, err := advertise.Parse(text)
	return err
}
