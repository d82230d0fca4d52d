package registry

import (
	"crypto/rand"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"weak"
)

// Options configure a registry. The zero value is valid.
type Options struct {
	// Now returns the time with a monotonic reading; time.Now by default.
	Now func() time.Time
	// Rules are the initial rules; nil means DefaultRules.
	Rules *Rules
	// KV is the initial key-value table.
	KV KV
	// SaveKV saves a table. It is called before the table becomes visible, and never
	// concurrently. If it is nil, nothing is saved.
	SaveKV func(KV) error
}

// Registry holds the current snapshot and changes it. Its methods may be called concurrently.
type Registry struct {
	now     func() time.Time
	started time.Time
	epoch   string
	saveKV  func(KV) error

	snap      atomic.Pointer[Snapshot]
	digesting sync.Mutex

	// kvMu is held while the key-value table is saved. It must be locked before mu.
	kvMu sync.Mutex

	// mu is held by the writer. Nothing may block while it is held.
	mu        sync.Mutex
	holders   map[Holder]map[string]*lease // leases of each connection by live key
	layouts   layouts
	history   history
	counts    Counts
	refusals  map[uint64]time.Time // time of the last report, by hash
	leftWiped map[string]bool      // broker sets that left while they were wiped, until their master is back
	subs      map[*Subscription]struct{}
	expected  []*expected // see Expect
	pauses    *pauses
	due       time.Time     // when the process is expected to show that it runs
	lastPause time.Time     // end of the last pause
	paused    time.Duration // since the last Sweep
	restored  atomic.Bool   // whether Restore has registered members

	wakeProber chan<- struct{} // see KeepDisconnected
}

// New returns an empty registry with a new epoch.
func New(o Options) *Registry {
	r := &Registry{
		now: o.Now, saveKV: o.SaveKV, epoch: newEpoch(),
		holders: make(map[Holder]map[string]*lease), subs: make(map[*Subscription]struct{}),
		refusals: make(map[uint64]time.Time), layouts: layouts{bySum: make(map[uint64]weak.Pointer[layout])},
		leftWiped: make(map[string]bool),
		counts:    Counts{Removals: make(map[Ended]uint64), Refusals: make(map[Ended]uint64), Conflicts: make(map[string]uint64)},
	}
	if r.now == nil {
		r.now = time.Now
	}
	r.started = r.now()
	r.pauses = &pauses{start: r.started}
	rules := DefaultRules()
	if o.Rules != nil {
		rules = *o.Rules
	}
	kv := &kvTable{spaces: make(map[string]map[string]KVEntry, len(o.KV))}
	for ns, m := range o.KV {
		es := make(map[string]KVEntry, len(m))
		for k, v := range m {
			es[k] = KVEntry{Value: v}
		}
		kv.set(ns, es)
	}
	r.snap.Store(&Snapshot{Epoch: r.epoch, At: r.started, reg: r, kv: kv, rules: &rules, view: newView(), names: new(names), digest: new(topicsDigest)})
	return r
}

// newEpoch returns eight random letters and digits.
func newEpoch() string { return strings.ToLower(rand.Text()[:8]) }

// Snapshot returns the current snapshot.
func (r *Registry) Snapshot() *Snapshot { return r.snap.Load() }

// Started returns when the registry was created.
func (r *Registry) Started() time.Time { return r.started }

// Epoch returns the random identifier of this process's revisions.
func (r *Registry) Epoch() string { return r.epoch }

// SetRules changes the rules and reports the changed settings, including others than the rules,
// as one change.
func (r *Registry) SetRules(rules Rules, changed []ConfigChange, cause Cause) {
	r.update(cause, func(d *draft) {
		d.change.Config = changed
		if rules != *d.next.rules {
			d.next.rules = &rules
			d.next.routesRevision = d.revision()
		}
	})
}

// Report records an event that does not change the registry, such as the start of the process. It
// does not change the revision.
func (r *Registry) Report(c Change) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.report(c)
}

// report is Report with Registry.mu held.
func (r *Registry) report(c Change) {
	c.Revision, c.Step, c.Time = r.Snapshot().Revision, false, r.now()
	r.emit(&c)
}
