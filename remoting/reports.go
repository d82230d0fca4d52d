package remoting

import (
	"slices"
	"strings"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/registry"
)

// reportMembers tells a console what probes and heartbeats have shown of the members. Routes do not say it: those
// of a console are not steered, and a suspension leaves many routes unchanged anyway.
func reportMembers(s *registry.Snapshot, a *answer) {
	var troubled, responding []nsclient.MemberReport
	now := time.Now()
	for _, g := range s.Groups() {
		for _, m := range g.Members {
			l, report := s.LiveOf(m), nsclient.MemberReport{Addr: m.Addr}
			if l.Probe.State != registry.ProbePending {
				report.Probe, report.Reason = l.Probe.State.String(), l.Probe.Reason
			}
			isLate := l.ExpiresAt().Sub(now) < l.Timeout/2
			if isLate {
				report.LastSeen, report.ExpiresAt = l.LastSeen(), l.ExpiresAt()
			}
			switch {
			case isLate || report.Reason != "":
				troubled = append(troubled, report)
			case report.Probe != "":
				responding = append(responding, report)
			}
		}
	}
	if reports := slices.Concat(troubled, responding); len(reports) > 0 {
		a.Ext.Set(nsclient.FieldReports, nsclient.EncodeReports(reports))
	}
}

// orderingFor returns what a console must know of a topic to tell whether a suspension steers it. It is zero for clients.
func (c *conn) orderingFor(topic []byte) (o nsclient.Ordering) {
	if c.role.Load() != comparing {
		return o
	}
	s := c.srv.Registry.Snapshot()
	t := s.Topic(string(topic))
	if t == nil {
		return o
	}
	for _, q := range t.Queues() {
		registered, _ := s.Registered(q.Broker, t.Name)
		o.IsOrdered = o.IsOrdered || registered.Order
		for line := range strings.SplitSeq(registered.Attributes, "\n") {
			if name, isType := strings.CutPrefix(strings.TrimPrefix(line, "+"), "message.type="); isType && name != "NORMAL" {
				o.MessageType = name
			}
		}
	}
	return o
}

func reportOrdering(o nsclient.Ordering, a *answer) {
	if o.IsOrdered {
		a.Ext.Set(nsclient.FieldOrdered, "true")
	}
	if o.MessageType != "" {
		a.Ext.Set(nsclient.FieldMessageType, o.MessageType)
	}
}
