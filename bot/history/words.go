package history

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// Status is how an incident stands, in words that people read.
type Status string

// The statuses. Clients check `state` against this list, so it must not grow.
const (
	Firing     Status = "firing"
	Silenced   Status = "silenced"
	Partly     Status = "partly over"
	Over       Status = "over"
	NoNews     Status = "no news"
	EndUnknown Status = "end unknown"
)

func statusOf(st incident.State) Status {
	switch {
	case st.Phase == incident.Resolved, st.Phase == incident.Closed && !st.Ended.IsZero():
		return Over
	case st.Phase == incident.Closed:
		return EndUnknown
	case st.Phase == incident.Unknown:
		return NoNews
	case st.FindMute(incident.MuteSilence) != nil:
		return Silenced
	case st.Phase == incident.Partly:
		return Partly
	}

	return Firing
}

// Closure is the command by which somebody closed an incident's card.
type Closure struct {
	By      string            `json:"by"`
	Command incident.MuteKind `json:"order"`
	At      time.Time         `json:"at"`
}

// StateWords is State for people, who care more that somebody closed the card than whether alerts go on.
func (s Summary) StateWords() string {
	if s.Closed.Command == "" || s.State == Over {
		return string(s.State)
	}
	return "closed by " + richtext.Clean(s.Closed.By, nameShown)
}

const nameShown = 80

// Line is one line of a timeline. Times in Words stand as [say.Moments] finds them.
type Line struct {
	At time.Time `json:"at"`
	// Who did it, empty for the bot and for alerts.
	Who   string `json:"who,omitempty"`
	Words string `json:"words"`
}

// Told is an incident with its timeline, for programs.
type Told struct {
	Summary
	Timeline []Line `json:"timeline"`
}

// Told tells the incident.
func (r Record) Told() Told { return Told{r.Summary, append([]Line{}, r.Lines()...)} }

// Lines words the timeline. Steps have a list of their own: see [Steps].
func (r Record) Lines() []Line {
	var out []Line
	var before *incident.Verdict

	mayBeCut := len(r.Story) >= store.FirstHappenedKept+store.NewestHappenedKept

	for i, e := range r.Story {
		if mayBeCut && i == store.FirstHappenedKept {
			out = append(out, Line{At: e.At, Words: fmt.Sprintf("Entries before this moment may be missing: only the first %d and the newest %d are kept.",
				store.FirstHappenedKept, store.NewestHappenedKept)})
		}

		l := Line{At: e.At, Who: e.By, Words: words(e, before)}
		if e.Verdict != nil {
			before = e.Verdict
		}

		if e.What == incident.CameBack {
			before = nil
		}
		if e.What == incident.StepChecked {
			l.Who = "" // the bot looked
		}

		out = append(out, l)
	}

	return out
}

func words(e incident.Entry, before *incident.Verdict) string {
	switch e.What {
	case incident.AlertBegan:
		return alert(e) + " began to fire."
	case incident.AlertEnded:
		if e.Moved {
			return alert(e) + " still fired, and moved to another card."
		}
		return alert(e) + " ended."
	case incident.VerdictGiven:
		return verdict(*e.Verdict, before)
	case incident.CheckFailed:
		return "No diagnosis: " + say.Sentence(e.Text)
	case incident.StepTaken:
		if e.Step.Question != "" {
			return say.Sentence(DescribeAnswer(*e.Step))
		}
		return "Did: " + say.Sentence(e.Step.Title)
	case incident.TakenBack:
		return "Took back the answer to “" + e.Step.Question + "”"
	case incident.StepSkipped:
		return "Skipped: " + say.Sentence(e.Step.Title)
	case incident.NoteMade:
		return "Noted: “" + e.Text + "”"
	case incident.HandedOver:
		return "Moved to " + NameOwner(incident.Owner{Team: e.Text}) + " by a change of the configuration."
	case incident.LogTaken:
		return "Gave a log as evidence, with " + say.Plural(e.More, "kind", "kinds") + " of line that I know."
	case incident.WorkPlanned:
		return "Announced " + NamePlan(*e.Plan) + ", until " + say.Clock(e.Plan.Until) + "."
	case incident.StepChecked:
		return describeCheckedStep(*e.Step)
	case incident.Taken:
		return "Acknowledged."
	case incident.GivenBack:
		return "Released."
	case incident.PeopleCalled:
		if e.Plan != nil {
			return "People were called: " + NamePlan(*e.Plan) + " had ended, and the trouble hadn't."
		}
		return "People were called."
	case incident.ChannelTold:
		return "The whole channel was told that it " + cmp.Or(map[string]string{
			string(incident.LineRefired): "fires again", string(incident.LineSeverity): "is more severe",
		}[e.Text], "got worse") + "."
	case incident.NewsMissed:
		return "No news from Alertmanager for longer than usual, and nobody could say whether it still fired."
	case incident.NewsAgain:
		return "Alertmanager reported it again."
	case incident.CameBack:
		return fmt.Sprintf("It came back, and has fired %d times now.", e.More)
	case incident.MadeSilent:
		if e.Silence.Until.IsZero() {
			return "Silenced it until the group has members again."
		}
		return "Silenced the alerts until " + say.Clock(e.Silence.Until) + "."
	case incident.LoudAgain:
		if e.Text == string(incident.LineBlind) {
			return "The silence was over. Nobody could say whether it still fired."
		}
		return "The silence was over, and the incident wasn't."
	case incident.Disagreed:
		return Correction(*e.Correction)
	case incident.WasDismissed:
		return say.Sentence(say.Upper(DescribeClosure(*e.Dismissal).Words()))
	case incident.Reinstated:
		return "The card opened again: the trouble had got worse, or was still Act now."
	case incident.WasUnmuted:
		return "Undid what muted it."
	case incident.WasOver:
		return "Over."
	}

	return strings.ReplaceAll(string(e.What), "_", " ") + "."
}

func describeCheckedStep(d incident.Done) string {
	title := say.Sentence(say.Lower(d.Title))
	switch {
	case d.Worked, d.Uncredited:
		return "Better after: " + title
	case d.Passed:
		return "Not fixed, although something changed: " + title
	}

	return "No change seen after: " + title
}

// DescribeAnswer gives what a check found, to follow the name of who made it. The bot hasn't seen that itself.
func DescribeAnswer(d incident.Done) string {
	if d.Answer == diagnose.Unknown {
		return "Couldn't tell whether " + d.Found
	}
	return say.Upper(wording.QuoteAnswer(d.Step, d.Found))
}

// NamePlan is "planned work", with what its author said of it.
func NamePlan(p ledger.Plan) string {
	if p.Words == "" {
		return "planned work"
	}
	return "planned work (“" + p.Words + "”)"
}

func alert(e incident.Entry) string {
	s := e.Alert
	if e.Severity != "" {
		s += " (" + e.Severity + ")"
	}

	if e.Subject != "" && e.Subject != "cluster" {
		s += " for " + e.Subject
	}
	if e.More > 0 {
		s += " and " + say.Plural(e.More, "other alert", "other alerts")
	}

	return s
}

func verdict(v incident.Verdict, before *incident.Verdict) string {
	lead := "Now: "
	switch {
	case before == nil:
		lead = "First diagnosis: "
	case before.Class == v.Class && before.Confidence != v.Confidence:
		lead = say.Upper(string(v.Confidence)) + ": "
	case !v.Class.Decides():
		lead = "Unclear: "
	}

	s := lead + v.Headline
	if before == nil || before.Class != v.Class {
		s += sure(v.Class, v.Confidence)
	}

	s = say.Sentence(s)
	if v.Observed != "" {
		s += " Seen: " + say.Sentence(v.Observed)
	}

	return s
}

func sure(c diagnose.Class, conf diagnose.Confidence) string {
	if !c.Decides() {
		return ""
	}
	return " (" + string(conf) + ")"
}

// Correction says what somebody knows better.
func Correction(c incident.Correction) string {
	s := "Said that the diagnosis was wrong."
	if entry, ok := diagnose.Lookup(c.Really); ok {
		s += " It was: " + say.Sentence(say.Lower(entry.Headline))
	}

	if c.Words != "" {
		s += " " + say.Sentence(c.Words)
	}

	return s
}

// Steps are those that somebody did, oldest first.
func (r Record) Steps() []incident.Done { return r.Incident.Done }

// Outcome says what a step changed, as far as was seen.
func Outcome(d incident.Done) string {
	switch {
	case d.WithdrawnBy != "":
		return say.Sentence(DescribeAnswer(d)) + " " + d.WithdrawnBy + " took that back."
	case d.Question != "":
		return say.Sentence(DescribeAnswer(d))
	case d.Worked, d.Uncredited:
		return "It was better afterwards."
	case d.Passed:
		return "Something changed, but the trouble went on."
	case !d.Judged.IsZero():
		return "No change seen."
	case d.Pending():
		return "Not checked yet."
	}

	return "Nothing shows whether it worked."
}

// After is what was seen after a step, in words.
func After(d incident.Done) string {
	if (d.Worked || d.Uncredited) && d.After == "" {
		return "The problem wasn't seen any more."
	}
	return d.After
}

// NameOwner is "team payments", or "another channel" where no team is the owner.
func NameOwner(o incident.Owner) string {
	if o.Team == "" {
		return "another channel"
	}
	return "team " + o.Team
}

// DescribeClosure returns what a card shows of a dismissal.
func DescribeClosure(d incident.Mute) wording.Closure {
	as := wording.ClosedAs(d.Kind)
	if d.Kind == incident.MuteJob && d.Period == 0 {
		as = wording.ClosedExpected
	}
	return wording.Closure{As: as, By: d.By, Group: d.Group, Topic: d.Topic, Period: d.Period, Retired: d.Retired, ByRule: d.ByRule, Until: d.Until}
}
