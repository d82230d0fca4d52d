package overview

import "slices"

// maxListedNames is the maximum number of topics or consumer groups listed for one incident.
const maxListedNames = 10

// nameSample keeps the alphabetically first maxListedNames of the names added to it, sorted and
// without duplicates.
type nameSample []string

func (s *nameSample) add(names ...string) {
	for _, name := range names {
		if len(*s) == maxListedNames && name >= (*s)[maxListedNames-1] {
			continue
		}
		if i, found := slices.BinarySearch(*s, name); !found {
			*s = slices.Insert((*s)[:min(len(*s), maxListedNames-1)], i, name)
		}
	}
}
