package chat

import (
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// What somebody may see and do in one channel about another team's groups and incidents.

// refuseHiddenIncident says why a button may not act on its incident from where it stands, "" if it may.
// The incident may have changed hands since the button was posted.
func (ch *Chat) refuseHiddenIncident(ctx context.Context, id, channel string) string {
	cfg := ch.Config()
	if !slices.ContainsFunc(cfg.Teams, func(t routing.Team) bool { return t.IsHiddenFrom(channel) }) {
		return ""
	}
	if st, ok := ch.ReadIncident(ctx, id); ok && cfg.FindTeamOf(st).IsHiddenFrom(channel) {
		return routing.ExplainPrivate(cfg.FindTeamOf(st))
	}
	return ""
}

// listShownIn returns the open and lately ended incidents that a channel may hear of.
func (b *batch) listShownIn(channel string) []incident.State {
	return slices.DeleteFunc(b.ListOpen(), func(st incident.State) bool { return b.chat.Config().FindTeamOf(st).IsHiddenFrom(channel) })
}

// listNamedRefs returns the groups and topics that an order names. A plan's pattern counts as a name.
func (d directive) listNamedRefs() (refs []routing.Ref) {
	if d.Kind.IsLesson() {
		return d.listGroups()
	}
	if p := d.Plan; p != nil {
		for _, g := range p.Groups {
			refs = append(refs, routing.Ref{Cluster: p.Cluster, Group: g})
		}
		for _, t := range p.Topics {
			refs = append(refs, routing.Ref{Cluster: p.Cluster, Topic: t})
		}
	}
	return refs
}

// listOtherTeams returns the teams that an order acts for, other than those of the channel in which it is given.
// A plan for a pattern or a whole cluster spares private teams.
func (b *batch) listOtherTeams(d directive, channel string) []routing.Team {
	cfg := b.chat.Config()
	st, onCard := b.Incident(d.Incident)
	return slices.DeleteFunc(slices.Clone(cfg.Teams), func(t routing.Team) bool {
		isNamed := slices.ContainsFunc(d.listNamedRefs(), func(g routing.Ref) bool { return cfg.FindOwningTeam(g.Cluster, g.Subject()).Name == t.Name })
		p := d.Plan
		isCovered := p != nil && !t.Private && t.WorksIn(p.Cluster) && (p.Whole || slices.ContainsFunc(t.Groups, p.CoversGroup) || t.TakesTheRest() && len(p.Brokers) > 0)
		return cfg.FindTeamChannel(t) == channel || !isNamed && !isCovered && (!onCard || st.Owner().Team != t.Name)
	})
}

// refusePrivate says why an order can't be given in a channel, "" if it can.
func (b *batch) refusePrivate(d directive, channel string) string {
	for _, t := range b.listOtherTeams(d, channel) {
		if t.Private {
			return routing.ExplainPrivate(t)
		}
	}
	return ""
}

// warnOfOtherTeams opens a proposal with the teams that it acts for.
func (b *batch) warnOfOtherTeams(m playbooks.Message, d directive) playbooks.Message {
	var names []string
	for _, t := range b.listOtherTeams(d, d.From) {
		names = append(names, t.Name)
	}
	if len(names) > 0 {
		warning := "This concerns " + say.Fitting(len(names), "team ", "teams ") + say.List(names) + ", and I will tell them. "
		m.Text, m.Summary = warning+m.Text, append(playbooks.T(warning), m.Summary...)
	}
	return m
}

// actForTeams carries an order out, unless it concerns a private team elsewhere. Other teams that it concerns are told
// in the incident's thread, or in their channel where no thread tells of it.
func (b *batch) actForTeams(d directive, channel string, act func() (playbooks.Message, string)) (playbooks.Message, string) {
	if refusal := b.refusePrivate(d, channel); refusal != "" {
		return card.Sentence(refusal), "not_allowed"
	}
	teams, before := b.listOtherTeams(d, channel), b.CountRepliesByChannel()
	m, result := act()
	if result != "ok" {
		return m, result
	}
	if st, ok := b.Incident(d.Incident); ok && !d.Kind.Mutes() && b.chat.Config().IsForeign(st, channel) { // an order that mutes has a reply anyway
		b.SayInThread(st.ID, m)
	}
	after := b.CountRepliesByChannel()
	for _, t := range teams {
		if to := b.chat.Config().FindTeamChannel(t); d.Incident == "" && after[to] == before[to] {
			b.PostToChannel(to, m)
			after[to]++
		}
	}
	return m, result
}

// listOwnIncidents returns the open incidents of a team's channel, and none in any other channel.
// A team that takes the rest looks after the whole cluster.
func (b *batch) listOwnIncidents(channel string) []incident.State {
	cfg := b.chat.Config()
	if cfg.FindTeam(func(t routing.Team) bool { return t.Channel == channel }).TakesTheRest() {
		return nil
	}
	return slices.DeleteFunc(b.listByUrgency(channel), func(st incident.State) bool { return st.Gathers() || cfg.IsForeign(st, channel) })
}

// answerAboutOwnIncidents answers a bare command in a team's channel: with a diagnosis of its one open incident, or the list of several.
func (b *batch) answerAboutOwnIncidents(ctx context.Context, c slack.Command) string {
	own := b.listOwnIncidents(c.ChannelID)
	if len(own) > 1 {
		b.reply(c, b.listMessage(c.ChannelID))
		return "ok"
	}
	t, _ := own[0].Target()
	return b.startDiagnosis(ctx, typed{Command: c}, slack.Query{Verb: slack.VerbDiagnose, Cluster: t.Cluster, Group: t.Group, Topic: t.Topic})
}

// listPast returns the past incidents that a channel may hear of, newest first.
func (b *batch) listPast(ctx context.Context, q past.Query, channel string) ([]past.Summary, error) {
	return past.ListFitting(ctx, b.chat.Store, q, b.Now, func(st incident.State) bool { return !b.chat.Config().FindTeamOf(st).IsHiddenFrom(channel) })
}
