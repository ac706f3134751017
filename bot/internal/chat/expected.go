package chat

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/nearest"
	"github.com/kafka-oncall/kafka-oncall/internal/order"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// expectation is a filled-in form, or the command maintenance, as it waits in the inbox. Kafka has been asked for its
// names: the worker doesn't.
type expectation struct {
	ID       string          `json:"id"`
	UserID   string          `json:"user_id"`
	UserName string          `json:"user_name,omitempty"`
	Reply    outbox.Outgoing `json:"reply"`
	Channel  string          `json:"channel,omitempty"`
	Incident string          `json:"incident,omitempty"`
	Kind     expectedKind    `json:"kind"`
	// Plan has what it covers and its author's words, for each kind.
	Plan ledger.Plan `json:"plan"`
	// For is that of the command, which is only proposed. Until and Period are the form's.
	For    time.Duration `json:"for,omitempty"`
	Until  string        `json:"until,omitempty"`
	Period time.Duration `json:"period,omitempty"`
	// WarnedOfPage is that of the form's state.
	WarnedOfPage bool `json:"warned_of_page,omitempty"`
	// Problem is why nothing is done.
	Problem string `json:"problem,omitempty"`
}

// takeMaintenance opens the form for a slash command without a time, and stores any other.
func (ch *Chat) takeMaintenance(ctx context.Context, cmd slack.Command, announcement order.Announcement) error {
	expected := expectation{ID: cmd.ID, UserID: cmd.UserID, UserName: cmd.UserName, Reply: outbox.ReplyTo(cmd.ResponseURL, cmd.ChannelID, cmd.ThreadTS, playbooks.Message{}), Channel: cmd.ChannelID, Kind: asPlanned, For: announcement.For}
	if refusal := ch.refuseCommand(ctx, cmd, findOrder(order.Maintenance).right); refusal != "" {
		expected.Reply.Message = card.Sentence(refusal)
		ch.Outbox.AnswerNow(ctx, cmd.ID, expected.Reply)
		return nil
	}

	switch isWhole := announcement.For > 0 && announcement.Covers != ""; {
	case announcement.UnreadTime != "":
		expected.Problem = "I can't read the time in “" + playbooks.Clean(announcement.UnreadTime, card.MaxName) + "”. A plan begins at once, and takes a length of time, such as for 2h."
	case !isWhole && announcement.For == 0 && cmd.Trigger != "" && ch.Forms != nil:
		press := slack.Click{ID: cmd.ID, Action: playbooks.ActionExpected, ResponseURL: cmd.ResponseURL, Trigger: cmd.Trigger}
		result := ch.showForm(ctx, press, ch.buildMaintenanceForm(ctx, cmd.UserID, cmd.ChannelID, announcement), formState{URL: cmd.ResponseURL, Channel: cmd.ChannelID})
		ch.Metrics.Commands.WithLabelValues(string(order.Maintenance), result).Inc()
		return nil
	case !isWhole:
		expected.Problem = "Say what it covers and for how long, for example: maintenance orders and broker 3 for 2h."
	default:
		expected.Plan, expected.Problem = ch.resolveCovers(ctx, announcement.Covers, announcement.Cluster, cmd.ChannelID)
		expected.Plan.Words = playbooks.Clean(announcement.Words, maxWords)
	}

	return ch.Inbox.Append(ctx, inbox.Expected, expected)
}

func (ch *Chat) keepExpectedForm(ctx context.Context, submission slack.Submission, metadata formState) error {
	expected := ch.readExpectedForm(ctx, submission, metadata)
	if expected.Problem != "" { // the form is gone
		expected.Problem += " You wrote: “" + playbooks.Clean(strings.TrimSpace(submission.Values[fieldCovers]+" "+expected.Plan.Words), maxWords) + "”."
	}

	return ch.Inbox.Append(ctx, inbox.Expected, expected)
}

// checkExpectedForm puts a mistake in the names beside their field. Where Kafka was too slow to list them, there is none yet.
func (ch *Chat) checkExpectedForm(ctx context.Context, submission slack.Submission, metadata formState) slack.FieldErrors {
	expected := ch.readExpectedForm(ctx, submission, metadata)
	if expected.Problem == "" || ctx.Err() != nil {
		return nil
	}
	return slack.FieldErrors{fieldCovers: expected.Problem}
}

func (ch *Chat) readExpectedForm(ctx context.Context, submission slack.Submission, metadata formState) expectation {
	expected := expectation{
		ID: submission.ID, UserID: submission.UserID, UserName: submission.UserName, Reply: outbox.Outgoing{URL: metadata.URL}, Incident: metadata.Incident, Channel: metadata.Channel,
		Kind: expectedKind(submission.Values[fieldExpected]), Until: submission.Values[fieldUntil], WarnedOfPage: metadata.WarnedOfPage,
	}

	expected.Period, _ = time.ParseDuration(submission.Values[fieldEvery]) // a job without one is refused
	var cluster string
	if state, ok := ch.ReadIncident(ctx, metadata.Incident); ok {
		cluster = ch.Config().RefIn(state, "").Cluster
	} else if i := slices.IndexFunc(ch.Config().Clusters, func(c routing.Cluster) bool { return digest(c.Name) == submission.Values[fieldCluster] }); i >= 0 {
		cluster = ch.Config().Clusters[i].Name
	}

	if expected.Kind != asFalseAlarm {
		expected.Plan, expected.Problem = ch.resolveCovers(ctx, submission.Values[fieldCovers], cluster, metadata.Channel)
	}

	expected.Plan.CoversLoss, expected.Plan.Words = submission.Values[fieldLoss] == coversLoss, playbooks.Clean(submission.Values[fieldWords], maxWords)
	return expected
}

// resolveCovers reads what something is said to cover. A name without its kind must be known, so that a typo plans nothing.
func (ch *Chat) resolveCovers(ctx context.Context, text, cluster, channel string) (plan ledger.Plan, problem string) {
	if plan.Cluster, problem = ch.clusterFor(cluster, channel); problem != "" {
		return plan, strings.Replace(problem, "Add: cluster ", "Add: in ", 1)
	}
	if secret.IsMasked(text) { // the mask would be read as a pattern
		return plan, "A name there looks like a secret, and I know no group or topic of that name."
	}

	names, unread := order.ReadNames(text)
	if unread != "" {
		return plan, "I can't read “" + playbooks.Clean(unread, card.MaxName) + "” there. Write names such as: orders, billing-*, topic clicks, broker 3."
	}

	var known diagnose.Names
	for _, c := range ch.listKnown(ctx, channel).Clusters {
		if c.Name == plan.Cluster {
			known = c.Names
		}
	}

	plan.Groups = names.Groups
	plan.Topics = names.Topics
	plan.Brokers = names.Brokers

	for _, name := range names.Bare {
		_, isTopic := known.Topics[name]
		switch {
		case slices.ContainsFunc(known.Groups, ledger.Plan{Groups: []string{name}}.CoversGroup):
			plan.Groups = append(plan.Groups, name)
		case isTopic:
			plan.Topics = append(plan.Topics, name)
		case name == plan.Cluster:
			names.Whole = true
		default:
			shown := playbooks.Clean(name, card.MaxName)
			return plan, "I know no group or topic “" + shown + "”" + cmp.Or(nearest.DidYouMean(name, known.Groups), ".") + " If it is a group that doesn't exist yet, write: group " + shown + "."
		}
	}

	switch named := len(plan.Groups) + len(plan.Topics) + len(plan.Brokers); {
	case names.Whole && named > 0:
		return plan, "Name either the whole cluster or some of its parts. To say which cluster they are in, add: in " + playbooks.Clean(plan.Cluster, card.MaxName) + "."
	case !names.Whole && named == 0:
		return plan, "Say what it covers, for example: orders, billing-*, topic clicks, broker 3."
	}

	plan.Whole = names.Whole
	return ch.Config().ScopePlan(plan, known.Groups, channel), ""
}

// takeExpectation works one, once. A command gets a button, and so does a form that would do more than it showed.
func (b *batch) takeExpectation(ctx context.Context, expected expectation) {
	if !b.Once(ctx, "expected "+expected.ID) {
		return
	}

	to := addressee{expected.ID, expected.Reply}
	switch {
	case expected.Problem != "":
		b.send(to, b.chat.explainUnreadExpectation(expected))
	case expected.For > 0:
		wanted := directive{Order: order.Order{Kind: order.Maintenance, For: expected.For}, Plan: &expected.Plan, From: expected.Channel}
		b.countCommand(expected.ID, string(order.Maintenance), b.propose(to, wanted))
	case expected.Kind == asPlanned:
		b.takePlanForm(to, expected)
	case expected.Kind == asFalseAlarm:
		b.takeFalseAlarmForm(to, expected)
	default:
		b.takeOverrideForm(to, expected)
	}
}

// explainUnreadExpectation says why nothing was done, above a button that opens the form again.
func (ch *Chat) explainUnreadExpectation(expected expectation) playbooks.Message {
	message := card.Sentence("I did nothing yet. " + expected.Problem)
	if ch.Forms != nil {
		message.Buttons = []playbooks.Button{card.NewExpectedButton(cmp.Or(expected.Incident, noIncident))}
	}
	return message
}

func (b *batch) takePlanForm(to addressee, expected expectation) {
	until, err := silenceEnd(expected.Until, b.Now)
	if err != nil {
		b.send(to, card.Sentence("That time is over, so I did nothing. Please open the form again."))
		return
	}

	length := max(until.Sub(b.Now).Round(time.Minute), time.Minute)
	wanted := directive{Order: order.Order{Kind: order.Maintenance, For: length}, Plan: &expected.Plan, From: expected.Channel}
	if b.reachesBeyondForm(expected, wanted) {
		b.propose(to, wanted)
		return
	}

	message, _ := b.beginPlan(expected.Plan, person{expected.UserName, expected.UserID}, until)
	b.send(to, message)
}

func (b *batch) takeFalseAlarmForm(to addressee, expected expectation) {
	state, onCard := b.Incident(expected.Incident)
	if !onCard || !inspect.IsOpen(state) || state.Diagnosis == nil {
		b.send(to, card.Sentence("That incident is over or closed by now, so I did nothing."))
		return
	}

	by := person{expected.UserName, expected.UserID}
	correction := incident.Correction{By: by.String(), Shown: state.Diagnosis.Primary().Class, Really: diagnose.Quiet, Words: expected.Plan.Words}
	state = b.Step(state, incident.Corrected{Correction: correction})

	wanted := directive{Order: order.Order{Kind: order.NothingWrong}, Incident: state.ID, From: expected.Channel}
	if b.reachesBeyondForm(expected, wanted) {
		b.propose(to, wanted)
		return
	}

	b.Step(state, incident.Dismissed{Dismissal: incident.Dismissal{Reason: incident.AsNothingWrong, By: by.String(), ByID: by.id}})
	b.send(to, card.Sentence("I closed the card. For a report, kafka-oncall incident export "+state.ID+" DIR writes its evidence with names replaced."))
}

// takeOverrideForm works a form that marks groups as jobs, or as retired.
func (b *batch) takeOverrideForm(to addressee, expected expectation) {
	wanted, problem := expected.asOverride()
	if problem != "" {
		b.send(to, card.Sentence(problem))
		return
	}

	wanted.From = expected.Channel

	by := person{expected.UserName, expected.UserID}
	card, onCard := b.Incident(expected.Incident)
	if onCard && expected.Plan.Words != "" {
		text := "About " + b.chat.Cards.NameGroups(wanted.listRefs()) + ": " + expected.Plan.Words // the card may have other groups
		b.Step(card, incident.Noted{Note: incident.Note{By: by.String(), ByID: by.id, Text: text}})
	}

	if b.reachesBeyondForm(expected, wanted) {
		b.propose(to, wanted)
		return
	}

	message, result := b.carryOutOverride(wanted, by)
	if wanted.Retired && result == "ok" {
		offerDeletion(&message, card, wanted.Group)
	}

	b.send(to, message)
}

func (e expectation) asOverride() (wanted directive, problem string) {
	plan := e.Plan
	if len(plan.Groups) == 0 || len(plan.Topics)+len(plan.Brokers) > 0 || slices.ContainsFunc(plan.Groups, func(g string) bool { return strings.Contains(g, "*") }) {
		return wanted, "Only groups can be jobs or be retired, each by its whole name, so I did nothing."
	}

	for _, g := range plan.Groups {
		wanted.More = append(wanted.More, routing.Ref{Cluster: plan.Cluster, Group: g})
	}

	switch wanted.Group, wanted.More = wanted.More[0], wanted.More[1:]; {
	case e.Kind == asRetired:
		wanted.Order = order.Order{Kind: order.Ignore, For: maxIgnore}
		wanted.Retired = true
	case e.Kind == asJob && e.Period >= time.Minute:
		wanted.Order = order.Order{Kind: order.Job, Period: e.Period}
	default:
		return wanted, "I couldn't read that form, so I did nothing. Please open it again."
	}

	return wanted, ""
}

// offerDeletion adds the command that deletes a retired group, if its card has measured it without members.
func offerDeletion(message *playbooks.Message, state incident.State, ref routing.Ref) {
	if x := state.LeadStanding(); x.Subject == ref.Subject() && x.Traits.Measured && x.Traits.Members == 0 && state.Diagnosis != nil {
		message.Next, message.Command = playbooks.OfferDeletion(ref.Group, state.Diagnosis.Connection)
	}
}
