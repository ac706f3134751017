package chat

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// maxHistory limits the entries of an answer, because somebody reads it on a phone.
const maxHistory = 10

// listHistory lists a subject's incidents, newest first. In an incident's thread the subject is that incident's, and
// the incident itself is left out.
func (b *batch) listHistory(ctx context.Context, asked typed) string {
	cmd := asked.Command
	target := asked.target()
	here, inThread := b.findAskedIncident(ctx, asked)
	noun := "incident"
	repeats := ""

	if inThread {
		target = here.Target()
		noun = "other incident"
		repeats = describeRepeats(here)
	}

	target, ok := b.resolveTarget(cmd, target)
	if !ok {
		return "cluster"
	}

	search := history.Query{Cluster: target.Cluster, Subject: incident.SubjectOf(target), Most: maxHistory + 1}
	if asked.Intent.Since > 0 {
		search.Since = b.Now.Add(-asked.Intent.Since)
	}

	if search.Subject.Kind == incident.SubjectCluster {
		search.Subject = incident.Subject{}
	}

	found, err := b.listPastIncidents(ctx, search, cmd.ChannelID)
	if err != nil {
		return b.failHistory(cmd, err)
	}

	episodes, hasOlder, err := b.chat.Episodes.ListOfTarget(ctx, target, search.Since, time.Time{})
	if err != nil {
		b.chat.Log.Error("what groups did could not be read", "command_id", cmd.ID, "error", err)
	}

	episodes = b.chat.Config().DropHiddenEpisodes(episodes, cmd.ChannelID)

	if inThread {
		found = slices.DeleteFunc(found, func(summary history.Summary) bool { return summary.ID == here.ID })

		const alertDelay = 10 * time.Minute // an alert fires a while after what it is about
		episodes = slices.DeleteFunc(episodes, func(episode ledger.Episode) bool {
			return episode.To.After(here.Since.Add(-alertDelay))
		})
	}

	found = found[:min(len(found), maxHistory)]
	dropCausesOfPlannedWork(episodes, found)
	name := describeTarget(target)

	if len(found)+len(episodes) == 0 {
		retention := say.Ago(b.chat.Config().Retention)
		words := fmt.Sprintf("%s I know of no %s about %s. I keep them for %s.", repeats, noun, name, retention)
		message := card.Sentence(strings.TrimSpace(words))
		message.Subject = asked.describeReading()
		b.reply(cmd, message)
		return "ok"
	}

	title := say.Upper(name) + ": " + richtext.Count(len(found), noun)

	switch len(found) {
	case 0: // only episodes follow
		title = say.Upper(name) + ": no " + noun + "s"
	case maxHistory:
		title = fmt.Sprintf("%s: the last %d incidents", say.Upper(name), maxHistory)
	}

	message := richtext.Message{Text: title, Title: boldText(title), Subject: asked.describeReading()}
	if schedule, ok := history.FindRepeatedLoss(episodes, b.Now); ok && target.Group != "" {
		message.Summary = richtext.Parted(cleanName(schedule.String()))
	} else if repeats != "" {
		message.Summary = richtext.Parted(repeats)
	}

	message.Details = b.listDetails(ctx, target, found, episodes, hasOlder)
	b.reply(cmd, b.chat.Cards.AddCluster(message, target.Cluster))

	return "ok"
}

// dropCausesOfPlannedWork clears the cause of each episode that planned work brought about. Its counts stay.
func dropCausesOfPlannedWork(episodes []ledger.Episode, incidents []history.Summary) {
	for i, episode := range episodes {
		isPlanned := slices.ContainsFunc(incidents, func(summary history.Summary) bool {
			overlaps := !episode.To.Before(summary.Began) && (summary.Ended.IsZero() || !episode.From.After(summary.Ended))
			return summary.PlannedBy != "" && summary.Subject == "group "+episode.Group && overlaps
		})

		if isPlanned {
			episodes[i].Class = ""
		}
	}
}

func (b *batch) failHistory(cmd slack.Command, err error) string {
	b.chat.Log.Error("past incidents could not be read", "command_id", cmd.ID, "error", err)
	b.reply(cmd, card.Sentence("I couldn't read my past incidents; my log has the reason."))
	return "failed"
}

// listDetails lists a target's incidents, and what its groups went through. hasOlder says that there are more episodes
// than were read.
func (b *batch) listDetails(
	ctx context.Context, target diagnose.Target, found []history.Summary, episodes []ledger.Episode, hasOlder bool,
) (details []richtext.Detail) {
	if len(found) > 0 {
		detail := richtext.Detail{Title: "Newest first"}
		for _, summary := range found[:min(len(found), maxHistory)] {
			detail.Lines = append(detail.Lines, b.describePastIncident(ctx, summary))
		}

		if more := len(found) - maxHistory; more > 0 {
			detail.Lines = append(detail.Lines, richtext.T(fmt.Sprintf("+%d more", more)))
		}

		details = append(details, detail)
	}

	if len(episodes) > 0 || hasOlder {
		detail := episodeDetail(history.Moments(episodes), target.Group == "")
		if hasOlder {
			detail.Lines = append(detail.Lines, richtext.T("Older ones aren't counted here. Ask about one group, or a shorter time."))
		}

		details = append(details, detail)
	}

	return details
}

// episodeDetail lists when groups were unsettled. withNames is for an answer that is about more than one group.
func episodeDetail(moments []history.Moment, withNames bool) richtext.Detail {
	detail := richtext.Detail{Title: "Rebalances, consumers that left, stuck partitions"}

	for _, moment := range moments[:min(maxHistory, len(moments))] {
		line := richtext.Rich{card.Dated(moment.From)}
		if moment.To.Sub(moment.From) >= time.Minute {
			end := richtext.Span{Text: moment.To.UTC().Format("15:04 UTC"), Time: moment.To}
			line = append(line, richtext.Span{Text: " to "}, end)
		}
		line = append(line, richtext.Span{Text: " "})

		if withNames {
			groups := cleanName(say.Some(moment.Groups, len(moment.Groups)))
			line = append(line, richtext.Span{Text: groups, Style: richtext.Bold}, richtext.Span{Text: " · "})
		}

		line = append(line, richtext.Span{Text: cleanName(moment.Words)})
		detail.Lines = append(detail.Lines, line)
	}

	if more := len(moments) - maxHistory; more > 0 {
		detail.Lines = append(detail.Lines, richtext.T(fmt.Sprintf("+%d more", more)))
	}

	return detail
}

// describePastIncident returns an incident's line in the history: when it began, what it was, and how it ended.
func (b *batch) describePastIncident(ctx context.Context, summary history.Summary) richtext.Rich {
	ended := summary.StateWords()
	if summary.State == history.Over {
		ended = "over after " + say.Ago(summary.Lasted())
		if summary.Closed.Command != "" {
			ended = "closed by " + cleanName(summary.Closed.By) + ", " + ended
		}
	}

	if summary.PlannedBy != "" {
		ended = "by " + cleanName(summary.PlannedBy) + ", " + ended
	}
	if summary.Times > 1 {
		ended += fmt.Sprintf(", fired %d times", summary.Times)
	}
	if first, known := diagnose.Lookup(summary.FirstCause); known && summary.FirstCause.Decides() {
		ended += " · the first time: " + say.Lower(first.Headline)
	}

	if summary.OtherGroups != "" {
		ended += " · on the same card: " + cleanName(summary.OtherGroups)
	}

	line := richtext.Rich{
		card.Dated(summary.Began), {Text: " "},
		{Text: cleanName(summary.Headline), Style: richtext.Bold}, {Text: " · " + ended},
	}

	if link := b.LinkTo(ctx, summary.ID); link != "" {
		line = append(line, richtext.Span{Text: " · "}, richtext.Span{Text: "thread", URL: link})
	}

	return line
}

// describeRepeats says how often an incident's own trouble has come. It is empty the first time.
func describeRepeats(state incident.State) string {
	if count := eviction.DescribeCount(state.Lead().Episode.Losses.Evictions); count != "" {
		return richtext.Clean(count, card.MaxLine)
	}

	if state.Diagnosis() != nil && state.Diagnosis().Primary().Repeats != "" { // an earlier release stored only this
		return richtext.Clean(state.Diagnosis().Primary().Repeats, card.MaxLine)
	}

	if times := state.Lead().CountTimes(); times > 1 {
		return fmt.Sprintf("This has happened %d times.", times)
	}

	return ""
}
