package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
)

const (
	// togetherWithin is the most time between the stops of two groups that may have one cause.
	togetherWithin = 90 * time.Second
	// minCrowd is how many groups must stop alike to share a card although they have nothing else in common.
	minCrowd = 3
)

// Home is where a case begins. Into is set if the thread has a case that it belongs to.
type Home struct {
	ID   string
	Into Key
}

// ChooseThread returns the thread for a case that has just had its first verdict in the thread from. It returns false if
// no thread has the case's subject or cause.
func (x *Index) ChooseThread(c *Case, owner Owner, from State, now time.Time) (Home, bool) {
	threads := slices.DeleteFunc(x.All(), func(s State) bool {
		return s.IsList() || s.Cluster != c.Cluster || s.Owner != owner
	})

	// A harmless finding is no reason to hide an alert that it doesn't explain in another thread.
	if cause := c.Cause(); isRestart(cause) && c.hasFiring(func(a Alert) bool { return !a.IsOwn() && !canExplain(cause, a) }) {
		threads = slices.DeleteFunc(threads, func(s State) bool {
			return !s.has(func(other *Case) bool { return !other.IsWaiting() && c.hasFiring(other.hasHad) })
		})
	}

	for _, thread := range threads {
		takesIt := func(other *Case) bool {
			isItself := thread.ID == from.ID && other.Key == c.Key && !other.Episode.IsTroubled()
			return other.IsOpen() && !isItself && other.takesIn(c, now)
		}
		if same := thread.find(takesIt); same != nil {
			return Home{thread.ID, same.Key}, true
		}
	}

	// A group's own relapse counts before what other groups do at that time.
	for _, thread := range slices.Backward(threads) {
		isBack := func(other *Case) bool { return !other.IsWaiting() && !other.IsOpen() && other.isRelapse(c, now) }
		if earlier := thread.find(isBack); earlier != nil && !c.IsHeldUp() && !thread.hasLongReleased(earlier, now) {
			return Home{thread.ID, earlier.Key}, true
		}
	}

	isCrowd := countStoppedAlike(c, threads) >= minCrowd
	for _, thread := range threads {
		sharesCause := func(other *Case) bool {
			mayShare := other.IsOpen() && (!other.isGrey() || c.IsHeldUp())
			return mayShare && (other.sharesCause(c) || (other.stoppedWith(c) && ((isCrowd && !c.Last.Sign.Partial) || other.isTiedTo(c))))
		}

		if thread.has(sharesCause) {
			return Home{ID: thread.ID}, true
		}
	}

	// Alerts that came together, and in which no check finds trouble, need no card each.
	lead := from.Lead()
	fitsBesideLead := !lead.Episode.IsTroubled() || len(c.Alerts) == 0 || from.explains(c.Origin())
	isAsHarmless := !c.Episode.IsTroubled() && lead.IsOpen() && fitsBesideLead

	return Home{ID: from.ID}, isAsHarmless && from.Owner == owner
}

// hasLongReleased reports whether a case recovered long ago in a thread that stays open for others.
func (s State) hasLongReleased(c *Case, now time.Time) bool {
	return s.IsInTrouble() && now.Sub(c.Episode.Ended) >= relapseWithin
}

// takesIn reports whether a new case is the same as this open one: the same subject, the same fault of brokers, or a
// restart that this case expects.
func (c *Case) takesIn(fresh *Case, now time.Time) bool {
	if !c.Subject.IsOfBrokers() || !fresh.Subject.IsOfBrokers() {
		return c.Key == fresh.Key
	}

	cause, found := c.Cause(), fresh.Cause()
	switch {
	case isRestart(found):
		return c.expectsRestart(now)
	case isRestart(cause) && !c.Episode.IsTroubled():
		return fresh.Fault == FaultOutage
	case !found.Class.Decides():
		return isSameOpenQuestion(cause, found)
	}
	return c.Fault == fresh.Fault && (!cause.IsOver() || !needsAction(found))
}

// expectsRestart reports whether a broker's restart belongs to the case: the next of a rolling restart, one that gives a
// cache more slots, or the return from an outage.
func (c *Case) expectsRestart(now time.Time) bool {
	isRecent := c.IsOpen() || now.Sub(c.Episode.Ended) < recentRestart
	endsWithRestart := c.Episode.IsTroubled() && (c.Fault == FaultCache || c.Fault == FaultOutage)

	return isRecent && (isRestart(c.Cause()) || endsWithRestart)
}

// isSameOpenQuestion reports whether two findings without a cause describe one symptom of one subject.
func isSameOpenQuestion(a, b diagnose.Finding) bool {
	isAlike := a.Class == diagnose.Undecided && b.Class == diagnose.Undecided && a.Subject == b.Subject && a.Urgency == b.Urgency
	if !isAlike || saysYes(a, "blind") || saysYes(b, "blind") {
		return false
	}

	signOfA, aHasSign := a.Fact("sign")
	signOfB, bHasSign := b.Fact("sign")
	if aHasSign || bHasSign {
		return signOfA.Text == signOfB.Text
	}
	return slices.ContainsFunc(a.Alternatives, func(other diagnose.Alternative) bool { return mayBe(b, other.Class) })
}

// isRelapse reports whether a new case belongs to this one, which is over: it has the same trouble of the same subject,
// or its alerts are only late.
func (c *Case) isRelapse(fresh *Case, now time.Time) bool {
	cause, found := c.Cause(), fresh.Cause()
	isSameSubject := c.Subject == fresh.Subject

	if c.Subject.IsOfBrokers() && fresh.Subject.IsOfBrokers() {
		if isRestart(found) && c.expectsRestart(now) {
			return true
		}

		wasAffected := func(subject Subject) bool { return slices.Contains(c.Episode.Brokers.Affected, subject) }
		if fresh.Episode.IsTroubled() {
			return c.Fault == fresh.Fault && slices.ContainsFunc(listSubjects(found), wasAffected)
		}
		isSameSubject = isSameSubject || wasAffected(fresh.Subject)
	}

	isUsersNewAlert := func(a Alert) bool {
		return !a.IsOwn() && !c.hasFiring(func(known Alert) bool { return known.Fingerprint == a.Fingerprint })
	}
	needsOwnAnswer := func(a Alert) bool { return !a.IsOwn() && (!canExplain(cause, a) || a.Rank() == WorstRank) }
	isSilencedStop := c.hasLasting(MuteSilence, now) && areBoth(cause.Class, found.Class, diagnose.StopsGroup)

	switch {
	case !isSameSubject && !(fresh.hasFiring(c.hasHad) && !fresh.Episode.IsTroubled()):
		return false
	case c.hasLasting(MuteIgnored, now) && !fresh.hasFiring(isUsersNewAlert), isSilencedStop:
		return true
	case c.hasLasting(MuteIgnored, now): // that doesn't hold against the user's own alert
		return false
	case !c.Episode.IsTroubled():
		isSameForGroup := c.Subject.IsGroup() && (!fresh.Episode.IsTroubled() || (namesCause(cause) && mayBeSameKind(cause, found)))
		return found.Class == cause.Class || (!found.Class.Decides() && fresh.hasFiring(c.hasHad)) || isSameForGroup
	case !fresh.Episode.IsTroubled():
		return !fresh.hasFiring(needsOwnAnswer) && now.Sub(c.Episode.Ended) < alertLingers || !fresh.hasFiring(Alert.isEvidence)
	}
	return mayBeSameKind(cause, found)
}

// mayBeSameKind reports whether two findings about one subject may be the same kind of trouble. A consumer that hangs first
// stops committing and later loses its membership, so a poll timeout is of both kinds.
func mayBeSameKind(a, b diagnose.Finding) bool {
	stalls := func(f diagnose.Finding) bool {
		return f.Class == diagnose.StuckPartition || f.Class == diagnose.SlowBatch || f.Class.Trigger() == diagnose.PollInterval
	}
	losesMembers := func(f diagnose.Finding) bool {
		isLoss := f.Class.Trigger() == diagnose.PollInterval || eviction.IsUnexplained(f)
		return isLoss || (f.Class.Is(diagnose.StopsGroup) && !stalls(f))
	}
	lags := func(f diagnose.Finding) bool {
		return f.Class == diagnose.HotPartition || f.Class == diagnose.LagStableGroup
	}

	mayBeAny := (!a.Class.Decides() && !(lags(b) && losesMembers(a))) || (!b.Class.Decides() && !(lags(a) && losesMembers(b)))
	return mayBeAny || a.Class == b.Class || (stalls(a) && stalls(b)) || (losesMembers(a) && losesMembers(b)) || (lags(a) && lags(b))
}

// sharesCause reports whether one finding is behind both cases, or the one's fault is behind the other's.
func (c *Case) sharesCause(fresh *Case) bool {
	cause, found := c.Cause(), fresh.Cause()
	cutsOff := func(c *Case) bool { return c.Subject.IsOfBrokers() && c.Cause().Class.Is(diagnose.CutsOffClients) }
	isOnlyHeldUp := func(c *Case) bool { return (c.IsHeldUp() || c.Last.BrokersDown) && !c.Episode.IsTroubled() }

	switch {
	case cutsOff(c) && isOnlyHeldUp(fresh), cutsOff(fresh) && isOnlyHeldUp(c):
		return true
	case !cause.Class.Decides(), cause.Confidence == diagnose.Open, cause.Subject != found.Subject, cause.IsOver():
		return false
	}

	isCauseOrEffect := slices.Contains(found.Explains, cause.Class) || slices.Contains(cause.Explains, found.Class)
	return cause.Class == found.Class || (c.Subject.IsOfBrokers() && isCauseOrEffect && c.Episode.IsTroubled())
}

// stoppedWith reports whether two groups stopped so alike that one thing, such as a database, may have stopped both. If
// either has a cause inside itself, the other must have the same on the same topic.
func (c *Case) stoppedWith(fresh *Case) bool {
	a, b := &c.Last, &fresh.Last
	stopped := c.Episode.Stopped
	if !c.IsInTrouble() || stopped.IsZero() || !b.HasStopped() || stopped.Sub(b.Sign.Since).Abs() > togetherWithin {
		return false
	}

	readerOfA, readerOfB := clients.ReaderProfileOf(a.Traits.Reader), clients.ReaderProfileOf(b.Traits.Reader)
	isSameKindOfReader := readerOfA.NeverJoins == readerOfB.NeverJoins && readerOfA.Standby == readerOfB.Standby
	if a.After != b.After || c.Episode.Stop.IsPartial != b.Sign.Partial || !isSameKindOfReader || c.losesMembersUnlike(b) {
		return false
	}

	if !a.mayHaveOuterCause() || !b.mayHaveOuterCause() {
		return a.Class == b.Class && a.Sign.Partition.Topic == b.Sign.Partition.Topic
	}

	aWasEvicted := !c.Episode.Losses.Last.Before(stopped.Add(-togetherWithin))
	bWasEvicted := !b.Evicted.Before(b.Sign.Since.Add(-togetherWithin))
	return a.Sign.Kind == b.Sign.Kind && aWasEvicted == bWasEvicted
}

// losesMembersUnlike reports whether two groups lose members for different reasons, and so need different fixes.
func (c *Case) losesMembersUnlike(other *Reading) bool {
	differ := func(a, b string) bool { return a != "" && b != "" && a != b }
	onlyOtherReturns := c.Last.Class == diagnose.ProcessGone && c.Episode.Losses.Gap == 0 && other.isLooping()

	return differ(string(c.Episode.Losses.Trigger), string(other.Class.Trigger())) ||
		differ(string(c.Last.Batches), string(other.Batches)) || onlyOtherReturns
}

// isTiedTo reports whether two groups share a topic, a host or a client id, or stopped after a similar change.
func (c *Case) isTiedTo(other *Case) bool {
	a, b := &c.Last, &other.Last
	overlap := func(x, y []string) bool {
		return slices.ContainsFunc(x, func(name string) bool { return slices.Contains(y, name) })
	}

	return overlap(a.Traits.Topics, b.Traits.Topics) || overlap(a.Traits.Hosts, b.Traits.Hosts) ||
		overlap(a.Traits.Clients, b.Traits.Clients) || (a.After != 0 && a.After == b.After)
}

// countStoppedAlike counts a group, those that stopped with it, and those that still wait for their verdict.
func countStoppedAlike(c *Case, threads []State) int {
	alike := map[Subject]bool{c.Subject: true}
	for _, thread := range threads {
		for other := range thread.each() {
			isWaiting := other.IsWaiting() && other.Subject.IsGroup() && !thread.HasEnded()
			if isWaiting || other.stoppedWith(c) {
				alike[other.Subject] = true
			}
		}
	}
	return len(alike)
}

// explains reports whether the card's diagnosis accounts for an alert on another subject, such as a group's lag during a
// broker's outage. The evidence must show that this subject is affected.
func (s State) explains(alert Alert) bool {
	lead := s.Lead()
	if !lead.IsOpen() || alert.IsOwn() || s.IsList() {
		return false
	}

	for i, finding := range lead.Episode.Cause.Findings {
		// A fault of brokers that doesn't lead is only named in passing.
		isOnSubject := (i == 0 || finding.Family != diagnose.FamilyBasics) && finding.Subject == alert.Subject.String()
		isLinked := isOnSubject || affectsSubject(finding, alert) || lead.sharesCoordinator(finding, alert)

		if finding.Confidence != diagnose.Open && finding.Class.Decides() && isLinked && canExplain(finding, alert) {
			return true
		}
	}
	return false
}

// affectsSubject reports whether a finding lists an alert's subject as affected, until after the alert began.
func affectsSubject(finding diagnose.Finding, alert Alert) bool {
	isOnBroker := alert.Subject.Kind == SubjectBroker && alert.Kind == KindBroker
	explainsLag := alert.Kind == KindLag && slices.Contains(finding.Explains, diagnose.LagStableGroup)
	isOnGroup := alert.Subject.IsGroup() && (alert.Kind == KindMembership || explainsLag)

	return (isOnBroker || isOnGroup) && slices.ContainsFunc(finding.Touched, func(touched diagnose.Touched) bool {
		return touched.Subject == alert.Subject.String() && !alert.StartsAt.After(touched.Until)
	})
}

// sharesCoordinator reports whether an alert on a coordinator's counters is about a finding's eviction. Those counters
// name no group, so the link is the broker and the time. Prometheus needs a minute to scrape and evaluate.
func (c *Case) sharesCoordinator(finding diagnose.Finding, alert Alert) bool {
	isOnCounters := alert.Kind == KindMembership && finding.Coordinator == alert.Subject.String()
	isInTime := !alert.StartsAt.After(c.Episode.Cause.At.Add(time.Minute))
	return isOnCounters && isInTime && finding.Family == diagnose.FamilyEvictionTrigger
}
