package httpapi

import "fingerpost/internal/auth"

// reauthenticate authenticates the request again, because a request that waits can outlast its credential.
func (c *Call) reauthenticate() (auth.Principal, error) {
	recheck := &Call{srv: c.srv, Request: c.Request, RequestID: c.RequestID}
	err := recheck.authenticate()
	return recheck.Who, err
}

// Reauthorize refuses a request whose credential expired or was revoked while the server waited for the body or for a
// change. For a write, the caller's rights must also be unchanged, because the handler may have checked them before it
// read the body.
func (c *Call) Reauthorize() error {
	if c.Operation.Role == auth.None {
		return nil
	}
	who, err := c.reauthenticate()
	if err != nil {
		return err
	}
	isAdmitted := who.Name == c.Who.Name && who.Role >= c.Operation.Role
	if isAdmitted && (c.IsRead() || who.HasSameRights(&c.Who)) {
		return nil
	}
	return NewProblem("unauthenticated", "The credential has ended or changed since the request began.")
}

// Authorized reports whether the caller's credential is still valid and sufficient.
func (c *Call) Authorized() bool { return c.Reauthorize() == nil }

// IsAnonymous reports whether the request lacks a credential that is still valid.
func (c *Call) IsAnonymous() bool {
	who, err := c.reauthenticate()
	return err != nil || who.Name == auth.AnonymousName
}
