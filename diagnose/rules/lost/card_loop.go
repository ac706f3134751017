package lost

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// findReason returns the reason of a loop of poll timeouts, which is the first in the table that any of them has.
func (p Loop) findReason() (reason Reason, of *Loss) {
	for _, reason := range reasons {
		shown := p.losses.keep(func(l *Loss) bool { return l.Reason.Name == reason.Name && l.Reason.Trigger == diagnose.PollInterval })

		// Each eviction leaves a backlog for the next member, and one busy member refutes that there was no work.
		isRefuted := (reason.Name == ReasonName(eviction.ReasonBacklog) && p.findBacklog() != yes) ||
			(reason.Name == ReasonName(eviction.ReasonNoWork) && p.losses.Any(func(l *Loss) bool { return l.Waited == yes }))
		if len(shown) > 0 && !isRefuted {
			return reason, shown.Last()
		}
	}

	return Reason{}, nil
}

// describeReason returns a card's sentence on why polls were late.
func (p Loop) describeReason(isSure bool) string {
	switch reason, l := p.findReason(); eviction.PollReason(reason.Name) { // the steps tell the others
	case eviction.ReasonBadRecord:
		stuck, offset := l.Work.Stuck, l.Work.FailingOffset
		stands := when(offset == max(stuck.Committed, stuck.Start), ", where that partition stands")

		return fmt.Sprintf("Its log shows it failing on offset %s of %s%s.", say.Count(offset), stuck.Name(), stands)
	case eviction.ReasonRelease:
		return "The group kept up until a deploy or restart at " + say.Clock(l.Work.ReleasedAt) + ", and has committed nothing since."
	case eviction.ReasonNoWork:
		return "It had no records to process, so its work isn't slow."
	case eviction.ReasonBacklog:
		return when(isSure, "There was a backlog, which points to batches that are too big.")
	default:
		return when(isSure && p.findBacklog() == no, "There was no backlog, which points to a slow call, not a big batch.")
	}
}

// tellPhase rewords a card to say what the group is going through now.
func (p Loop) tellPhase(outcome *diagnose.Outcome, l *Loss) {
	g := l.group

	switch waitsSince := p.findNextWait(); {
	case p.neverFinishesBatch():
		isPartial := len(p.stuck) < len(g.Progress.Partitions) && !g.hasStoppedAsWhole()

		outcome.Headline = g.Title() + " can't finish a batch within " + l.nameLimit()
		outcome.Past = g.Title() + " couldn't finish a batch within " + l.nameLimit()
		outcome.Inferred = append(outcome.Inferred, "can't finish", "couldn't finish")
		outcome.Members = nil
		outcome.Now = "The same batch" + when(isPartial, " of "+p.findLongestStuck().Name()) + " gets redelivered."
		outcome.SoFar = when(g.evictions.Count <= 1 && g.evictions.Restart.At.IsZero(), "A consumer was evicted at "+say.Clock(p.losses.Last().Out.To)+".")
	case !waitsSince.IsZero():
		outcome.Now = "The next rebalance has been waiting since " + say.Clock(waitsSince) + g.nameAwaitedMember() + "."
	case p.batchesFinish():
		behind, _ := g.Health().Sign(diagnose.SignBehind)

		outcome.Headline = outcome.Past
		outcome.Now = "A batch now takes " + say.Seconds(time.Duration(behind.UsualPauseSeconds)*time.Second) + "."
		outcome.Summary = ""
	case p.isOfBatches() && p.period == 0:
		// The usual "the consumer is back" would read like a recovery.
		if owner := p.findNextOwner(); !owner.At.IsZero() && p.losses.Last().Age() >= firstCommitDelay {
			isNew := g.now().Sub(owner.At) < firstCommitDelay
			outcome.Now = cmp.Or(when(isNew, "A consumer joined at "+say.Clock(owner.At)+", and has had no time to commit."), "The consumer that took over hasn't committed either.")
		}
	}

	// The steps are about a finding's first partition.
	if p.GoesOn && len(p.stuck) > 0 && !g.hasStoppedAsWhole() {
		longest := p.findLongestStuck().TopicPartition
		others := slices.DeleteFunc(outcome.Scope.Partitions, func(other diagnose.TopicPartition) bool { return other == longest })

		outcome.Scope.Partitions = slices.Insert(others, 0, longest)
		outcome.Citations = append(outcome.Citations, g.CitePartition(longest)...)
	}
}

// nameAwaitedMember names the one member that is left from before the present rebalance. New ones have joined already.
func (g *Group) nameAwaitedMember() string {
	for _, listing := range slices.Backward(g.Listings) {
		if !listing.IsSettled() {
			continue
		}

		if stayed := (timeline.Step{Before: listing, After: g.Present()}).ListStayed(); len(stayed) == 1 && stayed[0].ClientID != "" && stayed[0].Host != "" {
			return ", for consumer " + stayed[0].ClientID + " on " + HostOf(stayed[0])
		}

		break
	}

	return ""
}

// listFacts tells the playbook whether the evictions repeat. l is the one that the card describes.
func (p Loop) listFacts(l *Loss) []diagnose.Fact {
	var values facts.Values
	if p.isOfBatches() {
		p.addBatchFacts(&values)
	}

	if (p.GoesOn && p.period > 0) || p.restartsBatch() || !p.findNextWait().IsZero() {
		values.Seconds("loop_seconds", cmp.Or(p.period, l.Poll.known(), l.Rebalance.known()).Round(time.Second))
	}

	first := l
	switch {
	case p.period > 0:
		first = p.losses[0]
	case l.Class().Is(diagnose.ProcessDied) && l.previous != nil && l.previous.Is(l.Class()) && !l.previous.isEarlier():
		first = l.previous
	}

	began := first.Out.To
	if l.Is(diagnose.SessionTimeout) && len(l.group.CrashSites) > 0 {
		began = timeline.Earlier(began, l.group.CrashSites[0].Began)
	}
	if p.period > 0 || began.Before(l.Out.To) {
		values.Time("first_at", began)
	}

	joined := l.group.Membership.FindJoin(first.Member.ID)
	if joined.IsZero() && l.group.Timeline.FromBirth && len(l.group.Listings) > 0 {
		joined = l.group.Listings[0].From
	}
	if began.Equal(first.Out.To) {
		values.Time("first_joined_at", joined)
	}

	return values
}

func (p Loop) addBatchFacts(values *facts.Values) {
	last, g, backlog := p.losses.Last(), p.group(), p.findBacklog()

	values.Text("batches", cmp.Or(when(p.batchesFinish(), string(diagnose.BatchesFinishing)),
		when(backlog == yes, string(diagnose.BatchesFull)), when(backlog == no, string(diagnose.BatchesSmall))))

	reason, shown := p.findReason()
	values.Text("reason", string(reason.Name))
	if shown != nil && shown.Work.FailsOnRecord {
		*values = append(*values, CrashSite{PartitionProgress: shown.Work.Stuck, Crashes: Losses{shown}}.ListFacts()...)
	}
	if shown != nil {
		values.Time("released_at", shown.Work.ReleasedAt)
	}

	// The backlog grows with each eviction, and even the smallest was too much.
	var slowest time.Duration
	fewest := math.Inf(1)
	for _, l := range p.losses {
		if l.Work.Behind == yes {
			fewest = min(fewest, l.Work.Backlog)
		}

		switch {
		case l.IsBack() && l.Crawled && l.Poll.Known: // its last commit came long after its last poll
			slowest = max(slowest, l.Back.At.Sub(l.polledAt()))
		case l.IsBack() && l.Stall.Min > 0:
			slowest = max(slowest, l.Back.At.Sub(l.Out.To)+min(l.Stall.Max, l.Stall.Min+coarseInterval))
		}
	}

	if slowest == 0 && (backlog == yes || p.restartsBatch()) {
		slowest = last.Poll.known() * 5 / 4
	}
	addSeconds(values, "slowest_batch_seconds", slowest)
	if backlog == yes {
		values.Count("backlog_records", int(fewest))
	}

	if last.Poll.Known {
		hadWorked := g.commits.HasWorkedBy(last.Member.ID, last.polledAt().Add(slack/2), last.Out.To) || (last.Sampled && !last.LastCommit.IsZero())

		values.Time("polled_at", last.polledAt())
		values.Text("worked_before", when(hadWorked, "yes"))
		if last.Poll == last.Rebalance {
			addSeconds(values, "raised_poll_limit_seconds", last.findRaised(func(member diagnose.RecordMember) int32 { return member.RebalanceTimeoutMS }))
		}
	}

	values.Text("stopped_together", when(p.losses.Any(func(l *Loss) bool { return l.Work.StoppedTogether }), "yes"))

	if owner := p.findNextOwner(); !owner.At.IsZero() && g.now().Sub(owner.At) >= firstCommitDelay {
		values.Text("next_owner", nameMember(owner.Member, append(slices.Clip(g.Present().Members), last.Member)))
		values.Text("next_owner_host", HostOf(owner.Member))
	}
}
