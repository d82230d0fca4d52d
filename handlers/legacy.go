package handlers

import (
	"cmp"

	"fingerpost/internal/httpapi"
	"fingerpost/internal/legacy/legacyhttp"
)

// mountLegacy adds what programs written against earlier releases need: see docs/deprecated.md. Deprecated code
// reaches this package only through the functions that are listed here.
func (h *Handler) mountLegacy(options *httpapi.Options) {
	settings := h.deps.Legacy
	h.policy = policy{
		maxTopics:      cmp.Or(settings.Limits.Topics, h.policy.maxTopics),
		allAnswerTools: settings.Forms,
		warnOfBadOrder: settings.Forms,
		legacyForms:    settings.Forms,
	}
	old := &legacyhttp.API{
		Settings:       settings,
		Registry:       h.deps.Registry,
		Peers:          h.deps.Peers,
		Connections:    h.deps.Connections,
		Stopping:       h.stopping.Load,
		HasOpenAPI:     h.deps.OpenAPI != nil,
		Problems:       Problems,
		View:           h.view,
		Brokers:        legacyhttp.Brokers{Find: findBroker, Version: brokerVersion},
		Topics:         legacyhttp.Topics{Guard: revealsTopics, Version: topicVersion},
		PeerLists:      legacyhttp.Peers{Find: h.peerReport, Table: peerTable, WithResults: withPeerNotes},
		RefuseOnMirror: h.refuseOnMirror,
		Members: legacyhttp.Members{
			Path:            memberOfPath,
			Version:         memberVersion,
			Claim:           claim,
			CheckRoom:       h.checkRoom,
			Timeout:         timeoutOf,
			Topics:          h.topicsOf,
			Register:        h.register,
			MaxRegistration: maxRegistration,
		},
		Events: legacyhttp.Events{
			Filter:  changeFilter,
			Selects: selectsChange,
			Empty:   emptyEventList,
			Table:   eventTable,
		},
	}
	old.Configure(options)
	h.mounts = append(h.mounts, old.Routes)
}
