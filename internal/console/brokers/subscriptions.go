package brokers

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"fingerpost/remoting/wire"
)

// getRunningInfo is passed on to a consumer with all its fields. It is never signed, because the
// application could repeat a signature.
const getRunningInfo wire.RequestCode = 307

func runningInfoOf(group, clientID string) wire.Fields {
	return fields("consumerGroup", group, "clientId", clientID, "jstackEnable", "false")
}

// Subscriptions returns what one client of a group subscribes to, by topic (request 307). Brokers
// themselves keep only the newest subscription of a group. Those with access control deny the request.
func (b *Broker) Subscriptions(ctx context.Context, group, clientID string) (Subscriptions, error) {
	all := Subscriptions{}
	if _, err := b.ask(ctx, getRunningInfo, runningInfoOf(group, clientID), all.read); err != nil {
		return nil, err
	}
	return all, nil
}

// Subscriptions are filter expressions by topic. Equal sets of tags have the same text.
type Subscriptions map[string]string

func (all Subscriptions) read(r *wire.Reader) {
	r.Object("subscriptionSet", func() {
		r.Each(func(string) {
			var topic, expression, language string
			r.Object("topic", &topic, "subString", &expression, "expressionType", &language)
			if language == "" || language == "TAG" {
				expression = sortedTags(expression)
			}
			if topic = kept(topic); topic != "" && len(all) < maxEntries {
				all[topic] = strings.Clone(expression[:min(len(expression), maxText)])
			}
		})
	})
}

// sortedTags returns an expression such as "B||A" as "A || B", and an empty one as "*".
func sortedTags(expression string) string {
	var tags []string
	for tag := range strings.SplitSeq(expression, "||") {
		if tag = strings.TrimSpace(tag); tag != "" {
			tags = append(tags, tag)
		}
	}
	slices.Sort(tags)
	return cmp.Or(strings.Join(slices.Compact(tags), " || "), "*")
}
