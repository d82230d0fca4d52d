package registry

// Claim is which registrations a caller may change.
type Claim struct {
	// Owner is the caller's principal.
	Owner string
	// Any allows members of other principals.
	Any bool
	// Force allows members registered over remoting.
	Force bool
	// Addr is the address that the member must have, or "": another program may have registered the id since.
	Addr string
}

// check returns an error if the claim does not cover l, which may be nil. byRemoting is the code
// of a conflict with a member registered over remoting.
func (c Claim) check(l *Live, byRemoting string) *Error {
	switch {
	case l == nil:
		return &Error{Kind: NotFound, Code: "member-not-found", Message: "no such member is registered"}
	case l.Source == FromRemoting && !c.Force:
		return conflict(byRemoting, "", "the broker id is in use by {addr}, which registered over remoting", "addr", l.Addr)
	case l.Source == FromREST && l.Owner != c.Owner && !c.Any:
		return conflict(heldByOther, "", "the broker id belongs to another principal")
	case c.Addr != "" && l.Addr != c.Addr:
		return conflict(takenOver, "", "the broker id is in use by {addr}", "addr", l.Addr)
	}
	return nil
}

// Remove removes the member with this broker name and id, and returns its registration. If by
// does not cover the member, the error is Conflict, with the code "member-held-by-remoting" for
// one registered over remoting. Such a broker returns with its next registration.
func (r *Registry) Remove(name string, id int64, by Claim, cause Cause) (MemberInfo, error) {
	return r.If(nil).Remove(name, id, by, cause)
}

// Remove is [Registry.Remove] with the precondition.
func (c Conditional) Remove(name string, id int64, by Claim, cause Cause) (removed MemberInfo, err error) {
	_, err = c.reg.transact(c.check, cause, func(d *draft) error {
		l := d.next.Member(name, id)
		if err := by.check(l, heldByRemoting); err != nil {
			return err
		}
		d.removeLive(l, OpDeleted, l.ID)
		removed = l.MemberInfo
		return nil
	})
	return removed, err
}
