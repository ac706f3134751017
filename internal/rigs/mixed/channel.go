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

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

const channelFile = "channel.json"

// ChannelRun is a plan that was played, as far as it has come, and what each Slack showed.
type ChannelRun struct {
	Plan
	Kafka string        `json:"kafka"`
	Start time.Time     `json:"start"`
	Until stage.Seconds `json:"until"`
	// FixedAt is when the last broker was back with a larger fetch session cache.
	FixedAt  stage.Seconds                       `json:"fixed_at,omitempty"`
	Offsets  map[string][]sample                 `json:"offsets"`
	Channels map[stage.SetupName][]stage.Version `json:"channels"`
	// Losses are the moments at which the broker logged that a group lost a member.
	Losses map[string][]stage.Seconds `json:"losses,omitempty"`
	// Deeds are what the responder did in Slack, and Private what only the responder saw there.
	Deeds   map[stage.SetupName][]deed          `json:"deeds,omitempty"`
	Private map[stage.SetupName][]stage.Version `json:"private,omitempty"`
	// Postmortems are read when a run with a responder is over.
	Postmortems map[stage.SetupName][]postmortem `json:"postmortems,omitempty"`
}

// PlayChannel plays the plan before all set-ups at once, and records it every half minute.
func PlayChannel(ctx context.Context, p Plan, o Options) (ChannelRun, error) {
	return onStage(ctx, p, o, (*drawStage).runChannel)
}

func (s *drawStage) runChannel(ctx context.Context, o Options) (run ChannelRun, err error) {
	var background sync.WaitGroup
	defer background.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	background.Go(func() { s.Producer.Run(ctx) })
	apps, err := s.prepareApps(ctx)
	if err != nil {
		return run, err
	}
	servers := map[stage.SetupName]*stage.Server{}
	defer func() { err = errors.Join(err, s.CloseAndKeep(ctx, servers, o.Record)) }()
	for _, u := range o.Setups {
		srv, err := s.startSetup(ctx, u)
		if err != nil {
			return run, err
		}
		servers[u.Name] = srv
	}
	s.startScripts(apps, &background)
	run = ChannelRun{Plan: s.plan, Kafka: o.Lab.Version, Start: s.Start, Offsets: map[string][]sample{}, Channels: map[stage.SetupName][]stage.Version{}}
	run.Groups, run.Deeds, run.Private = slices.Clone(run.Groups), map[stage.SetupName][]deed{}, map[stage.SetupName][]stage.Version{}
	responders := s.startResponders(ctx, servers, &background)

	var fixedAt atomic.Int64
	scripts, playing := errgroup.WithContext(ctx)
	if s.plan.Scenario == ChannelBrokers {
		scripts.Go(func() error { return s.playBrokers(playing, &fixedAt) })
	}
	scripts.Go(func() error {
		return s.sampleAndSave(playing, run.Offsets, func() error {
			run.Until = s.Now()
			run.FixedAt = stage.Seconds(fixedAt.Load())
			for name, srv := range servers {
				run.Deeds[name] = responders[name].listDeeds()
				run.Channels[name], run.Private[name] = srv.ListVersions(s.Start)
			}
			for i, a := range apps {
				if doubt := context.Cause(a.ctx); doubt != nil {
					run.Groups[i].Doubt = doubt.Error()
				}
			}
			losses, err := readLosses(s.Cluster.Info().Dir, s.Start)
			run.Losses = losses
			return errors.Join(err, run.save(o.Record))
		})
	})
	if err := scripts.Wait(); err != nil || !s.plan.hasResponder() {
		return run, err
	}
	run.Postmortems = map[stage.SetupName][]postmortem{}
	for _, u := range o.Setups {
		all, exportErr := s.exportPostmortems(ctx, u, o.Record)
		run.Postmortems[u.Name], err = all, errors.Join(err, exportErr)
	}
	return run, errors.Join(err, run.save(o.Record))
}

func (s *drawStage) startResponders(ctx context.Context, servers map[stage.SetupName]*stage.Server, background *sync.WaitGroup) map[stage.SetupName]*responder {
	responders := map[stage.SetupName]*responder{}
	for name, srv := range servers {
		r := &responder{stage: s, server: srv}
		responders[name] = r
		for _, g := range s.plan.Groups {
			background.Go(func() { r.answerGroup(ctx, g) })
		}
	}
	return responders
}

// sampleAndSave reads the offsets as often as clients commit, until the plan's end.
func (s *drawStage) sampleAndSave(ctx context.Context, offsets map[string][]sample, save func() error) error {
	for n := 0; stage.Sleep(ctx, 5*time.Second); n++ {
		if err := s.addSamples(ctx, offsets); err != nil {
			s.Progress(fmt.Sprintf("a sample of the offsets is missing: %v", err))
		}
		if over := s.Now() >= s.plan.Length; ctx.Err() == nil && (over || n%6 == 0) {
			if err := save(); err != nil || over {
				return err
			}
		}
	}
	return ctx.Err()
}

func (r ChannelRun) save(dir string) error {
	path := filepath.Join(dir, channelFile)
	if err := stage.WriteJSON(path+".new", r); err != nil {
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
