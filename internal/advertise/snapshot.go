package advertise

import "fingerpost/registry"

// RulesOf returns the rules of a snapshot. Unlike its [Table], they also apply to brokers that have
// left or changed.
func RulesOf(s *registry.Snapshot) Rules {
	if t := Of(s); t != nil {
		return t.rules
	}
	return Rules{}
}
