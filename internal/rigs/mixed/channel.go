package mixed

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

const channelFile = "channel.json"

// ChannelRun is a plan that was played, as far as it has come, and what each Slack showed.
type ChannelRun struct {
	Plan
	Kafka string    `json:"kafka"`
	Start time.Time `json:"start"`
	Until Seconds   `json:"until"`
	// FixedAt is when the last broker was back with a larger fetch session cache.
	FixedAt  Seconds                 `json:"fixed_at,omitempty"`
	Offsets  map[string][]sample     `json:"offsets"`
	Channels map[SetupName][]version `json:"channels"`
	// Losses are the moments at which the broker logged that a group lost a member.
	Losses map[string][]Seconds `json:"losses,omitempty"`
	// Deeds are what the responder did in Slack, and Private what only the responder saw there.
	Deeds   map[SetupName][]deed    `json:"deeds,omitempty"`
	Private map[SetupName][]version `json:"private,omitempty"`
	// Postmortems are read when a run with a responder is over.
	Postmortems map[SetupName][]postmortem `json:"postmortems,omitempty"`
}

// PlayChannel plays the plan before all set-ups at once, and records it every half minute.
func PlayChannel(ctx context.Context, p Plan, o Options) (ChannelRun, error) {
	return onStage(ctx, p, o, (*stage).runChannel)
}

func (s *stage) runChannel(ctx context.Context, o Options) (run ChannelRun, err error) {
	var background sync.WaitGroup
	defer background.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	background.Go(func() { s.producer.run(ctx) })
	apps, err := s.prepareApps(ctx)
	if err != nil {
		return run, err
	}
	servers := map[SetupName]*server{}
	defer func() { err = errors.Join(err, s.closeAndKeep(ctx, servers, o.Record)) }()
	for _, u := range o.Setups {
		srv, err := s.startSetup(ctx, u)
		if err != nil {
			return run, err
		}
		servers[u.Name] = srv
	}
	s.startScripts(apps, &background)
	run = ChannelRun{Plan: s.plan, Kafka: o.Lab.Version, Start: s.start, Offsets: map[string][]sample{}, Channels: map[SetupName][]version{}}
	run.Groups, run.Deeds, run.Private = slices.Clone(run.Groups), map[SetupName][]deed{}, map[SetupName][]version{}
	responders := s.startResponders(ctx, servers, &background)

	var fixedAt atomic.Int64
	scripts, playing := errgroup.WithContext(ctx)
	if s.plan.Scenario == ChannelBrokers {
		scripts.Go(func() error { return s.playBrokers(playing, &fixedAt) })
	}
	scripts.Go(func() error {
		return s.sampleAndSave(playing, run.Offsets, func() error {
			run.Until = s.now()
			run.FixedAt = Seconds(fixedAt.Load())
			for name, srv := range servers {
				run.Deeds[name] = responders[name].listDeeds()
				run.Channels[name], run.Private[name] = srv.listVersions(s.start)
			}
			for i, a := range apps {
				if doubt := context.Cause(a.ctx); doubt != nil {
					run.Groups[i].Doubt = doubt.Error()
				}
			}
			losses, err := readLosses(s.cluster.Info().Dir, s.start)
			run.Losses = losses
			return errors.Join(err, run.save(o.Record))
		})
	})
	if err := scripts.Wait(); err != nil || !s.plan.hasResponder() {
		return run, err
	}
	run.Postmortems = map[SetupName][]postmortem{}
	for _, u := range o.Setups {
		all, exportErr := s.exportPostmortems(ctx, u, o.Record)
		run.Postmortems[u.Name], err = all, errors.Join(err, exportErr)
	}
	return run, errors.Join(err, run.save(o.Record))
}

func (s *stage) startResponders(ctx context.Context, servers map[SetupName]*server, background *sync.WaitGroup) map[SetupName]*responder {
	responders := map[SetupName]*responder{}
	for name, srv := range servers {
		r := &responder{stage: s, server: srv}
		responders[name] = r
		for _, g := range s.plan.Groups {
			background.Go(func() { r.answerGroup(ctx, g) })
		}
	}
	return responders
}

// closeAndKeep ends the servers, and copies their databases and all logs to dir.
func (s *stage) closeAndKeep(ctx context.Context, servers map[SetupName]*server, dir string) (err error) {
	for _, srv := range servers {
		srv.close()
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	for name, srv := range servers {
		for running := srv.proc.Alive(); running; {
			running = sleep(ctx, 100*time.Millisecond) && srv.proc.Alive()
		}
		err = errors.Join(err, s.keepDatabase(name, dir))
	}
	_, logErr := keepLogs(s.cluster.Info().Dir, filepath.Join(dir, "logs"))
	return errors.Join(err, logErr)
}

// sampleAndSave reads the offsets as often as clients commit, until the plan's end.
func (s *stage) sampleAndSave(ctx context.Context, offsets map[string][]sample, save func() error) error {
	for n := 0; sleep(ctx, 5*time.Second); n++ {
		if err := s.addSamples(ctx, offsets); err != nil {
			s.progress(fmt.Sprintf("a sample of the offsets is missing: %v", err))
		}
		if over := s.now() >= s.plan.Length; ctx.Err() == nil && (over || n%6 == 0) {
			if err := save(); err != nil || over {
				return err
			}
		}
	}
	return ctx.Err()
}

func (r ChannelRun) save(dir string) error {
	path := filepath.Join(dir, channelFile)
	if err := writeJSON(path+".new", r); err != nil {
		return err
	}
	err := errors.Join(os.Rename(path+".new", path), os.WriteFile(filepath.Join(dir, "report.txt"), []byte(r.Report()), 0o644))
	for name := range r.Channels {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, string(name)+".txt"), []byte(r.Transcript(name)), 0o644))
	}
	return err
}

// HoldsChannel says whether PlayChannel has recorded in dir.
func HoldsChannel(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, channelFile))
	return err == nil
}

// LoadChannel reads what PlayChannel has recorded in dir so far.
func LoadChannel(dir string) (r ChannelRun, err error) {
	data, err := os.ReadFile(filepath.Join(dir, channelFile))
	if err == nil {
		err = json.Unmarshal(data, &r)
	}
	if err != nil {
		return r, fmt.Errorf("reading the channel in %s: %w", dir, err)
	}
	return r, nil
}
