package config

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"fingerpost/api"
	"fingerpost/registry"
)

// Store holds the current settings and changes them. Its methods may be called concurrently.
type Store struct {
	defaults      Config
	file          File
	overrides     values   // from flags and environment variables; they win over the file at every start
	protectedKeys []string // keys that cannot be changed at runtime

	cur atomic.Pointer[snapshot]

	mu          sync.Mutex // held during a change, including its save
	subscribers []func(Change)
}

// snapshot is one version of the settings. It is immutable.
type snapshot struct {
	cfg      *Config
	explicit values // the values that were set explicitly, as opposed to defaults
	version  uint64
}

// Change is a change of settings, as passed to subscribers.
type Change struct {
	// New holds the settings after the change. While subscribers run, [Store.Current] still returns the old settings.
	New *Config
	// Keys are the changed settings, sorted by key.
	Keys []registry.ConfigChange
	// Cause is who requested the change.
	Cause registry.Cause
}

// Current returns the current settings, which are immutable.
func (s *Store) Current() *Config { return s.cur.Load().cfg }

// Version returns the version of the settings, for conditional changes. It is 1 at the start, and
// each change increases it.
func (s *Store) Version() uint64 { return s.cur.Load().version }

// Subscribe registers apply to be called for every later change. Calls never overlap. Each call happens after the
// change is saved and before [Store.Current] returns the new settings. apply must not change settings.
func (s *Store) Subscribe(apply func(Change)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.subscribers = append(s.subscribers, apply)
}

// SetPort records the port that the operating system chose for listenPort=0, so that the real port is reported, as in
// Java. It must be called before the store is used concurrently.
func (s *Store) SetPort(port int) {
	st := s.cur.Load()
	v := st.explicit["listenPort"]
	v.text = strconv.Itoa(port)
	st.explicit["listenPort"] = v
	st.cfg.ListenPort = port
}

// Update handles UPDATE_NAMESRV_CONFIG, whose body is Java properties. The update is atomic, and changes only settings
// that take effect at once.
//
// The error is a [registry.Error] of one of these kinds:
//   - Denied, if allowRemoteConfig is false.
//   - Denied with the key in Field, for a protected key, for advertise.addresses, and for a
//     Fingerpost-only setting that needs a restart.
//   - Invalid, for an invalid value or for malformed text (code "malformed-properties").
//   - Unsaved, if the file cannot be saved.
//
// Other keys that cannot be applied are ignored with a warning.
func (s *Store) Update(text []byte, cause registry.Cause) (warnings []string, err error) {
	props, err := parseProperties(decodeUTF8OrLatin1(text))
	if err != nil {
		return nil, &registry.Error{Kind: registry.Invalid, Code: "malformed-properties", Message: "the settings are not Java properties", Err: err}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(props) > 0 && !s.Current().AllowRemoteConfig {
		return nil, &registry.Error{
			Kind: registry.Denied, Code: "remote-config-off",
			Message: "settings cannot be changed over the remoting port because allowRemoteConfig is false",
		}
	}
	edits := make(map[string]*string)
	var ignored []string
	for _, p := range props {
		setting, isSetting := Find(p.key)
		switch {
		case slices.Contains(s.protectedKeys, p.key), isSetting && s.deniesRemoteUpdate(setting):
			return nil, deniedError(p.key)
		case !isSetting, !setting.Live, isInvalidNoOpValue(setting, p.value):
			ignored = append(ignored, quote(p.key))
		default:
			edits[p.key] = &p.value // if a key is repeated, its last value wins
		}
	}
	res, err := s.apply(edits, false, cause)
	if err != nil {
		return nil, err
	}
	if n := len(ignored); n > 0 {
		warnings = append(warnings, fmt.Sprintf("%d settings that have no effect, or none before a restart, were ignored: %s",
			n, strings.Join(ignored[:min(n, 20)], ", ")))
	}
	for _, key := range res.Overridden {
		warnings = append(warnings, fmt.Sprintf("%s is also set by %s, which takes precedence at the next start",
			key, s.overrides[key].location))
	}
	return warnings, nil
}

// deniesRemoteUpdate reports whether UPDATE_NAMESRV_CONFIG must fail if it contains the setting.
func (s *Store) deniesRemoteUpdate(setting *Setting) bool {
	// Release 0.1.0 ignored NextStart settings, which need a restart. For compatibility, they are
	// still ignored if they are deprecated or if legacy.forms is on.
	ignored := setting.NextStart && (setting.Deprecated || s.Current().Legacy.Forms)
	redirectsClients := setting.Key == advertiseAddressesKey
	return redirectsClients || !setting.Java && !setting.Live && !ignored
}

// isInvalidNoOpValue reports whether the setting is a no-op and text is an invalid value for it. A
// no-op setting has an effect only in the Java NameServer, so Update need not fail.
func isInvalidNoOpValue(setting *Setting, text string) bool {
	if setting.noOpType == "" {
		return false
	}
	_, err := setting.parseNoOpValue(text)
	return err != nil
}

// Patch changes settings atomically, like a JSON merge patch. A nil value removes a setting from
// the file, so that its flag, environment variable or default applies again. [Setting.NextStart]
// settings are saved, but take effect only after a restart. With dryRun, nothing is changed, and
// the result says what would change.
//
// The error is a [registry.Error] of one of these kinds:
//   - Conflict (code "precondition-failed"), if version is neither 0 nor the current version.
//   - Invalid, for an unknown key or an invalid value. Several such errors are joined.
//   - Denied (code "config-key-protected"), for a setting that cannot be changed while running.
//   - Unsaved, if the settings cannot be saved.
//
// Invalid and Denied errors have the key in Field.
func (s *Store) Patch(edits map[string]*string, version uint64, dryRun bool, cause registry.Cause) (api.ConfigUpdate, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if version != 0 && version != s.Version() {
		return api.ConfigUpdate{}, &registry.Error{Kind: registry.Conflict, Code: "precondition-failed", Message: "the settings have changed since they were read"}
	}
	return s.apply(edits, dryRun, cause)
}

// isMutable reports whether a setting can be changed while the server runs, with effect at once
// or at the next start.
func (s *Store) isMutable(setting *Setting) bool {
	return (setting.Live || setting.NextStart) && !slices.Contains(s.protectedKeys, setting.Key)
}

func deniedError(key string) error {
	return &registry.Error{Kind: registry.Denied, Code: "config-key-protected", Field: key, Message: "{key} cannot be changed while running: set it in the file and restart", Args: []any{"key", quote(key)}}
}

func invalidSettingError(key, english string, args ...any) error {
	return &registry.Error{Kind: registry.Invalid, Code: "bad-config-value", Field: key, Message: english, Args: args}
}

// applyEdits is Patch without the version check. s.mu must be held.
func (s *Store) apply(edits map[string]*string, dryRun bool, cause registry.Cause) (res api.ConfigUpdate, err error) {
	res = api.ConfigUpdate{Applied: []string{}, Unchanged: []string{}, RestartRequired: []string{}, Overridden: []string{}}
	if len(edits) == 0 {
		return res, nil
	}
	old := s.cur.Load()
	next := &snapshot{explicit: maps.Clone(old.explicit), version: old.version + 1}
	onDisk, _, err := s.file.Load() // the file may have been edited by hand since startup
	if err != nil {
		return res, unsavedError(err)
	}
	oldText, err := decodeFile(onDisk)
	if err != nil {
		return res, unsavedError(fmt.Errorf("%s: %w", old.cfg.ConfigStorePath, err))
	}
	text, keys := oldText, slices.Sorted(maps.Keys(edits))
	nextStartValues := maps.Clone(old.explicit)
	var errs []error
	for _, key := range keys {
		setting, isSetting := Find(key)
		if !isSetting {
			errs = append(errs, invalidSettingError(key, "{key} is not a setting of this server{near}", "key", quote(key), "near", didYouMean(key)))
			continue
		}
		if !s.isMutable(setting) {
			return res, deniedError(key)
		}
		v := edits[key]
		if v != nil && setting.isOptionalNumber() && strings.TrimSpace(*v) == "" {
			v = nil
		}
		if v != nil {
			canonical, err := setting.canonicalize(*v)
			if err != nil {
				errs = append(errs, invalidSettingError(key, "{key} {why}", "key", key, "why", err))
				continue
			}
			v = &canonical
		}
		s.setOrReset(nextStartValues, key, v)
		if setting.Live {
			s.setOrReset(next.explicit, key, v)
		}
		if text, err = setting.setInProperties(text, v); err != nil {
			return res, unsavedError(fmt.Errorf("%s: %w", old.cfg.ConfigStorePath, err))
		}
	}
	if len(errs) > 0 {
		return res, errors.Join(errs...)
	}
	next.cfg, _ = buildConfig(s.defaults, next.explicit)
	maps.Copy(nextStartValues, s.overrides)
	cfgAfterRestart, _ := buildConfig(s.defaults, nextStartValues)
	change := Change{New: next.cfg, Cause: cause}
	for _, key := range keys {
		setting, _ := Find(key)
		c := registry.ConfigChange{Key: key, Before: setting.Format(old.cfg), After: setting.Format(next.cfg)}
		switch {
		case setting.NextStart && setting.Format(cfgAfterRestart) != c.Before:
			res.RestartRequired = append(res.RestartRequired, key)
		case c.Before == c.After:
			res.Unchanged = append(res.Unchanged, key)
		default:
			res.Applied = append(res.Applied, key)
			change.Keys = append(change.Keys, c)
		}
		if s.overrides[key].location != "" && edits[key] != nil {
			res.Overridden = append(res.Overridden, key)
		}
	}
	if dryRun || text == oldText && len(change.Keys) == 0 {
		return res, nil
	}
	if text != oldText {
		if strings.TrimSpace(oldText) == "" || strings.TrimSpace(text) == "" {
			text = fileHeader + text // never save an empty file: Load would fall back to the backup
		}
		if err := s.file.Save(encodeFile(text, onDisk)); err != nil {
			return res, unsavedError(err)
		}
	}
	if len(change.Keys) > 0 {
		for _, apply := range s.subscribers {
			apply(change)
		}
	}
	s.cur.Store(next)
	return res, nil
}

// setOrReset sets the value of key in explicit. If text is nil, the flag, environment variable or default applies again.
func (s *Store) setOrReset(explicit values, key string, text *string) {
	switch override, overridden := s.overrides[key]; {
	case text != nil:
		explicit[key] = runtimeValue(*text)
	case overridden:
		explicit[key] = override
	default:
		delete(explicit, key)
	}
}

// setInProperties returns the content of a properties file with the setting set to text, or removed if text is nil.
func (s *Setting) setInProperties(content string, text *string) (string, error) {
	content, err := setProperty(content, s.Key, text)
	if err != nil || s.Also == "" {
		return content, err
	}
	return setProperty(content, s.Also, nil) // remove any line that uses the setting's alias
}

// fileHeader is the first line of a new file.
const fileHeader = "# Settings changed while the server ran. Others can be added and apply after a restart.\n"

func unsavedError(err error) error {
	return &registry.Error{Kind: registry.Unsaved, Message: "the settings could not be saved, nothing was changed", Err: err}
}

// Text returns the response body of GET_NAMESRV_CONFIG: sorted, unescaped lines of key=value, without secrets. It
// contains the Java NameServer's settings, and any other setting that is set in the file or was changed at runtime.
func (s *Store) Text() []byte {
	st := s.cur.Load()
	all := make(map[string]string)
	for _, setting := range settings {
		if origin := st.explicit[setting.Key].origin; setting.Java || origin == FromFile || origin == FromRuntime {
			all[setting.Key] = setting.displayValue(st.cfg)
		}
	}
	for key, v := range st.explicit {
		if isJavaOnly(key) && !secretKeys[key] {
			all[key] = formatAsJava(key, v.text)
		}
	}
	maps.DeleteFunc(all, func(key, text string) bool { return isJavaOnly(key) && text == "" })
	var out []byte
	for _, key := range slices.Sorted(maps.Keys(all)) {
		out = fmt.Appendf(out, "%s=%s\n", key, all[key])
	}
	return out
}

// Items lists all settings for the REST API, in the order of [Settings]. At the end come any
// further Java NameServer settings found in the file. The value of a secret is "***".
func (s *Store) Items() []api.ConfigItem {
	st := s.cur.Load()
	items := make([]api.ConfigItem, len(settings))
	for i, setting := range settings {
		items[i] = api.ConfigItem{
			Key: setting.Key, Value: setting.displayValue(st.cfg), Default: setting.Format(&s.defaults),
			Source: cmp.Or(st.explicit[setting.Key].origin, FromDefault),
			Type:   setting.Type(), Range: setting.withRuntimeBounds().Range(), Mutable: s.isMutable(setting), Doc: setting.Doc,
			RestartRequired: setting.NextStart && s.isMutable(setting), Deprecated: setting.Deprecated,
		}
		if st.cfg.Legacy.Forms {
			setting.applyV010Format(&items[i])
		}
	}
	for _, key := range slices.Sorted(maps.Keys(st.explicit)) {
		if _, listed := Find(key); listed {
			continue
		}
		item := api.ConfigItem{
			Key: key, Value: formatAsJava(key, st.explicit[key].text), Source: FromFile,
			Type: "string", Doc: noOpDoc, Deprecated: true,
		}
		if secretKeys[key] {
			item.Value, item.Secret = "***", true
		}
		items = append(items, item)
	}
	return items
}

// Where returns the source of a setting's value: an environment variable, a flag or a line of the file. It returns ""
// for a default.
func (s *Store) Where(key string) string { return s.cur.Load().explicit[key].location }
