package simulation

// javaRules say when the model of Java's NameServer drops a broker. The model runs our code, so these rules keep it from
// inheriting a leniency of ours. They make no exception for a pause.
var javaRules = []rule{
	{
		name:      "Java has no unconfirmed brokers",
		offenders: unconfirmedIn,
	},
	{
		name:      "Java drops a broker whose connection has ended",
		patience:  1,
		offenders: func(c scene) brokerSet { return c.registered & c.settled() &^ c.connected },
	},
	{
		name:      "Java drops a broker that does not register",
		offenders: func(c scene) brokerSet { return c.silentFor(expiry+sweepTime, c.registered) },
	},
}

// brokenJavaRules returns a finding for each of javaRules and each of Java's nodes that breaks it.
func (tw *twins) brokenJavaRules() (found []finding) {
	baseline := &twins{schedule: tw.schedule, settings: likeJava, ours: tw.java}
	for node := range nodeCount {
		for _, r := range javaRules {
			if f, isBroken := baseline.check(r, node, orders); isBroken {
				found = append(found, f)
			}
		}
	}
	return found
}
