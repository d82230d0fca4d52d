package convert

import (
	"strings"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

const peerDetailSeparator = "; "

// peerDetailTemplates are the phrases in which package peers lists differences. Each has one placeholder.
var peerDetailTemplates = []string{
	"broker {name} is only on this server",
	"broker {name} is only on the peer",
	"broker {name} differs",
	"member {name} is only on this server",
	"member {name} is only on the peer",
	"member {name} differs",
	"topic {name} is only on this server",
	"topic {name} is only on the peer",
	"topic {name} differs",
	"route {name} is only on this server",
	"route {name} is only on the peer",
	"route {name} differs",
	"kv {name} is only on this server",
	"kv {name} is only on the peer",
	"kv {name} differs",
	"and {n} more",
}

// PeerDetail returns the detail of an event about a peer, which the registry keeps in English, as
// sentences that can be translated.
func PeerDetail(x *registry.PeerChange) []api.Sentence {
	if x.Detail == "" {
		return nil
	}
	if x.Op != registry.OpDiverged {
		return []api.Sentence{lang.Say("{text}", "text", x.Detail)}
	}

	var out []api.Sentence
	for phrase := range strings.SplitSeq(x.Detail, peerDetailSeparator) {
		out = append(out, differenceSentence(phrase))
	}
	return out
}

func differenceSentence(phrase string) api.Sentence {
	for _, template := range peerDetailTemplates {
		prefix, rest, _ := strings.Cut(template, "{")
		placeholder, suffix, _ := strings.Cut(rest, "}")

		value, hasPrefix := strings.CutPrefix(phrase, prefix)
		value, hasSuffix := strings.CutSuffix(value, suffix)
		if hasPrefix && hasSuffix {
			return lang.Say(template, placeholder, value)
		}
	}
	return lang.Say("{text}", "text", phrase)
}

func (v *View) peerDetailText(x *registry.PeerChange) string {
	var phrases []string
	for _, sentence := range PeerDetail(x) {
		phrases = append(phrases, v.Language.Format(sentence))
	}
	return strings.Join(phrases, peerDetailSeparator)
}
