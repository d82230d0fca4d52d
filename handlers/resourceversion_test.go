package handlers

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"fingerpost/internal/auth"
	"fingerpost/registry"
)

func TestSecondWriterOfAMemberIsRefused(t *testing.T) {
	for _, changed := range []string{
		strings.Replace(bridge, `"perm"`, `"order":true,"perm"`, 1),
		strings.Replace(bridge, `"perm"`, `"attributes":{"message.type":"FIFO"},"perm"`, 1),
		strings.Replace(bridge, `{`, `{"filterServerList":["127.0.0.1:3"],`, 1),
	} {
		e := newEnv(t)
		e.admin("PUT", memberPath, bridge).wantStatus(t, 201)
		etag := e.etag(memberPath)
		e.admin("PUT", memberPath, changed, ifMatch, etag).wantStatus(t, 200)
		e.admin("PUT", memberPath, bridge, ifMatch, etag).wantProblem(t, 412, "precondition-failed")
	}
}

// storedRegistration is what the registry keeps of a registration with one topic.
type storedRegistration struct {
	Member  registry.MemberInfo
	Topic   string
	Config  registry.TopicConfig
	Mapping registry.Mapping
	Filters []string
}

// fixedFields identify a member or its mapping, or are not registered.
var fixedFields = []string{".Member.Name", ".Member.ID", ".Member.Probe", ".Mapping.Topic", ".Mapping.Broker"}

// fieldChanges adds to changes one function per field of v, which modifies that field. It uses reflection, so that fields
// added later are covered too.
func fieldChanges(changes map[string]func(), path string, v reflect.Value) {
	switch {
	case slices.Contains(fixedFields, path):
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			fieldChanges(changes, path+"."+v.Type().Field(i).Name, v.Field(i))
		}
	case v.Kind() == reflect.Slice:
		changes[path] = func() { v.Set(reflect.Append(v, reflect.Zero(v.Type().Elem()))) }
	case v.Kind() == reflect.Bool:
		changes[path] = func() { v.SetBool(!v.Bool()) }
	case v.CanInt():
		changes[path] = func() { v.SetInt(v.Int() + 1) }
	case v.CanUint():
		changes[path] = func() { v.SetUint(v.Uint() ^ 1) }
	default:
		changes[path] = func() { v.SetString(v.String() + "x") }
	}
}

func TestEveryStoredFieldChangesTheVersion(t *testing.T) {
	e := newDirectEnv(t, newAuthenticator(auth.Options{AnonymousRole: auth.Viewer}))
	versionOf := func(s storedRegistration, isWiped bool) string {
		s.Mapping.Topic, s.Mapping.Broker = s.Topic, s.Member.Name
		reg := registry.Registration{MemberInfo: s.Member, Mappings: []*registry.Mapping{&s.Mapping}, Filters: s.Filters, HasFilters: true}
		reg.Topics.Add(s.Topic, s.Config)
		reg.Topics.Add("TBW102", registry.TopicConfig{})
		must(e.reg.Register(reg, nil, registry.Cause{}))(t)
		defer e.reg.Unregister(reg.Cluster, reg.Name, reg.Addr, reg.ID, registry.Cause{})
		if isWiped {
			e.reg.WipeWritePerm(reg.Name, registry.Cause{})
		}
		version, _, _ := strings.Cut(e.direct("GET", memberPath, nil).wantStatus(t, 200).Header.Get("ETag"), "-")
		return version
	}
	rapid.Check(t, func(t *rapid.T) {
		stored := storedRegistration{Member: paymentsBroker(0), Topic: "T"}
		changes := make(map[string]func())
		fieldChanges(changes, "", reflect.ValueOf(&stored).Elem())
		isWiped := rapid.Bool().Draw(t, "wiped")
		before := versionOf(stored, isWiped)
		if versionOf(stored, isWiped) != before {
			t.Fatal("equal registrations have different versions")
		}
		for _, field := range rapid.Permutation(slices.Sorted(maps.Keys(changes))).Draw(t, "fields") {
			changes[field]()
			after := versionOf(stored, isWiped)
			if after == before {
				t.Fatalf("%s does not change the version: hash it in resourceversion.go", field)
			}
			before = after
		}
	})
}
