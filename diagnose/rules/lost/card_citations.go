package lost

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Cite returns the evidence about some losses, the strongest first. Most of it is about the first.
func (losses Losses) Cite() []diagnose.Citation {
	l := losses[0]

	citations := slices.Concat(
		[]diagnose.Citation{losses.CiteMembers()}, l.citeCause(), l.Pod.Citations,
		[]diagnose.Citation{l.citeWork(), l.citeLeave(), l.CiteRejections(), l.citeReturn()},
		l.Process.citations, []diagnose.Citation{l.Coordinator.Citation}, l.citeLines(),
	)

	return slices.DeleteFunc(citations, func(c diagnose.Citation) bool { return c.Path == "" || c.Value == "" })
}

func (l *Loss) describeExit() string {
	return cmp.Or(when(l.Is(diagnose.RollingDeploy), "left"), "dropped out")
}

// CiteDrop cites the first listing without the member, or what else shows that it went.
func (l *Loss) CiteDrop() diagnose.Citation {
	if !l.isListed() {
		return l.seenBy
	}

	drop := l.group.Listings[cmp.Or(l.record, l.last+1)]
	return facts.Cite(drop.Path, fmt.Sprintf("%s %s at %s", l.Name(), l.describeExit(), say.Clock(drop.At())), drop.Reading)
}

// CiteMembers cites the first member's drop, and names the others.
func (losses Losses) CiteMembers() diagnose.Citation {
	l, g := losses[0], losses[0].group
	hostsDiffer := losses.Any(func(other *Loss) bool { return other.Member.Host != l.Member.Host })

	var names []string
	isNamed := map[string]bool{"": true}
	for _, other := range losses {
		if name := other.shortName() + when(hostsDiffer && other.Host() != "", " on "+other.Host()); !isNamed[name] {
			isNamed[name], names = true, append(names, name)
		}
	}
	if more := len(names) - maxCitedMembers; more > 0 {
		names = append(names[:maxCitedMembers], say.Count(more)+" more")
	}

	// One name can stand for several consumers, or for one that was lost again and again.
	citation := l.CiteDrop()
	switch consumers := len(losses.Consumers()); {
	case len(names) > 1:
		citation.Value += "; " + say.List(names[1:]) + " dropped out too"
	case consumers > 1:
		citation.Value += fmt.Sprintf("; %d consumers %s", consumers, cmp.Or(when(g.History.RecordsCut, "since "+say.Clock(g.Membership.ListingOf(0).At())), "in all"))
	case len(losses) > 1:
		citation.Value += fmt.Sprintf("; that client id %s %d times since %s", l.describeExit(), len(losses), say.Clock(losses.OldestFirst()[0].Out.To))
	}

	return citation
}

// citeCause returns the evidence that is particular to the loss's class.
func (l *Loss) citeCause() (citations []diagnose.Citation) {
	g := l.group
	add := func(listing timeline.Listing, words string) {
		citations = append(citations, facts.Cite(listing.Path, words, listing.Reading))
	}
	if !l.isListed() && !l.NeverSynced {
		return nil
	}

	switch drop := g.Listings[l.last+1]; {
	case l.Is(diagnose.JoinSyncRace):
		if wait := g.findAssignmentWait(l.Departure); l.NeverSynced && wait.Path != "" {
			add(wait, describeAssignmentWait(wait))
		} else if l.NeverCommitted && !l.Sampled {
			add(drop, "it had joined "+say.Seconds(l.Rejoined.Max)+" before, and never committed")
		}
		if l.SyncRejected == yes || (l.NeverSynced && l.CameBackWithRejection) {
			words := fmt.Sprintf("broker %d rejected a SyncGroup with UNKNOWN_MEMBER_ID after %s", g.Coordinator, say.Clock(l.Out.From))
			citations = append(citations, g.Broker().Cite(diagnose.SignalSyncGroup25, words))
		}
	case l.Is(diagnose.ProcessReplaced) && l.hasSuccessor():
		add(g.Listings[l.Successor.listing], "a new consumer joined by "+say.Clock(l.Successor.At)+", before the old one timed out")
	case l.Is(diagnose.ProcessReplaced) && l.wasSwapped():
		add(drop, "a new consumer waited to join until the old one timed out")
	case l.Is(diagnose.RebalanceTimeout):
		if i := g.findLastPhase(l.Departure, diagnose.GroupPreparingRebalance); i >= 0 {
			add(g.Listings[i], fmt.Sprintf("the group waited for %s in PreparingRebalance from %s", l.distinctName(), say.Clock(g.Listings[i].From)))
		}
	case l.Is(diagnose.SickLeader):
		if wait := g.findAssignmentWait(l.Departure); wait.Path != "" {
			add(wait, describeAssignmentWait(wait))
		} else if l.AwaitedLeader {
			add(g.Listings[l.record], "it led a rebalance that ended without an assignment")
		}
	}

	return citations
}

func describeAssignmentWait(wait timeline.Listing) string {
	return fmt.Sprintf("CompletingRebalance for %s from %s", say.Span(wait.Until.Sub(wait.From)), say.Clock(wait.From))
}

// String words a duration by its bounds, such as "40 s to 52 s".
func (b Bounds) String() string {
	switch {
	case b.Max-b.Min < 1500*time.Millisecond, say.Seconds(b.Min) == say.Seconds(b.Max):
		return say.Seconds(b.Max)
	case b.Max == forever:
		return "at least " + say.Seconds(b.Min)
	case b.Min < time.Second:
		return "at most " + say.Seconds(b.Max)
	default:
		return say.Seconds(b.Min) + " to " + say.Seconds(b.Max)
	}
}

func (l *Loss) hasCommitted() bool {
	return !l.LastCommit.IsZero() && !l.Sampled && l.Silence.isKnown()
}

func (l *Loss) sinceLastCommit() Bounds { return between(exactly(l.LastCommit), l.Out) }

// citeWork cites the member's last commit with its timeouts, or else the samples of its offsets.
func (l *Loss) citeWork() diagnose.Citation {
	g := l.group
	if l.Sampled && l.Silence.isKnown() {
		field := "lag"
		if i := g.findOffsets(l.Departure); i >= 0 {
			field = fmt.Sprintf("lost_members[%d]", i)
		}

		return facts.Cite(diagnose.PathOfGroup(g.ID, field), l.describeSamples(), g.cluster.Evidence.Watcher.Reading)
	}
	if !l.hasCommitted() {
		return diagnose.Citation{}
	}

	before := cmp.Or(when(l.sinceLastCommit().Max < 50*time.Millisecond, "right"), l.sinceLastCommit().String())
	words := "its last commit was " + before + " before it dropped out" +
		when(l.Session.Known, "; session.timeout.ms "+say.Seconds(l.Session.Duration)) +
		when(l.Poll.Known, ", max.poll.interval.ms "+say.Seconds(l.Poll.Duration))
	path := fmt.Sprintf("history.commits[%d]", g.commits.FindCommitAt(l.Member.ID, l.LastCommit))

	return facts.Cite(diagnose.PathOfGroup(g.ID, path), words, g.History.Reading)
}

// describeSamples says what the watcher's samples show of the member's end, or why they show nothing.
func (l *Loss) describeSamples() string {
	switch {
	case !l.Sampled || l.Worker || len(l.Member.Partitions) == 0:
		return ""
	case l.Stall.Min > 0 && l.Waited != no:
		waited := l.Stall.Min + max(autoCommit, l.Pace) + WatchInterval/2
		return "the consumer had committed nothing for about " + say.Seconds(waited.Round(WatchInterval)) + " while records waited"
	case l.Waited == diagnose.Unknown:
		return "my offset samples are too far apart to show how the consumer stopped"
	case l.Crawled:
		return "the consumer was working off a backlog"
	case l.committedUntilItLeft():
		return "the consumer committed until it left"
	default:
		return "the consumer had nothing to read, so its commits don't show how it stopped"
	}
}

func (l *Loss) committedUntilItLeft() bool {
	return l.Sampled && l.Waited == no && !l.Crawled && !l.LastCommit.IsZero() && l.Out.From.Sub(l.LastCommit) <= l.Pace+sameMoment+heartbeat
}

func (l *Loss) citeLeave() (citation diagnose.Citation) {
	broker := l.group.Broker()
	if broker == nil || l.KIP848 || l.SentLeave == diagnose.Unknown {
		return citation
	}

	if l.SentLeave == no {
		citation = broker.Cite(diagnose.SignalLeaveRequests, fmt.Sprintf("it didn't leave by itself: no LeaveGroup request at broker %d", broker.ID))
		if !l.isSilentAtPollLimit() {
			citation.Excludes = diagnose.PollInterval
		}

		return citation
	}

	n := facts.Total(listSteps(broker.Counter(diagnose.SignalLeaveRequests), l.Out))
	words := fmt.Sprintf("%s at broker %d around %s", say.Plural(n, "LeaveGroup request", "LeaveGroup requests"), broker.ID, say.Clock(l.Out.To))

	return broker.Cite(diagnose.SignalLeaveRequests, words)
}

// CiteRejections cites the coordinator's UNKNOWN_MEMBER_ID errors after the drop. If those may be another group's, it does
// so only for a question or an alert about them.
func (l *Loss) CiteRejections() diagnose.Citation {
	g, evidence := l.group, l.group.cluster.Evidence
	if g.Broker() == nil {
		return diagnose.Citation{}
	}

	signal, n := diagnose.SignalHeartbeat25, 0.0
	for _, counted := range oldIDSignals {
		if rise := facts.Total(listSteps(g.Broker().Counter(counted), g.spanOfRejections(&l.Features))); rise > 0 {
			signal, n = counted, n+rise
		}
	}

	isAskedAbout := evidence.ErrorName == diagnose.UnknownMemberID ||
		(evidence.Trigger != nil && alertrule.CountsUnknownMembers(evidence.Trigger.Expression, evidence.Trigger.Labels, evidence.Trigger.AlertName))
	words := fmt.Sprintf("%s UNKNOWN_MEMBER_ID at broker %d since %s", say.Count(n), g.Coordinator, say.Clock(l.Out.From))

	switch {
	case l.UsedOldID == no:
		span := g.spanOfRejections(&l.Features)
		length := say.Seconds(max(span.Length(), g.Broker().Scrapes.Every, slack))

		return g.Broker().Cite(signal, fmt.Sprintf("no UNKNOWN_MEMBER_ID at broker %d in the %s after %s", g.Coordinator, length, say.Clock(span.From)))
	case l.UsedOldID == yes:
		return g.Broker().Cite(signal, words)
	case n > 0 && (isAskedAbout || l.Is(diagnose.CoordinatorTrouble)):
		return g.Broker().Cite(signal, words+" (a broker-wide count)")
	default:
		return diagnose.Citation{}
	}
}

func (l *Loss) citeReturn() diagnose.Citation {
	if !l.IsBack() {
		return diagnose.Citation{}
	}

	if l.Back.listing < 0 { // scrapes don't show exactly when it went or came back
		citation := l.seenBy
		citation.Value = "it was back by " + say.Clock(l.Back.At)

		return citation
	}

	listing := l.group.Listings[l.Back.listing]
	words := "it " + l.nameReturn() + " after " + say.Seconds(max(0, l.Back.At.Sub(l.Out.To))) + when(l.isBackElsewhere(), ", on another host")

	return facts.Cite(listing.Path, words, listing.Reading)
}

// citeLines cites the first two lines about the loss, and those that its cause rests on.
func (l *Loss) citeLines() (citations []diagnose.Citation) {
	for n, i := range l.Log.lines {
		line := l.group.log.lines[i]
		isOfCause := line.Reason != "" && line.Kind == diagnose.LogHeartbeatUnknown || !slices.Contains(text.LossKinds, line.Kind) && l.isFromLogOnly()

		if n < 2 || (isOfCause && len(citations) < 4) {
			citations = append(citations, text.Cite(l.group.cluster.Evidence, i))
		}
	}

	findings := l.group.cluster.Evidence.LogText.Findings
	for _, line := range l.Log.own.of(diagnose.LogDownstreamTrouble) {
		i := slices.IndexFunc(findings, func(other diagnose.LogFinding) bool { return other.Kind == line.Kind && other.Line == line.Line })
		wasThen := l.Out.To.IsZero() || line.MayBeWithin(l.Out.To.Add(-max(logs.CausePause, l.Poll.Duration)), l.Out.To)

		if wasThen && i >= 0 && !slices.Contains(l.Log.lines[:min(2, len(l.Log.lines))], i) {
			return append(citations, text.Cite(l.group.cluster.Evidence, i))
		}
	}

	return citations
}

// CitePartition cites a partition's committed offset, and since when that has stood. It is empty if that wasn't read.
func (g *Group) CitePartition(of diagnose.TopicPartition) []diagnose.Citation {
	i := slices.IndexFunc(g.Progress.Partitions, func(p diagnose.PartitionProgress) bool { return p.TopicPartition == of })
	if i < 0 {
		return nil
	}

	partition := g.Progress.Partitions[i]
	words := "committed offset " + say.Count(partition.Committed) + when(!partition.Still.IsZero(), " since "+say.Clock(partition.Still))
	if partition.Committed < 0 {
		words = "no committed offset"
	}

	return []diagnose.Citation{facts.Cite(diagnose.PathOfGroup(g.ID, fmt.Sprintf("progress.partitions[%d]", i)), of.Name()+": "+words, g.Progress.Reading)}
}

// listEvents tells an eviction in order. It is empty if the commits don't show the timer running out.
func (l *Loss) listEvents(outcome diagnose.Outcome) []diagnose.Event {
	setting, timer := diagnose.SettingSessionTimeout, l.Session
	if l.Row.Cause == diagnose.PollInterval {
		setting, timer = diagnose.SettingPollInterval, l.Poll
	}

	isOfTimer := l.Row.Cause == diagnose.PollInterval || (l.Row.Cause == diagnose.SessionTimeout && !l.Is(diagnose.ProcessReplaced))
	if !isOfTimer || !l.hasCommitted() || !timer.Known || l.sinceLastCommit().Max < timer.Duration/2 {
		return nil
	}

	drop := outcome.Citations[0]
	switch {
	case len(outcome.Members) > 1: // the card's table names them
		drop.Value = "one of them dropped out at " + say.Clock(l.Out.To)
	case len(outcome.Scope.Members) > 1:
		drop.Value = l.CiteDrop().Value
	}

	fromPoll := when(l.Row.Cause == diagnose.PollInterval && l.sinceLastCommit().Max < timer.Duration, ", from the poll before")
	back := l.citeReturn()

	return []diagnose.Event{
		{Text: "last commit at " + say.Clock(l.LastCommit)},
		{Text: fmt.Sprintf("no commit for %s (%s is %s%s)", l.sinceLastCommit(), setting, say.Seconds(timer.Duration), fromPoll), Replaces: l.citeWork().Path},
		{Text: drop.Value, Replaces: drop.Path},
		{Text: cmp.Or(back.Value, "it hasn't rejoined"), Replaces: back.Path},
	}
}
