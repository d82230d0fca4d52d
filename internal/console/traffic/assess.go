package traffic

import (
	"slices"
	"time"
)

const (
	// handful is how many messages may wait or fail in a group that is fine.
	handful = 10
	// usual is how many seconds of traffic may wait: consumers commit every 5 s.
	usual = 10
	// stuckAfter is the least time that a verdict rests on. It is a little less than four rounds.
	stuckAfter = 4*roundInterval - 5*time.Second
	// longJob is how long all offsets of a group may stand still while it works on its first messages.
	longJob = 160 * time.Second
)

// isUsual reports whether a healthy group can have this lag.
func isUsual(lag int64, in float64) bool { return lag <= handful || float64(lag) <= usual*in }

// assessment is what the windows of a group show.
type assessment struct {
	paces     []pace        // by track
	idleLimit time.Duration // after which a queue of a stuck track is stuck
	fails     bool          // whether at least half of the messages came back
	mayFail   bool          // likewise, but perhaps as retries of messages from before the window
}

// assess judges a group by its tracks, and by how many retries and dead letters arrived in the window.
// A backlog does not excuse a group that was stuck before.
func assess(tracks []track, failed float32, pushes bool, last trouble) assessment {
	wasStuck := last.attention == paces[stuck] || last.attention == "stuck-queues"
	var consumed, consumedLately, lagGrowth float32
	var idleLag int64
	var moves, isBusy, worksOff bool
	for _, t := range tracks {
		idle := t.part.idleLag(t.progress, stuckAfter)
		idleLag += idle
		if !t.stale && !t.isRetry {
			consumed += t.window.total().out
			consumedLately += t.window.last(windowLength / 2).total().out
			recent := t.window.behind().last(stuckAfter).total()
			lagGrowth += recent.in - recent.out
			moves = moves || t.window.last(2*roundInterval).total().out > 0
			isBusy = isBusy || !t.window.isUsual(float32(t.lag-t.part.idleLag(t.progress, 2*roundInterval)))
			worksOff = worksOff || t.worksOffBacklog()
		}
	}
	a := assessment{paces: make([]pace, len(tracks)), idleLimit: stuckAfter}
	a.mayFail = failed > handful && 2*failed >= consumed
	// When traffic ends, messages leave the window before their retries do.
	a.fails = a.mayFail && consumed > handful && (consumedLately > 0 || last.attention == "failing")
	if isBusy || idleLag <= handful { // it may just be slow to get there
		a.idleLimit = windowLength
	} else if !moves && !wasStuck { // no other queue shows that messages take less time
		a.idleLimit = longJob
	}
	mayCommitShort := !pushes && idleLag <= handful // some pull consumers always stay one offset behind
	for i, t := range tracks {
		switch isExcused := worksOff && !wasStuck || mayCommitShort || t.mayCommitLater; {
		case !isExcused && t.part.idleLag(t.progress, a.idleLimit) > 0:
			a.paces[i] = stuck
		case !t.stale && !t.isRetry && t.lag > 0:
			a.paces[i] = t.trend(worksOff && lagGrowth < 0)
		}
	}
	return a
}

// trend returns the pace of a track in which messages wait and no queue is stuck.
func (t track) trend(groupWorksOff bool) pace {
	recent := t.window.last(stuckAfter).total()
	moves, hasIdleQueue := t.out > 0, t.part.idleLag(t.progress, stuckAfter) > 0
	isSmall := t.window.isUsual(float32(t.lag))
	isYoung := float32(t.lag) <= recent.in
	switch {
	case !hasIdleQueue && (moves && (isSmall || isYoung) || isSmall && t.delay < float32(stuckAfter.Milliseconds())):
		return fine
	case isSmall, recent.out == 0, t.mayCommitLater && !moves:
		return unsure
	case t.gain() > 0:
		return catchingUp
	case !isYoung && t.keepsGrowing() && (!groupWorksOff || t.worksOffBacklog()): // only another backlog excuses it
		return fallingBehind
	}
	return unsure
}

// gain returns by how many messages a second the backlog has lately shrunk, NaN if that is unknown.
func (t track) gain() float64 {
	w := t.window.behind()
	recent, all := w.last(stuckAfter).total(), w.total()
	arrivals := recent.in / recent.seconds
	if w.isFull() { // a pause between two bursts is no gain
		arrivals = max(arrivals, all.in/all.seconds)
	}
	return float64(recent.out/recent.seconds - arrivals)
}

// worksOffBacklog reports whether a backlog shrinks, or did until the last reading.
func (t track) worksOffBacklog() bool {
	shrinks := func(w window) bool {
		w = w.behind().last(stuckAfter)
		isSteady := len(w) > 1 && w[len(w)-1].out > 0 && w[len(w)-2].out > 0 // not just one late commit
		return isSteady && !w.isUsual(w.total().out-w.total().in)
	}
	return shrinks(t.window) || shrinks(t.window[:max(0, len(t.window)-1)])
}

// keepsGrowing reports whether the lowest lag rose from each third of the backlog's time to the next, or from
// half to half once messages wait for longer than the window. Bursts and uneven commits raise only the highest.
func (t track) keepsGrowing() bool {
	w := t.window.behind()
	if first := slices.IndexFunc(w, func(x interval) bool { return x.out > 0 }); first > 0 {
		w = w[first+1:] // any lag grows until the first jobs end
	}
	third, all := len(w)/3, w.total()
	early, middle, late := w[:third].total().lag, w[third:len(w)-third].total().lag, w[len(w)-third:].total().lag
	if outlastsWindow := w.isFull() && late > all.in; outlastsWindow {
		return w[:len(w)/2].total().lag < w[len(w)/2:].total().lag
	}
	levelsOff := float32(t.lag)-late < (late-early)/4 // a steady growth would add (late-early)/2
	return third > 1 && early < middle && middle < late && !levelsOff && !w.isUsual(late-early)
}
