package chat

import (
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// What somebody may see and do in one channel about another team's groups and incidents.

// refuse asks the gate as an action arrives, and returns why it is refused, or "". incidentID may be empty. The
// incident is read again, because it may have moved to another team since its button was posted.
func (ch *Chat) refuse(ctx context.Context, request routing.AccessRequest, incidentID string) string {
	if incidentID != "" && len(ch.Config().Teams) > 0 {
		if state, ok := ch.ReadIncident(ctx, incidentID); ok {
			request.Incident = &state
		}
	}
	return ch.Gate.Check(ctx, request).Text
}

// refuseCommand asks the gate for a right. What the command is about is known only later.
func (ch *Chat) refuseCommand(ctx context.Context, cmd slack.Command, needs routing.Right) string {
	return ch.refuse(ctx, routing.AccessRequest{User: cmd.UserID, Channel: cmd.ChannelID, Needs: needs}, "")
}

// refuseCheckInThread says why words in a thread may not have its incident checked, or add a log to it.
func (ch *Chat) refuseCheckInThread(ctx context.Context, cmd slack.Command) string {
	if cmd.ThreadTS == "" {
		return ""
	}
	return ch.refuseCommand(ctx, cmd, routing.ToCheck)
}

// refuse asks the gate about what an action has turned out to concern.
func (b *batch) refuse(request routing.AccessRequest) string {
	return b.chat.Gate.Check(b.chat.Loops.Context(), request).Text
}

// findAskIn returns the question whose answer has a button, unless its subject has since become private to another channel.
func (b *batch) findAskIn(ctx context.Context, id, channel string) (*worker.Ask, bool) {
	ask, found := b.FindAsk(ctx, id)
	if !found || b.refuseTarget(ask.Target, channel) != "" {
		return nil, false
	}
	return ask, true
}

// refuseTarget asks the gate about a question. Privacy hides incidents, and not the state of the brokers.
func (b *batch) refuseTarget(target diagnose.Target, channel string) string {
	subject := incident.SubjectOf(target)
	if subject.IsOfBrokers() || subject.Kind == incident.SubjectConnector {
		return ""
	}
	return b.refuse(routing.AccessRequest{Channel: channel, Cluster: target.Cluster, Subjects: []incident.Subject{subject}})
}

// listShownIn returns the open and lately ended incidents that a channel may see.
func (b *batch) listShownIn(channel string) []incident.State {
	return slices.DeleteFunc(b.ListOpen(), func(state incident.State) bool {
		return b.chat.Config().FindTeamOf(state).IsHiddenFrom(channel)
	})
}

// describeToGate returns the gate's request for a command: the incident, subjects and teams that it concerns.
func (b *batch) describeToGate(wanted proposal, channel string) routing.AccessRequest {
	request := routing.AccessRequest{Channel: channel}

	if state, onCard := b.Incident(wanted.Incident); onCard {
		request.Incident = &state
	}

	if wanted.Kind.IsOverride() {
		for _, ref := range wanted.listRefs() {
			request.Teams = append(request.Teams, b.chat.Config().FindOwningTeam(ref.Cluster, ref.Subject()))
		}
	}

	if wanted.Plan != nil {
		request.Cluster = wanted.Plan.Cluster
		request.Subjects = routing.ListNamedInPlan(*wanted.Plan)
		request.Teams = b.chat.Config().ListTeamsOfPlan(*wanted.Plan, channel)
	}

	return request
}

// listOtherTeams returns the teams that a command acts for, other than those of the channel in which it is given.
func (b *batch) listOtherTeams(wanted proposal, channel string) []routing.Team {
	owners := b.chat.Gate.ListOwners(b.describeToGate(wanted, channel))
	return slices.DeleteFunc(owners, func(team routing.Team) bool { return b.chat.Config().FindTeamChannel(team) == channel })
}

// refusePrivate says why a command can't be given in a channel, "" if it can.
func (b *batch) refusePrivate(wanted proposal, channel string) string {
	return b.refuse(b.describeToGate(wanted, channel))
}

// warnOfOtherTeams opens a proposal with the teams that it acts for.
func (b *batch) warnOfOtherTeams(wanted proposal) string {
	var names []string
	for _, team := range b.listOtherTeams(wanted, wanted.From) {
		names = append(names, team.Name)
	}

	if wanted.From == "" || len(names) == 0 {
		return ""
	}
	return "This concerns " + say.Fitting(len(names), "team ", "teams ") + say.List(names) + ", and I will tell them. "
}

// actForTeams carries a command out, unless it concerns a private team elsewhere. Other teams that it concerns are told
// in the incident's thread, or in their channel if the command causes no reply there.
func (b *batch) actForTeams(wanted proposal, channel string, act func() (richtext.Message, string)) (richtext.Message, string) {
	if refusal := b.refusePrivate(wanted, channel); refusal != "" {
		return card.Sentence(refusal), "not_allowed"
	}

	otherTeams := b.listOtherTeams(wanted, channel)
	repliesBefore := b.CountRepliesByChannel()

	message, result := act()
	if result != "ok" {
		return message, result
	}

	// A command that mutes gets a reply in the thread anyway.
	state, ok := b.Incident(wanted.Incident)
	if ok && !wanted.Kind.Mutes() && b.chat.Config().IsForeign(state, channel) {
		b.SayInThread(state.ID, message)
	}

	repliesAfter := b.CountRepliesByChannel()
	for _, team := range otherTeams {
		teamChannel := b.chat.Config().FindTeamChannel(team)
		if wanted.Incident == "" && repliesAfter[teamChannel] == repliesBefore[teamChannel] {
			b.PostToChannel(teamChannel, message)
			repliesAfter[teamChannel]++ // teams may share a channel
		}
	}

	return message, result
}

// listOwnIncidents returns the open incidents of a team's channel, and none in any other channel.
// A team that takes the rest looks after the whole cluster.
func (b *batch) listOwnIncidents(channel string) []incident.State {
	cfg := b.chat.Config()
	owner := cfg.FindTeam(func(team routing.Team) bool { return team.Channel == channel })
	if owner.TakesTheRest() {
		return nil
	}
	return slices.DeleteFunc(b.listByUrgency(channel), func(state incident.State) bool {
		return state.IsList() || cfg.IsForeign(state, channel)
	})
}

// answerAboutOwnIncidents answers a bare command in a team's channel: with a diagnosis of its one open incident, or
// with the list if it has several.
func (b *batch) answerAboutOwnIncidents(ctx context.Context, cmd slack.Command) string {
	own := b.listOwnIncidents(cmd.ChannelID)
	if len(own) > 1 {
		b.reply(cmd, b.listMessage(cmd.ChannelID))
		return "ok"
	}

	return b.startDiagnosis(ctx, typed{Command: cmd, Intent: &intent.Intent{Verb: intent.Diagnose, Fits: []diagnose.Target{own[0].Target()}}})
}

// listPastIncidents returns the past incidents that a channel may see, newest first.
func (b *batch) listPastIncidents(ctx context.Context, q history.Query, channel string) ([]history.Summary, error) {
	return history.ListFitting(ctx, b.chat.Store, q, b.Now, func(state incident.State) bool {
		return !b.chat.Config().FindTeamOf(state).IsHiddenFrom(channel)
	})
}
