package matrix

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

const (
	// frozenBroker holds no partition of the groups that its freeze is for, so they lose only their coordinator.
	frozenBroker = 3
	// trickle is the records a second of each partition.
	trickle = 0.5
)

// Options say where a plan is played.
type Options struct {
	// Lab gives version, name, folders and Progress; the play decides the rest.
	Lab lab.Options
	// Record is a new or empty folder for the pairs' evidence and logs.
	Record string
}

// matrixPlay is a stage with the pairs' groups and the two set-ups that watch them.
type matrixPlay struct {
	*Stage
	plan     Plan
	programs map[Library]lab.Program
	// bursts has batches so large that a consumer gets a whole burst with one fetch.
	bursts  *kgo.Client
	groups  []*pairGroup
	runners map[Access]*collect.Runner
}

// Play plays a plan, and records each pair in Options.Record.
func Play(ctx context.Context, p Plan, o Options) (Run, error) {
	return onStage(ctx, p, o, func(s *Stage) (Run, error) {
		run := Run{Seed: p.Seed, Kafka: o.Lab.Version, dir: o.Record}
		if err := withPairs(ctx, s, p, func(m *matrixPlay) error { return m.record(ctx, &run) }); err != nil {
			return run, err
		}
		return Load(o.Record)
	})
}

// onStage calls run while the plan's cluster is up.
func onStage[T any](ctx context.Context, p Plan, o Options, run func(*Stage) (T, error)) (result T, err error) {
	if err := MakeRecordFolder(o.Record); err != nil {
		return result, err
	}

	o.Lab = LikeProduction(o.Lab)
	o.Lab.SASLAddr, err = lab.FreeAddr()
	if err != nil {
		return result, err
	}
	if !p.Cure { // broker 1 is the controller, and another one freezes
		o.Lab.Brokers = 3
		o.Lab.OffsetsPartitions = 12
		o.Lab.Set = append(o.Lab.Set, lab.Setting{Key: "offsets.topic.replication.factor", Value: "2"})
	}

	s, err := Up(ctx, o.Lab)
	if err != nil {
		return result, err
	}
	defer func() { err = errors.Join(err, s.Down(ctx)) }()

	return run(s)
}

// withPairs calls play while all groups run and both set-ups watch.
func withPairs(ctx context.Context, s *Stage, p Plan, play func(*matrixPlay) error) error {
	var background sync.WaitGroup
	defer background.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	bursts, err := NewProducerClient(s.Cluster.Info(), kgo.ProducerBatchMaxBytes(1<<19), kgo.ProducerLinger(time.Second/4))
	if err != nil {
		return fmt.Errorf("starting the producer of bursts: %w", err)
	}
	defer bursts.Close()

	m := &matrixPlay{Stage: s, plan: p, bursts: bursts, programs: map[Library]lab.Program{}, runners: map[Access]*collect.Runner{}}
	if err := m.prepareGroups(ctx); err != nil {
		return err
	}
	background.Go(func() { s.Producer.Run(ctx) })
	m.startGroups(ctx)

	for _, access := range accesses {
		if m.runners[access], err = m.watch(ctx, access, &background); err != nil {
			return fmt.Errorf("starting the %s set-up: %w", access, err)
		}
	}

	s.Start = time.Now()
	s.Progress(fmt.Sprintf("%d groups run", len(m.groups)))
	return play(m)
}

func (m *matrixPlay) prepareGroups(ctx context.Context) error {
	for i, pair := range m.plan.Pairs {
		if _, built := m.programs[pair.Library]; !built {
			program, err := buildMemberProgram(ctx, m.Cluster, pair.Library)
			if err != nil {
				return fmt.Errorf("preparing %s: %w", pair.Library, err)
			}
			m.programs[pair.Library] = program
		}

		g := &pairGroup{Pair: pair, play: m, subnet: byte(i + 1)}
		g.ctx, g.cancel = context.WithCancelCause(ctx)
		m.groups = append(m.groups, g)
	}

	if err := m.WaitForTopics(ctx, nil); err != nil {
		return err
	}

	for _, g := range m.groups {
		if g.Behaviour == frozenCoordinator {
			g.check("naming the group", m.moveToFrozenBroker(g))
		}

		if err := m.createTopic(ctx, g); err != nil {
			return err
		}
		for partition := range int32(g.Partitions) {
			m.Producer.SetRate(g.topic(), []int32{partition}, trickle)
		}
	}
	return nil
}

func (m *matrixPlay) createTopic(ctx context.Context, g *pairGroup) error {
	if m.plan.Cure {
		return m.Cluster.CreateTopic(ctx, g.topic(), g.Partitions, 1)
	}
	if g.needsEveryBroker() {
		return m.Cluster.CreateTopic(ctx, g.topic(), g.Partitions, 2)
	}
	return m.Cluster.CreateTopicOn(ctx, g.topic(), g.Partitions, int32(1+g.subnet%2))
}

// moveToFrozenBroker renames a group, since its name decides its coordinator.
func (m *matrixPlay) moveToFrozenBroker(g *pairGroup) error {
	service, _, _ := strings.Cut(g.Group, "-")

	for number := range 100 {
		name := fmt.Sprintf("%s-%d%02d", service, 10+g.subnet, number)
		if m.Admin.FindGroupCoordinators(g.ctx, name)[name].NodeID == frozenBroker {
			g.Group = name
			return nil
		}
	}
	return fmt.Errorf("broker %d coordinates none of the names that were tried", frozenBroker)
}

// startGroups starts few at a time, because a machine that is busy with starting JVMs evicts members.
func (m *matrixPlay) startGroups(ctx context.Context) {
	var wg sync.WaitGroup
	starting := make(chan struct{}, 7)

	for _, g := range m.groups {
		starting <- struct{}{}
		wg.Go(func() {
			defer func() { <-starting }()
			g.startMembers()
			if err := context.Cause(g.ctx); err != nil && ctx.Err() == nil {
				m.Progress(fmt.Sprintf("%s didn't start: %v", g.Name(), err))
			}
		})
	}
	wg.Wait()
}

// record saves the list of pairs after each check, so that a play can be scored while it goes on.
func (m *matrixPlay) record(ctx context.Context, run *Run) error {
	run.Start = m.Start

	var scripts sync.WaitGroup
	defer scripts.Wait()
	playing, stop := context.WithCancel(ctx)
	defer stop()

	checked := make(chan Pair, len(m.groups))
	for _, g := range m.groups {
		context.AfterFunc(playing, func() { g.cancel(nil) })
		scripts.Go(g.playEpisodes)
		scripts.Go(func() { checked <- m.check(g, run.dir) })
	}
	scripts.Go(func() { m.freezeCoordinator(playing) })

	for range m.groups {
		pair := <-checked
		if ctx.Err() != nil {
			return ctx.Err()
		}

		run.Pairs = append(run.Pairs, pair)
		slices.SortFunc(run.Pairs, func(a, b Pair) int { return strings.Compare(a.Name(), b.Name()) })
		if err := WriteJSON(filepath.Join(run.dir, matrixFile), run); err != nil {
			return err
		}
		m.Progress(fmt.Sprintf("%s: recorded %s %s", m.Now().Duration(), pair.Name(), pair.Failure))
	}
	return nil
}

func (g *pairGroup) playEpisodes() {
	if !g.play.WaitUntil(g.ctx, g.Episodes[0]-1) {
		return
	}
	for _, m := range g.members {
		if info, err := os.Stat(m.logPath()); err == nil {
			g.logStarts.Store(m, info.Size())
		}
	}

	for _, at := range g.Episodes {
		if g.play.WaitUntil(g.ctx, at) {
			g.playEpisode()
		}
	}
}

func (m *matrixPlay) freezeCoordinator(ctx context.Context) {
	first := slices.IndexFunc(m.groups, func(g *pairGroup) bool { return g.Behaviour == frozenCoordinator })
	if first < 0 || !m.WaitUntil(ctx, m.groups[first].Episodes[0]) {
		return
	}

	g := m.groups[first]
	broker := m.Cluster.Info().Brokers[frozenBroker-1]
	g.check("freezing the coordinator", broker.Signal(syscall.SIGSTOP))
	Sleep(ctx, g.Lasts.Duration())
	g.check("resuming the coordinator", broker.Signal(syscall.SIGCONT))
}

func (m *matrixPlay) check(g *pairGroup, record string) Pair {
	if m.WaitUntil(g.ctx, g.CheckAt) {
		g.check("recording", m.keepCheck(g, filepath.Join(record, g.Name())))
	}

	pair := g.Pair
	if err := context.Cause(g.ctx); err != nil {
		pair.Failure = err.Error()
	}
	return pair
}

// libraryPaths are where the lab keeps the libraries. Stack traces show them.
var libraryPaths = regexp.MustCompile(`/[^\s"(]*/(programs/[0-9a-f]{12}|librdkafka)/`)

func (m *matrixPlay) keepCheck(g *pairGroup, dir string) error {
	victim := g.victim.Load()
	clientLog, err := os.ReadFile(victim.logPath())
	if err != nil {
		return err
	}
	if start, known := g.logStarts.Load(victim); known {
		clientLog = clientLog[start.(int64):]
	}

	coordinatorLog, err := m.readCoordinatorLines(g.Group)
	if err != nil {
		return err
	}

	failures := make([]error, len(accesses))
	var wg sync.WaitGroup
	for i, access := range accesses {
		wg.Go(func() {
			evidence, err := m.collectEvidence(g.ctx, m.runners[access], g.Group)
			failures[i] = errors.Join(err, writePacked(dir, access.file(), evidence))
		})
	}
	wg.Wait()

	return errors.Join(
		errors.Join(failures...),
		writePacked(dir, clientLogFile, libraryPaths.ReplaceAll(clientLog, []byte("/app/"))),
		writePacked(dir, coordinatorLogFile, []byte(coordinatorLog)),
	)
}

// readCoordinatorLines returns what the brokers' coordinators have logged about a group, in the order of time.
func (m *matrixPlay) readCoordinatorLines(group string) (string, error) {
	info := m.Cluster.Info()

	var lines []string
	for _, broker := range info.Brokers {
		text, err := os.ReadFile(filepath.Join(info.Dir, fmt.Sprintf("broker-%d", broker.ID), "out.log"))
		if err != nil {
			return "", fmt.Errorf("reading the broker's log: %w", err)
		}
		for line := range strings.Lines(string(text)) {
			if strings.Contains(line, group) && strings.Contains(line, "[GroupCoordinator") {
				lines = append(lines, line)
			}
		}
	}

	slices.SortStableFunc(lines, func(a, b string) int {
		return parseStamp(a, time.Local).Compare(parseStamp(b, time.Local))
	})
	return strings.Join(lines, ""), nil
}
