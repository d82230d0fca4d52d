package cli

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/neterr"
	"fingerpost/internal/nsclient"
	"fingerpost/internal/text/lang"
	"fingerpost/internal/text/texttable"
	"fingerpost/remoting/wire"
)

// Exit statuses of the program.
const (
	// OK is success.
	OK = 0
	// Failed means that there was no response, or that the server refused.
	Failed = 1
	// BadUsage means that the command line is invalid.
	BadUsage = 2
	// NotFound means that something does not exist, or that two compared servers differ.
	NotFound = 3
	// Denied means that the server requires a credential, or another role.
	Denied = 4
)

// Error is an error with an exit status.
type Error struct {
	Status int
	Err    error
}

// Error returns the message.
func (e *Error) Error() string { return e.Err.Error() }

// UsageError returns an error about the command line.
func UsageError(format string, args ...any) error {
	return &Error{BadUsage, fmt.Errorf(format, args...)}
}

// ErrDifferent is returned by a comparison that found, and printed, differences. It has no
// message.
var ErrDifferent = &Error{NotFound, errors.New("")}

// Status returns the exit status for an error.
func Status(err error) int {
	if own, ok := errors.AsType[*Error](err); ok {
		return own.Status
	}
	return Failed
}

// ExplainError turns an error of a request to addr into one that says what to do, with its exit
// status.
func ExplainError(err error, addr string) error {
	return explainBehindProxy(err, explainDirect(err, addr), proxyFor(addr))
}

func explainDirect(err error, addr string) error {
	if p, ok := errors.AsType[*api.Problem](err); ok {
		return explainProblem(p, addr)
	}
	if refused, ok := errors.AsType[*nsclient.Error](err); ok {
		// The Java server adds lines with links.
		remark, _, _ := strings.Cut(strings.TrimSpace(refused.Remark), "\n")
		return fmt.Errorf("%s returned %s: %s", addr, refused.Code, remark)
	}

	var unknown x509.UnknownAuthorityError
	var named x509.HostnameError
	var frame *wire.FrameError
	wrongProtocol := isClosed(err) || errors.As(err, &frame)

	switch {
	case errors.Is(err, context.Canceled):
		return errors.New("interrupted")
	case neterr.IsRefused(err) && !IsURL(addr):
		return fmt.Errorf("no server is listening at %s", addr)
	case neterr.IsRefused(err):
		return fmt.Errorf("no server is listening at %s: start one with \"fingerpost serve\", or choose another with --server or %s",
			addr, ServerEnv)
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded):
		return fmt.Errorf("no response from %s in time: check the address, or increase --timeout", addr)
	case errors.As(err, &unknown):
		return fmt.Errorf("the certificate of %s is signed by an unknown authority: pass the authority's PEM file with --ca-cert", addr)
	case errors.As(err, &named) && len(hostsOf(named.Certificate)) == 0:
		advice := "give that server a certificate that names its host"
		if !IsURL(addr) {
			advice = "use --tls unverified, or " + advice
		}
		return fmt.Errorf("the certificate of %s has no subject alternative name, and a common name is not enough: %s",
			addr, advice)
	case errors.As(err, &named) && IsURL(addr):
		return fmt.Errorf("the certificate of %s is for %s: use that name with --server",
			addr, strings.Join(hostsOf(named.Certificate), ", "))
	case wrongProtocol && !IsURL(addr):
		return fmt.Errorf("%s uses another protocol: it must be a remoting port, and --tls and --cert must match its TLS settings", addr)
	case wrongProtocol:
		return fmt.Errorf("%s uses another protocol: --server needs the HTTP port (8876 by default), or https://", addr)
	}
	return fmt.Errorf("%s: %w", addr, err)
}

// hostsOf returns the names and addresses for which a certificate is valid.
func hostsOf(cert *x509.Certificate) []string {
	hosts := slices.Clone(cert.DNSNames)
	for _, ip := range cert.IPAddresses {
		hosts = append(hosts, ip.String())
	}
	return hosts
}

// isClosed reports whether the other side has closed the connection.
func isClosed(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || neterr.IsReset(err)
}

// flagsByParameter has what a user types for a query parameter or a field.
var flagsByParameter = map[string]string{
	"fanout":         "--all-servers",
	"dryRun":         "--dry-run",
	"match":          "PATTERN",
	"at":             "--at",
	"since":          "--since",
	"until":          "--until",
	"kind":           "--kind",
	"type":           "--type",
	"state":          "--state",
	"zone":           "--zone",
	"cluster":        "--cluster",
	"broker":         "--broker",
	"face":           "--face",
	"/value":         "VALUE",
	"/readQueueNums": "--queues",
	"/clusterNames":  "--cluster",
	"/brokerNames":   "--broker",
}

// explainProblem turns a problem returned by the REST API into an error that says what to do.
func explainProblem(p *api.Problem, addr string) error {
	text := cmp.Or(p.Detail, p.Title)
	for _, f := range p.Errors {
		name := f.Parameter
		if f.Pointer != nil {
			name = *f.Pointer
		}
		if !strings.Contains(text, f.Detail) {
			text += fmt.Sprintf(" %s %s.", name, f.Detail)
		}
		if flag := flagsByParameter[name]; flag != "" {
			text = strings.Replace(text, name+" "+f.Detail, flag+" "+f.Detail, 1)
		}
	}

	text = texttable.Printable(text) // a line end in a name would forge a second error
	sentence := strings.TrimSuffix(text, ".")
	l := lang.English
	if s, ok := strings.CutSuffix(text, "。"); ok {
		sentence = s
		l = lang.Chinese
	}

	status := Failed
	switch {
	case p.Status == http.StatusUnauthorized:
		sentence = strings.TrimSuffix(sentence, ". Sign in or send a token") // a command cannot sign in
		status = Denied
		text = sentence + l.Text("; pass a token with FINGERPOST_TOKEN or --token-file. If the server has no tokens file or users file, -c with its settings finds its admin token")
	case slices.ContainsFunc(p.Errors, func(f api.FieldError) bool { return f.Code == "not-a-time" }):
		text = sentence + l.Text("; 22:30, 2025-11-29 and 1d work too")
	case p.Code == "forbidden":
		status = Denied
	case p.Code == api.CodeForeignAnswer && strings.Contains(text, "HTTP request to an HTTPS server"):
		text = sentence + "; use https:// in --server or " + ServerEnv + ", or, behind a proxy, in the proxy's settings"
	case p.Code == api.CodeForeignAnswer:
		text = sentence + "; is this the address of a Fingerpost? If so, check the proxy in front of it"
	case p.Code == "host-not-allowed", p.Code == "not-saved", p.Code == "read-only":
		text += "\n" + p.Help // the help of other codes is written for users of REST
	case p.Code == "no-such-endpoint" && httpapi.ConsolePaths.MatchString(text):
		text = l.Text("only a console has this command: start one with \"fingerpost serve --console\" or \"fingerpost console\"")
	case p.Status == http.StatusNotFound:
		status = NotFound
	}
	return &Error{status, fmt.Errorf("%s: %s", addr, text)}
}
