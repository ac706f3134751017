package chat

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// historyMost bounds the answer: somebody reads it on a phone.
const historyMost = 10

// listHistory lists the incidents that something has had, newest first. In an incident's
// thread that is what the incident is about, and the incident itself is left out.
func (b *batch) listHistory(ctx context.Context, asked typed, q slack.Query) string {
	c := asked.Command
	t := targetOf(q)
	here, inThread := b.threadOf(ctx, c, q)
	noun := "incident"

	if inThread {
		t, _ = here.Target()
		noun = "other incident"
	}

	t, ok := b.resolveTarget(c, t)
	if !ok {
		return "cluster"
	}

	ask := past.Query{Cluster: t.Cluster, Subject: inspect.SubjectOf(t), Most: historyMost + 1}
	if q.Since > 0 {
		ask.Since = b.Now.Add(-q.Since)
	}

	if ask.Subject.Kind == incident.SubjectCluster {
		ask.Subject = incident.Subject{}
	}

	found, err := b.listPast(ctx, ask, c.ChannelID)
	if err != nil {
		return b.failHistory(c, err)
	}

	episodes, err := b.chat.Episodes.ListOfTarget(ctx, t.Cluster, t, ask.Since)
	if err != nil {
		b.chat.Log.Error("what groups did could not be read", "command_id", c.ID, "error", err)
	}

	if episodes = b.chat.Config().DropHiddenEpisodes(episodes, c.ChannelID); inThread {
		found = slices.DeleteFunc(found, func(x past.Summary) bool { return x.ID == here.ID })
		const alertDelay = 10 * time.Minute // an alert fires a while after what it is about
		episodes = slices.DeleteFunc(episodes, func(x ledger.Episode) bool { return x.To.After(here.Since.Add(-alertDelay)) })
	}

	found = found[:min(len(found), historyMost)]
	dropCausesOfPlannedWork(episodes, found)
	name := aloud(t)

	if len(found)+len(episodes) == 0 {
		m := card.Sentence(fmt.Sprintf("I know of no %s about %s. I keep them for %s.", noun, name, say.Ago(b.chat.Config().Retention)))
		m.Subject = asked.understood()
		b.reply(c, m)
		return "ok"
	}

	title := say.Upper(name) + ": " + playbooks.Count(len(found), noun)
	if len(found) == historyMost {
		title = fmt.Sprintf("%s: the last %d incidents", say.Upper(name), historyMost)
	}

	m := playbooks.Message{Text: title, Title: playbooks.Rich{{Text: title, Style: playbooks.Bold}}, Subject: asked.understood()}
	if h, ok := past.Habit(episodes, b.Now); ok && t.Group != "" {
		m.Summary = playbooks.Parted(playbooks.Clean(h.String(), card.MaxName))
	}

	m.Details = b.listDetails(ctx, t, found, episodes)
	b.reply(c, b.chat.Cards.AddCluster(m, t.Cluster))

	return "ok"
}

// dropCausesOfPlannedWork leaves only what was counted of the episodes that planned work brought about.
func dropCausesOfPlannedWork(episodes []ledger.Episode, incidents []past.Summary) {
	for i, episode := range episodes {
		isPlanned := slices.ContainsFunc(incidents, func(x past.Summary) bool {
			overlaps := !episode.To.Before(x.Began) && (x.Ended.IsZero() || !episode.From.After(x.Ended))
			return x.PlannedBy != "" && x.Subject == "group "+episode.Group && overlaps
		})

		if isPlanned {
			episodes[i].Class = ""
		}
	}
}

func (b *batch) failHistory(c slack.Command, err error) string {
	b.chat.Log.Error("past incidents could not be read", "command_id", c.ID, "error", err)
	b.reply(c, card.Sentence("I couldn't read my past incidents; my log has the reason."))
	return "failed"
}

// listDetails lists a target's incidents, and what its groups went through.
func (b *batch) listDetails(ctx context.Context, t diagnose.Target, found []past.Summary, episodes []ledger.Episode) (out []playbooks.Detail) {
	if len(found) > 0 {
		d := playbooks.Detail{Title: "Newest first"}
		for _, x := range found[:min(len(found), historyMost)] {
			d.Lines = append(d.Lines, b.pastLine(ctx, x))
		}

		if more := len(found) - historyMost; more > 0 {
			d.Lines = append(d.Lines, playbooks.T(fmt.Sprintf("+%d more", more)))
		}

		out = append(out, d)
	}

	if len(episodes) > 0 {
		out = append(out, episodeDetail(past.Moments(episodes), t.Group == ""))
	}

	return out
}

// episodeDetail lists when groups were unsettled, with their names where they are several.
func episodeDetail(moments []past.Moment, named bool) playbooks.Detail {
	d := playbooks.Detail{Title: "Rebalances, consumers that left, stuck partitions"}
	for _, x := range moments[:min(historyMost, len(moments))] {
		r := playbooks.Rich{card.Dated(x.From)}
		if x.To.Sub(x.From) >= time.Minute {
			r = append(r, playbooks.Span{Text: " to "}, playbooks.Span{Text: x.To.UTC().Format("15:04 UTC"), Time: x.To})
		}

		r = append(r, playbooks.Span{Text: " "})
		if named {
			r = append(r, playbooks.Span{Text: playbooks.Clean(say.Some(x.Groups, len(x.Groups)), card.MaxName), Style: playbooks.Bold}, playbooks.Span{Text: " · "})
		}

		d.Lines = append(d.Lines, append(r, playbooks.Span{Text: playbooks.Clean(x.Words, card.MaxName)}))
	}

	if more := len(moments) - historyMost; more > 0 {
		d.Lines = append(d.Lines, playbooks.T(fmt.Sprintf("+%d more", more)))
	}

	return d
}

// pastLine says when it was, what it was, and how it ended.
func (b *batch) pastLine(ctx context.Context, x past.Summary) playbooks.Rich {
	ended := x.StateWords()
	if x.State == past.Over {
		if ended = "over after " + say.Ago(x.Lasted()); x.Closed.Order != "" {
			ended = "closed by " + playbooks.Clean(x.Closed.By, card.MaxName) + ", " + ended
		}
	}

	if x.PlannedBy != "" {
		ended = "by " + playbooks.Clean(x.PlannedBy, card.MaxName) + ", " + ended
	}
	if x.Times > 1 {
		ended += fmt.Sprintf(", fired %d times", x.Times)
	}
	if first, known := diagnose.Lookup(x.FirstCause); known && x.FirstCause.Decides() {
		ended += " · the first time: " + say.Lower(first.Headline)
	}

	if x.OtherGroups != "" {
		ended += " · on the same card: " + playbooks.Clean(x.OtherGroups, card.MaxName)
	}

	r := playbooks.Rich{
		card.Dated(x.Began), {Text: " "},
		{Text: playbooks.Clean(x.Headline, card.MaxName), Style: playbooks.Bold}, {Text: " · " + ended},
	}

	if link := b.LinkTo(ctx, x.ID); link != "" {
		r = append(r, playbooks.Span{Text: " · "}, playbooks.Span{Text: "thread", URL: link})
	}

	return r
}
