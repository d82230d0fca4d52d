package javaopt

import "testing"

// No other option hides the last one.
func FuzzProperties(f *testing.F) {
	f.Add(`"-Xmx1g -D -Da='b`)
	f.Fuzz(func(t *testing.T, others string) {
		env := map[string]string{"JAVA_OPT": others, "JAVA_OPT_EXT": others + " -Dkey=a=b"}
		all := Properties(env)
		if last := all[len(all)-1]; last != (Property{Variable: "JAVA_OPT_EXT", Key: "key", Value: "a=b"}) {
			t.Errorf("the last is %q", last)
		}
		if left := Properties(Without(env)); len(left) > 0 {
			t.Errorf("%q are left", left)
		}
	})
}
