package incident

import (
	"cmp"
	"slices"
	"time"
)

// Some alerts get no thread of their own, for example when too many threads are open. A gathering incident lists and
// counts such alerts on one card. Only KindRest is diagnosed, to find out which of its subjects are urgent.
const (
	// KindUnknownCluster gathers alerts of clusters that nobody configured.
	KindUnknownCluster Kind = "unknown_cluster"
	// KindRest gathers the alerts that would exceed the limits on the number of threads.
	KindRest Kind = "rest"
	// KindEarlier gathers the subjects that were already unwell when the watcher started.
	KindEarlier Kind = "earlier"
	// KindSelf gathers the shipped alerts about the bot itself.
	KindSelf Kind = "self"
	// KindTest is one alert that somebody sent to see whether it arrives.
	KindTest Kind = "test"
)

// SubjectChannel is the subject of an incident that only lists alerts. Its name is the Slack channel of that list.
const SubjectChannel SubjectKind = "channel"

// gatherFor is how long a card that only lists alerts takes in new ones. Slack notifies nobody of an edit, so alerts
// that come later are listed in a new message.
const gatherFor = time.Hour

// NewGathering returns an empty incident whose card will only list alerts of the given kind in a Slack channel, instead
// of giving each a thread.
func NewGathering(id, channel string, kind Kind) State {
	s := New(id, "", kind)
	s.Subjects = []Subject{{SubjectChannel, channel}}
	return s
}

// Gathers reports whether the incident's card only lists unrelated alerts that get no thread of their own, for example
// because too many threads are open.
func (s State) Gathers() bool {
	return slices.Contains([]Kind{KindUnknownCluster, KindRest, KindEarlier, KindSelf, KindTest}, s.Kind)
}

// Gathering returns the incident whose card lists the alerts of this kind that get no thread of their own in a Slack
// channel, for example because too many threads are open. It returns false unless such a card was opened within the
// last hour. Slack notifies nobody of an edit, so later alerts are listed in a new message.
func (b *Index) Gathering(channel string, kind Kind, now time.Time) (State, bool) {
	return b.findAbout("", Subject{SubjectChannel, channel}, func(s State) bool {
		return s.Kind == kind && now.Sub(s.Opened) < gatherFor
	})
}

// Threads counts the incidents that have a Slack thread of their own, so that the bot can limit how many threads it
// opens in a storm of alerts. open counts all that aren't closed, and young counts only those that were opened after
// the given time.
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

// Ended returns the incident that was resolved longest ago, among those that have a Slack thread of their own, or false
// if there is none. When the limit on open incidents is reached, the bot closes that one to make room for a new thread.
func (b *Index) Ended() (State, bool) {
	over := slices.DeleteFunc(b.All(), func(s State) bool { return !s.isOver() || s.Gathers() })
	if len(over) == 0 {
		return State{}, false
	}

	byEnd := func(x, y State) int { return cmp.Or(x.Ended.Compare(y.Ended), cmp.Compare(x.ID, y.ID)) }
	return slices.MinFunc(over, byEnd), true
}
