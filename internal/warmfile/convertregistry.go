package warmfile

import "fingerpost/registry"

// StoreImage converts the working type to the stored type.
func StoreImage(v registry.Image) Image {
	return Image{
		Topics:  ConvertSlice(v.Topics, storeTopic),
		Members: ConvertSlice(v.Members, storeMember),
	}
}

// LoadImage converts the stored type to the working type.
func LoadImage(v Image) registry.Image {
	return registry.Image{
		Topics:  ConvertSlice(v.Topics, loadTopic),
		Members: ConvertSlice(v.Members, loadMember),
	}
}

func storeTopic(v *registry.Listed) Topic {
	return Topic{Name: v.Name, Config: storeTopicConfig(v.Config)}
}

func loadTopic(v Topic) *registry.Listed {
	return &registry.Listed{Name: v.Name, Config: loadTopicConfig(v.Config)}
}

func storeTopicConfig(v registry.TopicConfig) TopicConfig {
	return TopicConfig{
		QueueSpec:  storeQueueSpec(v.QueueSpec),
		Order:      v.Order,
		MultiTag:   v.MultiTag,
		Attributes: v.Attributes,
	}
}

func loadTopicConfig(v TopicConfig) registry.TopicConfig {
	return registry.TopicConfig{
		QueueSpec:  loadQueueSpec(v.QueueSpec),
		Order:      v.Order,
		MultiTag:   v.MultiTag,
		Attributes: v.Attributes,
	}
}

func storeQueueSpec(v registry.QueueSpec) QueueSpec {
	return QueueSpec{
		ReadQueues:  v.ReadQueues,
		WriteQueues: v.WriteQueues,
		Perm:        v.Perm,
		SysFlag:     v.SysFlag,
	}
}

func loadQueueSpec(v QueueSpec) registry.QueueSpec {
	return registry.QueueSpec{
		ReadQueues:  v.ReadQueues,
		WriteQueues: v.WriteQueues,
		Perm:        v.Perm,
		SysFlag:     v.SysFlag,
	}
}

func storeMember(v registry.ImageMember) Member {
	return Member{
		MemberInfo:    StoreMemberInfo(v.MemberInfo),
		Filters:       v.Filters,
		Topics:        v.Topics,
		Mappings:      ConvertSlice(v.Mappings, storeMapping),
		Overrides:     ConvertMap(v.Overrides, storeQueueSpec),
		Wipe:          ConvertPointer(v.Wipe, storeWipe),
		Grace:         v.Grace,
		From:          v.From,
		RequestNumber: v.RequestNumber,
	}
}

func loadMember(v Member) registry.ImageMember {
	return registry.ImageMember{
		MemberInfo:    LoadMemberInfo(v.MemberInfo),
		Filters:       v.Filters,
		Topics:        v.Topics,
		Mappings:      ConvertSlice(v.Mappings, loadMapping),
		Overrides:     ConvertMap(v.Overrides, loadQueueSpec),
		Wipe:          ConvertPointer(v.Wipe, loadWipe),
		Grace:         v.Grace,
		From:          v.From,
		RequestNumber: v.RequestNumber,
	}
}

// StoreMemberInfo converts the working type to the stored type.
func StoreMemberInfo(v registry.MemberInfo) MemberInfo {
	return MemberInfo{
		Cluster:     v.Cluster,
		Addr:        v.Addr,
		Name:        v.Name,
		ID:          v.ID,
		HAAddr:      v.HAAddr,
		HasHA:       v.HasHA,
		Timeout:     v.Timeout,
		Version:     storeDataVersion(v.Version),
		Acting:      uint8(v.Acting),
		Zone:        v.Zone,
		HasZone:     v.HasZone,
		Source:      uint8(v.Source),
		Owner:       v.Owner,
		Service:     v.Service,
		PeerVersion: v.PeerVersion,
		Language:    v.Language,
		Probe:       storeProbeStatus(v.Probe),
	}
}

// LoadMemberInfo converts the stored type to the working type.
func LoadMemberInfo(v MemberInfo) registry.MemberInfo {
	return registry.MemberInfo{
		Cluster:     v.Cluster,
		Addr:        v.Addr,
		Name:        v.Name,
		ID:          v.ID,
		HAAddr:      v.HAAddr,
		HasHA:       v.HasHA,
		Timeout:     v.Timeout,
		Version:     loadDataVersion(v.Version),
		Acting:      registry.Acting(v.Acting),
		Zone:        v.Zone,
		HasZone:     v.HasZone,
		Source:      registry.Source(v.Source),
		Owner:       v.Owner,
		Service:     v.Service,
		PeerVersion: v.PeerVersion,
		Language:    v.Language,
		Probe:       loadProbeStatus(v.Probe),
	}
}

func storeDataVersion(v registry.DataVersion) DataVersion {
	return DataVersion{State: v.State, Timestamp: v.Timestamp, Counter: v.Counter}
}

func loadDataVersion(v DataVersion) registry.DataVersion {
	return registry.DataVersion{State: v.State, Timestamp: v.Timestamp, Counter: v.Counter}
}

func storeProbeStatus(v registry.ProbeStatus) ProbeStatus {
	return ProbeStatus{State: uint8(v.State), Since: v.Since, Reason: v.Reason, Detail: v.Detail}
}

func loadProbeStatus(v ProbeStatus) registry.ProbeStatus {
	return registry.ProbeStatus{
		State:  registry.ProbeState(v.State),
		Since:  v.Since,
		Reason: v.Reason,
		Detail: v.Detail,
	}
}

func storeMapping(v *registry.Mapping) Mapping {
	return Mapping{
		Topic:       v.Topic,
		Said:        v.Said,
		Broker:      v.Broker,
		TotalQueues: v.TotalQueues,
		Epoch:       v.Epoch,
		Scope:       v.Scope,
		HasScope:    v.HasScope,
		Dirty:       v.Dirty,
		CurrIDs:     ConvertSlice(v.CurrIDs, storeQueueID),
	}
}

func loadMapping(v Mapping) *registry.Mapping {
	return &registry.Mapping{
		Topic:       v.Topic,
		Said:        v.Said,
		Broker:      v.Broker,
		TotalQueues: v.TotalQueues,
		Epoch:       v.Epoch,
		Scope:       v.Scope,
		HasScope:    v.HasScope,
		Dirty:       v.Dirty,
		CurrIDs:     ConvertSlice(v.CurrIDs, loadQueueID),
	}
}

func storeQueueID(v registry.QueueID) QueueID {
	return QueueID{Logical: v.Logical, Physical: v.Physical}
}

func loadQueueID(v QueueID) registry.QueueID {
	return registry.QueueID{Logical: v.Logical, Physical: v.Physical}
}

func storeWipe(v registry.Wipe) Wipe {
	return Wipe{At: v.At, Revision: v.Revision, Cause: storeWipeCause(v.Cause), Topics: v.Topics}
}

func loadWipe(v Wipe) registry.Wipe {
	return registry.Wipe{At: v.At, Revision: v.Revision, Cause: loadWipeCause(v.Cause), Topics: v.Topics}
}

func storeWipeCause(v registry.Cause) WipeCause {
	return WipeCause{Face: v.Face, Action: v.Action, Actor: v.Actor, RequestID: v.RequestID}
}

func loadWipeCause(v WipeCause) registry.Cause {
	return registry.Cause{Face: v.Face, Action: v.Action, Actor: v.Actor, RequestID: v.RequestID}
}
