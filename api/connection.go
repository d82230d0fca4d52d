package api

// Connection is a connection to the remoting port.
type Connection struct {
	ID            string `json:"id" example:"c42"`
	RemoteAddress string `json:"remoteAddress" example:"10.0.0.31:51022"`
	// Kind is broker, client, admin or unknown, derived from the requests.
	Kind     string `json:"kind" enums:"broker,client,admin,unknown" example:"broker"`
	Language string `json:"language,omitempty" example:"JAVA"`
	Version  string `json:"version,omitempty" example:"5.5.0"`
	TLS      bool   `json:"tls"`
	// FirstSeenAt is when it was accepted, LastSeenAt when it last sent a request.
	FirstSeenAt *Time `json:"firstSeenAt,omitempty" swaggertype:"string" format:"date-time"`
	LastSeenAt  *Time `json:"lastSeenAt,omitempty" swaggertype:"string" format:"date-time"`
	// LastCode is the code of its last request.
	LastCode int    `json:"lastCode" example:"105"`
	LastName string `json:"lastName,omitempty" example:"GET_ROUTEINFO_BY_TOPIC"`
	// Requests is the number of requests.
	Requests uint64 `json:"requests" example:"88"`
	// Brokers are the brokers that are removed when the connection closes.
	Brokers []string `json:"brokers" example:"broker-a/0"`
}

// ConnectionList is a list of connections.
type ConnectionList struct {
	Page
	Items []Connection `json:"items"`
}
