package changelog

import (
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A release shows in new hosts, client ids or settings. New member ids show nothing, as every rejoin brings one.

// findReleases returns the changes of a group that brought the only consumers that fail, however few these are.
// The first of the findings is the trouble.
func findReleases(changes []diagnose.Change, group *diagnose.Group, findings ...diagnose.Finding) []diagnose.Change {
	stays := diagnose.ListStays(group)
	finding := findings[0]
	evicted := listEvictedAlike(findings)

	var releases []diagnose.Change
	for _, change := range changes {
		if change.Of != Group(group.ID) || isOfFirstStart(change, group) {
			continue
		}

		switch {
		case change.Kind == diagnose.ChangeMembers && change.Joined > 0:
			arrival := newArrival(change, stays)
			if release, found := arrival.describeNewcomers(); found && arrival.failsAlone(finding, evicted) {
				releases = append(releases, release)
			}
		case change.Aspect == diagnose.AspectTimeouts:
			if arrival := newArrival(change, stays); len(arrival.earlier) == 0 || arrival.failsAlone(finding, evicted) {
				releases = append(releases, change)
			}
		}
	}

	return releases[max(0, len(releases)-maxReported):]
}

// firstStartLasts is how long the consumers of a new group take to arrive one after the other.
const firstStartLasts = time.Minute

// isOfFirstStart reports whether a change began as a new group was still filling up, so that it has no earlier version.
func isOfFirstStart(change diagnose.Change, group *diagnose.Group) bool {
	before, _ := strconv.Atoi(change.Before)
	after, _ := strconv.Atoi(change.After)
	hasGrown := change.Kind == diagnose.ChangeMembers && after > before

	createdAt, isKnown := diagnose.FindCreation(group)

	return hasGrown && isKnown && change.From.Sub(createdAt) < firstStartLasts
}

// arrival is a change of a group, with the members from before it and since.
type arrival struct {
	change diagnose.Change
	// earlier is empty where the evidence doesn't reach back to the change.
	earlier, later []diagnose.Stay

	knownHosts, knownClients map[string]bool
	knownTimeouts            map[timeouts]bool
	// hasLastingClientIDs says that a consumer keeps its client id when it starts again.
	hasLastingClientIDs bool
}

type timeouts struct{ sessionMS, rebalanceMS int32 }

func timeoutsOf(stay diagnose.Stay) timeouts {
	return timeouts{stay.SessionTimeoutMS, stay.RebalanceTimeoutMS}
}

func newArrival(change diagnose.Change, stays []diagnose.Stay) *arrival {
	a := &arrival{
		change:        change,
		knownHosts:    map[string]bool{},
		knownClients:  map[string]bool{},
		knownTimeouts: map[timeouts]bool{},
	}

	for _, stay := range stays {
		// A change that was sampled begins with the last reading before it.
		isEarlier := !stay.First.After(change.From) && stay.First.Before(change.To)
		if !isEarlier {
			a.later = append(a.later, stay)
			continue
		}

		a.earlier = append(a.earlier, stay)
		a.knownHosts[stay.Host] = true
		a.knownClients[stay.ClientID] = true

		if timeoutsOf(stay) != (timeouts{}) {
			a.knownTimeouts[timeoutsOf(stay)] = true
		}
	}

	a.hasLastingClientIDs = !a.makesClientIDAtEachStart()
	return a
}

// makesClientIDAtEachStart reports whether a new client id was used once, and then gave way to yet another.
func (a *arrival) makesClientIDAtEachStart() bool {
	uses := map[string]int{}
	var lastNew diagnose.Stay
	for _, stay := range a.later {
		uses[stay.ClientID]++
		if uses[stay.ClientID] == 1 && !a.knownClients[stay.ClientID] {
			lastNew = stay
		}
	}

	return slices.ContainsFunc(a.later, func(stay diagnose.Stay) bool {
		isUsedOnce := uses[stay.ClientID] == 1 && !a.knownClients[stay.ClientID]
		return isUsedOnce && !stay.IsPresent && stay.Last.Before(lastNew.First)
	})
}

func (a *arrival) hasNewHost(stay diagnose.Stay) bool {
	if len(a.earlier) > 0 {
		return !a.knownHosts[stay.Host]
	}

	mayBeUnnamed := len(a.change.Names) == maxNames && hasReplacedAll(a.change)
	return mayBeUnnamed || slices.Contains(a.change.Names, diagnose.MemberAddress(stay.Host))
}

// hasNewClientID leaves out a library's default, which may count the consumers that a process has made.
func (a *arrival) hasNewClientID(stay diagnose.Stay) bool {
	if len(a.earlier) == 0 || !a.hasLastingClientIDs {
		return false
	}
	return !a.knownClients[stay.ClientID] && diagnose.ClientIDLibrary(stay.ClientID, a.change.Of.Name) == ""
}

func (a *arrival) hasNewTimeouts(stay diagnose.Stay) bool {
	areKnown := len(a.knownTimeouts) > 0 && timeoutsOf(stay) != timeouts{}
	return areKnown && !a.knownTimeouts[timeoutsOf(stay)]
}

func (a *arrival) isNewcomer(stay diagnose.Stay) bool {
	return a.hasNewHost(stay) || a.hasNewClientID(stay) || a.hasNewTimeouts(stay)
}

// describeNewcomers returns the change as the arrival of its new hosts, or else of its new client ids.
func (a *arrival) describeNewcomers() (_ diagnose.Change, found bool) {
	newcomers := diagnose.Change{
		Aspect: a.change.Aspect, Of: a.change.Of, Kind: diagnose.ChangeNewHosts,
		From: a.change.From, To: a.change.To, Until: a.change.Until,
	}

	if a.change.Before == "0" && len(a.earlier) == 0 { // a group's first consumers replace no version
		return newcomers, false
	}

	if len(a.change.Names) > 0 {
		newcomers.Names = a.change.Names
		return newcomers, true
	}

	newcomers.Kind = diagnose.ChangeNewClientIDs
	for _, stay := range a.later {
		isOfChange := !stay.First.After(a.change.End())
		if !isOfChange || !a.hasNewClientID(stay) || slices.Contains(newcomers.Names, stay.ClientID) {
			continue
		}

		// The restarts that follow the last newcomer are the trouble, and no part of the release.
		if len(newcomers.Names) == 0 {
			newcomers.Until = a.change.To
		}

		newcomers.Until = timeline.Later(newcomers.Until, stay.First)
		if len(newcomers.Names) < maxNames {
			newcomers.Names = append(newcomers.Names, stay.ClientID)
		}
	}

	return newcomers, len(newcomers.Names) > 0
}

// endedProcesses are the classes whose lost members may include those that a deploy has stopped.
var endedProcesses = []diagnose.Class{
	diagnose.CrashLoop, diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.RollingDeploy, diagnose.Undecided,
}

// stallTriggers are the evictions in which a stall ends.
var stallTriggers = []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic, diagnose.RebalanceTimeout}

// listEvictedAlike returns the ids of the members that a timer evicted for the leading trouble, or for a stall like it.
func listEvictedAlike(findings []diagnose.Finding) (ids []string) {
	lead := findings[0]

	for _, finding := range findings {
		namesEvicted := finding.Class.Is(diagnose.TellsLosses) && !slices.Contains(endedProcesses, finding.Class)
		endedStall := lead.Class.Is(diagnose.Hangs) && slices.Contains(stallTriggers, finding.Class)
		isAlike := finding.Subject == lead.Subject && (finding.Class == lead.Class || endedStall)
		if !namesEvicted || !isAlike {
			continue
		}

		for _, member := range finding.Scope.Members {
			ids = append(ids, member.ID)
		}
	}

	return ids
}

// failsAlone reports whether newcomers have a finding's trouble, and no other consumer has. One whose process ended
// may only have made room for them, but one that a timer evicted had the trouble too.
func (a *arrival) failsAlone(finding diagnose.Finding, evicted []string) bool {
	// A stall at startup hits whichever consumer starts, so it says nothing about that one's version.
	if finding.Class == diagnose.JoinSyncRace {
		return false
	}

	isOfLosses := finding.Class.Is(diagnose.TellsLosses)
	isConcerned := func(stay diagnose.Stay) bool {
		isThis := func(member diagnose.ScopeMember) bool { return member.ID == stay.ID }
		return len(finding.Scope.Members) == 0 || slices.ContainsFunc(finding.Scope.Members, isThis)
	}

	for _, stay := range a.earlier {
		if (stay.IsPresent && isConcerned(stay)) || slices.Contains(evicted, stay.ID) {
			return false
		}
	}

	newcomerFails := false
	for _, stay := range a.later {
		switch {
		case a.isNewcomer(stay):
			newcomerFails = newcomerFails || isConcerned(stay)
		case isOfLosses, isConcerned(stay): // an older consumer, which is back under a new member id
			return false
		}
	}

	return newcomerFails
}

// isNewcomers reports whether a change is one that findReleases has made of a change of members.
func isNewcomers(change diagnose.Change) bool {
	return change.Kind == diagnose.ChangeNewHosts || change.Kind == diagnose.ChangeNewClientIDs
}

// FindRelease returns the release that a change is a mark of. An assignor, a protocol and a subscription are the whole
// group's, so those need no proof of who fails.
func FindRelease(change diagnose.Change, report diagnose.ChangeReport) (_ diagnose.Change, found bool) {
	if change.Kind != diagnose.ChangeMembers && change.Aspect != diagnose.AspectTimeouts {
		return change, IsDeploy(change)
	}

	for _, release := range report.Releases {
		if release.Aspect == change.Aspect && release.Key == change.Key && release.To.Equal(change.To) {
			return release, true
		}
	}

	return change, false
}

// addReleases adds the newcomers that came as the trouble began. Their change of members may count mostly their
// own restarts, and so pass for the trouble itself.
func addReleases(picked []diagnose.Change, report diagnose.ChangeReport, finding diagnose.Finding) []diagnose.Change {
	for _, release := range report.Releases {
		isRecent := !report.Onset.IsZero() && cameJustBefore(release, report.Onset, finding)
		if !isNewcomers(release) || !isRecent || isOfEarlierTrouble(release, report) {
			continue
		}

		i := slices.IndexFunc(picked, func(change diagnose.Change) bool {
			return change.Kind == diagnose.ChangeMembers && change.Of == release.Of && change.To.Equal(release.To)
		})

		switch {
		case i < 0:
			picked = append(picked, release)
		case release.Kind == diagnose.ChangeNewClientIDs: // a change of members names only hosts
			picked[i] = release
		}
	}

	return picked
}
