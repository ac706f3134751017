package chat

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Fields of the form about a silence.
const (
	fieldPeriod  = "period"
	fieldComment = "comment"
	maxComment   = 300
)

// untilMembers is the choice of a silence that lasts until the group has members again.
const untilMembers = "members"

func (ch *Chat) canSilence(state incident.State) bool { return ch.Cards.CanSilence(state) }

func (ch *Chat) buildSilenceForm(ctx context.Context, state incident.State, user string, metadata *formState) (slack.Form, string) {
	periods := ch.listSilencePeriods(ctx, user)
	if state.MayMuteWhileEmpty() {
		periods = append(periods, slack.Option{
			Value: untilMembers,
			Label: "Until the group has members again (only my mentions)",
		})
	}

	period := slack.Field{Name: fieldPeriod, Label: "For how long?", Options: periods}

	text, sets := ch.planSilence(state)
	metadata.Silences = sets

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
			{
				Name: fieldComment, Label: "Why?", Optional: true, Most: maxComment,
				Hint: "Shown as the silence's comment in Alertmanager.",
			},
		},
	}, ""
}

// planSilence words what a silence of an incident would do, and returns its matchers. There are no matchers if only
// the bot keeps the silence, and no words if there is nothing to silence.
func (ch *Chat) planSilence(state incident.State) ([]richtext.Rich, []card.Matchers) {
	if ch.Cards.SilencesLocally(state) {
		text := "I will mention nobody about this incident, unless there is a new outage. The card stays up to date."
		return []richtext.Rich{richtext.T(text)}, nil
	}

	sets, left := ch.Cards.ListMatchers(state)
	if len(sets) == 0 || ch.Silencer == nil {
		return nil, nil
	}

	text := []richtext.Rich{richtext.T("Alertmanager will keep quiet about alerts with these labels, and about no others:")}
	for _, set := range sets {
		var line richtext.Rich
		for i, matcher := range set {
			if i > 0 {
				line = append(line, richtext.Span{Text: " "})
			}
			line = append(line, richtext.Span{Text: matcher.String(), Style: richtext.Code})
		}

		text = append(text, line)
	}

	if left > 0 {
		rest := fmt.Sprintf("%s of this incident won't be silenced.", richtext.Count(left, "more alert"))
		text = append(text, richtext.T(rest))
	}

	return text, sets
}

// morningHour is when a silence for the night ends.
const morningHour = 9

// listSilencePeriods lists the lengths of a silence. The last one ends on a morning in the user's time zone.
func (ch *Chat) listSilencePeriods(ctx context.Context, user string) []slack.Option {
	zone := time.UTC
	zoneSuffix := " UTC"
	if people, ok := ch.People.(Zoned); ok {
		if userZone, err := people.Zone(ctx, user); err == nil {
			zone = userZone
			zoneSuffix = ""
		}
	}

	now := ch.Now().In(zone)
	end := time.Date(now.Year(), now.Month(), now.Day(), morningHour, 0, 0, 0, zone)
	for end.Sub(now) < longestFixedSilence {
		end = end.AddDate(0, 0, 1)
	}

	return []slack.Option{
		{Value: "30m", Label: "30 minutes"},
		{Value: "1h", Label: "1 hour"},
		{Value: longestFixedSilence.String(), Label: "4 hours"},
		{Value: strconv.FormatInt(end.Unix(), 10), Label: "Until " + end.Format("Monday 15:04") + zoneSuffix},
	}
}

// longestFixedSilence is the longest choice that isn't a time of day.
const longestFixedSilence = 4 * time.Hour

// maxSilence is the longest silence that the bot makes.
const maxSilence = 48 * time.Hour

// silenceEnd returns when a chosen period ends. The choice is a duration, or a Unix time.
func silenceEnd(choice string, now time.Time) (time.Time, error) {
	end := now
	if length, err := time.ParseDuration(choice); err == nil {
		end = now.Add(length)
	} else if at, err := strconv.ParseInt(choice, 10, 64); err == nil {
		end = time.Unix(at, 0).UTC()
	}

	if length := end.Sub(now); length <= 0 || length > maxSilence {
		return end, errors.New("a silence has to end within two days from now")
	}

	return end, nil
}

// takeSilenceForm has the silences made that a form showed.
func (b *batch) takeSilenceForm(state incident.State, submission slack.Submission, metadata formState) {
	if len(metadata.Silences) == 0 && !state.IsInTrouble() {
		b.tell(submission.ID, metadata.URL, "It is over by now, so I silenced nothing.")
		return
	}

	if submission.Values[fieldPeriod] == untilMembers {
		b.Step(state, incident.Muted{Mute: incident.Mute{Kind: incident.MuteWhileEmpty, By: nameOrID(submission.UserName, submission.UserID)}})
		return
	}

	end, err := silenceEnd(submission.Values[fieldPeriod], b.Now)
	if err != nil {
		b.tell(submission.ID, metadata.URL, "That time is over. Please press Silence again.")
		return
	}

	b.requestSilence(state, silenceRequest{
		id:      submission.ID,
		url:     metadata.URL,
		by:      nameOrID(submission.UserName, submission.UserID),
		comment: richtext.Clean(submission.Values[fieldComment], maxComment),
		end:     end,
		sets:    metadata.Silences,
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

// requestSilence begins a silence of the bot's own, or has Alertmanager asked for one.
func (b *batch) requestSilence(state incident.State, request silenceRequest) {
	if len(request.sets) == 0 {
		b.Step(state, incident.Muted{Mute: incident.Mute{Kind: incident.MuteSilence, By: request.by, Until: request.end}})
		return
	}

	toMake := check.SilenceRequest{Form: request.id, URL: request.url}
	for _, set := range request.sets {
		toMake.Silences = append(toMake.Silences, alertmanager.Silence{
			Matchers: set,
			Ends:     request.end,
			By:       request.by,
			Comment:  cmp.Or(request.comment, "Silenced from Slack") + " " + alertmanager.MarkSilence(state.ID),
		})
	}

	b.AddJob(check.Job{ID: "silence " + request.id, Purpose: check.PurposeSilence, Incident: state.ID, Silence: &toMake})
}

// takeSilenceResult records the silences that Alertmanager has made, and tells the person if any failed.
func (b *batch) takeSilenceResult(result check.Silenced) {
	silences := result.Request.Silences
	state, ok := b.Incident(result.Incident)
	if ok && result.Made > 0 {
		silence := incident.Mute{Kind: incident.MuteSilence, By: silences[0].By, Until: silences[0].Ends, Posted: true}
		b.Step(state, incident.Muted{Mute: silence})
	}

	if result.Trouble == "" {
		return
	}

	text := "Nothing was silenced. " + result.Trouble
	if result.Made > 0 {
		text = fmt.Sprintf("Only %d of %d silences were made. %s", result.Made, len(silences), result.Trouble)
	}

	b.tell(result.Request.Form+" trouble", result.Request.URL, text)
}
