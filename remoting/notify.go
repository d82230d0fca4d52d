package remoting

import (
	"sync"
	"time"

	"fingerpost/internal/input/addrlist"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

const (
	// noticeBacklog is how many changes can wait for the notifier.
	noticeBacklog = 4096
	// connectTimeout and noticeTimeout are those of the Java server.
	connectTimeout = 3 * time.Second
	noticeTimeout  = 3 * time.Second
	// maxNotified is the maximum number of brokers notified at the same time.
	maxNotified = 1024
)

// notifyLoop sends 905 to brokers for changes of the registry until the server stops. sub must be
// older than the first request.
func (s *Server) notifyLoop(sub *registry.Subscription) {
	places := make(chan struct{}, maxNotified)
	var wg sync.WaitGroup
	defer wg.Wait()
	sub.Follow(s.ctx, func(c *registry.Change) {
		switch {
		case c == nil:
			s.Log.Warn("notices of changed minimum broker ids may have been lost because there were too many changes at once")
		case s.ctx.Err() == nil:
			s.notify(places, &wg, c.MinIDs)
		}
	})
}

// notify starts sending the notices of one change. It waits only for a place, so that a broker that cannot be
// reached delays nobody.
func (s *Server) notify(places chan struct{}, wg *sync.WaitGroup, changes []registry.MinIDChange) {
	for _, m := range changes {
		notice := wire.MinBrokerIDChange{
			MinBrokerID: m.MinID, MinBrokerAddr: m.MinAddr, HABrokerAddr: wire.Text{Value: m.HAAddr, Present: m.HasHA},
			OfflineBrokerAddr: wire.Text{Value: m.OfflineAddr, Present: m.OfflineAddr != ""},
		}
		for _, addr := range m.NoticeToAddr {
			places <- struct{}{}
			n := &delivery{opaque: s.opaque.Add(1), writing: make(chan struct{}, 1)}
			if earlier, ok := s.notices.Load(addr); ok {
				n.writing = earlier.(*delivery).writing
			}
			s.notices.Store(addr, n)
			wg.Go(func() {
				defer func() { <-places }()
				defer s.notices.CompareAndDelete(addr, n)
				if err := s.deliver(addr, n, notice); err != nil {
					s.Stats.LostNotices.Add(1)
					s.Log.Warn("a notice of a changed minimum broker id was lost", "addr", addr, "why", err.Error())
				} else {
					s.Stats.Notices.Add(1)
				}
			})
		}
	}
}

// delivery is a notice on its way to one broker.
type delivery struct {
	opaque int32
	// writing is a lock that all deliveries to the broker share, so that none overtakes a later one.
	writing chan struct{}
}

// deliver sends a notice over a new connection, unless there is a later one by then: a broker must not get the
// older one last.
func (s *Server) deliver(addr string, n *delivery, notice wire.MinBrokerIDChange) error {
	cmd := wire.Request(wire.NotifyMinBrokerIDChange, notice.Fields(), nil)
	cmd.Flag, cmd.Opaque = wire.FlagOneway, n.opaque
	frame, err := cmd.AppendTo(nil, s.HeaderType)
	if err != nil {
		return err
	}
	nc, err := s.dial(s.ctx, addrlist.Standard(addr))
	if err != nil {
		return err
	}
	defer nc.Close()
	n.writing <- struct{}{}
	defer func() { <-n.writing }()
	if latest, _ := s.notices.Load(addr); latest != n {
		return nil
	}
	nc.SetWriteDeadline(time.Now().Add(noticeTimeout))
	_, err = nc.Write(frame)
	return err
}
