package config

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"fingerpost/api"
	"fingerpost/internal/diskwait"
	"fingerpost/registry"
)

// Store holds the current settings and changes them. Its methods may be called concurrently.
type Store struct {
	defaults      Config
	file          File
	overrides     rawValues // from flags and environment variables; they win over the file at every start
	protectedKeys []string  // keys that cannot be changed at runtime

	current atomic.Pointer[snapshot]

	mu          *diskwait.Mutex // held during a change, including its save
	subscribers []func(Change)
}

// snapshot is one version of the settings. It is immutable.
type snapshot struct {
	cfg            *Config
	explicitValues rawValues // the values that were set explicitly, as opposed to defaults
	version        uint64
}

// Change is a change of settings, as passed to subscribers.
type Change struct {
	// New holds the settings after the change. While subscribers run, [Store.Current] still returns the old settings.
	New *Config
	// Keys has the key, old value and new value of each changed setting, sorted by key.
	Keys []registry.ConfigChange
	// Cause is who requested the change.
	Cause registry.Cause
}

// Current returns the current settings, which are immutable.
func (s *Store) Current() *Config { return s.current.Load().cfg }

// Version returns the version of the settings, for conditional changes. It is 1 at the start, and
// each change increases it.
func (s *Store) Version() uint64 { return s.current.Load().version }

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
	snap := s.current.Load()
	v := snap.explicitValues["listenPort"]
	v.text = strconv.Itoa(port)
	snap.explicitValues["listenPort"] = v
	snap.cfg.ListenPort = port
}

// Update handles UPDATE_NAMESRV_CONFIG, whose body is Java properties. The update is atomic, and changes only settings
// that take effect at once.
//
// The error is a [registry.Error] of one of these kinds:
//   - Denied, if allowRemoteConfig is false.
//   - Denied, if a key is protected (see configBlackList), is advertise.addresses, or is a
//     Fingerpost-only setting that needs a restart. Error.Field names the key.
//   - Invalid, for an invalid value or for malformed text (code "malformed-properties").
//   - Unsaved, if the file cannot be saved.
//
// Unknown keys, brokerChannelExpiredTime, and Java NameServer settings that need a restart are ignored with a
// warning. So is an invalid value for a setting that has an effect only in Java.
func (s *Store) Update(text []byte, cause registry.Cause) (warnings []string, err error) {
	props, err := parseProperties(decodeUTF8OrLatin1(text))
	if err != nil {
		return nil, &registry.Error{
			Kind:    registry.Invalid,
			Code:    "malformed-properties",
			Message: "the settings are not Java properties",
			Err:     err,
		}
	}

	if err := s.mu.LockUnlessStuck(); err != nil {
		return nil, unsavedError(err)
	}
	defer s.mu.Unlock()

	if len(props) > 0 && !s.Current().AllowRemoteConfig {
		return nil, &registry.Error{
			Kind:    registry.Denied,
			Code:    "remote-config-off",
			Message: "settings cannot be changed over the remoting port because allowRemoteConfig is false",
		}
	}

	edits := make(map[string]*string)
	var ignored []string
	for _, p := range props {
		setting, isSetting := Find(p.key)
		switch {
		case slices.Contains(s.protectedKeys, p.key), isSetting && s.deniesRemoteUpdate(setting):
			return nil, protectedKeyError(p.key)
		case !isSetting, !setting.Live, isInvalidJavaOnlyValue(setting, p.value):
			ignored = append(ignored, quote(p.key))
		default:
			edits[p.key] = &p.value // if a key is repeated, its last value wins
		}
	}

	res, err := s.applyEdits(edits, false, cause)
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
	switch {
	case setting.Key == advertiseAddressesKey:
		return true // it could redirect clients
	case setting.Java, setting.Live, setting.Key == brokerTimeoutKey:
		return false
	}
	// This Fingerpost-only setting cannot change while the server runs. Release 0.1.0 ignored some
	// such settings instead of failing.
	wasIgnored := setting.NextStart
	keepsOldBehavior := setting.Deprecated || s.Current().Legacy.Forms
	return !wasIgnored || !keepsOldBehavior
}

// isInvalidJavaOnlyValue reports whether text is an invalid value for a setting that has an effect
// only in the Java NameServer. Such a value is harmless here, so Update does not fail.
func isInvalidJavaOnlyValue(setting *Setting, text string) bool {
	if setting.javaOnlyType == "" {
		return false
	}
	_, err := setting.parseJavaOnlyValue(text)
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
func (s *Store) Patch(
	edits map[string]*string, version uint64, dryRun bool, cause registry.Cause,
) (api.ConfigUpdate, error) {
	if err := s.mu.LockUnlessStuck(); err != nil {
		return api.ConfigUpdate{}, unsavedError(err)
	}
	defer s.mu.Unlock()

	if version != 0 && version != s.Version() {
		return api.ConfigUpdate{}, &registry.Error{
			Kind:    registry.Conflict,
			Code:    "precondition-failed",
			Message: "the settings have changed since they were read",
		}
	}
	return s.applyEdits(edits, dryRun, cause)
}

// isMutable reports whether a setting can be changed while the server runs, with effect at once
// or at the next start.
func (s *Store) isMutable(setting *Setting) bool {
	return (setting.Live || setting.NextStart) && !slices.Contains(s.protectedKeys, setting.Key)
}

func protectedKeyError(key string) error {
	return &registry.Error{
		Kind:    registry.Denied,
		Code:    "config-key-protected",
		Field:   key,
		Message: "{key} cannot be changed while running: set it in the file and restart",
		Args:    []any{"key", quote(key)},
	}
}

// invalidSettingError returns the error for an invalid value of key. english is the untranslated
// message template, and args are the names and values of its {placeholders}.
func invalidSettingError(key, english string, args ...any) error {
	return &registry.Error{
		Kind:    registry.Invalid,
		Code:    "bad-config-value",
		Field:   key,
		Message: english,
		Args:    args,
	}
}

// applyEdits is Patch without the version check. s.mu must be held.
func (s *Store) applyEdits(
	edits map[string]*string, dryRun bool, cause registry.Cause,
) (res api.ConfigUpdate, err error) {
	res = api.ConfigUpdate{
		Applied:         []string{},
		Unchanged:       []string{},
		RestartRequired: []string{},
		Overridden:      []string{},
	}
	if len(edits) == 0 {
		return res, nil
	}

	old := s.current.Load()
	next := &snapshot{explicitValues: maps.Clone(old.explicitValues), version: old.version + 1}

	load := s.file.Load
	if file, canPeek := s.file.(peeker); canPeek && dryRun {
		load = file.Peek
	}
	onDisk, _, err := load() // the file may have been edited by hand since startup
	if err != nil {
		return res, unsavedError(err)
	}
	oldText, err := decodeFile(onDisk)
	if err != nil {
		return res, unsavedError(fmt.Errorf("%s: %w", old.cfg.ConfigStorePath, err))
	}

	newText := oldText
	keys := slices.Sorted(maps.Keys(edits))
	nextStartValues := maps.Clone(old.explicitValues)
	var errs []error
	for _, key := range keys {
		setting, isSetting := Find(key)
		if !isSetting {
			errs = append(errs, invalidSettingError(key, "{key} is not a setting of this server{near}",
				"key", quote(key), "near", didYouMean(key)))
			continue
		}
		if !s.isMutable(setting) {
			return res, protectedKeyError(key)
		}

		newValue := edits[key]
		if newValue != nil && setting.isOptionalNumber() && strings.TrimSpace(*newValue) == "" {
			newValue = nil
		}
		if newValue != nil {
			canonical, err := setting.canonicalize(*newValue)
			if err != nil {
				errs = append(errs, invalidSettingError(key, "{key} {why}", "key", key, "why", err))
				continue
			}
			newValue = &canonical
		}

		s.setOrReset(nextStartValues, key, newValue)
		if setting.Live {
			s.setOrReset(next.explicitValues, key, newValue)
		}

		if newText, err = setting.setInProperties(newText, newValue); err != nil {
			return res, unsavedError(fmt.Errorf("%s: %w", old.cfg.ConfigStorePath, err))
		}
	}
	if len(errs) > 0 {
		return res, errors.Join(errs...)
	}

	next.cfg, _ = buildConfig(s.defaults, next.explicitValues)
	maps.Copy(nextStartValues, s.overrides)
	cfgAfterRestart, _ := buildConfig(s.defaults, nextStartValues)

	change := Change{New: next.cfg, Cause: cause}
	for _, key := range keys {
		setting, _ := Find(key)
		keyChange := registry.ConfigChange{
			Key:    key,
			Before: setting.Format(old.cfg),
			After:  setting.Format(next.cfg),
		}
		switch {
		case setting.NextStart && setting.Format(cfgAfterRestart) != keyChange.Before:
			res.RestartRequired = append(res.RestartRequired, key)
		case keyChange.Before == keyChange.After:
			res.Unchanged = append(res.Unchanged, key)
		default:
			res.Applied = append(res.Applied, key)
			change.Keys = append(change.Keys, keyChange)
		}
		if s.overrides[key].location != "" && edits[key] != nil {
			res.Overridden = append(res.Overridden, key)
		}
	}

	if dryRun || (newText == oldText && len(change.Keys) == 0) {
		return res, nil
	}

	if newText != oldText {
		if strings.TrimSpace(oldText) == "" || strings.TrimSpace(newText) == "" {
			newText = fileHeader + newText // an empty file causes a warning, and earlier releases would use its backup
		}
		if err := s.file.Save(encodeFile(newText, onDisk)); err != nil {
			return res, unsavedError(err)
		}
	}

	if len(change.Keys) > 0 {
		for _, apply := range s.subscribers {
			apply(change)
		}
	}
	s.current.Store(next)
	return res, nil
}

// setOrReset sets the value of key in explicit. If text is nil, the flag, environment variable or default applies again.
func (s *Store) setOrReset(explicit rawValues, key string, text *string) {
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
	return &registry.Error{
		Kind:    registry.Unsaved,
		Message: "the settings could not be saved, nothing was changed",
		Err:     err,
	}
}
