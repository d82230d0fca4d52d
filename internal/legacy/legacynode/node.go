package legacynode

import (
	"log/slog"
	"time"

	"fingerpost/config"
	"fingerpost/handlers"
	"fingerpost/internal/legacy"
	"fingerpost/registry"
	"fingerpost/remoting"
)

// Parts are what the deprecated features need of a node.
type Parts struct {
	Settings *config.Store
	Registry *registry.Registry
	// Remoting is the server of the remoting port. It must not have started serving yet.
	Remoting *remoting.Server
	Log      *slog.Logger
}

// Node has the state of the deprecated features.
type Node struct {
	Parts
	// DNS is the list of http.nsaddr.dns, which the caller must run, or nil.
	DNS *legacy.DNSList
	// The saves of the node's files, which the caller must report.
	KVSaves, SettingsSaves, RegistrySaves legacy.SaveStats

	massExpiry *legacy.MassExpiry
	stale      legacy.StaleCache
}

// New applies the deprecated settings of the remoting port, and prepares the other features.
func New(p Parts) (*Node, error) {
	cfg := p.Settings.Current()
	n := &Node{Parts: p, massExpiry: &legacy.MassExpiry{Registry: p.Registry, Log: p.Log}}
	if served := cfg.Legacy.NSAddrEnabled || cfg.HTTP.NSAddrListen != ""; served && cfg.Legacy.NSAddrDNS != "" {
		n.DNS = legacy.NewDNSList(cfg.Legacy.NSAddrDNS, p.Log)
	}
	return n, n.configureRemoting(cfg)
}

// BeforeSweep applies the settings massExpiry.*. It must be called before each check for expired brokers.
func (n *Node) BeforeSweep() { n.massExpiry.Update(n.Settings.Current(), time.Now()) }

// Checks returns the health checks.
func (n *Node) Checks() []handlers.Check {
	return []handlers.Check{
		{Name: "mass-expiry", Probe: handlers.Healthy, Run: n.massExpiry.Check},
		{Name: "nsaddr-dns", Probe: handlers.Healthy, Run: n.DNS.Check},
	}
}

// AddressList returns the name servers of http.nsaddr.units or http.nsaddr.dns, if one of these applies, and which
// of them are on this machine.
func (n *Node) AddressList(unit string) (list, own []string, applies bool) {
	cfg := n.Settings.Current()
	if list := legacy.UnitAddresses(cfg.Legacy.NSAddrUnits, unit); len(list) > 0 {
		return list, nil, true
	}
	if n.DNS == nil || len(cfg.HTTP.NSAddrAddresses) > 0 {
		return nil, nil, false
	}
	list, own = n.DNS.Addresses()
	return list, own, true
}

// DecodeSnapshot reads version 1 of the warm restart file. forms is the setting legacy.forms.
func DecodeSnapshot(data []byte, forms bool) (*registry.Image, time.Time, error) {
	image, taken, err := legacy.DecodeSnapshot(data)
	if err != nil {
		return nil, taken, err
	}
	for i := range image.Members { // set Service as the member's next registration would
		m := &image.Members[i]
		m.Service = m.Source == registry.FromREST && !forms
	}
	return image, taken, nil
}
