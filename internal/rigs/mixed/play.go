package mixed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"golang.org/x/sync/errgroup"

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
	Setups []Setup
}

// stage is what all groups of a draw share.
type stage struct {
	plan     Plan
	cluster  *lab.Cluster
	admin    *kadm.Client
	producer *producer
	hosts    *hosts
	progress func(string)
	start    time.Time
	// saslAddr is where the restricted server connects, if there is one.
	saslAddr            string
	busyCommits, leaves atomic.Int64
}

func (s *stage) now() Seconds { return toSeconds(time.Since(s.start)) }

func (s *stage) waitUntil(ctx context.Context, at Seconds) bool {
	return sleep(ctx, time.Until(s.start.Add(at.duration())))
}

// sleep reports whether ctx is still live afterwards.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}

// Play starts a cluster, plays the plan, records the draw and ends everything that it started.
func Play(ctx context.Context, p Plan, o Options) (Draw, error) {
	return onStage(ctx, p, o, (*stage).run)
}

// onStage calls run while the plan's cluster is up.
func onStage[T any](ctx context.Context, p Plan, o Options, run func(*stage, context.Context, Options) (T, error)) (d T, err error) {
	if entries, _ := os.ReadDir(o.Record); len(entries) > 0 {
		return d, fmt.Errorf("%s is not empty: record each draw in a folder of its own", o.Record)
	}
	if err := os.MkdirAll(o.Record, 0o755); err != nil {
		return d, fmt.Errorf("making the draw's folder: %w", err)
	}
	s := &stage{plan: p, progress: o.Lab.Progress}
	if s.progress == nil {
		s.progress = func(string) {}
	}
	o.Lab = likeProduction(o.Lab)
	if p.Scenario == Triggers || p.Scenario == Channel || p.Scenario == Matrix {
		if s.saslAddr, err = lab.FreeAddr(); err != nil {
			return d, err
		}
		o.Lab.SASLAddr = s.saslAddr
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
	if p.Scenario == Matrix && !p.Cure { // broker 1 is the controller, and another one freezes
		o.Lab.Brokers = 3
		o.Lab.OffsetsPartitions = 12
		o.Lab.Set = append(o.Lab.Set, lab.Setting{Key: "offsets.topic.replication.factor", Value: "2"})
	}
	if p.Scenario.restarts() {
		if err := o.forRestart(p.Scenario); err != nil {
			return d, err
		}
	}
	if s.cluster, err = lab.Up(ctx, o.Lab); err != nil {
		return d, err
	}
	defer func() { err = errors.Join(err, s.cluster.Down(context.WithoutCancel(ctx))) }()
	client, err := newProducerClient(s.cluster.Info())
	if err != nil {
		return d, fmt.Errorf("starting the producer: %w", err)
	}
	defer client.Close()
	s.admin, s.producer = kadm.NewClient(client), &producer{client: client, feeds: map[topicPartition]*feed{}}
	if s.hosts, err = newHosts(ctx, s.cluster, p.Groups); err != nil {
		return d, err
	}
	defer s.hosts.close()
	if s.saslAddr != "" {
		if err := s.createRestrictedACLs(ctx); err != nil {
			return d, err
		}
	}
	return run(s, ctx, o)
}

// likeProduction undoes what the lab scales down. Only retention is checked more often
// than by default, so that it deletes within a deadline.
func likeProduction(o lab.Options) lab.Options {
	o.ScrapeInterval, o.NoOwnScrapes, o.OffsetsPartitions, o.HeapMB = 30*time.Second, true, 50, 1024
	o.Set = []lab.Setting{
		{Key: "group.initial.rebalance.delay.ms", Value: "3000"}, {Key: "log.retention.check.interval.ms", Value: "30000"},
		{Key: "group.consumer.session.timeout.ms", Value: "45000"}, {Key: "group.consumer.heartbeat.interval.ms", Value: "5000"},
	}
	return o
}

func (s *stage) run(ctx context.Context, o Options) (Draw, error) {
	var background sync.WaitGroup
	defer background.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	background.Go(func() { s.producer.run(ctx) })
	apps, err := s.prepareApps(ctx)
	if err != nil {
		return Draw{}, err
	}
	servers := map[Via]*server{}
	defer func() {
		for _, srv := range servers {
			srv.close()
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
	d := Draw{Plan: s.plan, Kafka: o.Lab.Version, Start: s.start, Dir: o.Record}
	roll.Go(func() error {
		s.waitUntil(ctx, s.plan.Length)
		d.BusyCommits, d.Leaves = s.busyCommits.Load(), s.leaves.Load()
		return nil
	})
	d.Looks = s.askAll(ctx, o, servers)
	offsets := stopSampling()
	d.Threads = servers[ViaServe].listThreads()
	if err := cmp.Or(roll.Wait(), ctx.Err()); err != nil {
		return d, err
	}

	events, err := keepLogs(s.cluster.Info().Dir, d.path("logs"))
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
	return d, errors.Join(writeJSON(d.path(drawFile), d), writeJSON(d.path("offsets.json"), offsets))
}

// startScripts starts the draw's clock, too.
func (s *stage) startScripts(apps []*app, background *sync.WaitGroup) {
	s.start = time.Now()
	s.progress(fmt.Sprintf("%d groups run; the draw ends in %s", len(apps), s.plan.Length.duration()))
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
func (s *stage) prepareApps(ctx context.Context) ([]*app, error) {
	var apps []*app
	var topics []string
	for _, g := range s.plan.Groups {
		a := &app{Group: g, form: findForm(g.Form), stage: s}
		a.ctx, a.cancel = context.WithCancelCause(ctx)
		apps, topics = append(apps, a), append(topics, a.createTopics()...)
	}
	if err := s.waitForTopics(ctx, topics); err != nil {
		return nil, err
	}
	if err := s.hosts.startConnect(s.plan.Groups); err != nil {
		return nil, err
	}
	var wg sync.WaitGroup
	for _, a := range apps {
		sleep(ctx, 100*time.Millisecond) // spreads joins, heartbeats and commits
		wg.Go(func() {
			if a.form.prepare == nil {
				a.startMembers()
			} else {
				a.form.prepare(a)
			}
			if err := context.Cause(a.ctx); err != nil && ctx.Err() == nil {
				s.progress(fmt.Sprintf("%s didn't start: %v", a.Name, err))
			}
		})
	}
	wg.Wait()
	return apps, ctx.Err()
}

// waitForTopics includes __consumer_offsets, which the first question about a group creates.
// kafkajs gives up on a topic that isn't there yet.
func (s *stage) waitForTopics(ctx context.Context, topics []string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	for {
		_, findErr := s.admin.DescribeGroups(ctx, "kafka-lab")
		_, loadErr := s.admin.ListGroups(ctx)
		ends, listErr := s.admin.ListEndOffsets(ctx, topics...)
		err := errors.Join(findErr, loadErr, listErr, ends.Error())
		if err == nil {
			return nil
		}
		if !sleep(ctx, time.Second) {
			return fmt.Errorf("waiting for topics and coordinators: %w", err)
		}
	}
}
