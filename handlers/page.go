package handlers

import (
	"math"
	"slices"
	"sort"
	"strconv"

	"fingerpost/api"
	"fingerpost/internal/httpapi/generic"
	"fingerpost/internal/text/texttable"
)

// The number of items in a page.
const (
	defaultLimit = 200
	maxLimit     = 10_000
)

// page returns the requested page of a list that is sorted by name. Names that exist during the
// whole listing are on exactly one page.
func page[T any](c *call, all []T, name func(T) string) ([]T, api.Page) {
	return pageOfSize(c, all, name, defaultLimit)
}

// pageOfSize is like [page] with another default for the parameter limit.
func pageOfSize[T any](c *call, all []T, name func(T) string, size int) ([]T, api.Page) {
	all = selected(c, all)
	limit, after := c.query.number("limit", size, 1, maxLimit), c.query.one("after")
	p := c.whole(len(all))
	if paginate := c.overrides.paginate; paginate != nil {
		var indexes []int
		indexes, p.Next = paginate(generic.Map(all, name), limit)
		return generic.Map(indexes, func(i int) T { return all[i] }), p
	}
	first := 0
	if after != "" {
		first = sort.Search(len(all), func(i int) bool { return name(all[i]) > after })
	}
	last := min(first+limit, len(all))
	if last < len(all) {
		p.Next = name(all[last-1])
	}
	return append([]T{}, all[first:last]...), p
}

// numberedPage is like [page] for a list without names, whose pages start at an index.
func numberedPage[T any](c *call, all []T) ([]T, api.Page) {
	all = selected(c, all)
	first := min(c.query.number("after", 0, 0, math.MaxInt32), len(all))
	last := min(first+c.query.number("limit", defaultLimit, 1, maxLimit), len(all))
	p := c.whole(len(all))
	if last < len(all) {
		p.Next = strconv.Itoa(last)
	}
	return append([]T{}, all[first:last]...), p
}

// whole describes a list that is not divided into pages.
func (c *call) whole(total int) api.Page {
	return api.Page{Revision: c.revision(c.snap.Revision), Total: total}
}

// self is the name of an item in a list of names.
func self(name string) string { return name }

// passes reports whether an item passes the filter of a hook. Lists that have no pages must ask for each item.
func (c *call) passes(item any) bool { return c.overrides.filter == nil || c.overrides.filter(item) }

func selected[T any](c *call, all []T) []T {
	if c.overrides.filter == nil {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(item T) bool { return !c.overrides.filter(item) })
}

// noteTotal adds the total and the next page to a table.
func noteTotal(tb *texttable.Table, p api.Page, items int) {
	tb.Note("total %d", p.Total)
	if p.Next != "" {
		tb.Note("shown %d; the next page: after=%s", items, p.Next)
	}
}
