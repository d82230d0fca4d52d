package config

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// File is the file that keeps settings.
type File interface {
	// Load returns the content, nil if the file does not exist. note describes a problem that was
	// solved, such as a broken file whose backup was used.
	Load() (data []byte, note string, err error)
	// Save replaces the content. After a nil error the content is on the disk; after any other
	// error the old content is unchanged.
	Save(data []byte) error
}

// Source are the sources of settings.
type Source struct {
	// Path is the properties file named on the command line (-c), which must exist. If it is
	// empty, FINGERPOST_CONFIG_FILE is used, else the file at configStorePath if it exists.
	Path string
	// Env are environment variables. An empty one is as good as none, because container tools set
	// such.
	Env map[string]string
	// Flags are values given on the command line, by key.
	Flags map[string]string
	// Home is the user's home directory and State the directory for programs' state, or "" if
	// unknown.
	Home, State string
	// Open returns the file at a path. check returns an error for invalid content.
	Open func(path string, check func([]byte) error) File
}

// PathEnv is the environment variable that names the properties file if no flag does.
const PathEnv = EnvPrefix + "CONFIG_FILE"

// otherEnv matches the variables that the commands read, and those that Kubernetes sets for services.
var otherEnv = regexp.MustCompile(`_(SERVER=|REMOTING=|TOKEN=|TOKEN_FILE=|SERVICE_|PORT=\w+:/|PORT_\d)`)

// The sources of a value.
const (
	FromDefault = "default"
	FromFile    = "file"
	FromEnv     = "env"
	FromFlag    = "flag"
	FromRuntime = "runtime" // a change while running
)

// value is a value as given, with its source, such as "--listen-port" or "x.properties line 3".
type value struct {
	text, origin, where string
}

// runtimeValue returns a value that was given while the server ran.
func runtimeValue(text string) value {
	return value{text: text, origin: FromRuntime, where: "a change while running"}
}

// values are the given values, by key.
type values map[string]value

// Load reads all settings. The warnings, without a final full stop, are to be logged once the log
// exists. The error lists all problems, one per line.
func Load(src Source) (s *Store, warnings []string, err error) {
	l := loader{given: make(values), overrides: make(values)}
	l.environment(src.Env)
	for _, key := range slices.Sorted(maps.Keys(src.Flags)) {
		l.add(l.overrides, key, value{src.Flags[key], FromFlag, "--" + flagName(key)})
	}
	if src.Path != "" {
		l.overrides["configStorePath"] = value{src.Path, FromFlag, "-c"}
	}
	defaults := Default(src.Home, src.State)
	path := cmp.Or(l.overrides["configStorePath"].text, defaults.ConfigStorePath)
	s = &Store{defaults: defaults, file: src.Open(path, checkProperties), overrides: l.overrides}
	l.file(s.file, path)
	maps.Copy(l.given, l.overrides)
	l.unknownVariables(src.Env)
	l.javaOptions(src.Env)
	l.checkTLSDemands()
	l.warnWithoutEffect()
	l.warnOfDoubtfulValues()
	for _, row := range settings {
		if _, ok := l.given[row.Key]; !ok && src.Home == "" && strings.ContainsAny(row.Default, "~$") {
			l.fail("%s has no default because the user's home directory is not known: set it, or HOME", row.Key)
		}
	}
	cfg, errs := build(defaults, l.given)
	l.checkTLS(cfg.TLS)
	if l.errs = append(l.errs, errs...); len(l.errs) > 0 {
		return nil, l.warnings, errors.Join(l.errs...)
	}
	s.protected = append([]string{"configBlackList", "configStorePath", "kvConfigPath", "rocketmqHome"}, cfg.ConfigBlackList...)
	s.cur.Store(&state{cfg: cfg, given: l.given, version: 1})
	return s, l.warnings, nil
}

// loader collects the values that Load finds.
type loader struct {
	given, overrides values     // overrides are from flags and variables
	tlsValues        []tlsValue // from all sources, including those that were replaced
	warnings         []string
	errs             []error
}

func (l *loader) fail(format string, a ...any) { l.errs = append(l.errs, fmt.Errorf(format, a...)) }

func (l *loader) warn(format string, a ...any) {
	l.warnings = append(l.warnings, fmt.Sprintf(format, a...))
}

// add adds a value under its key.
func (l *loader) add(into values, key string, v value) {
	l.noteTLS(key, v)
	row, known := Find(key)
	switch {
	case known && row.optional() && strings.TrimSpace(v.text) == "":
		delete(into, key)
	case known, isJava(key) && v.origin == FromFile:
		into[key] = v
	default:
		l.fail("%s: unknown setting %s%s", v.where, quote(key), didYouMean(key))
	}
}

// environment adds the values of environment variables.
func (l *loader) environment(env map[string]string) {
	for _, s := range settings {
		for _, name := range []string{s.AlsoEnv, s.Env()} {
			if text := env[name]; text != "" {
				l.add(l.overrides, s.Key, value{text, FromEnv, name})
			}
		}
	}
	if home := env["ROCKETMQ_HOME"]; home != "" {
		l.given["rocketmqHome"] = value{home, FromEnv, "ROCKETMQ_HOME"} // in Java the file takes precedence
	}
}

// unknownVariables reports the variables with this program's prefix that are no setting.
func (l *loader) unknownVariables(env map[string]string) {
	for _, name := range slices.Sorted(maps.Keys(env)) {
		key, ours := strings.CutPrefix(name, EnvPrefix)
		hasName := func(s *Setting) bool { return s.Env() == name || s.AlsoEnv == name }
		if !ours || env[name] == "" || slices.ContainsFunc(settings, hasName) {
			continue
		}
		if meant := misspeltSecuritySetting(name); meant != "" && l.overrides[meant].where == "" {
			l.fail("unknown environment variable %s resembles the security setting %s: correct or remove it", name, envName(meant))
			continue
		}
		if otherEnv.MatchString(name + "=" + env[name]) {
			continue
		}
		hint := ""
		if near, ok := Nearest(key); ok {
			hint = "; did you mean " + envName(near) + "?"
		}
		l.warn("unknown environment variable %s%s", name, hint) // no error, because it may be somebody else's
	}
}

// warnWithoutEffect warns of given settings whose effect would be missed.
func (l *loader) warnWithoutEffect() {
	for _, key := range slices.Sorted(maps.Keys(l.given)) {
		v := l.given[key]
		if text := asJava(key, v.text); missing[key] != "" && text != "" && text != javaSettings[key] {
			l.warn("%s: %s is set, but %s", v.where, key, missing[key])
		}
		if row, ok := Find(key); ok && row.derived {
			l.warn("%s: %s has no effect because the server sizes this itself; it can be removed", v.where, key)
		}
	}
}

// file adds the values of the properties file.
func (l *loader) file(f File, path string) {
	by := l.overrides["configStorePath"].where
	data, note, err := f.Load()
	if note != "" {
		l.warn("%s", note)
	}
	switch {
	case err != nil:
		l.errs = append(l.errs, err)
		return
	case data == nil && (by == "-c" || by == PathEnv):
		l.fail("%s: the file %s does not exist", by, path)
		return
	}
	ps := l.properties(path, data)
	l.warnOfJavaReading(path, data, ps, mainFileReader)
	for _, p := range ps {
		key, where := mainKey(p.key), fmt.Sprintf("%s line %d", path, p.line)
		if key == "configStorePath" {
			continue // changes are saved in the file that was read
		}
		v := value{text: p.value, origin: FromFile, where: where}
		l.warnOfRepeatedList(key, v)
		l.add(l.given, key, v)
	}
}

// warnOfRepeatedList warns of a line that replaces a list, which its author may have meant to extend.
func (l *loader) warnOfRepeatedList(key string, v value) {
	row, known := Find(key)
	isList := known && (row.Type() == "list" || key == advertiseAddresses)
	if earlier := l.given[key]; isList && earlier.text != "" && earlier.text != v.text {
		l.warn("%s: %s replaces the value from %s: to use both, join them with a comma", v.where, key, earlier.where)
	}
}

// properties parses the content of a file.
func (l *loader) properties(path string, data []byte) []property {
	text, errEncoding := fileText(data)
	ps, errSyntax := parseProperties(text)
	if err := cmp.Or(errEncoding, errSyntax); err != nil {
		l.fail("%s: %w", path, err)
	}
	latin1 := isLatin1(data)
	for _, p := range ps {
		if latin1 && looksLikeGBK(p.value) {
			l.warn("%s line %d: the value of %s looks like GBK, but is read as ISO-8859-1, as in Java: "+
				"convert the file with iconv -f GBK -t UTF-8", path, p.line, p.key)
		}
	}
	return ps
}

// mainKey returns the key of the setting that RocketMQ knows by another key, or else key itself.
func mainKey(key string) string {
	for _, s := range settings {
		if s.Also != "" && s.Also == key {
			return s.Key
		}
	}
	return key
}

// Default returns the default settings. home is the user's home directory, state the directory
// for programs' state.
func Default(home, state string) Config {
	var c Config
	dirs := strings.NewReplacer("~", home, "$XDG_STATE_HOME", state)
	for _, s := range settings {
		if s.Default == "" {
			continue
		}
		if err := s.parse(&c, dirs.Replace(s.Default)); err != nil {
			panic("config: the default of " + s.Key + " " + err.Error())
		}
	}
	return c
}

// build returns the settings with the given values, and the problems it found.
func build(defaults Config, given values) (*Config, []error) {
	c := defaults
	c.given = given
	var errs []error
	for _, s := range settings {
		if v, ok := given[s.Key]; ok {
			if err := s.parse(&c, v.text); err != nil {
				errs = append(errs, fmt.Errorf("%s: %s %w", v.where, s.Key, err))
			}
		}
	}
	for _, s := range settings {
		v := s.Format(&c)
		if other, ok := Find(s.Needs); ok && v != "" && v != "false" && other.Format(&c) == "" {
			errs = append(errs, fmt.Errorf("%s: %s needs %s", given[s.Key].where, s.Key, s.Needs))
		}
	}
	return &c, append(errs, checkAccessModes(&c)...)
}
