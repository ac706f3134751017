package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// applyDiagnosis applies a finished diagnosis: to the card, the other subjects, the done steps and the mentions. It then
// schedules the next one.
func (m *move) applyDiagnosis(e Examined) {
	if e.Seq <= m.s.SeenSeq || len(e.Diagnosis.Findings) == 0 && !m.s.Gathers() {
		return
	}
	m.endLook(e.Seq)
	m.reworded = m.s.Trouble != ""
	m.s.Trouble = ""
	if !m.s.Gathers() && !m.s.isAboutFormerLead(e.Diagnosis) {
		m.addBrokerOfInstance(e.Diagnosis.Target.Broker)
		m.judgeDiagnosis(m.s.putShownCauseFirst(e.Diagnosis), e.Traits)
	}
	m.keepOrSplitOthers(e.Others)
	if m.s.Hidden && !m.postIfConfirmed() {
		return
	}
	m.followHealth(e.Diagnosis)
	if m.s.Diagnosis != nil {
		m.splitFailedRestart(e.Diagnosis)
		m.adoptJoined()
		m.checkSteps(e.Diagnosis, e.Worked)
	}
	if e.Skipped != "" && !m.s.hasRecovered() && !m.s.Kept {
		m.reworded = true // the card has another next step
	}
	m.mentionIfDue()
	m.refreshCard()
	m.scheduleNextLook(e.Diagnosis.NextLookSeconds)
}

// isAboutFormerLead reports whether another group has become the lead while this diagnosis ran.
func (s State) isAboutFormerLead(d diagnose.Diagnosis) bool {
	return s.Diagnosis != nil && d.Target.Group != "" && s.Lead.Kind == SubjectGroup && d.Target.Group != s.Lead.Name
}

// figuresEvery is the least time between two edits that change only figures.
const figuresEvery = time.Minute

// refreshCard edits the card after a diagnosis: at once if words changed, and once a minute for figures alone.
func (m *move) refreshCard() {
	if !m.reworded && (m.s.isOver() || m.now.Sub(m.s.Edited) < figuresEvery) {
		return
	}
	if m.s.Diagnosis != nil {
		m.addEffect(ShowDetails{})
	}
	m.editCard()
}

// judgeDiagnosis decides what a diagnosis does to the card.
func (m *move) judgeDiagnosis(d diagnose.Diagnosis, t Traits) {
	m.adoptGroup(d.Primary())
	x, f := Assess(d, m.s.leadSubject(), t), d.Primary()
	if m.s.Diagnosis == nil {
		m.s.FirstAt = m.now
		m.recordStanding(x)
		m.countRestarts(t)
		m.showVerdict(d)
		m.addEffect(Say{Line: LineVerdict, Now: &d, Late: true})
		return
	}
	was, independent := m.s.Diagnosis.Primary(), m.s.isIndependent(f)
	causeNotFound := was.Class.Decides() && (independent || !f.Class.Decides() && x.State != diagnose.Unwell)
	if m.s.Lead.Kind != SubjectGroup && causeNotFound {
		x = m.s.clearCause(d, x)
	}
	late := m.s.hasOnlyLateAlerts(f)
	if independent && m.s.isNews(d, x, late) {
		m.splitAlerts(f)
	} else if m.s.Lead.Kind == SubjectGroup {
		independent = isOfGroup(f) && f.Subject != m.s.Lead.String()
	}
	switch {
	case independent && m.s.Lead.Kind == SubjectGroup:
		m.reworded, m.s.Waking = m.reworded || m.s.Waking && m.s.isAlerting(), false
	case m.s.hasRecovered():
		m.judgeAfterEnd(d, x, independent)
	default:
		m.recordStanding(x)
		m.countRestarts(t)
		if independent {
			m.s.Kept = m.s.Ailed()
		} else {
			m.judgeOpen(d, m.s.LeadStanding())
		}
	}
}

// isNews reports whether an independent finding deserves a message of its own: it is trouble
// that the incident doesn't know, or answers an alert that has just fired.
func (s State) isNews(d diagnose.Diagnosis, x Standing, late bool) bool {
	f := d.Primary()
	name, ofGroup := subjects.GroupName(f.Subject)
	switch {
	case ofGroup && name != s.Lead.Name:
		// A process that is gone sends no requests, so it moves no counter that an alert is on.
		other := Assess(d, Subject{SubjectGroup, name}, Traits{Streams: true})
		return other.showsTrouble(Standing{Evicted: later(s.Since, s.Gone)}) || s.Waking && !late
	case s.Lead.Kind == SubjectGroup:
		return x.showsTrouble(s.LeadStanding()) || s.Waking && !late
	}
	return !late
}

// adoptGroup makes the incident about the group that its verdict found, where the alert is
// about members or lag and names none.
func (m *move) adoptGroup(f diagnose.Finding) {
	name, ok := subjects.GroupName(f.Subject)
	open := m.s.Diagnosis == nil || !m.s.Diagnosis.Primary().Class.Decides() && !m.s.Ailed()
	lacksGroup := m.s.Lead.Kind != SubjectGroup && (m.s.Kind == KindMembership || m.s.Kind == KindLag)
	if !ok || !open || !lacksGroup || !f.Urgency.Exceeds(diagnose.UrgencyUnknown) {
		return
	}
	m.s.Lead, m.s.Standings = Subject{SubjectGroup, name}, nil
	if !m.s.About(m.s.Lead) {
		m.s.Subjects = append(m.s.Subjects, m.s.Lead)
	}
}

// catchUp is how long after a stop lag is still put down to that stop: rates are measured over this span.
const catchUp = 5 * time.Minute

// judgeOpen keeps the cause on the card through its phases, its recovery and gaps in the evidence.
func (m *move) judgeOpen(d diagnose.Diagnosis, x Standing) {
	was, f := m.s.Diagnosis.Primary(), d.Primary()
	sameGroup := isOfGroup(was) && was.Subject == f.Subject
	lostCause := was.Class.Decides() && !isSymptom(was.Class) && (f.Class == diagnose.Undecided || was.Class.Empties() && isSymptom(f.Class))
	// Once offsets move again, a crash loop's losses are all that is left of it, and look like evictions.
	lostCause = lostCause || was.Class == diagnose.CrashLoop && f.Family == diagnose.FamilyEvictionTrigger && f.Confidence != diagnose.Confirmed
	if x.isLooping() && x.Course.Urgent && sameGroup { // the next eviction would make it urgent again, with a reply each time
		d.Findings = slices.Clone(d.Findings)
		d.Findings[0].Urgency = diagnose.ActNow
	}
	catchingUp := x.Sign.Kind == diagnose.SignBehind && m.now.Sub(x.Course.LastStopped) < catchUp
	switch {
	case x.Course.Ailed && x.State != diagnose.Unwell:
		ownEviction := sameGroup && f.Family == diagnose.FamilyEvictionTrigger && (x.Course.Stopped.IsZero() || isSameEviction(was.Class, f.Class))
		if x.State == diagnose.Well && ownEviction {
			m.reviseVerdict(d) // it says that the member is back
			m.s.Kept = !x.Course.Stopped.IsZero()
		} else {
			m.s.Kept = true
		}
	case x.Course.Ailed && sameGroup && (lostCause || catchingUp):
		kept := *m.s.Diagnosis
		kept.Findings = slices.Clone(kept.Findings)
		kept.Findings[0].Urgency = f.Urgency
		m.reviseVerdict(kept)
		m.s.Kept = true
	case was.Class.Decides() && isNormal(f):
		m.s.Gone, m.reworded = m.now, true
	default:
		m.reviseVerdict(d)
	}
}

// outlives is how long an alert may fire on after its cause has gone: rules look back some
// minutes, and Alertmanager tells an end with its next group interval. Until then the cause
// stays on the card.
const outlives = 15 * time.Minute

// judgeAfterEnd tells a relapse from an alert that is late or outlives its cause.
func (m *move) judgeAfterEnd(d diagnose.Diagnosis, x Standing, independent bool) {
	was, f, waking := m.s.Diagnosis.Primary(), d.Primary(), m.s.Waking
	known := m.s.LeadStanding()
	if m.s.Ailed() { // a loss from before the recovery may only now be taken for an eviction
		known.Evicted = later(known.Evicted, m.s.Gone.Add(-time.Minute))
	}
	trouble, late := x.showsTrouble(known), m.s.hasOnlyLateAlerts(f)
	worseWithoutHealth := x.State == "" && m.s.isOver() && was.Subject == f.Subject && isMoreUrgent(was, f)
	trouble = trouble || worseWithoutHealth
	alertOutlivesCause := m.now.Sub(m.s.Gone) >= outlives && !m.s.hasOnlyOwnAlerts()
	m.s.Waking = false
	switch {
	case independent:
		m.recordStanding(x)
		m.s.Over = true
	case trouble && !m.s.Ailed() && !waking: // the alert ended before the trouble was measured
		m.resumeFiring()
		m.recordStanding(x)
		m.reviseVerdict(d)
	case trouble, waking && m.s.isAlerting() && !late:
		m.reopenWithVerdict(d, x)
	case !m.s.isOver() && (alertOutlivesCause || !m.s.Ailed() && !isNormal(f)):
		m.s.Gone, m.s.Standings, m.reworded = time.Time{}, m.s.forgetCourses(), true
		m.recordStanding(x)
		m.reviseVerdict(d)
	case was.Class == f.Class && !m.s.Ailed():
		m.recordStanding(x)
		m.reviseVerdict(d)
	default:
		m.recordStanding(x)
		m.s.Over = true
		m.reworded = m.reworded || waking && m.s.isAlerting()
	}
}

// hasOnlyLateAlerts reports whether the firing alerts only report the trouble that has just ended, or the restart that
// fixed it.
func (s State) hasOnlyLateAlerts(f diagnose.Finding) bool {
	was := s.Diagnosis.Primary()
	if (isOfCache(was.Class) || isRestart(was) && len(s.Restarted) > 0) && isRestart(f) {
		return !s.hasRecovered() || s.LastLook.Sub(s.Gone) < outlives
	}
	if s.Waking && s.hasOnlyOwnAlerts() && s.Lead.Kind == SubjectGroup {
		return true
	}
	justEnded := s.Waking && s.Ailed() && s.LastLook.Sub(s.Gone) < outlives
	otherTrouble := f.Class.Decides() && !isSameTrouble(was, f) && f.Urgency != diagnose.NothingToDo
	otherGroup := isOfGroup(f) && !s.About(Subject{SubjectGroup, subjects.Parse(f.Subject).Name})
	needsOwnAnswer := func(a Alert) bool { return a.Firing && !a.IsOwn() && (!canExplain(was, a) || a.Rank() == WorstRank) }
	return justEnded && !otherTrouble && !otherGroup && !slices.ContainsFunc(s.Alerts, needsOwnAnswer)
}

// isNormal says that a look found nothing wrong, whether or not an alert fires.
func isNormal(f diagnose.Finding) bool {
	return f.Class == diagnose.Quiet || f.Class == diagnose.UnexplainedAlert
}

// reviseVerdict puts a diagnosis on the card, and replies if its reader has to do something else.
func (m *move) reviseVerdict(d diagnose.Diagnosis) {
	before := m.s.Diagnosis
	was, f := before.Primary(), d.Primary()
	newCause := !m.s.hasShown(f.Class) && f.Class.Decides() && f.Urgency != diagnose.NothingToDo
	onlySymptom := isSymptom(f.Class) && isOfGroup(f) && !f.Urgency.Exceeds(was.Urgency)
	switch {
	case m.s.isOver(), isOfGroup(was) && isOfGroup(f) && was.Subject != f.Subject: // another group of the card leads
	case m.s.LeadStanding().isLooping() && was.Class == f.Class && !m.s.Called.IsZero(): // the loop has had its mention
	case isMoreUrgent(was, f) && !m.s.Flapping:
		m.addEffect(Say{Line: LineWorse, Was: before, Now: &d, Broadcast: true})
	case isRestart(was) && isRestart(f): // the next broker's turn
	case isOfGroup(f) && was.Class.Decides() && mayBe(was, f.Class): // the card had named it as an alternative
	case newCause && !onlySymptom:
		m.addEffect(Say{Line: LineChanged, Was: before, Now: &d})
	}
	if was.Class != f.Class {
		v := verdictOf(*before, m.s.LastLook)
		if m.s.Was = &v; !v.sharesSubject(verdictOf(d, m.now)) {
			m.s.Was = nil
		}
	}
	if was.Class != f.Class || was.Subject != f.Subject || was.Confidence != f.Confidence || was.Urgency != f.Urgency {
		m.showVerdict(d)
	}
	m.s.Diagnosis, m.s.Kept = &d, false
}

func (s State) hasShown(c diagnose.Class) bool {
	return slices.ContainsFunc(s.History, func(v Verdict) bool { return v.Class == c && !v.At.Before(s.Since) })
}

// showVerdict puts a diagnosis on the card and into the history, which always keeps the first verdict.
func (m *move) showVerdict(d diagnose.Diagnosis) {
	m.s.Diagnosis, m.s.Kept, m.reworded = &d, false, true
	m.s.History = append(m.s.History, verdictOf(d, m.now))
	if len(m.s.History) > maxHistory {
		m.s.History = slices.Delete(m.s.History, 1, 2)
	}
}

// isMoreUrgent reports whether a verdict is more urgent than the one before. After an unknown urgency only Act now is; a
// broker's restart never is.
func isMoreUrgent(was, now diagnose.Finding) bool {
	switch {
	case was.Urgency == "" || now.Urgency == "": // stored without one
		a, _ := diagnose.Lookup(was.Class)
		b, _ := diagnose.Lookup(now.Class)
		return (was.Class.Decides() || was.Class == diagnose.Quiet) && now.Class.Decides() && b.Severity > a.Severity
	case isRestart(now):
		return false
	}
	bothKnown := was.Urgency != diagnose.UrgencyUnknown && now.Urgency != diagnose.UrgencyUnknown
	return now.Urgency.Exceeds(was.Urgency) && (bothKnown || now.Urgency == diagnose.ActNow)
}
