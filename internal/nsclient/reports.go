package nsclient

import (
	"encoding/json"
	"time"
)

// FieldReports is in the response to the request of [Client.BrokerList], if the server has any [MemberReport]. Java
// servers, and releases up to 0.5.0, never send it.
const FieldReports = "fingerpostReports"

// These header fields of a route response say whether a suspension may steer the topic's producers to other brokers. They
// are sent on a connection that has called [Client.BrokerList]. Each is absent if it has the default.
const (
	FieldOrdered     = "fingerpostOrdered"
	FieldMessageType = "fingerpostMessageType"
)

// maxReportBytes keeps the field far below the size limit of a header.
const maxReportBytes = 256 << 10

// MemberReport is what a Fingerpost knows about a member, and RocketMQ's responses have no place for.
type MemberReport struct {
	Addr string `json:"addr"`
	// Probe is responding, suspended or unreachable, and Reason the code of the reason. Both are "" if the member
	// has not been probed.
	Probe  string `json:"probe,omitempty"`
	Reason string `json:"reason,omitempty"`
	// LastSeen and ExpiresAt are zero unless its heartbeat is late.
	LastSeen  time.Time `json:"lastSeen,omitzero"`
	ExpiresAt time.Time `json:"expiresAt,omitzero"`
}

// EncodeReports returns the value of [FieldReports]. If the reports are too long, the last ones are left out.
func EncodeReports(reports []MemberReport) string {
	for {
		text, _ := json.Marshal(reports) // fails only for years after 9999, and then nothing is reported
		if len(text) <= maxReportBytes {
			return string(text)
		}
		reports = reports[:len(reports)/2]
	}
}

// decodeReports returns the reports by address. A value that cannot be read is no report.
func decodeReports(value string) map[string]MemberReport {
	var reports []MemberReport
	if json.Unmarshal([]byte(value), &reports) != nil {
		return nil
	}
	byAddr := make(map[string]MemberReport, len(reports))
	for _, r := range reports {
		byAddr[r.Addr] = r
	}
	return byAddr
}

// Ordering is what brokers have registered about the order of a topic's messages.
type Ordering struct {
	IsOrdered bool
	// MessageType is "" for NORMAL.
	MessageType string
}
