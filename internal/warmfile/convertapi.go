package warmfile

import "fingerpost/api"

// StoreSentence converts the working type to the stored type.
func StoreSentence(v api.Sentence) Sentence {
	return Sentence{Text: v.Text, Template: v.Template, Values: ConvertMap(v.Values, storeValue)}
}

// LoadSentence converts the stored type to the working type.
func LoadSentence(v Sentence) api.Sentence {
	return api.Sentence{Text: v.Text, Template: v.Template, Values: ConvertMap(v.Values, loadValue)}
}

// StoreHeadline converts the working type to the stored type.
func StoreHeadline(v api.Headline) Headline {
	return Headline{
		Revision: v.Revision,
		Time:     ConvertPointer(v.Time, storeTime),
		Level:    v.Level,
		Kind:     v.Kind,
		What:     StoreSentence(v.What),
		Detail:   ConvertSlice(v.Detail, StoreSentence),
	}
}

// LoadHeadline converts the stored type to the working type.
func LoadHeadline(v Headline) api.Headline {
	return api.Headline{
		Revision: v.Revision,
		Time:     ConvertPointer(v.Time, loadTime),
		Level:    v.Level,
		Kind:     v.Kind,
		What:     LoadSentence(v.What),
		Detail:   ConvertSlice(v.Detail, LoadSentence),
	}
}

// StoreHeadlineCause converts the working type to the stored type.
func StoreHeadlineCause(v api.Cause) HeadlineCause {
	return HeadlineCause{Face: v.Face, Action: v.Action, Actor: v.Actor, RequestID: v.RequestID}
}

// LoadHeadlineCause converts the stored type to the working type.
func LoadHeadlineCause(v HeadlineCause) api.Cause {
	return api.Cause{Face: v.Face, Action: v.Action, Actor: v.Actor, RequestID: v.RequestID}
}

// StoreReach converts the working type to the stored type.
func StoreReach(v api.Reach) Reach {
	return Reach{
		Topics:          v.Topics,
		Writable:        v.Writable,
		Readable:        v.Readable,
		ReadOnly:        v.ReadOnly,
		WriteOnly:       v.WriteOnly,
		UnwritableSince: ConvertPointer(v.UnwritableSince, storeTime),
	}
}

// LoadReach converts the stored type to the working type.
func LoadReach(v Reach) api.Reach {
	return api.Reach{
		Topics:          v.Topics,
		Writable:        v.Writable,
		Readable:        v.Readable,
		ReadOnly:        v.ReadOnly,
		WriteOnly:       v.WriteOnly,
		UnwritableSince: ConvertPointer(v.UnwritableSince, loadTime),
	}
}

// StoreIncident converts the working type to the stored type.
func StoreIncident(v api.Incident) Incident {
	return Incident{
		ID:          v.ID,
		Level:       v.Level,
		Kind:        v.Kind,
		What:        StoreSentence(v.What),
		Effect:      StoreSentence(v.Effect),
		Help:        StoreSentence(v.Help),
		Since:       ConvertPointer(v.Since, storeTime),
		Topics:      v.Topics,
		BrokerNames: v.BrokerNames,
		Restorable:  v.Restorable,
		TopicNames:  v.TopicNames,
		Groups:      v.Groups,
	}
}

// LoadIncident converts the stored type to the working type.
func LoadIncident(v Incident) api.Incident {
	return api.Incident{
		ID:          v.ID,
		Level:       v.Level,
		Kind:        v.Kind,
		What:        LoadSentence(v.What),
		Effect:      LoadSentence(v.Effect),
		Help:        LoadSentence(v.Help),
		Since:       ConvertPointer(v.Since, loadTime),
		Topics:      v.Topics,
		BrokerNames: append([]string{}, v.BrokerNames...), // gob reads an empty list as nil, which would be null in JSON
		Restorable:  v.Restorable,
		TopicNames:  v.TopicNames,
		Groups:      v.Groups,
	}
}

// StoreBrokerMap converts the working type to the stored type.
func StoreBrokerMap(v api.BrokerMap) BrokerMap {
	return BrokerMap{
		BrokerName: v.BrokerName,
		State:      v.State,
		Since:      ConvertPointer(v.Since, storeTime),
		Topics:     v.Topics,
		Members:    ConvertSlice(v.Members, storeBrokerOnMap),
		Level:      v.Level,
		Problems:   v.Problems,
	}
}

// LoadBrokerMap converts the stored type to the working type.
func LoadBrokerMap(v BrokerMap) api.BrokerMap {
	return api.BrokerMap{
		BrokerName: v.BrokerName,
		State:      v.State,
		Since:      ConvertPointer(v.Since, loadTime),
		Topics:     v.Topics,
		Members:    ConvertSlice(v.Members, loadBrokerOnMap),
		Level:      v.Level,
		Problems:   v.Problems,
	}
}

func storeBrokerOnMap(v api.BrokerOnMap) BrokerOnMap {
	return BrokerOnMap{
		BrokerID:            v.BrokerID,
		BrokerAddr:          v.BrokerAddr,
		Role:                v.Role,
		State:               v.State,
		Since:               ConvertPointer(v.Since, storeTime),
		Reason:              ConvertPointer(v.Reason, StoreSentence),
		ExpiresAt:           ConvertPointer(v.ExpiresAt, storeTime),
		Version:             v.Version,
		ZoneName:            v.ZoneName,
		Source:              v.Source,
		LastUpdateTimestamp: v.LastUpdateTimestamp,
	}
}

func loadBrokerOnMap(v BrokerOnMap) api.BrokerOnMap {
	return api.BrokerOnMap{
		BrokerID:            v.BrokerID,
		BrokerAddr:          v.BrokerAddr,
		Role:                v.Role,
		State:               v.State,
		Since:               ConvertPointer(v.Since, loadTime),
		Reason:              ConvertPointer(v.Reason, LoadSentence),
		ExpiresAt:           ConvertPointer(v.ExpiresAt, loadTime),
		Version:             v.Version,
		ZoneName:            v.ZoneName,
		Source:              v.Source,
		LastUpdateTimestamp: v.LastUpdateTimestamp,
	}
}

func storeNames(v api.Names) Names {
	return Names{Names: v.Names, More: v.More}
}

func loadNames(v Names) api.Names {
	return api.Names{Names: v.Names, More: v.More}
}

func storeTime(v api.Time) Time { return Time{Time: v.Time} }

func loadTime(v Time) api.Time { return api.Time{Time: v.Time} }
