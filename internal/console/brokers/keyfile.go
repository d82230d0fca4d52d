package brokers

import (
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v4"

	"fingerpost/internal/input/reload"
	"fingerpost/internal/input/textfile"
)

const maxKeyFile = 1 << 20

// OpenKeyFile reads the access key from a file like mqadmin's tools.yml, and reloads it when the file changes.
// Without a file the key is empty.
func OpenKeyFile(setting, file string, log *slog.Logger) (*reload.Files[Key], error) {
	if file == "" {
		return reload.New(setting, log, func() (Key, error) { return Key{}, nil })
	}
	key, err := reload.New(setting, log, func() (Key, error) { return readKey(file, log) }, file)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", setting, err)
	}
	return key, nil
}

func readKey(file string, log *slog.Logger) (Key, error) {
	text, err := textfile.ReadAtMost(file, maxKeyFile)
	if err != nil {
		return Key{}, err
	}

	key, err := parseKey(text)
	if err == nil {
		for _, field := range convertedByJava(text) {
			log.Warn("mqadmin reads this unquoted value as a number or boolean, and may sign with other text than this server; "+
				"put the value that the brokers have in quotes", "file", file, "field", field)
		}
		return key, nil
	}

	if key, ok := parseKeyLines(text); ok {
		log.Warn("the key file is read line by line because YAML yields no key; write accessKey: 'NAME' and secretKey: 'SECRET'",
			"file", file, "err", err)
		return key, nil
	}
	return Key{}, fmt.Errorf("%s must have the lines accessKey: NAME and secretKey: SECRET, but %w", file, err)
}

// parseKey parses YAML. Unlike the library's errors, its errors never quote the text, which holds a secret.
func parseKey(text string) (Key, error) {
	text, _ = textfile.FromGBK(text)
	if err := textfile.CheckUTF8(text); err != nil {
		return Key{}, err
	}

	var file struct {
		Access string `yaml:"accessKey"`
		Secret string `yaml:"secretKey"`
	}
	err := unmarshalKeyFile(text, &file)
	if wrong, ok := errors.AsType[*yaml.LoadError](err); ok && wrong.Mark.Line > 0 {
		return Key{}, fmt.Errorf("the YAML is invalid at line %d", wrong.Mark.Line)
	}

	switch {
	case err != nil:
		return Key{}, errors.New("the YAML is invalid")
	case strings.TrimSpace(file.Access) == "":
		return Key{}, errors.New("it has no value for accessKey")
	case strings.TrimSpace(file.Secret) == "":
		return Key{}, errors.New("it has no value for secretKey")
	}
	return Key{Access: file.Access, Secret: file.Secret}, nil
}

var (
	// yaml11Value matches the numbers and booleans of YAML 1.1.
	yaml11Value = regexp.MustCompile(`^[-+]?(0b[01_]+|0x[\da-fA-F_]+|(\d[\d_]*(:[0-5]?\d)*(\.[\d_]*)?|\.[\d_]+)([eE][-+]?\d+)?)$|` +
		`^(?i:yes|no|on|off|true|false)$`)
	// keptByJava matches those that Java prints as they were written.
	keptByJava = regexp.MustCompile(`^(0|-?[1-9]\d*|true|false)$`)
)

// convertedByJava returns the fields of a key file whose text mqadmin, which reads YAML 1.1, may change:
// 012345670 becomes 2739128.
func convertedByJava(text string) (fields []string) {
	text, _ = textfile.FromGBK(text)
	var file map[string]yaml.Node
	_ = unmarshalKeyFile(text, &file) // it has been parsed before

	for _, field := range []string{"accessKey", "secretKey"} {
		node := file[field]
		if unquoted := node.Style == 0; unquoted && yaml11Value.MatchString(node.Value) &&
			!keptByJava.MatchString(node.Value) {
			fields = append(fields, field)
		}
	}
	return fields
}

var (
	// keyComment matches a comment after a value, or in its place. A single word such as #x7 is a secret.
	keyComment = regexp.MustCompile(`^#(.*\s.*|\P{ASCII}*)$|\s+#[^"']*$`)
	// noKeyValue matches YAML's null and the start of a block.
	noKeyValue = regexp.MustCompile(`^(|~|null|[>|][-+\d]*)$`)
)

// parseKeyLines reads the files that release 0.2.0 accepted and YAML does not, such as those without a
// space after the colon, or with an unquoted secret that begins with @ or *.
func parseKeyLines(text string) (key Key, ok bool) {
	fields := map[string]*string{"accessKey": &key.Access, "secretKey": &key.Secret}
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(line, ":")
		if field := fields[strings.TrimSpace(name)]; field != nil {
			*field = strings.Trim(keyComment.ReplaceAllString(strings.TrimSpace(value), ""), `"'`)
		}
	}
	return key, !noKeyValue.MatchString(key.Access) && !noKeyValue.MatchString(key.Secret)
}
