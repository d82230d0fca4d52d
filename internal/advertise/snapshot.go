package advertise

import "fingerpost/registry"

type rulesKey struct{}

// RulesOf returns the rules of a snapshot. Unlike its [Table], they also apply to brokers that have
// left or changed. The result is cached.
func RulesOf(s *registry.Snapshot) Rules {
	return registry.Derived(s.GroupsMemo(), rulesKey{}, func() Rules {
		rules, _ := Parse(s.Rules().AdvertiseAddresses) // package config refuses bad rules
		return rules
	})
}
