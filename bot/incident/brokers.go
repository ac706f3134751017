package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
)

// One check of brokers finds all that is wrong with them. Each fault is a case, which takes its own findings from
// that check and leaves the others.

// Brokers is what an episode remembers of brokers.
type Brokers struct {
	// Affected are the brokers that have had the fault, or else the cluster.
	Affected []Subject `json:"affected,omitempty"`
	// Restarted are the ids of the brokers that are back from a restart. A check sees only recent restarts.
	Restarted []int32 `json:"restarted,omitempty"`
	// Slots has the size of each broker's fetch session cache, in an episode of full caches.
	Slots []CacheSlots `json:"slots,omitempty"`
	// CutOff is the last check that found an urgent outage which cuts clients off.
	CutOff time.Time `json:"cut_off,omitzero"`
}

func (b *Brokers) follow(r *Reading, diagnosis *diagnose.Diagnosis) {
	if r.Subject.IsGroup() {
		return
	}

	isOffline := func(id int32) bool { return slices.Contains(r.Traits.Offline, id) }
	b.Restarted = without(appendNew(b.Restarted, r.Traits.Restarted...), isOffline)

	finding := diagnosis.Primary()
	if r.State == diagnose.Unhealthy && subjectOf(finding).IsOfBrokers() {
		b.Affected = appendNew(b.Affected, listSubjects(finding)...)
	}
	if isOutageOfBrokers(finding) && finding.Urgency == diagnose.ActNow {
		b.CutOff = r.At
	}
	if len(b.Slots) > 0 || (faultOf(finding) == FaultCache && r.State == diagnose.Unhealthy) {
		b.followSlots(diagnosis, r.Traits)
	}
}

// readBrokers reads a case that isn't a group's. Its subject is healthy if the check could have seen its fault, and
// hasn't found it.
func (c *Case) readBrokers(diagnosis diagnose.Diagnosis, traits Traits) (Reading, diagnose.Diagnosis) {
	traits.Returning = slices.Concat(traits.Returning, c.Last.Traits.Offline)

	own := c.findOwn(diagnosis)
	if own < 0 && diagnosis.Primary().Class.Decides() {
		diagnosis = withNoProblem(diagnosis, c.Subject)
	}

	diagnosis = withFirst(diagnosis, own)
	r := Read(diagnosis, c.Subject, traits)
	isPresent := own >= 0 && needsAction(diagnosis.Primary())

	switch {
	case !c.Episode.IsTroubled(), r.State == "", r.Retired:
	case c.Fault == FaultCache && c.IsOpen() && c.awaitsBrokerOfCache(diagnosis, traits, isPresent):
		r.markPending()
	case isPresent:
	case isUnseen(c.Cause(), diagnosis, traits):
		r.State, r.Pending = diagnose.HealthUnknown, false
	case c.Fault == FaultOutage && slices.ContainsFunc(diagnosis.Findings, isBrieflyAway):
		r.markPending()
	case r.State == diagnose.Unhealthy, r.Pending: // for another case's trouble
		r.State, r.Pending = diagnose.Healthy, false
	}
	return r, diagnosis
}

// findOwn returns the index of the finding that the case shows, or -1. That is the most urgent one that it holds.
func (c *Case) findOwn(diagnosis diagnose.Diagnosis) int {
	best := -1
	for i, finding := range diagnosis.Findings {
		if c.holds(finding, i == 0) && (best < 0 || c.outranks(finding, diagnosis.Findings[best])) {
			best = i
		}
	}
	return best
}

// holds reports whether a finding is about the case's trouble. Until a case has a sure cause, the leading finding may
// correct it.
func (c *Case) holds(finding diagnose.Finding, leads bool) bool {
	cause := c.Cause()
	isOfSameKind := subjectOf(finding).IsOfBrokers() || subjectOf(finding).Kind == c.Subject.Kind
	hasItsFault := faultOf(finding) == c.Fault && isOfSameKind && finding.Class.Decides()
	mayCorrect := leads && !finding.Unrelated && finding.Class != diagnose.KafkaUnreachable

	switch {
	case c.IsWaiting() && c.Due.IsZero():
		return leads
	case c.IsWaiting(), hasItsFault && c.Episode.IsTroubled():
		return hasItsFault && needsAction(finding)
	case !cause.Class.Decides():
		return leads && (!c.Episode.IsTroubled() || !subjectOf(finding).IsGroup())
	case !c.Episode.IsTroubled() && isRestart(cause) && (isRestart(finding) || faultOf(finding) == FaultOutage):
		return true // it is the next broker's turn, or the restart has gone wrong
	}

	isGuess := cause.Confidence == diagnose.Provisional && finding.Subject == cause.Subject && !isRestart(finding)
	return hasItsFault || finding.Class == cause.Class || (mayCorrect && isGuess)
}

// outranks reports whether a finding takes the card from one that the rules have ranked higher.
func (c *Case) outranks(finding, best diagnose.Finding) bool {
	if needsAction(finding) != needsAction(best) {
		return needsAction(finding)
	}

	// A restart makes a cache that has overflowed look better than the others, but doesn't enlarge it.
	isShownCache := finding.Subject == c.Cause().Subject && finding.Class.Is(diagnose.FullCache) && !finding.IsEnding()
	hasOverflowed := slices.ContainsFunc(c.ListNamed(), func(v Verdict) bool { return overflows(v.Class) })
	keepsCard := isShownCache && hasOverflowed

	return best.Urgency != diagnose.ActNow && (finding.Urgency == diagnose.ActNow || keepsCard)
}

// withNoProblem puts a finding first that says that nothing is wrong with a subject. The rules write none if they have
// found other trouble.
func withNoProblem(diagnosis diagnose.Diagnosis, subject Subject) diagnose.Diagnosis {
	outcome := diagnose.Outcome{
		Answer:   diagnose.Yes,
		Subject:  subject.String(),
		Headline: "I found no problem in " + subject.String(),
		Summary:  "The trouble with the brokers has a card of its own.",
	}

	diagnosis.Findings = slices.Insert(slices.Clone(diagnosis.Findings), 0, diagnose.NewFinding(diagnose.Quiet, outcome, nil))
	diagnosis.Chart = nil
	return diagnosis
}

// isUnseen reports whether a check lacked the evidence to find a cause again.
func isUnseen(cause diagnose.Finding, diagnosis diagnose.Diagnosis, traits Traits) bool {
	isItsBroker := func(id int32) bool { return Broker(id) == subjectOf(cause) }
	leavesItOpen := func(spot diagnose.BlindSpot) bool { return slices.Contains(spot.LeavesOpen, cause.Class) }
	isHidden := slices.ContainsFunc(diagnosis.BlindSpots, leavesItOpen)

	// A blind spot doesn't say whose metrics are missing. And stale sessions keep even a large cache near its limit,
	// so a check that finds only that has seen all there is to see.
	if faultOf(cause) == FaultCache {
		isMetered := len(traits.Unmetered) > 0 && !slices.ContainsFunc(traits.Unmetered, isItsBroker)
		isMerelyFull := func(f diagnose.Finding) bool { return f.Class == diagnose.CacheNearLimit && f.Subject == cause.Subject }
		isHidden = isHidden && !isMetered && !slices.ContainsFunc(diagnosis.Findings, isMerelyFull)
	}

	doubtsIt := func(f diagnose.Finding) bool {
		isMildDoubt := f.Class == diagnose.Undecided && !urgencyOf(f).Exceeds(diagnose.CanWait) && mayBe(f, cause.Class)
		return isMildDoubt || f.Class == diagnose.KafkaUnreachable
	}
	return isHidden || slices.ContainsFunc(diagnosis.Findings, doubtsIt) || slices.ContainsFunc(traits.Offline, isItsBroker)
}

// RollingRestart returns how many brokers are back from a restart, and how many there are. ok is false unless the case
// shows a restart that has reached a second broker.
func (c *Case) RollingRestart() (back, all int, ok bool) {
	back = len(c.Episode.Brokers.Restarted)
	return back, c.Last.Traits.Brokers, isRestart(c.Cause()) && back+len(c.Last.Traits.Offline) > 1
}

// How long a fault without an alert must last to get a case. The watcher waits just as long.
const (
	// faultPatience is longer than the trouble that follows any restart of a broker.
	faultPatience = 2 * time.Minute
	// failoverPatience is longer than electing new leaders takes.
	failoverPatience = 30 * time.Second
)

func (c *Case) findPatience(finding diagnose.Finding, now time.Time) time.Duration {
	hasOutlastedRestart := finding.Class == diagnose.BrokerDown && finding.Confidence != diagnose.Provisional
	backBy := changelog.ReadTime(finding, "back_by")

	switch {
	case !c.Subject.IsOfBrokers(): // until then the brokers' owner may still get an alert
		return faultPatience - now.Sub(cmp.Or(verdictOf(finding, now).Left, now))
	case hasOutlastedRestart, finding.Class == diagnose.DiskFull, faultOf(finding) == FaultCache:
		return 0
	case finding.Impact != nil && finding.Impact.Offline+finding.Impact.UnderMinISR > 0:
		return failoverPatience
	}
	return max(faultPatience, backBy.Sub(now))
}

// noteFaults gives a case to each fault of brokers that a check of the given case has come across, and that has none in
// any thread. The new case waits in this thread until a check of its own confirms the fault.
func (m *move) noteFaults(finder Case, result Result, around Surroundings) {
	for i, finding := range result.Diagnosis.Findings {
		key := Key{Cluster: finder.Cluster, Subject: subjectOf(finding), Fault: faultOf(finding)}
		isKnown := slices.Contains(around.Faults, key.Fault) || slices.ContainsFunc(m.state.Cases, func(c Case) bool {
			return c.Fault == key.Fault && (c.IsWaiting() || c.IsOpen())
		})
		isEarlier := around.HasEarlierFault && finding.Urgency == diagnose.Today
		isOnlyBlindness := finding.Class == diagnose.KafkaUnreachable && finder.Episode.IsTroubled()

		blamesBrokers := finder.IsHeldUp() || (finder.Subject.IsGroup() && i == 0 && isOutageOfBrokers(finding))
		isWhatAlertMeans := blamesBrokers && !finder.Episode.IsTroubled() && !around.BrokersHaveOtherOwner

		switch {
		case key.Fault == "", isKnown, isEarlier, isOnlyBlindness, !needsAction(finding), !finding.Class.Decides():
		case m.state.Find(key) != nil: // it is back, and nothing else would check a case that is over
			if isWhatAlertMeans || finder.mustReport(finding, around) {
				m.state.Find(key).follow(result, around, m.now)
			}
		case isWhatAlertMeans && finding.Class.Is(diagnose.CutsOffClients):
			found := Case{Key: key, Times: 1}
			found.follow(result, around, m.now)
			m.state.Cases = append(m.state.Cases, found)
		case !isWhatAlertMeans && finder.mustReport(finding, around):
			m.state.Cases = append(m.state.Cases, Case{Key: key, Due: m.now.Add(max(0, finder.findPatience(finding, m.now)))})
		}
	}
}

// mustReport reports whether a fault that a case's check has come across needs a case. A group's check reports only an
// outage of brokers, and only where the watcher won't.
func (c *Case) mustReport(finding diagnose.Finding, around Surroundings) bool {
	if !c.Subject.IsOfBrokers() {
		return finding.Class == diagnose.BrokerDown && isOutageOfBrokers(finding) && !around.OpensThreads
	}

	_, isUnmeasured := finding.Fact("counted_only")
	isOverflowing := overflows(finding.Class) && !finding.IsOver() && !isUnmeasured
	tellsOfCaches := c.IsOpen() && (isRestart(c.Cause()) || isAboutFetchSessions(c.Cause()))
	return finding.Urgency.Exceeds(diagnose.CanWait) || (isOverflowing && tellsOfCaches)
}
