package convert

import "fingerpost/registry"

// OtherClusterSharingTopic returns the cluster whose topic a broker set has joined over REST, or "" if there is none. That is
// another cluster in which brokers that registered over remoting serve the same normal topic. Producers then send a
// share of their messages to an address that nobody has checked, which is usually a mistake.
func (v *View) OtherClusterSharingTopic(g *registry.Group, t *registry.Topic) string {
	if v.ClusterCount() == 1 || !v.isFromREST(g) {
		return ""
	}
	for _, q := range t.Queues() {
		other := v.Group(q.Broker)
		if other.Cluster != g.Cluster && !v.isFromREST(other) && v.TopicType(t.Name) == TypeNormal {
			return other.Cluster
		}
	}
	return ""
}

// isFromREST reports whether the member with the smallest id, normally the master, registered over REST.
func (v *View) isFromREST(g *registry.Group) bool {
	return v.LiveOf(g.Members[0]).Source == registry.FromREST
}
