package api

import (
	"fmt"
	"net/url"
	"strings"
)

// PeerResult is the result of a change on one peer.
type PeerResult struct {
	Peer string `json:"peer" example:"10.0.0.2:9876"`
	// Status is 200, or the status of Problem.
	Status int `json:"status" example:"200"`
	// TopicCount is the number of affected topics, if the peer reports it.
	TopicCount *int     `json:"topicCount,omitempty" example:"214"`
	Problem    *Problem `json:"problem,omitempty"`
}

// PeerResults contains the results of a change on all peers. A failure on one peer does not undo
// the change on others.
type PeerResults struct {
	// Deprecated: Results are present with the parameter fanout.
	Results []PeerResult `json:"results,omitempty"`
}

// Failed returns the results of the peers on which the change failed.
func (r PeerResults) Failed() []PeerResult {
	var out []PeerResult
	for _, p := range r.Results {
		if p.Status/100 != 2 {
			out = append(out, p)
		}
	}
	return out
}

// KVDeleted is the response to deleting a key on the peers too.
type KVDeleted struct {
	Namespace string `json:"namespace" example:"ORDER_TOPIC_CONFIG"`
	Key       string `json:"key" example:"OrderCreated"`
	DryRun    bool   `json:"dryRun,omitempty"`
	Revision  string `json:"revision" example:"k7f2mq3a.1843"`
	PeerResults
}

// PeersFailed is the error for a change that succeeded on the server but failed on some peers.
type PeersFailed struct{ Failed []PeerResult }

// Error lists the peers with their errors.
func (e *PeersFailed) Error() string {
	failures := make([]string, len(e.Failed))
	for i, p := range e.Failed {
		failures[i] = fmt.Sprintf("%s: %d", p.Peer, p.Status)
		if p.Problem != nil {
			failures[i] = p.Peer + ": " + p.Problem.Detail
		}
	}
	return "api: the change failed on " + strings.Join(failures, "; ")
}

// OnPeersToo returns a client whose WipeWritePerm, RestoreWritePerm, DeleteTopic, PutKV and
// DeleteKV also apply to the server's peers. DeleteKV reports failures there as *[PeersFailed].
//
// Deprecated: Send the change to each server.
func (c *Client) OnPeersToo() *Client {
	clone := *c
	clone.fanout = true
	return &clone
}

// withFanout extends a change to the peers if the client came from OnPeersToo.
func (c *Client) withFanout(r request) request {
	if c.fanout {
		return r.withQuery(url.Values{"fanout": {"peers"}})
	}
	return r
}
