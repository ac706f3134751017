package source

import (
	"fmt"
	"runtime/debug"
	"sync"
	"sync/atomic"
)

// Group runs functions side by side. Wait passes a panic on to its caller,
// who can recover it: in a goroutine of its own it would end the process.
type Group struct {
	wg     sync.WaitGroup
	caught atomic.Pointer[string]
}

// Go runs f in a new goroutine.
func (t *Group) Go(f func()) {
	t.wg.Go(func() {
		defer func() {
			if p := recover(); p != nil {
				s := fmt.Sprintf("%v\n%s", p, debug.Stack())
				t.caught.CompareAndSwap(nil, &s)
			}
		}()

		f()
	})
}

// Wait returns when all functions have.
func (t *Group) Wait() {
	t.wg.Wait()
	if s := t.caught.Load(); s != nil {
		panic(*s)
	}
}
