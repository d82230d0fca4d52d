package registry

// Conditional changes a registry only if a precondition holds. Its methods are those of [Registry].
// If the precondition fails, they change nothing and return zero values and its error.
type Conditional struct {
	reg   *Registry
	check func(*Snapshot) error
}

// If returns the registry's write operations with a precondition; nil always holds. check is called
// once per operation with the current snapshot, and no other change comes between it and the operation.
// It runs under the writers' lock, so it must not block or call methods of the Registry.
func (r *Registry) If(check func(*Snapshot) error) Conditional {
	return Conditional{reg: r, check: check}
}
