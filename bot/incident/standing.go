package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/changelog"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// Standing is how one subject is doing by its latest diagnosis.
type Standing struct {
	// Cluster is set where the incident gathers alerts of several.
	Cluster string    `json:"cluster,omitempty"`
	Subject Subject   `json:"subject"`
	At      time.Time `json:"at"`
	// State is Unwell, Well or HealthUnknown, and empty where the diagnosis measures no health.
	State diagnose.HealthState `json:"state,omitempty"`
	// Pending says that State is unknown only for now: a later check will tell.
	Pending bool `json:"pending,omitempty"`
	// Settled says that the subject is well, and that whoever reported it has confirmed that already.
	Settled bool `json:"settled,omitempty"`
	// Retired says that the group needs nobody although it doesn't read: it is abandoned, deleted or excused.
	Retired bool `json:"retired,omitempty"`
	// Class, Cause, Headline and Urgency are those of the leading finding; Cause is its subject.
	Class    diagnose.Class   `json:"class,omitempty"`
	Cause    string           `json:"cause,omitempty"`
	Headline string           `json:"headline,omitempty"`
	Urgency  diagnose.Urgency `json:"urgency,omitempty"`
	// FromLogs says that the leading finding rests on log text alone, which Headline may quote.
	FromLogs bool `json:"from_logs,omitempty"`
	// Sign is the worst sign of its health, apart from lost members: those are in the past.
	Sign diagnose.Sign `json:"sign,omitzero"`
	// Whole says that the sign holds for most of the group's partitions.
	Whole bool `json:"whole,omitempty"`
	// AtRest is how much of the group commits nothing, even if it is too early to call that a stall.
	AtRest Extent `json:"at_rest,omitempty"`
	// Onset is when the trouble of its leading finding began, where something dates it.
	Onset time.Time `json:"onset,omitzero"`
	// Evicted is when the group last lost a member that did not close normally.
	Evicted time.Time `json:"evicted,omitzero"`
	// Lost is when the member that the leading finding is about left, for whatever reason.
	Lost time.Time `json:"lost,omitzero"`
	// Evictions sums up the group's list of departures.
	Evictions diagnose.Evictions `json:"evictions,omitzero"`
	// LostInDeploy is no longer set.
	//
	// Deprecated: see Evictions.Restart.
	LostInDeploy bool `json:"lost_in_deploy,omitempty"`
	// BrokersDown says that the diagnosis found an outage of brokers, whether or not that touches the group.
	BrokersDown bool `json:"brokers_down,omitempty"`
	// Remedy says that the leading finding follows from a restart that is to fix the trouble. ByBroker says that it
	// follows from an outage of brokers that has a thread of its own.
	Remedy   bool `json:"remedy,omitempty"`
	ByBroker bool `json:"by_broker,omitempty"`
	// Period is the time between two evictions, while the next one is to be expected.
	Period time.Duration `json:"period,omitempty"`
	// Repeats says that the leading finding is a loop of processes that die.
	Repeats bool `json:"repeats,omitempty"`
	// ExceedsRestart is no longer set.
	//
	// Deprecated: see Evictions.Restart.
	ExceedsRestart bool `json:"exceeds_restart,omitempty"`
	// Backlog says whether a member that exceeded its poll limit had a backlog.
	Backlog diagnose.Answer `json:"backlog,omitzero"`
	// MembersBeforeHang is the group's former size, while a consumer that was evicted at its poll limit stays away.
	MembersBeforeHang int `json:"members_before_hang,omitempty"`
	// AwaitsSync says that a consumer was dropped for a missing SyncGroup, and the next one still may be.
	AwaitsSync bool `json:"awaits_sync,omitempty"`
	// Missing is zero unless the group is short of a consumer that it has lost.
	Missing Missing `json:"missing,omitzero"`
	// Rebalances counts the rebalances of a group that keeps having them.
	Rebalances int `json:"rebalances,omitempty"`
	// Mended is when the group was last redeployed.
	Mended time.Time `json:"mended,omitzero"`
	// After is a digest of the change that came right before the trouble, 0 without one. Groups that followed a similar
	// change have the same.
	After  uint32 `json:"after,omitempty"`
	Traits Traits `json:"traits,omitzero"`
	// Course is the subject's history in this occurrence. The incident keeps it, and [Assess] leaves it zero.
	Course Course `json:"course,omitzero"`
}

// Assess reads from a diagnosis how a subject is doing. Any subject but a group stands for
// whatever the leading finding is about.
func Assess(d diagnose.Diagnosis, sub Subject, t Traits) Standing {
	finding := d.Primary()
	standing := Standing{
		Subject:  sub,
		At:       d.At,
		Class:    finding.Class,
		Cause:    finding.Subject,
		Headline: finding.Headline,
		Urgency:  finding.Urgency,
		FromLogs: finding.Basis == diagnose.BasisLogs,
		After:    changelog.DigestLastChange(d),
		Traits:   t,
	}

	isUnknownCluster := func(h diagnose.Health) bool { return h.State == diagnose.HealthUnknown && !isGroup(h.Subject) }

	switch {
	case t.Deleted && !finding.Class.Decides():
		standing.State = diagnose.Well
		standing.Retired = true
	case len(d.Health) == 0: // State stays empty
	case sub.Kind == SubjectGroup:
		standing.assessGroup(d)
	case len(d.Health[0].Signs) > 0 && d.Health[0].Signs[0].Kind == diagnose.SignNewLevel:
		standing.State = diagnose.Well
		standing.Retired = true
		standing.Sign = d.Health[0].Signs[0]
	case isRestart(finding) && finding.Class != diagnose.RestartBurst:
		standing.markPending()
	case !isOfGroup(finding) && finding.Urgency.Exceeds(diagnose.UrgencyUnknown):
		standing.State = diagnose.Unwell
	case slices.ContainsFunc(d.Health, isUnknownCluster):
		standing.State = diagnose.HealthUnknown
	default:
		standing.State = diagnose.Well
	}

	return standing
}

// assessGroup fills in a group's standing: its lost members, its signs, and the state that follows from them.
func (s *Standing) assessGroup(diagnosis diagnose.Diagnosis) {
	s.State = diagnose.HealthUnknown

	i := slices.IndexFunc(diagnosis.Health, func(h diagnose.Health) bool { return h.Subject == s.Subject.String() })
	if i < 0 {
		return
	}

	health := diagnosis.Health[i]
	finding := diagnosis.Primary()

	s.Evicted = findEviction(diagnosis, health, s.Traits)
	s.Lost = cmp.Or(finding.Dropout().At, s.Evicted)
	s.Evictions = diagnosis.EvictionsOf(s.Subject.Name)
	s.readLoop(diagnosis)
	s.Rebalances = countRebalances(diagnosis, health.Subject)
	s.MembersBeforeHang = countMembersBeforeHang(diagnosis, health.Subject)
	s.Missing = findMissing(diagnosis, health.Subject)
	s.AwaitsSync = slices.ContainsFunc(diagnosis.Findings, func(f diagnose.Finding) bool {
		_, isDue := f.Fact("sync_due_at")
		return isDue && f.Subject == health.Subject
	})
	s.BrokersDown = slices.ContainsFunc(diagnosis.Findings, func(f diagnose.Finding) bool {
		return f.Class.Is(diagnose.CutsOffClients)
	})

	isCurrent := func(sign diagnose.Sign) bool { return sign.Kind != diagnose.SignMembersLost }
	if i := slices.IndexFunc(health.Signs, isCurrent); i >= 0 {
		s.Sign = health.Signs[i]
		s.Whole = 2*s.Sign.Count > len(diagnosis.Partitions)+diagnosis.MorePartitions
	}

	if stall, found := health.Sign(diagnose.SignStalled); found {
		s.AtRest = extentOf(stall)
	}
	if finding.Subject == health.Subject {
		s.Onset = changelog.FindOnset(diagnosis)
	}

	s.decideGroupState(health, finding)
}

// decideGroupState sets the state from the group's measured health, and from the leading finding where offsets don't
// show the harm. The state stays unknown unless a case says otherwise.
func (s *Standing) decideGroupState(health diagnose.Health, finding diagnose.Finding) {
	isOwnCause := finding.Subject == health.Subject && finding.Class.Decides()
	isUrgent := isOwnCause && finding.Urgency == diagnose.ActNow

	// Offsets don't show all harm, such as that of a failed Connect task.
	isHarmful := isOwnCause && finding.Urgency.Exceeds(diagnose.CanWait)
	showsInOffsets := finding.Class.Empties() || finding.Class.Is(diagnose.Lags)
	hasHiddenHarm := isHarmful && !showsInOffsets && health.State != diagnose.Recovering

	switch {
	case s.Sign.State == diagnose.Unwell, s.isLooping():
		s.State = diagnose.Unwell
	case s.Sign.State == diagnose.HealthUnknown && isUrgent && !s.Evicted.IsZero():
		s.State = diagnose.Unwell // its last consumer was evicted: that is no deploy to wait for
	case s.Sign.State == diagnose.HealthUnknown, health.State == diagnose.HealthUnknown:
		s.Pending = !s.Sign.Due.IsZero()
	case (isUrgent || hasHiddenHarm) && finding.Class != diagnose.RollingDeploy:
		s.State = diagnose.Unwell // the card must not be green while its finding isn't
	case s.Traits.Partial && s.Sign.Kind == "": // a lost member is all that its health can say
	default:
		s.State = diagnose.Well
		s.Retired = s.Sign.Kind == diagnose.SignAbandoned
	}
}

// findEviction dates a group's last loss of a member that did not close normally.
func findEviction(diagnosis diagnose.Diagnosis, health diagnose.Health, traits Traits) (at time.Time) {
	lost, _ := health.Sign(diagnose.SignMembersLost)

	for _, finding := range diagnosis.Findings {
		if finding.Subject != health.Subject || finding.Urgency == diagnose.CanWait || finding.IsOver() {
			continue
		}

		mayBeGone := mayBe(finding, diagnose.ProcessReplaced) || mayBe(finding, diagnose.ProcessGone)
		mayBeDeploy := mayBe(finding, diagnose.RollingDeploy) && finding.Class != diagnose.JoinSyncRace

		switch {
		case traits.Streams && mayBeGone:
			// Kafka Streams sends no LeaveGroup when it closes, so there a process that is gone is a deploy.
		case mayBeDeploy && lost.Since.IsZero() && finding.Dropout().Period == 0:
			// No member fell silent, and the loss doesn't repeat.
		case finding.Class == diagnose.ProcessReplaced && diagnosis.HistoryFrom.IsZero() && lost.Since.IsZero():
			// Without a stall, any deploy whose pods overlap looks like this in samples.
		case finding.Family == diagnose.FamilyEvictionTrigger:
			at = moment.Later(moment.Later(lost.Since, finding.Dropout().At), at)
		case finding.Class == diagnose.CrashLoop:
			at = moment.Later(cmp.Or(lost.Since, finding.At), at)
		case finding.Class.Empties(), finding.Class == diagnose.Undecided && len(finding.Alternatives) > 0:
			at = moment.Later(lost.Since, at)
		}
	}

	return at
}

// mayBe reports whether a finding has a class, or names it as an alternative.
func mayBe(finding diagnose.Finding, class diagnose.Class) bool {
	hasClass := func(a diagnose.Alternative) bool { return a.Class == class }
	return finding.Class == class || slices.ContainsFunc(finding.Alternatives, hasClass)
}

// HasStopped reports whether the group was measured not to consume.
func (s Standing) HasStopped() bool {
	return s.State == diagnose.Unwell && s.mayHaveStopped()
}

// IsUnproven reports whether the group's wait is left open, because the watcher hasn't seen it work yet.
func (s Standing) IsUnproven() bool { return !s.Sign.UnprovenSince.IsZero() }

// mayHaveStopped is like [Standing.HasStopped], but is also true while it is too early to tell.
func (s Standing) mayHaveStopped() bool {
	return s.Sign.Kind == diagnose.SignStalled || s.Sign.Kind == diagnose.SignUnread
}

// keepsUp reports whether all of the group's partitions were measured, and none has stopped or is behind.
func (s Standing) keepsUp() bool {
	return !s.Traits.Partial && s.hasNoSign()
}

// hasNoSign reports whether nothing that was measured speaks of a stop or of lag.
func (s Standing) hasNoSign() bool {
	return s.Sign.Kind == "" && !s.Traits.Overdue && !s.Course.Halt.isActive()
}

// isObscured reports whether missing evidence, or an outage of brokers, hides how the subject is doing and why.
func (s Standing) isObscured() bool {
	lacksEvidence := !s.Pending && !s.Class.Decides()
	return s.State == diagnose.HealthUnknown && (s.ByBroker || lacksEvidence)
}

// IsUnconfirmed reports whether the subject was last measured healthy, and the latest check can't tell yet whether it
// still is.
func (s Standing) IsUnconfirmed() bool {
	wasWell := !s.Course.Improved.IsZero() && s.Course.UnwellSince.IsZero()
	isUndecided := s.State == diagnose.HealthUnknown && s.Traits.Measured && !s.IsUrgent()

	return wasWell && isUndecided && s.hasNoSign()
}

// lag returns the group's lag, or that of its sign if the offsets weren't read.
func (s Standing) lag() int64 { return max(s.Traits.Lag, s.Sign.Lag()) }

// IsUrgent reports whether somebody has to act now, as far as was last measured.
func (s Standing) IsUrgent() bool { return s.Urgency == diagnose.ActNow && s.State != diagnose.Well }

// sameEviction is how far two dates for one eviction may differ, as the watcher dates it by a sample.
const sameEviction = 30 * time.Second

// showsTrouble reports whether it is unwell, or has an eviction of its own that was not known before.
func (s Standing) showsTrouble(before Standing) bool {
	return s.State == diagnose.Unwell || (s.hasEvictionSince(before) && !s.isConsequence())
}

func (s Standing) hasEvictionSince(before Standing) bool {
	return s.Evicted.After(before.Evicted.Add(sameEviction))
}

// HasRecovered reports whether the subject was measured healthy twice in a row, here or by whoever reported it.
func (s Standing) HasRecovered() bool { return s.Course.Wells >= 2 || s.Settled }

func (s Standing) hasBeenWellFor(d time.Duration, now time.Time) bool {
	return s.HasRecovered() && now.Sub(s.Course.WellSince) >= d
}

// hasLongRecovered reports whether new trouble would be no relapse.
func (s Standing) hasLongRecovered(now time.Time) bool { return s.hasBeenWellFor(relapseWithin, now) }

// mayBeRecovering reports whether a check soon may confirm that it reads again.
func (s Standing) mayBeRecovering() bool { return s.Course.Halt.Moves > 0 }

// standingOf returns the zero Standing for a subject that was not measured yet.
func (s *State) standingOf(cluster string, sub Subject) Standing {
	if i := s.findStanding(cluster, sub); i >= 0 {
		return s.Standings[i]
	}
	return Standing{}
}

func (s *State) findStanding(cluster string, sub Subject) int {
	return slices.IndexFunc(s.Standings, func(x Standing) bool { return x.Subject == sub && x.Cluster == cluster })
}

// LeadStanding returns the standing of the subject whose diagnosis the card shows.
func (s State) LeadStanding() Standing { return s.standingOf("", s.leadSubject()) }

// leadSubject is the leading group. Brokers and topics are diagnosed together, as the cluster.
func (s *State) leadSubject() Subject {
	if s.Lead.isGroup() {
		return s.Lead
	}
	return Subject{Kind: SubjectCluster}
}

func (s *State) haveBrokersAiled() bool {
	return s.standingOf("", Subject{Kind: SubjectCluster}).Course.Ailed
}

// listAiled returns the standings of the subjects that were unwell in this occurrence.
func (s *State) listAiled() []Standing {
	return slices.DeleteFunc(slices.Clone(s.Standings), func(x Standing) bool { return !x.Course.Ailed })
}

// Ailed reports whether anything that the bot measures was wrong in this occurrence.
func (s State) Ailed() bool {
	return slices.ContainsFunc(s.Standings, func(x Standing) bool { return x.Course.Ailed })
}

// findVerdictDue returns when it will be known whether a group has stopped, zero if nothing waits for that.
func (s Standing) findVerdictDue() time.Time {
	if !s.mayHaveStopped() || s.Sign.State != diagnose.HealthUnknown || s.Sign.Due.IsZero() {
		return time.Time{}
	}
	return s.Sign.Due.Add(time.Second)
}
