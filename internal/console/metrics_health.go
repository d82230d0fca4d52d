package console

import (
	"math"
	"strconv"
	"time"

	"fingerpost/api"
	"fingerpost/internal/console/traffic"
	"fingerpost/registry"
)

// healthFamilies are the console's own metrics, served with either set of names: how far the figures
// can be trusted, whether brokers store and replicate messages, and the consumer groups as the dashboard lists them.
var healthFamilies = []family{
	gauge("rocketmq_broker_up", ofNodes(brokerUp)),
	gauge("rocketmq_console_access_denied", ofNodes(accessDenied)),
	gauge("rocketmq_console_offsets_age_seconds", ofNodes(offsetsAge)),
	gauge("rocketmq_console_disk_used_ratio", ofNodes(diskUsed)),
	gauge("rocketmq_console_write_latency_seconds", ofNodes(writeLatency)),
	gauge("rocketmq_console_slow_writes", ofNodes(slowWrites)),
	gauge("rocketmq_console_slave_replication", ofSlaves(slaveReplication)),
	gauge("rocketmq_console_slave_lag_bytes", ofSlaves(slaveLag)),
	gauge("rocketmq_console_group_complete", ofGroups(groupComplete)),
	gauge("rocketmq_console_group_lag_messages", ofGroups(groupLag)),
	gauge("rocketmq_console_group_delay_seconds", ofGroups(groupDelay)),
	gauge("rocketmq_console_group_dlq_messages", groupsDLQ),
	gauge("rocketmq_console_group_attention", groupAttention),
}

func ofNodes(value func(*traffic.Figures) float64) collector {
	return eachBroker(func(f *traffic.Figures, add sampler) { add(value(f), node(f)...) })
}

// ofSlaves collects the samples of all slaves whose masters can be read, and adds the labels that name them.
func ofSlaves(samples func(*api.SlaveStatus, sampler)) collector {
	return eachBroker(func(f *traffic.Figures, add sampler) {
		if f.Issue != nil {
			return
		}
		for _, slave := range f.Slaves {
			samples(&slave, func(value float64, labels ...string) {
				add(value, append(node(f, "slave_id", strconv.FormatInt(slave.BrokerID, 10)), labels...)...)
			})
		}
	})
}

func ofGroups(value func(*api.ConsumerGroup) float64) collector {
	return func(s *scrape, add sampler) {
		for i := range s.groups {
			add(value(&s.groups[i]), "consumer_group", s.groups[i].Group)
		}
	}
}

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}

func brokerUp(f *traffic.Figures) float64 {
	if f.State == "waiting" { // the first round of a large broker takes longer than a scrape
		return math.NaN()
	}
	return oneIf(f.State == "ok" || f.State == "busy")
}

func accessDenied(f *traffic.Figures) float64 {
	if f.State == "waiting" || f.State == "unreachable" {
		return math.NaN()
	}
	return oneIf(f.Denied)
}

func offsetsAge(f *traffic.Figures) float64 {
	if f.ReadAt.IsZero() {
		return math.NaN()
	}
	return time.Since(f.ReadAt).Round(time.Second).Seconds()
}

func diskUsed(f *traffic.Figures) float64 { return f.Runtime.DiskUsed() }

func writeLatency(f *traffic.Figures) float64 { return f.Runtime.WriteMillis() / 1000 }

func slowWrites(f *traffic.Figures) float64 {
	if math.IsNaN(f.Runtime.SlowWrites()) {
		return math.NaN()
	}
	return oneIf(f.SlowWrites)
}

func slaveReplication(slave *api.SlaveStatus, add sampler) {
	if slave.Replication != "" {
		add(1, "state", slave.Replication)
	}
}

func slaveLag(slave *api.SlaveStatus, add sampler) {
	if slave.BehindBytes != nil {
		add(float64(*slave.BehindBytes))
	}
}

// isComplete reports whether the sums of a group have current figures of all its brokers.
func isComplete(g *api.ConsumerGroup) bool { return !g.Stale && len(g.MissingBrokers) == 0 }

func groupComplete(g *api.ConsumerGroup) float64 { return oneIf(isComplete(g)) }

func groupLag(g *api.ConsumerGroup) float64 { return backlog(g.Lag, isComplete(g) && !g.LagUnknown) }

func groupDelay(g *api.ConsumerGroup) float64 {
	switch {
	case g.DelayMillis != nil:
		return backlog(*g.DelayMillis, isComplete(g)) / 1000
	case groupLag(g) == 0:
		return 0
	}
	return math.NaN()
}

func groupsDLQ(s *scrape, add sampler) {
	for i := range s.groups {
		add(groupDLQ(&s.groups[i], s.snapshot), "consumer_group", s.groups[i].Group)
	}
}

// groupDLQ returns a group's number of dead letters, or NaN if a broker's part is missing. Otherwise the messages of a
// broker that is read later would look like new ones.
//
// A broker set without topics in the routes is an exception: it is offline, or has only 4.x slaves. Nothing can be read
// from it, and waiting for it could silence the alert for a day.
func groupDLQ(g *api.ConsumerGroup, s *registry.Snapshot) float64 {
	isCurrent := true
	for _, issue := range g.BrokerIssues {
		switch {
		case s.BrokerTopicCount(issue.BrokerName) == 0:
		case issue.Source == "none":
			return math.NaN()
		case issue.Source == "last-read":
			isCurrent = false
		}
	}
	return backlog(g.DeadLetters, isCurrent)
}

func groupAttention(s *scrape, add sampler) {
	for i := range s.groups {
		if g := &s.groups[i]; g.Attention != "" {
			add(1, "consumer_group", g.Group, "reason", g.Attention)
		}
	}
}
