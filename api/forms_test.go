package api

import (
	"encoding/json"
	"testing"
	"time"
)

func TestTopicDeletedReadsBothForms(t *testing.T) {
	for _, text := range []string{`{"mayReturnFrom":["a"]}`, `{"mayReturnFrom":[{"brokerName":"a"}]}`} {
		var d TopicDeleted
		expect(t, text, json.Unmarshal([]byte(text), &d), nil)
		expect(t, text, len(d.MayReturnFrom) == 1 && d.MayReturnFrom[0] == "a", true)
	}
	var d TopicDeleted
	expect(t, "error without the field", json.Unmarshal([]byte(`{}`), &d), nil)
	expect(t, "it stays nil", d.MayReturnFrom == nil, true)
	expect(t, "a number is accepted", json.Unmarshal([]byte(`{"mayReturnFrom":["a",1]}`), &d) == nil, false)
}

func TestOnlyUnsafeNumbersAreQuoted(t *testing.T) {
	text, err := json.Marshal([]BigInt{maxSafe, maxSafe + 1, -maxSafe, -maxSafe - 1})
	expect(t, "error", err, nil)
	expect(t, "text", string(text), `[9007199254740991,"9007199254740992",-9007199254740991,"-9007199254740992"]`)
}

func TestOnlyTheZeroTimeIsOmitted(t *testing.T) {
	expect(t, "the zero time", TimeOf(time.Time{}), nil)
	expect(t, "another is omitted", TimeOf(time.Unix(0, 0)) == nil, false)
}

func TestProblemWithoutADetailHasItsTitle(t *testing.T) {
	expect(t, "text", (&Problem{Code: "code", Title: "title"}).Error(), "code: title")
	expect(t, "with a detail", (&Problem{Code: "code", Title: "title", Detail: "detail"}).Error(), "code: detail")
}
