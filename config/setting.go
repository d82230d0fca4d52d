package config

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"fingerpost/internal/input/addrlist"
	"fingerpost/registry"
)

// Setting describes a field of [Config], as its tags do.
type Setting struct {
	// Key is the name in the file, in requests 318 and 319, and in the REST API.
	Key string
	// Doc is the description in English, without a final full stop.
	Doc string
	// Group is the section in the manual and the help.
	Group string
	// Default is the default value. "~" is the user's home directory and "$XDG_STATE_HOME" the
	// directory for programs' state.
	Default string
	// Java is whether the Java NameServer also has the setting. Request 319 always returns these.
	Java bool
	// Live is whether the setting can be changed while the server runs. The others are paths,
	// addresses and access rules, or are read only at the start.
	Live bool
	// NextStart is whether a change while the server runs is saved for the next start.
	NextStart bool
	// Min and Max bound a number. LiveMin and LiveMax, if not 0, are narrower bounds for changes
	// while the server runs, so that none of them can stop it from working.
	Min, Max, LiveMin, LiveMax int64
	// Unit is the unit of a time that is written as a number; 0 for a time written as "1m30s".
	Unit time.Duration
	// Words are the possible values of an enumeration.
	Words []string
	// Needs is another setting that this one requires.
	Needs string
	// Also is another key for it in a file, AlsoEnv another environment variable; both are
	// RocketMQ's.
	Also, AlsoEnv string
	// Deprecated is whether the help and the manual leave the setting out.
	Deprecated bool

	size      bool               // a number of bytes, which may have a unit
	addresses bool               // if it is a list, then of name servers
	derived   bool               // the server derives the value itself
	builtin   string             // what the server uses while a deprecated number is not given; "" if nothing
	inertType string             // the type of a setting without a field; see inertSettings
	check     func(string) error // checks a string, or each entry of a list
	index     []int              // of the field, as for reflect.Value.FieldByIndex
}

var settings = append(settingsOf(reflect.TypeFor[Config](), "This server"), inertSettings()...)

var settingsByKey = func() map[string]*Setting {
	byKey := make(map[string]*Setting, len(settings))
	for _, s := range settings {
		byKey[s.Key] = s
	}
	return byKey
}()

// settingsOf returns the settings of a struct, which is the field of Config with this index.
func settingsOf(t reflect.Type, group string, index ...int) (all []*Setting) {
	for i := range t.NumField() {
		f, at := t.Field(i), append(slices.Clone(index), i)
		if !f.IsExported() {
			continue
		}
		if f.Type.Kind() == reflect.Struct {
			all = append(all, settingsOf(f.Type, f.Tag.Get("group"), at...)...)
			continue
		}
		tag := f.Tag.Get
		s := &Setting{
			Key: tag("key"), Doc: tag("doc"), Group: cmp.Or(tag("group"), group),
			Default: tag("default"), Words: strings.Fields(tag("enum")),
			Needs: tag("needs"), Also: tag("also"), AlsoEnv: tag("env"), check: checks[tag("check")], index: at,
		}
		if _, s.Java = f.Tag.Lookup("java"); s.Java {
			s.Group = "As in the Java NameServer"
		}
		_, s.Live = f.Tag.Lookup("live")
		_, s.size = f.Tag.Lookup("size")
		_, s.NextStart = f.Tag.Lookup("nextStart")
		_, s.derived = f.Tag.Lookup("derived")
		s.addresses = tag("check") == "hostPort"
		s.builtin = tag("builtin")
		s.Deprecated = t == reflect.TypeFor[Legacy]()
		s.Unit, _ = time.ParseDuration(tag("unit"))
		for name, bound := range map[string]*int64{"min": &s.Min, "max": &s.Max, "liveMin": &s.LiveMin, "liveMax": &s.LiveMax} {
			*bound, _ = s.parseNumber(tag(name))
		}
		all = append(all, s)
	}
	return all
}

// field returns a pointer to the setting's field in c.
func (s *Setting) field(c *Config) any {
	return reflect.ValueOf(c).Elem().FieldByIndex(s.index).Addr().Interface()
}

// Settings returns all settings in the order of [Config], followed by those that only the Java
// NameServer uses.
func Settings() []*Setting { return slices.Clone(settings) }

// Find returns the setting with this key.
func Find(key string) (*Setting, bool) {
	s, ok := settingsByKey[key]
	return s, ok
}

// Flag returns the setting's name on the command line, without the dashes.
func (s *Setting) Flag() string { return flagName(s.Key) }

// Env returns the setting's environment variable.
func (s *Setting) Env() string { return envName(s.Key) }

// Type returns the setting's type: bool, int, duration, size, string, list or words.
func (s *Setting) Type() string {
	if s.inertType != "" {
		return s.inertType
	}
	t := reflect.TypeFor[Config]().FieldByIndex(s.index).Type
	switch {
	case len(s.Words) > 0:
		return "words"
	case s.size && s.Deprecated:
		return "size"
	case s.Unit > 0:
		return "int"
	case t == reflect.TypeFor[time.Duration]():
		return "duration"
	case t.Kind() == reflect.Slice:
		return "list"
	}
	return t.String()
}

// Range describes the allowed values in any language, such as "0–65535", or returns "".
func (s *Setting) Range() string {
	switch {
	case len(s.Words) > 0:
		return strings.Join(s.Words, ", ")
	case s.Type() == "bool":
		return "true/false"
	case s.Max == 0:
		return ""
	case s.zeroIsOff():
		return s.Default + ", " + s.number(s.Min) + "–" + s.number(s.Max)
	}
	return s.number(s.Min) + "–" + s.number(s.Max)
}

// zeroIsOff reports whether the setting is a time that is off by default, and has a minimum otherwise.
func (s *Setting) zeroIsOff() bool { return s.Default == "0s" && s.Min > 0 }

// number formats a number in the setting's syntax.
func (s *Setting) number(n int64) string {
	switch s.Type() {
	case "duration":
		return time.Duration(n).String()
	case "size":
		return formatSize(n)
	}
	return strconv.FormatInt(n, 10)
}

// optional reports whether the setting is a number without a default, for which an empty value
// means that it is not given.
func (s *Setting) optional() bool { return s.Deprecated && s.Max > 0 && s.Default == "" }

// Format returns the setting's value in c.
func (s *Setting) Format(c *Config) string {
	switch {
	case s.inertType != "" && c.Given(s.Key):
		return asJava(s.Key, c.given[s.Key].text)
	case s.inertType != "":
		return s.Default
	case s.optional() && !c.Given(s.Key):
		return s.builtin
	}
	switch p := s.field(c).(type) {
	case *int:
		return s.number(int64(*p))
	case *time.Duration:
		return s.number(int64(*p / max(s.Unit, 1)))
	case *[]string:
		return strings.Join(*p, ";")
	default:
		return fmt.Sprint(reflect.ValueOf(p).Elem())
	}
}

// display is Format, except that a size keeps its unit if it was given with one.
func (s *Setting) display(c *Config) string {
	text := s.Format(c)
	hasUnit := strings.ContainsFunc(c.given[s.Key].text, unicode.IsLetter)
	if s.size && (hasUnit || c.Legacy.Forms) {
		if n, err := parseSize(text); err == nil {
			return formatSize(n)
		}
	}
	return text
}

// canonical checks a value for a change while the server runs, and returns it as it is saved.
func (s *Setting) canonical(text string) (string, error) {
	if s.inertType != "" {
		return s.parseInert(text)
	}
	c := Config{given: values{s.Key: runtimeValue(text)}}
	if err := s.whileRunning().parse(&c, text); err != nil {
		return "", err
	}
	return s.Format(&c), nil
}

// parse sets the setting in c. An error continues a sentence that begins with the key: "must be
// …".
func (s *Setting) parse(c *Config, text string) error {
	text = strings.TrimSpace(text)
	if s.inertType != "" || s.optional() && text == "" {
		return nil
	}
	switch p := s.field(c).(type) {
	case *bool:
		*p = strings.EqualFold(text, "true")
		if !*p && !strings.EqualFold(text, "false") {
			return s.wrong(text)
		}
	case *int, *time.Duration:
		n, err := s.parseNumber(text)
		isOff := n == 0 && s.zeroIsOff()
		if err != nil || n < s.Min && !isOff || n > s.Max {
			return s.wrong(text)
		}
		reflect.ValueOf(p).Elem().SetInt(n * int64(max(s.Unit, 1)))
	case *string:
		if s.Key == advertiseAddresses {
			text = onOneLine(text)
		}
		*p = text
		if i := slices.IndexFunc(s.Words, func(w string) bool { return strings.EqualFold(w, text) }); i >= 0 {
			*p = s.Words[i]
		} else if len(s.Words) > 0 {
			return s.wrong(text)
		}
		return s.checkText(text)
	case *[]string:
		*p = nil
		for _, part := range s.split(text) {
			if part = strings.TrimSpace(part); part == "" {
				continue
			}
			if err := s.checkText(part); err != nil {
				return err
			}
			*p = append(*p, part)
		}
	}
	return nil
}

// split returns the entries of a list.
func (s *Setting) split(list string) []string {
	if s.addresses {
		return addrlist.Split(list)
	}
	return strings.FieldsFunc(list, func(r rune) bool { return r == ';' || r == ',' })
}

// phrase returns an error that continues a sentence. See [registry.Error] for args.
func phrase(english string, args ...any) error { return &registry.Error{Message: english, Args: args} }

// whileRunning returns the setting with the bounds for changes while the server runs.
func (s *Setting) whileRunning() *Setting {
	live := *s
	live.Min, live.Max = cmp.Or(s.LiveMin, s.Min), cmp.Or(s.LiveMax, s.Max)
	return &live
}

func (s *Setting) wrong(text string) error {
	return phrase("must be {range}, not {value}", "range", s.Range(), "value", quote(text))
}

// parseNumber parses a number, or a time such as 1m30s.
func (s *Setting) parseNumber(text string) (int64, error) {
	if s.Type() == "duration" {
		d, err := time.ParseDuration(text)
		return int64(d), err
	}
	if s.size {
		return parseSize(text)
	}
	return strconv.ParseInt(text, 10, 32)
}

// maxText is the maximum length of a string, more than any path, address or name needs.
const maxText = 4096

// checkText checks a string, or an entry of a list.
func (s *Setting) checkText(text string) error {
	switch {
	case len(text) > maxText && s.Key != advertiseAddresses: // which has a limit of its own
		return phrase("must not be longer than {n} bytes", "n", maxText)
	case strings.ContainsFunc(text, unicode.IsControl):
		// A line end would show as another setting in the answer to request 319.
		return phrase("must not contain control characters, as in {value}", "value", quote(text))
	case s.check != nil && text != "":
		return s.check(text)
	}
	return nil
}

// quote quotes a value for a message, truncating a long one.
func quote(v string) string {
	if len(v) > 64 {
		v = strings.ToValidUTF8(v[:64], "") + "…"
	}
	return strconv.Quote(v)
}
