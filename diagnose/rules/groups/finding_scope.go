package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// lossScope is the lost members that one finding is about, worst first. The finding's counts, names, citations and
// facts all come from this list. A fact about a single member, such as its host, is about the first one.
type lossScope []*loss

// newLossScope orders losses, given oldest first, for a finding, whose sentences describe the first one. Members that
// are still gone come before those that are back, and within each part the newest comes first. Last come members whose
// own clues show another cause, and which were only counted with the rest because their evictions repeat each other.
func newLossScope(losses []*loss) lossScope {
	var gone, rejoined, outvoted lossScope
	for _, l := range slices.Backward(losses) {
		switch {
		case l.decision.outvoted != nil:
			outvoted = append(outvoted, l)
		case l.rejoin == nil && !l.wasReplaced():
			gone = append(gone, l)
		default:
			rejoined = append(rejoined, l)
		}
	}

	return slices.Concat(gone, rejoined, outvoted)
}

// toScope returns whom a finding about these losses concerns: the lost members, and the partitions that they held.
func (lost lossScope) toScope() diagnose.Scope {
	var scope diagnose.Scope
	for _, l := range lost {
		if name := l.shortName(); name != "" {
			scope.Members = append(scope.Members, diagnose.ScopeMember{ID: l.member.ID, Name: name, Host: hostOf(l.member)})
		}
	}

	scope.Partitions = lost.listPartitions()
	return scope
}

func (lost lossScope) listPartitions() []diagnose.TopicPartition {
	var partitions []diagnose.TopicPartition
	listed := map[diagnose.TopicPartition]bool{}
	for _, l := range lost {
		for _, partition := range l.member.Partitions {
			if !listed[partition] {
				partitions = append(partitions, partition)
				listed[partition] = true
			}
		}
	}

	return partitions
}

// maxNamedPartitions is how many partitions a sentence names. If there are more, it gives their number.
const maxNamedPartitions = 2

// namePartitions words the partitions that the lost members held, for a sentence on the card. It names up to two, as in
// "orders-0 and orders-3", and otherwise counts them, as in "5 partitions". It returns "" if the members held none.
func (lost lossScope) namePartitions() string {
	var names []string
	for _, p := range lost.listPartitions() {
		names = append(names, p.Name())
	}

	if len(names) > maxNamedPartitions {
		return say.Count(len(names)) + " partitions"
	}

	return say.List(names)
}

// maxCitedMembers keeps the citation of a large group's losses within a line of the thread.
const maxCitedMembers = 12

// nameMembers returns the lost members' client ids for a sentence, each once. It adds the hosts unless all members ran
// on the same one. After twelve names it only says how many more there are.
func (lost lossScope) nameMembers() []string {
	hostsDiffer := slices.ContainsFunc(lost, func(l *loss) bool { return l.member.Host != lost[0].member.Host })
	var names []string
	isNamed := map[string]bool{}

	for _, l := range lost {
		name := l.shortName()
		if host := hostOf(l.member); host != "" && hostsDiffer {
			name += " on " + host
		}

		if name != "" && !isNamed[name] {
			isNamed[name] = true
			names = append(names, name)
		}
	}

	if more := len(names) - maxCitedMembers; more > 0 {
		return append(names[:maxCitedMembers], say.Count(more)+" more")
	}

	return names
}

// citeMembers returns the evidence that the first member was dropped, followed by the names of the other lost members.
func (lost lossScope) citeMembers() diagnose.Citation {
	citation := lost[0].citeDrop()
	names := lost.nameMembers()

	total := "in all"
	if past := lost[0].history; past.group.History.RecordsCut {
		total = "since " + say.Clock(past.firstRecordAt())
	}

	if len(names) > 1 {
		citation.Value += "; " + say.List(names[1:]) + " dropped out too"
		return citation
	}

	// One name can stand for several consumers, or for one that was lost again and again.
	if consumers := len(lost.keepLatest()); consumers > 1 {
		citation.Value += fmt.Sprintf("; %d consumers %s", consumers, total)
	} else if len(lost) > 1 {
		first := slices.MinFunc(lost, compareLossesByDroppedBy).droppedBy
		citation.Value += fmt.Sprintf("; that client id %s %d times since %s", lost[0].describeExit(), len(lost), say.Clock(first))
	}

	return citation
}

// listMemberLines returns the rows of the table of lost members in the card's Slack thread. Each has the consumer, its
// host, and a state such as "still gone" or "replaced".
func (lost lossScope) listMemberLines() []diagnose.MemberLine {
	var lines []diagnose.MemberLine
	for _, l := range lost[:min(len(lost), diagnose.MaxMembers)] {
		line := diagnose.MemberLine{Consumer: l.distinctName(), Host: hostOf(l.member)}
		switch {
		case l.isFromLogOnly(): // no log line tells whether it is back
			line.State = "dropped out"
		case l.rejoin == nil && l.wasReplaced():
			line.State = "replaced"
		case l.rejoin == nil:
			line.State = "still gone"
		case l.rejoin.at.Sub(l.droppedBy) >= time.Second:
			line.State = "back after " + say.Ago(l.rejoin.at.Sub(l.droppedBy))
		default:
			line.State = "back"
		}

		lines = append(lines, line)
	}

	return lines
}

// wentLast reports whether the group has lost nobody since the members that a finding is about, apart from members that
// went within seconds of them. Only then can the finding's evictions be the reason that the group is empty now.
func (lost lossScope) wentLast() bool {
	all := lost[0].history.losses
	if len(all) == 0 {
		return true
	}

	lastDrop := all[len(all)-1].droppedBy

	return slices.ContainsFunc(lost, func(l *loss) bool { return lastDrop.Sub(l.droppedBy) <= exactWithin })
}

// hasSurvivors reports whether the group still has a member that it had when this member was lost, so that not all
// consumers have been replaced. It also holds if that isn't known.
func (l *loss) hasSurvivors() bool {
	if l.lastListing < 0 {
		return true
	}

	listings := l.history.listings
	present := listings[len(listings)-1].IDs

	return slices.ContainsFunc(present, listings[l.lastListing].Has)
}

func (lost lossScope) countRejoined() int {
	n := 0
	for _, l := range lost {
		if l.rejoin != nil {
			n++
		}
	}
	return n
}

// formatCount words the number of lost consumers, such as "a consumer" or "3 consumers". It says "at least 3 consumers"
// if the group's oldest records were left out of the evidence, since more may have been lost.
func (lost lossScope) formatCount() string {
	n := len(lost.keepLatest())
	if n > 0 && lost[0].history.group.History.RecordsCut {
		return "at least " + say.Plural(n, "consumer", "consumers")
	}

	if n > 0 && lost[0].logsAsWorker() {
		return say.Fitting(n, "a Connect worker", say.Count(n)+" Connect workers")
	}

	return say.Fitting(n, "a consumer", say.Count(n)+" consumers")
}

// keepLatest returns only the latest loss of each consumer. An evicted consumer rejoins under a new member id and may
// be lost again, so several losses can be the same consumer's.
func (lost lossScope) keepLatest() lossScope {
	index := newLossIndex(lost)
	isFollowed := map[*loss]bool{}
	followsAnother := map[*loss]bool{}

	// Losses are linked by host first, because links by member id can skip one: a crashed member's successor joins
	// before that member is dropped, and so doesn't count as its return.
	for host, onHost := range groupByHost(lost) {
		slices.SortStableFunc(onHost, compareLossesByDroppedBy)

		for i, l := range onHost {
			isNext := func(later *loss) bool { return !followsAnother[later] && l.isFollowedBy(later) }
			if host == "" {
				continue
			}

			if next := slices.IndexFunc(onHost[i+1:], isNext); next >= 0 {
				isFollowed[l], followsAnother[onHost[i+1+next]] = true, true
			}
		}
	}

	for _, l := range lost {
		candidates := lost
		if l.loggedNext == nil {
			candidates = index.listAdjacent(l)
		}

		for _, later := range candidates {
			if !followsAnother[later] && l.rejoinedAs(later) && later.droppedBy.After(l.droppedBy) {
				isFollowed[l], followsAnother[later] = true, true
			}
		}
	}

	return slices.DeleteFunc(slices.Clone(lost), func(l *loss) bool { return isFollowed[l] })
}

// listEntries returns one entry for each lost member, oldest first, that says who went and when. The bot stores such
// entries between checks.
func (lost lossScope) listEntries() []diagnose.EarlierLoss {
	entries := make([]diagnose.EarlierLoss, 0, len(lost))
	for _, l := range slices.SortedStableFunc(slices.Values(lost), compareLossesByDroppedBy) {
		entries = append(entries, l.toEntry())
	}

	return entries
}

// citeDrop returns the evidence that the member is gone from its group, for a finding to quote. That is the first
// record in __consumer_offsets, or the first description of the group from the admin API, that no longer lists the
// member. Without one, it is what the bot's background polling or the client's own metrics showed.
func (l *loss) citeDrop() diagnose.Citation {
	if l.isFromClientOnly() {
		return l.lapse
	}
	if l.dropListing < 0 {
		path := fmt.Sprintf("watcher.losses[%d]", l.watcherLoss)
		words := fmt.Sprintf("%s was lost between %s and %s", l.name(), say.Clock(l.droppedAfter), say.Clock(l.droppedBy))

		return facts.Cite(path, words, l.history.facts.Evidence.Watcher.Reading)
	}

	drop := l.history.listings[l.dropListing]
	at := drop.From
	if l.record >= 0 {
		drop = l.dropRecord()
		at = drop.At()
	}

	words := fmt.Sprintf("%s %s at %s", l.name(), l.describeExit(), say.Clock(at))

	return facts.Cite(drop.Path, words, drop.Reading)
}

// describeExit returns "left" for a member that closed normally, and "dropped out" for any other, so that a deploy
// doesn't read like a failure.
func (l *loss) describeExit() string {
	if l.decision.is(diagnose.RollingDeploy) {
		return "left"
	}
	return "dropped out"
}

// citePartition cites a partition's committed offset, and since when that offset hasn't moved. It returns nil if the
// partition's offsets weren't read.
func (s *groupHistory) citePartition(of diagnose.TopicPartition) []diagnose.Citation {
	progress := s.group.Progress
	i := slices.IndexFunc(progress.Partitions, func(p diagnose.PartitionProgress) bool { return p.TopicPartition == of })
	if i < 0 {
		return nil
	}

	partition := progress.Partitions[i]
	words := "committed offset " + say.Count(partition.Committed)
	if partition.Committed < 0 {
		words = "no committed offset"
	} else if !partition.Still.IsZero() {
		words += " since " + say.Clock(partition.Still)
	}

	path := diagnose.PathOfGroup(s.group.ID, fmt.Sprintf("progress.partitions[%d]", i))

	return []diagnose.Citation{facts.Cite(path, of.Name()+": "+words, progress.Reading)}
}

// findLaterAbsence returns the later loss of a consumer that came back and is gone again, or nil. A normal close
// doesn't count.
func (l *loss) findLaterAbsence() *loss {
	if l.rejoin == nil {
		return nil
	}

	for _, later := range l.listAdjacentLosses() {
		isStillGone := later.rejoin == nil && later.successor == ""
		if later.member.ID == l.rejoin.id && isStillGone && !later.decision.is(diagnose.RollingDeploy) {
			return later
		}
	}

	return nil
}
