package mixed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// Options say where a plan is played, and who is asked.
type Options struct {
	// Lab gives version, name, folders and Progress; Play decides the rest.
	Lab lab.Options
	// Oncall is the kafka-oncall binary.
	Oncall string
	// Record is a new or empty folder for truth, answers, evidence and logs.
	Record string
	// Rules are the files whose alerts reach the server during a restart.
	Rules []string
	// Setups are the installations whose channels PlayChannel reads.
	Setups []stage.Setup
}

// drawStage is the stage of one draw, with its plan and its consumers.
type drawStage struct {
	*stage.Stage
	plan                Plan
	hosts               *hosts
	busyCommits, leaves atomic.Int64
}

// Play starts a cluster, plays the plan, records the draw and ends everything that it started.
func Play(ctx context.Context, p Plan, o Options) (Draw, error) {
	return onStage(ctx, p, o, (*drawStage).run)
}

// onStage calls run while the plan's cluster is up.
func onStage[T any](ctx context.Context, p Plan, o Options, run func(*drawStage, context.Context, Options) (T, error)) (d T, err error) {
	if err := stage.MakeRecordFolder(o.Record); err != nil {
		return d, err
	}

	o.Lab = stage.LikeProduction(o.Lab)
	if p.Scenario == Triggers || p.Scenario == Channel {
		o.Lab.SASLAddr, err = lab.FreeAddr()
		if err != nil {
			return d, err
		}
	}
	if p.Scenario == ChannelLoops { // as a popular article reproduces thrashing; it only turns fetch sessions off
		o.Lab.Set = append(o.Lab.Set, cacheSlots(1))
	}
	if p.Scenario == ChannelBrokers {
		o.Lab = withThreeBrokers(o.Lab, true)
	}
	if p.Scenario == Triggers {
		// With one partition, every group's records lie among all of the neighbours' commits.
		o.Lab.OffsetsPartitions = 1
	}
	if p.Scenario.restarts() {
		if err := o.forRestart(p.Scenario); err != nil {
			return d, err
		}
	}

	s := &drawStage{plan: p}
	s.Stage, err = stage.Up(ctx, o.Lab)
	if err != nil {
		return d, err
	}
	defer func() { err = errors.Join(err, s.Down(ctx)) }()

	s.hosts, err = newHosts(ctx, s.Cluster, p.Groups)
	if err != nil {
		return d, err
	}
	defer s.hosts.close()

	return run(s, ctx, o)
}

func (s *drawStage) run(ctx context.Context, o Options) (Draw, error) {
	var background sync.WaitGroup
	defer background.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	background.Go(func() { s.Producer.Run(ctx) })
	apps, err := s.prepareApps(ctx)
	if err != nil {
		return Draw{}, err
	}
	servers := map[stage.Via]*stage.Server{}
	defer func() {
		for _, srv := range servers {
			srv.Close()
		}
	}()
	if err := s.startServers(ctx, o.Oncall, servers); err != nil {
		return Draw{}, err
	}
	if err := s.startNeighbours(ctx, &background); err != nil {
		return Draw{}, err
	}

	s.startScripts(apps, &background)
	var roll errgroup.Group
	if s.plan.Scenario.restarts() {
		roll.Go(func() error { return s.rollBrokers(ctx) })
	}
	stopSampling := s.sampleOffsets(ctx)
	d := Draw{Plan: s.plan, Kafka: o.Lab.Version, Start: s.Start, Dir: o.Record}
	roll.Go(func() error {
		s.WaitUntil(ctx, s.plan.Length)
		d.BusyCommits, d.Leaves = s.busyCommits.Load(), s.leaves.Load()
		return nil
	})
	d.Looks = s.askAll(ctx, o, servers)
	offsets := stopSampling()
	d.Threads = listThreads(servers[stage.ViaServe])
	if err := cmp.Or(roll.Wait(), ctx.Err()); err != nil {
		return d, err
	}

	if err := s.KeepLogs(d.path("logs")); err != nil {
		return d, err
	}
	events, err := countEvents(d.path("logs"))
	if err != nil {
		return d, err
	}
	d.Groups = slices.Clone(d.Groups)
	for i, a := range apps {
		doubt := context.Cause(a.ctx)
		if doubt == nil {
			doubt = checkTruth(observed{a.Group, a.form, offsets[a.Name], events[logName(a.Name)]})
		}
		if doubt != nil {
			d.Groups[i].Doubt = doubt.Error()
		}
	}
	return d, errors.Join(stage.WriteJSON(d.path(drawFile), d), stage.WriteJSON(d.path("offsets.json"), offsets))
}

// startScripts starts the draw's clock, too.
func (s *drawStage) startScripts(apps []*app, background *sync.WaitGroup) {
	s.Start = time.Now()
	s.Progress(fmt.Sprintf("%d groups run; the draw ends in %s", len(apps), s.plan.Length.Duration()))
	for _, a := range apps {
		background.Go(func() {
			if a.form.leadIn != nil {
				a.form.leadIn(a)
			}
			a.faulty.Store(a.waitUntil(a.FaultAt) && a.Sick)
			if a.form.play != nil && a.ctx.Err() == nil {
				a.form.play(a)
			}
		})
	}
}

// prepareApps returns when every group is in its first state, or has failed to get there.
func (s *drawStage) prepareApps(ctx context.Context) ([]*app, error) {
	var apps []*app
	var topics []string
	for _, g := range s.plan.Groups {
		a := &app{Group: g, form: findForm(g.Form), stage: s}
		a.ctx, a.cancel = context.WithCancelCause(ctx)
		apps, topics = append(apps, a), append(topics, a.createTopics()...)
	}
	if err := s.WaitForTopics(ctx, topics); err != nil {
		return nil, err
	}
	if err := s.hosts.startConnect(s.plan.Groups); err != nil {
		return nil, err
	}
	var wg sync.WaitGroup
	for _, a := range apps {
		stage.Sleep(ctx, 100*time.Millisecond) // spreads joins, heartbeats and commits
		wg.Go(func() {
			if a.form.prepare == nil {
				a.startMembers()
			} else {
				a.form.prepare(a)
			}
			if err := context.Cause(a.ctx); err != nil && ctx.Err() == nil {
				s.Progress(fmt.Sprintf("%s didn't start: %v", a.Name, err))
			}
		})
	}
	wg.Wait()
	return apps, ctx.Err()
}
