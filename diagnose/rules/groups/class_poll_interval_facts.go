package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// batchSpecs declares the facts that a finding gives its playbook if a slow batch got members evicted. They are the
// facts of every finding about lost members, and further ones such as the slowest batch and the backlog.
func batchSpecs() []diagnose.FactSpec {
	return append(lossSpecs(),
		syncDueSpec(),
		diagnose.FactSpec{Name: "batches", Unit: diagnose.UnitText, Optional: true,
			Meaning: "full where it was behind when it stopped, small where it had kept up until then, finishing where restarted consumers work off the backlog"},
		diagnose.FactSpec{Name: "slowest_batch_seconds", Unit: diagnose.UnitSeconds, Optional: true,
			Meaning: "the longest time from an evicted member's last poll to its return; while none is back from a full batch, a quarter more than the limit"},
		diagnose.FactSpec{Name: "backlog_records", Unit: diagnose.UnitCount, Optional: true, Meaning: "about how many records were unread when it stopped, the fewest of its evictions, where batches is full"},
		diagnose.FactSpec{Name: "longest_poll_seconds", Unit: diagnose.UnitSeconds, Optional: true,
			Meaning: "the longest time between two polls that both happened, by its own metrics or its log, where that exceeds the limit"},
		diagnose.FactSpec{Name: "raised_poll_limit_seconds", Unit: diagnose.UnitSeconds, Optional: true,
			Meaning: "max.poll.interval.ms of the present members, where that has been raised since the eviction"},
		diagnose.FactSpec{Name: "worked_before", Unit: diagnose.UnitText, Optional: true,
			Meaning: "yes where it had committed new records before its late poll"},
		diagnose.FactSpec{Name: "stopped_together", Unit: diagnose.UnitText, Optional: true,
			Meaning: "yes where several consumers stopped committing within a minute, and none has committed since"},
		diagnose.FactSpec{Name: "polled_at", Unit: diagnose.UnitTime, Optional: true, Meaning: "about when it last polled"},
		diagnose.FactSpec{Name: "next_owner", Unit: diagnose.UnitText, Optional: true, Meaning: "the name of a member that holds its records now, and doesn't commit them either"},
		diagnose.FactSpec{Name: "next_owner_host", Unit: diagnose.UnitText, Optional: true, Meaning: "the host of that member"},
	)
}

// batchFacts returns the figures that a playbook needs when consumers are evicted because a batch takes longer than
// max.poll.interval.ms. Examples are how long the slowest batch took, and how large the backlog was. batchSpecs
// declares their names.
func (p loop) batchFacts() []diagnose.Fact {
	var values facts.Values
	backlog := p.findBacklog()
	switch {
	case p.batchesFinish():
		values.Text("batches", string(diagnose.BatchesFinishing))
	case backlog == diagnose.Yes:
		values.Text("batches", string(diagnose.BatchesFull))
	case backlog == diagnose.No:
		values.Text("batches", string(diagnose.BatchesSmall))
	}

	var slowest time.Duration
	var backlogs []float64
	for _, l := range p.losses {
		if unread, behind := l.measureBacklog(); behind == diagnose.Yes {
			backlogs = append(backlogs, unread)
		}
		if l.rejoin != nil && (l.silence.known || l.stall.isUnusual() || l.commitsVisible()) {
			slowest = max(slowest, l.rejoin.at.Sub(l.lastActive()))
		}
		if l.rejoin != nil && l.mayHaveCommittedInBatch() { // its last commit came long after its last poll
			slowest = max(slowest, l.rejoin.at.Sub(l.polledAt()))
		}
	}

	if slowest == 0 && (backlog == diagnose.Yes || p.restartsBatch()) {
		slowest = p.lastLoss().pollLimit() * 5 / 4
	}
	if slowest > 0 {
		values.Seconds("slowest_batch_seconds", slowest)
	}
	if backlog == diagnose.Yes && len(backlogs) > 0 { // the backlog grows with each eviction, and even the smallest one was too much
		values.Count("backlog_records", int(slices.Min(backlogs)))
	}

	if len(p.losses) > 0 {
		lossScope(p.losses).addLongestPoll(&values, p.lastLoss())
		p.lastLoss().addPollTimes(&values)

		if p.losses[0].stoppedWithAllOthers() {
			values.Text("stopped_together", "yes")
		}
	}

	if owner, found := p.findNextOwner(); found && !owner.isNew {
		values.Text("next_owner", p.lastLoss().nameNextOwner(owner.RecordMember))
		values.Text("next_owner_host", hostOf(owner.RecordMember))
	}

	return values
}

// stoppedWithAllOthers reports whether the member and the rest of its group stopped committing within a minute, and haven't
// gone on. Then they probably wait for the same database or service, whatever backlog one of them had.
func (l *loss) stoppedWithAllOthers() bool {
	past := l.history

	// The listings just before the drop may show a rebalance, in which nobody has partitions. Go back to a settled one.
	settled := l.lastListing
	for settled >= 0 && !past.listings[settled].IsSettled() {
		settled--
	}

	if settled < 0 {
		return false
	}

	var stops []time.Time

	for _, member := range past.listings[settled].Members {
		var lastCommit time.Time
		hasLag := false

		for _, partition := range past.listProgressOf(member) {
			if partition.Still.IsZero() { // nothing shows that this partition has stopped
				return false
			}

			lastCommit = timeline.Later(lastCommit, partition.Still)

			// If the offset was already at rest when it was first seen, it may have stopped long before. Its stop is
			// dated only if the first unread record is about as old.
			isDated := !partition.StillLonger || partition.Still.Sub(partition.Oldest) <= time.Minute
			hasLag = hasLag || (partition.Waiting() > 0 && partition.Committed >= 0 && isDated)
		}

		if hasLag {
			stops = append(stops, lastCommit)
		} else if len(member.Partitions) > 0 {
			return false
		}
	}

	slices.SortFunc(stops, time.Time.Compare)

	return len(stops) > 1 && stops[len(stops)-1].Before(l.droppedAfter) && stops[len(stops)-1].Sub(stops[0]) <= time.Minute
}

// addLongestPoll adds the fact longest_poll_seconds, which is the longest time between two polls that exceeded
// max.poll.interval.ms. The time comes from the members' logs, or from the client metrics of last, the member that was
// lost last.
func (lost lossScope) addLongestPoll(values *facts.Values, last *loss) {
	longest := lost.measureLoggedPoll()
	if last.client.longestPoll > cmp.Or(last.pollLimit(), defaultPollLimit) {
		longest = max(longest, last.client.longestPoll)
	}

	if longest > 0 {
		values.Seconds("longest_poll_seconds", longest)
	}
}

// addPollTimes adds facts about a poll timeout: when the member last polled, whether it had committed before that, and
// the group's new max.poll.interval.ms if somebody has raised it since.
func (l *loss) addPollTimes(values *facts.Values) {
	if l.pollLimit() == 0 {
		return
	}

	values.Time("polled_at", l.polledAt())

	if l.history.commits.HasWorkedBy(l.member.ID, l.polledAt().Add(pollSlack), l.droppedBy) || !l.stall.Commit.To.IsZero() {
		values.Text("worked_before", "yes")
	}

	if raised := l.findRaisedPollLimit(); raised > 0 && !l.mayBeAiokafka() {
		values.Seconds("raised_poll_limit_seconds", raised)
	}
}
