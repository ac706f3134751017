package bot

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/givenlog"
	"github.com/kafka-oncall/kafka-oncall/internal/intent"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// A log that reaches the bot in an incident's thread is weighed in a diagnosis of its own, and then joins each check.

const (
	fieldLog = "log"
	// maxPasted is what a form's field takes.
	maxPasted = 3000
	// That diagnosis looks back to lossMargin before the loss that the card is about, and logReach at most.
	lossMargin, logReach = 5 * time.Minute, time.Hour
)

// offeredLog is a log on its way into an incident.
type offeredLog struct {
	incident.GivenLog
	// Alone is the verdict on its lines alone.
	Alone diagnose.Finding `json:"alone"`
	// Reply is where the answer goes, by the id of what brought the log.
	ReplyID string   `json:"reply_id"`
	Reply   outgoing `json:"reply"`
}

func (s *Server) layLogForm(_ context.Context, st incident.State, _ string, _ *formState) (slack.Form, string) {
	target, _ := st.Target()
	f := slack.Form{Title: "Paste log", Submit: "Send", Fields: []slack.Field{{
		Name: fieldLog, Label: "Log lines of group " + playbooks.Clean(target.Group, nameShown), Most: maxPasted,
		Hint: "I keep the lines that I know, without secrets. For more, post a file in the thread and choose Diagnose these logs in its menu.",
	}}}
	if st.Diagnosis != nil && st.Diagnosis.Primary().Decides != "" {
		f.Text = []playbooks.Rich{playbooks.Parted("What would decide: " + say.Sentence(say.Lower(playbooks.Clean(st.Diagnosis.Primary().Decides, lineShown))))}
	}
	return f, ""
}

func (b *batch) takeLogForm(st incident.State, f slack.Submission, state formState) {
	text := intent.ReadLog(f.Values[fieldLog], logs.Options{Now: b.now})
	b.takeLog(st, text, person{f.UserName, f.UserID}, privately(f.ID, state.URL))
}

// takesLogs reports whether lines in an incident's thread are taken to be about it. Others get a diagnosis of their own.
func takesLogs(st incident.State, text diagnose.LogText) bool {
	target, _ := st.Target()
	_, fit := givenlog.Select(text, target.Group, time.Time{}, text.To)
	return target.Group != "" && st.Phase != incident.Closed && fit != givenlog.OtherGroup
}

// takeLog has a log weighed, or answers why it can't be about the incident. It returns the result for the metric.
func (b *batch) takeLog(st incident.State, text diagnose.LogText, by person, to addressee) string {
	target, scan := st.Target()
	began, _ := st.Span()
	lines, fit := givenlog.Select(text, target.Group, began, b.now)
	alone := b.s.deps.Classify(logs.Evidence(text, b.now), b.s.deps.Limits).Primary()
	if fit != givenlog.Fits || st.Phase == incident.Closed {
		b.send(to, answerUnusedLog(explainMisfit(fit, text, target), alone))
		return "logs"
	}
	log := offeredLog{incident.GivenLog{By: by.String(), ByID: by.id, At: b.now, Lines: lines}, alone, to.id, to.envelope}
	request := diagnose.Request{Target: target, Scan: scan}
	if lost := st.LeadStanding().Evicted; !lost.IsZero() && b.now.Sub(lost) > lossMargin {
		request.Window = min(b.now.Sub(lost)+lossMargin, logReach)
	}
	b.addLook(lookJob{ID: st.ID + "/log/" + digest(to.id), Purpose: purposeLog, Incident: st.ID, Request: request, Lines: st.ListGivenLines(), Log: &log})
	return "joined_incident"
}

func explainMisfit(fit givenlog.Fit, text diagnose.LogText, target diagnose.Target) string {
	switch fit {
	case givenlog.Unrecognised:
		return "I know none of these lines."
	case givenlog.OtherGroup:
		i := slices.IndexFunc(text.Findings, func(f diagnose.LogFinding) bool { return f.Group != "" })
		return "These lines are about group " + playbooks.Clean(text.Findings[i].Group, nameShown) + ", not " + playbooks.Clean(target.Group, nameShown) + "."
	case givenlog.OtherTime:
		return "These lines end at " + text.To.UTC().Format("2006-01-02 15:04") + ", which isn't the time of this trouble."
	case givenlog.Fits:
	}
	return "This incident is closed."
}

// weighLog classifies evidence with an offered log, and says what that does to the diagnosis without it.
func (s *Server) weighLog(e diagnose.Evidence, without diagnose.Diagnosis, log offeredLog) (diagnose.Evidence, diagnose.Diagnosis, givenlog.Effect) {
	if s.deps.Diagnoser != nil {
		return e, without, givenlog.None
	}
	with := givenlog.Attach(e, log.Lines)
	d := s.deps.Classify(with, s.deps.Limits)
	effect := givenlog.Compare(without.Primary(), d.Primary())
	if effect == givenlog.Calms {
		return e, without, effect
	}
	d.Chart = without.Chart
	return with, d, effect
}

// takeWeighedLog gives the incident a log. One that decides gets the incident's own reply.
func (b *batch) takeWeighedLog(v verdictEvent) {
	log := v.Job.Log
	to := addressee{log.ReplyID, log.Reply}
	st, ok := b.incident(v.Job.Incident)
	switch {
	case !ok || st.Phase == incident.Closed:
		b.send(to, answerUnusedLog("This incident is closed.", log.Alone))
		return
	case v.LogEffect == givenlog.Calms:
		b.send(to, answerUnusedLog("These lines suggest less trouble than I measure.", log.Alone))
		return
	}
	e, was := incident.LogGiven{Log: log.GivenLog}, cmp.Or(st.Diagnosis, &diagnose.Diagnosis{}).Primary()
	if v.LogEffect == givenlog.Decides {
		e.Diagnosis = new(backdateOnset(st, *v.Diagnosis))
	}
	switch now := b.step(st, e); {
	case now.Logs[len(now.Logs)-1].Decided != "":
	case v.Diagnosis == nil:
		b.send(to, sentence("I keep these lines, and weigh them at the next check. "+v.Trouble))
	case log.Alone.Class == was.Class && was.Class.Decides():
		b.send(to, sentence("These lines agree with the card. I keep them with the incident."))
	case log.Alone.Class.Is(diagnose.TellsLosses) && was.Class.Is(diagnose.TellsLosses):
		b.send(to, answerUnusedLog("These lines don't fit the loss that Kafka shows: they may be another consumer's, or from another time.", log.Alone))
	default:
		b.send(to, answerUnusedLog("I keep these lines with the incident, but they don't decide its cause.", log.Alone))
	}
}

// answerUnusedLog gives no step: the card's stands.
func answerUnusedLog(why string, alone diagnose.Finding) playbooks.Message {
	m := sentence(why + " The card stays as it is.")
	if alone.Class.Decides() || alone.Urgency.Exceeds(diagnose.UrgencyUnknown) {
		m.Details = []playbooks.Detail{{Title: "The lines alone:", Text: playbooks.Parted(playbooks.Clean(say.Sentence(alone.Headline)+" "+alone.Summary, textShown))}}
	}
	return m
}
