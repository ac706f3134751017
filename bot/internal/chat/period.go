package chat

import (
	"context"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/intent"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// tellPeriod tells the incidents of a past span, and what groups went through in it.
func (b *batch) tellPeriod(ctx context.Context, asked typed, q slack.Query) string {
	c := asked.Command
	in := *asked.Intent
	t, ok := b.resolveTarget(c, targetOf(q))
	if !ok {
		return "cluster"
	}

	found, err := b.listIncidents(ctx, t, in.Past, c.ChannelID)
	if err != nil {
		return b.failHistory(c, err)
	}

	episodes, err := b.chat.Episodes.ListOfTarget(ctx, t.Cluster, t, in.Past.From)
	if err != nil {
		b.chat.Log.Error("what groups did could not be read", "command_id", c.ID, "error", err)
	}

	episodes = slices.DeleteFunc(b.chat.Config().DropHiddenEpisodes(episodes, c.ChannelID), func(x ledger.Episode) bool { return x.From.After(in.Past.To) })
	title := say.Upper(aloud(t)) + ": " + playbooks.Count(len(found), "incident")
	var offers []offer

	switch {
	case in.Unknown != "" && len(found)+len(episodes) == 0:
		title = in.NotFound()
		offers = offerOthers(in, intent.History)
	case len(found) == 0:
		title = say.Upper(aloud(t)) + ": no incident on record"
	}

	if in.Unknown != "" {
		in.Fits = []diagnose.Target{t}
	} else if in.Since > 0 && in.Since <= diagnose.MaxWindow {
		diagnosis := intent.Intent{Verb: intent.Diagnose, Fits: in.Fits, Since: in.Since, ErrorName: in.ErrorName}
		offers = append(offers, offerIntent(diagnosis))
	}

	m := playbooks.Message{
		Text: playbooks.Clean(title, card.MaxName) + ", " + in.Past.Words, Title: playbooks.Rich{{Text: playbooks.Clean(title, card.MaxName), Style: playbooks.Bold}},
		Subject: playbooks.T(in.Understood()), Summary: b.describeGap(*in.Past), Details: b.listDetails(ctx, t, found, episodes),
	}

	b.reply(c, b.addOffers(b.chat.Cards.AddCluster(m, t.Cluster), c, offers...))
	return "ok"
}

// offerOthers offers the same question about what an unknown name may have meant.
func offerOthers(in intent.Intent, verb intent.Verb) (offers []offer) {
	for _, other := range slices.Concat(in.Others, in.Fits) {
		offers = append(offers, offerIntent(intent.Intent{Verb: verb, Fits: []diagnose.Target{other}, Past: in.Past}))
	}
	return offers
}

// listIncidents lists those of a target, newest first: all, or those that reach into a period.
func (b *batch) listIncidents(ctx context.Context, t diagnose.Target, p *intent.Period, channel string) ([]past.Summary, error) {
	q := past.Query{Cluster: t.Cluster}
	if !t.IsCluster() {
		q.Subject = inspect.SubjectOf(t)
	}

	if p == nil {
		q.Most = historyMost
		return b.listPast(ctx, q, channel)
	}

	q.Since = p.From
	for _, st := range b.ListOpen() { // the store finds by the last change, and an open incident may have had none since
		if st.Phase != incident.Resolved && st.Since.Before(q.Since) {
			q.Since = st.Since
		}
	}

	found, err := b.listPast(ctx, q, channel)
	return slices.DeleteFunc(found, func(x past.Summary) bool { return x.Began.After(p.To) || (!x.Ended.IsZero() && x.Ended.Before(p.From)) }), err
}

// describeGap says for which part of a period the record may be incomplete.
func (b *batch) describeGap(p intent.Period) playbooks.Rich {
	var r playbooks.Rich
	if oldest := b.Now.Add(-b.chat.Config().Retention); p.From.Before(oldest) {
		r = playbooks.Rich{{Text: fmt.Sprintf("I keep incidents for %s, so I can't say what happened before ", say.Ago(b.chat.Config().Retention))}, card.Dated(oldest), {Text: ". "}}
	}

	if p.From.Before(b.chat.Started) {
		r = append(r, playbooks.Span{Text: "I was last started at "}, card.Dated(b.chat.Started), playbooks.Span{Text: ", and know nothing of times when I wasn't running."})
	}

	return r
}
