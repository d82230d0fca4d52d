package auth

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/crypto/bcrypt"

	"fingerpost/internal/input/reload"
	"fingerpost/internal/testing/testenv"
)

func put(t *testing.T, file, text string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func line(t *testing.T, token, name, role string, brokers ...string) string {
	t.Helper()
	l, err := TokenLine(token, name, role, brokers, nil)
	if err != nil {
		t.Fatal(err)
	}
	return l + "\n"
}

func TestAdminTokenIsMadeOnce(t *testing.T) {
	file := filepath.Join(t.TempDir(), "state", "fingerpost", "admin-token")
	k, err := New(Options{AdminTokenFile: file})
	if err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(file)
	if err != nil || !testenv.IsPrivate(info) {
		t.Fatalf("%v, mode %v", err, info.Mode())
	}
	token, err := ReadToken(file)
	if err != nil || len(token) != 46 {
		t.Fatalf("%q, %v", token, err)
	}
	if p, err := k.Bearer(token); err != nil || p.Name != "token:admin" || p.Role != Admin || p.Method != Token {
		t.Errorf("%+v, %v", p, err)
	}
	if _, err := k.Bearer(token + "x"); !errors.Is(err, ErrUnknown) {
		t.Errorf("another token: %v", err)
	}
	synctest.Test(t, func(t *testing.T) { // a token that was deleted, or replaced, is no longer valid
		k, err := New(Options{AdminTokenFile: file})
		if err == nil {
			err = os.Remove(file)
		}
		time.Sleep(reload.CheckInterval)
		_, old := k.Bearer(token)
		token, _ = ReadToken(file)
		if _, fresh := k.Bearer(token); err != nil || old == nil || fresh != nil {
			t.Errorf("%v; the old one: %v, the new one: %v", err, old, fresh)
		}
	})
	put(t, file, "\ufeff"+token) // as some editors save it
	again, err := New(Options{AdminTokenFile: file})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := again.Bearer(token); err != nil {
		t.Errorf("after a restart: %v", err)
	}
	left, _ := filepath.Glob(filepath.Join(filepath.Dir(file), ".*"))
	if len(left) > 0 {
		t.Errorf("left over: %v", left)
	}
	if got := Curlrc(`a"b\c`); got != `header = "Authorization: Bearer a\"b\\c"`+"\n" {
		t.Errorf("got %s", got)
	}
}

func TestOnlyOwnerAndGroupMayReadTokenFile(t *testing.T) {
	testenv.SkipOnWindows(t, "needs Unix file modes")
	file := filepath.Join(t.TempDir(), "token")
	put(t, file, NewToken())
	for mode, wantAccepted := range map[os.FileMode]bool{0o400: true, 0o440: true, 0o640: true, 0o660: false, 0o444: false, 0o602: false} {
		if err := os.Chmod(file, mode); err != nil {
			t.Fatal(err)
		}
		if _, err := ReadToken(file); (err == nil) != wantAccepted {
			t.Errorf("mode %04o: %v", mode, err)
		}
	}
}

func TestAdminTokenThatIsNoSecret(t *testing.T) {
	testenv.SkipOnWindows(t, "needs Unix file modes")
	file := filepath.Join(t.TempDir(), "admin-token")
	put(t, file, NewToken()+"\n")
	if err := os.Chmod(file, 0o660); err != nil { // as fsGroup does in Kubernetes
		t.Fatal(err)
	}
	if _, err := ReadToken(file); err == nil || !strings.Contains(err.Error(), "chmod 600") {
		t.Errorf("a command: %v", err)
	}
	var log strings.Builder
	k, err := New(Options{AdminTokenFile: file, Log: slog.New(slog.NewTextHandler(&log, nil))})
	if err != nil || !strings.Contains(log.String(), "mode=0660") {
		t.Fatalf("the server: %v, logged %q", err, &log)
	}
	token, err := ReadToken(file)
	if _, refused := k.Bearer(token); err != nil || refused != nil {
		t.Errorf("after the repair: %v, %v", err, refused)
	}
	put(t, file, "x\n")
	if err := os.Chmod(file, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := New(Options{AdminTokenFile: file}); err == nil || !strings.Contains(err.Error(), "contains no token") {
		t.Errorf("got %v", err)
	}
}

func TestFilesThatCannotBeRead(t *testing.T) {
	dir := t.TempDir()
	hash := strings.Repeat("ab", 32)
	for text, want := range map[string]string{
		"a viewer":            "line 1: want: name role hash",
		"# c\n\na viewer xyz": "line 3: the third field must be the SHA-256",
		"a owner " + hash:     "the role must be viewer, registrar or admin, not \"owner\"",
		"a none " + hash:      "the role must be viewer, registrar or admin",
		"a viewer " + hash + "\nb viewer " + hash: "line 2: the token is listed twice",
		"a registrar " + hash + " x y z":          "want: name role hash",
		"a registrar " + hash + " * [":            "not a valid pattern",
		"a registrar " + hash + " x,,y *":         "not a valid pattern",
	} {
		file := filepath.Join(dir, "tokens")
		put(t, file, text)
		if _, err := New(Options{TokensFile: file}); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), file) {
			t.Errorf("%.200q: %v", text, err)
		}
	}
	put(t, filepath.Join(dir, "users"), "a admin secret\n")
	_, err := New(Options{TokensFile: filepath.Join(dir, "none"), UsersFile: filepath.Join(dir, "users")})
	for _, want := range []string{testenv.NoSuchFile, "bcrypt"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v does not say %s", err, want)
		}
	}
	if _, err := TokenLine(NewToken(), "a b", "viewer", nil, nil); err == nil {
		t.Error("a name with a blank was taken")
	}
	if _, err := TokenLine(NewToken(), "a", "owner", nil, nil); err == nil {
		t.Error("no role was taken")
	}
}

func TestRegistrarsKeepWhatFits(t *testing.T) {
	for _, x := range []struct {
		p      Principal
		broker string
		may    bool
	}{
		{Principal{Role: Viewer}, "b", false},
		{Principal{Role: Registrar}, "b", true},
		{Principal{Role: Registrar, Brokers: []string{"bridge-*", "x?"}}, "bridge-1", true},
		{Principal{Role: Registrar, Brokers: []string{"bridge-*", "x?"}}, "x1", true},
		{Principal{Role: Registrar, Brokers: []string{"bridge-*", "x?"}}, "broker-a", false},
		{Principal{Role: Admin, Brokers: []string{"bridge-*"}}, "broker-a", true},
	} {
		if got := x.p.MayRegister(x.broker); got != x.may {
			t.Errorf("%v %s: %v", x.p, x.broker, got)
		}
		x.p.Brokers, x.p.Topics = x.p.Topics, x.p.Brokers
		if got := x.p.MayRegisterTopic(x.broker); got != x.may {
			t.Errorf("%v, the topic %s: %v", x.p, x.broker, got)
		}
	}
}

// A file of an earlier version has no patterns of topics. It is read as before if it does not
// restrict brokers either.
func TestTopicsOfRegistrars(t *testing.T) {
	file := filepath.Join(t.TempDir(), "tokens")
	all, some := NewToken(), NewToken()
	text := line(t, all, "all", "registrar")
	for _, x := range []struct{ brokers, topics []string }{{nil, []string{"Orders", "pay-*"}}, {[]string{"pay-*"}, []string{"*"}}} {
		l, err := TokenLine(some, "some", "registrar", x.brokers, x.topics)
		if err != nil {
			t.Fatal(err)
		}
		put(t, file, text+l+"\n")
		k, err := New(Options{TokensFile: file})
		if err != nil {
			t.Fatal(err)
		}
		for token, want := range map[string]bool{all: true, some: x.brokers != nil} {
			if p, err := k.Bearer(token); err != nil || !p.MayRegisterTopic("Orders") || p.MayRegisterTopic("OrderCreated") != want || !p.MayRegister("pay-1") {
				t.Errorf("%+v, %v", p, err)
			}
		}
	}
}

// kept is an Authenticator for a file with one token, old.
type kept struct {
	*Authenticator
	file, old string
	log       bytes.Buffer
}

func keep(t *testing.T) *kept {
	t.Helper()
	k := &kept{file: filepath.Join(t.TempDir(), "tokens"), old: NewToken()}
	put(t, k.file, line(t, k.old, "old", "viewer"))
	var err error
	k.Authenticator, err = New(Options{TokensFile: k.file, Log: slog.New(slog.NewTextHandler(&k.log, nil))})
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// knows checks a token after the file was read again.
func (k *kept) knows(token string) bool {
	time.Sleep(2 * time.Second)
	_, err := k.Bearer(token)
	return err == nil
}

// A changed file is used from the next second on. If it is invalid, the last valid content
// stays in use and the error is logged.
func TestFilesAreReadAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, fresh := keep(t), NewToken()
		known := func(token string, want bool) {
			t.Helper()
			if got := k.knows(token); got != want {
				t.Errorf("known: %v", got)
			}
		}
		sessions := Sessions{Authenticator: k.Authenticator}
		p, _ := k.Bearer(k.old)
		secret, _ := sessions.Start(p)
		known(k.old, true)
		put(t, k.file, "\ufeff# as some editors save it\r\n"+line(t, fresh, "fresh-one", "admin", "x*"))
		known(fresh, true)
		known(k.old, false)
		if _, _, ok := sessions.Lookup(secret); ok {
			t.Error("a session outlived its token")
		}
		put(t, k.file, "nonsense\n")
		known(fresh, true)
		if err := os.Remove(k.file); err != nil {
			t.Fatal(err)
		}
		known(fresh, true)
		if n := strings.Count(k.log.String(), "cannot be loaded"); n != 2 || strings.Contains(k.log.String(), fresh) {
			t.Errorf("the log is %s", k.log.String())
		}
	})
}

// A file that could not be read is tried again even if it looks the same, for example after its
// owner was changed. The error is logged once.
func TestFilesAreTriedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, fresh := keep(t), NewToken()
		text, known := line(t, fresh, "fresh-one", "admin"), false
		for _, text := range []string{strings.Repeat("?", len(text)), text} {
			put(t, k.file, text)
			if err := os.Chtimes(k.file, time.Time{}, time.Unix(1e9, 0)); err != nil {
				t.Fatal(err)
			}
			for range 3 {
				known = k.knows(fresh)
			}
		}
		if !known {
			t.Error("a file that can be read again was not")
		}
		if n := strings.Count(k.log.String(), "cannot be loaded"); n != 1 {
			t.Errorf("logged %d times: %s", n, k.log.String())
		}
	})
}

// A session ends when the token or password with which it began is removed or replaced, even
// under the same name. A changed role applies to open sessions.
func TestSessionsEndWithTheirCredential(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		o := Options{TokensFile: filepath.Join(dir, "tokens"), UsersFile: filepath.Join(dir, "users")}
		user := func(password string) string {
			hash, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)
			if err != nil {
				t.Fatal(err)
			}
			return "anna viewer " + string(hash) + "\n"
		}
		old, fresh, anna := NewToken(), NewToken(), user("one")
		put(t, o.TokensFile, line(t, old, "ops", "viewer"))
		put(t, o.UsersFile, anna)
		k, err := New(o)
		if err != nil {
			t.Fatal(err)
		}
		s := Sessions{Authenticator: k}
		byToken, _ := s.Start(s.Authenticator.tokens.Get().byName["token:ops"].Principal)
		byPassword, _ := s.Start(s.Authenticator.users.Get().byName["user:anna"].Principal)
		for _, x := range []struct {
			tokens, users   string
			token, password bool
		}{
			{line(t, old, "ops", "admin"), "# hers\n" + anna, true, true},
			{line(t, fresh, "ops", "admin", "x*"), anna, false, true},
			{line(t, old, "ops", "admin"), user("another"), false, false},
		} {
			put(t, o.TokensFile, x.tokens)
			put(t, o.UsersFile, x.users)
			time.Sleep(2 * time.Second)
			if p, _, ok := s.Lookup(byToken); ok != x.token || ok && p.Role != Admin {
				t.Errorf("%+v: the session of the token is %v %+v", x, ok, p)
			}
			if _, _, ok := s.Lookup(byPassword); ok != x.password {
				t.Errorf("%+v: the session of the password is %v", x, ok)
			}
		}
	})
}

func TestPasswords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hash, err := bcrypt.GenerateFromPassword([]byte("s3cret"), bcrypt.MinCost)
		if err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(t.TempDir(), "users")
		put(t, file, "ops admin "+string(hash)+"\n")
		k, err := New(Options{UsersFile: file})
		if err != nil {
			t.Fatal(err)
		}
		for range 2 {
			if p, err := k.Password(t.Context(), here, "ops", "s3cret"); err != nil || p.Name != "user:ops" || p.Method != Basic {
				t.Errorf("%+v, %v", p, err)
			}
			for _, x := range [][2]string{{"ops", "wrong"}, {"nobody", "s3cret"}, {"op", "ss3cret"}, {"ops", ""}} {
				if _, err := k.Password(t.Context(), here, x[0], x[1]); !errors.Is(err, ErrUnknown) {
					t.Errorf("%v: %v", x, err)
				}
			}
		}
		// A result counts until the file changes.
		other, _ := bcrypt.GenerateFromPassword([]byte("another"), bcrypt.MinCost)
		put(t, file, "# changed\nops admin "+string(other)+"\n")
		time.Sleep(2 * time.Second)
		if _, err := k.Password(t.Context(), here, "ops", "s3cret"); !errors.Is(err, ErrUnknown) {
			t.Errorf("the old password: %v", err)
		}
		// Waiting for a turn ends with the context of the caller.
		for k.passwords.queue.Enter(t.Context(), netip.Addr{}, 0) == nil {
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if _, err := k.Password(ctx, here, "ops", "another"); !errors.Is(err, context.Canceled) {
			t.Errorf("got %v", err)
		}
	})
}

var here = netip.MustParseAddr("192.0.2.1")

// However many passwords are tried at once, only five are checked. Repeating a wrong password, or trying another user name,
// uses up no further attempt for this user.
func TestGuessing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hash, err := bcrypt.GenerateFromPassword([]byte("s3cret"), bcrypt.MinCost)
		if err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(t.TempDir(), "users")
		put(t, file, "ops admin "+string(hash)+"\nanna viewer "+string(hash)+"\n")
		k, err := New(Options{UsersFile: file})
		if err != nil {
			t.Fatal(err)
		}
		var checked atomic.Int32
		var wg sync.WaitGroup
		burst := func(password func(int) string) {
			for i := range 100 {
				wg.Go(func() {
					_, err := k.Password(t.Context(), here, "ops", password(i))
					if !errors.Is(err, ErrTooMany) {
						checked.Add(1)
					}
				})
			}
			wg.Wait()
		}
		right := func(from netip.Addr, name string) error {
			_, err := k.Password(t.Context(), from, name, "s3cret")
			return err
		}
		burst(func(int) string { return "old" }) // takes one attempt
		if n := checked.Swap(0); n != 100 {
			t.Errorf("%d of 100 equal passwords got an answer", n)
		}
		time.Sleep(time.Minute)
		burst(func(i int) string { return fmt.Sprint("guess", i) })
		if n := checked.Swap(0); n != maxAttempts {
			t.Errorf("%d passwords were checked", n)
		}
		if err := right(here, "ops"); !errors.Is(err, ErrTooMany) {
			t.Errorf("the same user: %v", err)
		}
		if err := errors.Join(right(here, "anna"), right(netip.MustParseAddr("192.0.2.2"), "ops")); err != nil {
			t.Errorf("another user, or another address: %v", err)
		}
		if err := right(here, "ops"); !errors.Is(err, ErrTooMany) {
			t.Errorf("a password that is known to be right: %v", err)
		}
		time.Sleep(AttemptInterval)
		burst(func(i int) string { return fmt.Sprint("later", i) })
		if n := checked.Swap(0); n != 1 {
			t.Errorf("%d passwords were checked after a while", n)
		}
		time.Sleep(time.Hour)
		burst(func(int) string { return "s3cret" })
		if n := checked.Swap(0); n != 100 || len(k.passwords.attempts) > 1 {
			t.Errorf("%d of 100 logins, %d counts", n, len(k.passwords.attempts))
		}
	})
}

// Without users, nothing is checked.
func TestPasswordsWithoutUsers(t *testing.T) {
	k, err := New(Options{AnonymousRole: Admin})
	if err != nil {
		t.Fatal(err)
	}
	for range 100 {
		if _, err := k.Password(t.Context(), here, "ops", "x"); !errors.Is(err, ErrUnknown) {
			t.Errorf("got %v", err)
		}
	}
	if len(k.passwords.attempts) > 0 {
		t.Error("attempts were counted")
	}
}

func TestAnonymous(t *testing.T) {
	for _, x := range []struct {
		o    Options
		role Role
	}{{Options{}, None}, {Options{AnonymousRole: Viewer}, Viewer}, {Options{AnonymousRole: Admin}, Admin}} {
		k, err := New(x.o)
		if err != nil {
			t.Fatal(err)
		}
		if p := k.Anonymous(); p.Role != x.role || p.Name != AnonymousName {
			t.Errorf("%+v: %+v", x.o, p)
		}
		if _, err := k.Bearer(""); !errors.Is(err, ErrUnknown) {
			t.Errorf("the empty token: %v", err)
		}
	}
}

func TestSessionsEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "admin-token")
		k, err := New(Options{AdminTokenFile: file})
		if err != nil {
			t.Fatal(err)
		}
		s := Sessions{Authenticator: k}
		token, _ := ReadToken(file)
		p, _ := k.Bearer(token)
		a, ends := s.Start(p)
		b, _ := s.Start(p)
		if a == b || !ends.Equal(time.Now().Add(SessionIdle)) {
			t.Errorf("%s %s %v", a, b, ends)
		}
		time.Sleep(SessionIdle - time.Minute)
		if got, ends, ok := s.Lookup(a); !ok || got.Method != Session || got.Role != Admin || !ends.Equal(time.Now().Add(SessionIdle)) {
			t.Errorf("%+v %v %v", got, ends, ok)
		}
		time.Sleep(2 * time.Minute)
		if _, _, ok := s.Lookup(b); ok {
			t.Error("a session that was not used has not ended")
		}
		if _, _, ok := s.Lookup(a); !ok {
			t.Error("a session that was used has ended")
		}
		s.End(a)
		if _, _, ok := s.Lookup(a); ok {
			t.Error("a session that was ended goes on")
		}
		if _, _, ok := s.Lookup("nonsense"); ok {
			t.Error("no session is one")
		}
		// A script that never logs out ends its own sessions, not those of others.
		first, _ := s.Start(p)
		other, _ := s.Start(Principal{Name: AnonymousName})
		k.opts.AnonymousRole = Viewer
		time.Sleep(time.Second)
		for range maxSessions {
			s.Start(p)
		}
		if _, _, ok := s.Lookup(first); ok || len(s.m) != maxSessions+1 {
			t.Errorf("%d sessions", len(s.m))
		}
		if _, _, ok := s.Lookup(other); !ok {
			t.Error("the session of another principal has ended")
		}
	})
}

func TestPatternsForAllTopics(t *testing.T) {
	for pattern, want := range map[string]bool{"*": true, "**": true, "?*": true, "?": false, "[^P]*": false, "Pay*": false} {
		p := Principal{Role: Registrar, Topics: []string{pattern}}
		if got := p.MayRegisterAllTopics(); got != want {
			t.Errorf("%s: got %v", pattern, got)
		}
	}
}
