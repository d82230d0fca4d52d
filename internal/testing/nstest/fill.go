package nstest

import (
	"net/netip"
	"reflect"
	"strconv"
	"testing"
	"time"
)

// Filled returns a T in which every exported field, at any depth, is not zero. Numbers, strings and times differ from
// field to field. Slices and maps have one element; interfaces hold a string.
func Filled[T any](tb testing.TB) T {
	tb.Helper()
	var value T
	f := filler{tb: tb}
	f.fill(reflect.ValueOf(&value).Elem())
	return value
}

type filler struct {
	tb    testing.TB
	count int64 // of the values filled so far
}

func (f *filler) newValue(t reflect.Type) reflect.Value {
	v := reflect.New(t).Elem()
	f.fill(v)
	return v
}

func (f *filler) fill(v reflect.Value) {
	f.count++
	switch t := v.Type(); {
	case t == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(f.count, f.count).UTC()))
	case t == reflect.TypeFor[netip.Addr]():
		v.Set(reflect.ValueOf(netip.IPv6Loopback()))
	case v.CanInt(), v.CanUint(), v.CanFloat():
		for v.IsZero() { // a small type may overflow to zero
			f.count++
			v.Set(reflect.ValueOf(f.count).Convert(t))
		}
	case t.Kind() == reflect.Bool:
		v.SetBool(true)
	case t.Kind() == reflect.String, t.Kind() == reflect.Interface:
		v.Set(reflect.ValueOf(strconv.FormatInt(f.count, 10)).Convert(t))
	case t.Kind() == reflect.Pointer:
		v.Set(f.newValue(t.Elem()).Addr())
	case t.Kind() == reflect.Slice:
		v.Set(reflect.Append(v, f.newValue(t.Elem())))
	case t.Kind() == reflect.Map:
		v.Set(reflect.MakeMap(t))
		v.SetMapIndex(f.newValue(t.Key()), f.newValue(t.Elem()))
	case t.Kind() == reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() {
				f.fill(value)
			}
		}
	default:
		f.tb.Fatalf("cannot fill a value of type %s", t)
	}
}
