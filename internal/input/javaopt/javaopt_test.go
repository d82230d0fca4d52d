package javaopt

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestQuotes(t *testing.T) {
	const jvm, script = "JAVA_TOOL_OPTIONS", "JAVA_OPT"
	for _, c := range []struct{ only, text, want string }{
		{text: `-Da="/x y/z" -Db='1  2'`, want: "a=/x y/z|b=1  2"},
		{text: `-Xmx1g "-Da=x y" -Db=x" "y`, want: "a=x y|b=x y"},
		{text: `"-Da=x y"`, want: "a=x y"},
		{text: `-Da="it's" -Db=C:\x\ -Dc=""`, want: `a=it's|b=C:\x\|c=`},
		{text: "-Da=1\r\n\t-Db", want: "a=1|b="},
		{text: `"-Da=1 -Db=2 -Xmx1g"`, want: "a=1|b=2"},
		{text: `-Da=it's -Db="x y"`, want: "a=it's|b=x y"},
		{only: jvm, text: `-Da="1 -Db=2"`, want: "a=1 -Db=2"},
		{only: script, text: `-Da=it's -Db=2 -Dc=it's`, want: "a=it's|b=2|c=it's"},
	} {
		for _, variable := range []string{jvm, script} {
			if c.only != "" && c.only != variable {
				continue
			}
			var got []string
			for _, p := range Properties(map[string]string{variable: c.text}) {
				got = append(got, p.Key+"="+p.Value)
			}
			if strings.Join(got, "|") != c.want {
				t.Errorf("%s=%s: got %q, want %s", variable, c.text, got, c.want)
			}
		}
	}
}

// In the JVM's variables, quotes keep any value whole.
func FuzzQuotedValue(f *testing.F) {
	f.Add(`/a b/"it's" -Dc=d`)
	f.Fuzz(func(t *testing.T, value string) {
		const variable = "JDK_JAVA_OPTIONS"
		got := Properties(map[string]string{variable: `-Dkey="` + strings.ReplaceAll(value, `"`, `"'"'"`) + `"`})
		if utf8.ValidString(value) && !slices.Equal(got, []Property{{Variable: variable, Key: "key", Value: value}}) {
			t.Errorf("got %q", got)
		}
	})
}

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
