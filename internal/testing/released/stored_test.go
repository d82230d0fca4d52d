package released

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"

	"fingerpost/internal/testing/nstest"
)

const snapshotFile = "fingerpost/registry.snapshot"

// storedFiles are the recorded files, relative to the home directory of the server.
var storedFiles = []string{
	snapshotFile, "fingerpost/admin-token", "namesrv/kvConfig.json", "namesrv/namesrv.properties",
	"printed.properties", "tokens", "users",
}

// manifest has what is needed to read the recorded files back.
type manifest struct {
	Written        time.Time         `json:"written"`
	Settings       map[string]string `json:"settings"`       // those that were changed
	Authorizations map[string]string `json:"authorizations"` // header values by credential
}

// recordFiles makes a release write each kind of file, and copies the files into its record.
func recordFiles(t *testing.T, p program, r record) {
	t.Helper()
	dir := t.TempDir()
	printed := p.output(t, dir, "-p", "--product-env-name=printed")
	writeFile(t, filepath.Join(dir, "printed.properties"), strings.ReplaceAll(printed, dir, "."))
	m := manifest{Authorizations: writeCredentials(t, p, dir)}

	s := p.serve(t, dir, "--warm-restart-enabled")
	m.Authorizations["admin-token"] = s.authorization
	s.seed()
	s.register(nstest.BrokerConfig{Cluster: "C", Name: "wiped", Addr: "127.0.0.1:4"})
	s.must("DELETE", "/api/v1/brokers/wiped/write-perm", "")
	left := s.register(nstest.BrokerConfig{Cluster: "C", Name: "left", Addr: "127.0.0.1:5"})
	_, err := nstest.Must(left.Unregister())
	check(t, err)
	s.wipeBeforeReturns()
	m.Settings = changeSettings(s)
	s.stop()
	m.Written = time.Now().UTC()

	for _, name := range storedFiles {
		writeFile(t, r.path("home/"+name), readFile(t, filepath.Join(dir, name)))
	}
	writeJSON(t, r.path("home.json"), m)
}

// writeCredentials writes a token and a user for each role, and returns their header values.
func writeCredentials(t *testing.T, p program, dir string) map[string]string {
	t.Helper()
	const password = "only-for-tests"
	hash, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.DefaultCost)
	check(t, err)
	limitsTopics := strings.Contains(p.output(t, dir, "token", "new", "--help"), "--topics")
	authorizations := map[string]string{}
	var users strings.Builder
	for _, role := range []string{"viewer", "registrar", "admin"} {
		args := []string{"token", "new", "--file=tokens", "--name=" + role, "--role=" + role}
		user := []string{role, role, string(hash)}
		if role == "registrar" {
			args, user = append(args, "--brokers=bridge*"), append(user, "bridge*")
			if limitsTopics {
				args, user = append(args, "--topics=Bridged*"), append(user, "Bridged*")
			}
		}
		fmt.Fprintln(&users, strings.Join(user, " "))
		authorizations["token "+role] = "Bearer " + regexp.MustCompile(`fp_\S+`).FindString(p.output(t, dir, args...))
		authorizations["user "+role] = "Basic " + base64.StdEncoding.EncodeToString([]byte(role+":"+password))
	}
	writeFile(t, filepath.Join(dir, "users"), users.String())
	return authorizations
}

// changeSettings saves a new value for each number that the server lets us change, and for
// examples of the other types. It returns those that were accepted.
func changeSettings(s *server) map[string]string {
	wanted := map[string]string{
		"productEnvName":          `生产 a\b`,
		"orderMessageEnable":      "true",
		"massExpiry.limit":        "7m",
		"remoting.frameMaxLength": "33554432",
	}
	for _, item := range s.settings() {
		if n, err := strconv.Atoi(fmt.Sprint(item.Value)); err == nil && n > 0 {
			wanted[item.Key] = strconv.Itoa(n + 1)
		}
	}
	for key, value := range wanted {
		if s.request("PATCH", "/api/v1/config", fmt.Sprintf("{%q:%q}", key, value)).status != http.StatusOK {
			delete(wanted, key)
		}
	}
	return wanted
}

// observeStored starts a program on the recorded files, and reports what it has read from them.
func observeStored(t *testing.T, p program, r record) facts {
	t.Helper()
	var m manifest
	readJSON(t, r.path("home.json"), &m)
	dir := t.TempDir()
	for _, name := range storedFiles {
		content := readFile(t, r.path("home/"+name))
		if name == snapshotFile {
			content = string(shiftSnapshot(t, []byte(content), time.Since(m.Written)))
		}
		writeFile(t, filepath.Join(dir, name), content)
	}
	f := facts{}
	printed := p.output(t, dir, "-p", "-c", "printed.properties")
	f.add("printed settings", regexp.MustCompile(`productEnvName=\S*`).FindString(printed))

	s := p.serve(t, dir, "--warm-restart-enabled")
	f.addRegistry(s)
	f.addReturns(s)
	for _, item := range s.settings() {
		if _, changed := m.Settings[item.Key]; changed {
			value := strings.Replace(fmt.Sprint(item.Value), "32MiB", "33554432", 1) // releases differ in the unit
			f.add("setting "+item.Key, strings.Fields(value)...)
		}
	}
	f.addPermissions(s, "admin-token", m.Authorizations["admin-token"])
	delete(m.Authorizations, "admin-token")
	s.stop()

	s = p.serve(t, dir, "--auth-tokens-file=tokens", "--auth-users-file=users")
	for name, authorization := range m.Authorizations {
		f.addPermissions(s, name, authorization)
	}
	return f
}

// addRegistry adds what seed and recordFiles have registered.
func (f facts) addRegistry(s *server) {
	for _, topic := range []string{"Only-a", "Bridged"} {
		f.add("route "+topic, strings.Fields(string(s.must("GET", "/api/v1/topics/"+topic+"/route", "")))...)
	}
	if strings.Contains(string(s.must("GET", "/api/v1/topics/Only-wiped/route", "")), `"perm":4`) {
		f.add("wiped write permission")
	}
	brokers := string(s.must("GET", "/api/v1/brokers?state=all", ""))
	f.add("brokers", regexp.MustCompile(`"broker(Name|Addr)":"[^"]+"`).FindAllString(brokers, -1)...)
	var entry struct {
		Value string `json:"value"`
	}
	s.get("/api/v1/kv/N/k", &entry)
	f.add("key N/k", fmt.Sprintf("%x", entry.Value))
}

// addPermissions adds the role of a credential, and the broker names that it may register.
func (f facts) addPermissions(s *server, name, authorization string) {
	s.authorization = authorization
	var who struct {
		Role string `json:"role"`
	}
	s.get("/api/v1/whoami", &who)
	f.add(name, "role="+who.Role)
	for _, broker := range []string{"bridge-2", "other"} {
		status := s.request("PUT", "/api/v1/brokers/"+broker+"/members/0", registration).status
		f.add(name, fmt.Sprintf("%s:forbidden=%t", broker, status == http.StatusForbidden))
	}
}
