package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Standing is what one check has measured of the health of one subject: a consumer group, or the cluster for all
// brokers and topics. An incident keeps the latest one for each of its subjects.
type Standing struct {
	// Cluster is set only in an incident that lists alerts of several clusters.
	Cluster string    `json:"cluster,omitempty"`
	Subject Subject   `json:"subject"`
	At      time.Time `json:"at"`
	// State is Unhealthy, Healthy or HealthUnknown, and empty where the diagnosis measures no health.
	State diagnose.HealthState `json:"state,omitempty"`
	// Pending says that State is unknown only for now, and that a later check will tell. A group may have paused too
	// briefly to count as stalled, for example.
	Pending bool `json:"pending,omitempty"`
	// Settled says that the subject counts as recovered without a second healthy check, because the part of the bot
	// that reported its trouble has confirmed the recovery already.
	Settled bool `json:"settled,omitempty"`
	// Retired says that the group doesn't consume, and that nobody has to act on that: it is abandoned, deleted, or a
	// job between two runs. It is also set for a topic whose writes have been low for so long that they count as
	// normal.
	Retired bool `json:"retired,omitempty"`
	// Class, Cause, Headline and Urgency come from the diagnosis's leading finding. Cause is that finding's subject,
	// such as "broker 3" for a group that an offline broker has stopped.
	Class    diagnose.Class   `json:"class,omitempty"`
	Cause    string           `json:"cause,omitempty"`
	Headline string           `json:"headline,omitempty"`
	Urgency  diagnose.Urgency `json:"urgency,omitempty"`
	// FromLogs is set only in what an earlier release stored, and says that Headline may quote a log.
	FromLogs bool `json:"from_logs,omitempty"`
	// Sign is the worst present symptom in the subject's health, such as a stall or growing lag. Lost members don't
	// count here, because a loss is in the past.
	Sign diagnose.Sign `json:"sign,omitzero"`
	// Whole says that Sign affects more than half of the group's partitions.
	Whole bool `json:"whole,omitempty"`
	// AtRest is how much of the group commits nothing, even if it is too early to call that a stall.
	AtRest Extent `json:"at_rest,omitempty"`
	// Onset is when the trouble of the leading finding began. It is zero if the evidence doesn't date that trouble.
	Onset time.Time `json:"onset,omitzero"`
	// Evicted is when the group last lost a member that did not close normally.
	Evicted time.Time `json:"evicted,omitzero"`
	// Lost is when the member that the leading finding is about left the group, whether it was evicted or closed
	// normally.
	Lost time.Time `json:"lost,omitzero"`
	// Evictions is the diagnosis's summary of the members that the group has lost, with their number and their cause.
	Evictions diagnose.Evictions `json:"evictions,omitzero"`
	// LostInDeploy is set only in what an earlier release stored; see Evictions.Restart.
	LostInDeploy bool `json:"lost_in_deploy,omitempty"`
	// BrokersDown says that the diagnosis found an outage of brokers, whether or not that touches the group.
	BrokersDown bool `json:"brokers_down,omitempty"`
	// Remedy says that the leading finding is only the restart with which somebody tries to fix the group. ByBroker
	// says that the finding only follows from an outage of brokers that has its own Slack thread.
	Remedy   bool `json:"remedy,omitempty"`
	ByBroker bool `json:"by_broker,omitempty"`
	// Period is the time between two evictions of a group that loses members again and again. It is 0 unless another
	// eviction is to be expected.
	Period time.Duration `json:"period,omitempty"`
	// Repeats says that the leading finding is about consumer processes that die again and again.
	Repeats bool `json:"repeats,omitempty"`
	// ExceedsRestart is set only in what an earlier release stored; see Evictions.Restart.
	ExceedsRestart bool `json:"exceeds_restart,omitempty"`
	// Backlog says whether the member that exceeded max.poll.interval.ms was working through full batches. Small
	// batches point to a blocked call instead.
	Backlog diagnose.Answer `json:"backlog,omitzero"`
	// MembersBeforeHang is how many members the group had before one was evicted at max.poll.interval.ms. It is 0
	// unless that consumer is still away.
	MembersBeforeHang int `json:"members_before_hang,omitempty"`
	// AwaitsSync says that the coordinator has dropped a consumer which sent no SyncGroup request, and that it is too
	// early to tell whether the next consumer will be dropped too.
	AwaitsSync bool `json:"awaits_sync,omitempty"`
	// Missing is zero unless the group is short of a consumer that it has lost.
	Missing Missing `json:"missing,omitzero"`
	// Rebalances counts the rebalances of a group that keeps having them.
	Rebalances int `json:"rebalances,omitempty"`
	// Mended is when the group's consumers were last redeployed, which may have brought a fix.
	Mended time.Time `json:"mended,omitzero"`
	// After is a hash of the change, such as a deploy, that came right before the trouble. It is 0 if there was no
	// change. Two groups with the same hash got into trouble after a similar change.
	After  uint32 `json:"after,omitempty"`
	Traits Traits `json:"traits,omitzero"`
	// Course is the subject's history in this occurrence. The incident keeps it, and [Assess] leaves it zero.
	Course Course `json:"course,omitzero"`
}

// Assess works out from a diagnosis whether a subject is well, unwell or can't be judged, and collects the facts that
// later checks compare. A consumer group is judged by its own health. For a broker, a topic or the cluster, the result
// describes whatever the diagnosis's top finding is about.
func Assess(d diagnose.Diagnosis, sub Subject, t Traits) Standing {
	finding := d.Primary()
	standing := Standing{
		Subject:  sub,
		At:       d.At,
		Class:    finding.Class,
		Cause:    finding.Subject,
		Headline: finding.Headline,
		Urgency:  finding.Urgency,
		After:    changelog.DigestLastChange(d),
		Traits:   t,
	}

	isUnknownCluster := func(h diagnose.Health) bool { return h.State == diagnose.HealthUnknown && !isGroup(h.Subject) }

	switch {
	case t.Deleted && !finding.Class.Decides():
		standing.State = diagnose.Healthy
		standing.Retired = true
	case len(d.Health) == 0: // State stays empty
	case sub.Kind == SubjectGroup:
		standing.assessGroup(d)
	case len(d.Health[0].Signs) > 0 && d.Health[0].Signs[0].Kind == diagnose.SignNewLevel:
		standing.State = diagnose.Healthy
		standing.Retired = true
		standing.Sign = d.Health[0].Signs[0]
	case isRestart(finding) && finding.Class != diagnose.RestartBurst:
		standing.markPending()
	case !isOfGroup(finding) && finding.Urgency.Exceeds(diagnose.UrgencyUnknown):
		standing.State = diagnose.Unhealthy
	case slices.ContainsFunc(d.Health, isUnknownCluster):
		standing.State = diagnose.HealthUnknown
	default:
		standing.State = diagnose.Healthy
	}

	return standing
}

// assessGroup fills in a group's health from a diagnosis: the members that the group has lost, its worst symptom, and
// whether it is well.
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

// decideGroupState sets s.State to say whether a check found the consumer group healthy or in trouble. It goes by what
// the group's offsets show, such as a stall or growing lag. The diagnosis's top finding can add harm that offsets don't
// show, such as a failed Connect task. If neither tells, the state stays unknown.
func (s *Standing) decideGroupState(health diagnose.Health, finding diagnose.Finding) {
	isOwnCause := finding.Subject == health.Subject && finding.Class.Decides()
	isUrgent := isOwnCause && finding.Urgency == diagnose.ActNow

	// Offsets don't show all harm, such as that of a failed Connect task.
	isHarmful := isOwnCause && finding.Urgency.Exceeds(diagnose.CanWait)
	showsInOffsets := finding.Class.Empties() || finding.Class.Is(diagnose.Lags)
	hasHiddenHarm := isHarmful && !showsInOffsets && health.State != diagnose.Recovering

	switch {
	case s.Sign.State == diagnose.Unhealthy, s.isLooping():
		s.State = diagnose.Unhealthy
	case s.Sign.State == diagnose.HealthUnknown && isUrgent && !s.Evicted.IsZero():
		s.State = diagnose.Unhealthy // the last consumer was evicted, so this is no deploy's pause
	case s.Sign.State == diagnose.HealthUnknown, health.State == diagnose.HealthUnknown:
		s.Pending = !s.Sign.Due.IsZero()
	case (isUrgent || hasHiddenHarm) && finding.Class != diagnose.RollingDeploy:
		s.State = diagnose.Unhealthy // the card must not be green while its finding isn't
	case s.Traits.Partial && s.Sign.Kind == "": // a symptom may hide in the unreadable partitions
	default:
		s.State = diagnose.Healthy
		s.Retired = s.Sign.Kind == diagnose.SignAbandoned
	}
}

// findEviction returns when a group last lost a member that didn't close normally, as by a timeout or a crash,
// according to a diagnosis. It is zero if there is no such loss. Findings that are over, that can wait, or that look
// like an ordinary deploy don't count.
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
			// The finding may be an ordinary deploy: no member fell silent before it left, and the loss doesn't repeat.
		case finding.Class == diagnose.ProcessReplaced && diagnosis.HistoryFrom.IsZero() && lost.Since.IsZero():
			// The bot has only sampled the member list, and saw no stall. Any deploy whose old and new pods overlap
			// looks like that, so this is no eviction.
		case finding.Family == diagnose.FamilyEvictionTrigger:
			at = timeline.Later(timeline.Later(lost.Since, finding.Dropout().At), at)
		case finding.Class == diagnose.CrashLoop:
			at = timeline.Later(cmp.Or(lost.Since, finding.At), at)
		case finding.Class.Empties(), finding.Class == diagnose.Undecided && len(finding.Alternatives) > 0:
			at = timeline.Later(lost.Since, at)
		}
	}

	return at
}

// mayBe reports whether a finding names the given cause (class), such as a poll timeout, either as its conclusion or as
// one of the alternatives that the evidence leaves open.
func mayBe(finding diagnose.Finding, class diagnose.Class) bool {
	hasClass := func(a diagnose.Alternative) bool { return a.Class == class }
	return finding.Class == class || slices.ContainsFunc(finding.Alternatives, hasClass)
}

// HasStopped reports whether a check found that the group has stopped consuming: its committed offsets don't move, or
// it has no consumers left. It is false while the pause is still too short for the group to count as unwell.
func (s Standing) HasStopped() bool {
	return s.State == diagnose.Unhealthy && s.mayHaveStopped()
}

// IsUnproven reports whether a consumer group has unread records, but the bot can't say if they wait for too long,
// because its background monitoring has never seen the group consume. The group may be a job that runs once a day.
func (s Standing) IsUnproven() bool { return !s.Sign.UnprovenSince.IsZero() }

// mayHaveStopped reports whether the group commits nothing or has no consumers. Unlike [Standing.HasStopped], it is
// true even while the pause is too short to count as trouble.
func (s Standing) mayHaveStopped() bool {
	return s.Sign.Kind == diagnose.SignStalled || s.Sign.Kind == diagnose.SignUnread
}

// keepsUp reports whether all of the group's partitions were measured, and none has stopped or is behind.
func (s Standing) keepsUp() bool {
	return !s.Traits.Partial && s.hasNoSign()
}

// hasNoSign reports whether a check saw nothing wrong with the group's consumption: its committed offsets haven't
// stalled, its lag isn't growing, and no record has waited too long. If the group had stopped earlier, its offsets must
// also have shown progress since.
func (s Standing) hasNoSign() bool {
	return s.Sign.Kind == "" && !s.Traits.Overdue && !s.Course.Halt.isActive()
}

// isObscured reports whether a check couldn't tell if a group is healthy, because evidence was missing or brokers were
// down. It is false if it is merely too early to tell. Such a check is no reason to take a cause off a card, for
// example an eviction that never showed in the group's lag.
func (s Standing) isObscured() bool {
	lacksEvidence := !s.Pending && !s.Class.Decides()
	return s.State == diagnose.HealthUnknown && (s.ByBroker || lacksEvidence)
}

// IsUnconfirmed reports whether a group or other subject had got better and was last measured healthy, while the latest
// check can tell neither that it still is nor that anything is wrong. The card can then say "Too early to tell" instead
// of showing a recovery or a relapse.
func (s Standing) IsUnconfirmed() bool {
	wasWell := !s.Course.Improved.IsZero() && s.Course.UnwellSince.IsZero()
	isUndecided := s.State == diagnose.HealthUnknown && s.Traits.Measured && !s.IsUrgent()

	return wasWell && isUndecided && s.hasNoSign()
}

// lag returns how many records the consumer group was behind at this check, by its committed and log end offsets. If
// the offsets weren't read, it returns the lag that the diagnosis gave with the group's worst symptom, such as a stall.
func (s Standing) lag() int64 { return max(s.Traits.Lag, s.Sign.Lag()) }

// IsUrgent reports whether the last check gave this consumer group or cluster the highest urgency, Act now, and didn't
// measure it as healthy.
func (s Standing) IsUrgent() bool { return s.Urgency == diagnose.ActNow && s.State != diagnose.Healthy }

// sameEviction is how far apart two timestamps may be and still mean the same eviction. The watcher only samples the
// member list, so its dates are rough.
const sameEviction = 30 * time.Second

// showsTrouble reports whether this measurement of a group, broker or topic finds it unwell, or shows that a member was
// evicted since the previous measurement, which is passed as before. An eviction doesn't count if it happened only
// because somebody restarted the consumers as a fix, or because brokers were down.
func (s Standing) showsTrouble(before Standing) bool {
	return s.State == diagnose.Unhealthy || (s.hasEvictionSince(before) && !s.isConsequence())
}

func (s Standing) hasEvictionSince(before Standing) bool {
	return s.Evicted.After(before.Evicted.Add(sameEviction))
}

// HasRecovered reports whether the trouble of a group, broker or topic counts as over. Normally two checks in a row
// must have found it healthy. No second check is needed if the part of the bot that reported the trouble has itself
// confirmed the recovery.
func (s Standing) HasRecovered() bool { return s.Course.Wells >= 2 || s.Settled }

func (s Standing) hasBeenWellFor(d time.Duration, now time.Time) bool {
	return s.HasRecovered() && now.Sub(s.Course.WellSince) >= d
}

// hasLongRecovered reports whether the group or broker has been healthy for an hour (relapseWithin). Trouble that comes
// back sooner counts towards flapping, while trouble after that time counts as new.
func (s Standing) hasLongRecovered(now time.Time) bool { return s.hasBeenWellFor(relapseWithin, now) }

// mayBeRecovering reports whether a stopped group's committed offsets have moved, so that another check soon may
// confirm that the group reads again.
func (s Standing) mayBeRecovering() bool { return s.Course.Halt.Moves > 0 }

// standingOf returns what the latest check found about the health of a group, broker or topic on the card, such as
// whether it is well and how urgent its trouble is. The result is zero if no check has measured that subject yet.
// cluster is "" except on a card that lists alerts of several clusters.
func (s *State) standingOf(cluster string, sub Subject) Standing {
	if i := s.findStanding(cluster, sub); i >= 0 {
		return s.Standings[i]
	}
	return Standing{}
}

func (s *State) findStanding(cluster string, sub Subject) int {
	return slices.IndexFunc(s.Standings, func(x Standing) bool { return x.Subject == sub && x.Cluster == cluster })
}

// LeadStanding returns what the last check measured, such as health and urgency, for the consumer group whose diagnosis
// the card shows. If the card isn't about a group, it returns the same for the Kafka cluster.
func (s State) LeadStanding() Standing { return s.standingOf("", s.leadSubject()) }

// leadSubject returns the consumer group whose diagnosis the card shows, which is the main one if the card covers
// several groups. On a card about brokers or topics it returns the cluster instead, because checks store the health of
// those as one measurement of the whole cluster.
func (s *State) leadSubject() Subject {
	if s.Lead.isGroup() {
		return s.Lead
	}
	return Subject{Kind: SubjectCluster}
}

func (s *State) haveBrokersAiled() bool {
	return s.standingOf("", Subject{Kind: SubjectCluster}).Course.Ailed
}

// listAiled returns the latest health measurement of each consumer group on the card, or of the cluster, that a check
// has found unwell during the present trouble. Those that have recovered since are included.
func (s *State) listAiled() []Standing {
	return slices.DeleteFunc(slices.Clone(s.Standings), func(x Standing) bool { return !x.Course.Ailed })
}

// Ailed reports whether any check in the present spell of trouble has found a subject unwell, or a member evicted. It
// stays true after the recovery. It is false if an alert fired but the checks measured nothing wrong.
func (s State) Ailed() bool {
	return slices.ContainsFunc(s.Standings, func(x Standing) bool { return x.Course.Ailed })
}

// findVerdictDue returns when a group that has paused will have paused long enough to count as stopped, so that a check
// can be made then. It is zero if the group isn't in such a pause.
func (s Standing) findVerdictDue() time.Time {
	if !s.mayHaveStopped() || s.Sign.State != diagnose.HealthUnknown || s.Sign.Due.IsZero() {
		return time.Time{}
	}
	return s.Sign.Due.Add(time.Second)
}
