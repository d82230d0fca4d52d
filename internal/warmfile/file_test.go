package warmfile

import (
	"bytes"
	"net/netip"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"fingerpost/api"
	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
)

// schemaOf returns a line "path:type" for each value that gob stores for typ. A working type fails the test.
func schemaOf(t *testing.T, path string, typ reflect.Type) (lines []string) {
	t.Helper()
	switch typ {
	case reflect.TypeFor[time.Time](), reflect.TypeFor[time.Duration](), reflect.TypeFor[netip.Addr]():
		return []string{path + ":" + typ.String()}
	}
	if pkg := typ.PkgPath(); pkg != "" && pkg != reflect.TypeFor[File]().PkgPath() {
		t.Errorf("%s has the type %s, want a stored type of this package", path, typ)
	}
	for _, encoder := range []string{"GobEncode", "MarshalBinary"} {
		if _, ok := reflect.PointerTo(typ).MethodByName(encoder); ok {
			path += "(" + encoder + ")"
			break
		}
	}
	switch typ.Kind() {
	case reflect.Pointer:
		return schemaOf(t, path, typ.Elem())
	case reflect.Slice:
		return schemaOf(t, path+"[]", typ.Elem())
	case reflect.Map:
		return schemaOf(t, path+"["+typ.Key().String()+"]", typ.Elem())
	case reflect.Struct:
		for field := range typ.Fields() {
			lines = append(lines, schemaOf(t, path+"."+field.Name, field.Type)...)
		}
		return lines
	default:
		return []string{path + ":" + typ.Kind().String()}
	}
}

func TestSchemaIsFrozen(t *testing.T) {
	got := slices.Concat(
		schemaOf(t, "File", reflect.TypeFor[File]()),
		schemaOf(t, "Version1", reflect.TypeFor[Version1]()),
		schemaOf(t, "Time", reflect.TypeFor[Time]()),
		schemaOf(t, "Names", reflect.TypeFor[Names]()),
	)
	want, err := os.ReadFile("testdata/schema.txt")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(strings.Fields(string(want)), got); diff != "" {
		t.Errorf("the stored types differ from testdata/schema.txt, where lines may only be added (-want +got):\n%s", diff)
	}
}

func TestStoredNumbersKeepTheirMeaning(t *testing.T) {
	for _, constants := range [][]uint8{
		{uint8(registry.ActingUnset), uint8(registry.ActingOff), uint8(registry.ActingOn)},
		{uint8(registry.FromRemoting), uint8(registry.FromREST)},
		{uint8(registry.ProbePending), uint8(registry.ProbeResponding), uint8(registry.ProbeSuspended), uint8(registry.ProbeUnreachable)},
	} {
		if want := []uint8{0, 1, 2, 3}[:len(constants)]; !slices.Equal(constants, want) {
			t.Errorf("the constants are %v, want %v as in stored files", constants, want)
		}
	}
}

func encode(tb testing.TB, file File) []byte {
	tb.Helper()
	var data bytes.Buffer
	if err := Encode(&data, file); err != nil {
		tb.Fatal(err)
	}
	return data.Bytes()
}

func TestEveryFieldOfTheRegistryIsStored(t *testing.T) {
	want := nstest.Filled[registry.Image](t)
	data := encode(t, File{Image: new(StoreImage(want))})
	for name, decode := range map[string]func([]byte) (File, error){"Decode": Decode, "DecodeRoutes": DecodeRoutes} {
		file, err := decode(data)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, LoadImage(*file.Image), cmpopts.EquateComparable(netip.Addr{}, registry.Listed{})); diff != "" {
			t.Errorf("%s loses a field: follow the steps in doc.go (-want +got):\n%s", name, diff)
		}
	}
}

func TestValuesOfSentencesKeepTheirTypes(t *testing.T) {
	want := api.Sentence{Values: map[string]any{
		"time": nstest.Filled[api.Time](t), "names": nstest.Filled[api.Names](t), "int": 1, "int64": int64(2), "string": "a",
	}}
	file, err := Decode(encode(t, File{Day: &Day{Left: []OfflineMember{{Reason: StoreSentence(want)}}}}))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, LoadSentence(file.Day.Left[0].Reason)); diff != "" {
		t.Errorf("the sentence (-want +got):\n%s", diff)
	}
}

func TestSentenceWithAMissingValueOpens(t *testing.T) {
	reason := StoreSentence(api.Sentence{Values: map[string]any{"missing": nil}})
	if _, err := Decode(encode(t, File{Day: &Day{Left: []OfflineMember{{Reason: reason}}}})); err != nil {
		t.Error(err)
	}
}

func TestOverstatedMapIsNotAllocated(t *testing.T) {
	const (
		oneEntry       = "\x01\x06broker"
		millionEntries = "\xfd\x10\x00\x00\x03ker" // of the same length
	)
	data := encode(t, File{Day: &Day{Topics: map[string][]string{"broker": {"Orders"}}}})
	file, err := Decode(bytes.Replace(data, []byte(oneEntry), []byte(millionEntries), 1))
	if err == nil || file.Day != nil {
		t.Errorf("got %+v and %v, want an error before anything is decoded", file.Day, err)
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(encode(f, nstest.Filled[File](f)))
	f.Fuzz(func(t *testing.T, data []byte) {
		file, err := Decode(data)
		routes, routesErr := DecodeRoutes(data)
		if err == nil && routesErr == nil && !reflect.DeepEqual(file.Image, routes.Image) {
			t.Errorf("Decode returned %+v, but DecodeRoutes %+v", file.Image, routes.Image)
		}
	})
}
