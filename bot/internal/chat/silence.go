package chat

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/check"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Fields of the form about a silence.
const (
	fieldPeriod  = "period"
	fieldComment = "comment"
	maxComment   = 300
)

// untilMembers is the choice of a silence that lasts until the group has members again.
const untilMembers = "members"

func (ch *Chat) canSilence(st incident.State) bool { return ch.Cards.CanSilence(st) }

func (ch *Chat) laySilenceForm(ctx context.Context, st incident.State, user string, state *formState) (slack.Form, string) {
	periods := ch.periods(ctx, user)
	if st.MayRetire() {
		periods = append(periods, slack.Option{Value: untilMembers, Label: "Until the group has members again (only my mentions)"})
	}

	period := slack.Field{Name: fieldPeriod, Label: "For how long?", Options: periods}

	text, sets := ch.planSilence(st)
	state.Silences = sets

	switch {
	case len(text) == 0:
		return slack.Form{}, "None of these alerts fires any more."
	case len(sets) == 0:
		return slack.Form{Title: "Silence", Submit: "Silence", Text: text, Fields: []slack.Field{period}}, ""
	}

	return slack.Form{
		Title: "Silence alerts", Submit: "Silence", Text: text,
		Fields: []slack.Field{
			period,
			{Name: fieldComment, Label: "Why?", Optional: true, Most: maxComment, Hint: "Shown as the silence's comment in Alertmanager."},
		},
	}, ""
}

// planSilence words what a silence of an incident would do, and returns its matchers, none if only the bot keeps it.
// There are no words where there is nothing to silence.
func (ch *Chat) planSilence(st incident.State) ([]playbooks.Rich, []card.Matchers) {
	if ch.Cards.SilencesLocally(st) {
		return []playbooks.Rich{playbooks.T("I will mention nobody about this incident, unless there is a new outage. The card stays up to date.")}, nil
	}

	sets, left := ch.Cards.ListMatchers(st)
	if len(sets) == 0 || ch.Silencer == nil {
		return nil, nil
	}

	text := []playbooks.Rich{playbooks.T("Alertmanager will keep quiet about alerts with these labels, and about no others:")}
	for _, set := range sets {
		var line playbooks.Rich
		for i, m := range set {
			if i > 0 {
				line = append(line, playbooks.Span{Text: " "})
			}
			line = append(line, playbooks.Span{Text: m.String(), Style: playbooks.Code})
		}

		text = append(text, line)
	}

	if left > 0 {
		text = append(text, playbooks.T(fmt.Sprintf("%s of this incident won't be silenced.", playbooks.Count(left, "more alert"))))
	}

	return text, sets
}

// morning is when a silence for the night ends.
const morning = 9

// periods are the choices; the last one ends on a morning where the person lives.
func (ch *Chat) periods(ctx context.Context, user string) []slack.Option {
	zone := time.UTC
	name := " UTC"
	if z, ok := ch.People.(Zoned); ok {
		if there, err := z.Zone(ctx, user); err == nil {
			zone = there
			name = ""
		}
	}

	now := ch.Now().In(zone)
	end := time.Date(now.Year(), now.Month(), now.Day(), morning, 0, 0, 0, zone)
	for end.Sub(now) < longest {
		end = end.AddDate(0, 0, 1)
	}

	return []slack.Option{
		{Value: "30m", Label: "30 minutes"}, {Value: "1h", Label: "1 hour"}, {Value: longest.String(), Label: "4 hours"},
		{Value: strconv.FormatInt(end.Unix(), 10), Label: "Until " + end.Format("Monday 15:04") + name},
	}
}

// longest is the longest choice that isn't a time of day.
const longest = 4 * time.Hour

// maxSilence is the longest silence that the bot makes.
const maxSilence = 48 * time.Hour

// silenceEnd reads a choice.
func silenceEnd(choice string, now time.Time) (time.Time, error) {
	end := now
	if d, err := time.ParseDuration(choice); err == nil {
		end = now.Add(d)
	} else if at, err := strconv.ParseInt(choice, 10, 64); err == nil {
		end = time.Unix(at, 0).UTC()
	}

	if d := end.Sub(now); d <= 0 || d > maxSilence {
		return end, errors.New("a silence has to end within two days from now")
	}

	return end, nil
}

// takeSilenceForm has the silences made that a form showed.
func (b *batch) takeSilenceForm(st incident.State, f slack.Submission, state formState) {
	if len(state.Silences) == 0 && !st.IsAiling() {
		b.tell(f.ID, state.URL, "It is over by now, so I silenced nothing.")
		return
	}

	if f.Values[fieldPeriod] == untilMembers {
		b.Step(st, incident.Retired{By: who(f.UserName, f.UserID)})
		return
	}

	end, err := silenceEnd(f.Values[fieldPeriod], b.Now)
	if err != nil {
		b.tell(f.ID, state.URL, "That time is over. Please press Silence again.")
		return
	}

	b.orderSilence(st, silenceRequest{
		id: f.ID, url: state.URL, by: who(f.UserName, f.UserID), comment: playbooks.Clean(f.Values[fieldComment], maxComment), end: end, sets: state.Silences,
	})
}

// silenceRequest is a silence that somebody has confirmed, by a form or a button.
type silenceRequest struct {
	// id is that of the form or click, and url answers it.
	id, url     string
	by, comment string
	end         time.Time
	// sets is empty where only the bot keeps the silence.
	sets []card.Matchers
}

// orderSilence begins a silence of the bot's own, or has Alertmanager asked for one.
func (b *batch) orderSilence(st incident.State, r silenceRequest) {
	if len(r.sets) == 0 {
		b.Step(st, incident.Silenced{By: r.by, Until: r.end})
		return
	}

	order := check.SilenceOrder{Form: r.id, URL: r.url}
	for _, set := range r.sets {
		order.Silences = append(order.Silences, alertmanager.Silence{
			Matchers: set, Ends: r.end, By: r.by, Comment: cmp.Or(r.comment, "Silenced from Slack") + " " + alertmanager.MarkSilence(st.ID),
		})
	}

	b.AddJob(check.Job{ID: "silence " + r.id, Purpose: check.PurposeSilence, Incident: st.ID, Silence: &order})
}

// silenced takes in what became of silences.
func (b *batch) silenced(e check.Silenced) {
	all := e.Order.Silences
	st, ok := b.Incident(e.Incident)
	if ok && e.Made > 0 {
		b.Step(st, incident.SilencePosted{By: all[0].By, Until: all[0].Ends})
	}

	if e.Trouble == "" {
		return
	}

	text := "Nothing was silenced. " + e.Trouble
	if e.Made > 0 {
		text = fmt.Sprintf("Only %d of %d silences were made. %s", e.Made, len(all), e.Trouble)
	}

	b.tell(e.Order.Form+" trouble", e.Order.URL, text)
}
