package httpapi

import "fingerpost/internal/auth"

// reidentify authenticates the request again, because a request that waits can outlast its credential.
func (c *Call) reidentify() (auth.Principal, error) {
	again := &Call{srv: c.srv, Request: c.Request, RequestID: c.RequestID}
	err := again.identify()
	return again.Who, err
}

// Reauthorize refuses a request whose credential has ended while the server waited for a body or a change. A write
// needs unchanged rights, because its handler may have checked them before it read the body.
func (c *Call) Reauthorize() error {
	if c.Operation.Role == auth.None {
		return nil
	}
	who, err := c.reidentify()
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
	who, err := c.reidentify()
	return err != nil || who.Name == auth.AnonymousName
}
