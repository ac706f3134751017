package card

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// Reply words what an incident says in its thread. It has no text where the card says enough.
func (w *Writer) Reply(state incident.State, reply incident.Say) richtext.Message {
	if state.IsList() && !slices.Contains(mutingLines, reply.Line) {
		return w.renderGatheringReply(state, reply)
	}

	remark := func(text string) richtext.Message { return wording.Remark(w.View(state), text) }
	note := func(title, text string) richtext.Message { return wording.Note(w.View(state), title, text) }

	switch reply.Line {
	case incident.LineVerdict:
		return dropEvidenceAndButtons(wording.Card(w.View(state)))
	case incident.LineChanged, incident.LineWorse:
		state = state.Narrow(reply.Case)
		return wording.ChangeReply(w.View(state), *reply.Was, *state.Diagnosis())
	case incident.LineResolved:
		return askAboutWait(wording.EndReply(w.View(state)), state)
	case incident.LineUnknown:
		return wording.EndReply(w.View(state))
	case incident.LineFixed:
		return wording.FixedReply(w.View(state))
	case incident.LineRefired:
		if state.Diagnosis() != nil {
			return wording.BackReply(w.View(state))
		}
		return note("Firing again", fmt.Sprintf("Occurrence %d of this incident. I'm diagnosing it again.", state.Occurrence))
	case incident.LineSeverity:
		alerts, _ := listCurrentAlerts(state)
		return note("Got worse", nameAlert(alerts[0])+" fires now.")
	case incident.LineNewsAgain:
		return note("Still firing", "Alertmanager reports it again.")
	case incident.LineStep:
		return w.renderStepReply(state, reply)
	case incident.LineCall:
		return w.renderMention(state, reply)
	case incident.LineLogDecided:
		return wording.LogReply(w.View(state), reply.By, *reply.Was)
	case incident.LineReassigned:
		return remark(describeHandover(state))
	case incident.LineMuted:
		return w.announceMute(state, *reply.Mute)
	case incident.LineReinstated:
		return remark(describeReopening(*reply.Mute, state.Check.Last))
	case incident.LineUnmuted:
		return remark(richtext.Clean(reply.By, MaxName) + " undid what muted this. I treat it as any other incident again.")
	case incident.LineLoud, incident.LineBlind:
		if reply.Line == incident.LineLoud && state.IsInTrouble() {
			return remark(strings.TrimSpace(reply.Mute.By) + "'s silence is over, and the trouble isn't.")
		}
		return remark(describeSilence(reply.Line, *reply.Mute))
	case incident.LineOutgrown:
		return remark("I ended " + strings.TrimSpace(reply.Mute.By) +
			"'s silence in Alertmanager, because the outage has got worse. It pages again.")
	case incident.LineClusterRemoved:
		return Sentence("The configuration no longer has cluster " + richtext.Clean(state.Cluster, MaxName) +
			", so I can't check this any more, and have closed it. I don't know whether it is over.")
	case incident.LineCorrected:
		return remark(describeCorrection(*reply.Correction))
	case incident.LineTrouble:
		return note("No diagnosis", reply.Trouble+" I'll retry at the next check.")
	}

	return note(string(reply.Line), "")
}

// mutingLines tell that an incident was muted, or isn't any more. A gathering incident words them as any other does.
var mutingLines = []incident.Line{
	incident.LineMuted, incident.LineUnmuted, incident.LineLoud, incident.LineOutgrown,
}

// renderStepReply returns the reply that says what came of a step.
func (w *Writer) renderStepReply(state incident.State, reply incident.Say) richtext.Message {
	step := reply.Step

	return wording.StepReply(w.View(state), wording.StepResult{
		Title:      step.Title,
		Worked:     step.Worked,
		Uncredited: step.Uncredited,
		Passed:     step.Passed,
		Saw:        step.Saw,
		Before:     step.Before,
		After:      step.After,
	})
}

// renderMention returns the reply that mentions people. It says so if a plan has overrun, or if the outage is more
// than somebody had acknowledged.
func (w *Writer) renderMention(state incident.State, reply incident.Say) richtext.Message {
	message := wording.CallReply(w.View(state))
	if reply.Plan != nil {
		message = wording.OverrunReply(w.View(state))
		message.Footer = []richtext.Rich{describeOverrun(*reply.Plan)}
	}

	message.Calls = w.config().ListCalled(state)

	if reply.By != "" {
		acknowledger := richtext.Clean(reply.By, MaxName)
		text := "This is more than " + acknowledger + " had acknowledged" + describeOutage(state.Find(reply.Case)) + "."
		message.Footer = slices.Insert(message.Footer, 0, richtext.T(text))
	}

	return message
}

// describeReopening says why an incident that somebody had closed is open again.
func describeReopening(dismissal incident.Mute, now time.Time) string {
	why := "it has got worse"
	if !now.Before(dismissal.Until) {
		why = "it is still Act now"
	}

	closer := richtext.Clean(dismissal.By, MaxName)
	return "I opened this again: " + closer + " closed it at " + say.Clock(dismissal.At) + ", and " + why + "."
}

// dropEvidenceAndButtons shortens a card to a reply.
func dropEvidenceAndButtons(card richtext.Message) richtext.Message {
	return richtext.Message{
		Text:    card.Text,
		Title:   card.Title,
		Subject: card.Subject,
		Summary: card.Summary,
		Before:  card.Before,
		Also:    card.Also,
		Next:    card.Next,
		Command: card.Command,
		Diff:    card.Diff,
		Avoid:   card.Avoid,
	}
}

// announceMute says who has muted an incident, and until when.
func (w *Writer) announceMute(state incident.State, mute incident.Mute) richtext.Message {
	switch mute.Kind {
	case incident.MutePlanned:
		return announcePlan(*mute.Plan)
	case incident.MuteSilence:
		return wording.Remark(w.View(state), describeSilence(incident.LineMuted, mute))
	case incident.MuteWhileEmpty:
		return wording.Remark(w.View(state), richtext.Clean(mute.By, MaxName)+" silenced this until the group has members again.")
	default:
		return wording.ClosedReply(w.View(state), history.DescribeClosure(mute))
	}
}

// announcePlan is the reply in the thread of a card that a plan has come to cover.
func announcePlan(plan ledger.Plan) richtext.Message {
	line := richtext.Rich{
		{Text: richtext.Clean(plan.By, MaxName) + " says that this is " + history.NamePlan(plan) + ", until "},
		Dated(plan.Until),
		{Text: ". " + DescribePlanEffect(plan)},
	}
	return richtext.Message{Text: line.String(), Summary: line}
}

func describeOverrun(plan ledger.Plan) richtext.Rich {
	return richtext.Rich{
		{Text: richtext.Clean(plan.By, MaxName) + "'s " + history.NamePlan(plan) + " was to end at "},
		Dated(plan.Until),
		{Text: ", and this isn't healthy yet."},
	}
}

// describeHandover is what an incident's new owner reads.
func describeHandover(state incident.State) string {
	text := "The configuration has changed, and this incident now belongs to this channel."
	if team := state.Owner.Team; team != "" {
		text = "The configuration has changed, and this incident now belongs to team " + team + "."
	}

	if pages := state.ListFiringPages(); len(pages) > 0 && pages[0].Team != state.Owner.Team {
		text += " Its alert in Alertmanager stays with the former owner until this trouble is over."
	}

	return text
}

// describeSilence says that a silence has begun or ended.
func describeSilence(line incident.Line, silence incident.Mute) string {
	by := strings.TrimSpace(silence.By)
	switch line { //nolint:exhaustive // only these are about silences
	case incident.LineLoud:
		return by + "'s silence is over, and the alert still fires."
	case incident.LineBlind:
		return by + "'s silence is over. I couldn't ask Alertmanager whether the alert still fires."
	}

	return by + " silenced this until " + silence.Until.UTC().Format(time.RFC3339) + "."
}

// describeCorrection says that somebody disagrees with the diagnosis, and what they say it was.
func describeCorrection(correction incident.Correction) string {
	text := correction.By + " disagrees with this diagnosis"

	entry, isKnownClass := diagnose.Lookup(correction.Really)
	switch {
	case correction.Really == diagnose.Quiet:
		text += ": nothing was wrong"
	case isKnownClass:
		text += ": it was “" + entry.Headline + "”"
	}

	text += "."
	if correction.Words != "" {
		text += " “" + correction.Words + "”"
	}

	return text
}
