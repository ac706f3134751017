package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
)

// Standing is how one subject is doing by its latest diagnosis.
type Standing struct {
	// Cluster is set where the incident gathers alerts of several.
	Cluster string    `json:"cluster,omitempty"`
	Subject Subject   `json:"subject"`
	At      time.Time `json:"at"`
	// State is Unwell, Well or HealthUnknown, and empty where the diagnosis measures no health.
	State diagnose.HealthState `json:"state,omitempty"`
	// Pending says that it is unknown, and that time will tell.
	Pending bool `json:"pending,omitempty"`
	// Settled says that it is well, and that its reporter has confirmed that already.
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
	// Sign is the worst one, lost members aside: those are past.
	Sign diagnose.Sign `json:"sign,omitzero"`
	// Whole says that the sign holds for most of the group's partitions.
	Whole bool `json:"whole,omitempty"`
	// AtRest is how much of the group commits nothing, even if it is too early to call that a stall.
	AtRest Extent `json:"at_rest,omitempty"`
	// Onset is when the trouble of its leading finding began, where something dates it.
	Onset time.Time `json:"onset,omitzero"`
	// Evicted is when the group last lost a member that did not close normally.
	Evicted time.Time `json:"evicted,omitzero"`
	// Lost is when the member that the leading finding is about went, however it did.
	Lost time.Time `json:"lost,omitzero"`
	// BrokersDown says that the diagnosis found an outage of brokers, whether or not that touches the group.
	BrokersDown bool `json:"brokers_down,omitempty"`
	// Remedy and ByBroker say that the leading finding follows from a restart, or from an outage with a thread of its own.
	Remedy   bool `json:"remedy,omitempty"`
	ByBroker bool `json:"by_broker,omitempty"`
	// Period is the time between two evictions, while the next one is to be expected.
	Period time.Duration `json:"period,omitempty"`
	// Repeats says that the leading finding is a loop of processes that die.
	Repeats bool `json:"repeats,omitempty"`
	// Backlog says whether a member that exceeded its poll limit had one.
	Backlog diagnose.Answer `json:"backlog,omitzero"`
	// MembersBeforeHang is the group's former size, while a consumer that was evicted at its poll limit stays away.
	MembersBeforeHang int `json:"members_before_hang,omitempty"`
	// Missing is zero unless the group is short of a consumer that it has lost.
	Missing Missing `json:"missing,omitzero"`
	// Rebalances counts those of a group that keeps having them.
	Rebalances int `json:"rebalances,omitempty"`
	// Mended is when the group was last redeployed.
	Mended time.Time `json:"mended,omitzero"`
	// After tells apart the changes that came right before groups' troubles; it is 0 without any.
	After  uint32 `json:"after,omitempty"`
	Traits Traits `json:"traits,omitzero"`
	// Course is kept by the incident.
	Course Course `json:"course,omitzero"`
}

// Assess reads from a diagnosis how a subject is doing. Any subject but a group stands for
// whatever the leading finding is about.
func Assess(d diagnose.Diagnosis, sub Subject, t Traits) Standing {
	f := d.Primary()
	s := Standing{Subject: sub, At: d.At, Class: f.Class, Cause: f.Subject, Headline: f.Headline, Urgency: f.Urgency, After: journal.DigestLastChange(d), Traits: t}
	s.FromLogs = f.Basis == diagnose.BasisLogs

	switch {
	case t.Deleted && !f.Class.Decides():
		s.State = diagnose.Well
		s.Retired = true
	case len(d.Health) == 0:
	case sub.Kind == SubjectGroup:
		s.assessGroup(d)
	case len(d.Health[0].Signs) > 0 && d.Health[0].Signs[0].Kind == diagnose.SignNewLevel:
		s.State = diagnose.Well
		s.Retired = true
		s.Sign = d.Health[0].Signs[0]
	case isRestart(f) && f.Class != diagnose.RestartBurst:
		s.State = diagnose.HealthUnknown
		s.Pending = true
	case !isOfGroup(f) && f.Urgency.Exceeds(diagnose.UrgencyUnknown):
		s.State = diagnose.Unwell
	case slices.ContainsFunc(d.Health, func(h diagnose.Health) bool { return h.State == diagnose.HealthUnknown && !isGroup(h.Subject) }):
		s.State = diagnose.HealthUnknown
	default:
		s.State = diagnose.Well
	}

	return s
}

// assessGroup sets the state from the group's measured health, and from the leading finding where offsets don't show
// the harm.
func (s *Standing) assessGroup(d diagnose.Diagnosis) {
	s.State = diagnose.HealthUnknown
	i := slices.IndexFunc(d.Health, func(h diagnose.Health) bool { return h.Subject == s.Subject.String() })
	if i < 0 {
		return
	}

	h, f := d.Health[i], d.Primary()
	s.Evicted = findEviction(d, h, s.Traits)
	s.Lost = cmp.Or(f.Dropout().At, s.Evicted)
	s.BrokersDown = slices.ContainsFunc(d.Findings, func(f diagnose.Finding) bool { return f.Class.Is(diagnose.CutsOffClients) })
	s.readLoop(d)
	s.Rebalances = countRebalances(d, h.Subject)
	s.MembersBeforeHang = countMembersBeforeHang(d, h.Subject)
	s.Missing = findMissing(d, h.Subject)

	if i := slices.IndexFunc(h.Signs, func(x diagnose.Sign) bool { return x.Kind != diagnose.SignMembersLost }); i >= 0 {
		s.Sign = h.Signs[i]
		s.Whole = 2*s.Sign.Count > len(d.Partitions)
	}

	if stall, rests := h.Sign(diagnose.SignStalled); rests {
		s.AtRest = extentOf(stall)
	}
	if f.Subject == h.Subject {
		s.Onset = journal.FindOnset(d)
	}

	own := f.Subject == h.Subject && f.Class.Decides()
	urgent := own && f.Urgency == diagnose.ActNow

	// Harm that offsets don't show, such as a failed Connect task.
	hiddenHarm := own && h.State != diagnose.Recovering && !f.Class.Empties() && !f.Class.Is(diagnose.Lags) && f.Urgency.Exceeds(diagnose.CanWait)
	switch {
	case s.Sign.State == diagnose.Unwell, s.isLooping():
		s.State = diagnose.Unwell
	case s.Sign.State == diagnose.HealthUnknown && urgent && !s.Evicted.IsZero():
		s.State = diagnose.Unwell // its last consumer was evicted: that is no deploy to wait for
	case s.Sign.State == diagnose.HealthUnknown, h.State == diagnose.HealthUnknown:
		s.Pending = !s.Sign.Due.IsZero()
	case (urgent || hiddenHarm) && f.Class != diagnose.RollingDeploy: // the card must not be green while its finding isn't
		s.State = diagnose.Unwell
	case s.Traits.Partial && s.Sign.Kind == "": // a lost member is all that its health can say
	default:
		s.State = diagnose.Well
		s.Retired = s.Sign.Kind == diagnose.SignAbandoned
	}
}

// findEviction dates the last loss of a member that did not close normally. Kafka Streams
// sends no LeaveGroup when it closes, so there a process that is gone is a deploy.
func findEviction(d diagnose.Diagnosis, h diagnose.Health, t Traits) (at time.Time) {
	silent, _ := h.Sign(diagnose.SignMembersLost)
	for _, f := range d.Findings {
		gone := mayBe(f, diagnose.ProcessReplaced) || mayBe(f, diagnose.ProcessGone)
		mayBeDeploy := silent.Since.IsZero() && mayBe(f, diagnose.RollingDeploy) && f.Dropout().Period == 0 && f.Class != diagnose.JoinSyncRace
		switch {
		case f.Subject != h.Subject, t.Streams && gone, mayBeDeploy, f.Urgency == diagnose.CanWait:
		case f.Class == diagnose.ProcessReplaced && d.HistoryFrom.IsZero(): // in samples alone, any deploy whose pods overlap looks so
		case f.Family == diagnose.FamilyEvictionTrigger:
			at = later(at, later(f.Dropout().At, silent.Since))
		case f.Class == diagnose.CrashLoop:
			at = later(at, cmp.Or(silent.Since, f.At))
		case f.Class.Empties(), f.Class == diagnose.Undecided && len(f.Alternatives) > 0:
			at = later(at, silent.Since)
		}
	}

	return at
}

// mayBe reports whether a finding has a class, or names it as an alternative.
func mayBe(f diagnose.Finding, c diagnose.Class) bool {
	return f.Class == c || slices.ContainsFunc(f.Alternatives, func(a diagnose.Alternative) bool { return a.Class == c })
}

// HasStopped reports whether the group was measured not to consume.
func (s Standing) HasStopped() bool {
	return s.State == diagnose.Unwell && s.mayHaveStopped()
}

// mayHaveStopped includes the time in which it is too early to tell.
func (s Standing) mayHaveStopped() bool {
	return s.Sign.Kind == diagnose.SignStalled || s.Sign.Kind == diagnose.SignUnread
}

// keepsUp reports whether all of its partitions were read, and none has stopped or is behind.
func (s Standing) keepsUp() bool {
	return !s.Traits.Partial && !s.Traits.Overdue && s.Sign.Kind == "" && !s.Course.Halt.isActive()
}

// isObscured reports whether missing evidence, or an outage of brokers, hides how it is doing and why.
func (s Standing) isObscured() bool {
	return s.State == diagnose.HealthUnknown && (s.ByBroker || (!s.Pending && !s.Class.Decides()))
}

// IsUnconfirmed reports whether it was last measured healthy, and the latest check can't tell yet whether it still is.
func (s Standing) IsUnconfirmed() bool {
	wasWell := !s.Course.Improved.IsZero() && s.Course.UnwellSince.IsZero()
	hasNoSign := s.Sign.Kind == "" && !s.Traits.Overdue && !s.Course.Halt.isActive()

	return wasWell && hasNoSign && s.State == diagnose.HealthUnknown && s.Traits.Measured && !s.IsUrgent()
}

// lag is the group's, or its sign's where the offsets weren't read.
func (s Standing) lag() int64 { return max(s.Traits.Lag, s.Sign.Lag()) }

// IsUrgent reports whether somebody has to act now, as far as was last measured.
func (s Standing) IsUrgent() bool { return s.Urgency == diagnose.ActNow && s.State != diagnose.Well }

// sameEviction is how far two datings of one eviction differ: the watcher's is by a sample.
const sameEviction = 30 * time.Second

// showsTrouble reports whether it is unwell, or has an eviction of its own that was not known before.
func (s Standing) showsTrouble(before Standing) bool {
	return s.State == diagnose.Unwell || (s.hasEvictionSince(before) && !s.isConsequence())
}

func (s Standing) hasEvictionSince(before Standing) bool {
	return s.Evicted.After(before.Evicted.Add(sameEviction))
}

// HasRecovered reports whether it was measured healthy twice in a row, here or by its reporter.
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

// LeadStanding is that of the subject whose diagnosis the card shows.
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
