package main

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/lab"
)

// readersPlay is what `readers` does with each reader.
type readersPlay struct {
	faults        string
	healthy, hold time.Duration

	mu  sync.Mutex // guards out
	out *json.Encoder
}

func readersCommand() *cobra.Command {
	var dir, name string
	var list bool
	var play readersPlay
	cmd := &cobra.Command{
		Use:   "readers [flink|connect|mirror|spring|quix]...",
		Short: "Run real software that reads from Kafka, redeploy it and break it",
		Long: `Run real software on a running lab: all readers, or those named. Each gets healthy,
is redeployed, gets healthy again and is broken. One JSON line for each of these
states holds the offsets, group state and task states that prove it.
A lab can run each reader once. mirror starts a second lab, NAME-dc1, as its source.`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			readers, err := lab.FindReaders(args)
			if err != nil {
				return usage(err)
			}
			if _, err := readers[0].Fault(play.faults); err != nil && play.faults != "" {
				return usage(err)
			}
			if list {
				return printJSON(cmd, readers)
			}
			c, err := lab.Open(dir, name, progress)
			if err != nil {
				return err
			}
			defer c.Close()
			play.out = json.NewEncoder(cmd.OutOrStdout())
			errs := make([]error, len(readers))
			var playing sync.WaitGroup
			for i, reader := range readers {
				playing.Go(func() { errs[i] = play.run(cmd.Context(), c, reader) })
			}
			playing.Wait()
			return errors.Join(errs...)
		},
	}
	f := cmd.Flags()
	f.StringVar(&name, "name", "klab", "name of the lab")
	f.StringVar(&dir, "dir", ".klab", "folder of run state and logs")
	f.BoolVar(&list, "list", false, "print the readers with their faults and sources, and run nothing")
	f.StringVar(&play.faults, "faults", "", "break each reader by its fault of this set: tuning, held-out or held-out-2 (default none)")
	f.DurationVar(&play.healthy, "healthy", 0, "further healthy time after the redeploy")
	f.DurationVar(&play.hold, "hold", 0, "how long a fault is kept once it shows")
	return cmd
}

func (p *readersPlay) run(ctx context.Context, c *lab.Cluster, reader lab.Reader) (err error) {
	r, err := c.StartReader(ctx, reader)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Stop(context.WithoutCancel(ctx))) }()
	if err := p.prove(ctx, r, "healthy", r.WaitHealthy, 0); err != nil {
		return err
	}
	if err := r.Redeploy(ctx); err != nil {
		return err
	}
	if err := p.prove(ctx, r, "redeployed", r.WaitHealthy, p.healthy); err != nil || p.faults == "" {
		return err
	}
	fault, err := r.Fault(p.faults)
	if err != nil {
		return err
	}
	if err := r.Break(ctx, fault); err != nil {
		return err
	}
	return p.prove(ctx, r, fault.Name, func(ctx context.Context) (lab.ReaderChange, error) { return r.WaitBroken(ctx, fault) }, p.hold)
}

// prove waits for a state, prints it and keeps it for a while.
func (p *readersPlay) prove(ctx context.Context, r *lab.RunningReader, state string, wait func(context.Context) (lab.ReaderChange, error), keep time.Duration) error {
	change, err := wait(ctx)
	if err != nil {
		return err
	}
	p.mu.Lock()
	err = p.out.Encode(struct {
		Reader  string `json:"reader"`
		State   string `json:"state"`
		Connect string `json:"connect,omitempty"`
		lab.ReaderChange
	}{r.Name, state, r.Connect, change})
	p.mu.Unlock()
	if err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(keep):
		return nil
	}
}
