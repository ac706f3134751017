package timeline

import (
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

const (
	// lastCommitSlack allows for the interval after the last commit of a reader.
	lastCommitSlack = 30 * time.Second
	// shortLife is how long a member lives at most that came for a probe or to crash.
	// Members that a deploy replaces have lived for longer.
	shortLife = 20 * time.Second
)

// Members sums up a group's [Membership]: its size, its runs and its owners.
type Members struct {
	// Count is their number now.
	Count int
	// Rebalancing says that it has members, and that their assignment isn't final.
	Rebalancing bool
	// Started is since when it has had members without a gap, born that it had none before.
	Started time.Time
	born    bool
	// Resumed says that it was seen empty before, though the run before that may be compacted away.
	Resumed bool
	// Shrank is from when to when it lost the members that it still lacks; zero if it lacks none.
	Shrank Span
	// Runs are the times with members that are over, oldest first.
	Runs []Run
	// ShortLived are the moments at which members left that had just joined.
	ShortLived []time.Time
	// lastJoined and lastLeft are when a member last came and went.
	lastJoined, lastLeft time.Time
	// owners has the last known owner of each partition. readers has, for each topic, the
	// size of the group when the topic was last assigned.
	owners  map[diagnose.TopicPartition]string
	readers map[string]int
	// orphaned are the topics whose readers were a service of their own, and left.
	orphaned map[string]bool
	// whole says that the membership before the window is known.
	whole bool
	// FromBirth says that it is known since the first generation.
	FromBirth bool
}

func sumUpMembers(g *diagnose.Group, membership Membership, now time.Time) Members {
	state, _ := history.State(g)
	t := Members{
		Count: len(state.Members), Rebalancing: len(state.Members) > 0 && groupstate.Of(state).IsRebalancing(),
		owners: map[diagnose.TopicPartition]string{}, readers: map[string]int{}, orphaned: map[string]bool{},
	}

	t.whole = g.History.Usable() && g.History.Baseline
	t.FromBirth = g.History.Usable() && len(g.History.Records) > 0 && g.History.Records[0].Generation <= 1
	var current Run
	var emptySince time.Time
	var lastRun time.Duration
	pauseIsCut := false
	var full int // the largest size that lasted: a deploy's extra member isn't missed
	var before time.Time
	joined := map[string]time.Time{}
	spare := map[string]time.Time{}
	t.Runs = make([]Run, 0, len(g.History.Records)/2) // a crash loop has a run for every two records

	for i, s := range membership.outline() {
		t.whole = t.whole || (i == 0 && now.Sub(s.At()) >= MinPatience)
		switch {
		case len(s.Members) > 0 && len(joined) == 0:
			t.Started = s.At()
			current = Run{runBefore: lastRun}
			if i > 0 || t.FromBirth {
				current.From = s.At()
			}

			if i > 0 {
				current.PauseBefore = s.At().Sub(emptySince)
				current.pauseIsCut = pauseIsCut
				t.Resumed = true
			}
		case len(s.Members) == 0 && len(joined) > 0:
			current.To, emptySince, lastRun = s.At(), s.At(), s.At().Sub(t.Started)
			if current.PauseBefore < min(MinPatience, current.runBefore) { // a restart only interrupts a service
				lastRun += current.runBefore + current.PauseBefore
			}

			t.Runs = append(t.Runs, current)
			pauseIsCut = false
		case i == 0:
			first, recorded := history.FirstRecord(g)
			emptySince = s.At()
			pauseIsCut = !recorded || !first.At.Equal(s.At())
		}

		if i == 1 || s.At().Sub(before) >= MinPatience {
			full = max(full, len(joined))
		}

		t.noteSize(s, len(joined), full)
		if s.At().Sub(before) >= MinPatience {
			t.noteOrphans(s, joined)
		}

		before = s.At()
		t.addMembers(s, joined, spare)
		joined, spare = spare, joined
	}

	t.born = t.FromBirth && len(t.Runs) == 0
	return t
}

// noteSize follows how the group falls short of its full size. Members that leave minutes apart leave for reasons of their own.
func (t *Members) noteSize(s Listing, was, full int) {
	switch n := len(s.Members); {
	case n >= max(1, full):
		t.Shrank = Span{}
	case n < was && s.At().Sub(t.Shrank.To) > MinPatience:
		t.Shrank = Span{s.At(), s.At()}
	case n < was:
		t.Shrank.To = s.At()
	}
}

// noteOrphans looks at the end of a membership that lasted. A deploy that drops a topic replaces members
// that read the others too, or follows one step with the next. Here members left that read
// nothing of what the rest reads.
func (t *Members) noteOrphans(s Listing, before map[string]time.Time) {
	stays := map[string]bool{}
	for _, m := range s.Members {
		_, stays[m.ID] = before[m.ID]
	}

	kept := map[string]bool{}
	left := map[string]bool{}
	for p, owner := range t.owners {
		if _, was := before[owner]; stays[owner] {
			kept[p.Topic] = true
		} else if was {
			left[p.Topic] = true
		}
	}

	if len(kept) > 0 && !slices.ContainsFunc(slices.Collect(maps.Keys(left)), func(topic string) bool { return kept[topic] }) {
		maps.Copy(t.orphaned, left)
	}
}

// addMembers notes who holds what and who left, and fills joined with when each member did.
func (t *Members) addMembers(s Listing, before, joined map[string]time.Time) {
	clear(joined)
	for _, m := range s.Members {
		joined[m.ID] = s.At()
		if _, was := before[m.ID]; !was {
			t.lastJoined = s.At()
		}

		for _, p := range m.Partitions {
			t.owners[p], t.readers[p.Topic] = m.ID, len(s.Members)
			delete(t.orphaned, p.Topic)
		}
	}

	brief := false
	for id, at := range before {
		if _, stays := joined[id]; stays {
			joined[id] = at
		} else {
			t.lastLeft, brief = s.At(), brief || s.At().Sub(at) < shortLife
		}
	}

	if brief {
		t.ShortLived = append(t.ShortLived, s.At())
	}
}

// droppedTopic says that the group went on without a topic and is no smaller for it, as
// after a new version. Where members went away with the topic, somebody is missing.
func (t Members) droppedTopic(topic string) bool {
	return t.whole && len(t.readers) > 0 && t.readers[topic] <= t.Count && !t.orphaned[topic]
}

// locksOut says that a partition was last committed to while the group had no members, and just
// before they came. Kafka rejects the commits of a reader that doesn't join from then on.
func (t Members) locksOut(p diagnose.PartitionProgress) bool {
	if t.Count == 0 || (!t.born && !t.Resumed) || p.Committed < 0 || p.StillLonger {
		return false
	}

	emptySince := time.Time{}
	if n := len(t.Runs); n > 0 {
		emptySince = t.Runs[n-1].To
	}

	// Offsets that a tool has set have no pause, and a reader that had ended before isn't locked out.
	pause := time.Duration(p.PauseSeconds) * time.Second
	return pause > 0 && p.Still.After(emptySince) && p.Still.Before(t.Started) && t.Started.Sub(p.Still) <= max(lastCommitSlack, UsualPauses*pause)
}

// Span is a stretch of time.
type Span struct{ From, To time.Time }

// findHandover returns when a resting partition's owner got it, unless it has changed hands more than once since. A deploy
// needn't empty the group, and its consumers get one fresh start too. So do those that join a group which is just back: under
// KIP-848 the first member keeps every partition until its batch is done.
func (t *Timeline) findHandover(p Partition) (at time.Time) {
	if p.Owner == "" || p.Rests.IsZero() || t.now.Sub(p.Rests) < MinPatience/2 {
		return at
	}

	var owner string
	since := t.AfterFreshStart(p.Rests)
	handovers := 0

	for _, r := range t.group.History.Records {
		for _, m := range r.Members {
			if m.ID == owner || !slices.Contains(m.Partitions, p.TopicPartition) {
				continue
			}

			if r.At.After(since) && owner != "" {
				at = r.At
				handovers = handovers + 1
			}

			owner = m.ID
		}
	}

	if handovers != 1 {
		return time.Time{}
	}

	return at
}
