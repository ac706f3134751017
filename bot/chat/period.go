package chat

import (
	"context"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// showPeriod lists the incidents of a past span, and what groups went through in it.
func (b *batch) showPeriod(ctx context.Context, asked typed) string {
	cmd := asked.Command
	reading := *asked.Intent
	target, ok := b.resolveTarget(cmd, asked.target())
	if !ok {
		return "cluster"
	}

	found, err := b.listIncidents(ctx, target, reading.Past, cmd.ChannelID)
	if err != nil {
		return b.failHistory(cmd, err)
	}

	episodes, hasOlder, err := b.chat.Episodes.ListOfTarget(ctx, target, reading.Past.From, reading.Past.To)
	if err != nil {
		b.chat.Log.Error("what groups did could not be read", "command_id", cmd.ID, "error", err)
	}

	episodes = b.chat.Config().DropHiddenEpisodes(episodes, cmd.ChannelID)
	title := say.Upper(describeTarget(target)) + ": " + richtext.Count(len(found), "incident")
	var offers []offer

	switch {
	case reading.Unknown != "" && len(found)+len(episodes) == 0:
		title = reading.NotFound()
		offers = offerOthers(reading, intent.History)
	case len(found) == 0:
		title = say.Upper(describeTarget(target)) + ": no incident on record"
	}

	if reading.Unknown != "" {
		reading.Fits = []diagnose.Target{target}
	} else if reading.Since > 0 && reading.Since <= diagnose.MaxWindow {
		diagnosis := intent.Intent{
			Verb:      intent.Diagnose,
			Fits:      reading.Fits,
			Since:     reading.Since,
			ErrorName: reading.ErrorName,
		}
		offers = append(offers, offerIntent(diagnosis))
	}

	message := richtext.Message{
		Text:    cleanName(title) + ", " + reading.Past.Words,
		Title:   boldText(cleanName(title)),
		Subject: richtext.T(reading.Understood()),
		Summary: b.describeGap(*reading.Past),
		Details: b.listDetails(ctx, target, found, episodes, hasOlder),
	}

	b.reply(cmd, b.addOffers(b.chat.Cards.AddCluster(message, target.Cluster), cmd, offers...))
	return "ok"
}

// offerOthers offers the same question about what an unknown name may have meant.
func offerOthers(reading intent.Intent, verb intent.Verb) (offers []offer) {
	for _, other := range slices.Concat(reading.Others, reading.Fits) {
		offers = append(offers, offerIntent(intent.Intent{Verb: verb, Fits: []diagnose.Target{other}, Past: reading.Past}))
	}
	return offers
}

// listIncidents lists a target's incidents, newest first: those that reach into a period, or without one the latest.
func (b *batch) listIncidents(
	ctx context.Context, target diagnose.Target, period *intent.Period, channel string,
) ([]history.Summary, error) {
	search := history.Query{Cluster: target.Cluster}
	if !target.IsCluster() {
		search.Subject = incident.SubjectOf(target)
	}

	if period == nil {
		search.Most = maxHistory
		return b.listPastIncidents(ctx, search, channel)
	}

	// The store finds incidents by their last change, and an open one may have had none since the period began.
	search.Since = period.From
	for _, state := range b.ListOpen() {
		if state.Phase != incident.Resolved && state.Since.Before(search.Since) {
			search.Since = state.Since
		}
	}

	found, err := b.listPastIncidents(ctx, search, channel)
	found = slices.DeleteFunc(found, func(summary history.Summary) bool {
		endedBefore := !summary.Ended.IsZero() && summary.Ended.Before(period.From)
		return summary.Began.After(period.To) || endedBefore
	})

	return found, err
}

// describeGap says for which part of a period the record may be incomplete.
func (b *batch) describeGap(period intent.Period) richtext.Rich {
	var gap richtext.Rich

	retention := b.chat.Config().Retention
	if oldest := b.Now.Add(-retention); period.From.Before(oldest) {
		text := fmt.Sprintf("I keep incidents for %s, so I can't say what happened before ", say.Ago(retention))
		gap = richtext.Rich{{Text: text}, card.Dated(oldest), {Text: ". "}}
	}

	if period.From.Before(b.chat.Started) {
		gap = append(gap,
			richtext.Span{Text: "I was last started at "},
			card.Dated(b.chat.Started),
			richtext.Span{Text: ", and know nothing of times when I wasn't running."},
		)
	}

	return gap
}
