package api

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
)

// TopicFilter selects topics. A topic must match one value of every field that is not empty.
type TopicFilter struct {
	Clusters, Brokers []string
	// Types are normal, retry, dlq, lmq, system or reply.
	Types []string
}

func (f TopicFilter) query() url.Values {
	return url.Values{"cluster": f.Clusters, "broker": f.Brokers, "type": f.Types}
}

// TopicsOptions select a page of topics.
type TopicsOptions struct {
	List
	TopicFilter
	// MessageTypes are values such as NORMAL or FIFO.
	MessageTypes []string
	// Perm is the topic's permission on at least one broker, such as 6 or RW-.
	Perm string
	// Unit, UnitSub and Stale, if not nil, select topics with or without the property.
	Unit, UnitSub, Stale *bool
}

// Topics lists topics. If the server hides them from the caller, the problem has the code
// listing-disabled.
func (c *Client) Topics(ctx context.Context, o TopicsOptions) (*TopicList, error) {
	q := url.Values{"messageType": o.MessageTypes, "perm": optional(o.Perm)}
	for name, value := range map[string]*bool{"unit": o.Unit, "unitSub": o.UnitSub, "stale": o.Stale} {
		if value != nil {
			q.Set(name, strconv.FormatBool(*value))
		}
	}
	r := resource("topics").withQuery(o.List.query(), o.TopicFilter.query(), q)
	return fetch[TopicList](ctx, c, r.reading(o.Read))
}

// Topic returns a topic with its queues on each broker.
func (c *Client) Topic(ctx context.Context, topic string, o Read) (*Topic, error) {
	return fetch[Topic](ctx, c, resource("topics", topic).reading(o))
}

// DeleteTopic removes a topic from a cluster, or from all if cluster is "". The response names the
// brokers that may register it again.
func (c *Client) DeleteTopic(ctx context.Context, topic, cluster string, e Effect) (*TopicDeleted, error) {
	r := resource("topics", topic).withQuery(url.Values{"cluster": optional(cluster)})
	return changeWithFanout[TopicDeleted](ctx, c, r.writing(http.MethodDelete, Write{Effect: e}))
}

// DeleteTopicPart removes one broker from the route of a topic.
func (c *Client) DeleteTopicPart(ctx context.Context, topic, brokerName string, e Effect) (*TopicDeleted, error) {
	r := resource("topics", topic, "brokers", brokerName).writing(http.MethodDelete, Write{Effect: e})
	return fetch[TopicDeleted](ctx, c, r)
}
