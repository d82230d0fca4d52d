package registry

import "testing"

// A slave copies the messages of a new topic at once, but its configuration only seconds later.
func TestElectionKeepsATopicThatTheSuccessorLacks(t *testing.T) {
	b := newFixture(t)
	successor := broker{cluster: "c", name: "a", id: 2, addr: "@s", topics: "T U"}
	b.registerForARound(successor, "s")
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@m", topics: "T U New"}, "m")
	b.Unbind(b.conn("m"))
	successor.id = 0
	b.registerForARound(successor, "s")
	b.want("topics", b.topicNames(), "New T U")
}

func TestTopicsBecomeUnconfirmedWithTheLastConfirmedMember(t *testing.T) {
	for name, loseSlave := range map[string]func(*fixture){
		"the slave is unconfirmed": func(b *fixture) { b.Unbind(b.conn("s")) },
		"the slave is removed":     func(b *fixture) { b.Release(b.conn("s"), Cause{}) },
	} {
		b := newFixture(t)
		master := broker{cluster: "c", name: "a", addr: "@m", topics: "T U Deleted"}
		b.mustRegister(master, "m")
		b.mustRegister(broker{cluster: "c", name: "a", id: 1, addr: "@s"}, "s")
		b.Unbind(b.conn("m"))
		loseSlave(b)
		master.topics = "T U"
		b.registerForARound(master, "m2")
		b.want("the topics after "+name, b.topicNames(), "T U")
	}
}

func TestMemberWithoutActingFlagMakesAllPartsOfItsListWritable(t *testing.T) {
	for role, id := range map[string]int64{"master": 0, "first slave": 1} {
		b := newFixture(t)
		b.mustRegister(broker{cluster: "c", name: "a", id: 2, addr: "@s", acting: ActingOn, topics: "T U V W"}, "s")
		b.want("V on the acting slave", b.perms("V"), "a:4")
		b.mustRegister(broker{cluster: "c", name: "a", id: id, addr: "@m", acting: ActingOff, version: 1, topics: "T U"}, "m")
		b.Release(b.conn("s"), Cause{})
		b.mustRegister(broker{cluster: "c", name: "a", id: id, addr: "@m", acting: ActingOff, version: 2, topics: "V W"}, "m")
		b.want("T on the "+role, b.perms("T"), "a:6")
		b.want("V on the "+role, b.perms("V"), "a:6")
	}
}

func TestLosingASlaveLeavesTheMasterWritable(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@m", acting: ActingOn, topics: "T U"}, "m")
	b.mustRegister(broker{cluster: "c", name: "a", id: 1, addr: "@s", acting: ActingOn, topics: "T U"}, "s")
	b.Release(b.conn("s"), Cause{})
	b.want("T", b.perms("T"), "a:6")
}
