package advertise

import "fingerpost/registry"

// RulesOf returns the address rules of a snapshot. Unlike the entries of the snapshot's [Table], the rules also cover
// brokers that have left or changed.
func RulesOf(s *registry.Snapshot) Rules {
	if t := Of(s); t != nil {
		return t.rules
	}
	return Rules{}
}
