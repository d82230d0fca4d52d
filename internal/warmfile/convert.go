package warmfile

// ConvertPointer converts the value that from points to. Nil stays nil.
func ConvertPointer[From, To any](from *From, convert func(From) To) *To {
	if from == nil {
		return nil
	}
	return new(convert(*from))
}

// ConvertSlice converts each element. Nil stays nil.
func ConvertSlice[From, To any](from []From, convert func(From) To) []To {
	if from == nil {
		return nil
	}
	to := make([]To, len(from))
	for i := range from {
		to[i] = convert(from[i])
	}
	return to
}

// ConvertMap converts each value. Nil stays nil and empty stays empty: gob stores the difference, and
// Day.Expected relies on it.
func ConvertMap[From, To any](from map[string]From, convert func(From) To) map[string]To {
	if from == nil {
		return nil
	}
	to := make(map[string]To, len(from))
	for key, value := range from {
		to[key] = convert(value)
	}
	return to
}
