package registry

// Conditional offers the write methods of [Registry] with a precondition. If the precondition fails, a method
// changes nothing, and returns zero values and the precondition's error.
type Conditional struct {
	reg          *Registry
	precondition func(*Snapshot) error
}

// If returns the registry's write operations with check as their precondition. A nil check always passes.
//
// Each operation calls check once with the current snapshot, atomically with the write. check runs under the write
// lock, so it must not block or call methods of the Registry.
func (r *Registry) If(check func(*Snapshot) error) Conditional {
	return Conditional{reg: r, precondition: check}
}
