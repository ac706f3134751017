package matrix

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// aftermath is what went wrong when a fault was played again.
type aftermath struct {
	// evictions includes a member that has ended.
	evictions, lag, skipped error
	stoodBefore, stoodAfter Seconds
}

// judge calls a longer stall worse only if the evictions go on: a member that is kept has its partitions wait for it.
func (a aftermath) judge() (Outcome, error) {
	const jitter Seconds = 15 // of heartbeats, joins and starts
	uncured := errors.Join(a.evictions, a.lag)

	switch {
	case a.skipped != nil:
		return worse, a.skipped
	case uncured == nil:
		return cured, nil
	case a.stoodAfter > a.stoodBefore+max(jitter, a.stoodBefore/4):
		return worse, errors.Join(errors.New("partitions stand still for longer"), uncured)
	}
	return notCured, uncured
}

// tryChange applies a cure's change, plays the fault again, and notes the stall.
func (g *pairGroup) tryChange(cure *Cure, tools lab.Tools) (Outcome, error) {
	if cure.isEmpty() {
		return notCured, errors.New("the card names no setting, command or code that applies")
	}

	committed, err := g.play.Admin.FetchOffsets(g.ctx, g.Group)
	if err != nil {
		return doubted, fmt.Errorf("reading the offsets: %w", err)
	}

	if cure.Restarts {
		g.advised = cure.Change
		g.restartMembers()
	} else if err := g.runCommand(cure.Command, tools); err != nil {
		return notCured, err
	}

	if err := context.Cause(g.ctx); err != nil {
		// Only the lab's members end on this. A user's client would ignore it, or not compile.
		if strings.Contains(err.Error(), "unknown setting") {
			return notCured, err
		}
		return worse, fmt.Errorf("the clients didn't start: %w", err)
	}

	after := g.playAgain(committed)
	if err := context.Cause(g.ctx); err != nil {
		return doubted, err
	}

	after.stoodBefore = cure.StoodBefore
	cure.StoodAfter = after.stoodAfter
	return after.judge()
}

func (g *pairGroup) runCommand(command string, tools lab.Tools) error {
	shell := exec.CommandContext(g.ctx, "sh", "-c", command)
	shell.Env = append(os.Environ(),
		"PATH="+tools.Dir+string(os.PathListSeparator)+os.Getenv("PATH"),
		"BOOTSTRAP="+g.play.Cluster.Info().Bootstrap,
		"CONNECT="+g.members[0].restURL,
	)

	if output, err := shell.CombinedOutput(); err != nil {
		return fmt.Errorf("the command failed: %w: %s", err, findLastError(string(output)))
	}
	g.waitForMembers(len(g.members))
	return nil
}

// restartMembers kills those that haven't closed after a grace period, as a deploy does.
func (g *pairGroup) restartMembers() {
	const gracePeriod Seconds = 30

	for _, m := range g.members {
		g.tell(m, commandClose, 0, 0)
	}

	deadline := g.play.Now() + gracePeriod
	for _, m := range g.members {
		for m.proc.Alive() && g.sleep(1) {
			if g.play.Now() > deadline {
				_ = m.proc.Signal(syscall.SIGKILL) // it may have ended just now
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

// playAgain repeats the episodes. One is enough where each takes over five minutes.
func (g *pairGroup) playAgain(committed kadm.OffsetResponses) aftermath {
	episodes := g.Episodes
	if g.Lasts > 300 {
		episodes = episodes[:1]
	}

	changedAt := g.play.Now()
	pollTimeouts := g.countPollTimeouts()
	faults := g.countFaults()
	g.sleep(20)

	var after aftermath
	var ends kadm.ListedOffsets
	after.stoodAfter = g.measureStall(func() {
		shift := g.play.Now() + 10 - episodes[0]
		for _, at := range episodes {
			g.play.WaitUntil(g.ctx, at+shift)
			g.playEpisode()
		}
		g.sleep(lossSlack)
		ends, after.lag = g.waitUntilDrained()
	})

	after.evictions = errors.Join(g.checkNoLoss(changedAt, len(episodes)), g.checkAllAlive())
	if g.countPollTimeouts() > pollTimeouts {
		after.evictions = errors.Join(after.evictions, errors.New("a client has logged a poll timeout"))
	}

	if after.lag == nil {
		after.skipped = checkNoGap(g.readAllReports(), g.topic(), committed, ends)
	}
	if after.evictions == nil && faults > 0 && g.countFaults() < faults+len(episodes) {
		g.check("playing the fault again", errors.New("it had no effect"))
	}
	return after
}

func (g *pairGroup) countFaults() int { return strings.Count(g.readAllReports(), "fault ") }

func (g *pairGroup) countPollTimeouts() int {
	count := 0
	for _, m := range g.members {
		for _, phrase := range pollPhrases {
			count += strings.Count(m.readLog(), phrase)
		}
	}
	return count
}

func (g *pairGroup) checkAllAlive() error {
	for _, m := range g.members {
		if !m.proc.Alive() {
			return fmt.Errorf("%s has ended", m.name)
		}
	}
	return nil
}

// waitUntilDrained returns the end offsets at its start, once the group has committed them.
func (g *pairGroup) waitUntilDrained() (kadm.ListedOffsets, error) {
	const patience Seconds = 120

	ends, err := g.play.Admin.ListEndOffsets(g.ctx, g.topic())
	if err != nil {
		return nil, fmt.Errorf("reading the end offsets: %w", err)
	}

	var lag int64
	for begin := g.play.Now(); g.play.Now() < begin+patience && g.sleep(5); {
		committed, err := g.play.Admin.FetchOffsets(g.ctx, g.Group)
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

func (g *pairGroup) checkNoLoss(since Seconds, episodes int) error {
	log, err := g.play.readCoordinatorLines(g.Group)
	if err != nil {
		return err
	}

	addedMembers := 0
	if g.startsRebalance() {
		addedMembers = episodes
	}

	for _, l := range listLosses(log, g.play.Start) {
		switch {
		case l.at <= since:
		case l.kind == lossLeft && addedMembers > 0:
			addedMembers--
		default:
			return fmt.Errorf("the evictions go on: %s, %d s after the change", l.kind, l.at-since)
		}
	}
	return nil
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
