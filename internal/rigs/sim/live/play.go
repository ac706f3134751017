// Package live plays a drawn scenario in real time, with real brokers, consumers and kafka-oncall servers. It leaves
// a folder of logs, from which it reads the truth for the simulator's judge. All times count from the draw's start.
//
// The truth comes from the consumers' reports, __consumer_offsets, and the libraries' and brokers' logs. Unlike in
// production, work is a sleep, records are tiny, and a transaction has only offsets. The member that sends no
// SyncGroup is made of raw requests. Neither library takes its partitions in turn, so a consumer that should do so
// polls ahead and builds its own batches. As in the simulator, there are no broker metrics.
package live

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/driver"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/internal/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

const (
	labName = "play"
	// tick is how late an event may be.
	tick      = 200 * time.Millisecond
	saveEvery = 15 * time.Second
)

var errOver = errors.New("the run is over")

// Options say how much of a scenario is played, and who watches.
type Options struct {
	// LeadIn is the last part of the draw's lead-in, and Length the first part of the time after it.
	LeadIn, Length time.Duration
	// Oncall is the kafka-oncall binary, and Deploy the folder with its alert rules and routes.
	Oncall, Deploy string
	// Openers get a server and a Slack each.
	Openers []Opener
	// Folder must be new or empty.
	Folder string
	// Lab gives the version, the cache and Progress.
	Lab lab.Options
}

// stage is a run in progress. Its loop alone touches the clock, the groups' processes, and what changes in the recording.
type stage struct {
	Recording
	Oncall, Deploy string
	cluster        *lab.Cluster
	programs       map[draw.Client]lab.Program
	slacks         map[Opener]*slackdouble.Server
	clock          driver.Clock
	// playing ends with the run, which fail ends early.
	playing   context.Context
	fail      context.CancelCauseFunc
	handed    chan func()
	consumers sync.WaitGroup
}

// Play records a run in a folder, and ends all that it has started. What was played before an error can be loaded too.
func Play(ctx context.Context, scenario draw.Scenario, o Options) (err error) {
	s := &stage{
		Recording: Recording{Folder: o.Folder, Scenario: scenario, Kafka: o.Lab.Version, From: draw.LeadIn - o.LeadIn, End: draw.LeadIn + o.Length},
		Oncall:    o.Oncall, Deploy: o.Deploy, slacks: map[Opener]*slackdouble.Server{}, handed: make(chan func()),
	}
	o.Lab.Dir, o.Lab.Name = o.Folder, labName
	if s.cluster, err = lab.Up(ctx, likeTheModel(o.Lab)); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.cluster.Down(context.WithoutCancel(ctx))) }()
	if s.programs, err = buildPrograms(ctx, s.cluster, scenario.Groups); err != nil {
		return err
	}
	client, err := s.connectProducer()
	if err != nil {
		return err
	}
	defer client.Close()
	if err := createTopics(ctx, client, scenario.Groups); err != nil {
		return err
	}
	for _, by := range o.Openers {
		if s.slacks[by], err = slackdouble.Start("127.0.0.1:0", slackdouble.Options{}); err != nil {
			return err
		}
		defer s.slacks[by].Close()
	}
	if o.Lab.Progress != nil {
		o.Lab.Progress(fmt.Sprintf("%d groups start; the bot starts in %s, and the run ends in %s", len(scenario.Groups), o.LeadIn, o.LeadIn+o.Length))
	}
	return s.play(ctx, client)
}

func (s *stage) play(ctx context.Context, client *kgo.Client) error {
	ctx, s.fail = context.WithCancelCause(ctx)
	s.playing, s.Start, s.clock.Now = ctx, time.Now().Add(time.Second-s.From), s.From
	var background sync.WaitGroup
	var groups []*group
	for _, drawn := range s.Scenario.Groups {
		g := s.planGroup(drawn)
		groups = append(groups, g)
		background.Go(func() { g.produce(ctx, client) })
	}
	start := func(task func() error) {
		background.Go(func() {
			if err := task(); err != nil {
				s.fail(err)
			}
		})
	}
	for by, slack := range s.slacks {
		start(func() error { return s.serve(ctx, by, slack) })
	}
	start(func() error { return s.playBrokerEvents(ctx) })
	start(func() error { return s.logCommits(ctx) })
	background.Go(func() { s.probeMachine(ctx, client) })

	s.loop(ctx, groups)
	saveErr := s.saveProgress()
	background.Wait()
	s.consumers.Wait()
	if err := context.Cause(ctx); !errors.Is(err, errOver) {
		return errors.Join(err, saveErr)
	}
	return saveErr
}

func (s *stage) loop(ctx context.Context, groups []*group) {
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case do := <-s.handed:
			do()
		case <-ticker.C:
			s.clock.RunUntil(max(s.From, s.now()))
			for _, g := range groups {
				g.tellConditions()
			}
		}
		if s.clock.Now >= s.End {
			s.fail(errOver)
		} else if s.clock.Now >= s.Until+saveEvery {
			if err := s.saveProgress(); err != nil {
				s.fail(err)
			}
		}
	}
}

func (s *stage) saveProgress() error {
	s.Until, s.Transcripts = min(s.clock.Now, s.End).Truncate(time.Second), map[Opener][]judge.Message{}
	for by, slack := range s.slacks {
		s.Transcripts[by] = judge.ReadJournal(slack.Journal(0), s.Start, slackdouble.DefaultUser)
	}
	return s.save()
}

// hand lets the loop do something, unless the run is over.
func (s *stage) hand(do func()) {
	select {
	case s.handed <- do:
	case <-s.playing.Done():
	}
}

func (s *stage) connect(opts ...kgo.Opt) (*kgo.Client, error) {
	client, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(strings.Split(s.cluster.Info().Bootstrap, ",")...), kgo.ClientID("kafka-lab")}, opts...)...)
	if err != nil {
		return nil, fmt.Errorf("making a Kafka client: %w", err)
	}
	return client, nil
}

func (s *stage) now() time.Duration { return time.Since(s.Start) }

func (s *stage) waitUntil(ctx context.Context, at time.Duration) bool { return sleep(ctx, at-s.now()) }

// sleep reports whether ctx is still live afterwards.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}
