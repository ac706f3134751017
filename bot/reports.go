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
