package fetchcache

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

const (
	evidenceFolder = "evidence"
	truthEvery     = 15 * time.Second
)

// Options say where the story of a fetch session cache is played, and before which bot.
type Options struct {
	// Lab gives version, name, folders and Progress; Play decides the rest.
	Lab lab.Options
	stage.Release
	// Record is a new or empty folder for transcripts, evidence and logs.
	Record string
	// Silent adds the phase in which Java 4.4 consumers fill the cache without errors.
	Silent bool
	// Scale multiplies the length of every phase. Kafka's waves stay 120 s apart, so below 1 the checks say little.
	Scale float64
}

// cachePlay is a Run under way.
type cachePlay struct {
	*stage.Stage
	options    Options
	server     *stage.Server
	prometheus string
	// asking keeps one question from taking another's answer.
	asking sync.Mutex

	mu     sync.Mutex // guards what follows
	run    Run
	slots  map[int]int
	crowds map[crowd]runningCrowd
}

// Play plays restarts, thrashing and its fixes on three brokers, and ends everything that it started.
func Play(ctx context.Context, o Options) (run Run, err error) {
	if entries, _ := os.ReadDir(o.Record); len(entries) > 0 {
		return run, fmt.Errorf("%s is not empty: record each run in a folder of its own", o.Record)
	}
	if err := os.MkdirAll(filepath.Join(o.Record, evidenceFolder), 0o755); err != nil {
		return run, fmt.Errorf("making the run's folder: %w", err)
	}

	s, err := stage.Up(ctx, withSmallCaches(o.Lab))
	if err != nil {
		return run, err
	}
	defer func() { err = errors.Join(err, s.Down(ctx)) }()

	play := &cachePlay{
		Stage:   s,
		options: o,
		run:     Run{kafka: o.Lab.Version},
		slots:   map[int]int{},
		crowds:  map[crowd]runningCrowd{},
	}
	for _, broker := range s.Cluster.Info().Brokers {
		play.slots[broker.ID] = firstSlots
	}

	if err := play.prepare(ctx); err != nil {
		return run, err
	}

	logCounter := serveLogCounter(s.Cluster.Info().Dir)
	defer logCounter.Close()

	if err := play.startBot(ctx, logCounter.Listener.Addr().String()); err != nil {
		return run, err
	}

	err = errors.Join(play.playAndRecord(ctx), play.save())
	run = play.snapshot()
	return run, errors.Join(err, play.CloseAndKeep(ctx, map[stage.SetupName]*stage.Server{stage.Alerts: play.server}, o.Record))
}

func withSmallCaches(o lab.Options) lab.Options {
	o.Brokers = stage.RolledBrokers
	o.Controllers = 1
	o.OffsetsPartitions = 6
	o.HeapMB = 384
	o.Slots = firstSlots
	o.LeaderImbalanceCheck = 15 * time.Second
	o.Set = []lab.Setting{
		{Key: "group.initial.rebalance.delay.ms", Value: "3000"},
		{Key: "replica.fetch.wait.max.ms", Value: "2000"}, // saves CPU
	}

	// The bot gets a Prometheus with the shipped files, so the lab's own may rest.
	o.ScrapeInterval = time.Hour
	o.NoOwnScrapes = true
	return o
}

// prepare also builds the consumers, so that no download delays a phase.
func (p *cachePlay) prepare(ctx context.Context) error {
	if _, err := p.buildCrowd(ctx, oldClients); err != nil {
		return err
	}
	if p.options.Silent {
		if _, err := p.buildCrowd(ctx, newClients); err != nil {
			return err
		}
	}
	return p.createTopics(ctx)
}

func (p *cachePlay) playAndRecord(ctx context.Context) error {
	var background sync.WaitGroup
	defer background.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	p.Start = time.Now()
	p.run.start = p.Start

	background.Go(func() { p.Producer.Run(ctx) })
	background.Go(func() { p.recordTruth(ctx) })
	background.Go(func() { p.askEveryMinute(ctx) })

	return p.playPhases(ctx)
}

// recordTruth also keeps the transcripts up to date.
func (p *cachePlay) recordTruth(ctx context.Context) {
	for at := p.Start.Add(truthEvery); stage.Sleep(ctx, time.Until(at)); at = at.Add(truthEvery) {
		sample, err := p.sampleTruth(ctx)
		if ctx.Err() != nil {
			return
		}

		if err != nil {
			p.note("a sample of the truth is missing: %v", err)
		} else {
			p.mu.Lock()
			p.run.samples = append(p.run.samples, sample)
			p.mu.Unlock()
		}

		if err := p.save(); err != nil {
			p.note("saving the transcripts failed: %v", err)
		}
	}
}

// note writes down what the rig does.
func (p *cachePlay) note(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	at := p.Now()

	p.mu.Lock()
	p.run.notes = append(p.run.notes, stage.Passage{At: at, Indent: ">>> ", Lines: []string{line}})
	p.mu.Unlock()

	p.Progress(fmt.Sprintf("%s: %s", at.Duration(), line))
}

// snapshot is the run so far. Its slices only ever grow, so a shallow copy will do.
func (p *cachePlay) snapshot() Run {
	p.mu.Lock()
	run := p.run
	p.mu.Unlock()

	run.until = p.Now()
	run.channel, _ = p.server.ListVersions(p.Start)
	return run
}

func (p *cachePlay) save() error {
	run := p.snapshot()
	write := func(name, text string) error {
		return os.WriteFile(filepath.Join(p.options.Record, name), []byte(text), 0o644)
	}

	return errors.Join(
		write("transcript.txt", run.tellAll()),
		write("channel.txt", run.tellChannel()),
		write("report.txt", run.Report()),
	)
}
