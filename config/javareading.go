package config

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/encoding/charmap"
)

// This server forgives blanks and encodings that the Java NameServer does not. A line that Java has
// always misread or skipped then takes effect when the server is replaced, so each one gets a warning.

// javaReader returns a value as the Java NameServer uses it and as this server does, in comparable forms.
// ok is false if Java ignores the value.
type javaReader func(text string) (java, ours string, ok bool)

// mainFileReader returns how NamesrvStartup reads a key, or nil if only one of the servers has it.
func mainFileReader(key string) javaReader {
	row, known := Find(key)
	if !known || !row.Java || key == "configStorePath" {
		return nil
	}
	switch row.Type() {
	case "bool":
		return readBoolean
	case "int":
		return readNumber
	case "list":
		return func(text string) (java, ours string, ok bool) {
			entries := row.split(text)
			for i := range entries {
				entries[i] = strings.TrimSpace(entries[i])
			}
			return joinEntries(strings.Split(javaTrim(text), ";")), joinEntries(entries), true
		}
	}
	return func(text string) (java, ours string, ok bool) { return javaTrim(text), strings.TrimSpace(text), true }
}

// tlsFileReader returns how TlsHelper reads a key of tls.config.file, or nil. It trims no value.
func tlsFileReader(key string) javaReader {
	switch key {
	case tlsTestModeKey, "tls.server.authClient":
		return readBoolean
	case tlsClientAuthKey:
		return readClientAuth
	case tlsProtocolsKey, tlsCiphersKey:
		return func(text string) (java, ours string, ok bool) {
			return strings.TrimRight(text, ","), strings.Join(strings.FieldsFunc(text, separatesTLSNames), ","), true
		}
	case tlsCertKey, "tls.server.keyPath", "tls.server.trustCertPath":
		return func(text string) (java, ours string, ok bool) { return text, strings.TrimSpace(text), true }
	}
	return nil
}

func readBoolean(text string) (java, ours string, ok bool) {
	isTrue := func(word string) string { return strconv.FormatBool(strings.EqualFold(word, "true")) }
	return isTrue(text), isTrue(strings.TrimSpace(text)), true
}

func readNumber(text string) (java, ours string, ok bool) {
	_, err := strconv.ParseInt(text, 10, 64)
	return text, strings.TrimSpace(text), err == nil
}

func readClientAuth(text string) (java, ours string, ok bool) {
	java = strings.ToLower(text)
	ours = cmp.Or(strings.TrimSpace(java), "none")
	if java != "require" && java != "optional" {
		java = "none"
	}
	return java, ours, true
}

// javaTrim is Java's String.trim, which keeps no-break and full-width spaces.
func javaTrim(text string) string {
	return strings.TrimFunc(text, func(r rune) bool { return r <= ' ' })
}

func joinEntries(entries []string) string {
	return strings.Join(slices.DeleteFunc(entries, func(entry string) bool { return entry == "" }), ";")
}

// javaProperties returns the values that Java finds in a file, which it always decodes as ISO-8859-1.
func javaProperties(data []byte) map[string]string {
	text, _ := charmap.ISO8859_1.NewDecoder().Bytes(data) // decodes every byte
	ps, _ := parseProperties(string(text))                // Java takes nothing from a file with an error
	found := make(map[string]string)
	for _, p := range ps {
		found[p.key] = p.value
	}
	return found
}

// warnOfJavaReading warns of each value that Java reads differently. ps are the properties that this
// server found in data.
func (l *loader) warnOfJavaReading(path string, data []byte, ps []property, readerOf func(key string) javaReader) {
	inJava := javaProperties(data)
	lastLine := make(map[string]int) // by key, the offset of the line that counts
	for _, p := range ps {
		lastLine[p.key] = p.start
	}
	for _, p := range ps {
		read := readerOf(p.key)
		if read == nil || p.start != lastLine[p.key] {
			continue
		}
		text, found := inJava[p.key]
		java, _, ok := read(text)
		_, ours, _ := read(p.value)
		row, known := Find(p.key)
		switch ignored := !found || !ok; {
		case ignored && known && ours == row.Default, !ignored && java == ours:
		case ignored:
			l.warn("%s line %d: %s is read as %s, but Java ignores the line: %s",
				path, p.line, p.key, quote(ours), adviceOnReading(p, text, found))
		default:
			l.warn("%s line %d: %s is read as %s, but Java reads %s: %s",
				path, p.line, p.key, quote(ours), quote(java), adviceOnReading(p, text, found))
		}
	}
}

// adviceOnReading says how to make both servers agree on a property, whose text in Java is given if found.
func adviceOnReading(p property, text string, found bool) string {
	const check = "check which value you want, and "
	switch {
	case !found:
		return check + "save the file as UTF-8 without a byte order mark"
	case strings.TrimSpace(p.value) != p.value:
		return check + "remove the blanks around it"
	case text != p.value:
		return check + `write characters other than ASCII as \uXXXX`
	case p.key == tlsProtocolsKey, p.key == tlsCiphersKey:
		return check + "separate the names with commas alone"
	case p.key == "configBlackList":
		return check + "separate the entries with semicolons alone"
	}
	return check + "write it without other characters"
}
