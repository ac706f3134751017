package chat

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The form "Expected" takes planned work, jobs, retired groups and false alarms. It opens from a card, or without one.

const (
	fieldExpected = "expected"
	fieldCovers   = "covers"
	fieldCluster  = "cluster"
	fieldUntil    = "until"
	fieldLoss     = "loss"
	fieldEvery    = "every"

	// coversLoss is the choice that takes in leaderless partitions, rejected writes and lost data.
	coversLoss = "covered"
	maxCovers  = 1000
	// noIncident is the value of a button that opens the form without a card.
	noIncident = "-"
)

// expectedKind is what somebody says a trouble is.
type expectedKind string

const (
	asPlanned    expectedKind = "planned"
	asJob        expectedKind = "job"
	asRetired    expectedKind = "retired"
	asFalseAlarm expectedKind = "false_alarm"
	// These are a [ledger.WaitAnswer] each.
	asDailyWait = expectedKind(ledger.ExpectedAtThisHour)
	asUsualWait = expectedKind(ledger.ExpectedAtAnyHour)
	asUsualEnd  = expectedKind(ledger.ExpectedEnd)
)

var expectedLabels = map[expectedKind]string{
	asPlanned:    "Planned work, or a backfill",
	asJob:        "It is a job",
	asRetired:    "It is retired or renamed",
	asFalseAlarm: "It is a false alarm",
	asDailyWait:  "It waits like this at this time of day",
	asUsualWait:  "It waits like this at any hour",
	asUsualEnd:   "Ids like this come and go",
}

// openExpectedForm opens the form for a card, or for work that has none yet.
func (ch *Chat) openExpectedForm(ctx context.Context, click slack.Click) string {
	if click.Value != noIncident {
		return formOnCard((*Chat).buildExpectedFormOfCard)(ch, ctx, click)
	}

	form := ch.buildMaintenanceForm(ctx, click.UserID, click.ChannelID, intent.Announcement{})
	return ch.showForm(ctx, click, form, formState{URL: click.ResponseURL, Channel: click.ChannelID})
}

// buildExpectedFormOfCard fills in the card's subjects, and warns if saving the form resolves the card's page.
func (ch *Chat) buildExpectedFormOfCard(
	ctx context.Context, state incident.State, user string, metadata *formState,
) (slack.Form, string) {
	kinds := []expectedKind{asPlanned, asFalseAlarm}
	if len(ch.Config().ListGroups(state)) > 0 {
		kinds = []expectedKind{asPlanned, asJob, asRetired, asFalseAlarm}
	}
	if ch.canAnswerWait(state) {
		for _, answer := range listWaitAnswers(state.Lead().Subject.Name) {
			kinds = slices.Insert(kinds, len(kinds)-1, expectedKind(answer))
		}
	}

	covers := writeCovers(state)
	form := ch.buildExpectedForm(ctx, user, kinds, covers, state.Lead().Last.Traits.RunEvery)

	if covers == "" {
		form.Text = append(form.Text, richtext.T("This card names no group, topic or broker that a plan could cover. "+
			"To mute only this card, use Silence… under More."))
		field := slices.IndexFunc(form.Fields, func(field slack.Field) bool { return field.Name == fieldCovers })
		form.Fields[field].Optional = true // a false alarm needs none
	}

	metadata.WarnedOfPage = len(state.ListFiringPages()) > 0
	if metadata.WarnedOfPage {
		form.Text = append(form.Text, richtext.T("This card has an open page. Marking its trouble as expected resolves that page."))
	}

	return form, ""
}

// buildMaintenanceForm builds the form for work that has no card, and fills in what was typed.
func (ch *Chat) buildMaintenanceForm(ctx context.Context, user, channel string, announcement intent.Announcement) slack.Form {
	form := ch.buildExpectedForm(ctx, user, []expectedKind{asPlanned, asJob, asRetired}, announcement.Covers, 0)

	choice := slack.Field{Name: fieldCluster, Label: "In which cluster?"}
	first, _ := ch.clusterFor(announcement.Cluster, channel)
	for _, cluster := range ch.Config().Clusters {
		option := slack.Option{Value: digest(cluster.Name), Label: cluster.Name}
		if cluster.Name == first {
			choice.Options = slices.Insert(choice.Options, 0, option)
		} else if ch.Config().SpokenOf(cluster.Name, channel) {
			choice.Options = append(choice.Options, option)
		}
	}

	if len(choice.Options) > 1 {
		form.Fields = slices.Insert(form.Fields, 2, choice) // after "What does it cover?"
	}

	return form
}

func (ch *Chat) buildExpectedForm(
	ctx context.Context, user string, kinds []expectedKind, covers string, runsEvery time.Duration,
) slack.Form {
	what := slack.Field{Name: fieldExpected, Label: "What is it?"}
	for _, kind := range kinds {
		what.Options = append(what.Options, slack.Option{Value: string(kind), Label: expectedLabels[kind]})
	}

	periods := ch.listSilencePeriods(ctx, user)
	untilMorning := periods[len(periods)-1]
	ends := slices.Concat(
		listLengths(say.Exactly, time.Hour, 10*time.Minute, 30*time.Minute, 2*time.Hour, 4*time.Hour, 8*time.Hour),
		[]slack.Option{untilMorning},
		listLengths(say.Exactly, intent.Daily, maxSilence),
	)

	fields := []slack.Field{
		what,
		{
			Name: fieldCovers, Label: "What does it cover?", Initial: covers, OneLine: true, Most: maxCovers,
			Hint: "For example: orders, billing-*, topic clicks, broker 3. Or: cluster.",
		},
		{
			Name: fieldUntil, Label: "If planned work: for how long?", Options: ends,
			Hint: "It begins now. If it isn't healthy by its end, I mention on-call.",
		},
		{
			Name: fieldLoss, Label: "If planned work: leaderless partitions, rejected writes and lost data",
			Options: []slack.Option{
				{Value: "mention", Label: "Still mention for those"},
				{Value: coversLoss, Label: "Those are planned too"},
			},
		},
	}

	if slices.Contains(kinds, asJob) {
		every := slack.Field{Name: fieldEvery, Label: "If a job: how often does it run?", Options: listJobPeriods(runsEvery)}
		fields = append(fields, every)
	}

	words := slack.Field{
		Name: fieldWords, Label: "What is going on?", Optional: true, Most: maxWords,
		Hint: "Everybody in the channel can read this.",
	}
	return slack.Form{Title: "Expected", Submit: "Save", Fields: append(fields, words)}
}

func listLengths(word func(time.Duration) string, lengths ...time.Duration) (options []slack.Option) {
	for _, d := range lengths {
		options = append(options, slack.Option{Value: d.String(), Label: say.Upper(word(d))})
	}
	return options
}

// listJobPeriods lists how often a job may run. The period that was seen comes first, or else a day.
func listJobPeriods(seen time.Duration) []slack.Option {
	usual := []time.Duration{
		5 * time.Minute, 10 * time.Minute, 15 * time.Minute, 30 * time.Minute,
		time.Hour, 2 * time.Hour, 6 * time.Hour, 12 * time.Hour,
		intent.Daily, intent.Weekly,
	}

	first := cmp.Or(seen.Round(time.Minute), intent.Daily)
	others := slices.DeleteFunc(usual, func(period time.Duration) bool { return period == first })
	periods := append([]time.Duration{first}, others...)

	options := listLengths(say.Period, periods...)
	if seen >= time.Minute {
		options[0].Label += ", as I saw it"
	}

	return options
}

// writeCovers names a card's subjects as one would type them. It is empty where a plan can name none of them.
func writeCovers(state incident.State) string {
	var names []string
	add := func(name string) {
		length := len(strings.Join(names, ", ")) + len(", ") + len(name)
		if !slices.Contains(names, name) && length <= maxCovers {
			names = append(names, name)
		}
	}

	for _, subject := range state.ListSubjects() {
		if subject.Kind == incident.SubjectConnector {
			subject = incident.Subject{Kind: incident.SubjectGroup, Name: "connect-" + subject.Name}
		}
		if canPlanName(subject) {
			add(string(subject.Kind) + " " + intent.QuoteName(subject.Name))
		}
	}

	for _, id := range state.Lead().Last.Traits.Offline {
		add(incident.Broker(id).String())
	}

	return strings.Join(names, ", ")
}

// canPlanName reports whether a plan can name a subject and nothing else. Clients choose their groups' ids, and one
// with a star or a quote would be read as a pattern, or as several names.
func canPlanName(subject incident.Subject) bool {
	names, unread := intent.ReadMaintenanceNames(string(subject.Kind) + " " + intent.QuoteName(subject.Name))
	if unread != "" || names.Whole || len(names.Bare) > 0 {
		return false
	}

	switch subject.Kind {
	case incident.SubjectGroup:
		return slices.Equal(names.Groups, []string{subject.Name}) && !strings.Contains(subject.Name, "*")
	case incident.SubjectTopic:
		return slices.Equal(names.Topics, []string{subject.Name})
	case incident.SubjectBroker:
		return len(names.Brokers) == 1
	default:
		return false
	}
}

func (ch *Chat) canExpect(state incident.State) bool {
	if ch.Forms == nil || state.Diagnosis() == nil {
		return false
	}

	hasRecovered := state.IsTroubled() && !state.IsInTrouble()
	return state.Closure() == nil && state.IsOpen() && !hasRecovered
}
