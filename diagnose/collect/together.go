package collect

import (
	"context"
	"fmt"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"
)

// together runs functions side by side. Wait passes a panic on to its caller,
// who can recover it: in a goroutine of its own it would end the process.
type together struct {
	wg     sync.WaitGroup
	caught atomic.Pointer[string]
}

func (t *together) Go(f func()) {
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

func (t *together) Wait() {
	t.wg.Wait()
	if s := t.caught.Load(); s != nil {
		panic(*s)
	}
}

func halfOf(ctx context.Context) (context.Context, context.CancelFunc) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, time.Until(deadline)/2)
}
