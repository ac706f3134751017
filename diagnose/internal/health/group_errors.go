package health

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// A broker's error counters name no group. An error is a group's if it stands out from its
// background, began with the group's trouble and lasts as long, and answers a request that the
// group sends in that state.

const (
	// onsetSlack allows for the last commit interval, and for a restart with a wrong password.
	onsetSlack = 30 * time.Second
	// backgroundSpan is how far before an event a counter's background is taken.
	backgroundSpan = 5 * time.Minute
	// standsOut is the factor by which a step's rate must exceed the highest of its background.
	standsOut = 2
)

func overlaps(s timeline.Span, step facts.Step) bool {
	return step.At.After(s.From) && step.From.Before(s.To)
}

// FindOnset returns the first step of a counter that came with one of the events, which are in order,
// and stands out from the steps that came with none.
func FindOnset(f *facts.Facts, c facts.Counter, events ...timeline.Span) (facts.Step, bool) {
	withEvent := func(step facts.Step) bool {
		return slices.ContainsFunc(events, func(e timeline.Span) bool { return overlaps(e, step) })
	}

	for _, step := range c.Steps {
		if !withEvent(step) {
			continue
		}

		// Before the window, errors may have come with events that aren't known.
		from := facts.Latest(events[0].From.Add(-backgroundSpan), facts.Earliest(f.From(), step.From.Add(-backgroundSpan)))
		if !slices.ContainsFunc(c.Within(from, step.From), func(x facts.Step) bool { return !withEvent(x) && perSecond(step) <= standsOut*perSecond(x) }) {
			return step, true
		}
	}

	return facts.Step{}, false
}

func perSecond(s facts.Step) float64 { return s.N / max(1, s.At.Sub(s.From).Seconds()) }

var (
	troubleSigns   = []diagnose.SignKind{diagnose.SignUnread, diagnose.SignStalled, diagnose.SignBehind, diagnose.SignMembersLost}
	joinRequests   = []string{"JoinGroup", "SyncGroup", "ConsumerGroupHeartbeat", "ShareGroupHeartbeat", "StreamsGroupHeartbeat"}
	commitRequests = []string{"OffsetCommit", "TxnOffsetCommit", "OffsetFetch"}
)

// episode is a group's trouble. ended is when the last member went, if several did.
type episode struct {
	facts.GroupTrouble
	ended time.Time
}

// FindGroupErrors returns, by group, the error that fits best. A healthy group gets none.
func FindGroupErrors(f *facts.Facts) map[string]facts.GroupError {
	counters := map[int32][]RequestErrors{}
	fitting := map[string][]facts.GroupError{}
	for i := range f.Evidence.Groups {
		g := &f.Evidence.Groups[i]
		for _, ep := range listEpisodes(f, g) {
			for _, b := range f.Brokers {
				if counters[b.ID] == nil {
					counters[b.ID] = listErrorCounters(b)
				}

				for _, e := range counters[b.ID] {
					if steps := ep.matchErrors(g, b, e); len(steps) > 0 {
						fitting[g.ID] = append(fitting[g.ID], facts.GroupError{GroupTrouble: ep.GroupTrouble, Broker: b, Signal: e.Signal, Request: e.Request, Error: e.Error, Steps: steps})
					}
				}
			}
		}
	}

	out := map[string]facts.GroupError{}
	for id, all := range fitting {
		best := slices.MinFunc(all, func(x, y facts.GroupError) int {
			return cmp.Or(cmp.Compare(rankError(x), rankError(y)), cmp.Compare(x.Broker.ID, y.Broker.ID), cmp.Compare(x.Error, y.Error))
		})
		best.Rivals = slices.DeleteFunc(listRivals(best, fitting), func(other string) bool { return other == id })
		out[id] = best
	}

	return out
}

// rankError puts a routine error last, and a fetch before the commit that is denied along with it.
func rankError(e facts.GroupError) int {
	switch {
	case IsRoutineError(e.Error):
		return 2
	case e.Request == "Fetch":
		return 0
	}
	return 1
}

func listEpisodes(f *facts.Facts, g *diagnose.Group) []episode {
	h := f.HealthOf(facts.OfGroup(g.ID))
	if h.Healthy() || len(f.Brokers) == 0 || !slices.ContainsFunc(h.Signs, func(s diagnose.Sign) bool { return slices.Contains(troubleSigns, s.Kind) }) {
		return nil
	}

	t := timeline.Of(f, g)
	if t.Count == 0 {
		left := t.Shrank.To
		if i := slices.IndexFunc(f.Evidence.Basics.Unread, func(u diagnose.UnreadGroup) bool { return u.Group == g.ID }); i >= 0 && left.IsZero() {
			left = f.Evidence.Basics.Unread[i].Left
		}
		return []episode{{facts.GroupTrouble{Trouble: facts.Emptied, Began: cmp.Or(t.Shrank.From, left)}, left}}
	}

	var out []episode
	parts := t.Partitions
	if s, _ := h.Sign(diagnose.SignStalled); s.State == diagnose.Unwell {
		partly := slices.ContainsFunc(parts, func(p timeline.Partition) bool {
			return p.Topic == s.Partition.Topic && p.Still.After(s.Since.Add(onsetSlack))
		})
		out = append(out, episode{facts.GroupTrouble{Trouble: facts.Stuck, Began: s.Since, Topic: s.Partition.Topic, Partly: partly}, s.Since})
	}

	if i := slices.IndexFunc(parts, func(p timeline.Partition) bool { return p.LockedOut && p.Lag > 0 }); i >= 0 {
		out = append(out, episode{facts.GroupTrouble{Trouble: facts.LockedOut, Began: t.Started, Topic: parts[i].Topic}, t.Started})
	}
	if h.State == diagnose.Unwell && !t.Shrank.To.IsZero() {
		out = append(out, episode{facts.GroupTrouble{Trouble: facts.Shrunk, Began: t.Shrank.From}, t.Shrank.To})
	}

	return out
}

// matchErrors returns a counter's errors from their onset on, if they fit the episode.
func (ep episode) matchErrors(g *diagnose.Group, b *facts.Broker, e RequestErrors) []facts.Step {
	then := timeline.Span{From: ep.Began.Add(-onsetSlack), To: ep.ended.Add(onsetSlack)}
	if !ep.canCause(g, b, e) || !e.Counter.Covers(then.From.Add(-backgroundSpan)) || b.Scrapes.Before(then.From).IsZero() {
		return nil
	}

	onset, began := FindOnset(b.Facts, e.Counter, then)
	if !began {
		return nil
	}

	steps := e.Counter.Within(onset.From, e.Counter.Last)

	// Clients that are still there retry, and a routine error is over within seconds.
	lasts := goesOn(b, e.Counter)
	if (!lasts && ep.Trouble != facts.Emptied) || (isRoutine(b.Facts, e.Request, e.Error) && (!lasts || e.Counter.Last.Sub(onset.From) < timeline.MinPatience)) {
		return nil
	}

	return steps
}

// canCause says that a group in this trouble sends such requests to the broker, and that this error would keep it there.
func (ep episode) canCause(g *diagnose.Group, b *facts.Broker, e RequestErrors) bool {
	coordinates := g.Coordinator == b.ID
	switch {
	case ep.Trouble == facts.LockedOut:
		return coordinates && e.Request == "OffsetCommit" && e.Error == "UNKNOWN_MEMBER_ID"
	case slices.Contains(groupStateErrors, e.Error), slices.Contains(sessionErrors, e.Error), isOwnRead(b.Facts, e.Request, e.Error):
		return false
	case ep.Partly && (e.Request == LoginRequest || strings.HasSuffix(e.Error, "_AUTHORIZATION_FAILED")):
		return false // these stop all partitions of a topic
	case e.Request == LoginRequest:
		return true
	case slices.Contains(joinRequests, e.Request):
		return coordinates && ep.Trouble != facts.Stuck
	case ep.Trouble == facts.Shrunk:
		return false
	case slices.Contains(commitRequests, e.Request):
		return coordinates
	case e.Request == "Fetch":
		return len(g.Progress.Partitions) == 0 || slices.ContainsFunc(g.Progress.Partitions, func(p diagnose.PartitionProgress) bool {
			return p.Leader == b.ID && (ep.Topic == "" || p.Topic == ep.Topic)
		})
	}

	// Any broker answers these, and denies them before the client gets to join.
	return ep.Trouble == facts.Emptied && (e.Request == "FindCoordinator" || e.Request == "Metadata") && !IsRoutineError(e.Error)
}

// listRivals names the groups that the error fits. Of those outside the evidence it is only known
// when they lost members; one that does so all the time didn't begin then.
func listRivals(e facts.GroupError, fitting map[string][]facts.GroupError) []string {
	var out []string
	for id, all := range fitting {
		if slices.ContainsFunc(all, func(x facts.GroupError) bool {
			return x.Broker == e.Broker && x.Request == e.Request && x.Error == e.Error
		}) {
			out = append(out, id)
		}
	}

	f := e.Broker.Facts
	losses := slices.Concat(f.Evidence.Watcher.Losses, f.Evidence.Departures.Losses)
	for _, u := range f.Evidence.Basics.Unread {
		losses = append(losses, diagnose.Loss{Group: u.Group, Coordinator: u.Coordinator, By: u.Left})
	}

	then := timeline.Span{From: e.Steps[0].From.Add(-onsetSlack), To: e.Steps[0].At.Add(onsetSlack)}
	restless := map[string]bool{}
	for _, l := range losses {
		restless[l.Group] = restless[l.Group] || (!l.By.IsZero() && !overlaps(then, facts.Step{From: l.By, At: l.By}))
	}

	toCoordinator := slices.Contains(joinRequests, e.Request) || slices.Contains(commitRequests, e.Request)
	for _, l := range losses {
		if !l.By.IsZero() && !restless[l.Group] && f.Group(l.Group) == nil && (!toCoordinator || l.Coordinator == e.Broker.ID) {
			out = append(out, l.Group)
		}
	}

	return facts.Unique(out)
}

// keptOutErrors refuse a newcomer because of the members that are there. Any other error would
// hit those too, so it is another group's while this one keeps them.
var keptOutErrors = []string{"INCONSISTENT_GROUP_PROTOCOL", "GROUP_MAX_SIZE_REACHED"}

// MayLackMembers says that members have left a group and aren't back, or that its coordinator keeps newcomers out of some group.
func MayLackMembers(f *facts.Facts, g *diagnose.Group) bool {
	b := f.Broker(g.Coordinator)
	return !timeline.Of(f, g).Shrank.To.IsZero() ||
		(b != nil && slices.ContainsFunc(FailingRequests(b), func(x RequestFailure) bool { return slices.Contains(keptOutErrors, x.Error) }))
}
