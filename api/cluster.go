package api

// Cluster is the summary of a cluster.
type Cluster struct {
	ClusterName string `json:"clusterName" example:"DefaultCluster"`
	// BrokerNames are the names of the cluster's brokers, sorted.
	BrokerNames []string `json:"brokerNames" example:"broker-a,broker-b"`
	Zones       []string `json:"zones" example:"cn-hz-a"`
	MemberCount int      `json:"memberCount" example:"4"`
	MasterCount int      `json:"masterCount" example:"2"`
	TopicCount  int      `json:"topicCount" example:"214"`
	// Health is degraded if there are problems, otherwise ok. A broker set that the overview
	// reports as offline has the problem no-master, although it is not among the broker names.
	Health string `json:"health" enums:"ok,degraded" example:"ok"`
	// Problems are sorted by broker name.
	Problems []BrokerProblem `json:"problems"`
}

// BrokerProblem is a problem of a broker set.
type BrokerProblem struct {
	BrokerName string `json:"brokerName" example:"broker-b"`
	// Code is no-master, slave-gone, suspended, member-late, member-unconfirmed, write-perm-wiped, read-only or
	// name-in-two-clusters, or the kind of another incident that concerns the set. More codes may be added.
	Code string `json:"code" example:"no-master"`
}

// ClusterList is a list of clusters at one revision.
type ClusterList struct {
	Revision string `json:"revision" example:"k7f2mq3a.1842"`
	// Total is the number of items on all pages.
	Total int       `json:"total" example:"1"`
	Items []Cluster `json:"items"`
	// Next is the value of the parameter after for the next page, absent on the last page.
	Next string `json:"next,omitempty"`
}

// ClusterInfo is RocketMQ's ClusterInfo in standard JSON.
type ClusterInfo struct {
	// BrokerAddrTable contains the brokers by name.
	BrokerAddrTable map[string]BrokerData `json:"brokerAddrTable"`
	// ClusterAddrTable contains the sorted broker names of each cluster.
	ClusterAddrTable map[string][]string `json:"clusterAddrTable"`
}
