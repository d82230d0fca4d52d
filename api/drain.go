package api

// The values of [Drain.State]. A drained node can be stopped.
const (
	DrainServing  = "serving"
	DrainDraining = "draining"
	DrainDrained  = "drained"
)

// Drain is the progress of taking a node out of service.
type Drain struct {
	// State is serving, draining or drained.
	State string `json:"state" enums:"serving,draining,drained" example:"draining"`
	// SinceAt is when draining began.
	SinceAt *Time `json:"sinceAt,omitempty" swaggertype:"string" format:"date-time"`
	// DeadlineAt is when the remaining client connections are closed.
	DeadlineAt *Time `json:"deadlineAt,omitempty" swaggertype:"string" format:"date-time"`
	// By is the principal that requested it.
	By string `json:"by,omitempty" example:"token:ops"`
	// Connections are the connections that remain on the remoting port. Brokers stay until the process exits.
	Connections ConnectionKinds `json:"connections"`
}

// ConnectionKinds counts connections by [Connection.Kind].
type ConnectionKinds struct {
	Broker  int `json:"broker" example:"2"`
	Client  int `json:"client" example:"41"`
	Admin   int `json:"admin" example:"0"`
	Unknown int `json:"unknown" example:"0"`
}

// Clients returns the number of connections that are not from brokers.
func (k ConnectionKinds) Clients() int { return k.Client + k.Admin + k.Unknown }
