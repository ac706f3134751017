package env

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// Loops is the loops of one server.
type Loops struct {
	running sync.WaitGroup
	// Closing quit asks the loops to finish what they do. The end of ctx cuts that off.
	quit   chan struct{}
	ctx    context.Context
	cancel context.CancelFunc
	// lastBeat is in Unix milliseconds.
	lastBeat atomic.Int64
}

// NewLoops returns a group in which nothing runs yet.
func NewLoops() *Loops {
	ctx, cancel := context.WithCancel(context.Background())
	return &Loops{quit: make(chan struct{}), ctx: ctx, cancel: cancel}
}

// Go runs a function that Stop waits for.
func (g *Loops) Go(do func(context.Context)) {
	g.running.Go(func() { do(g.ctx) })
}

// Context ends when the loops are cut off.
func (g *Loops) Context() context.Context { return g.ctx }

// Quit is closed when the loops are to finish.
func (g *Loops) Quit() <-chan struct{} { return g.quit }

// Stopping reports whether a loop has to end: the server stops, or its own context is over.
func (g *Loops) Stopping(ctx context.Context) bool {
	select {
	case <-g.quit:
		return true
	case <-ctx.Done():
		return true
	default:
		return false
	}
}

// Sleep waits for a duration, unless the loop is woken or has to end. wake may be nil.
func (g *Loops) Sleep(ctx context.Context, duration time.Duration, wake <-chan struct{}) {
	timer := time.NewTimer(duration)
	defer timer.Stop()

	select {
	case <-timer.C:
	case <-wake:
	case <-g.quit:
	case <-ctx.Done():
	}
}

// Stop lets what is under way finish, and cuts it off when grace ends. What is cut off is found again at the next start.
func (g *Loops) Stop(grace context.Context) {
	close(g.quit)

	done := make(chan struct{})
	go func() {
		g.running.Wait()
		close(done)
	}()

	select {
	case <-done:
	case <-grace.Done():
	}

	g.Cancel()
	<-done
}

// Cancel cuts off whatever the loops do.
func (g *Loops) Cancel() { g.cancel() }

// Beat shows that the worker runs, or on a standby the loop that waits to take over.
func (g *Loops) Beat() { g.lastBeat.Store(time.Now().UnixMilli()) }

// LastBeat returns when Beat was last called, or the zero time if it never was.
func (g *Loops) LastBeat() time.Time {
	if last := g.lastBeat.Load(); last != 0 {
		return time.UnixMilli(last)
	}
	return time.Time{}
}

// Signal wakes a loop that sleeps on it. A loop that is busy wakes once, however often it was signalled.
type Signal chan struct{}

// NewSignal returns a Signal that is not set.
func NewSignal() Signal { return make(Signal, 1) }

// Wake sets the signal. It never blocks.
func (s Signal) Wake() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// Clear takes back a Wake that the loop has not seen yet.
func (s Signal) Clear() {
	select {
	case <-s:
	default:
	}
}
