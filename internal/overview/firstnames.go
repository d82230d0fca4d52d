package overview

import "slices"

// maxNames is the maximum number of topics or groups that an incident names.
const maxNames = 10

// nameSample keeps the names that sort first, at most maxNames.
type nameSample []string

func (f *nameSample) add(names ...string) {
	for _, name := range names {
		if len(*f) == maxNames && name >= (*f)[maxNames-1] {
			continue
		}
		if i, found := slices.BinarySearch(*f, name); !found {
			*f = slices.Insert((*f)[:min(len(*f), maxNames-1)], i, name)
		}
	}
}
