package api

// TopicSettings is how to create or change a topic on brokers.
type TopicSettings struct {
	// BrokerNames are the brokers that get the topic; by default those that have it, or all of the
	// clusters. An empty list means the default too.
	BrokerNames []string `json:"brokerNames,omitempty" validate:"max=1000,dive,name" example:"broker-a,broker-b"`
	// ClusterNames are required for a new topic if there are several clusters and no BrokerNames.
	ClusterNames   []string `json:"clusterNames,omitempty" validate:"max=1000,dive,name" example:"DefaultCluster"`
	ReadQueueNums  *int32   `json:"readQueueNums,omitempty" validate:"omitempty,min=1,max=1024" example:"8"`
	WriteQueueNums *int32   `json:"writeQueueNums,omitempty" validate:"omitempty,min=1,max=1024" example:"8"`
	// Perm is 6 for reading and writing, 4 for reading, 2 for writing, 0 for neither.
	Perm *int32 `json:"perm,omitempty" validate:"omitempty,oneof=0 2 4 6" example:"6"`
	// MessageType is the message type of a new topic, for brokers from 5.0 on. Changing it requires force.
	MessageType string `json:"messageType,omitempty" validate:"omitempty,oneof=NORMAL FIFO DELAY TRANSACTION PRIORITY LITE MIXED" example:"NORMAL"`
}

// TopicSteps says what each broker and name server answered to a change of a topic. Repeating the
// request repeats only what is missing.
type TopicSteps struct {
	Topic string `json:"topic" example:"OrderCreated"`
	// Done is whether all steps succeeded.
	Done   bool        `json:"done"`
	DryRun bool        `json:"dryRun"`
	Steps  []TopicStep `json:"steps"`
	// Refused is whether findings keep the change from being applied. Nothing was changed then.
	Refused  bool           `json:"refused,omitempty"`
	Findings []TopicFinding `json:"findings,omitempty"`
}

// TopicFinding is a possible harm of a change.
type TopicFinding struct {
	// Severity is warning; risk, which refuses the change unless it is forced; or error, which
	// always refuses it.
	Severity string `json:"severity" enums:"warning,risk,error" example:"risk"`
	// Code names the harm, and Detail explains it. The error is unread-queues. Risks are
	// address-differs, group-refused, group-unknown, message-type, settings-differ,
	// settings-unknown and static-topic. Warnings are broker-offline, consumers-cut-off,
	// message-order, producers-cut-off, stale-offsets, system-topic and topic-missing. These can
	// be risks or warnings: attributes-unsupported, consumption-unknown, order-config,
	// pending-messages, retry-topic, route-unknown, unconsumed-messages and writes-stopped.
	Code string `json:"code" example:"message-type"`
	// BrokerName is absent if the finding concerns the whole topic.
	BrokerName string `json:"brokerName,omitempty" example:"broker-a"`
	Detail     string `json:"detail" example:"The message type would change from FIFO to NORMAL, and proxies would reject FIFO messages."`
}

// TopicOnBroker is the configuration of a topic as a broker stores it.
type TopicOnBroker struct {
	ReadQueueNums  int32 `json:"readQueueNums" example:"8"`
	WriteQueueNums int32 `json:"writeQueueNums" example:"8"`
	Perm           int32 `json:"perm" example:"6"`
	// MessageType is NORMAL for a topic without a type.
	MessageType string            `json:"messageType" example:"FIFO"`
	Order       bool              `json:"order"`
	Attributes  map[string]string `json:"attributes,omitempty"`
}

// TopicStep is a step of a change.
type TopicStep struct {
	// Where is broker or name-server.
	Where string `json:"where" enums:"broker,name-server" example:"broker"`
	Name  string `json:"name,omitempty" example:"broker-a"`
	Addr  string `json:"addr" example:"10.0.0.21:10911"`
	// Action is create, change, delete or check. A check asks a name server whether it has the
	// result.
	Action string `json:"action" enums:"create,change,delete,check" example:"create"`
	// Result is done, unchanged, failed, or planned in a dry run. Detail says why it failed, or
	// what else changes on a name server.
	Result string `json:"result" enums:"done,unchanged,failed,planned" example:"done"`
	Detail string `json:"detail,omitempty" example:"connection refused"`
	// Before is what the broker had, and After what the plan gives it. They are absent where there
	// is no topic, or the broker could not be read.
	Before *TopicOnBroker `json:"before,omitempty"`
	After  *TopicOnBroker `json:"after,omitempty"`
}
