package config

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"

	"fingerpost/internal/javaopt"
	"fingerpost/internal/textfile"
)

const (
	tlsModeKey = "tls.server.mode"
	tlsFileKey = "tls.config.file"
	// defaultTLSFile is the tls.config.file of the Java NameServer if its options name none.
	defaultTLSFile = "/etc/rocketmq/tls.properties"
)

var (
	// systemSetting matches the settings that the Java NameServer takes from system properties.
	systemSetting = regexp.MustCompile(`^(tls\.server\.|rocketmq\.serialize\.type$|remoting\.frameMaxLength$)`)
	// rocketMQProperty matches the system properties that are meant for RocketMQ, not for the JVM.
	rocketMQProperty = regexp.MustCompile(`(?i)^(tls\.|(com\.|org\.apache\.)?rocketmq\.|user\.home$)`)
	// strictValues are the values of Java options that no other source may weaken.
	strictValues = map[string]string{
		tlsModeKey:                    "enforcing",
		"tls.server.authClient":       "true",
		"tls.server.need.client.auth": "require",
	}
)

// javaOptions adds the system properties in the variables of RocketMQ's start scripts, and the file
// of TLS settings that they name. It must be called last: all other sources take precedence.
func (l *loader) javaOptions(env map[string]string) {
	options := make(values)
	usesTLS := false
	for _, p := range javaopt.Properties(env) {
		key, v := mainKey(p.Key), value{text: p.Value, origin: FromEnv, where: p.Variable}
		l.refuseWeakening(key, options[key], v)
		options[key] = v
		usesTLS = usesTLS || key == tlsFileKey || strings.HasPrefix(key, "tls.server.")
	}
	if usesTLS {
		l.tlsFile(options)
	}
	for _, key := range slices.Sorted(maps.Keys(options)) {
		l.javaOption(key, options[key])
	}
}

// javaOption uses a system property, or warns that it has no effect. Messages leave out its value,
// which may be a password.
func (l *loader) javaOption(key string, v value) {
	row, known := Find(key)
	other, overridden := l.given[key]
	switch {
	case key == tlsFileKey, key == "tls.test.mode.enable" && v.is("false"), v.is(""):
	case known && !systemSetting.MatchString(key):
		l.warn("%s: %s has no effect there, as in Java: set %s", v.where, key, row.Env())
	case known && !overridden:
		l.given[key] = v
	case known:
		l.refuseWeakening(key, v, other)
		if !v.is(other.text) {
			l.warn("%s: %s has no effect because %s also sets it", v.where, key, other.where)
		}
	case missing[key] != "":
		l.warn("%s: %s is set, but %s", v.where, key, missing[key])
	case key == "user.home":
		l.warn("%s: user.home has no effect: set HOME, or kvConfigPath and configStorePath", v.where)
	case rocketMQProperty.MatchString(key):
		l.warn("%s: %s has no effect on this server", v.where, quote(key))
	}
}

// refuseWeakening fails if a Java option demands protection and the value that takes precedence does not.
func (l *loader) refuseWeakening(key string, option, winner value) {
	if strict, ok := strictValues[key]; ok && option.is(strict) && !winner.is(strict) {
		l.fail("%s has %s=%s, but %s has %s: remove one of them", option.where, key, strict, winner.where, quote(winner.text))
	}
}

// tlsFile adds the server's settings in tls.config.file to the options. As in Java, they take
// precedence over all options but the mode, and the file need not exist.
func (l *loader) tlsFile(options values) {
	named := options[tlsFileKey]
	path := cmp.Or(named.text, defaultTLSFile)
	text, err := textfile.Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		if named.text != "" {
			l.warn("%s: %s names %s, which does not exist", named.where, tlsFileKey, path)
		}
		return
	}
	if err != nil {
		l.fail("%s: %w", tlsFileKey, err)
		return
	}
	_, hasMode := options[tlsModeKey]
	for _, p := range l.properties(path, []byte(text)) {
		if strings.HasPrefix(p.key, "tls.client.") || p.key == tlsModeKey && hasMode {
			continue
		}
		options[p.key] = value{text: p.value, origin: FromEnv, where: fmt.Sprintf("%s line %d", path, p.line)}
	}
}

// is reports whether the value is this word.
func (v value) is(word string) bool {
	return strings.EqualFold(strings.TrimSpace(v.text), strings.TrimSpace(word))
}
