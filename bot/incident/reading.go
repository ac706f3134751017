package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
)

// Reading is what one check says of one subject. It has no memory: what several checks show together is in an [Episode].
type Reading struct {
	Subject Subject   `json:"subject"`
	At      time.Time `json:"at"`
	// State is empty where the diagnosis measures no health. Pending says that State is unknown only for now, as when
	// a group has paused too briefly to count as stalled.
	State   diagnose.HealthState `json:"state,omitempty"`
	Pending bool                 `json:"pending,omitempty"`
	// Retired says that nobody has to act although nothing was fixed: a group is abandoned or deleted, or a topic's
	// writes have been low for so long that they count as normal.
	Retired bool `json:"retired,omitempty"`

	// Class, Cause, Headline and Urgency are those of the leading finding. Cause is that finding's subject, such as
	// "broker 3" for a group that an offline broker has stopped.
	Class    diagnose.Class   `json:"class,omitempty"`
	Cause    string           `json:"cause,omitempty"`
	Headline string           `json:"headline,omitempty"`
	Urgency  diagnose.Urgency `json:"urgency,omitempty"`
	// Onset is when the trouble of that finding began, if the evidence dates it. After is a hash of the change, such
	// as a deploy, that came right before.
	Onset time.Time `json:"onset,omitzero"`
	After uint32    `json:"after,omitempty"`
	// BrokersDown says that the diagnosis found an outage of brokers, whether or not that touches the group.
	BrokersDown bool `json:"brokers_down,omitempty"`

	// Sign is the worst present symptom, such as a stall. Whole says that it affects most of the group's partitions,
	// and AtRest that some partitions get no commits, even if it is too early to call that a stall.
	Sign   diagnose.Sign `json:"sign,omitzero"`
	Whole  bool          `json:"whole,omitempty"`
	AtRest bool          `json:"at_rest,omitempty"`

	// UrgentIn is how soon the group's lag is forecast to be an outage.
	UrgentIn time.Duration `json:"urgent_in,omitempty"`

	// Evicted is when the group last lost a member that didn't close normally, and Restarted when its consumers were
	// last redeployed. Period is the time between two evictions, and 0 unless another is to be expected.
	Evicted   time.Time          `json:"evicted,omitzero"`
	Restarted time.Time          `json:"restarted,omitzero"`
	Period    time.Duration      `json:"period,omitempty"`
	Evictions diagnose.Evictions `json:"evictions,omitzero"`
	Missing   Missing            `json:"missing,omitzero"`
	// Batches says whether the member that exceeded max.poll.interval.ms was working through full batches.
	Batches diagnose.Batches `json:"batches,omitempty"`
	// AwaitsSync says that the coordinator has dropped a consumer which sent no SyncGroup, and may drop the next too.
	AwaitsSync bool `json:"awaits_sync,omitempty"`
	Rebalances int  `json:"rebalances,omitempty"`

	Traits Traits `json:"traits,omitzero"`
}

// Read returns what a diagnosis says of a subject. A group is judged by its own health, and any other subject by the
// leading finding.
func Read(diagnosis diagnose.Diagnosis, subject Subject, traits Traits) Reading {
	finding := diagnosis.Primary()
	r := Reading{
		Subject:  subject,
		At:       diagnosis.At,
		Class:    finding.Class,
		Cause:    finding.Subject,
		Headline: finding.Headline,
		Urgency:  finding.Urgency,
		After:    changelog.DigestLastChange(diagnosis),
		Traits:   traits,
	}

	health := diagnosis.Health
	isUnknownCluster := func(h diagnose.Health) bool {
		return h.State == diagnose.HealthUnknown && diagnose.ParseSubject(h.Subject).Kind != diagnose.SubjectGroup
	}

	switch {
	case traits.Deleted && !finding.Class.Decides():
		r.State, r.Retired = diagnose.Healthy, true
	case len(health) == 0:
	case subject.IsGroup():
		r.readGroup(diagnosis)
	case len(health[0].Signs) > 0 && health[0].Signs[0].Kind == diagnose.SignNewLevel:
		r.State, r.Retired, r.Sign = diagnose.Healthy, true, health[0].Signs[0]
	case isRestart(finding) && finding.Class != diagnose.RestartBurst:
		r.markPending()
	case !subjectOf(finding).IsGroup() && finding.Urgency.Exceeds(diagnose.UrgencyUnknown):
		r.State = diagnose.Unhealthy
	case slices.ContainsFunc(health, isUnknownCluster):
		r.State = diagnose.HealthUnknown
	default:
		r.State = diagnose.Healthy
	}
	return r
}

func (r *Reading) readGroup(diagnosis diagnose.Diagnosis) {
	r.State = diagnose.HealthUnknown
	r.BrokersDown = slices.ContainsFunc(diagnosis.Findings, func(f diagnose.Finding) bool {
		return f.Class.Is(diagnose.CutsOffClients)
	})

	i := slices.IndexFunc(diagnosis.Health, func(h diagnose.Health) bool { return h.Subject == r.Subject.String() })
	if i < 0 {
		return
	}

	health := diagnosis.Health[i]
	isPresent := func(sign diagnose.Sign) bool { return sign.Kind != diagnose.SignMembersLost }
	if i := slices.IndexFunc(health.Signs, isPresent); i >= 0 {
		r.Sign = health.Signs[i]
		r.Whole = 2*r.Sign.Count > len(diagnosis.Partitions)+diagnosis.MorePartitions
	}
	_, r.AtRest = health.Sign(diagnose.SignStalled)

	if r.Cause == health.Subject {
		r.Onset = changelog.FindOnset(diagnosis)
	}

	for _, finding := range diagnosis.Findings {
		if finding.Subject == health.Subject && finding.Impact != nil {
			r.UrgentIn = cmp.Or(r.UrgentIn, time.Duration(finding.Impact.UrgentInSeconds)*time.Second)
		}
	}

	r.readLosses(diagnosis, health)
	r.judgeGroup(health, diagnosis.Primary())
}

// judgeGroup goes by the group's offsets. The leading finding can add harm that offsets don't show, such as that of a
// failed Connect task.
func (r *Reading) judgeGroup(health diagnose.Health, finding diagnose.Finding) {
	isOwnCause := finding.Subject == health.Subject && finding.Class.Decides()
	isUrgent := isOwnCause && finding.Urgency == diagnose.ActNow
	showsInOffsets := finding.Class.Empties() || finding.Class.Is(diagnose.Lags)
	isHarmful := isOwnCause && finding.Urgency.Exceeds(diagnose.CanWait)
	hasHiddenHarm := isHarmful && !showsInOffsets && health.State != diagnose.Recovering

	switch {
	case r.Sign.State == diagnose.Unhealthy, r.isLooping():
		r.State = diagnose.Unhealthy
	case r.Sign.State == diagnose.HealthUnknown && isUrgent && !r.Evicted.IsZero():
		r.State = diagnose.Unhealthy // the last consumer was evicted, so this is no deploy's pause
	case r.Sign.State == diagnose.HealthUnknown, health.State == diagnose.HealthUnknown:
		r.Pending = !r.Sign.Due.IsZero()
	case (isUrgent || hasHiddenHarm) && finding.Class != diagnose.RollingDeploy:
		r.State = diagnose.Unhealthy
	case r.Traits.Partial && r.Sign.Kind == "": // a symptom may hide in the unreadable partitions
	default:
		r.State, r.Retired = diagnose.Healthy, r.Sign.Kind == diagnose.SignAbandoned
	}
}

func (r *Reading) markPending() { r.State, r.Pending = diagnose.HealthUnknown, true }

// HasStopped reports whether the group has records to read, and has committed nothing for too long.
func (r *Reading) HasStopped() bool { return r.State == diagnose.Unhealthy && r.mayHaveStopped() }

// IsBareWait reports whether the whole group has stopped, with no eviction and no cause but its own wait.
func (r *Reading) IsBareWait() bool {
	isOwn := r.Class.Is(diagnose.BareWait) && r.Cause == r.Subject.String() && !r.BrokersDown
	return r.HasStopped() && !r.Sign.Partial && isOwn && r.Evicted.IsZero()
}

// mayHaveStopped is also true while the pause is too short to count.
func (r *Reading) mayHaveStopped() bool {
	return r.Sign.Kind == diagnose.SignStalled || r.Sign.Kind == diagnose.SignUnread
}

// IsUnproven reports whether records wait for a group that the watcher has never seen consume, and which may be a job.
func (r *Reading) IsUnproven() bool { return !r.Sign.UnprovenSince.IsZero() }

// IsUrgent reports whether the check calls the subject's trouble Act now.
func (r *Reading) IsUrgent() bool { return r.Urgency == diagnose.ActNow && r.State != diagnose.Healthy }

func (r *Reading) isLooping() bool { return r.Period > 0 }

func (r *Reading) isBehind() bool { return r.Sign.Kind == diagnose.SignBehind }

// findsLag reports whether the leading finding still calls the group's lag trouble, even if that shrinks.
func (r *Reading) findsLag() bool {
	return r.isBehind() && r.Urgency.Exceeds(diagnose.CanWait) && r.Cause == r.Subject.String() && r.Evicted.IsZero()
}

// standsStillSince reports whether the group's oldest unread record is still that of an earlier reading, and its lag
// hasn't fallen. A diagnosis may call that healthy for some minutes, as after a deploy, but it proves no recovery.
func (r *Reading) standsStillSince(before *Reading) bool {
	// A record that waits for longer in a healthy group is one that the group isn't meant to read.
	const longestExcuse = 15 * time.Minute

	now, then := &r.Traits, &before.Traits
	mustRead := !r.Retired && !now.Excused && r.Sign.Kind != diagnose.SignBetweenRuns && now.Lag > now.Markers
	isSameRecord := then.Wait > 0 && now.Wait-then.Wait >= r.At.Sub(before.At)*9/10
	return mustRead && isSameRecord && now.Lag >= then.Lag && now.Wait >= time.Minute && now.Wait < longestExcuse
}

// keepsUp reports whether all of the group's partitions were read, and none has stopped or is behind.
func (r *Reading) keepsUp() bool { return r.Sign.Kind == "" && !r.Traits.Partial && !r.Traits.Overdue }

// lag falls back on the symptom's records where the offsets weren't read.
func (r *Reading) lag() int64 { return max(r.Traits.Lag, r.Sign.Lag()) }

// measuredNothing is false where it is merely too early to tell.
func (r *Reading) measuredNothing() bool {
	return r.State == diagnose.HealthUnknown && !r.Pending && !r.isBehind() && !r.Traits.Measured
}

// mayHaveOuterCause reports whether the group's trouble could come from outside it, as from a database that is down.
func (r *Reading) mayHaveOuterCause() bool {
	return r.Class.Is(diagnose.StopsGroup) || (r.Class == diagnose.StuckPartition && r.Whole)
}

// findVerdictDue returns when a pause will have lasted long enough to be a stop. It is zero outside such a pause.
func (r *Reading) findVerdictDue() time.Time {
	if !r.mayHaveStopped() || r.Sign.State != diagnose.HealthUnknown || r.Sign.Due.IsZero() {
		return time.Time{}
	}
	return r.Sign.Due.Add(time.Second)
}
