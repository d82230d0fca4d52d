package overview

import "fingerpost/internal/warmfile"

// This file converts between this package's types and those of package warmfile, which defines the
// file that keeps the server's state across a restart. The store functions convert to warmfile
// types, and the load functions convert back. None of them does any I/O.

// ToStoredDay converts the last day's offline brokers and history to their stored form.
func ToStoredDay(v SavedState) warmfile.Day {
	return warmfile.Day{
		Left:     warmfile.ConvertSlice(v.Offline, storeOfflineMember),
		Topics:   v.Topics,
		Expected: warmfile.ConvertMap(v.MissingTopics, storeExpectedTopics),
		Members:  warmfile.ConvertSlice(v.Members, warmfile.StoreMemberInfo),
		Wiped:    v.Wiped,
		Began:    v.UnwritableSince,
		At:       v.At,
		News:     warmfile.ConvertSlice(v.Headlines, storeHeadlineEntry),
		Counts:   storeCounts(v.Counts),
		Past:     storeHistory(v.History),
	}
}

// FromStoredDay is the inverse of [ToStoredDay].
func FromStoredDay(v warmfile.Day) SavedState {
	return SavedState{
		Offline:         warmfile.ConvertSlice(v.Left, loadOfflineMember),
		Topics:          v.Topics,
		MissingTopics:   warmfile.ConvertMap(v.Expected, loadExpectedTopics),
		Members:         warmfile.ConvertSlice(v.Members, warmfile.LoadMemberInfo),
		Wiped:           v.Wiped,
		UnwritableSince: v.Began,
		At:              v.At,
		Headlines:       warmfile.ConvertSlice(v.News, loadHeadlineEntry),
		Counts:          loadCounts(v.Counts),
		History:         loadHistory(v.Past),
	}
}

func storeOfflineMember(v OfflineMember) warmfile.OfflineMember {
	return warmfile.OfflineMember{
		MemberInfo: warmfile.StoreMemberInfo(v.MemberInfo),
		At:         v.At,
		Reason:     warmfile.StoreSentence(v.Reason),
		LastSeen:   v.LastSeen,
	}
}

func loadOfflineMember(v warmfile.OfflineMember) OfflineMember {
	return OfflineMember{
		MemberInfo: warmfile.LoadMemberInfo(v.MemberInfo),
		At:         v.At,
		Reason:     warmfile.LoadSentence(v.Reason),
		LastSeen:   v.LastSeen,
	}
}

func storeExpectedTopics(v expectedTopics) warmfile.ExpectedTopics {
	return warmfile.ExpectedTopics{Cluster: v.Cluster, Topics: v.Topics}
}

func loadExpectedTopics(v warmfile.ExpectedTopics) expectedTopics {
	return expectedTopics{Cluster: v.Cluster, Topics: v.Topics}
}

func storeHeadlineEntry(v headlineEntry) warmfile.HeadlineEntry {
	return warmfile.HeadlineEntry{
		Headline: warmfile.StoreHeadline(v.Headline),
		Cause:    warmfile.StoreHeadlineCause(v.Cause),
		Brokers:  v.Brokers,
	}
}

func loadHeadlineEntry(v warmfile.HeadlineEntry) headlineEntry {
	return headlineEntry{
		Headline: warmfile.LoadHeadline(v.Headline),
		Cause:    warmfile.LoadHeadlineCause(v.Cause),
		Brokers:  v.Brokers,
	}
}

func storeCounts(v timelineCounts) warmfile.Counts {
	return warmfile.Counts{Rows: warmfile.ConvertSlice(v.Rows, storeCountsRow), Begin: v.FirstStep}
}

func loadCounts(v warmfile.Counts) timelineCounts {
	return timelineCounts{Rows: warmfile.ConvertSlice(v.Rows, loadCountsRow), FirstStep: v.Begin}
}

func storeCountsRow(v stepCounts) warmfile.CountsRow {
	return warmfile.CountsRow{
		Number:  v.Number,
		Brokers: v.Brokers,
		Topics:  v.Topics,
		ByHand:  v.ByHand,
		Lookups: v.Lookups,
	}
}

func loadCountsRow(v warmfile.CountsRow) stepCounts {
	return stepCounts{
		Number:  v.Number,
		Brokers: v.Brokers,
		Topics:  v.Topics,
		ByHand:  v.ByHand,
		Lookups: v.Lookups,
	}
}

func storeHistory(v overviewHistory) warmfile.History {
	return warmfile.History{Frames: warmfile.ConvertSlice(v.Frames, storeFrame)}
}

func loadHistory(v warmfile.History) overviewHistory {
	return overviewHistory{Frames: warmfile.ConvertSlice(v.Frames, loadFrame)}
}

func storeFrame(v *historyFrame) warmfile.Frame {
	return warmfile.Frame{
		At:        v.At,
		Reach:     warmfile.StoreReach(v.Reach),
		Incidents: warmfile.ConvertSlice(v.Incidents, warmfile.StoreIncident),
		Clusters:  warmfile.ConvertMap(v.Clusters, warmfile.StoreReach),
		Sets:      warmfile.ConvertMap(v.Sets, storeBrokerState),
	}
}

func loadFrame(v warmfile.Frame) *historyFrame {
	return &historyFrame{
		At:        v.At,
		Reach:     warmfile.LoadReach(v.Reach),
		Incidents: warmfile.ConvertSlice(v.Incidents, warmfile.LoadIncident),
		Clusters:  warmfile.ConvertMap(v.Clusters, warmfile.LoadReach),
		Sets:      warmfile.ConvertMap(v.Sets, loadBrokerState),
	}
}

func storeBrokerState(v brokerSetState) warmfile.BrokerState {
	return warmfile.BrokerState{Cluster: v.Cluster, BrokerMap: warmfile.StoreBrokerMap(v.BrokerMap)}
}

func loadBrokerState(v warmfile.BrokerState) brokerSetState {
	return brokerSetState{Cluster: v.Cluster, BrokerMap: warmfile.LoadBrokerMap(v.BrokerMap)}
}
