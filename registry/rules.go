package registry

import "time"

// Rules are the settings that apply to the registry. They are part of a [Snapshot]. Package config reads the struct tags.
type Rules struct {
	SupportActingMaster               bool          `key:"supportActingMaster" java:"" live:"" doc:"list the slave with the lowest id as acting master in routes while the master is offline"`
	OrderMessageEnable                bool          `key:"orderMessageEnable" java:"" live:"" doc:"include the order configuration of a topic in its route"`
	ReturnOrderTopicConfigToBroker    bool          `key:"returnOrderTopicConfigToBroker" java:"" live:"" default:"true" doc:"send the order configuration of all topics to a broker that registers"`
	DeleteTopicWithBrokerRegistration bool          `key:"deleteTopicWithBrokerRegistration" java:"" live:"" doc:"remove a topic from a broker when the broker's registration no longer lists it"`
	NotifyMinBrokerIDChanged          bool          `key:"notifyMinBrokerIdChanged" java:"" live:"" doc:"notify the brokers that share a brokerName when the lowest broker id among them changes"`
	EnableAllTopicList                bool          `key:"enableAllTopicList" java:"" live:"" default:"true" doc:"answer requests for the list of all topics"`
	EnableTopicList                   bool          `key:"enableTopicList" java:"" live:"" default:"true" doc:"answer requests for the topics of a cluster or a unit"`
	NeedWaitForService                bool          `key:"needWaitForService" java:"" live:"" doc:"refuse route requests for the first waitSecondsForService seconds after the start"`
	WaitForService                    time.Duration `key:"waitSecondsForService" java:"" live:"" default:"45" max:"2147483647" liveMax:"600" unit:"1s" doc:"seconds after the start during which route requests are refused, if needWaitForService is on; values above 600 count as 600"`

	// AdvertiseAddresses lists FROM=TO pairs: some clients are given the broker address TO instead of
	// FROM. The registry does not replace addresses itself. The field is here so that changing it
	// marks every route as changed.
	AdvertiseAddresses string `key:"advertise.addresses" group:"Advertised addresses" live:"" check:"advertiseRules" doc:"rules of the form FROM=TO that replace broker addresses in responses to clients that use advertise.listen or are listed in advertise.clients"`
}

// DefaultRules returns the default rules.
func DefaultRules() Rules {
	return Rules{
		ReturnOrderTopicConfigToBroker: true,
		EnableAllTopicList:             true,
		EnableTopicList:                true,
		WaitForService:                 45 * time.Second,
	}
}
