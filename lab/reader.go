package lab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// Reader is real software that reads from Kafka, with its usual redeploy and three faults.
type Reader struct {
	Name string `json:"name"`
	// Deploy says what Redeploy does.
	Deploy string `json:"deploy"`
	Group  string `json:"group"`
	Topic  string `json:"topic"`
	// Tuning is the fault that rules may be written for. The others are for scoring only.
	Tuning   ReaderFault `json:"tuning"`
	HeldOut  ReaderFault `json:"held_out"`
	HeldOut2 ReaderFault `json:"held_out_2"`

	// retryTopic is the first one, if the reader has any.
	retryTopic string
	// start sets the RunningReader's redeploy.
	start func(context.Context, *RunningReader) error
}

// ReaderFault is one way in which a Reader breaks for its users.
type ReaderFault struct {
	Name string `json:"name"`
	Text string `json:"text"`
	// Source is a public thread that shows the fault.
	Source string `json:"source"`
	// Right is the answer that an operator needs, model-labelled.
	Right string `json:"right"`

	begin func(context.Context, *RunningReader) error
	shows func(ReaderChange) bool
}

// Readers lists what StartReader can start.
func Readers() []Reader {
	return []Reader{flinkReader(), connectReader(), mirrorReader(), springReader(), quixReader()}
}

// FindReaders returns the readers of these names, or all for none.
func FindReaders(names []string) ([]Reader, error) {
	all := Readers()
	var known []string
	for _, r := range all {
		known = append(known, r.Name)
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("reader %q: the lab knows %v", name, known)
		}
	}
	return slices.DeleteFunc(all, func(r Reader) bool { return len(names) > 0 && !slices.Contains(names, r.Name) }), nil
}

// Fault returns the fault of a set: tuning, held-out or held-out-2.
func (r Reader) Fault(set string) (ReaderFault, error) {
	switch set {
	case "tuning":
		return r.Tuning, nil
	case "held-out":
		return r.HeldOut, nil
	case "held-out-2":
		return r.HeldOut2, nil
	}
	return ReaderFault{}, fmt.Errorf("faults %q: want tuning, held-out or held-out-2", set)
}

// RunningReader is a Reader with its input. Only one goroutine may use it at a time.
type RunningReader struct {
	Reader
	// Connect is the REST address of its worker, if it has one.
	Connect string

	c *Cluster
	// input is the cluster that its records are written to.
	input      *Cluster
	dir        string
	connectors []string
	// destination is where Connect's sink writes.
	destination *os.File
	redeploy    func(context.Context) error
	stops       []func(context.Context) error
}

// StartReader fetches and starts a reader. A lab can run each once, since its topics and offsets stay.
func (c *Cluster) StartReader(ctx context.Context, reader Reader) (*RunningReader, error) {
	r := &RunningReader{Reader: reader, c: c, input: c, dir: filepath.Join(c.Info().Dir, reader.Name)}
	if err := os.Mkdir(r.dir, 0o755); err != nil {
		return nil, fmt.Errorf("starting %s, which needs a lab that has not run it before: %w", r.Name, err)
	}
	if err := r.start(ctx, r); err != nil {
		return nil, errors.Join(fmt.Errorf("starting %s: %w", r.Name, err), r.Stop(context.WithoutCancel(ctx)))
	}
	return r, nil
}

// Redeploy replaces the reader's process as its users do.
func (r *RunningReader) Redeploy(ctx context.Context) error {
	if err := r.redeploy(ctx); err != nil {
		return fmt.Errorf("redeploying %s: %w", r.Name, err)
	}
	return nil
}

// Break begins one of the reader's faults, which lasts until Stop.
func (r *RunningReader) Break(ctx context.Context, f ReaderFault) error {
	if err := f.begin(ctx, r); err != nil {
		return fmt.Errorf("breaking %s by %s: %w", r.Name, f.Name, err)
	}
	return nil
}

// Stop ends the reader and its input.
func (r *RunningReader) Stop(ctx context.Context) error {
	var errs []error
	for _, stop := range slices.Backward(r.stops) {
		errs = append(errs, stop(ctx))
	}
	r.stops = nil
	return errors.Join(errs...)
}

func (r *RunningReader) onStop(stop func(context.Context) error) { r.stops = append(r.stops, stop) }

// background runs work until the returned function is called, or Stop.
func (r *RunningReader) background(ctx context.Context, work func(context.Context) error) (stop func(context.Context) error) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() {
		defer close(done)
		if err := work(ctx); ctx.Err() == nil {
			done <- err
		}
	}()
	stop = func(context.Context) error { cancel(); return <-done }
	r.onStop(stop)
	return stop
}
