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
	defaults  Config
	file      File
	overrides values   // from flags and variables, which apply again at the next start
	protected []string // keys that cannot be changed while running

	cur atomic.Pointer[state]

	mu   sync.Mutex // held during a change, including its save
	subs []func(Change)
}

// state is one version of the settings. It is immutable.
type state struct {
	cfg     *Config
	given   values
	version uint64
}

// Change is a change of settings, as passed to subscribers.
type Change struct {
	// New are the settings after the change. Current does not return them yet.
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

// Subscribe registers apply to be called for every later change, one at a time, after the change
// was saved and before [Store.Current] returns it. apply must not change settings.
func (s *Store) Subscribe(apply func(Change)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.subs = append(s.subs, apply)
}

// SetPort sets the listenPort that is shown to the port that was chosen for 0, as Java does. It
// must be called before the store is used concurrently.
func (s *Store) SetPort(port int) {
	st := s.cur.Load()
	v := st.given["listenPort"]
	v.text = strconv.Itoa(port)
	st.given["listenPort"] = v
	st.cfg.ListenPort = port
}

// Update changes settings for request 318, whose body is Java properties. It changes all of them
// or none, and only settings that take effect at once.
//
// A protected key, one of this server alone that is read only at the start, or
// allowRemoteConfig=false is Denied, with the key in Field.
// A malformed text, with the code "malformed-properties", or an invalid value is
// Invalid. If the settings cannot be saved, the error is Unsaved. All other keys are ignored, with
// a warning.
func (s *Store) Update(text []byte, cause registry.Cause) (warnings []string, err error) {
	ps, err := parseProperties(utf8Text(text))
	if err != nil {
		return nil, &registry.Error{Kind: registry.Invalid, Code: "malformed-properties", Message: "the settings are not Java properties", Err: err}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(ps) > 0 && !s.Current().AllowRemoteConfig {
		return nil, &registry.Error{
			Kind: registry.Denied, Code: "remote-config-off",
			Message: "settings cannot be changed over the remoting port because allowRemoteConfig is false",
		}
	}
	edits := make(map[string]*string)
	var ignored []string
	for _, p := range ps {
		row, known := Find(p.key)
		switch {
		case slices.Contains(s.protected, p.key), known && s.refusesRemotely(row):
			return nil, denied(p.key)
		case !known, !row.Live, isInvalidInert(row, p.value):
			ignored = append(ignored, quote(p.key))
		default:
			edits[p.key] = &p.value // the last of repeated keys is used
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
		warnings = append(warnings, fmt.Sprintf("%s is also set by %s, which takes precedence at the next start", key, s.overrides[key].where))
	}
	return warnings, nil
}

// refusesRemotely reports whether request 318 fails if it has this setting. Release 0.1.0 ignored
// those that need a restart.
func (s *Store) refusesRemotely(row *Setting) bool {
	ignored := row.NextStart && (row.Deprecated || s.Current().Legacy.Forms)
	redirectsClients := row.Key == advertiseAddresses
	return redirectsClients || !row.Java && !row.Live && !ignored
}

// isInvalidInert reports whether text is an invalid value of a setting without effect, which is no
// reason to refuse request 318.
func isInvalidInert(row *Setting, text string) bool {
	if row.inertType == "" {
		return false
	}
	_, err := row.parseInert(text)
	return err != nil
}

// Patch changes settings by key, like a JSON merge patch: nil removes a setting from the file, so
// that its flag, variable or default applies again. It changes all of them or none. Limits and
// formats that are read only at the start are saved for the next one.
//
// If version is not 0 and not the current one, the error is Conflict with the code
// "precondition-failed". An unknown key or an invalid value is Invalid; a setting that cannot be
// changed while running is Denied with the code "config-key-protected". Both have the key in
// Field. Several problems are joined, one *registry.Error each. If the settings cannot be saved,
// the error is Unsaved. With dry, nothing is changed, and the result says what would change.
func (s *Store) Patch(edits map[string]*string, version uint64, dry bool, cause registry.Cause) (api.ConfigUpdate, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if version != 0 && version != s.Version() {
		return api.ConfigUpdate{}, &registry.Error{Kind: registry.Conflict, Code: "precondition-failed", Message: "the settings have changed since they were read"}
	}
	return s.apply(edits, dry, cause)
}

// mutable reports whether a setting can be changed while the server runs, with effect at once
// or at the next start.
func (s *Store) mutable(row *Setting) bool {
	return (row.Live || row.NextStart) && !slices.Contains(s.protected, row.Key)
}

func denied(key string) error {
	return &registry.Error{Kind: registry.Denied, Code: "config-key-protected", Field: key, Message: "{key} cannot be changed while running: set it in the file and restart", Args: []any{"key", quote(key)}}
}

func invalid(key, english string, args ...any) error {
	return &registry.Error{Kind: registry.Invalid, Code: "bad-config-value", Field: key, Message: english, Args: args}
}

// apply is Patch without the version. s.mu must be held.
func (s *Store) apply(edits map[string]*string, dry bool, cause registry.Cause) (res api.ConfigUpdate, err error) {
	res = api.ConfigUpdate{Applied: []string{}, Unchanged: []string{}, RestartRequired: []string{}, Overridden: []string{}}
	if len(edits) == 0 {
		return res, nil
	}
	old := s.cur.Load()
	next := &state{given: maps.Clone(old.given), version: old.version + 1}
	onDisk, _, err := s.file.Load() // it may have been edited since
	if err != nil {
		return res, unsaved(err)
	}
	before, err := fileText(onDisk)
	if err != nil {
		return res, unsaved(fmt.Errorf("%s: %w", old.cfg.ConfigStorePath, err))
	}
	text, keys := before, slices.Sorted(maps.Keys(edits))
	atStart := maps.Clone(old.given) // with the edits, as the next start finds them
	var errs []error
	for _, key := range keys {
		row, known := Find(key)
		if !known {
			errs = append(errs, invalid(key, "{key} is not a setting of this server{near}", "key", quote(key), "near", didYouMean(key)))
			continue
		}
		if !s.mutable(row) {
			return res, denied(key)
		}
		v := edits[key]
		if v != nil && row.optional() && strings.TrimSpace(*v) == "" {
			v = nil
		}
		if v != nil {
			canonical, err := row.canonical(*v)
			if err != nil {
				errs = append(errs, invalid(key, "{key} {why}", "key", key, "why", err))
				continue
			}
			v = &canonical
		}
		s.edit(atStart, key, v)
		if row.Live {
			s.edit(next.given, key, v)
		}
		if text, err = row.saveIn(text, v); err != nil {
			return res, unsaved(fmt.Errorf("%s: %w", old.cfg.ConfigStorePath, err))
		}
	}
	if len(errs) > 0 {
		return res, errors.Join(errs...)
	}
	next.cfg, _ = build(s.defaults, next.given)
	maps.Copy(atStart, s.overrides)
	restarted, _ := build(s.defaults, atStart)
	change := Change{New: next.cfg, Cause: cause}
	for _, key := range keys {
		row, _ := Find(key)
		c := registry.ConfigChange{Key: key, Before: row.Format(old.cfg), After: row.Format(next.cfg)}
		switch {
		case row.NextStart && row.Format(restarted) != c.Before:
			res.RestartRequired = append(res.RestartRequired, key)
		case c.Before == c.After:
			res.Unchanged = append(res.Unchanged, key)
		default:
			res.Applied = append(res.Applied, key)
			change.Keys = append(change.Keys, c)
		}
		if s.overrides[key].where != "" && edits[key] != nil {
			res.Overridden = append(res.Overridden, key)
		}
	}
	if dry || text == before && len(change.Keys) == 0 {
		return res, nil
	}
	if text != before {
		if strings.TrimSpace(before) == "" || strings.TrimSpace(text) == "" {
			text = fileHeader + text // for an empty file, its backup would be read
		}
		if err := s.file.Save(fileBytes(text, onDisk)); err != nil {
			return res, unsaved(err)
		}
	}
	if len(change.Keys) > 0 {
		for _, apply := range s.subs {
			apply(change)
		}
	}
	s.cur.Store(next)
	return res, nil
}

// edit sets a value. For nil, the setting's flag, variable or default applies again.
func (s *Store) edit(given values, key string, text *string) {
	switch override, overridden := s.overrides[key]; {
	case text != nil:
		given[key] = runtimeValue(*text)
	case overridden:
		given[key] = override
	default:
		delete(given, key)
	}
}

// saveIn returns a properties file with this value of the setting, or without the setting for nil.
func (s *Setting) saveIn(file string, text *string) (string, error) {
	file, err := setProperty(file, s.Key, text)
	if err != nil || s.Also == "" {
		return file, err
	}
	return setProperty(file, s.Also, nil)
}

// fileHeader is the first line of a new file.
const fileHeader = "# Settings changed while the server ran. Others can be added and apply after a restart.\n"

func unsaved(err error) error {
	return &registry.Error{Kind: registry.Unsaved, Message: "the settings could not be saved, nothing was changed", Err: err}
}

// Text returns the response to request 319: sorted lines of key=value, without escapes and
// secrets. It has the settings of the Java NameServer, and others that are set in the file or were
// changed while running.
func (s *Store) Text() []byte {
	st := s.cur.Load()
	all := make(map[string]string)
	for _, row := range settings {
		if o := st.given[row.Key].origin; row.Java || o == FromFile || o == FromRuntime {
			all[row.Key] = row.display(st.cfg)
		}
	}
	for key, v := range st.given {
		if isJava(key) && !secrets[key] {
			all[key] = asJava(key, v.text)
		}
	}
	maps.DeleteFunc(all, func(key, text string) bool { return isJava(key) && text == "" })
	var out []byte
	for _, key := range slices.Sorted(maps.Keys(all)) {
		out = fmt.Appendf(out, "%s=%s\n", key, all[key])
	}
	return out
}

// Items returns all settings in the order of [Settings], followed by the other settings of the
// Java NameServer that the file has. The value of a secret is "***".
func (s *Store) Items() []api.ConfigItem {
	st := s.cur.Load()
	items := make([]api.ConfigItem, len(settings))
	for i, row := range settings {
		items[i] = api.ConfigItem{
			Key: row.Key, Value: row.display(st.cfg), Default: row.Format(&s.defaults), Source: cmp.Or(st.given[row.Key].origin, FromDefault),
			Type: row.Type(), Range: row.whileRunning().Range(), Mutable: s.mutable(row), Doc: row.Doc,
			RestartRequired: row.NextStart && s.mutable(row), Deprecated: row.Deprecated,
		}
		if st.cfg.Legacy.Forms {
			row.toLegacyForm(&items[i])
		}
	}
	for _, key := range slices.Sorted(maps.Keys(st.given)) {
		if _, listed := Find(key); listed {
			continue
		}
		item := api.ConfigItem{Key: key, Value: asJava(key, st.given[key].text), Source: FromFile, Type: "string", Doc: inertDoc, Deprecated: true}
		if secrets[key] {
			item.Value, item.Secret = "***", true
		}
		items = append(items, item)
	}
	return items
}

// Where returns the variable, flag or line of the file that sets a setting, "" for a default.
func (s *Store) Where(key string) string { return s.cur.Load().given[key].where }
