package env

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// This file lists what the bot asks its collector for. A collector needs only [Collector]: the bot finds
// the rest by type assertions, and does without what is missing. So a changed signature would switch a feature off
// silently, and the program's own collector asserts [FullCollector] at compile time.

// Collector looks at a cluster. An error with a method Safe() string has text
// that may be shown; all others are only logged.
type Collector interface {
	Collect(ctx context.Context, r diagnose.Request) (diagnose.Evidence, error)
}

// ScheduleLearner is what a Collector may also be: it learns the groups' schedules, and the server
// keeps them across restarts.
type ScheduleLearner interface {
	TakeSchedules() []ledger.Schedule
	RestoreSchedules([]ledger.Schedule)
}

// Ignorer is what a Collector may also be: it knows whether a group is ignored.
type Ignorer interface {
	IsIgnored(cluster, group string) bool
}

// ChangeLogKeeper is what a Collector may also be: it has a change log for each cluster, which the server stores.
type ChangeLogKeeper interface {
	ChangeLogs() map[string]*changelog.ChangeLog
}

// Remembering is what a Collector may also be: it hands over what has unsettled consumer
// groups since the last call.
type Remembering interface {
	TakeEpisodes() []ledger.Episode
}

// OverrideTaker is what a Collector may also be: it judges groups by what people have said of them.
type OverrideTaker interface {
	SetOverrides(all []ledger.Override)
	// IsConfigured reports whether the configuration has a rule for a group. That wins over an override.
	IsConfigured(cluster, group string) bool
}

// TopicRuler is what a Collector may also be: it knows whether the configuration has a rule for a topic.
type TopicRuler interface {
	IsTopicConfigured(cluster, topic string) bool
}

// PlanTaker is what a Collector may also be: it keeps planned work out of the metrics that page.
type PlanTaker interface {
	SetPlans(all []ledger.Plan)
}

// ReaderWatcher is what a Collector may also be: it knows when a group last had a member, or committed.
type ReaderWatcher interface {
	LastRead(cluster, group string) time.Time
}

// NameLister is what a Collector may also be: it lists a cluster's names, for as long as the context lasts.
type NameLister interface {
	Names(ctx context.Context, cluster string) diagnose.Names
}

// NamesWait bounds the wait for names. Without them a word is taken as it was typed.
const NamesWait = 2 * time.Second

// Recaller is what a Collector may also be: where it would be late, it tells at once of a group that has stopped, or reads.
type Recaller interface {
	Recall(r diagnose.Request) (diagnose.Evidence, bool)
	RecallReading(r diagnose.Request) (diagnose.Evidence, bool)
}

// FullCollector is a Collector that can do everything here.
type FullCollector interface {
	Budgeter
	Collector
	ScheduleLearner
	Ignorer
	ChangeLogKeeper
	OverrideTaker
	NameLister
	PlanTaker
	ReaderWatcher
	Recaller
	Remembering
	TopicRuler
}

// Budgeter knows how many times the usual time a request needs, which is more than once for a big group.
type Budgeter interface {
	CountBudgets(r diagnose.Request) int
}
