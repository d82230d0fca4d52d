package handlers

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/headline"
	"fingerpost/internal/text/texttable"
)

// sortedPage is like [page] in the order of the deprecated parameter sort.
func sortedPage[T any](c *call, all []T, name func(T) string, limit int) ([]T, api.Page) {
	type keyed struct {
		key  string
		item T
	}
	keyOf, direction := c.sortOrder()
	after := c.query.one("after")
	var rest []keyed
	for _, item := range all {
		if key := keyOf(name(item)); after == "" || strings.Compare(key, after) == direction {
			rest = append(rest, keyed{key: key, item: item})
		}
	}
	slices.SortFunc(rest, func(a, b keyed) int { return direction * strings.Compare(a.key, b.key) })
	p := c.whole(len(all))
	if len(rest) > limit {
		rest, p.Next = rest[:limit], rest[limit-1].key
	}
	items := make([]T, len(rest))
	for i := range rest {
		items[i] = rest[i].item
	}
	return items, p
}

var timeCursor = regexp.MustCompile(`^\d{19}-`)

// sortOrder returns the sort key for a name, which is also the cursor, and 1 for ascending or -1 for descending keys.
func (c *call) sortOrder() (keyOf func(name string) string, direction int) {
	field, reversed := strings.CutPrefix(c.query.one("sort"), "-")
	if field != "updatedAt" {
		if reversed {
			return self, -1
		}
		return self, 1
	}
	if after := c.query.one("after"); after != "" && !timeCursor.MatchString(after) {
		c.query.bad("after", "bad-cursor", "must be the value of next in a page with the same order")
	}
	return func(topic string) string {
		var millis int64
		if t := c.snap.Topic(topic); t != nil {
			millis = t.ChangedMillis
		}
		if reversed { // names stay ascending
			millis = math.MaxInt64 - millis
		}
		return fmt.Sprintf("%019d-%x", millis, topic) // needs no escaping in a URL
	}, 1
}

// eventsOldestFirst returns a page of the history for sort=revision.
func (c *call) eventsOldestFirst(f *convert.Filter) reply {
	since := c.query.time("since")
	limit, last := c.query.number("limit", defaultLimit, 1, maxLimit), c.query.number("after", -1, 0, math.MaxInt)
	tail := c.h.deps.Registry.Tail()
	f.History = tail
	v, out := c.view(), c.emptyEventList(tail)
	for _, x := range tail.Changes {
		if x.Time.Before(since) || !c.selects(v, f, x) {
			continue
		}
		out.Total++
		switch n := int(x.Number); {
		case n <= last:
		case len(out.Items) < limit:
			set, _ := headline.ChangeSet(v, x, f, convert.StreamLimit)
			out.Items, last = append(out.Items, set), n
		default:
			out.Next = strconv.Itoa(last)
		}
	}
	return reply{body: out, table: func() *texttable.Table { return eventTable(&out) }}
}
