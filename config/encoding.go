package config

import (
	"errors"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"fingerpost/internal/input/textfile"
)

// decodeFile returns the text of a properties file.
func decodeFile(data []byte) (string, error) {
	text, err := textfile.Decode(data)
	return decodeUTF8OrLatin1([]byte(text)), err
}

// isLatin1 reports whether a properties file is read as ISO-8859-1, which is the fallback for
// invalid UTF-8.
//
// GBK files are deliberately read as ISO-8859-1 too, although that garbles Chinese file paths. The
// Java NameServer does the same, so its data may already be stored under the garbled path.
func isLatin1(data []byte) bool {
	text, _ := textfile.Decode(data)
	return !utf8.ValidString(text)
}

// encodeFile encodes the new text of a properties file. If the old content was read as ISO-8859-1, the new text is
// written as ISO-8859-1 too, which keeps comments intact whatever their real encoding is.
func encodeFile(text string, oldContent []byte) []byte {
	if isLatin1(oldContent) {
		if data, err := charmap.ISO8859_1.NewEncoder().Bytes([]byte(text)); err == nil && isLatin1(data) {
			return data
		}
	}
	return []byte(text)
}

// looksLikeGBK reports whether a value that was read as ISO-8859-1 was probably meant as Chinese.
func looksLikeGBK(value string) bool {
	raw, err := charmap.ISO8859_1.NewEncoder().String(value)
	_, isGBK := textfile.FromGBK(raw)
	return err == nil && isGBK
}

// checkIntegrity returns an error if a properties file is corrupt, as after a crash. The server
// then loads the file's backup copy instead. A syntax error is not treated as corruption, because
// loading the backup would undo the operator's other edits.
func checkIntegrity(data []byte) error {
	if text, _ := textfile.Decode(data); strings.Contains(text, "\x00") {
		return errors.New("it contains zero bytes")
	}
	return nil
}
