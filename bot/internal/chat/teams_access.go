package chat

import (
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/gate"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/worker"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// What somebody may see and do in one channel about another team's groups and incidents.

// refuse asks the gate as an action arrives. incidentID may be empty. The incident may have changed hands since its
// button was posted.
func (ch *Chat) refuse(ctx context.Context, r gate.Request, incidentID string) string {
	if incidentID != "" && len(ch.Config().Teams) > 0 {
		if st, ok := ch.ReadIncident(ctx, incidentID); ok {
			r.Incident = &st
		}
	}
	return ch.Gate.Check(ctx, r).Text
}

// refuseCommand asks the gate for a right. What the command is about is known only later.
func (ch *Chat) refuseCommand(ctx context.Context, c slack.Command, needs gate.Right) string {
	return ch.refuse(ctx, gate.Request{User: c.UserID, Channel: c.ChannelID, Needs: needs}, "")
}

// refuseCheckInThread says why words in a thread may not have its incident checked, or add a log to it.
func (ch *Chat) refuseCheckInThread(ctx context.Context, c slack.Command) string {
	if c.ThreadTS == "" {
		return ""
	}
	return ch.refuseCommand(ctx, c, gate.ToCheck)
}

// refuse asks the gate about what an action has turned out to concern.
func (b *batch) refuse(r gate.Request) string {
	return b.chat.Gate.Check(b.chat.Loops.Context(), r).Text
}

// findAskIn returns the question whose answer has a button, unless its subject has since become private to another channel.
func (b *batch) findAskIn(ctx context.Context, id, channel string) (*worker.Ask, bool) {
	a, found := b.FindAsk(ctx, id)
	if !found || b.refuseTarget(a.Target, channel) != "" {
		return nil, false
	}
	return a, true
}

// refuseTarget asks the gate about a question. Privacy hides incidents, and not the state of the brokers.
func (b *batch) refuseTarget(t diagnose.Target, channel string) string {
	subject := inspect.SubjectOf(t)
	if subject.Wide() {
		return ""
	}
	return b.refuse(gate.Request{Channel: channel, Cluster: t.Cluster, Subjects: []incident.Subject{subject}})
}

// listShownIn returns the open and lately ended incidents that a channel may hear of.
func (b *batch) listShownIn(channel string) []incident.State {
	return slices.DeleteFunc(b.ListOpen(), func(st incident.State) bool { return b.chat.Config().FindTeamOf(st).IsHiddenFrom(channel) })
}

// describeToGate says what an order concerns.
func (b *batch) describeToGate(d directive, channel string) gate.Request {
	r := gate.Request{Channel: channel}

	if st, onCard := b.Incident(d.Incident); onCard {
		r.Incident = &st
	}

	if d.Kind.IsLesson() {
		for _, ref := range d.listGroups() {
			r.Teams = append(r.Teams, b.chat.Config().FindOwningTeam(ref.Cluster, ref.Subject()))
		}
	}

	if d.Plan != nil {
		r.Cluster = d.Plan.Cluster
		r.Subjects = routing.ListNamedInPlan(*d.Plan)
		r.Teams = b.chat.Config().ListTeamsOfPlan(*d.Plan, channel)
	}

	return r
}

// listOtherTeams returns the teams that an order acts for, other than those of the channel in which it is given.
func (b *batch) listOtherTeams(d directive, channel string) []routing.Team {
	owners := b.chat.Gate.ListOwners(b.describeToGate(d, channel))
	return slices.DeleteFunc(owners, func(t routing.Team) bool { return b.chat.Config().FindTeamChannel(t) == channel })
}

// refusePrivate says why an order can't be given in a channel, "" if it can.
func (b *batch) refusePrivate(d directive, channel string) string {
	return b.refuse(b.describeToGate(d, channel))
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

	teams := b.listOtherTeams(d, channel)
	before := b.CountRepliesByChannel()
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
