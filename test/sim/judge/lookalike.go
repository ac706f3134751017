package judge

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// Pair is a harmless event and a fault that Kafka shows alike.
type Pair string

// The pairs.
const (
	// CloseOrCrash is a session that expires while records wait, and no successor: Kafka can't know that the process was told to stop.
	CloseOrCrash Pair = "a scale-down without LeaveGroup, or a crash"
	// BatchOrHang is a consumer that heartbeats, has records, and commits nothing for longSilence.
	BatchOrHang Pair = "a long batch, or a hang"
)

const longSilence = 2 * time.Minute

// lookAlike is a harmless event that is one of a pair, from its start until the bot should have dropped the matter.
type lookAlike struct {
	truth.Span
	pair Pair
}

// findEffects returns the time in which a harmless event can lose a member or delay a commit.
func findEffects(e draw.Event) truth.Span {
	return truth.Span{From: e.At, To: e.End() + 3*time.Minute}
}

func isWatched(e draw.Event) bool { return findEffects(e).To >= draw.LeadIn }

// findLookAlikes goes by what the consumers did, and never by what the bot said.
func findLookAlikes(g *truth.Group) (all []lookAlike) {
	for _, e := range g.Events {
		if e.Kind.IsFault() || !isWatched(e) {
			continue
		}
		if a, found := findLookAlike(g, e); found {
			all = append(all, a)
		}
	}
	return all
}

func findLookAlike(g *truth.Group, e draw.Event) (lookAlike, bool) {
	effects := findEffects(e)
	for _, s := range g.Silences {
		if s.To-s.From >= longSilence && effects.Overlaps(s) {
			return lookAlike{truth.Span{From: s.From, To: s.To + hindsight}, BatchOrHang}, true
		}
	}
	if e.Kind != draw.Scaling { // a deploy shows in its new hosts, and each of a job's runs ends in the same way
		return lookAlike{}, false
	}
	for _, l := range g.Losses {
		if effects.Has(l.At) && (l.Reason == truth.ClosedSilently || l.Reason == truth.Died) && leftRecordsWaiting(g, l) {
			return lookAlike{truth.Span{From: l.At, To: effects.To + hindsight}, CloseOrCrash}, true
		}
	}
	return lookAlike{}, false
}
