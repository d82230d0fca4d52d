package handlers

import (
	"cmp"

	"fingerpost/internal/httpapi"
	"fingerpost/internal/legacy/legacyhttp"
)

// mountLegacy adds the deprecated routes and response formats: see docs/deprecated.md. Package legacyhttp calls into
// this package only through the functions that are passed here.
func (h *Handler) mountLegacy(options *httpapi.Options) {
	settings := h.deps.Legacy
	h.policy = policy{
		maxTopics:          cmp.Or(settings.Limits.Topics, h.policy.maxTopics),
		forceAnswersTools:  settings.Forms,
		acceptBadOrderConf: settings.Forms,
		legacyForms:        settings.Forms,
	}
	legacyAPI := &legacyhttp.API{
		Settings:       settings,
		Registry:       h.deps.Registry,
		Peers:          h.deps.Peers,
		Connections:    h.deps.Connections,
		Stopping:       h.stopping.Load,
		HasOpenAPI:     h.deps.OpenAPI != nil,
		Problems:       Problems,
		View:           h.view,
		Brokers:        legacyhttp.Brokers{Find: findBroker, Version: brokerVersion},
		Topics:         legacyhttp.Topics{Guard: guardTopicList, Version: topicVersion},
		PeerLists:      legacyhttp.Peers{Find: h.peerReport, Table: peerTable, WithResults: withPeerNotes},
		RefuseOnMirror: h.refuseOnMirror,
		Members: legacyhttp.Members{
			Path:            authorizedMemberInPath,
			Version:         memberVersion,
			Claim:           callerClaim,
			CheckRoom:       h.checkMemory,
			Timeout:         timeoutOf,
			Topics:          h.topicsOf,
			Register:        h.register,
			MaxRegistration: maxRegistrationBytes,
		},
		Events: legacyhttp.Events{
			Filter:  changeFilter,
			Selects: selectsChange,
			Empty:   emptyEventList,
			Table:   eventTable,
		},
	}
	legacyAPI.Configure(options)
	h.mounts = append(h.mounts, legacyAPI.Routes)
}
