package auth

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"path"
	"slices"
	"strings"

	"golang.org/x/crypto/bcrypt"

	"fingerpost/internal/input/reload"
	"fingerpost/internal/input/textfile"
)

// entry is a line of one of the files.
type entry struct {
	Principal
	hash string // of the token or password
}

// tables are the contents of a file. They are immutable.
type tables struct {
	byName       map[string]entry            // by the name of the principal; of several tokens, the last
	byCredential map[credentialKey]Principal // the valid credentials
	tokens       map[[sha256.Size]byte]credentialKey
}

// credentialKey identifies a line. A name may have several tokens, each with the rights on its own line.
type credentialKey struct{ name, credential string }

func newTables() *tables {
	return &tables{
		byName:       make(map[string]entry),
		byCredential: make(map[credentialKey]Principal),
		tokens:       make(map[[sha256.Size]byte]credentialKey),
	}
}

// watchFile reads a credential file, and again when it changes. An empty name means no file.
func watchFile(name string, add func(*tables, []string) error, log *slog.Logger) (*reload.Files[*tables], error) {
	return reload.New("credentials", log, func() (*tables, error) {
		t := newTables()
		err := readLines(name, func(fields []string) error { return add(t, fields) })
		if err == nil {
			t.warnOfAllTopics(log)
			t.warnOfIgnoredPatterns(log)
		}
		return t, err
	}, name)
}

// warnOfIgnoredPatterns logs the admins and viewers that have patterns. Earlier releases accepted them, so they are no error.
func (t *tables) warnOfIgnoredPatterns(log *slog.Logger) {
	if names := t.namesWhere((*Principal).HasIgnoredPatterns); names != "" {
		log.Warn("patterns restrict only registrars, so these admins and viewers have their role for all brokers and topics; "+
			"change the role, or remove the patterns", "principals", names)
	}
}

// namesWhere returns the sorted names of the matching principals, separated by spaces.
func (t *tables) namesWhere(matches func(*Principal) bool) string {
	var names []string
	for _, p := range t.byCredential {
		if matches(&p) {
			names = append(names, p.Name)
		}
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), " ")
}

// ListTokens returns the principals of a token file, in its order.
func ListTokens(file string) ([]Principal, error) {
	t := newTables()
	var all []Principal
	err := readLines(file, func(fields []string) error {
		if err := t.addToken(fields); err != nil {
			return err
		}
		all = append(all, t.byName["token:"+fromGBK(fields)[0]].Principal)
		return nil
	})
	return all, err
}

// LinesOfName returns the indexes of those lines of a credential file that belong to a name.
func LinesOfName(lines []string, name string) (indexes []int) {
	for i, line := range lines {
		if fields := fromGBK(fieldsOf(line)); len(fields) > 0 && fields[0] == name {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// readLines calls add with the fields of each line that is not empty. Errors name the line.
func readLines(name string, add func(fields []string) error) error {
	if name == "" {
		return nil
	}
	text, err := textfile.Read(name)
	if err != nil {
		return err
	}

	number := 0
	for line := range strings.Lines(text) {
		number++
		if fields := fieldsOf(line); len(fields) > 0 {
			if err := add(fields); err != nil {
				return fmt.Errorf("%s, line %d: %w", name, number, err)
			}
		}
	}
	return nil
}

// maxFields counts the name, role, hash, brokers and topics.
const maxFields = 5

// fieldsOf returns the fields of a line without its comment. It stops at the first field that is one too many.
func fieldsOf(line string) (fields []string) {
	line, _, _ = strings.Cut(line, "#")
	for field := range strings.FieldsSeq(line) {
		fields = append(fields, field)
		if len(fields) > maxFields {
			break
		}
	}
	return fields
}

// fromGBK converts the fields that are in GBK. Others in the same file may be in UTF-8, as "token new"
// appends them.
func fromGBK(fields []string) []string {
	converted := make([]string, len(fields))
	for i, field := range fields {
		converted[i], _ = textfile.FromGBK(field)
	}
	return converted
}

// emptyTokenHashes are what a script gets if it hashes an unset variable, with or without a line's end.
var emptyTokenHashes = []string{hashOf(""), hashOf("\n"), hashOf("\r\n")}

// addToken adds a line of a token file. The line of an empty token admits nobody, but is no error, so that the file's
// other tokens stay valid.
func (t *tables) addToken(fields []string) error {
	p, err := t.add("token:", Token, fromGBK(fields))
	if err != nil {
		return err
	}

	sum, err := hex.DecodeString(fields[2])
	if err != nil || len(sum) != sha256.Size {
		return errors.New("the third field must be the SHA-256 of a token in 64 hexadecimal digits")
	}

	key := [sha256.Size]byte(sum)
	if _, twice := t.tokens[key]; twice {
		return errors.New("the token is listed twice")
	}
	t.tokens[key] = credentialKey{name: p.Name, credential: p.credential}

	if slices.Contains(emptyTokenHashes, strings.ToLower(fields[2])) {
		delete(t.byCredential, t.tokens[key])
	}
	return nil
}

func (t *tables) addUser(fields []string) error {
	converted := fromGBK(fields)
	user, err := t.add("user:", Basic, converted)
	if err != nil {
		return err
	}
	if converted[0] != fields[0] {
		t.byName["user:"+fields[0]] = t.byName[user.Name] // curl in a GBK terminal sends these bytes
	}
	if _, err := bcrypt.Cost([]byte(fields[2])); err != nil {
		return errors.New("the third field must be a bcrypt hash, such as the output of htpasswd -nbB")
	}
	return nil
}

// add adds the principal of a line.
func (t *tables) add(prefix string, m Method, fields []string) (Principal, error) {
	if len(fields) < 3 || len(fields) > maxFields {
		return Principal{}, errors.New("want: name role hash [brokers topics], with commas between patterns")
	}

	role, err := ParseRole(fields[1])
	if err != nil {
		return Principal{}, err
	}

	p := Principal{Name: prefix + fields[0], Role: role, Method: m, credential: hashOf(fields[2])}
	if _, twice := t.byName[p.Name]; twice && m != Token {
		return p, fmt.Errorf("the name %s is listed twice", fields[0])
	}

	for i, list := range []*[]string{&p.Brokers, &p.Topics}[:len(fields)-3] {
		*list = strings.Split(fields[3+i], ",")
		for _, pattern := range *list {
			if _, err := path.Match(pattern, ""); err != nil || pattern == "" {
				return p, fmt.Errorf("%q is not a valid pattern", pattern)
			}
		}
	}

	t.byName[p.Name] = entry{Principal: p, hash: fields[2]}
	t.byCredential[credentialKey{name: p.Name, credential: p.credential}] = p
	return p, nil
}
