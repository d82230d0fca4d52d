package overview

import "fingerpost/internal/warmfile"

// Conversions between this package's working types and the stored types of the warm restart file.

// StoreDay converts the working type to the stored type.
func StoreDay(v Memory) warmfile.Day {
	return warmfile.Day{
		Left:     warmfile.ConvertSlice(v.Left, storeOfflineMember),
		Topics:   v.Topics,
		Expected: warmfile.ConvertMap(v.Expected, storeExpectedTopics),
		Members:  warmfile.ConvertSlice(v.Members, warmfile.StoreMemberInfo),
		Wiped:    v.Wiped,
		Began:    v.Began,
		At:       v.At,
		News:     warmfile.ConvertSlice(v.News, storeHeadlineEntry),
		Counts:   storeCounts(v.Counts),
		Past:     storeHistory(v.Past),
	}
}

// LoadDay converts the stored type to the working type.
func LoadDay(v warmfile.Day) Memory {
	return Memory{
		Left:     warmfile.ConvertSlice(v.Left, loadOfflineMember),
		Topics:   v.Topics,
		Expected: warmfile.ConvertMap(v.Expected, loadExpectedTopics),
		Members:  warmfile.ConvertSlice(v.Members, warmfile.LoadMemberInfo),
		Wiped:    v.Wiped,
		Began:    v.Began,
		At:       v.At,
		News:     warmfile.ConvertSlice(v.News, loadHeadlineEntry),
		Counts:   loadCounts(v.Counts),
		Past:     loadHistory(v.Past),
	}
}

func storeOfflineMember(v Left) warmfile.OfflineMember {
	return warmfile.OfflineMember{
		MemberInfo: warmfile.StoreMemberInfo(v.MemberInfo),
		At:         v.At,
		Reason:     warmfile.StoreSentence(v.Reason),
		LastSeen:   v.LastSeen,
	}
}

func loadOfflineMember(v warmfile.OfflineMember) Left {
	return Left{
		MemberInfo: warmfile.LoadMemberInfo(v.MemberInfo),
		At:         v.At,
		Reason:     warmfile.LoadSentence(v.Reason),
		LastSeen:   v.LastSeen,
	}
}

func storeExpectedTopics(v expectation) warmfile.ExpectedTopics {
	return warmfile.ExpectedTopics{Cluster: v.Cluster, Topics: v.Topics}
}

func loadExpectedTopics(v warmfile.ExpectedTopics) expectation {
	return expectation{Cluster: v.Cluster, Topics: v.Topics}
}

func storeHeadlineEntry(v entry) warmfile.HeadlineEntry {
	return warmfile.HeadlineEntry{
		Headline: warmfile.StoreHeadline(v.Headline),
		Cause:    warmfile.StoreHeadlineCause(v.Cause),
		Brokers:  v.Brokers,
	}
}

func loadHeadlineEntry(v warmfile.HeadlineEntry) entry {
	return entry{
		Headline: warmfile.LoadHeadline(v.Headline),
		Cause:    warmfile.LoadHeadlineCause(v.Cause),
		Brokers:  v.Brokers,
	}
}

func storeCounts(v counts) warmfile.Counts {
	return warmfile.Counts{Rows: warmfile.ConvertSlice(v.Rows, storeCountsRow), Begin: v.Begin}
}

func loadCounts(v warmfile.Counts) counts {
	return counts{Rows: warmfile.ConvertSlice(v.Rows, loadCountsRow), Begin: v.Begin}
}

func storeCountsRow(v row) warmfile.CountsRow {
	return warmfile.CountsRow{
		Number:  v.Number,
		Brokers: v.Brokers,
		Topics:  v.Topics,
		ByHand:  v.ByHand,
		Lookups: v.Lookups,
	}
}

func loadCountsRow(v warmfile.CountsRow) row {
	return row{
		Number:  v.Number,
		Brokers: v.Brokers,
		Topics:  v.Topics,
		ByHand:  v.ByHand,
		Lookups: v.Lookups,
	}
}

func storeHistory(v past) warmfile.History {
	return warmfile.History{Frames: warmfile.ConvertSlice(v.Frames, storeFrame)}
}

func loadHistory(v warmfile.History) past {
	return past{Frames: warmfile.ConvertSlice(v.Frames, loadFrame)}
}

func storeFrame(v *frame) warmfile.Frame {
	return warmfile.Frame{
		At:        v.At,
		Reach:     warmfile.StoreReach(v.Reach),
		Incidents: warmfile.ConvertSlice(v.Incidents, warmfile.StoreIncident),
		Clusters:  warmfile.ConvertMap(v.Clusters, warmfile.StoreReach),
		Sets:      warmfile.ConvertMap(v.Sets, storeBrokerState),
	}
}

func loadFrame(v warmfile.Frame) *frame {
	return &frame{
		At:        v.At,
		Reach:     warmfile.LoadReach(v.Reach),
		Incidents: warmfile.ConvertSlice(v.Incidents, warmfile.LoadIncident),
		Clusters:  warmfile.ConvertMap(v.Clusters, warmfile.LoadReach),
		Sets:      warmfile.ConvertMap(v.Sets, loadBrokerState),
	}
}

func storeBrokerState(v setThen) warmfile.BrokerState {
	return warmfile.BrokerState{Cluster: v.Cluster, BrokerMap: warmfile.StoreBrokerMap(v.BrokerMap)}
}

func loadBrokerState(v warmfile.BrokerState) setThen {
	return setThen{Cluster: v.Cluster, BrokerMap: warmfile.LoadBrokerMap(v.BrokerMap)}
}
