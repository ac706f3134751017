package watcher

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// A guess is never hidden. A job or a new group stands in a list. A group that otherwise keeps up gets a card, because its
// habit may be an outage that comes each night.

// ListHeldBack returns the guesses for the list, as groups that haven't been seen to work. It leaves out those in trouble.
func (r Report) ListHeldBack() (held []Trouble) {
	inTrouble := map[incident.Subject]bool{}
	for _, trouble := range r.Troubles {
		inTrouble[trouble.Subject] = true
	}

	for _, guess := range r.Guesses {
		if trouble := r.describeGuess(guess); !guess.KeepsUp && !inTrouble[trouble.Subject] {
			held = append(held, trouble)
		}
	}
	return held
}

func (r Report) describeGuess(guess ledger.Guess) Trouble {
	what := " is new, and has closed while records still come"
	if len(guess.Habits) > 0 {
		what = " may be a job or a sink, with waits of " + say.Span(guess.Habits[0].Length)
	}

	return Trouble{Reading: incident.Reading{
		Subject:  incident.Subject{Kind: incident.SubjectGroup, Name: guess.Group},
		At:       r.Began,
		Headline: "Group " + richtext.Clean(guess.Group, card.MaxName) + what,
		Sign:     diagnose.Sign{UnprovenSince: r.Began, Partition: diagnose.TopicPartition{Topic: guess.Topic}},
	}}
}

// DescribeHabits returns an alert for each group that gets a card, routed to the group's owner. Its summary has a line for
// each habit.
func (r Report) DescribeHabits(cfg routing.Config) (alerts []incident.Alert) {
	for _, guess := range r.Guesses {
		if !guess.KeepsUp {
			continue
		}

		var lines []string
		for _, habit := range guess.Habits {
			lines = append(lines, describeHabit(habit))
		}

		alert := r.describeGuess(guess).AsAlert(cfg, r.Cluster)
		alert.Subject.Kind, alert.Unproven, alert.Local = card.SubjectHabit, false, true
		alert.Summary = strings.Join(lines, "\n")
		alert.Fingerprint = "watcher " + strconv.Quote(r.Cluster) + "  " + alert.Subject.String()
		alerts = append(alerts, alert)
	}
	return alerts
}

func describeHabit(habit ledger.Habit) string {
	what := "No consumers"
	if habit.Kind == ledger.ForCommit {
		what = "No commit"
	}
	return what + " for about " + say.Span(habit.Length) + ", first at " + say.Clock(habit.From)
}

// FindGuess returns the guess about a group, which is zero without one.
func (r *Reader) FindGuess(group routing.Ref) ledger.Guess {
	for _, report := range r.ListReports() {
		i := slices.IndexFunc(report.Guesses, func(guess ledger.Guess) bool { return guess.Group == group.Group })
		if report.Cluster == group.Cluster && i >= 0 {
			return report.Guesses[i]
		}
	}
	return ledger.Guess{}
}
