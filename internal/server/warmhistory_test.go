package server

import (
	"bytes"
	"compress/gzip"
	"math"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/config"
	"fingerpost/internal/overview"
	"fingerpost/internal/text/lang"
	"fingerpost/internal/warmfile"
	"fingerpost/registry"
)

// fileWithOfflineReason returns a warm restart file with the brokers of release 0.2.0, and one broker that went offline
// for the given reason. Broker "a" has its write permission wiped, in the format of 0.2.0. pkg replaces "fingerpost/api"
// in the gob type names of reason.Values.
func fileWithOfflineReason(t *testing.T, reason api.Sentence, pkg string) []byte {
	t.Helper()
	image := restoreFrom(t, contentOf(t, "testdata/0.2.0.snapshot"), config.Legacy{WarmRestartMaxAge: math.MaxInt64}).registry.Snapshot().Image()
	left := overview.OfflineMember{MemberInfo: registry.MemberInfo{Cluster: "east", Name: "left"}, At: time.Now(), Reason: reason}
	saved := warmfile.File{
		Taken: time.Now(), Image: new(warmfile.StoreImage(*image)),
		Day: new(overview.ToWarmFile(overview.SavedState{SavedAt: time.Now(), Offline: []overview.OfflineMember{left}, WipedBrokers: []string{"a"}})),
	}
	var body, file bytes.Buffer
	if err := warmfile.Encode(&body, saved); err != nil {
		t.Fatal(err)
	}
	const released = "fingerpost/api"
	if !bytes.Contains(body.Bytes(), []byte(released+".Time")) || !bytes.Contains(body.Bytes(), []byte(released+".Names")) {
		t.Fatal("the values are not saved under the names that releases know")
	}
	if len(pkg) != len(released) {
		t.Skipf("%s has another length than %s, so it cannot be put in its place", pkg, released)
	}
	z := gzip.NewWriter(&file)
	if _, err := z.Write(bytes.ReplaceAll(body.Bytes(), []byte(released), []byte(pkg))); err != nil {
		t.Fatal(err)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

func reasonWithValues() api.Sentence {
	return lang.Say("{broker} at {at}", "broker", lang.NamesOf([]string{"x", "y"}, 3), "at", time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC))
}

func TestSavedHistoryThatCannotBeReadCostsNoRoutes(t *testing.T) {
	settings := config.Legacy{WarmRestartMaxAge: time.Hour}
	whole := restoreFrom(t, fileWithOfflineReason(t, reasonWithValues(), "fingerpost/api"), settings)
	w := restoreFrom(t, fileWithOfflineReason(t, reasonWithValues(), "unknown.io/api"), settings)
	got, want := w.registry.Snapshot(), whole.registry.Snapshot()
	if got.TopicCount() == 0 || !reflect.DeepEqual(got.TopicNames(), want.TopicNames()) || got.Wiped("a") == nil {
		t.Errorf("the topics are %v and the wipe is %v, want %v and a wipe", got.TopicNames(), got.Wiped("a"), want.TopicNames())
	}
	if len(w.overview.OfflineMembers()) != 0 || len(whole.overview.OfflineMembers()) != 1 {
		t.Errorf("%v left, and %v according to the readable file, want 0 and 1 members",
			w.overview.OfflineMembers(), whole.overview.OfflineMembers())
	}
}

// Builds up to 0.5.0 used their own import path in gob type names. .ci/renamed runs this test in a renamed module.
func TestSavedHistoryOfARenamedBuildOpens(t *testing.T) {
	file := fileWithOfflineReason(t, reasonWithValues(), reflect.TypeFor[api.Time]().PkgPath())
	left := restoreFrom(t, file, config.Legacy{WarmRestartMaxAge: time.Hour}).overview.OfflineMembers()
	if len(left) != 1 || !reflect.DeepEqual(left[0].Reason, reasonWithValues()) {
		t.Errorf("%#v left, want one with the reason %#v", left, reasonWithValues())
	}
}

func TestSavedHistoryOfEveryReleaseOpens(t *testing.T) {
	files, err := filepath.Glob("../testing/released/testdata/*/home/fingerpost/" + warmFileName)
	if err != nil || len(files) == 0 {
		t.Fatalf("found %v: %v, want the files of the releases", files, err)
	}
	for _, name := range files {
		s, err := warmOptionsOf(new(config.Config)).decode(contentOf(t, name))
		if err != nil || s.historyErr != nil || len(s.Image.Members) == 0 {
			t.Errorf("%s: %v; its history: %v, want members and no errors", name, err, s.historyErr)
		}
	}
}
