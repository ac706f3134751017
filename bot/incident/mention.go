package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// MentionReason is why people are mentioned, or aren't. The set is closed.
type MentionReason string

// The reasons to mention people.
const (
	// MentionNew: nobody knows of this outage.
	MentionNew MentionReason = "new_outage"
	// MentionRepeat: nobody has acknowledged it.
	MentionRepeat MentionReason = "not_acknowledged"
)

// The reasons not to.
const (
	QuietNotUrgent    MentionReason = "not_urgent"
	QuietNobody       MentionReason = "nobody_configured"
	QuietDismissed    MentionReason = "closed_by_order"
	QuietMayBeJob     MentionReason = "may_be_a_job"
	QuietInhibited    MentionReason = "inhibited"
	QuietSilenced     MentionReason = "silenced"
	QuietAcknowledged MentionReason = "acknowledged"
	QuietUsedUp       MentionReason = "no_more_repeats"
	QuietPlanned      MentionReason = "planned_work"
)

// Mention is the decision on an incident's next mention.
type Mention struct {
	Reason MentionReason `json:"reason,omitempty"`
	// At is when the mention is due, or when the silence or plan that mutes it ends. It is zero if waiting changes
	// nothing.
	At time.Time `json:"at,omitzero"`
}

// Call records a reply that mentioned the people on call. Outages names the subjects that were Act now at that time,
// and Lead is the group whose diagnosis the card showed.
type Call struct {
	At      time.Time `json:"at,omitzero"`
	Outages []string  `json:"outages,omitempty"`
	Lead    Subject   `json:"lead,omitzero"`
	// IsReminder says that it only repeated an earlier mention.
	IsReminder bool `json:"is_reminder,omitempty"`
}

// Known is the trouble that people know of, because they were mentioned for it, or have acknowledged, silenced or
// closed the card. Those actions hold only for this trouble. If another group stops, for example, people are mentioned
// again.
type Known struct {
	Occurrence int              `json:"occurrence,omitempty"`
	Class      diagnose.Class   `json:"class,omitempty"`
	Urgency    diagnose.Urgency `json:"urgency,omitempty"`
	// Outages are the subjects that were Act now.
	Outages []string `json:"outages,omitempty"`
	// Extents says, for each name as in Outages, how much of that group has stood still at worst since At. The values
	// are kept through a relapse, so that only a larger stop counts as news.
	Extents map[string]Extent `json:"extents,omitempty"`
	// At is when people last learnt of the trouble.
	At time.Time `json:"at,omitzero"`
}

// forget takes the group or broker of the measurement x off the list of outages that the people on call already know
// of. If that group or broker has another outage, they are then @-mentioned in Slack again.
func (k *Known) forget(x Standing) {
	k.Outages = slices.DeleteFunc(k.Outages, func(name string) bool { return name == x.outageName() })
}

// mentionReadWithin is how long people take to open the card after a mention. A group that joins the card within this
// time needs no mention of its own, because they will see it.
const mentionReadWithin = 8 * time.Second

// maxCalls is how often people are mentioned for one outage at most, reminders included, if no alert fires for it and
// only the bot's checks see it.
const maxCalls = 3

// decideMention decides whether and when the bot @-mentions the people on call in the card's Slack thread, or else why
// it stays quiet. They are mentioned for a new outage, and reminded at intervals until somebody acknowledges it. An
// outage that is muted, such as by a silence or by announced maintenance, causes no mention.
func (m *move) decideMention() Mention {
	state := &m.state

	outages := m.listMentionable()
	if len(outages) == 0 {
		return Mention{Reason: QuietNotUrgent}
	}

	isUnmuted := func(a ailing) bool { return !m.findHold(a).mutesMentions() }
	if !slices.ContainsFunc(outages, isUnmuted) {
		hold := m.findHold(outages[0])
		return Mention{Reason: quietReasons[hold.Reason], At: hold.Until}
	}

	switch {
	case !m.policy.Call:
		return Mention{Reason: QuietNobody}
	case m.findUnmutedNews() != "":
		return Mention{Reason: MentionNew, At: m.now}
	case state.AckedBy != "":
		return Mention{Reason: QuietAcknowledged}
	case state.RetiredBy != "": // silenced until the group has members again
		return Mention{Reason: QuietSilenced}
	case state.Called.IsZero():
		return Mention{Reason: MentionNew, At: m.now}
	case m.policy.CallAgain == 0, state.Calls >= maxCalls && !state.isAlerting():
		return Mention{Reason: QuietUsedUp}
	}

	due := state.Called.Add(m.policy.CallAgain)

	// A reminder is put off while the group keeps up between two evictions, or has just begun to commit again. Nobody
	// should be woken for an outage that does no harm at the moment, or is about to end.
	if state.readsBetweenEvictions() || state.hasJustResumed() {
		due = timeline.Later(m.now.Add(time.Minute), due)
	}

	return Mention{Reason: MentionRepeat, At: due}
}

// listMentionable returns the subjects for which the people on call may be mentioned. Normally those are only the
// subjects that are Act now. But when announced maintenance has ended and the card still has trouble, less urgent
// subjects count too.
func (m *move) listMentionable() []ailing {
	state := &m.state

	var outages, others []ailing
	for _, troubled := range state.listAiling() {
		if troubled.isOutage {
			outages = append(outages, troubled)
		} else if !troubled.standing.ByBroker {
			others = append(others, troubled)
		}
	}

	switch {
	case len(outages) > 0, state.Overrun == nil:
		return outages
	case len(others) > 0:
		return others
	}

	return []ailing{{subject: state.leadSubject()}}
}

// findUnmutedNews returns the name of a group, broker or other subject whose outage calls for a new @-mention in Slack.
// Its urgency is Act now, people don't know of the outage yet, and no silence, announced maintenance or other mute
// covers it. The result is "" if there is none.
func (m *move) findUnmutedNews() string {
	for _, a := range m.state.listAiling() {
		if a.isNews(m.state.Known) && !m.findHold(a).mutesMentions() {
			return a.name
		}
	}
	return ""
}

// readsBetweenEvictions reports whether nothing on the card does harm at the moment, so that a reminder to the people
// on call can wait. Everything that has the highest urgency, "Act now", must be a group whose consumers are evicted
// again and again, but which was keeping up with its records at the last check.
func (s *State) readsBetweenEvictions() bool {
	isHarmedNow := func(x Standing) bool { return x.IsUrgent() && (!x.isLooping() || !x.keepsUp()) }
	return s.Ailed() && !slices.ContainsFunc(s.listAiled(), isHarmedNow)
}

// mentionIfDue decides whether the people on call are to be mentioned in the thread, and posts that reply if it is due.
// The reply waits while a check is running, because the check may find that the trouble is over.
func (m *move) mentionIfDue() {
	state := &m.state
	m.extendLastMention()
	state.Mention = m.decideMention()

	switch state.Mention.Reason {
	case MentionNew, MentionRepeat:
		if !state.Looking && !state.Mention.At.After(m.now) {
			m.mentionPeople()
		}
	case QuietInhibited:
		if state.hasNewOutage() {
			m.resetMentions()
		}
		state.Known.Outages = state.listOutages() // so that only a further outage is new
	case QuietUsedUp:
	default: // when mentions resume, their count starts again
		if !state.Flapping {
			state.Calls = 0
		}
	}
}

// mentionCovers is how long after a mention people are assumed to be still on their way to the card, so that a second
// mention for the same subjects would tell them nothing.
const mentionCovers = time.Minute

// extendLastMention avoids a second mention within a minute of one that nobody has reacted to yet. For example, people
// were mentioned for a stalled group, and seconds later that group is empty. If no further subject is affected, the new
// state is marked as covered by the first mention.
func (m *move) extendLastMention() {
	state := &m.state
	last := state.Unanswered
	if m.now.Sub(last.At) >= mentionCovers || m.decideMention().Reason != MentionNew {
		return
	}

	outages := state.listOutages()
	isOther := func(name string) bool { return !slices.Contains(last.Outages, name) && name != last.Lead.String() }
	if len(outages) == 0 || slices.ContainsFunc(outages, isOther) {
		return
	}

	state.markTroubleKnown(last.At)
	state.Called = last.At
	state.Unanswered = last
}

// mentionPeople posts a reply in the card's Slack thread that @-mentions the people on call. If the bot was about to
// reply that the trouble is worse, has changed or is back, the mention replaces that reply. An earlier acknowledgement
// of the card ends, because it was for lesser trouble.
func (m *move) mentionPeople() {
	state := &m.state
	mention := Say{
		Line:   LineCall,
		Now:    state.Diagnosis,
		Reason: state.Mention.Reason,
		By:     state.AckedBy,
		Outage: m.findUnmutedNews(),
		Plan:   state.Overrun,
	}

	replaced := m.takeReplies(LineWorse, LineChanged, LineRefired)
	mention.Broadcast = slices.ContainsFunc(replaced, func(reply Say) bool { return reply.Broadcast })
	m.reply(mention)

	state.markTroubleKnown(m.now)
	state.Called = m.now
	state.Unanswered = Call{At: m.now, Outages: state.listOutages(), Lead: state.Lead, IsReminder: mention.Reason == MentionRepeat}
	if !state.isAlerting() {
		state.Calls++
	}

	state.AckedBy = ""
	state.AckedID = ""
	state.Overrun = nil
	state.Mention = m.decideMention()
}

// listOutages returns the names, such as "group orders" or "broker 3", of everything on the card that had the highest
// urgency, "Act now", at its last check. The bot stores these names when it @-mentions people, so that it can tell a
// further outage from one that they already know of.
func (s *State) listOutages() (names []string) {
	for _, a := range s.listAiling() {
		if a.isOutage {
			names = appendNew(names, a.name)
		}
	}
	return names
}

// outageName returns the name under which [Known] remembers that people were told of this subject's outage. For a
// group, that is "group orders". All brokers share one measurement of the cluster, so the name is then taken from its
// finding, as in "broker 3". If that finding is about a group, the name is "cluster", so that it can't be confused with
// the group's own outage.
func (s Standing) outageName() string {
	if s.Subject.Kind == SubjectCluster && !isGroup(s.Cause) {
		return s.Cluster + s.Cause
	}
	return s.Cluster + s.Subject.String()
}

func (s *State) hasNewOutage() bool {
	return slices.ContainsFunc(s.listAiling(), func(a ailing) bool { return a.isNews(s.Known) })
}

// urgency returns how soon people have to act on the card, such as Act now. That is the highest urgency among the
// groups and other subjects that checks have found unwell, or the urgency of the card's cause if there are none.
func (s *State) urgency() diagnose.Urgency {
	all := []diagnose.Urgency{}
	for _, x := range s.listAiled() {
		all = append(all, x.Urgency)
	}

	if len(all) == 0 {
		return s.cause().Urgency
	}

	return slices.MinFunc(all, diagnose.ByUrgency)
}

// markTroubleKnown records that people have seen the card's present cause, urgency and outages, because they were
// mentioned or have reacted to the card. Only further or worse trouble then counts as new.
func (s *State) markTroubleKnown(now time.Time) {
	s.Unanswered = Call{}
	s.Known = Known{
		At:         now,
		Occurrence: s.Occurrence,
		Class:      s.cause().Class,
		Urgency:    s.urgency(),
		Outages:    s.listOutages(),
	}
}

// isTakenOn reports whether somebody has acknowledged or silenced the card.
func (s *State) isTakenOn() bool { return s.AckedBy != "" || s.Silence != nil }

// AckedUntil returns until when trouble may return without people being mentioned in Slack again, because somebody had
// acknowledged the card before it recovered. That is 10 minutes (ackHoldsFor) after the recovery. It is zero if nobody
// has acknowledged the card.
func (s State) AckedUntil() time.Time {
	if s.AckedBy == "" {
		return time.Time{}
	}
	return s.Gone.Add(ackHoldsFor)
}

// isInvolved reports whether people have had to do with the present trouble: they were mentioned for it, have
// acknowledged, silenced or closed the card, or have done a playbook step.
func (s *State) isInvolved() bool {
	return s.Known.Occurrence == s.Occurrence || slices.ContainsFunc(s.Done, s.isOfOccurrence)
}

// reviewKnown updates the record of which trouble people already know of ([State.Known]). An outage that isn't in that
// record gets them an @-mention in Slack.
//
// When trouble comes back after a recovery, people still count as told only if the cause is the same and no more
// urgent. A group or broker that has recovered is removed from the record, so that its next outage mentions them again.
// A group that had already stopped when they were last mentioned is added, so that it gets no mention of its own.
func (m *move) reviewKnown() {
	state := &m.state
	known := &state.Known
	cause := state.cause()

	isUndecidedRelapse := known.Occurrence < state.Occurrence &&
		!cause.Class.Decides() &&
		cause.Urgency != diagnose.ActNow

	switch {
	case known.Occurrence == 0, isUndecidedRelapse: // there is nothing to compare yet
	case known.Occurrence == state.Occurrence && state.IsBetweenFlaps(): // the next flap is compared with the last
	case known.Occurrence == state.Occurrence,
		known.Class.IsSameCause(cause.Class) && !cause.Urgency.Exceeds(known.Urgency):
		known.Occurrence = state.Occurrence
		known.Class = cause.Class
	default:
		m.forgetKnown()
	}

	state.renameKnownOutage()

	for _, standing := range state.Standings {
		switch {
		case m.wouldBeNewOutage(standing):
			known.forget(standing)
		case m.isCoveredByLastMention(standing):
			known.Outages = appendNew(known.Outages, standing.outageName())
		}
	}
}

// renameKnownOutage avoids a second @-mention in Slack for one outage of brokers. The bot remembers by name which
// outages people were mentioned for, such as "broker 3". If a later check finds that this broker has stopped the card's
// group, the outage is named "group orders" and would look new. So the remembered name is changed too.
func (s *State) renameKnownOutage() {
	lead := s.LeadStanding()
	isStoppedByBrokers := lead.Course.Ailed && lead.IsUrgent() && lead.Class.Is(diagnose.CutsOffClients)

	if i := slices.Index(s.Known.Outages, lead.Cause); i >= 0 && isStoppedByBrokers {
		s.Known.Outages[i] = lead.outageName()
	}
}

// wouldBeNewOutage reports whether a group or cluster has been healthy for so long that, if it failed again, the people
// on call should get a new Slack mention. That takes longer if the card is acknowledged or silenced, or if the trouble
// keeps coming and going.
func (m *move) wouldBeNewOutage(standing Standing) bool {
	state := &m.state

	switch {
	case standing.hasLongRecovered(m.now):
		return true
	case state.Flapping:
		return false
	case standing.HasRecovered() && !state.isTakenOn():
		return true
	}

	return standing.hasBeenWellFor(ackHoldsFor, m.now) && state.Silence == nil
}

// isCoveredByLastMention reports whether a stopped group needs no mention of its own, because the people who were just
// mentioned will see it on the card. The group must have stopped before that mention, and nobody must have reacted to
// the mention yet. After the first seconds, the group must also be clearly part of the same outage.
func (m *move) isCoveredByLastMention(standing Standing) bool {
	state := &m.state
	sinceMention := m.now.Sub(state.Called)
	wasAnswered := state.isTakenOn() || state.Known.At.After(state.Called) // a silence may have ended since

	switch {
	case !standing.HasStopped(), !standing.Sign.Since.Before(state.Called):
		return false
	case sinceMention > 2*togetherWithin, wasAnswered, state.Gathers():
		return false
	}

	return sinceMention <= mentionReadWithin || state.isCommonOutage(standing)
}

// forgetKnown ends the card's acknowledgement, and forgets which trouble the people on call were already told of, so
// that they get a new Slack mention at the next outage. While the card is silenced, the outages that they know of are
// kept, because the silence holds for those until it ends.
func (m *move) forgetKnown() {
	m.resetMentions()

	m.state.Known.Occurrence = m.state.Occurrence
	if m.state.Silence == nil {
		m.state.Known = Known{}
	}
}

// resetMentions makes the bot forget that it has mentioned the people on call in the thread, and that one of them has
// acknowledged the card. They are then mentioned afresh as soon as an outage isn't muted. This is needed when a new
// outage begins, for example.
func (m *move) resetMentions() {
	m.state.AckedBy = ""
	m.state.AckedID = ""
	m.state.Called = time.Time{}
	m.state.Calls = 0
	m.requestEdit()
}

func (e Acknowledged) apply(m *move) {
	state := &m.state
	if state.AckedBy != "" {
		return
	}

	state.AckedBy = e.By
	state.AckedID = e.ByID
	m.requestEdit()

	mentioned := state.Known
	state.markTroubleKnown(m.now)

	// Somebody may acknowledge just after the outage has passed, when the card is already calmer. They are answering
	// the mention, so the acknowledgement holds for the outage that they were mentioned for.
	hasJustPassed := state.LeadStanding().State == diagnose.Healthy && len(state.Known.Outages) == 0
	if hasJustPassed && mentioned.Occurrence == state.Occurrence {
		state.Known.Urgency = mentioned.Urgency
		state.Known.Outages = mentioned.Outages
	}
}

func (Released) apply(m *move) {
	m.needsEdit = m.state.AckedBy != ""
	m.state.AckedBy = ""
	m.state.AckedID = ""
}

// hasJustResumed reports whether all subjects that are still Act now are groups that have begun to commit offsets
// again. The next checks may then end the outage, so a reminder can wait.
func (s *State) hasJustResumed() bool {
	isStillStopped := func(x Standing) bool { return x.IsUrgent() && !x.commitsAgain() }
	return s.Ailed() && !slices.ContainsFunc(s.listAiled(), isStillStopped)
}

// commitsAgain reports whether a group that was found stopped within the last 5 minutes (catchUpWindow) has moved its
// committed offsets since the stop. Such a group has resumed, even if the diagnosis still calls its trouble urgent.
func (s Standing) commitsAgain() bool {
	return s.Course.Halt.Moves > 0 && s.At.Sub(s.Course.LastStopped) < catchUpWindow
}
