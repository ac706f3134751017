package incident

import (
	"cmp"
	"slices"
	"time"
)

// Some incidents only gather alerts that get no thread of their own. They list
// and count them. Only those beyond the bounds on threads are diagnosed, to find what is urgent.
const (
	// KindUnknownCluster gathers alerts of clusters that nobody configured.
	KindUnknownCluster Kind = "unknown_cluster"
	// KindRest gathers alerts beyond the bounds on threads.
	KindRest Kind = "rest"
	// KindEarlier gathers what was unwell before the watcher began.
	KindEarlier Kind = "earlier"
	// KindSelf gathers the shipped alerts about the bot itself.
	KindSelf Kind = "self"
	// KindTest is one alert that somebody sent to see whether it arrives.
	KindTest Kind = "test"
)

// SubjectChannel is the subject of a gathering incident: the channel in which it is posted.
const SubjectChannel SubjectKind = "channel"

// gatherFor is how long a gathering incident takes new alerts. Slack notifies
// nobody about edits, so what comes later gets a new message.
const gatherFor = time.Hour

// NewGathering returns a gathering incident that has had no event.
func NewGathering(id, channel string, kind Kind) State {
	s := New(id, "", kind)
	s.Subjects = []Subject{{SubjectChannel, channel}}
	return s
}

// Gathers reports whether the incident only gathers alerts.
func (s State) Gathers() bool {
	return slices.Contains([]Kind{KindUnknownCluster, KindRest, KindEarlier, KindSelf, KindTest}, s.Kind)
}

// Gathering finds the incident of a kind that gathers a channel's alerts now.
func (b *Index) Gathering(channel string, kind Kind, now time.Time) (State, bool) {
	return b.findAbout("", Subject{SubjectChannel, channel}, func(s State) bool {
		return s.Kind == kind && now.Sub(s.Opened) < gatherFor
	})
}

// Threads counts the incidents that have a thread of their own. open are all that aren't closed, and young are those of
// them that were opened after a moment.
func (b *Index) Threads(after time.Time) (open, young int) {
	for _, state := range b.byID {
		if state.Gathers() {
			continue
		}

		open++
		if state.Opened.After(after) {
			young++
		}
	}

	return open, young
}

// Ended returns the incident that has been over for longest.
func (b *Index) Ended() (State, bool) {
	over := slices.DeleteFunc(b.All(), func(s State) bool { return !s.isOver() || s.Gathers() })
	if len(over) == 0 {
		return State{}, false
	}

	byEnd := func(x, y State) int { return cmp.Or(x.Ended.Compare(y.Ended), cmp.Compare(x.ID, y.ID)) }
	return slices.MinFunc(over, byEnd), true
}
