package brokers

import (
	"context"
	"errors"
	"strings"

	"fingerpost/internal/nsclient"
	"fingerpost/remoting/wire"
)

const getProducers wire.RequestCode = 328 // from 4.9.4 on

// Further statistics that a broker keeps.
const (
	// MessagesIn and MessagesOut are those of the whole broker. The key is the name of its cluster.
	MessagesIn  = "BROKER_PUT_NUMS"
	MessagesOut = "BROKER_GET_NUMS"
	// Produced are the messages written to a topic. The key is TOPIC.
	Produced = "TOPIC_PUT_NUMS"
	// Pulled are the messages delivered to a group. The key is TOPIC@GROUP.
	Pulled = "GROUP_GET_NUMS"
	// SentBack are the messages that consumers returned for a retry. The key is TOPIC@GROUP.
	SentBack = "SNDBCK_PUT_NUMS"
)

// Minute is a statistic over the last minute.
type Minute struct{ Sum, PerSecond float64 }

// LastMinute returns one of the broker's statistics (request 315).
func (b *Broker) LastMinute(ctx context.Context, statistic, key string) (Minute, error) {
	var m Minute
	_, err := b.ask(ctx, getStatistics, fields("statsName", statistic, "statsKey", key), m.read)
	if isMissingStatistic(err) {
		return Minute{}, nil // a broker creates a statistic with its first event
	}
	return m, err
}

// isMissingStatistic goes by the remark, because a broker reports any exception with the same code.
func isMissingStatistic(err error) bool {
	e, ok := errors.AsType[*nsclient.Error](err)
	return ok && e.Code == wire.SystemError && strings.HasPrefix(e.Remark, "The stats <")
}

func (m *Minute) read(r *wire.Reader) {
	r.Object("statsMinute", func() { r.Object("sum", &m.Sum, "tps", &m.PerSecond) })
}

// Producers is the number of connected producers by producer group.
type Producers map[string]int

// maxProducerGroups bounds what is kept of one response.
const maxProducerGroups = 10_000

// Producers returns the connected producers, without those of a proxy (request 328).
func (b *Broker) Producers(ctx context.Context) (Producers, error) {
	all := Producers{}
	if _, err := b.ask(ctx, getProducers, nil, all.read); err != nil {
		return nil, err
	}
	return all, nil
}

func (p Producers) read(r *wire.Reader) {
	r.Object("data", func() {
		r.Each(func(name string) {
			count := 0
			r.Each(func(string) { count++ })
			if group := kept(name); group != "" && len(p) < maxProducerGroups {
				p[group] = count
			}
		})
	})
}
