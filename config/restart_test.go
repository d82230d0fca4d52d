package config

import (
	"maps"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"fingerpost/api"
	"fingerpost/registry"
)

// Settings changed at run time, in any order, are in force after a restart, and a refused
// change has no effect.
func TestChangesSurviveARestart(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		src, f := newSource(rapid.SampledFrom([]string{
			"-", "", "# c\nproductEnvName=x\nwaitSecondsForService=5", "com.rocketmq.remoting.frameMaxLength=33554432\nlog.level=warn\\\n  \n",
		}).Draw(t, "file"))
		s, _, err := Load(src)
		if err != nil {
			t.Fatal(err)
		}
		keys := rapid.SampledFrom([]string{
			"productEnvName", "waitSecondsForService", "orderMessageEnable", "log.level", "serverWorkerThreads",
			"remoting.frameMaxLength", "http.maxWatchers", "kvConfigPath", "noSuchKey", "listenPort",
		})
		values := rapid.SampledFrom([]string{"true", "false", "1", "70000", "16MiB", "100KiB", "warn", "é\\ ", "中", "", " x ", "-5"})
		pending := map[string]string{} // saved for the next start
		for range rapid.IntRange(1, 8).Draw(t, "changes") {
			before, version := s.Items(), s.Version()
			key, value := keys.Draw(t, "key"), values.Draw(t, "value")
			var err error
			how := rapid.IntRange(0, 2).Draw(t, "how")
			switch how {
			case 0:
				_, err = s.Update([]byte(key+"="+escape(value)+"\norderMessageEnable = true"), cause)
			case 1:
				_, err = s.Patch(map[string]*string{key: &value, "enableTopicList": nil}, version, false, cause)
			case 2:
				_, err = s.Patch(map[string]*string{key: nil}, 0, false, cause)
			}
			if setting, ok := Find(key); ok && setting.NextStart && err == nil {
				pending[key] = setting.Default
				if how == 1 {
					pending[key], _ = setting.canonicalize(value)
				}
			}
			after, next := s.Items(), s.Version()
			if err != nil && (version != next || cmp.Diff(valuesByKey(before), valuesByKey(after)) != "") {
				t.Fatalf("refused with %v, but changed", err)
			}
			if k := registry.KindOf(err); err != nil && k != registry.Denied && k != registry.Invalid {
				t.Fatalf("got %v, want Denied or Invalid", err)
			}
		}
		again, _, err := Load(Source{Home: src.Home, State: src.State, Open: disk{storePath: f}.open})
		if err != nil {
			t.Fatalf("%q: %v", f.text, err)
		}
		want := map[string]string{}
		for _, it := range s.Items() {
			want[it.Key] = it.Value
		}
		maps.Copy(want, pending)
		if d := cmp.Diff(want, valuesByKey(again.Items())); d != "" {
			t.Fatalf("after a restart with %q: %s", f.text, d)
		}
	})
}

func valuesByKey(items []api.ConfigItem) map[string]string {
	m := map[string]string{}
	for _, it := range items {
		m[it.Key] = it.Value
	}
	return m
}

func FuzzUpdate(f *testing.F) {
	for _, s := range []string{"orderMessageEnable=true", "kvConfigPath=/x", "a=\\u00zz", "=v", "waitSecondsForService=\\\n 9", "\xff\xfe=1"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		s, file := open(t, "-")
		before := string(s.Text())
		if _, err := s.Update(text, cause); err != nil && (string(s.Text()) != before || file.saves > 0 || s.Version() != 1) {
			t.Errorf("%q: refused with %v, but changed", text, err)
		}
		for _, key := range []string{"kvConfigPath", "configStorePath", "configBlackList", "http.listen", "listenPort", "dataDir"} {
			if it := findItem(t, s, key); it.Value != it.Default {
				t.Errorf("%q: %s became %q, want the default %q", text, key, it.Value, it.Default)
			}
		}
	})
}
