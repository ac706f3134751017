package bot

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/coverage"
)

// Reporter is an optional interface of a Collector. It watches its clusters and tells what is in trouble.
type Reporter interface {
	Reports() []Report
}

// Sampler is an optional interface of a Collector. It samples groups all the time, so that an incident needs fewer
// diagnoses while nothing changes.
type Sampler interface {
	// ReadSteadyHealth returns Well for a group that is in view and doesn't stand out, Unwell for one that has stood
	// still since a moment, and otherwise HealthUnknown.
	ReadSteadyHealth(cluster, group string, since time.Time) diagnose.HealthState
}

// Report is the trouble in one cluster.
type Report struct {
	Cluster string
	// Began is when the watch began. Complete says that all that was in trouble then has been found.
	Began    time.Time
	Complete bool
	// Completed is when the report became complete.
	Completed time.Time
	Troubles  []Trouble
	// Coverage says what the troubles rest on, and what is unseen.
	Coverage coverage.Cluster
}

// Trouble is a subject that a diagnosis has found unwell, or with an evicted member.
type Trouble struct {
	incident.Standing
	Signs []diagnose.SignKind
	// Found is when the watcher first knew.
	Found time.Time
	// Fall is set for a topic whose writes fell.
	Fall diagnose.FallenTopic
}
