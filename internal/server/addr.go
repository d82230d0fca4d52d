package server

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"fingerpost/api"
	"fingerpost/config"
	"fingerpost/internal/convert"
)

// URL returns the URL of a server with these settings as seen from its own machine, or "" if it
// does not serve HTTP.
func URL(c *config.Config) string {
	if c.HTTP.Listen == "" || isExposedWithoutAuth(c) {
		return ""
	}
	scheme := "http"
	if c.HTTP.CertFile != "" {
		scheme = "https"
	}
	return scheme + "://" + dialAddr(c.HTTP.Listen) + c.HTTP.BasePath
}

// RemotingAddr returns the address of the remoting port as seen from the server's own machine.
func RemotingAddr(c *config.Config) string { return dialAddr(remotingListenAddr(c)) }

// dialAddr turns a listen address into one to connect to: a server that listens on all addresses
// can be reached at 127.0.0.1.
func dialAddr(listen string) string {
	host, port, _ := net.SplitHostPort(listen)
	if host == "" || host == "0.0.0.0" || host == "::" {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, port)
}

// remotingAddresses returns where brokers and clients reach the remoting port. A caller who reached HTTP at
// its own port, web, by a name of this machine can use that name here, too.
func remotingAddresses(c *config.Config, httpAddr, requestHost string) api.Addresses {
	addrs := api.Addresses{Local: RemotingAddr(c)}
	if isLoopback(remotingListenAddr(c)) {
		return addrs
	}
	if configuredAddrs := configuredSelfAddrs(c); len(configuredAddrs) > 0 {
		addrs.Remote = configuredAddrs[0]
		return addrs
	}
	host, port, _ := net.SplitHostPort(requestHost)
	if host == "" || isLoopback(requestHost) || !strings.HasSuffix(httpAddr, ":"+port) {
		host = outboundIP("192.0.2.1:9", "[2001:db8::1]:9") // reserved for documentation
	}
	if host != "" {
		addrs.Remote = net.JoinHostPort(host, strconv.Itoa(c.ListenPort))
	}
	return addrs
}

// outboundIP returns the address from which this machine connects to the first of these addresses that
// it has a route to. Without any it returns an address in a network without a way out, or "".
func outboundIP(destinations ...string) string {
	for _, addr := range destinations {
		if c, err := net.Dial("udp", addr); err == nil { //nolint:noctx // sends nothing
			defer c.Close()
			return c.LocalAddr().(*net.UDPAddr).IP.String()
		}
	}
	interfaceAddrs, _ := net.InterfaceAddrs()
	for _, a := range interfaceAddrs {
		if n, ok := a.(*net.IPNet); ok && n.IP.IsGlobalUnicast() {
			return n.IP.String()
		}
	}
	return ""
}

// remotingListenAddr returns the listen address of the remoting port.
func remotingListenAddr(c *config.Config) string {
	return net.JoinHostPort(strings.Trim(c.BindAddress, "[]"), strconv.Itoa(c.ListenPort))
}

// adminTokenFileName is the name, in dataDir, of the file with the token created at the first start.
const adminTokenFileName = "admin-token"

// AdminTokenFile returns the file with the token that a server creates at its first start, or ""
// if the settings name credential files, which replace it.
func AdminTokenFile(c *config.Config) string {
	if hasCredentials(c) {
		return ""
	}
	file, _ := filepath.Abs(filepath.Join(c.DataDir, adminTokenFileName)) // for callers in other directories
	return file
}

// signInCommand returns the command that prints a link to sign in to this server. It works for every
// user of this machine who may read the token, also beside other servers.
func signInCommand(c *config.Config) string {
	words := []string{"fingerpost", "ui"}
	if _, err := exec.LookPath(words[0]); err != nil {
		words[0], _ = os.Executable() // started with go run, for example
	}
	home, _ := os.UserHomeDir()
	if serverURL := URL(c); serverURL != "http://127.0.0.1:8876" || c.DataDir != filepath.Join(home, ".local/state/fingerpost") {
		words = append(words, "-s", serverURL)
		if file := AdminTokenFile(c); file != "" {
			words = append(words, "--token-file", file)
		}
	}
	for i, w := range words {
		words[i] = convert.ShellWord(w)
	}
	return strings.Join(words, " ")
}

func hasCredentials(c *config.Config) bool {
	return c.Auth.TokensFile != "" || c.Auth.UsersFile != "" || c.Legacy.CertRolesFile != ""
}
