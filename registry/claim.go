package registry

// Claim says which members (masters and slaves) a caller may renew or remove. By default, these are
// only the members that the caller itself registered over REST.
type Claim struct {
	// Owner is the caller's principal: the identity with which it authenticated.
	Owner string
	// Any means "any owner". It also allows members that someone else registered over REST.
	Any bool
	// Force also allows members that registered over remoting, as RocketMQ brokers do.
	Force bool
	// Addr, if set, is the address that the member must have. This keeps the caller from renewing or removing another
	// program that has since registered the same broker id.
	Addr string
}

// check returns an error if member is nil or the claim does not cover it. remotingConflictCode is
// the error code to use if member registered over remoting.
func (c Claim) check(member *Live, remotingConflictCode string) *Error {
	switch {
	case member == nil:
		return &Error{Kind: NotFound, Code: "member-not-found", Message: "no such member is registered"}
	case member.Source == FromRemoting && !c.Force:
		return conflictError(remotingConflictCode, "", "the broker id is in use by {addr}, which registered over remoting",
			"addr", member.Addr)
	case member.Source == FromREST && member.Owner != c.Owner && !c.Any:
		return conflictError(codeHeldByOtherPrincipal, "", "the broker id belongs to another principal")
	case c.Addr != "" && member.Addr != c.Addr:
		return conflictError(codeTakenOver, "", "the broker id is in use by {addr}", "addr", member.Addr)
	}
	return nil
}

// Covers reports whether the claim allows the caller to renew or remove the member.
func (c Claim) Covers(member *MemberInfo) bool {
	return c.check(&Live{MemberInfo: *member}, codeHeldByRemoting) == nil
}

// Remove removes the member with this broker name and id, and returns its registration. It fails with Conflict if
// the claim does not cover the member; the code is "member-held-by-remoting" if the member registered over remoting.
// A running broker that is removed reappears with its next registration.
func (r *Registry) Remove(name string, id int64, claim Claim, cause Cause) (MemberInfo, error) {
	return r.If(nil).Remove(name, id, claim, cause)
}

// Remove is like [Registry.Remove], but fails unless the precondition of c holds.
func (c Conditional) Remove(name string, id int64, claim Claim, cause Cause) (removed MemberInfo, err error) {
	_, err = c.reg.transact(c.precondition, cause, func(d *draft) error {
		member := d.next.Member(name, id)
		if err := claim.check(member, codeHeldByRemoting); err != nil {
			return err
		}
		d.removeMember(member, OpDeleted, member.ID)
		removed = member.MemberInfo
		return nil
	})
	return removed, err
}
