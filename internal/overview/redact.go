package overview

import (
	"slices"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
)

// WithoutTopicNames returns a copy for callers who may not list topics. l is the language of a.
// The numbers of topics remain.
func (a *Answer) WithoutTopicNames(l lang.Language) *Answer {
	out := *a
	out.News = make([]api.Headline, 0, len(a.News))
	for _, h := range a.News {
		if hasValue(h.What, "topic") {
			continue
		}
		if hasValue(h.What, "peer") {
			h.Detail = nil // lists the differences
		}
		out.News = append(out.News, h)
	}
	out.Incidents = slices.Clone(a.Incidents)
	for i := range out.Incidents {
		x := &out.Incidents[i]
		x.TopicNames = nil
		if isOutOfSync(x) {
			x.What = lang.Say("Peer {peer} is out of sync", "peer", x.What.Values["peer"])
			lang.Write(l, &x.What)
		}
	}
	out.encode(a.Revision)
	return &out
}

func hasValue(s api.Sentence, name string) bool { return s.Values[name] != nil }
