package nsclient

import (
	"context"
	"sync"
	"time"

	"fingerpost/remoting/wire"
)

const (
	// maxBatchSize bounds what a server still has to answer when it turns slow or busy.
	maxBatchSize = 40
	// slowBatch is the duration at which a batch counts as slow. The next batch is then halved, because the caller can do
	// nothing else during a batch.
	slowBatch = time.Second
)

// Batcher divides topics into batches for [Client.Routes]. The first has one topic, and they grow while the server
// responds quickly. It does not limit the rate of requests. The zero value is ready for use.
type Batcher struct {
	size  int
	began time.Time
}

// Next cuts a batch from the start of topics.
func (b *Batcher) Next(topics []string) (batch, rest []string) {
	if time.Since(b.began) < slowBatch {
		b.size = min(2*b.size, maxBatchSize)
	} else {
		b.size = max(b.size/2, 1)
	}

	b.began = time.Now()
	size := min(b.size, len(topics))
	return topics[:size], topics[size:]
}

// Reset makes the next batch a single topic.
func (b *Batcher) Reset() { *b = Batcher{} }

// Lookup is the result of a request for a route.
type Lookup struct {
	Route *wire.Route
	// Ordering is zero if the server does not tell.
	Ordering Ordering
	// Err is what [Client.Route] would return.
	Err error
}

// Routes looks up topics in one round trip, and returns the results in their order. The timeout applies to each
// response. It must not be the first request of a connection, which may have to be sent again without a certificate.
func (c *Client) Routes(ctx context.Context, topics ...string) []Lookup {
	lookups := make([]Lookup, len(topics))
	err := c.exchangeRoutes(ctx, topics, lookups)
	for i, lookup := range lookups {
		if lookup.Route == nil && lookup.Err == nil {
			lookups[i].Err = c.failure(wire.GetRouteInfoByTopic, err)
		}
	}
	return lookups
}

// exchangeRoutes fills in the result for each topic that gets a response. If it fails, it closes the connection.
func (c *Client) exchangeRoutes(ctx context.Context, topics []string, lookups []Lookup) (err error) {
	var writer sync.WaitGroup
	defer func() {
		if err != nil {
			c.Abort()
		}
		writer.Wait()
	}()

	var requests []byte
	indexByOpaque := make(map[int32]int, len(topics)) // Java responds in any order
	for i, topic := range topics {
		frame, err := c.encodeNext(wire.GetRouteInfoByTopic, RouteFields(topic, ""), nil)
		if err != nil {
			return err
		}
		requests = append(requests, frame...)
		indexByOpaque[c.opaque] = i
	}
	// The server may read no more requests until its responses are read. If writing fails, so does reading.
	writer.Go(func() { _, _ = c.conn.Write(requests) })

	heldBytes := 0
	for range topics {
		if heldBytes > maxBatchMemory {
			return errBatchTooLarge
		}

		resp, err := c.awaitResponse(ctx)
		if err != nil {
			return err
		}
		i, isAwaited := indexByOpaque[resp.Opaque]
		if !isAwaited {
			return errStrayResponse
		}
		delete(indexByOpaque, resp.Opaque)
		lookups[i] = decodeLookup(resp)
		heldBytes += len(resp.Body) + memoryOf(lookups[i].Route)
	}
	return nil
}

func (c *Client) awaitResponse(ctx context.Context) (resp *wire.Command, err error) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	err = c.until(ctx, func() (err error) {
		resp, err = c.readResponse()
		return err
	})
	return resp, err
}

func decodeLookup(resp *wire.Command) Lookup {
	if _, err := resultOf(wire.GetRouteInfoByTopic, resp); err != nil {
		return Lookup{Err: err}
	}
	route, err := wire.DecodeRoute(resp.Body)
	ordering := Ordering{
		IsOrdered:   resp.Ext.Text(FieldOrdered).Present,
		MessageType: resp.Ext.Text(FieldMessageType).Value,
	}
	return Lookup{Route: route, Ordering: ordering, Err: err}
}
