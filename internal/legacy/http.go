package legacy

// HTTP is what the REST API needs for deprecated features. The zero value changes nothing.
type HTTP struct {
	// Forms selects the forms of release 0.1.0 where later releases differ.
	Forms  bool
	Limits HTTPLimits
	// NameServers returns the list of name servers for a unit. It is nil unless http.nsaddr.enabled is on.
	NameServers func(unit string) string
	// Measures returns the series of GET stats that the server provides. It may be nil.
	Measures func() []Measure
}
