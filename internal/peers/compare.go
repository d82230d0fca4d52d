package peers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/nsclient"
	"fingerpost/remoting/wire"
)

// Server is a name server to compare: an [nsclient.Client], or this server's own registry. The methods return an
// [nsclient.Error] if the server responds with an error code.
type Server interface {
	// BrokerList returns the server's broker list and identity.
	BrokerList(ctx context.Context) (*nsclient.BrokerList, error)
	// BrokerListWithServices also lists services: applications that register like brokers, but are
	// not RocketMQ brokers.
	BrokerListWithServices(ctx context.Context) (*nsclient.BrokerList, error)
	Topics(ctx context.Context) ([]string, error)
	Routes(ctx context.Context, topics ...string) []nsclient.Lookup
	KVList(ctx context.Context, namespace string) ([]wire.Field, error)
}

// ErrSameServer is returned if both addresses belong to the same server.
var ErrSameServer = errors.New("both addresses belong to the same server")

// Comparison is the result of comparing two servers.
type Comparison struct {
	// RemoteBrokerList is the broker list and identity of the second server passed to [Compare].
	RemoteBrokerList *nsclient.BrokerList
	// RemoteTopicCount is the second server's topic count, or nil if it refuses to list its topics.
	RemoteTopicCount *int
	Differences      []api.PeerDifference // sorted by kind and name
	Notes            []string             // what could not be compared
	// RefusedNamespaces are the KV config namespaces that a server refused to list.
	RefusedNamespaces []string

	routeRequestInterval        time.Duration
	routesCompared, routesTotal int
	// known is what an earlier comparison of the same servers found, and then what this one has found.
	known routeFindings
	// confirmed are the differences of the last report. Those that cannot be read again are kept.
	confirmed []api.PeerDifference
	// isRecheck is whether the last report has differences that wait for this comparison to confirm them.
	isRecheck bool
	// filterForReport, if not nil, removes the differences that a report omits. Only maxDifferences of the others are
	// then kept, and isTruncated says whether there were more.
	filterForReport func([]api.PeerDifference) []api.PeerDifference
	isTruncated     bool
}

// routeFindings say which routes differ between two servers. Servers can differ for good, for example by a retry topic
// that only the older one has, so all routes are fetched only if the basis changes.
type routeFindings struct {
	basis           routeBasis
	differingTopics []string
	// isPartial is whether a server refused to list its topics, so that more may differ.
	isPartial bool
}

// routeBasis is everything on which the comparison of routes depends.
type routeBasis struct {
	hereDigest, thereDigest string // empty for a Java server
	sharedBrokers           string
}

func (b routeBasis) hasDigests() bool { return b.hereDigest != "" && b.thereDigest != "" }

// defaultRoutesPerSecond is the default rate limit for route requests to one server.
const defaultRoutesPerSecond = 2000

// Compare compares two servers. It ignores heartbeats, timestamps and data versions, which always differ. KV config is
// compared only in the given namespaces, because RocketMQ has no request that lists namespaces.
func Compare(ctx context.Context, here, there Server, namespaces []string) (*Comparison, error) {
	c := &Comparison{routeRequestInterval: time.Second / defaultRoutesPerSecond}
	return c.run(ctx, here, there, namespaces)
}

// run is like [Compare], with the rate, the earlier findings and the filter of c. It fills in c and returns it.
func (c *Comparison) run(ctx context.Context, here, there Server, namespaces []string) (*Comparison, error) {
	hereBrokerList, err := here.BrokerListWithServices(ctx)
	if err != nil {
		return nil, err
	}
	if c.RemoteBrokerList, err = fetchBrokerList(ctx, there, hereBrokerList.ListsServices); err != nil {
		return nil, err
	}

	// The epoch is a random id that a Fingerpost picks at startup.
	if hereBrokerList.Epoch != "" && hereBrokerList.Epoch == c.RemoteBrokerList.Epoch {
		return c, ErrSameServer
	}

	// Leave out the local services that the other server would not list, so that they do not show
	// up as differences.
	if thisServer, ok := here.(localServer); ok {
		hereBrokerList.ClusterInfo = thisServer.clusterInfo(memberFilterOf(c.RemoteBrokerList))
	} else if hereBrokerList.ListsServices && !c.RemoteBrokerList.ListsServices {
		if hereBrokerList, err = here.BrokerList(ctx); err != nil {
			return nil, err
		}
	}

	sharedBrokers := c.compareBrokerSets(hereBrokerList.ClusterInfo)
	basis := routeBasis{
		hereDigest:    hereBrokerList.TopicsDigest,
		thereDigest:   c.RemoteBrokerList.TopicsDigest,
		sharedBrokers: fmt.Sprintf("%q", slices.Sorted(maps.Keys(sharedBrokers))),
	}
	if err := c.compareTopics(ctx, here, there, sharedBrokers, basis); err != nil {
		return nil, err
	}

	for _, ns := range namespaces {
		if err := c.compareKV(ctx, here, there, ns); err != nil {
			return nil, err
		}
	}

	c.sortAndTrim()
	return c, nil
}

// trimIfLong bounds the memory of a comparison for a report. Two servers can differ in each topic of each broker set.
func (c *Comparison) trimIfLong() {
	if c.filterForReport != nil && len(c.Differences) > 2*maxDifferences {
		c.sortAndTrim()
	}
}

// sortAndTrim sorts the differences, and drops those that a report would not keep.
func (c *Comparison) sortAndTrim() {
	slices.SortFunc(c.Differences, func(x, y api.PeerDifference) int {
		return cmp.Or(
			cmp.Compare(slices.Index(DifferenceKinds, x.Kind), slices.Index(DifferenceKinds, y.Kind)),
			cmp.Compare(ItemName(&x), ItemName(&y)),
		)
	})
	if c.filterForReport == nil {
		return
	}

	c.Differences = c.filterForReport(c.Differences)
	if len(c.Differences) > maxDifferences {
		c.Differences = slices.Delete(c.Differences, maxDifferences, len(c.Differences))
		c.isTruncated = true
	}
}

// fetchBrokerList returns a server's broker list, with or without services.
func fetchBrokerList(ctx context.Context, s Server, withServices bool) (*nsclient.BrokerList, error) {
	if withServices {
		return s.BrokerListWithServices(ctx)
	}
	return s.BrokerList(ctx)
}

// compareBrokerSets compares broker sets and their members (masters and slaves). A set that one
// server lacks counts as a single difference; its members and topics are not reported separately.
// It returns the broker names that both servers have.
func (c *Comparison) compareBrokerSets(local *wire.ClusterInfo) (sharedBrokers map[string]bool) {
	isLocal := make(map[string]bool)
	for _, b := range local.Brokers {
		isLocal[b.Name] = true
	}

	sharedBrokers = make(map[string]bool)
	for _, b := range c.RemoteBrokerList.Brokers {
		if isLocal[b.Name] {
			sharedBrokers[b.Name] = true
		}
	}

	var items itemsByServer
	for side, brokers := range [][]wire.BrokerData{local.Brokers, c.RemoteBrokerList.Brokers} {
		for _, b := range brokers {
			properties := map[string]any{
				"clusterName":        b.Cluster,
				"zoneName":           b.Zone,
				"enableActingMaster": b.EnableActingMaster,
			}
			var addrs []string
			for _, a := range b.Addrs {
				addrs = append(addrs, a.Addr)
				if sharedBrokers[b.Name] {
					id := api.PeerDifference{Kind: KindBrokerInstance, BrokerName: b.Name, BrokerID: new(a.ID)}
					items.put(side, id, map[string]any{"brokerAddr": a.Addr})
				}
			}
			if !sharedBrokers[b.Name] {
				properties["brokerAddrs"] = addrs
			}
			items.put(side, api.PeerDifference{Kind: KindBrokerSet, BrokerName: b.Name}, properties)
		}
	}

	c.addDifferences(items)
	return sharedBrokers
}

// compareTopics compares the routes of all topics that either server lists. If both servers report the same hash of
// their topics, only the topic count is recorded.
func (c *Comparison) compareTopics(
	ctx context.Context, here, there Server, sharedBrokers map[string]bool, basis routeBasis,
) error {
	names, err := here.Topics(ctx)
	hereRefused := nsclient.Refused(err)
	if err != nil && !hereRefused {
		return err
	}

	if basis.hasDigests() && basis.hereDigest == basis.thereDigest {
		if !hereRefused {
			c.RemoteTopicCount = new(len(names))
		}
		return nil
	}

	remoteNames, err := there.Topics(ctx)
	thereRefused := nsclient.Refused(err)
	if err != nil && !thereRefused {
		return err
	}
	if !thereRefused {
		c.RemoteTopicCount = new(len(remoteNames))
	}

	isPartial := hereRefused || thereRefused
	if isPartial {
		c.Notes = append(c.Notes, NoteTopicsNotListed)
	}
	if len(sharedBrokers) == 0 {
		return nil // routes are compared only on shared brokers, and a server that has just started has none
	}

	names, found := c.chooseTopics(slices.Concat(names, remoteNames), basis, isPartial)
	return c.compareRoutes(ctx, here, there, names, sharedBrokers, found)
}

// chooseTopics returns the sorted topics whose routes must be fetched, and the empty findings for them. isPartial is
// whether listed lacks the topics of a server.
func (c *Comparison) chooseTopics(listed []string, basis routeBasis, isPartial bool) ([]string, routeFindings) {
	names := listed
	listsMore := c.known.isPartial && !isPartial
	if basis.hasDigests() && basis == c.known.basis && !listsMore {
		// These are fetched again, because one may have changed back and forth during the earlier comparison.
		names = slices.Clone(c.known.differingTopics)
		isPartial = c.known.isPartial
	}

	for _, d := range c.confirmed {
		if isPartial && d.Topic != "" {
			names = append(names, d.Topic)
		}
	}

	slices.Sort(names)
	return slices.Compact(names), routeFindings{basis: basis, isPartial: isPartial}
}

// keepUnread keeps the confirmed differences that a refusal hides. A denial lasts as long as the server's access
// rules, so it keeps none: no repair could end them.
func (c *Comparison) keepUnread(refusal error, isUnread func(api.PeerDifference) bool) {
	if nsclient.Is(refusal, wire.NoPermission) {
		return
	}
	for _, d := range c.confirmed {
		if isUnread(d) {
			c.Differences = append(c.Differences, d)
		}
	}
}

// compareKV compares one KV config namespace. The namespace is skipped if either server refuses the request.
func (c *Comparison) compareKV(ctx context.Context, here, there Server, namespace string) error {
	var values [2]map[string]string
	for side, s := range []Server{here, there} {
		entries, err := s.KVList(ctx, namespace)
		switch {
		case nsclient.Refused(err) && !nsclient.Is(err, wire.QueryNotFound):
			c.RefusedNamespaces = append(c.RefusedNamespaces, namespace)
			c.keepUnread(err, func(d api.PeerDifference) bool { return d.Kind == KindKV && *d.Namespace == namespace })
			return nil
		case err != nil && !nsclient.Refused(err):
			return err
		}

		values[side] = make(map[string]string, len(entries))
		for _, e := range entries {
			values[side][e.Name] = e.Value
		}
	}

	for key, value := range values[0] {
		if other, isShared := values[1][key]; !isShared || other != value {
			c.addKVDifference(namespace, key, values)
		}
		delete(values[1], key)
	}
	for key := range values[1] {
		c.addKVDifference(namespace, key, values)
	}
	return nil
}

// addKVDifference adds a key that differs. values holds each server's entries of the namespace.
func (c *Comparison) addKVDifference(namespace, key string, values [2]map[string]string) {
	var items itemsByServer
	id := api.PeerDifference{Kind: KindKV, Namespace: &namespace, Key: &key}
	for side := range values {
		if value, exists := values[side][key]; exists {
			items.put(side, id, map[string]any{"value": value})
		}
	}
	c.addDifferences(items)
	c.trimIfLong()
}
