package chat

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// What is expected is read, and its names resolved, as it arrives. expected.go handles it in the worker.

// expectation is a filled-in "Expected" form, or the command maintenance, as it waits in the inbox. Its names are
// already resolved, because the worker can't ask Kafka.
type expectation struct {
	ID       string          `json:"id"`
	UserID   string          `json:"user_id"`
	UserName string          `json:"user_name,omitempty"`
	Reply    outbox.Outgoing `json:"reply"`
	Channel  string          `json:"channel,omitempty"`
	Incident string          `json:"incident,omitempty"`
	Kind     expectedKind    `json:"kind"`
	// Plan holds what is covered and the author's words, whatever the Kind.
	Plan ledger.Plan `json:"plan"`
	// For is the duration in a typed command, which is only proposed. Until and Period come from the form.
	For    time.Duration `json:"for,omitempty"`
	Until  string        `json:"until,omitempty"`
	Period time.Duration `json:"period,omitempty"`
	// WarnedOfPage is copied from [formState].
	WarnedOfPage bool `json:"warned_of_page,omitempty"`
	// Problem is why nothing is done.
	Problem string `json:"problem,omitempty"`
}

// takeMaintenance handles the command maintenance. A slash command without a time opens the form; any other is stored.
func (ch *Chat) takeMaintenance(ctx context.Context, cmd slack.Command, announcement intent.Announcement) error {
	expected := expectation{
		ID:       cmd.ID,
		UserID:   cmd.UserID,
		UserName: cmd.UserName,
		Reply:    envelopeFor(cmd),
		Channel:  cmd.ChannelID,
		Kind:     asPlanned,
		For:      announcement.For,
	}

	if refusal := ch.refuseCommand(ctx, cmd, findCommandAction(intent.Maintenance).right); refusal != "" {
		expected.Reply.Message = card.Sentence(refusal)
		ch.Outbox.AnswerNow(ctx, cmd.ID, expected.Reply)
		return nil
	}

	isComplete := announcement.For > 0 && announcement.Covers != ""
	canOpenForm := cmd.Trigger != "" && ch.Forms != nil

	switch {
	case announcement.UnreadTime != "":
		expected.Problem = "I can't read the time in “" + cleanName(announcement.UnreadTime) + "”. " +
			"A plan begins at once, and takes a length of time, such as for 2h."

	case announcement.For == 0 && canOpenForm:
		press := slack.Click{ID: cmd.ID, Action: richtext.ActionExpected, ResponseURL: cmd.ResponseURL, Trigger: cmd.Trigger}
		form := ch.buildMaintenanceForm(ctx, cmd.UserID, cmd.ChannelID, announcement)
		result := ch.showForm(ctx, press, form, formState{URL: cmd.ResponseURL, Channel: cmd.ChannelID})
		ch.Metrics.Commands.WithLabelValues(string(intent.Maintenance), result).Inc()
		return nil

	case !isComplete:
		expected.Problem = "Say what it covers and for how long, for example: maintenance orders and broker 3 for 2h."

	default:
		expected.Plan, expected.Problem = ch.resolveCovers(ctx, announcement.Covers, announcement.Cluster, cmd.ChannelID)
		expected.Plan.Words = richtext.Clean(announcement.Words, maxWords)
	}

	return ch.Inbox.Append(ctx, env.EventExpected, expected)
}

func (ch *Chat) keepExpectedForm(ctx context.Context, submission slack.Submission, metadata formState) error {
	expected := ch.readExpectedForm(ctx, submission, metadata)
	if expected.Problem != "" { // the form has closed, so quote what was written in it
		written := strings.TrimSpace(submission.Values[fieldCovers] + " " + expected.Plan.Words)
		expected.Problem += " You wrote: “" + richtext.Clean(written, maxWords) + "”."
	}

	return ch.Inbox.Append(ctx, env.EventExpected, expected)
}

// checkExpectedForm shows a mistake in the names beside their field. If Kafka was too slow to list its names, only
// their syntax is checked.
func (ch *Chat) checkExpectedForm(ctx context.Context, submission slack.Submission, metadata formState) slack.FieldErrors {
	problem := ch.readExpectedForm(ctx, submission, metadata).Problem
	if problem != "" && ctx.Err() != nil {
		_, problem = parseCovers(submission.Values[fieldCovers])
	}

	if problem == "" {
		return nil
	}
	return slack.FieldErrors{fieldCovers: problem}
}

func (ch *Chat) readExpectedForm(ctx context.Context, submission slack.Submission, metadata formState) expectation {
	values := submission.Values
	expected := expectation{
		ID:           submission.ID,
		UserID:       submission.UserID,
		UserName:     submission.UserName,
		Reply:        outbox.Outgoing{URL: metadata.URL},
		Incident:     metadata.Incident,
		Channel:      metadata.Channel,
		Kind:         expectedKind(values[fieldExpected]),
		Until:        values[fieldUntil],
		WarnedOfPage: metadata.WarnedOfPage,
	}
	expected.Period, _ = time.ParseDuration(values[fieldEvery]) // a job without a period is refused later

	var cluster string
	isChosen := func(candidate routing.Cluster) bool { return digest(candidate.Name) == values[fieldCluster] }
	if state, ok := ch.ReadIncident(ctx, metadata.Incident); ok {
		cluster = ch.Config().RefIn(state, "").Cluster
	} else if i := slices.IndexFunc(ch.Config().Clusters, isChosen); i >= 0 {
		cluster = ch.Config().Clusters[i].Name
	}

	if expected.Kind != asFalseAlarm {
		expected.Plan, expected.Problem = ch.resolveCovers(ctx, values[fieldCovers], cluster, metadata.Channel)
	}
	expected.Plan.CoversLoss = values[fieldLoss] == coversLoss
	expected.Plan.Words = richtext.Clean(values[fieldWords], maxWords)

	return expected
}

// resolveCovers turns a list of names into a plan that covers them. A name without its kind must be known in the
// cluster, so that a typo plans nothing.
func (ch *Chat) resolveCovers(ctx context.Context, text, cluster, channel string) (plan ledger.Plan, problem string) {
	plan.Cluster, problem = ch.clusterFor(cluster, channel)
	if problem != "" {
		return plan, strings.Replace(problem, "Add: cluster ", "Add: in ", 1)
	}
	if secret.IsMasked(text) { // the mask would be read as a pattern
		return plan, "A name there looks like a secret, and I know no group or topic of that name."
	}

	names, problem := parseCovers(text)
	if problem != "" {
		return plan, problem
	}

	var known diagnose.Names
	for _, candidate := range ch.listNames(ctx, channel).Clusters {
		if candidate.Name == plan.Cluster {
			known = candidate.Names
		}
	}

	plan.Groups = names.Groups
	plan.Topics = names.Topics
	plan.Brokers = names.Brokers

	for _, name := range names.Bare {
		_, isTopic := known.Topics[name]
		asGroup := ledger.Plan{Groups: []string{name}} // the name may be a pattern

		switch {
		case slices.ContainsFunc(known.Groups, asGroup.CoversGroup):
			plan.Groups = append(plan.Groups, name)
		case isTopic:
			plan.Topics = append(plan.Topics, name)
		case name == plan.Cluster:
			names.Whole = true
		default:
			shown := cleanName(name)
			suggestion := cmp.Or(say.DidYouMean(name, known.Groups), ".")
			return plan, "I know no group or topic “" + shown + "”" + suggestion +
				" If it is a group that doesn't exist yet, write: group " + shown + "."
		}
	}

	switch named := len(plan.Groups) + len(plan.Topics) + len(plan.Brokers); {
	case names.Whole && named > 0:
		return plan, "Name either the whole cluster or some of its parts. " +
			"To say which cluster they are in, add: in " + cleanName(plan.Cluster) + "."
	case !names.Whole && named == 0:
		return plan, "Say what it covers, for example: orders, billing-*, topic clicks, broker 3."
	}

	plan.Whole = names.Whole
	return ch.Config().ScopePlan(plan, known.Groups, channel), ""
}

func parseCovers(text string) (_ intent.MaintenanceNames, problem string) {
	names, unread := intent.ReadMaintenanceNames(text)
	if unread != "" {
		return names, "I can't read “" + cleanName(unread) + "” there. " +
			"Write names such as: orders, billing-*, topic clicks, broker 3."
	}

	return names, ""
}
