package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

const (
	// sameEviction is how far apart two dates may be and still mean one eviction. The watcher only samples the member
	// list, so its dates are rough.
	sameEviction = 30 * time.Second
	// calmAfterEviction is how long a consumer that hangs again takes to show as a stall.
	calmAfterEviction = 2 * time.Minute
	// restartAfter is the least time that a person or a supervisor needs to restart a consumer in trouble.
	restartAfter = time.Minute
)

// Missing is a consumer that was lost, and is neither back nor replaced.
type Missing struct {
	// Consumer, ClientID and Host name the consumer that was lost last, as far as they are known.
	Consumer string    `json:"consumer,omitempty"`
	ClientID string    `json:"client_id,omitempty"`
	Host     string    `json:"host,omitempty"`
	At       time.Time `json:"at"`
	// MembersBefore is the size that the group had.
	MembersBefore int `json:"members_before"`
	// MayHang says that the consumer was evicted because it didn't poll. It would have rejoined with its next poll,
	// and no supervisor restarts it, because its process is alive.
	MayHang bool `json:"may_hang,omitempty"`
}

// readLosses reads what a group's findings say of its members.
func (r *Reading) readLosses(diagnosis diagnose.Diagnosis, health diagnose.Health) {
	own := without(diagnosis.Findings, func(f diagnose.Finding) bool { return f.Subject != health.Subject })
	fellSilent, _ := health.Sign(diagnose.SignMembersLost)
	for _, finding := range own {
		r.Evicted = timeline.Later(r.Evicted, r.dateEviction(finding, fellSilent.Since, diagnosis))
	}

	r.Evictions = diagnosis.EvictionsOf(r.Subject.Name)
	restarted := r.Evictions.Restart.At
	diesRepeatedly := r.Class.Is(diagnose.ProcessDied) && diagnosis.Primary().Dropout().Period > 0

	for _, finding := range own {
		loss := finding.Dropout()
		r.Batches = cmp.Or(loss.Batches, r.Batches)
		if !r.Evicted.IsZero() {
			r.Period = max(r.Period, loss.Period)
		}
		if finding.Class == diagnose.RollingDeploy || (finding.Class == diagnose.ProcessReplaced && !diesRepeatedly) {
			restarted = timeline.Later(restarted, loss.At)
		}

		_, awaitsSync := finding.Fact("sync_due_at")
		rebalances, _ := finding.Fact("rebalances")
		r.AwaitsSync = r.AwaitsSync || awaitsSync
		r.Rebalances = max(r.Rebalances, int(rebalances.Number))
		r.Missing = cmp.Or(r.Missing, findMissing(finding))
	}

	if !r.Traits.ScaledIn {
		r.Restarted = restarted
	}
}

// dateEviction returns when the member of a finding was evicted, and zero if it may have gone in an ordinary deploy.
// fellSilent is when the group last dropped a member that had stopped committing.
func (r *Reading) dateEviction(finding diagnose.Finding, fellSilent time.Time, diagnosis diagnose.Diagnosis) time.Time {
	mayBeGone := mayBe(finding, diagnose.ProcessReplaced) || mayBe(finding, diagnose.ProcessGone)
	mayBeDeploy := mayBe(finding, diagnose.RollingDeploy) && finding.Class != diagnose.JoinSyncRace
	isOnlySampled := diagnosis.HistoryFrom.IsZero()

	switch {
	case finding.Urgency == diagnose.CanWait, finding.IsOver():
	case r.Traits.Streams && mayBeGone: // Kafka Streams sends no LeaveGroup when it closes
	case fellSilent.IsZero() && mayBeDeploy && finding.Dropout().Period == 0:
	case fellSilent.IsZero() && finding.Class == diagnose.ProcessReplaced && isOnlySampled: // pods overlap in a deploy
	case finding.Family == diagnose.FamilyEvictionTrigger:
		return timeline.Later(fellSilent, finding.Dropout().At)
	case finding.Class == diagnose.CrashLoop:
		return cmp.Or(fellSilent, finding.At)
	case finding.Class.Empties(), finding.Class == diagnose.Undecided && len(finding.Alternatives) > 0:
		return fellSilent
	}
	return time.Time{}
}

// findMissing returns the consumer of a finding that hasn't come back, unless it may have gone in a scale-down.
func findMissing(finding diagnose.Finding) Missing {
	_, isAway := finding.Fact("away_seconds")
	mayBeScaleDown := finding.Urgency == diagnose.CanWait && mayBe(finding, diagnose.RollingDeploy)
	if !isAway || finding.Class == diagnose.RollingDeploy || mayBeScaleDown {
		return Missing{}
	}

	consumer, _ := finding.Fact("who")
	clientID, _ := finding.Fact("client_id")
	host, _ := finding.Fact("host")
	return Missing{
		Consumer:      consumer.Text,
		ClientID:      clientID.Text,
		Host:          diagnose.MemberAddress(host.Text),
		At:            finding.Dropout().At,
		MembersBefore: countMembersBefore(finding),
		MayHang:       finding.Class.Trigger() == diagnose.PollInterval || finding.Class == diagnose.RebalanceTimeout,
	}
}

// countMembersBefore returns a group's size before the losses of a finding. The fact "baseline_members" may date from
// before a scale-down, so the present members plus the lost ones cap it.
func countMembersBefore(finding diagnose.Finding) int {
	before, _ := finding.Fact("baseline_members")
	members, hasMembers := finding.Fact("members")
	lost, isCounted := finding.Fact("lost_consumers")
	if !isCounted {
		lost, isCounted = finding.Fact("lost_members")
	}

	if !hasMembers || !isCounted {
		return int(before.Number)
	}
	return int(min(before.Number, members.Number+lost.Number))
}

// Losses is what an episode remembers of a group's members. A diagnosis forgets a loss when that leaves its window.
type Losses struct {
	// Last is the last eviction, and Trigger the timer that ran out. Gap is the longest time between two evictions,
	// and 0 unless they have repeated.
	Last    time.Time      `json:"last,omitzero"`
	Trigger diagnose.Class `json:"trigger,omitempty"`
	Gap     time.Duration  `json:"gap,omitempty"`
	// Evictions is the fullest count that a check has given.
	Evictions diagnose.Evictions `json:"evictions,omitzero"`
	// Restarted is when the consumers were last redeployed.
	Restarted time.Time `json:"restarted,omitzero"`
	Missing   Missing   `json:"missing,omitzero"`
	// HungWith is how many members the group had when a consumer was first seen to hang.
	HungWith int `json:"hung_with,omitempty"`
	// Fewer is how many consumers the group lacked when it recovered.
	Fewer int `json:"fewer,omitempty"`
}

func (l *Losses) follow(r, before *Reading) {
	l.Last = timeline.Later(l.Last, r.Evicted)
	l.Trigger = cmp.Or(r.Class.Trigger(), l.Trigger)
	l.Gap = max(l.Gap, r.Period)

	l.Restarted = timeline.Later(l.Restarted, r.Restarted)
	settings := r.Traits.Settings
	if len(settings) == len(before.Traits.Settings) && !slices.Equal(settings, before.Traits.Settings) {
		l.Restarted = r.At // a consumer gets a new timeout only by a restart
	}

	switch {
	case r.Evictions.Group == "":
	case r.Evictions.Count >= l.Evictions.Count:
		known := l.Evictions
		l.Evictions = r.Evictions

		if hasLostCause := known.Class.Decides() && !r.Evictions.Class.Decides(); hasLostCause && known.Basis != diagnose.BasisAnswer {
			l.Evictions.Class, l.Evictions.Basis = known.Class, known.Basis
		}
	default: // a count never falls
		l.Evictions.Restart, l.Evictions.LoopUntil = r.Evictions.Restart, r.Evictions.LoopUntil
		l.followAnswer(r)
	}

	l.followMissing(r)
}

// followAnswer lets a person's answer, or its withdrawal, change the cause of evictions that are otherwise settled.
func (l *Losses) followAnswer(r *Reading) {
	if r.Evictions.Count > 0 && l.turnsOnAnswer(r) {
		l.Evictions.Class, l.Evictions.Basis = r.Evictions.Class, r.Evictions.Basis
	}
}

func (l *Losses) turnsOnAnswer(r *Reading) bool {
	return l.Evictions.Basis == diagnose.BasisAnswer || r.Evictions.Basis == diagnose.BasisAnswer
}

// followMissing remembers a lost consumer until it has rejoined, or the group has its former size. The size alone
// isn't enough, because in a loop each check may find another consumer away.
func (l *Losses) followMissing(r *Reading) {
	known := l.Missing
	isBack := func(join Join) bool {
		return join.ClientID == known.ClientID && join.Host == known.Host && join.At.After(known.At)
	}

	switch {
	case !r.Missing.At.IsZero() && !r.Traits.LostAddedMember:
		l.Missing = r.Missing
		l.Missing.MembersBefore = max(r.Missing.MembersBefore, known.MembersBefore)
		l.Missing.MayHang = r.Missing.MayHang || known.MayHang
	case slices.ContainsFunc(r.Traits.Joins, isBack):
		l.Missing = Missing{}
	}

	if l.Restarted.After(l.Last) {
		l.Missing.MayHang = false
	}

	isComplete := r.Traits.Measured && r.Traits.Members >= l.Missing.MembersBefore
	if isComplete || r.Retired || r.Sign.Kind == diagnose.SignBetweenRuns {
		l.Missing = Missing{}
	}
}

// findCalmNeeded returns how long after its last eviction a group's trouble may count as over.
func (l *Losses) findCalmNeeded() time.Duration {
	return max(calmAfterEviction+shortestRecovery, eviction.FindQuietNeeded(l.Gap))
}

// findGrace returns how long after a deploy an eviction may still be that of an old consumer. Such a consumer stays a
// member until its session times out or, if it hangs, until its poll limit.
func (l *Losses) findGrace() time.Duration {
	const twoSessions = 90 * time.Second
	if l.Trigger == diagnose.PollInterval {
		return max(twoSessions, l.Gap)
	}
	return twoSessions
}
