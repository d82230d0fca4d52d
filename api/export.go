package api

// Export is the whole registry at one revision, without secrets.
type Export struct {
	Revision string                       `json:"revision" example:"k7f2mq3a.1842"`
	Time     *Time                        `json:"time" swaggertype:"string" format:"date-time"`
	Version  Version                      `json:"version"`
	Digest   Digest                       `json:"digest"`
	Brokers  []BrokerSet                  `json:"brokers"`
	Topics   []ExportedTopic              `json:"topics"`
	KV       map[string]map[string]string `json:"kv"`
	Config   []ConfigItem                 `json:"config"`
}

// ExportedTopic is a topic with its queues on each broker.
type ExportedTopic struct {
	Topic string      `json:"topic" example:"OrderCreated"`
	Parts []TopicPart `json:"parts"`
}

// ExportLine is a line of an export in NDJSON. Exactly one field is set.
type ExportLine struct {
	Head   *ExportHead    `json:"head,omitempty"`
	Broker *BrokerSet     `json:"broker,omitempty"`
	Topic  *ExportedTopic `json:"topic,omitempty"`
	KV     *KVEntry       `json:"kv,omitempty"`
	Config *ConfigItem    `json:"config,omitempty"`
}

// ExportHead is the first line of an export in NDJSON.
type ExportHead struct {
	Revision string  `json:"revision" example:"k7f2mq3a.1842"`
	Time     *Time   `json:"time" swaggertype:"string" format:"date-time"`
	Version  Version `json:"version"`
	Digest   Digest  `json:"digest"`
}
