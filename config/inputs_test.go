package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// loadSetting loads a file and returns the value of key and the warnings. If Load fails, it returns "refused" and the error.
func loadSetting(key, file string, env ...string) (value, messages string) {
	src, _ := newSource(file, env...)
	store, warnings, err := Load(src)
	if err != nil {
		return "refused", err.Error()
	}
	setting, _ := Find(key)
	return setting.Format(store.Current()), strings.Join(warnings, "\n")
}

func messagesMatch(messages, want string) bool {
	return strings.Contains(messages, want) && (messages == "") == (want == "")
}

func TestFilesAsPeopleWriteThem(t *testing.T) {
	for _, c := range []struct{ file, key, want, message string }{
		{file: "listenPort=1\nnamesrvAddr=a:1", key: "listenPort", want: "1"},
		{file: `peers="http://a:1;;b:2"`, key: "peers", want: "a:1;b:2"},
		{file: "# \xb6\xa9\xb5\xa5\nlistenPort=1", key: "listenPort", want: "1"},
		{file: "dataDir=\xb6\xa9", key: "dataDir", want: "¶©", message: "line 1: the value of dataDir looks like GBK"},
		{file: "kvConfigPath=kv # topics", key: "kvConfigPath", want: "kv # topics", message: "line 1: kvConfigPath is read as"},
		{file: "configBlackList='a'", key: "configBlackList", want: "'a'", message: "quotes"},
		{file: "configBlackList=a ; b;", key: "configBlackList", want: "a;b", message: `Java reads "a ; b"`},
		{file: `dataDir="/data"`, key: "dataDir", want: `"/data"`, message: "quotes"},
		{file: "dataDir=${user.home}/a", key: "dataDir", want: "${user.home}/a", message: "not expanded"},
		{file: `dataDir=D:\mq\data`, key: "dataDir", want: "D:mqdata", message: "between directories"},
		{file: "dataDir=C:/Program Files/mq#1", key: "dataDir", want: "C:/Program Files/mq#1"},
		{file: "tls.config.file=tls.properties", key: tlsModeKey, want: "permissive", message: "JAVA_OPT_EXT"},
	} {
		if got, messages := loadSetting(c.key, c.file); got != c.want || !messagesMatch(messages, c.message) {
			t.Errorf("%q: got %q, %q; want %q, %q", c.file, got, messages, c.want, c.message)
		}
	}
}

func TestSavingKeepsComments(t *testing.T) {
	for before, want := range map[string]string{
		"#\xb6\xa9\xb5\xa5\n":         "#\xb6\xa9\xb5\xa5\n",
		"\xff\xfe#\x00\x2d\x4e\n\x00": "#中\n",
	} {
		store, file := open(t, before)
		_, err := store.Update([]byte("productEnvName=a"), cause)
		if err != nil || string(file.text) != want+"productEnvName=a\n" {
			t.Errorf("%q became %q, %v; want %q", before, file.text, err, want+"productEnvName=a\n")
		}
	}
}

func TestJavaOptions(t *testing.T) {
	const (
		enforcing   = " -Dtls.server.mode=enforcing"
		permissive  = " -Dtls.server.mode=permissive"
		certificate = "tls.server.certPath=c\ntls.server.keyPath=k\n"
	)
	dir := t.TempDir()
	tlsFile := func(name, text string) string {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return ` -Dtls.config.file="` + filepath.Join(dir, name) + `"`
	}
	notOfThisMachine := tlsFile("empty", "")
	for _, c := range []struct{ file, opt, ext, want, message string }{
		{ext: "-Xms256m -XX:+UseG1GC -Dfile.encoding=UTF-8", want: "permissive"},
		{ext: "-Xms256m" + enforcing, want: "enforcing", message: selfSignedWarning},
		{ext: enforcing + " -Dtls.test.mode.enable=true", want: "enforcing"},
		{ext: enforcing + " -Dtls.test.mode.enable=false", want: "refused", message: "JAVA_OPT_EXT: tls.server.mode=enforcing needs tls.server.certPath"},
		{ext: enforcing + tlsFile("off", "tls.test.mode.enable=no"), want: "refused", message: "because tls.test.mode.enable=false"},
		{file: "tls.test.mode.enable=false", ext: enforcing + " -Dtls.test.mode.enable=true", want: "refused", message: "rules out"},
		{file: "tls.server.need.client.auth=require", ext: enforcing, want: "refused", message: "auth=require rules out"},
		{file: "tls.server.authClient=true\ntls.server.trustCertPath=t", ext: enforcing, want: "refused", message: "authClient=true rules out"},
		{file: certificate, opt: enforcing, want: "enforcing"},
		{file: certificate, opt: permissive, ext: `"-Xmx1g -Dtls.server.mode=ENFORCING"`, want: "enforcing"},
		{file: certificate, opt: enforcing, ext: permissive, want: "refused", message: "remove one"},
		{file: certificate + "tls.server.mode=permissive", ext: enforcing, want: "refused", message: "line 3 has"},
		{file: certificate + "tls.server.mode=enforcing", ext: permissive, want: "enforcing", message: "line 3 also sets it"},
		{ext: enforcing + tlsFile("a", certificate+"tls.server.mode=disabled\ntls.test.mode.enable=false"), want: "enforcing"},
		{ext: tlsFile("b", "tls.server.authClient=yes"), want: "refused", message: "b line 1: tls.server.authClient"},
		{ext: notOfThisMachine + ".missing", want: "refused", message: "does not exist"},
		{ext: `-Dtls.config.file="` + dir + `"`, want: "refused", message: tlsFileKey},
		{ext: "-Duser.home=/opt", want: "permissive", message: "set HOME"},
		{ext: "-DlistenPort=1", want: "permissive", message: "set FINGERPOST_LISTEN_PORT"},
		{ext: "-Dtls.server.keyPassword=hidden", want: "permissive", message: "without a password"},
		{ext: "-Dtls.client.keyPassword=hidden", want: "permissive", message: "tls.client.keyPassword"},
		{ext: "-Dpeers.tls=on", want: "refused", message: "set FINGERPOST_PEERS_TLS"},
		{file: certificate, opt: enforcing, ext: "-Dtls.server.mode=", want: "refused", message: "emptied"},
		{file: certificate, ext: tlsFile("c", "tls.server.mode=enforcing"), want: "enforcing", message: "does not read the mode from this file"},
		{ext: enforcing + tlsFile("d", certificate), want: "enforcing", message: "certPath applies, although Java ignores it"},
		{file: certificate, ext: enforcing + " -Dtls.server.need.client.auth=require", want: "enforcing", message: "auth applies, although"},
	} {
		got, messages := loadSetting(tlsModeKey, c.file, "JAVA_OPT="+c.opt+notOfThisMachine, "JAVA_OPT_EXT="+c.ext)
		if got != c.want || !messagesMatch(messages, c.message) || strings.Contains(messages, "hidden") {
			t.Errorf("%+v: got %q, %q; want %q, %q and no secret", c, got, messages, c.want, c.message)
		}
	}
	if got, messages := loadSetting("remoting.frameMaxLength", "", "JAVA_OPT=-Dcom.rocketmq.remoting.frameMaxLength=70000"); got != "70000" {
		t.Errorf("the frame length is %s, want 70000: %s", got, messages)
	}
}

func TestEmptyTemplateValues(t *testing.T) {
	for file, want := range map[string]string{
		"null":                         "9876",
		"  {}\r\n":                     "9876",
		"<no value>\n":                 "9876",
		"null\nlistenPort=9877\n":      "9877",
		"null listenPort=9877":         "refused",
		"tls.server.mode=null":         "refused",
		"{tls.server.mode: enforcing}": "refused",
	} {
		if got, messages := loadSetting("listenPort", file); got != want || (messages != "") != (want == "refused") {
			t.Errorf("%q: got %s, %q; want %s", file, got, messages, want)
		}
	}
}
