package mixed

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// curedPairs has one pair of each library whose fault a setting can cure.
var curedPairs = []string{
	"java-slow-batch-commit-record", "spring-slow-batch", "librdkafka-retries", "kafka-python-slow-batch-commit-record",
	"aiokafka-blocked-loop", "kafkajs-slow-record", "sarama-late-in-handler", "franz-go-late-in-handler",
	"kafka-go-late-in-handler",
}

// Cure is what came of a card's advice for one pair.
type Cure struct {
	Pair     string   `json:"pair"`
	Headline string   `json:"headline"`
	Step     string   `json:"step"`
	Settings []string `json:"settings"`
	// Failure is empty if the clients started, lost no record and no member, and caught up.
	Failure string `json:"failure,omitempty"`
}

func (c Cure) String() string {
	result := "cured"
	if c.Failure != "" {
		result = "NOT CURED: " + c.Failure
	}
	return fmt.Sprintf("%s: %s\n  card: %s\n  step: %s\n  applied: %v\n", c.Pair, result, c.Headline, c.Step, c.Settings)
}

// PlayCures plays each pair's fault twice, restarts its consumers with the settings that the card advises after the
// client's log was pasted, and plays the fault twice more.
func PlayCures(ctx context.Context, p Plan, o Options) ([]Cure, error) {
	books, err := playbooks.Default()
	if err != nil {
		return nil, err
	}

	return onStage(ctx, p, o, func(s *stage, ctx context.Context, o Options) ([]Cure, error) {
		cures := make([]Cure, len(p.Pairs))
		err := s.withPairs(ctx, func(m *matrixPlay) error {
			var wg sync.WaitGroup
			for i, g := range m.groups {
				wg.Go(func() {
					cures[i].Pair = g.Name()
					if err := g.tryCure(&cures[i], books, o.Record); err != nil {
						cures[i].Failure = err.Error()
					}
				})
			}
			wg.Wait()
			return ctx.Err()
		})
		return cures, errors.Join(err, writeJSON(filepath.Join(o.Record, "cures.json"), cures))
	})
}

// planCures starts each fault right after the warm-up, and keeps the two episodes before the look.
func (p *Plan) planCures() error {
	for i := range p.Pairs {
		pair := &p.Pairs[i]
		if pair.happensOnce() || pair.Trigger == noEviction {
			return fmt.Errorf("%s has no evictions that repeat: pick other pairs to cure with --forms", pair.Name())
		}

		sooner := pair.Episodes[0] - p.WarmUp
		pair.Episodes = []Seconds{p.WarmUp, pair.Episodes[1] - sooner}
		pair.LookAt -= sooner
	}
	return nil
}

func (g *pairGroup) tryCure(cure *Cure, books *playbooks.Set, record string) error {
	var script sync.WaitGroup
	script.Go(g.playEpisodes)
	pair := g.play.look(g, record)
	script.Wait()

	if err := g.readAdvice(cure, pair, books, record); err != nil {
		return err
	}

	committed, err := g.play.admin.FetchOffsets(g.ctx, g.Group)
	if err != nil {
		return fmt.Errorf("reading the offsets: %w", err)
	}

	g.advised = cure.Settings
	g.restartMembers()
	if err := context.Cause(g.ctx); err != nil {
		return fmt.Errorf("the clients didn't start: %w", err)
	}

	restarted := g.play.now()
	for range 2 {
		g.sleep(30)
		g.playEpisode()
	}
	g.sleep(lossSlack)

	ends, err := g.waitUntilDrained()
	return errors.Join(err, g.checkNoLoss(restarted), checkNoGap(g.readAllReports(), g.topic(), committed, ends))
}

func (g *pairGroup) readAdvice(cure *Cure, pair Pair, books *playbooks.Set, record string) error {
	run := MatrixRun{Start: g.play.start, Pairs: []Pair{pair}, dir: record}
	if err := run.readLogs(); err != nil {
		return err
	}
	if doubt := run.findDoubt(pair); doubt != nil {
		return fmt.Errorf("doubt: %w", doubt)
	}

	verdicts, err := run.replay(pair, fullAccess)
	if err != nil {
		return err
	}
	for _, v := range verdicts {
		if v.Pasted == pastedClient {
			step, settings := findAdvice(books.Steps(v.Diagnosis))
			cure.Headline = v.Diagnosis.Primary().Headline
			cure.Step = step.Title
			cure.Settings = settings
		}
	}

	if len(cure.Settings) == 0 {
		return errors.New("no step gives a setting a value")
	}
	return nil
}

func (g *pairGroup) restartMembers() {
	for _, m := range g.members {
		g.tell(m, orderClose, 0, 0)
	}
	for _, m := range g.members {
		for waited := 0; m.proc.Alive() && g.sleep(1); waited++ {
			if waited > 60 {
				g.check("closing "+m.name, errors.New("it still runs after a minute"))
			}
		}
	}
	g.waitForMembers(0)

	// The first one leads again, as it did when the fault began.
	for i, m := range g.members {
		g.launch(m)
		g.waitForMembers(i + 1)
	}
}

// waitUntilDrained returns the end offsets at its start, once the group has committed them.
func (g *pairGroup) waitUntilDrained() (kadm.ListedOffsets, error) {
	const patience Seconds = 120

	ends, err := g.play.admin.ListEndOffsets(g.ctx, g.topic())
	if err != nil {
		return nil, fmt.Errorf("reading the end offsets: %w", err)
	}

	var lag int64
	for begin := g.play.now(); g.play.now() < begin+patience && g.sleep(5); {
		committed, err := g.play.admin.FetchOffsets(g.ctx, g.Group)
		if err != nil {
			return ends, fmt.Errorf("reading the offsets: %w", err)
		}

		lag = 0
		for partition, end := range ends[g.topic()] {
			lag += max(0, end.Offset-committed[g.topic()][partition].At)
		}
		if lag == 0 {
			return ends, nil
		}
	}
	return ends, errors.Join(context.Cause(g.ctx), fmt.Errorf("%d records still wait after %d s", lag, patience))
}

func (g *pairGroup) checkNoLoss(since Seconds) error {
	log, err := g.play.readCoordinatorLines(g.Group)
	if err != nil {
		return err
	}

	for _, l := range listLosses(log, g.play.start) {
		isAddedMember := l.kind == lossLeft && g.startsRebalance()
		if l.at > since && !isAddedMember {
			return fmt.Errorf("the evictions go on: %s, %d s after the restart", l.kind, l.at-since)
		}
	}
	return nil
}

// readAllReports includes the members that were added for a rebalance.
func (g *pairGroup) readAllReports() string {
	var reports strings.Builder
	for _, m := range g.everStarted {
		reports.WriteString(m.readReports())
	}
	return reports.String()
}

// checkNoGap wants a report of each record from the committed offsets to the end offsets.
func checkNoGap(reports, topic string, from kadm.OffsetResponses, to kadm.ListedOffsets) error {
	processed := map[string]bool{}
	for line := range strings.Lines(reports) {
		processed[line] = true
	}

	for partition, end := range to[topic] {
		for offset := from[topic][partition].At; offset < end.Offset; offset++ {
			if !processed[fmt.Sprintf("record %d %d\n", partition, offset)] {
				return fmt.Errorf("offset %d of partition %d was never processed", offset, partition)
			}
		}
	}
	return nil
}
