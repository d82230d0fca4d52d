package handlers

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"fingerpost/internal/overview"
)

// result is the result of a check.
type result struct {
	name string
	err  error
}

// probe runs the checks of a probe. Healthy includes all others.
func (h *Handler) probe(p Probe) []result {
	out := []result{{"serving", nil}}
	run := func(name string, err error) { out = append(out, result{name, err}) }
	if p >= Ready {
		run("not-stopping", h.notStopping())
		run("warmed-up", h.warmedUp())
	}
	for _, c := range h.deps.Checks {
		if c.Probe == p || p == Healthy {
			run(c.Name, c.Run())
		}
	}
	if p == Healthy {
		o := h.deps.Overview.Recent()
		run("topics", topicsWork(o))
		run("brokers", nobodyLeft(o))
	}
	return out
}

// topicsWork returns an error if clients cannot use some topics.
func topicsWork(o *overview.Answer) error {
	if o.Reach.Unwritable()+o.Reach.Unreadable() == 0 {
		return nil
	}
	return errors.New(o.Answer.Text)
}

// nobodyLeft returns an error if brokers left and are not back.
func nobodyLeft(o *overview.Answer) error {
	names := o.Gone()
	if len(names) == 0 {
		return nil
	}
	return fmt.Errorf("%s left; brokers that are not back: %d", names[0], len(names))
}

func (h *Handler) notStopping() error {
	if h.stopping.Load() {
		return errors.New("the server is about to stop")
	}
	return nil
}

func (h *Handler) warmedUp() error {
	if in := h.deps.Registry.Snapshot().ReadyIn(); in > 0 {
		return errors.New("routes are available in " + in.String())
	}
	return nil
}

// livez reports whether the process works.
//
//	@ID	livez
//	@Summary	Fails if the process must be restarted
//	@Tags	probes
//	@Param	verbose	query	boolean	false	"Return all checks, not only one that fails."
//	@Success	200	{string}	string	"all checks pass"
//	@Failure	503	{string}	string	"a check fails"
//	@Router	/livez [get]
func (h *Handler) livez(c *call) (reply, error) { return c.health(Live) }

// readyz reports whether the server is ready for traffic.
//
//	@ID	readyz
//	@Summary	Fails if the server should get no traffic
//	@Tags	probes
//	@Param	verbose	query	boolean	false	"Return all checks, not only one that fails."
//	@Success	200	{string}	string	"all checks pass"
//	@Failure	503	{string}	string	"a check fails"
//	@Router	/readyz [get]
func (h *Handler) readyz(c *call) (reply, error) { return c.health(Ready) }

// healthz reports whether an operator should act.
//
//	@ID	healthz
//	@Summary	Fails if an operator should act
//	@Tags	probes
//	@Param	verbose	query	boolean	false	"Return all checks, not only one that fails."
//	@Success	200	{string}	string	"all checks pass"
//	@Failure	503	{string}	string	"a check fails"
//	@Router	/healthz [get]
func (h *Handler) healthz(c *call) (reply, error) { return c.health(Healthy) }

// health runs a probe and returns 200 or 503, with the first failing check in the body, or all
// checks for ?verbose.
func (c *call) health(p Probe) (reply, error) {
	var b strings.Builder
	status, verbose := http.StatusOK, c.query.flag("verbose")
	for _, k := range c.h.probe(p) {
		switch {
		case k.err != nil && (verbose || status == http.StatusOK):
			fmt.Fprintf(&b, "[-] %s failed: %s\n", k.name, k.err)
			status = http.StatusServiceUnavailable
		case k.err == nil && verbose:
			fmt.Fprintf(&b, "[+] %s ok\n", k.name)
		}
	}
	last := "ok\n"
	if status != http.StatusOK {
		last = "failing\n"
		c.Header()["Retry-After"] = []string{"1"}
	}
	return reply{status: status, raw: []byte(b.String() + last), contentType: typeText[0]}, nil
}
