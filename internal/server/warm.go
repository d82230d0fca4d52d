package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"fingerpost/config"
	"fingerpost/internal/kvfile"
	"fingerpost/internal/overview"
	"fingerpost/registry"
)

const (
	// registryFile is the name, in dataDir, of the file that keeps the registry and the last day
	// across restarts.
	registryFile = "registry.snapshot"
	// warmInterval is how often the registry is saved if it has changed.
	warmInterval = 10 * time.Second
	// dayInterval is how often the last day is saved if the registry is not.
	dayInterval = time.Minute
	// warmMaxAge is the maximum age of a registry that is restored.
	warmMaxAge = 10 * time.Minute
)

// warmRestart saves the registry and what happened in the last day for the next start, and
// restores both.
type warmRestart struct {
	registry *registry.Registry
	day      *overview.Watcher
	routes   bool           // whether the registry is saved too
	legacy   *config.Legacy // as at the start
	file     *kvfile.File
	log      *slog.Logger
	saved    *saveStatus

	mu            sync.Mutex // one save at a time
	savedRevision uint64     // of the last save
	savedAt       time.Time  // time of the last save
	closed        bool       // after the last save, or if the file is from a newer release
	unsaved       sync.Once
}

func newWarmRestart(cfg *config.Config, r *registry.Registry, day *overview.Watcher, saved *saveStatus, log *slog.Logger) *warmRestart {
	return &warmRestart{
		registry: r,
		day:      day,
		routes:   cfg.WarmRestart,
		legacy:   &cfg.Legacy,
		saved:    saved,
		file:     kvfile.New(filepath.Join(cfg.DataDir, registryFile), nil, checkRegistry),
		log:      log,
	}
}

func (w *warmRestart) maxAge() time.Duration { return cmp.Or(w.legacy.WarmRestartMaxAge, warmMaxAge) }

// restoreAndLog restores what the last process saved and logs the result. Without a usable file
// the registry stays empty.
func (w *warmRestart) restoreAndLog() {
	age, err := w.restore()
	switch s := w.registry.Snapshot(); {
	case errors.Is(err, errNewerFormat):
		w.closed = true
		w.log.Warn(err.Error()+" and is left untouched: routes and the last day are neither restored nor saved; "+
			"run that release, or move the file and its backup away and restart", "file", w.file.Path())
		if w.routes {
			_ = w.saved.record(err)
		}
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		w.log.Warn("what was saved for this start cannot be used", "file", w.file.Path(), "err", err)
	case !w.routes:
	case err != nil:
		w.log.Info("no saved registry: routes become available as brokers register", "file", w.file.Path())
	default:
		w.log.Info("the saved registry was restored and is served until brokers register again", "file", w.file.Path(),
			"brokers", len(s.Groups()), "topics", s.TopicCount(), "age", age.Round(time.Millisecond))
	}
}

func (w *warmRestart) restore() (age time.Duration, err error) {
	data, note, err := w.file.Load()
	switch {
	case err != nil:
		return 0, err
	case len(data) == 0:
		return 0, fs.ErrNotExist
	}
	if note != "" {
		w.log.Warn(note)
	}
	s, err := decodeRegistry(data)
	if err != nil {
		return 0, err
	}
	if s.Day != nil {
		defer w.day.Remember(s.Day) // after the registry is restored
	}
	if !w.routes || s.Image == nil {
		return 0, fs.ErrNotExist
	}
	// Negative if the clock was set back.
	if age = time.Since(s.Taken); age.Abs() > w.maxAge() {
		return age, fmt.Errorf("it is %s old, and the maximum is %s", age.Round(time.Second), w.maxAge())
	}
	return age, w.restoreRoutes(s)
}

func (w *warmRestart) restoreRoutes(s savedRegistry) error {
	for i := range s.Image.Members {
		m := &s.Image.Members[i]
		if limit := w.legacy.WarmRestartLimit; limit > 0 {
			m.Grace = min(limit, cmp.Or(m.Grace, limit))
		}
		if s.version1 { // as the member's next registration will have it
			m.Service = m.Source == registry.FromREST && !w.legacy.Forms
		}
	}
	cause := registry.Cause{Face: "server", Action: "restore"}
	if err := w.registry.Restore(s.Image, cause); err != nil || s.Day == nil {
		return err
	}
	for _, broker := range s.Day.Wiped { // release e2171ea saved wipes only there
		if w.registry.Snapshot().Wiped(broker) == nil {
			w.registry.WipeWritePerm(broker, cause)
		}
	}
	return nil
}

// run saves at the interval until ctx ends.
func (w *warmRestart) run(ctx context.Context, settings func() *config.Config) {
	for last := time.Now(); sleep(ctx, time.Second); { // the interval may change meanwhile
		if time.Since(last) >= cmp.Or(settings().Legacy.WarmRestartInterval, warmInterval) {
			w.save(false)
			last = time.Now()
		}
	}
}

// saveLast saves the registry a last time: brokers that disconnect because the server stops stay
// in the file. If the disk hangs, saveLast returns when ctx ends.
func (w *warmRestart) saveLast(ctx context.Context) {
	last := step{stop: func(context.Context) error { w.save(true); return nil }}
	if err := last.run(ctx); err != nil {
		w.log.Error("the registry could not be saved for the next start", "err", err)
	}
}

// save writes the file if the registry has changed, or before the file becomes too old.
func (w *warmRestart) save(last bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		return
	}
	w.closed = last
	s := w.registry.Snapshot()
	if age := time.Since(w.savedAt); !last && (s.Revision == w.savedRevision && age < w.maxAge()/2 || !w.routes && age < dayInterval) {
		return
	}
	began := time.Now()
	next := savedRegistry{Taken: began, Day: w.day.Memory()}
	if w.routes {
		next.Image = s.Image()
	}
	data, err := encodeRegistry(next)
	if err == nil {
		err = w.file.Save(data)
	}
	if err != nil && !w.routes {
		w.savedAt = began
		w.unsaved.Do(func() { // once, because somebody may want no files here
			w.log.Warn("what happened is not kept for the next start until the file can be saved", "file", w.file.Path(), "err", err)
		})
		return
	}
	if w.saved.recordSince(began, err) != nil {
		w.log.Error("the registry could not be saved for the next start", "err", err)
		return
	}
	w.savedRevision, w.savedAt = s.Revision, began
}
