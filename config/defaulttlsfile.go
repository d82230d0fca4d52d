package config

import (
	"fmt"
	"slices"

	"fingerpost/internal/input/textfile"
)

// defaultTLSFile is the Java NameServer's default for tls.config.file. Tests replace it.
var defaultTLSFile = "/etc/rocketmq/tls.properties"

// loadDefaultTestMode keeps a self-signed certificate from standing in for the one that Java finds in its default TLS
// file. The file's other settings need a TLS option to apply, because they may be meant for a broker on the same host.
func (l *loader) loadDefaultTestMode() {
	hasCertificate := !l.explicit[tlsCertKey].equalsWord("")
	if hasCertificate || l.explicit[tlsModeKey].equalsWord(tlsDisabled) {
		return
	}
	text, err := textfile.Read(defaultTLSFile)
	if err != nil { // Java also ignores a file that it cannot read
		return
	}
	props, _ := parseProperties(text) // a mistake in a broker's file must not stop this server
	slices.Reverse(props)             // the last line counts
	i := slices.IndexFunc(props, func(p property) bool { return p.key == tlsTestModeKey })
	if i < 0 {
		return
	}
	mode := rawValue{text: props[i].value, origin: FromEnv, location: fmt.Sprintf("%s line %d", defaultTLSFile, props[i].line)}
	if mode.endsTestMode() {
		l.explicit[tlsTestModeKey] = mode
		l.warn("%s: %s=false rules out a self-signed certificate, so TLS clients are refused: to use the file's certificate, "+
			"add -D%s=%s to JAVA_OPT_EXT", mode.location, tlsTestModeKey, tlsFileKey, defaultTLSFile)
	}
}
