package health

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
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

var (
	troubleSigns = []diagnose.SignKind{
		diagnose.SignUnread, diagnose.SignStalled, diagnose.SignBehind, diagnose.SignMembersLost,
	}
	joinRequests = []string{
		"JoinGroup", "SyncGroup", "ConsumerGroupHeartbeat", "ShareGroupHeartbeat", "StreamsGroupHeartbeat",
	}
	commitRequests = []string{"OffsetCommit", "TxnOffsetCommit", "OffsetFetch"}
	// coordinatorStartErrors greet a new cluster's first consumer, and any after a restart. Clients retry them.
	coordinatorStartErrors = []string{"COORDINATOR_NOT_AVAILABLE", "COORDINATOR_LOAD_IN_PROGRESS"}
)

// FindOnset returns the first step of a counter that came with one of the events, which are in order,
// and stands out from the steps that came with none.
func FindOnset(f *facts.Facts, counter facts.Counter, events ...timeline.Span) (facts.Step, bool) {
	cameWithEvent := func(step facts.Step) bool {
		return slices.ContainsFunc(events, func(event timeline.Span) bool { return overlaps(event, step) })
	}

	for _, step := range counter.Steps {
		if !cameWithEvent(step) {
			continue
		}

		// Before the window, errors may have come with events that aren't known.
		from := timeline.Earlier(f.From(), step.From.Add(-backgroundSpan))
		from = timeline.Later(events[0].From.Add(-backgroundSpan), from)

		isBackground := slices.ContainsFunc(counter.Within(from, step.From), func(earlier facts.Step) bool {
			return !cameWithEvent(earlier) && perSecond(step) <= standsOut*perSecond(earlier)
		})
		if !isBackground {
			return step, true
		}
	}

	return facts.Step{}, false
}

func overlaps(span timeline.Span, step facts.Step) bool {
	return step.At.After(span.From) && step.From.Before(span.To)
}

func perSecond(step facts.Step) float64 { return step.N / max(1, step.At.Sub(step.From).Seconds()) }

// episode is a group's trouble.
type episode struct {
	facts.GroupTrouble
	// onsetEnd is when the last member went, if several did. Else it is when the trouble began.
	onsetEnd time.Time
}

// FindGroupErrors returns, by group, the error that fits best. A healthy group gets none.
func FindGroupErrors(f *facts.Facts) map[string]facts.GroupError {
	fitting := listFittingErrors(f)

	bestByGroup := map[string]facts.GroupError{}

	for id, candidates := range fitting {
		best := slices.MinFunc(candidates, func(a, b facts.GroupError) int {
			return cmp.Or(
				cmp.Compare(rankError(a), rankError(b)),
				cmp.Compare(a.Broker.ID, b.Broker.ID),
				cmp.Compare(a.Error, b.Error),
			)
		})

		rivals := listRivals(best, fitting)
		best.Rivals = slices.DeleteFunc(rivals, func(rival string) bool { return rival == id })
		bestByGroup[id] = best
	}

	return bestByGroup
}

// listFittingErrors returns, by group, every error of any broker that fits one of its episodes.
func listFittingErrors(f *facts.Facts) map[string][]facts.GroupError {
	counters := map[int32][]RequestErrors{} // a broker's are listed only once a group is in trouble
	fitting := map[string][]facts.GroupError{}

	for i := range f.Evidence.Groups {
		g := &f.Evidence.Groups[i]

		for _, ep := range listEpisodes(f, g) {
			for _, broker := range f.Brokers {
				if counters[broker.ID] == nil {
					counters[broker.ID] = listErrorCounters(broker)
				}

				for _, errs := range counters[broker.ID] {
					steps := ep.matchErrors(g, broker, errs)
					if len(steps) == 0 {
						continue
					}

					fitting[g.ID] = append(fitting[g.ID], facts.GroupError{
						GroupTrouble: ep.GroupTrouble,
						Broker:       broker,
						Signal:       errs.Signal,
						Request:      errs.Request,
						Error:        errs.Error,
						Steps:        steps,
					})
				}
			}
		}
	}

	return fitting
}

// rankError puts a routine error last, and a fetch before the commit that is denied along with it.
func rankError(groupError facts.GroupError) int {
	switch {
	case IsRoutineError(groupError.Error):
		return 2
	case groupError.Request == "Fetch":
		return 0
	}

	return 1
}

// listEpisodes returns the troubles of a group that a broker's errors might explain.
func listEpisodes(f *facts.Facts, g *diagnose.Group) []episode {
	health := f.HealthOf(facts.OfGroup(g.ID))
	hasTrouble := slices.ContainsFunc(health.Signs, func(sign diagnose.Sign) bool {
		return slices.Contains(troubleSigns, sign.Kind)
	})

	if health.Healthy() || !hasTrouble || len(f.Brokers) == 0 {
		return nil
	}

	past := timeline.Of(f, g)
	if past.Count == 0 {
		return []episode{newEmptiedEpisode(f, g, past)}
	}

	var episodes []episode

	if stall, _ := health.Sign(diagnose.SignStalled); stall.State == diagnose.Unhealthy {
		topic := stall.Partition.Topic
		othersMove := slices.ContainsFunc(past.Partitions, func(p timeline.Partition) bool {
			return p.Topic == topic && p.Still.After(stall.Since.Add(onsetSlack))
		})

		trouble := facts.GroupTrouble{Trouble: facts.Stuck, Began: stall.Since, Topic: topic, Partly: othersMove}
		episodes = append(episodes, episode{GroupTrouble: trouble, onsetEnd: stall.Since})
	}

	lockedOut := slices.IndexFunc(past.Partitions, func(p timeline.Partition) bool { return p.LockedOut && p.Lag > 0 })
	if lockedOut >= 0 {
		trouble := facts.GroupTrouble{Trouble: facts.LockedOut, Began: past.Started, Topic: past.Partitions[lockedOut].Topic}
		episodes = append(episodes, episode{GroupTrouble: trouble, onsetEnd: past.Started})
	}

	if health.State == diagnose.Unhealthy && !past.Shrank.To.IsZero() {
		trouble := facts.GroupTrouble{Trouble: facts.Shrunk, Began: past.Shrank.From}
		episodes = append(episodes, episode{GroupTrouble: trouble, onsetEnd: past.Shrank.To})
	}

	return episodes
}

func newEmptiedEpisode(f *facts.Facts, g *diagnose.Group, past *timeline.Timeline) episode {
	left := past.Shrank.To

	unread := f.Evidence.Basics.Unread
	i := slices.IndexFunc(unread, func(entry diagnose.UnreadGroup) bool { return entry.Group == g.ID })

	if left.IsZero() && i >= 0 {
		left = unread[i].Left
	}

	trouble := facts.GroupTrouble{Trouble: facts.Emptied, Began: cmp.Or(past.Shrank.From, left)}

	return episode{GroupTrouble: trouble, onsetEnd: left}
}

// matchErrors returns a counter's errors from their onset on, if they fit the episode.
func (ep episode) matchErrors(g *diagnose.Group, broker *facts.Broker, errs RequestErrors) []facts.Step {
	if !ep.canCause(g, broker, errs) {
		return nil
	}

	around := timeline.Span{From: ep.Began.Add(-onsetSlack), To: ep.onsetEnd.Add(onsetSlack)}

	hasBackground := errs.Counter.Covers(around.From.Add(-backgroundSpan)) && !broker.Scrapes.Before(around.From).IsZero()
	if !hasBackground {
		return nil
	}

	onset, began := FindOnset(broker.Facts, errs.Counter, around)
	if !began {
		return nil
	}

	// Clients that are still there retry.
	goesOn := keepsRising(broker, errs.Counter)
	if !goesOn && ep.Trouble != facts.Emptied {
		return nil
	}

	// A routine error is over within seconds.
	hasLasted := goesOn && errs.Counter.Last.Sub(onset.From) >= timeline.MinStallTimeout
	passesByItself := isRoutine(broker.Facts, errs.Request, errs.Error) || slices.Contains(coordinatorStartErrors, errs.Error)

	if passesByItself && !hasLasted {
		return nil
	}

	return errs.Counter.Within(onset.From, errs.Counter.Last)
}

// canCause says that a group in this trouble sends such requests to the broker, and that this error would keep it there.
func (ep episode) canCause(g *diagnose.Group, broker *facts.Broker, errs RequestErrors) bool {
	request := errs.Request
	code := errs.Error

	isCoordinator := g.Coordinator == broker.ID
	deniesAccess := request == LoginRequest || strings.HasSuffix(code, "_AUTHORIZATION_FAILED")

	switch {
	case ep.Trouble == facts.LockedOut:
		return isCoordinator && request == "OffsetCommit" && code == "UNKNOWN_MEMBER_ID"
	case slices.Contains(groupStateErrors, code), slices.Contains(sessionErrors, code):
		return false
	case isOwnRead(broker.Facts, request, code):
		return false
	case ep.Partly && deniesAccess:
		return false // that would stop all partitions of a topic
	case request == LoginRequest:
		return true
	case slices.Contains(joinRequests, request):
		return isCoordinator && ep.Trouble != facts.Stuck
	case ep.Trouble == facts.Shrunk:
		return false
	case slices.Contains(commitRequests, request):
		return isCoordinator
	case request == "Fetch":
		return ep.mayFetchFrom(g, broker.ID)
	case request == "FindCoordinator", request == "Metadata":
		// Any broker answers these, and denies them before the client gets to join.
		return ep.Trouble == facts.Emptied && !IsRoutineError(code)
	}

	return false
}

// mayFetchFrom reports whether a broker leads one of the partitions in trouble, or those are unknown.
func (ep episode) mayFetchFrom(g *diagnose.Group, broker int32) bool {
	if len(g.Progress.Partitions) == 0 {
		return true
	}

	return slices.ContainsFunc(g.Progress.Partitions, func(p diagnose.PartitionProgress) bool {
		return p.Leader == broker && (ep.Topic == "" || p.Topic == ep.Topic)
	})
}

// listRivals names all groups that an error fits.
func listRivals(groupError facts.GroupError, fitting map[string][]facts.GroupError) []string {
	isSameError := func(other facts.GroupError) bool {
		return other.Broker == groupError.Broker && other.Request == groupError.Request && other.Error == groupError.Error
	}

	var rivals []string
	for id, candidates := range fitting {
		if slices.ContainsFunc(candidates, isSameError) {
			rivals = append(rivals, id)
		}
	}

	rivals = append(rivals, listRivalsOutsideEvidence(groupError)...)

	return facts.Unique(rivals)
}

// listRivalsOutsideEvidence names the other groups that lost members when an error began, which is all that is known of
// them. The trouble of a group that also lost members at another time didn't begin then.
func listRivalsOutsideEvidence(groupError facts.GroupError) (rivals []string) {
	f := groupError.Broker.Facts

	losses := slices.Concat(f.Evidence.Watcher.Losses, f.Evidence.Departures.Losses)
	for _, unread := range f.Evidence.Basics.Unread {
		losses = append(losses, diagnose.Loss{Group: unread.Group, Coordinator: unread.Coordinator, By: unread.Left})
	}

	losses = slices.DeleteFunc(losses, func(loss diagnose.Loss) bool { return loss.By.IsZero() })

	onset := groupError.Steps[0]
	around := timeline.Span{From: onset.From.Add(-onsetSlack), To: onset.At.Add(onsetSlack)}

	lostAtOtherTimes := map[string]bool{}
	for _, loss := range losses {
		if !overlaps(around, facts.Step{From: loss.By, At: loss.By}) {
			lostAtOtherTimes[loss.Group] = true
		}
	}

	request := groupError.Request
	goesToCoordinator := slices.Contains(joinRequests, request) || slices.Contains(commitRequests, request)

	for _, loss := range losses {
		if lostAtOtherTimes[loss.Group] || f.Group(loss.Group) != nil {
			continue
		}

		if !goesToCoordinator || loss.Coordinator == groupError.Broker.ID {
			rivals = append(rivals, loss.Group)
		}
	}

	return rivals
}

// keptOutErrors refuse a newcomer because of the members that are there. Any other error would
// hit those members too, so it is another group's while this group keeps them.
var keptOutErrors = []string{"INCONSISTENT_GROUP_PROTOCOL", "GROUP_MAX_SIZE_REACHED"}

// MayLackMembers says that members have left a group and aren't back, or that its coordinator keeps newcomers out of
// some group.
func MayLackMembers(f *facts.Facts, g *diagnose.Group) bool {
	hasShrunk := !timeline.Of(f, g).Shrank.To.IsZero()
	if hasShrunk {
		return true
	}

	coordinator := f.Broker(g.Coordinator)
	if coordinator == nil {
		return false
	}

	return slices.ContainsFunc(FailingRequests(coordinator), func(failure RequestFailure) bool {
		return slices.Contains(keptOutErrors, failure.Error)
	})
}
