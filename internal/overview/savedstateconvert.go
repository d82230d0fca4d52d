package overview

import "fingerpost/internal/warmfile"

// This file converts between this package's types and those of package warmfile, which defines the
// file that keeps the server's state across a restart. The store functions convert to warmfile
// types, and the load functions convert back. None of them does any I/O.

// ToWarmFile converts v to its stored form, a [warmfile.Day] (24 hours of history). The field names
// of Day are fixed by the file format.
func ToWarmFile(v SavedState) warmfile.Day {
	return warmfile.Day{
		Left:         warmfile.ConvertSlice(v.Offline, storeOfflineMember),
		Topics:       v.TopicsByBroker,
		Expected:     warmfile.ConvertMap(v.MissingTopics, storeExpectedTopics),
		Members:      warmfile.ConvertSlice(v.Members, warmfile.StoreMemberInfo),
		Wiped:        v.WipedBrokers,
		Began:        v.UnwritableSince,
		At:           v.SavedAt,
		News:         warmfile.ConvertSlice(v.Headlines, storeHeadlineEntry),
		Counts:       storeCounts(v.Timeline),
		Past:         storeHistory(v.Overviews),
		MemberCounts: warmfile.ConvertMap(v.MemberCounts, storeMemberCount),
	}
}

// FromWarmFile is the inverse of [ToWarmFile].
func FromWarmFile(v warmfile.Day) SavedState {
	return SavedState{
		Offline:         warmfile.ConvertSlice(v.Left, loadOfflineMember),
		TopicsByBroker:  v.Topics,
		MissingTopics:   warmfile.ConvertMap(v.Expected, loadExpectedTopics),
		Members:         warmfile.ConvertSlice(v.Members, warmfile.LoadMemberInfo),
		WipedBrokers:    v.Wiped,
		UnwritableSince: v.Began,
		SavedAt:         v.At,
		Headlines:       warmfile.ConvertSlice(v.News, loadHeadlineEntry),
		Timeline:        loadCounts(v.Counts),
		Overviews:       loadHistory(v.Past),
		MemberCounts:    warmfile.ConvertMap(v.MemberCounts, loadMemberCount),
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

func storeMemberCount(v memberCount) warmfile.MemberCount {
	return warmfile.MemberCount{Surplus: v.Surplus, IDsAreAmbiguous: v.IDsAreAmbiguous}
}

func loadMemberCount(v warmfile.MemberCount) memberCount {
	return memberCount{Surplus: v.Surplus, IDsAreAmbiguous: v.IDsAreAmbiguous}
}

func storeExpectedTopics(v expectedTopics) warmfile.ExpectedTopics {
	return warmfile.ExpectedTopics{Cluster: v.Cluster, Topics: v.WritableByTopic}
}

func loadExpectedTopics(v warmfile.ExpectedTopics) expectedTopics {
	return expectedTopics{Cluster: v.Cluster, WritableByTopic: v.Topics}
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
	return warmfile.Counts{Rows: warmfile.ConvertSlice(v.Steps, storeCountsRow), Begin: v.FirstStep}
}

func loadCounts(v warmfile.Counts) timelineCounts {
	return timelineCounts{Steps: warmfile.ConvertSlice(v.Rows, loadCountsRow), FirstStep: v.Begin}
}

func storeCountsRow(v stepCounts) warmfile.CountsRow {
	return warmfile.CountsRow{
		Number:  v.Number,
		Brokers: v.BrokerChanges,
		Topics:  v.TopicChanges,
		ByHand:  v.ManualChanges,
		Lookups: v.Lookups,
	}
}

func loadCountsRow(v warmfile.CountsRow) stepCounts {
	return stepCounts{
		Number:        v.Number,
		BrokerChanges: v.Brokers,
		TopicChanges:  v.Topics,
		ManualChanges: v.ByHand,
		Lookups:       v.Lookups,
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
		Reach:     warmfile.StoreReach(v.TopicCounts),
		Incidents: warmfile.ConvertSlice(v.Incidents, warmfile.StoreIncident),
		Clusters:  warmfile.ConvertMap(v.TopicCountsByCluster, warmfile.StoreReach),
		Sets:      warmfile.ConvertMap(v.BrokerSets, storeBrokerState),
	}
}

func loadFrame(v warmfile.Frame) *historyFrame {
	return &historyFrame{
		At:                   v.At,
		TopicCounts:          warmfile.LoadReach(v.Reach),
		Incidents:            warmfile.ConvertSlice(v.Incidents, warmfile.LoadIncident),
		TopicCountsByCluster: warmfile.ConvertMap(v.Clusters, warmfile.LoadReach),
		BrokerSets:           warmfile.ConvertMap(v.Sets, loadBrokerState),
	}
}

func storeBrokerState(v brokerSetState) warmfile.BrokerState {
	return warmfile.BrokerState{Cluster: v.Cluster, BrokerMap: warmfile.StoreBrokerMap(v.BrokerMap)}
}

func loadBrokerState(v warmfile.BrokerState) brokerSetState {
	return brokerSetState{Cluster: v.Cluster, BrokerMap: warmfile.LoadBrokerMap(v.BrokerMap)}
}
