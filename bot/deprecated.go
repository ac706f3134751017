package bot

import (
	"context"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Diagnoser collects evidence and judges it.
//
// Deprecated: use [Collector]; the server judges by itself.
type Diagnoser interface {
	Diagnose(ctx context.Context, r diagnose.Request) (diagnose.Evidence, diagnose.Diagnosis, error)
}

// Twins is the former name of [DuplicateFinder].
//
// Deprecated: use [DuplicateFinder].
type Twins = DuplicateFinder

// HabitLearner is the former name of [ScheduleLearner].
//
// Deprecated: use [ScheduleLearner].
type HabitLearner = ScheduleLearner
