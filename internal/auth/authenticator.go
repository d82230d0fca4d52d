package auth

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"fingerpost/internal/diskwait"
	"fingerpost/internal/input/reload"
)

// Options configure an [Authenticator].
type Options struct {
	// TokensFile, UsersFile and CertRolesFile are the credential files; "" means none.
	TokensFile, UsersFile, CertRolesFile string
	// AdminTokenFile, unless "", contains the only valid token, and TokensFile is then ignored. The file is
	// created if it does not exist.
	AdminTokenFile string
	// AnonymousRole is the role of callers without a credential.
	AnonymousRole Role
	// Log receives messages about files that were created or reloaded, or could not be.
	Log *slog.Logger
}

// ErrUnknown is returned for an invalid credential.
var ErrUnknown = errors.New("invalid credential")

// Authenticator authenticates callers. Its methods may be called concurrently.
type Authenticator struct {
	opts Options
	// Each file is reloaded on its own, so that a mistake in one does not keep the revoked credentials of another valid.
	tokens, users, certificates *reload.Files[*tables]
	passwords                   *passwords
}

// New reads the files. It fails if a named file is missing or invalid, or if other users can read
// the administrator token and its mode cannot be repaired.
func New(o Options) (*Authenticator, error) {
	o.Log = cmp.Or(o.Log, slog.New(slog.DiscardHandler))
	tokens, tokensErr := watchTokens(o)
	users, usersErr := watchFile(o.UsersFile, (*tables).addUser, o.Log)
	certificates, certificatesErr := watchFile(o.CertRolesFile, (*tables).addCertificate, o.Log)
	if err := errors.Join(tokensErr, usersErr, certificatesErr); err != nil {
		return nil, fmt.Errorf("read credentials: %w", err)
	}

	return &Authenticator{
		opts:         o,
		tokens:       tokens,
		users:        users,
		certificates: certificates,
		passwords:    newPasswords(),
	}, nil
}

func watchTokens(o Options) (*reload.Files[*tables], error) {
	if o.AdminTokenFile == "" {
		return watchFile(o.TokensFile, (*tables).addToken, o.Log)
	}
	if _, err := adminToken(o.AdminTokenFile, o.Log); err != nil { // creates it
		return nil, err
	}

	return reload.New("credentials", o.Log, func() (*tables, error) {
		token, err := adminToken(o.AdminTokenFile, o.Log)
		if err != nil {
			return nil, err
		}
		t := newTables()
		return t, t.addToken([]string{"admin", Admin.String(), hashOf(token)})
	}, o.AdminTokenFile)
}

// Err returns an error while a credential file is unusable. The file's last valid content stays in use meanwhile.
func (a *Authenticator) Err() error {
	return errors.Join(a.tokens.Err(), a.users.Err(), a.certificates.Err())
}

// tablesOf returns the contents of the credential file that would list a principal, such as "user:anna".
func (a *Authenticator) tablesOf(name string) *tables {
	switch kind, _, _ := strings.Cut(name, ":"); kind {
	case "user":
		return a.users.Get()
	case "cert":
		return a.certificates.Get()
	}
	return a.tokens.Get()
}

// noCredential is what the sessions file holds for an anonymous caller.
var noCredential = hashOf("")

// Anonymous returns the principal of a caller without a credential.
func (a *Authenticator) Anonymous() Principal {
	return Principal{Name: AnonymousName, Role: a.opts.AnonymousRole, Method: Anonymous, credential: noCredential}
}

// Bearer returns the principal of a token, or else ErrUnknown or [diskwait.ErrHangs].
func (a *Authenticator) Bearer(token string) (Principal, error) {
	t, reloadErr := a.tokens.Current()
	// The table is keyed by hashes, so the time of a look-up reveals nothing about tokens.
	key := t.tokens[sha256.Sum256([]byte(token))]
	if p, ok := t.byCredential[key]; ok {
		return p, nil
	}
	if errors.Is(reloadErr, diskwait.ErrHangs) {
		return Principal{}, reloadErr // the token may be new, and its owner must not give up
	}
	return Principal{}, ErrUnknown
}

// Admin returns the principal of the administrator token, and whether there is one.
func (a *Authenticator) Admin() (Principal, bool) {
	p, ok := a.lookup("token:admin")
	return p.Principal, ok && a.opts.AdminTokenFile != ""
}

// lookup returns the entry with this name, and whether there is one.
func (a *Authenticator) lookup(name string) (entry, bool) {
	e, ok := a.tablesOf(name).byName[name]
	return e, ok
}

// current returns the principal of a credential with its current rights, and whether the credential is still valid.
func (a *Authenticator) current(key credentialKey) (Principal, bool) {
	if key.name == AnonymousName {
		p := a.Anonymous()
		return p, p.Role > None
	}
	p, ok := a.tablesOf(key.name).byCredential[key]
	return p, ok
}
