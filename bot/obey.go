package bot

import (
	"context"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/intent"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// obey does what a command asks for, and returns the result for the metric.
func (b *batch) obey(ctx context.Context, c typed, q slack.Query) string {
	switch in := c.Intent; {
	case in != nil && in.Doubted && in.Refused == "":
		return b.offerVerbs(c)
	case q.Verb == slack.VerbHelp:
		b.reply(c.Command, helpMessage(c.ResponseURL != ""))
	case q.Verb == slack.VerbList:
		b.reply(c.Command, b.listMessage(c.ChannelID))
	case q.Verb == slack.VerbStatus:
		b.reply(c.Command, b.statusMessage(c.ChannelID))
	case q.Verb == slack.VerbPlaybook:
		return b.showPlaybook(ctx, c.Command, q.Class)
	case in != nil && in.Verb == intent.Thanks:
	case q.Verb == slack.VerbPostmortem:
		return b.choosePostmortem(ctx, c, q)
	case in != nil && len(in.Fits) != 1 && in.Refused == "":
		return b.answerAtOnce(c)
	case in != nil && in.Verb == intent.Changes:
		return b.tellChanges(ctx, c, q)
	case in != nil && in.Past != nil:
		return b.tellPeriod(ctx, c, q)
	case q.Verb == slack.VerbHistory:
		return b.listHistory(ctx, c, q)
	default:
		return b.startDiagnosis(ctx, c, q)
	}
	return "ok"
}

func targetOf(q slack.Query) diagnose.Target {
	return diagnose.Target{Cluster: q.Cluster, Group: q.Group, Topic: q.Topic, Broker: broker32(q.Broker)}
}

// resolveTarget gives a target the cluster that a command may ask about. Where there is none, it answers why.
func (b *batch) resolveTarget(c slack.Command, t diagnose.Target) (_ diagnose.Target, ok bool) {
	var problem string
	t.Cluster, problem = b.s.clusterFor(t.Cluster, c.ChannelID)
	if team := b.s.cfg().findOwningTeam(t.Cluster, subjectOf(t)); problem == "" && team.isHiddenFrom(c.ChannelID) {
		problem = explainPrivate(team)
	}
	if problem != "" {
		b.reply(c, sentence(problem))
	}
	return t, problem == ""
}

// startDiagnosis has a subject looked into. A bare mention in an open thread waits for that incident's diagnosis.
func (b *batch) startDiagnosis(ctx context.Context, asked typed, q slack.Query) string {
	c := asked.Command
	here, inThread := b.threadOf(ctx, c, q)
	t := targetOf(q)
	if inThread {
		t.Cluster = here.Cluster
	}
	t, ok := b.resolveTarget(c, t)
	if !ok {
		return "cluster"
	}
	a := b.newAsk(asked)
	a.Since, a.Target = q.Since, t
	if inThread {
		a.Target, _ = here.Target()
	}
	a.Key = strings.Join([]string{c.UserID, c.ChannelID, c.ThreadTS, t.Cluster, targetName(a.Target), q.Since.String()}, "|")
	if in := a.Intent; in != nil && (in.Pasted || in.Restart || in.Term != "" || in.Unknown != "") { // their answers differ for one target
		a.Key += "|" + c.ID
	}
	if old, ok := b.recent(ctx, a.Key); ok {
		b.rejoin(c, *old)
		return "joined"
	}
	b.asks[a.ID], b.s.asking[a.ID] = a, a
	b.lookingInto(*a)
	st, open := b.about(a.Target)
	open = open && b.s.isSpokenOf(st, c.ChannelID)
	inOpenThread := inThread && !hasEnded(here)
	if inOpenThread {
		st, open = here, true
	}
	if open {
		a.Incident = st.ID
	}
	if open && q.Since == 0 { // so that the card doesn't lag behind the answer
		b.step(st, incident.LookAsked{By: who(c.UserName, c.UserID)})
	}
	// An incident's diagnosis answers its alert, so it only stands in for "look again", and for a question
	// about the one group whose trouble it measures: answer and card must agree.
	asksTheSame := q.Since == 0 && a.errorName() == ""
	if asksTheSame && (inOpenThread || open && a.Logged == nil && measuresOnly(st, a.Target)) {
		return "joined_incident"
	}

	request := diagnose.NewRequest(a.Target, q.Since)
	request.ErrorName = a.errorName()

	a.Look = "ask " + a.ID
	b.addLook(lookJob{ID: a.Look, Purpose: purposeCommand, Request: request})
	return "ok"
}

// rejoin: somebody typed the same command again within seconds.
func (b *batch) rejoin(c slack.Command, old ask) {
	if old.Done {
		b.reply(c, b.answerMessage(old))
		return
	}
	b.reply(c, sentence("I am already checking that; the answer comes in a moment."))
}

// helpMessage is private for the slash command, and not for a mention.
func helpMessage(private bool) playbooks.Message {
	lines := [][2]string{
		{"/kafka-diagnose", "what is wrong in the cluster"},
		{"/kafka-diagnose why is orders lagging?", "a group, a topic or a broker, by its name or a part of it"},
		{"/kafka-diagnose topic payments", "who reads this topic, and how each is doing"},
		{"/kafka-diagnose broker 3", "what is wrong with this broker; its host name works too"},
		{"… in staging since 2am", "with any of these: another cluster, a longer window"},
		{"/kafka-diagnose orders logs UNKNOWN_MEMBER_ID", "what causes this error or a fetch session error; or paste a log line"},
		{"/kafka-diagnose max.poll.records", "what a common setting or any other error means"},
		{"/kafka-diagnose list", "what is open, who is on it, and what is muted"},
		{"/kafka-diagnose history orders", "what was wrong before, and how it ended"},
		{"/kafka-diagnose what happened last night?", "the incidents of that time"},
		{"/kafka-diagnose what changed in orders?", "deploys, settings, quotas and ACLs of the last day"},
		{"/kafka-diagnose postmortem orders", "the draft for its newest incident, as a file"},
		{"/kafka-diagnose playbook eviction trigger", "a runbook, by a cause, an error, an alert or a setting; in a thread, that incident's"},
		{"/kafka-diagnose status", "my own health"},
		{"@kafka-oncall can I sleep?", "in an incident's thread; also: is data lost? who else? should I restart?"},
	}
	orders := [][2]string{
		{"ack", "you are on it"},
		{"silence orders 1h", "no mentions for that long"},
		{"ignore orders", "no incidents about this group for a while"},
		{"maintenance orders and broker 3 for 2h", "planned work: no mentions until then; without a time it opens a form"},
		{"orders is a daily job", "its pauses are normal"},
		{"resolve orders", "close its incident"},
	}
	seenBy := "I answer a mention in its thread, for all to see."
	if private {
		seenBy = "Only you see the answer until you share it."
	}
	sentence := "Ask in your own words. I look at Kafka and its metrics, and say what is wrong and what to do next. " + seenBy
	return playbooks.Message{
		Text: "What I can do: diagnose a group, a broker or a topic; list, playbook, status.", Title: playbooks.Rich{{Text: "What I can do", Style: playbooks.Bold}},
		Summary: playbooks.T(sentence), Details: []playbooks.Detail{listExamples("Commands", lines), listExamples("Incident commands (in a thread, leave out the name)", orders)},
	}
}

func listExamples(title string, lines [][2]string) playbooks.Detail {
	d := playbooks.Detail{Title: title}
	for _, l := range lines {
		d.Lines = append(d.Lines, playbooks.Rich{{Text: l[0], Style: playbooks.Code}, {Text: " — " + l[1]}})
	}
	return d
}
