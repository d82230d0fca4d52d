package config

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"fingerpost/internal/diskwait"
	"fingerpost/internal/text/redact"
)

// File is the properties file in which the settings are stored.
type File interface {
	// Load returns the content, or nil if the file does not exist. note is a warning about a problem
	// that Load recovered from, for example by using the backup of a corrupt file.
	Load() (data []byte, note string, err error)
	// Save replaces the content. After a nil error the content is on the disk; after any other
	// error the old content is unchanged.
	Save(data []byte) error
}

// peeker is a [File] that can be read without any effect, as a dry run requires.
type peeker interface {
	Peek() (data []byte, note string, err error)
}

// Source tells [Load] where to read settings from.
type Source struct {
	// Path is the properties file named on the command line (-c), which must exist. If Path is empty,
	// FINGERPOST_CONFIG_FILE names the file. If that is unset too, the file at configStorePath is
	// read if it exists.
	Path string
	// Env holds the environment variables. An empty variable counts as unset, because container tools often define
	// empty variables. But an empty certificate variable rules out a self-signed certificate with enforced TLS.
	Env map[string]string
	// Flags are values given on the command line, by key.
	Flags map[string]string
	// Home and State are the user's home directory and XDG state directory, or "" if unknown. They
	// replace "~" and "$XDG_STATE_HOME" in default paths.
	Home, State string
	// Open returns the file at a path. The check function returns an error for corrupt content, so
	// [File.Load] can use it to validate what it has read. Open is required.
	Open func(path string, check func([]byte) error) File
}

// PathEnv is the environment variable that names the properties file if no flag does.
const PathEnv = EnvPrefix + "CONFIG_FILE"

// nonSettingEnvPattern matches environment variables, given as NAME=VALUE, that begin with
// [EnvPrefix] but are not settings. These are the CLI's own variables, and those that Kubernetes
// sets for Services.
var nonSettingEnvPattern = regexp.MustCompile(`_(SERVER=|REMOTING=|TOKEN=|TOKEN_FILE=|SERVICE_|PORT=\w+:/|PORT_\d)`)

// The From constants say where a setting's value came from.
const (
	FromDefault = "default"
	FromFile    = "file"
	FromEnv     = "env"
	FromFlag    = "flag"
	FromRuntime = "runtime" // a change while running
)

// rawValue is the unparsed value of a setting. origin is one of the From constants. location is
// where the value was set, such as "--listen-port" or "x.properties line 3", for error messages.
type rawValue struct {
	text, origin, location string
}

// runtimeValue wraps text as a value that was set while the server is running.
func runtimeValue(text string) rawValue {
	return rawValue{text: text, origin: FromRuntime, location: "a change while running"}
}

// rawValues holds explicitly set values by setting key.
type rawValues map[string]rawValue

// Load reads all settings. It returns the warnings instead of logging them, because the logger does not exist yet.
// Warnings have no final full stop. The error lists the problems, one per line.
func Load(src Source) (s *Store, warnings []string, err error) {
	l := loader{explicit: make(rawValues), overrides: make(rawValues)}
	l.loadEnv(src.Env)
	for _, key := range slices.Sorted(maps.Keys(src.Flags)) {
		l.addValue(l.overrides, key, rawValue{src.Flags[key], FromFlag, "--" + flagName(key)})
	}
	if src.Path != "" {
		l.overrides["configStorePath"] = rawValue{src.Path, FromFlag, "-c"}
	}
	if err := checkJoinedOptions(l.overrides, src.Env); err != nil {
		return nil, nil, err // further messages could show the password
	}

	defaults, err := defaultsIn(src.Home, src.State)
	if err != nil {
		return nil, nil, fmt.Errorf("%w: check HOME and XDG_STATE_HOME", err)
	}
	path := cmp.Or(l.overrides["configStorePath"].text, defaults.ConfigStorePath)
	s = &Store{
		defaults:  defaults,
		file:      src.Open(path, checkIntegrity),
		overrides: l.overrides,
		mu:        diskwait.NewMutex(),
	}
	l.loadFile(s.file, path)
	maps.Copy(l.explicit, l.overrides)

	l.reportUnknownEnv(src.Env)
	javaOptions := l.loadJavaOptions(src.Env)
	l.checkTLSNotWeakened()
	l.warnOfIneffectiveSettings()
	l.warnOfLikelyMistakes()
	for _, setting := range settings {
		if _, ok := l.explicit[setting.Key]; !ok && src.Home == "" && strings.ContainsAny(setting.Default, "~$") {
			l.addError("%s has no default because the user's home directory is not known: set it, or HOME", setting.Key)
		}
	}

	cfg, errs := buildConfig(defaults, l.explicit)
	l.checkTLS(cfg)
	l.checkSelfSigning(cfg, javaOptions, src.Env)
	if l.errs = append(l.errs, errs...); len(l.errs) > 0 {
		return nil, l.warnings, redact.Error(errors.Join(l.errs...))
	}

	s.protectedKeys = append([]string{"configBlackList", "configStorePath", "kvConfigPath", "rocketmqHome"},
		cfg.ConfigBlackList...)
	s.current.Store(&snapshot{cfg: cfg, explicitValues: l.explicit, version: 1})
	return s, l.warnings, nil
}

// loader collects the values that Load finds.
type loader struct {
	// explicit holds the values from all sources. overrides holds only those from flags and
	// environment variables, which take precedence over the file.
	explicit, overrides rawValues
	tlsValues           []tlsValue // from all sources, including overridden values
	warnings            []string
	errs                []error
}

func (l *loader) addError(format string, a ...any) { l.errs = append(l.errs, fmt.Errorf(format, a...)) }

func (l *loader) warn(format string, a ...any) {
	l.warnings = append(l.warnings, redact.Message(fmt.Sprintf(format, a...)))
}

// addValue stores v in dst, or records an error if the key is unknown. If the setting is an
// optional number, an empty value unsets it.
func (l *loader) addValue(dst rawValues, key string, v rawValue) {
	l.recordTLSValue(key, v)
	setting, isSetting := Find(key)
	switch {
	case isSetting && setting.isOptionalNumber() && strings.TrimSpace(v.text) == "":
		delete(dst, key)
	case isSetting, isJavaOnly(key) && v.origin == FromFile:
		dst[key] = v
	default:
		l.addError("%s: unknown setting %s%s", v.location, quote(key), didYouMean(key))
	}
}

// loadEnv adds the values of environment variables.
func (l *loader) loadEnv(env map[string]string) {
	for _, s := range settings {
		for _, name := range []string{s.AlsoEnv, s.Env()} {
			// Most settings have no AlsoEnv, and "" is the name that Windows' variable =C: gets when it is cut at "=".
			if text := env[name]; name != "" && text != "" {
				l.addValue(l.overrides, s.Key, rawValue{text, FromEnv, name})
			}
		}
	}
	if home := env["ROCKETMQ_HOME"]; home != "" {
		// Unlike the variables above, this one does not override the file. Java does the same.
		l.explicit["rocketmqHome"] = rawValue{home, FromEnv, "ROCKETMQ_HOME"}
	}
}

// reportUnknownEnv reports environment variables that begin with [EnvPrefix] but match no setting.
func (l *loader) reportUnknownEnv(env map[string]string) {
	for _, name := range slices.Sorted(maps.Keys(env)) {
		key, hasPrefix := strings.CutPrefix(name, EnvPrefix)
		usesThisVariable := func(s *Setting) bool { return s.Env() == name || s.AlsoEnv == name }
		if !hasPrefix || env[name] == "" || slices.ContainsFunc(settings, usesThisVariable) {
			continue
		}

		if intendedKey := misspeltSecuritySetting(name); intendedKey != "" && l.overrides[intendedKey].location == "" {
			l.addError("unknown environment variable %s resembles the security setting %s: correct or remove it",
				name, envName(intendedKey))
			continue
		}
		if nonSettingEnvPattern.MatchString(name + "=" + env[name]) {
			continue
		}

		hint := ""
		if nearestKey, ok := Nearest(key); ok {
			hint = "; did you mean " + envName(nearestKey) + "?"
		}
		l.warn("unknown environment variable %s%s", name, hint) // only a warning: another program may own the variable
	}
}

// warnOfIneffectiveSettings warns of settings that the operator has set and probably relies on, but
// that have no effect.
func (l *loader) warnOfIneffectiveSettings() {
	for _, key := range slices.Sorted(maps.Keys(l.explicit)) {
		v := l.explicit[key]
		if text := formatAsJava(key, v.text); unsupportedSettingWarnings[key] != "" &&
			text != "" &&
			text != javaOnlyDefaults[key] {
			l.warn("%s: %s is set, but %s", v.location, key, unsupportedSettingWarnings[key])
		}
		if setting, ok := Find(key); ok && setting.isComputed {
			l.warn("%s: %s has no effect because the server sizes this itself; it can be removed", v.location, key)
		}
	}
}

// maxProblems ends the check of a wrong file, such as a log, in which every line is an unknown setting.
const maxProblems = 100

// loadFile adds the values of the properties file.
func (l *loader) loadFile(f File, path string) {
	pathSetBy := l.overrides["configStorePath"].location
	data, warning, err := f.Load()
	if warning != "" {
		l.warn("%s", warning)
	}
	switch {
	case err != nil:
		l.errs = append(l.errs, err)
		return
	case data == nil && (pathSetBy == "-c" || pathSetBy == PathEnv):
		l.addError("%s: the file %s does not exist", pathSetBy, path)
		return
	}

	props := l.parseFile(path, data)
	l.warnIfJavaReadsDifferently(path, data, props, mainFileParser)
	for _, p := range props {
		key := resolveAlias(p.key)
		location := fmt.Sprintf("%s line %d", path, p.line)
		if len(l.errs) >= maxProblems {
			l.addError("%s: stopped after %d problems: check that this is a file with settings", location, maxProblems)
			return
		}
		if key == "configStorePath" {
			continue // ignored, so that runtime changes are always saved in the file that was read
		}

		v := rawValue{text: p.value, origin: FromFile, location: location}
		l.warnOfRepeatedList(key, v)
		l.addValue(l.explicit, key, v)
	}
}

// warnOfRepeatedList warns if the file sets a list setting twice. The later line replaces the
// earlier one, but the author may have meant to extend the list.
func (l *loader) warnOfRepeatedList(key string, v rawValue) {
	setting, isSetting := Find(key)
	isList := isSetting && (setting.Type() == typeList || key == advertiseAddressesKey)
	if earlier := l.explicit[key]; isList && earlier.text != "" && earlier.text != v.text {
		l.warn("%s: %s replaces the value from %s: to use both, join them with a comma",
			v.location, key, earlier.location)
	}
}

// emptyTemplateValues are what Helm and other template engines write for an unset or empty block of settings. They count
// only as whole lines: as the value of a key, they may stand where a certificate or an allow list was meant.
var emptyTemplateValues = []string{"null", "~", "{}", "[]", `""`, "''", "map[]", "<nil>", "<no value>", "None"}

// parseFile returns the properties in data, and records any encoding or syntax problems.
func (l *loader) parseFile(path string, data []byte) []property {
	text, errEncoding := decodeFile(data)
	props, errSyntax := parseProperties(text)
	if err := cmp.Or(errEncoding, errSyntax); err != nil {
		l.addError("%s: %w", path, err)
	}

	if err := checkContinuedLines(text, props); err != nil {
		l.addError("%s: %w", path, err)
		return nil // further messages could show the password
	}
	props = slices.DeleteFunc(props, func(p property) bool {
		return slices.Contains(emptyTemplateValues, strings.TrimSpace(text[p.start:p.end]))
	})

	isLatin1File := isLatin1(data)
	for _, p := range props {
		l.warnOfLostBackslashes(path, p, text[p.start:p.end])
		if isLatin1File && looksLikeGBK(p.value) {
			l.warn("%s line %d: the value of %s looks like GBK, but is read as ISO-8859-1, as in Java: "+
				"convert the file with an editor, or iconv -f GBK -t UTF-8", path, p.line, p.key)
		}
	}
	return props
}

// resolveAlias resolves a RocketMQ alias ([Setting.Also]) to the setting's key. Any other key is returned unchanged.
func resolveAlias(key string) string {
	for _, s := range settings {
		if s.Also != "" && s.Also == key {
			return s.Key
		}
	}
	return key
}

// Default returns the default settings. In default paths, home replaces "~" and stateDir replaces
// "$XDG_STATE_HOME".
func Default(home, stateDir string) Config {
	c, err := defaultsIn(home, stateDir)
	if err != nil {
		panic("config: " + err.Error())
	}
	return c
}

// defaultsIn is like [Default], but fails if a directory makes a default path invalid.
func defaultsIn(home, stateDir string) (Config, error) {
	var c Config
	dirReplacer := strings.NewReplacer("~", home, "$XDG_STATE_HOME", stateDir)
	for _, s := range settings {
		if s.Default == "" {
			continue
		}

		text := dirReplacer.Replace(s.Default)
		if pathKeyPattern.MatchString(s.Key) {
			text = filepath.FromSlash(text)
		}
		if err := s.parse(&c, text); err != nil {
			return c, fmt.Errorf("the default of %s %w", s.Key, err)
		}
	}
	return c, nil
}

// brokerTimeoutKey is a key that the Java NameServer ignores, although tuning guides name it.
const brokerTimeoutKey = "brokerChannelExpiredTime"

// invalidValueAdvice is appended to the error for an invalid value, by key.
var invalidValueAdvice = map[string]string{
	brokerTimeoutKey: ": it is in milliseconds, and healthy brokers may register only once a minute; " +
		"to avoid a failed broker sooner, set brokerProbe.timeout",
}

// buildConfig applies the explicit values to the defaults, and returns the result with all validation errors.
func buildConfig(defaults Config, explicit rawValues) (*Config, []error) {
	c := defaults
	c.explicitValues = explicit
	var errs []error

	for _, s := range settings {
		if v, ok := explicit[s.Key]; ok {
			if err := s.parse(&c, v.text); err != nil {
				errs = append(errs, fmt.Errorf("%s: %s %w%s", v.location, s.Key, err, invalidValueAdvice[s.Key]))
			}
		}
	}

	for _, s := range settings {
		v := s.Format(&c)
		if dependency, ok := Find(s.Needs); ok &&
			v != "" &&
			v != "false" &&
			dependency.Format(&c) == "" {
			errs = append(errs, fmt.Errorf("%s: %s needs %s", explicit[s.Key].location, s.Key, s.Needs))
		}
	}

	return &c, append(errs, checkAccessModes(&c)...)
}
