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
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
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
	zone := ch.findZone(ctx, user)
	zoneSuffix := ""
	if zone == time.UTC {
		zoneSuffix = " UTC"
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

// takeSilenceForm stores the silence that a form showed. Unlike a typed command it also works on a card that somebody
// has closed, whose alerts may still fire. The thread's reply confirms it.
func (b *batch) takeSilenceForm(state incident.State, submission slack.Submission, metadata formState) {
	period := submission.Values[fieldPeriod]
	end, err := silenceEnd(period, b.Now)

	wanted := proposal{
		Command:    intent.Command{Kind: intent.Silence, For: end.Sub(b.Now)},
		Incident:   state.ID,
		Silences:   metadata.Silences,
		comment:    richtext.Clean(submission.Values[fieldComment], maxComment),
		whileEmpty: period == untilMembers,
	}
	agreed := confirmation{by: person{submission.UserName, submission.UserID}, id: submission.ID, url: metadata.URL}

	switch {
	case wanted.isLocalSilence() && !state.IsInTrouble():
		b.tell(agreed.id, agreed.url, "It is over by now, so I silenced nothing.")
	case err != nil && !wanted.whileEmpty:
		b.tell(agreed.id, agreed.url, "That time is over. Please press Silence again.")
	case b.storeMute(wanted, agreed) != nil:
		b.tell(agreed.id, agreed.url, notStored)
	}
}

// requestSilences has Alertmanager asked for a silence for each set of matchers. takeSilenceResult gets the answer.
func (b *batch) requestSilences(wanted proposal, agreed confirmation, end time.Time) {
	request := check.SilenceRequest{Form: agreed.id, URL: agreed.url}
	for _, set := range wanted.Silences {
		request.Silences = append(request.Silences, alertmanager.Silence{
			Matchers: set,
			Ends:     end,
			By:       agreed.by.String(),
			Comment:  cmp.Or(wanted.comment, "Silenced from Slack") + " " + alertmanager.MarkSilence(wanted.Incident),
		})
	}

	b.AddJob(check.Job{ID: "silence " + agreed.id, Purpose: check.PurposeSilence, Incident: wanted.Incident, Silence: &request})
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

// requestExpiry has Alertmanager asked to end the silences of an incident. takeExpiry gets the answer.
func (b *batch) requestExpiry(incidentID string, click slack.Click) {
	expiry := &check.ExpiryRequest{Click: click.ID, URL: click.ResponseURL, By: nameOrID(click.UserName, click.UserID)}
	b.AddJob(check.Job{ID: "expiry " + click.ID, Purpose: check.PurposeSilence, Incident: incidentID, Expiry: expiry})
}

// takeExpiry records that a silence in Alertmanager was ended, and answers whoever pressed Undo.
func (b *batch) takeExpiry(result check.Expired) {
	if state, ok := b.Incident(result.Incident); ok && result.Trouble == "" {
		b.Step(state, incident.SilenceExpired{By: result.Request.By})
	}

	switch {
	case result.Request.Click == "": // nobody pressed Undo: the incident asked for it, and asks again after a failure
	case result.Trouble != "":
		b.tell(result.Request.Click, result.Request.URL, "The silence may still hold. "+result.Trouble+" Please press Undo again.")
	default:
		b.tell(result.Request.Click, result.Request.URL, "I ended the silence in Alertmanager.")
	}
}
