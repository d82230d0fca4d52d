package overview

import (
	"encoding/json"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/text/lang"
	"fingerpost/internal/warmfile"
	"fingerpost/registry"
)

// FuzzRestoreHistory restores an arbitrary history, which must not keep a server from showing its brokers or its past.
// It mutates the stored values as JSON, because few mutations of a gob are valid.
func FuzzRestoreHistory(f *testing.F) {
	const at = `"1999-12-31T23:50:00Z"` // the fake clock starts ten minutes later
	f.Add(`{"Left":[{"MemberInfo":{"Name":"a","Addr":"a:0","ID":0,"Zone":"z","HasZone":true},"At":` + at + `}],
		"Members":[{"Name":"a","Addr":"a:1","ID":-1},{"Name":"c","ID":1,"Source":1}],
		"MemberCounts":{"a":{"Surplus":1,"IDsAreAmbiguous":true}}}`)
	f.Add(`{"Topics":{"a":["T","U\u0000"]},"Expected":{"c":{"Topics":{"V":true}}},"Wiped":["c"],"Began":{"a":` + at + `}}`)
	f.Add(`{"News":[{"Brokers":["a"],"Headline":{"Revision":"e.1","Time":` + at + `,"Level":"bad","Kind":"broker",
		"What":{"Template":"{broker} went offline","Values":{"broker":"a"}},"Detail":[{"Template":"{topics}","Values":{"topics":1}}]}}]}`)
	f.Add(`{"Past":{"Frames":[{"At":` + at + `,"Reach":{"Topics":2,"Writable":1,"UnwritableSince":` + at + `},
		"Incidents":[{"ID":"a","Level":"bad","Kind":"no-master","Since":` + at + `,"BrokerNames":["a"],"TopicNames":["T"]}],
		"Clusters":{"c":{}},"Sets":{"a":{"Cluster":"c","BrokerMap":{"State":"late","Members":[{"Reason":{}}]}}}},
		{"At":"1999-12-31T23:58:00Z","Sets":{"a":{}}}]}}`)
	f.Add(`{"News":[{"Headline":{"Time":null}},{"Headline":{"Time":"0001-01-01T00:00:00Z"}}]}`)
	f.Add(`{"Past":{"Frames":[{"At":null}]}}`)

	f.Fuzz(func(t *testing.T, text string) {
		var day warmfile.Day
		if json.Unmarshal([]byte(text), &day) != nil {
			return
		}
		synctest.Test(t, func(t *testing.T) {
			day.At = time.Now()
			s := &fixture{Registry: registry.New(registry.Options{}), t: t}
			s.w = New(s.Registry)
			s.w.Restore(new(FromWarmFile(day)))
			s.register("c", 0, "T")
			time.Sleep(2 * registerGracePeriod)

			current := s.w.recordDiagnosis()
			s.w.OverviewAt(current, day.At.Add(-5*time.Minute), Viewer{Language: lang.Chinese})
			s.w.Timeline(lang.English, false)
			s.w.HeadlinesBefore(time.Now())
			s.w.StateToSave()
			if got := s.w.Now(lang.English); len(got.Clusters) == 0 {
				t.Errorf("the overview is %+v, want the registered broker in it", got)
			}
		})
	})
}
