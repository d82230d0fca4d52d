package overview

import "slices"

// maxListedNames is the maximum number of topics or consumer groups listed for one incident.
const maxNames = 10

// nameSample is a sorted list without duplicates that keeps only its first maxListedNames names.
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
