package wording

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Phase is where an incident stands, as a card shows it.
type Phase string

// The phases.
const (
	PhaseLooking  Phase = "looking"
	PhaseFiring   Phase = "firing"
	PhasePartly   Phase = "partly resolved"
	PhaseResolved Phase = "resolved"
	PhaseUnknown  Phase = "unknown"
)

// AlertLine is one alert of an incident, as it came (bounded by the receiver).
type AlertLine struct {
	Name   string `json:"name"`
	Firing bool   `json:"firing"`
	// Quiet says that its sender tells nobody about it: silenced or inhibited.
	Quiet string `json:"quiet,omitempty"`
	// Severity is the alert's own.
	Severity string `json:"severity,omitempty"`
	Summary  string `json:"summary,omitempty"`
	// Labels as sorted k=v text, without those the card shows anyway.
	Labels string `json:"labels,omitempty"`
	// RunbookURL and SourceURL come from the alert; a renderer drops invalid ones.
	RunbookURL string `json:"runbook_url,omitempty"`
	SourceURL  string `json:"source_url,omitempty"`
}

// View is everything a card shows about one incident or one question.
type View struct {
	// IncidentID is empty for a private answer.
	IncidentID string
	Target     diagnose.Target
	Phase      Phase
	// History is what an incident has been through; zero for an answer.
	History History
	// Situation is what playbooks.Set.Fill goes by besides the diagnosis.
	Situation Situation

	// Diagnosis is nil while looking, or when looking failed (see Trouble).
	Diagnosis *diagnose.Diagnosis
	// Latest is the last check that measured something, where that is later than Diagnosis. All that a card says in
	// the present tense comes from it, and from History.
	Latest *diagnose.Diagnosis
	// Urgency is the incident's own. Where it is empty, that of Diagnosis holds.
	Urgency diagnose.Urgency
	// Trouble is a safe sentence on why there is no diagnosis.
	Trouble string
	Step    *richtext.Step

	// OpenIncidents are those on an answer's target, worst first.
	OpenIncidents []OpenIncident
	// EndedIncidents are those whose green cards stand for what a survey found in their groups.
	EndedIncidents []OpenIncident

	// Steps are all steps that apply, for the thread; playbooks.Set.Fill sets Step,
	// Steps and Impact.
	Steps []richtext.Step
	// Impact is the playbook's sentence on what the class costs.
	Impact    string
	Since     time.Time
	LastCheck time.Time
	// Watched says that the bot will check the incident again.
	Watched bool
	EndedAt time.Time

	// Occurrence is 1, 2, 3 … for a re-fired incident.
	Occurrence int
	// Firing and Resolved count alerts; Truncated counts those the sender cut.
	Firing, Resolved, Truncated int
	Alerts                      []AlertLine
	// FirstAlert names the alert that this occurrence began with.
	FirstAlert string

	// AckedBy is who is on it, and AckedID their id in Slack.
	AckedBy, AckedID string
	// SilencedUntil is when the alerts' silence ends, zero without one.
	SilencedUntil time.Time
	// PlannedUntil is the end of the planned work that covers the incident, zero without any.
	PlannedUntil time.Time
	// Inhibited says that the alerts' sender keeps quiet because of another alert.
	Inhibited bool
	// MuteInterval names the sender's time interval, where that is the reason instead.
	MuteInterval string
	// NextMention says when people are mentioned next, or why they aren't.
	NextMention string

	// Checking says that it isn't known yet whether a done step has worked. CheckBy is when it will be.
	Checking bool
	CheckBy  time.Time
	// AwaitedStep is the id of the last such step.
	AwaitedStep string
	// FailedFixes counts the changes that were made, and were judged not to have ended the trouble.
	FailedFixes int
	// StepsDone names who did which step, oldest first, and then who skipped which, in words.
	StepsDone []richtext.Rich
	// LastAnswer is what somebody found in the last check that asked, in words. It has picked the step.
	LastAnswer richtext.Rich
	// AnswerID is the value of the buttons of a private answer; without it they are
	// left out.
	AnswerID string

	// prevent is how the playbook says to keep the trouble away. spring is what it says of Spring Boot, for a client
	// that is known to be Spring.
	prevent, spring []richtext.Rich
	// candidates have the sign and the fix of each likely cause of an undecided finding.
	candidates richtext.Detail
	// isAskedForStep says that somebody wants to know the next step, even while the last one is being checked.
	isAskedForStep bool
	// isMention says that the message calls for somebody, so it says "Act now" even while the card waits for a change.
	isMention bool
	// lacksButtons says that an incident's step is shown elsewhere than on its card.
	lacksButtons bool
}

// SetPrevention gives a view its playbook's paragraphs on how to keep the trouble away.
func SetPrevention(view *View, paragraphs []richtext.Rich) { view.prevent = paragraphs }

// SetSpringAdvice gives a view its playbook's paragraphs on Spring Boot.
func SetSpringAdvice(view *View, paragraphs []richtext.Rich) { view.spring = paragraphs }

// SetCandidates gives a view the sign and the fix of each likely cause, where none is decided.
func SetCandidates(view *View, candidates richtext.Detail) { view.candidates = candidates }

// primary returns the finding that names the cause, at the incident's urgency. It is zero without a diagnosis.
func primary(view View) diagnose.Finding {
	if view.Diagnosis == nil {
		return diagnose.Finding{}
	}

	finding := view.Diagnosis.Primary()
	finding.Urgency = cmp.Or(view.Urgency, finding.Urgency)

	return followLateAnswer(finding, view.History.Losses.Evictions)
}

// findSubject returns what a card is about, such as "group orders": the finding's subject, or else the view's target.
// It is empty where there is neither.
func findSubject(view View, finding diagnose.Finding) string {
	if finding.Subject != "" {
		return finding.Subject
	}
	return nameTarget(view.Target)
}

// nameTarget writes a target as a subject, such as "broker 3". It is empty for a whole cluster.
func nameTarget(target diagnose.Target) string {
	switch {
	case target.Group != "":
		return "group " + target.Group
	case target.Broker != nil:
		return fmt.Sprintf("broker %d", *target.Broker)
	case target.Topic != "":
		return "topic " + target.Topic
	}

	return ""
}

// nameWho returns what a card is about, to begin a sentence with.
func nameWho(view View, finding diagnose.Finding) string {
	subject := cmp.Or(findSubject(view, finding), "it")
	return say.Upper(richtext.Clean(subject, richtext.MaxLine))
}

// findSeverity returns the severity of the alert that the card names, or of the one that somebody asked about.
func findSeverity(view View) string {
	if len(view.Alerts) > 0 {
		return richtext.Clean(view.Alerts[0].Severity, maxLabel)
	}

	severity, _ := primary(view).Fact("severity")
	return richtext.Clean(severity.Text, maxLabel)
}

// hasFindings reports whether there is a diagnosis with a finding to show.
func (v View) hasFindings() bool { return v.Diagnosis != nil && len(v.Diagnosis.Findings) > 0 }

// latest returns the diagnosis that describes the present.
func (v View) latest() *diagnose.Diagnosis { return cmp.Or(v.Latest, v.Diagnosis) }

// isCauseEarlier reports whether the evidence for the cause describes an earlier time than the present.
func (v View) isCauseEarlier() bool {
	return v.Latest != nil || v.History.Past.Kept || v.History.Stage.hasRecovered()
}

// now returns when the view was made, as far as its fields tell. The package reads no clock.
func (v View) now() time.Time {
	switch {
	case !v.LastCheck.IsZero():
		return v.LastCheck
	case v.Diagnosis != nil && !v.Diagnosis.At.IsZero():
		return v.Diagnosis.At
	}

	return v.Since
}

// findEnd returns when the incident was over, zero while it isn't. Its alert may fire for longer.
func (v View) findEnd() time.Time {
	if v.Phase == PhaseResolved {
		return cmp.Or(v.EndedAt, v.History.Past.Recovered)
	}
	return v.History.Past.Recovered
}

// isPlanned reports whether planned work covers trouble that goes on.
func (v View) isPlanned() bool {
	return !v.PlannedUntil.IsZero() && !v.isGone()
}

// awaitsLastStep reports whether the trouble goes on, and the step that was done last still has time to work.
func (v View) awaitsLastStep() bool {
	return v.Checking && !v.History.Stage.hasRecovered() && v.CheckBy.After(v.now())
}

// hasEnded reports whether the incident is resolved, or its trouble was measured to be over. The card looks the same
// in both cases, so that the end of a late alert doesn't edit it.
func (v View) hasEnded() bool { return v.Phase == PhaseResolved || v.History.Stage.hasRecovered() }

// isGone reports whether the incident is resolved, or its checks no longer see its problem.
func (v View) isGone() bool {
	return v.Phase == PhaseResolved || v.History.Stage == StageOver || v.History.Stage == StageCleared
}

// seemsOver reports whether an alert still fires for a problem that the bot no longer sees.
func (v View) seemsOver() bool { return v.History.Stage == StageCleared && v.Phase != PhaseResolved }

// findNamedAlert returns the alert that a card names, of at least one. That stays the first while others come and go,
// unless the card has measured no trouble, and another alert is worse or outlasts it.
func (v View) findNamedAlert() AlertLine {
	worst := v.Alerts[0]

	for _, alert := range v.Alerts {
		isAsBad := alert.Severity == worst.Severity && alert.Firing == worst.Firing
		if alert.Name == v.FirstAlert && (v.History.Stage.isMeasured() || isAsBad) {
			return alert
		}
	}

	return worst
}

// isOwnSubject reports whether a finding is about the subject of the card's cause.
func (v View) isOwnSubject(finding diagnose.Finding) bool {
	return finding.Subject == primary(v).Subject
}
