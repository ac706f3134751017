package matrix

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

const curesFile = "cures.json"

// curePlay is a play of the matrix in which each pair's card is followed.
type curePlay struct {
	*matrixPlay
	books *playbooks.Set
	tools lab.Tools
	dir   string

	// diffSlots keeps the clients that start for a diff from starving the pairs that still play.
	diffSlots  chan struct{}
	diffsBegun atomic.Int32
	// runbooksBegun has the libraries whose runbooks some pair tries.
	runbooksBegun sync.Map

	mu       sync.Mutex
	recorded Run
}

// PlayCures plays each pair's fault, follows its card to the first changing step, applies that, and plays the fault
// again. Then it starts a client with each diff of a setting. Options.Record becomes a recorded matrix.
func PlayCures(ctx context.Context, p Plan, o Options) ([]Cure, error) {
	books, err := playbooks.Default()
	if err != nil {
		return nil, err
	}

	return onStage(ctx, p, o, func(s *Stage) ([]Cure, error) {
		tools, err := lab.InstallTools(ctx, o.Lab)
		if err != nil {
			return nil, err
		}

		cures := make([]Cure, len(p.Pairs))
		err = withPairs(ctx, s, p, func(m *matrixPlay) error {
			c := &curePlay{matrixPlay: m, books: books, tools: tools, dir: o.Record, diffSlots: make(chan struct{}, 3)}
			c.recorded = Run{Seed: p.Seed, Kafka: o.Lab.Version, Start: m.Start}

			failures := make([]error, len(cures))
			var wg sync.WaitGroup
			for i, g := range m.groups {
				wg.Go(func() { cures[i], failures[i] = c.playPair(ctx, g) })
			}
			wg.Wait()
			return errors.Join(ctx.Err(), errors.Join(failures...))
		})
		return cures, errors.Join(err, WriteJSON(filepath.Join(o.Record, curesFile), cures))
	})
}

func (c *curePlay) playPair(ctx context.Context, g *pairGroup) (Cure, error) {
	var pair Pair
	stood := g.measureStall(func() {
		var script sync.WaitGroup
		script.Go(g.playEpisodes)
		pair = c.check(g, c.dir)
		script.Wait()
	})

	run := Run{Start: c.Start, Pairs: []Pair{pair}, dir: c.dir}
	if err := errors.Join(c.keepPair(pair), run.readLogs()); err != nil {
		return Cure{}, err
	}
	cure, err := run.followCard(pair, c.books, c.plan.PasteLog)
	if err != nil {
		return cure, err
	}

	cure.StoodBefore = stood
	if cure.Outcome != doubted {
		cure.conclude(g.tryChange(&cure, c.tools))
	}
	c.Progress(fmt.Sprintf("%s: %s: %s %s", c.Now().Duration(), cure.Pair, cure.Outcome, cure.Failure))

	keepErr := c.keepWholeLogs(g)
	g.cancel(nil)

	cure.Diffs, err = c.tryDiffs(ctx, run, pair)
	return cure, errors.Join(keepErr, err)
}

// keepPair saves the list of pairs, so that a play can be replayed while it goes on.
func (c *curePlay) keepPair(pair Pair) error {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.recorded.Pairs = append(c.recorded.Pairs, pair)
	slices.SortFunc(c.recorded.Pairs, func(a, b Pair) int { return strings.Compare(a.Name(), b.Name()) })
	return WriteJSON(filepath.Join(c.dir, matrixFile), c.recorded)
}

// keepWholeLogs keeps what the outcome was judged by.
func (c *curePlay) keepWholeLogs(g *pairGroup) error {
	dir := filepath.Join(c.dir, g.Name(), "whole")

	lines, err := c.readCoordinatorLines(g.Group)
	err = errors.Join(err, writePacked(dir, coordinatorLogFile, []byte(lines)))
	for _, m := range g.everStarted {
		err = errors.Join(err, writePacked(dir, m.name+".log.gz", []byte(m.readLog())))
	}
	return err
}

func (c *curePlay) tryDiffs(ctx context.Context, run Run, pair Pair) (trials diffTrials, err error) {
	if pair.Failure == "" {
		trials, err = run.listCardDiffs(pair, c.books)
		if err != nil {
			return nil, err
		}
	}
	if _, isBegun := c.runbooksBegun.LoadOrStore(pair.Library, true); !isBegun {
		trials = append(trials, listRunbookDiffs(pair.Library, c.books)...)
	}

	for i, trial := range trials {
		if err := c.tryDiff(ctx, trial); err != nil {
			trials[i].Failure = err.Error()
		}
	}
	return trials, nil
}
