package overview

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/text/lang"
	"fingerpost/internal/text/texttable"
)

// Text renders the overview for a terminal: the headline, incidents, cluster and broker tables, and recent events.
func (a *Rendered) Text() []byte {
	var b bytes.Buffer
	writeLines := func(indent string, sentences ...api.Sentence) {
		for _, s := range sentences {
			if s.Text != "" {
				b.WriteString(indent + texttable.Cell(s.Text) + "\n")
			}
		}
	}
	allServersFlag := ""
	if a.hasPeers {
		allServersFlag = " --all-servers"
	}
	writeLines("", a.Answer, a.Note)
	for _, x := range a.Incidents {
		b.WriteByte('\n')
		writeLines("", x.What)
		writeLines("  ", a.startTimeSentence(&x), x.Effect, a.affectedTopics(&x), x.Help)
		for _, broker := range x.Restorable {
			b.WriteString("  fingerpost brokers restore " + texttable.Cell(convert.ShellWord(broker)) + allServersFlag + "\n")
		}
		if x.Kind == kindMissingTopics && !a.Past {
			for _, broker := range x.BrokerNames {
				b.WriteString("  fingerpost brokers forget " + texttable.Cell(convert.ShellWord(broker)) + "\n")
			}
		}
	}
	isCatchingUpWithPeers := slices.ContainsFunc(a.Incidents, func(x api.Incident) bool { return x.Kind == kindBehindPeers })
	// Omit the cluster table while this server answers lookups with another name server's routes: its
	// own topic counts are incomplete then.
	if len(a.Clusters) > 0 && !isCatchingUpWithPeers {
		b.WriteByte('\n')
		b.Write(a.clusterTable().Bytes())
	}
	if t := a.brokerTable(); t.Rows() > 0 {
		b.WriteByte('\n')
		b.Write(t.Bytes())
	}
	if len(a.News) > 0 {
		b.WriteByte('\n')
	}
	for _, n := range a.News[:min(len(a.News), 8)] {
		writeLines(n.Time.Local().Format("01-02 15:04")+"  ", n.What)
	}
	fmt.Fprintf(&b, "# %s\n", a.At.Local().Format("2006-01-02 15:04:05 -0700"))
	return b.Bytes()
}

// startTimeSentence says when an incident began. For an incident found by polling brokers that is
// unknown, so it says when the incident was first seen.
func (a *Rendered) startTimeSentence(x *api.Incident) api.Sentence {
	if x.Since == nil {
		return api.Sentence{}
	}
	s := lang.Say("The trouble began at {since}.", "since", x.Since.Time)
	if x.Kind == kindConsumerGroup || x.Kind == kindStatisticsUnavailable || strings.HasPrefix(x.Kind, "broker-") {
		s = lang.Say("First seen at {since}.", "since", x.Since.Time)
	}
	lang.WriteAt(a.language, a.At.Time, &s)
	return s
}

// affectedTopicsSentence names the topics of an incident, if it has any.
func (a *Rendered) affectedTopics(x *api.Incident) api.Sentence {
	if len(x.TopicNames) == 0 {
		return api.Sentence{}
	}
	names := strings.Join(x.TopicNames, ", ")
	if x.Topics > len(x.TopicNames) {
		names += ", …"
	}
	s := lang.Say("Affected topics: {names}", "names", names)
	lang.Write(a.language, &s)
	return s
}

func (a *Rendered) clusterTable() *texttable.Table {
	t := texttable.New("CLUSTER", "BROKERS", "TOPICS", "WRITABLE", "READABLE")
	for _, c := range a.Clusters {
		t.Row(c.ClusterName, len(c.Sets), c.Reach.Topics, c.Reach.Writable, c.Reach.Readable)
	}
	return t
}

// unhealthyBrokerTable lists the brokers that are not live, and all masters and slaves of broker
// sets that have a problem.
func (a *Rendered) brokerTable() *texttable.Table {
	t := texttable.New("BROKER", "STATE", "SINCE", "TOPICS", "ID", "ADDRESS", "MEMBER")
	for _, c := range a.Clusters {
		for _, set := range c.Sets {
			for _, m := range set.Members {
				if set.State != stateHealthy || m.State != convert.StateLive {
					since := ""
					if at := cmp.Or(set.Since, m.Since); at != nil {
						since = at.Local().Format("01-02 15:04")
					}
					t.Row(set.BrokerName, set.State, since, set.Topics, m.BrokerID, m.BrokerAddr, m.State)
				}
			}
		}
	}
	return t
}
