package config

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"fingerpost/internal/input/javaopt"
	"fingerpost/internal/input/textfile"
)

const (
	tlsModeKey       = "tls.server.mode"
	tlsFileKey       = "tls.config.file"
	tlsCertKey       = "tls.server.certPath"
	tlsClientAuthKey = "tls.server.need.client.auth"
	tlsProtocolsKey  = "tls.protocols"
	tlsCiphersKey    = "tls.ciphers"
	tlsTestModeKey   = "tls.test.mode.enable"
	// defaultTLSFile is the tls.config.file of the Java NameServer if its options name none.
	defaultTLSFile = "/etc/rocketmq/tls.properties"
)

var (
	// systemSetting matches the settings that the Java NameServer takes from system properties.
	systemSetting = regexp.MustCompile(`^(tls\.server\.|tls\.(protocols|ciphers)$|rocketmq\.serialize\.type$|remoting\.frameMaxLength$)`)
	// rocketMQProperty matches the system properties that are meant for RocketMQ, not for the JVM.
	rocketMQProperty = regexp.MustCompile(`(?i)^(tls\.|(com\.|org\.apache\.)?rocketmq\.|user\.home$)`)
)

// javaOptions adds the system properties in the variables of RocketMQ's start scripts, and the file
// of TLS settings that they name. It must be called last: all other sources take precedence.
func (l *loader) javaOptions(env map[string]string) {
	options := make(values)
	usesTLS := false
	var tlsFiles []string
	for _, p := range javaopt.Properties(env) {
		key, v := mainKey(p.Key), value{text: p.Value, origin: FromEnv, where: p.Variable}
		l.noteTLS(key, v)
		options[key] = v
		if key == tlsFileKey {
			tlsFiles = append(tlsFiles, v.text)
		}
		usesTLS = usesTLS || key == tlsFileKey || strings.HasPrefix(key, "tls.") && systemSetting.MatchString(key)
	}
	if usesTLS {
		l.tlsFile(options)
	}
	for _, path := range tlsFiles {
		if path != options[tlsFileKey].text {
			l.noteReplacedTLSFile(path)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(options)) {
		l.javaOption(key, options[key])
	}
	l.warnOfTestMode(options)
}

// javaOption uses a system property, or warns that it has no effect. Messages leave out its value,
// which may be a password.
func (l *loader) javaOption(key string, v value) {
	row, known := Find(key)
	other, overridden := l.given[key]
	switch {
	case key == tlsFileKey, key == tlsTestModeKey && v.is("false"), v.is(""):
	case known && !systemSetting.MatchString(key):
		l.warn("%s: %s has no effect there, as in Java: set %s", v.where, key, row.Env())
	case known && !overridden:
		l.given[key] = v
	case known:
		if !v.is(other.text) && !tlsGuards[key].trust { // checkTLSDemands warns of those
			l.warn("%s: %s has no effect because %s also sets it", v.where, key, other.where)
		}
	case missing[key] != "":
		l.warn("%s: %s is set, but %s", v.where, key, missing[key])
	case key == "jdk.tls.server.protocols", key == "jdk.tls.server.cipherSuites":
		l.warn("%s: %s has no effect on this server: set %s or %s", v.where, key, tlsProtocolsKey, tlsCiphersKey)
	case key == "user.home":
		l.warn("%s: user.home has no effect: set HOME, or kvConfigPath and configStorePath", v.where)
	case rocketMQProperty.MatchString(key):
		l.warn("%s: %s has no effect on this server", v.where, quote(key))
	}
}

// warnOfTestMode warns of options that apply here, but that Java ignores in its test mode, which is on by default.
func (l *loader) warnOfTestMode(options values) {
	if options[tlsTestModeKey].is("false") {
		return
	}
	for _, key := range []string{tlsClientAuthKey, tlsCertKey} {
		if v := options[key]; !v.is("") && !v.is("none") && v == l.given[key] {
			l.warn("%s: %s applies, although Java ignores it without %s=false: check the certificates of brokers and clients, "+
				"and add that setting", v.where, key, tlsTestModeKey)
			return
		}
	}
}

// tlsFile adds the server's settings in tls.config.file to the options. As in Java, they take
// precedence over all options but the mode, and the default file need not exist.
func (l *loader) tlsFile(options values) {
	named := options[tlsFileKey]
	path := cmp.Or(named.text, defaultTLSFile)
	text, err := textfile.Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		if named.text != "" {
			l.fail("%s: %s names %s, which does not exist: correct or remove the option", named.where, tlsFileKey, path)
		}
		return
	}
	if err != nil {
		l.fail("%s: %w", tlsFileKey, err)
		return
	}
	ps := l.properties(path, []byte(text))
	if undecoded, err := os.ReadFile(path); err == nil {
		l.warnOfJavaReading(path, undecoded, ps, tlsFileReader)
	}
	_, hasMode := options[tlsModeKey]
	for _, p := range ps {
		v := value{text: p.value, origin: FromEnv, where: fmt.Sprintf("%s line %d", path, p.line)}
		l.noteTLS(p.key, v)
		if !strings.HasPrefix(p.key, "tls.client.") && (p.key != tlsModeKey || !hasMode) {
			options[p.key] = v
		}
	}
	_, setElsewhere := l.given[tlsModeKey]
	if mode := options[tlsModeKey]; !hasMode && !setElsewhere && (mode.is("enforcing") || mode.is("disabled")) {
		l.warn("%s: %s=%s applies, although Java does not read the mode from this file and stays permissive: "+
			"check that brokers and clients can connect, and set it with -D", mode.where, tlsModeKey, strings.TrimSpace(mode.text))
	}
}

// noteReplacedTLSFile keeps the demands of a tls.config.file that a later option has replaced. Java does not
// open such a file, so it need not be readable.
func (l *loader) noteReplacedTLSFile(path string) {
	text, err := textfile.Read(path)
	if err != nil {
		return
	}
	for _, p := range l.properties(path, []byte(text)) {
		l.noteTLS(p.key, value{text: p.value, origin: FromEnv, where: fmt.Sprintf("%s line %d", path, p.line)})
	}
}

// is reports whether the value is this word.
func (v value) is(word string) bool {
	return strings.EqualFold(strings.TrimSpace(v.text), strings.TrimSpace(word))
}
