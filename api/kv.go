package api

// KVNamespaces is a list of the namespaces of the key-value table.
type KVNamespaces struct {
	Page
	Items []KVNamespace `json:"items"`
}

// KVNamespace is a namespace and its size.
type KVNamespace struct {
	Namespace string `json:"namespace" example:"ORDER_TOPIC_CONFIG"`
	Keys      int    `json:"keys" example:"12"`
	// Bytes is the size of all keys and values.
	Bytes int `json:"bytes" example:"418"`
}

// KVTable is the content of a namespace.
type KVTable struct {
	Namespace string            `json:"namespace" example:"ORDER_TOPIC_CONFIG"`
	Table     map[string]string `json:"table"`
	Revision  string            `json:"revision" example:"k7f2mq3a.1842"`
}

// KVPut is the body that sets a key.
type KVPut struct {
	Value *string `json:"value" validate:"required" example:"broker-a:4;broker-b:4"`
}

// KVEntry is a key with its value.
type KVEntry struct {
	Namespace string `json:"namespace" example:"ORDER_TOPIC_CONFIG"`
	Key       string `json:"key" example:"OrderCreated"`
	Value     string `json:"value" example:"broker-a:4;broker-b:4"`
	// Revision is that of the last change of the key.
	Revision string `json:"revision" example:"k7f2mq3a.1842"`
}

// KVSet is the response to setting a key.
type KVSet struct {
	KVEntry
	Created bool `json:"created"`
	DryRun  bool `json:"dryRun,omitempty"`

	// Pointers keep the struct comparable.
	*KVWarnings
	*PeerResults
}

// KVWarnings is a part of [KVSet].
type KVWarnings struct {
	// Deprecated: Warnings describe what was accepted but may be a mistake.
	Warnings []Note `json:"warnings"`
}
