package lab

import (
	"context"
	"errors"
	"io"
	"syscall"
	"time"
)

// Kubernetes' pauses before it restarts a container, and its grace period.
const (
	firstRestartPause = 10 * time.Second
	lastRestartPause  = 5 * time.Minute
	gracePeriod       = 30 * time.Second
)

// shutdown ends a process in good order.
type shutdown func(ctx context.Context, p Proc, stdin io.Closer) error

func terminate(ctx context.Context, p Proc, _ io.Closer) error {
	return p.stop(ctx, syscall.SIGTERM, gracePeriod)
}

// supervised is a reader's process, which is started again whenever it ends by itself.
type supervised struct {
	r       *RunningReader
	program Program
	proc    Proc
	stdin   io.Closer
	unwatch func(context.Context) error
}

// supervise starts the reader's program. A redeploy ends it by shut, and starts it again.
func (r *RunningReader) supervise(ctx context.Context, program Program, shut shutdown) error {
	s := &supervised{r: r, program: program}
	if err := s.launch(); err != nil {
		return err
	}
	r.onStop(func(ctx context.Context) error {
		return errors.Join(s.proc.stop(ctx, syscall.SIGKILL, gracePeriod), r.c.forget(r.Name))
	})
	s.unwatch = r.background(ctx, s.watch)
	r.redeploy = func(redeploying context.Context) error {
		if err := errors.Join(s.unwatch(redeploying), shut(redeploying, s.proc, s.stdin)); err != nil {
			return err
		}
		if err := s.launch(); err != nil {
			return err
		}
		s.unwatch = r.background(ctx, s.watch)
		return nil
	}
	return nil
}

func (s *supervised) launch() (err error) {
	if s.stdin != nil {
		_ = s.stdin.Close() // a shutdown may have done so
	}
	s.proc, s.stdin, err = s.r.c.StartProgram(s.r.Name, s.program)
	return err
}

func (s *supervised) watch(ctx context.Context) error {
	for pause := firstRestartPause; ; pause = min(2*pause, lastRestartPause) {
		if err := poll(ctx, time.Second, "the end of "+s.r.Name, func(context.Context) (bool, error) { return !s.proc.Alive(), nil }); err != nil {
			return err
		}
		s.r.c.progress(s.r.Name + " has ended, and is restarted in " + pause.String())
		if err := sleep(ctx, pause); err != nil {
			return err
		}
		if err := s.launch(); err != nil {
			return err
		}
	}
}

// arguments are those that the programs in readers/ take.
func (r *RunningReader) arguments() []string {
	return []string{r.c.Info().Bootstrap, r.Group, r.Topic, r.dir}
}
