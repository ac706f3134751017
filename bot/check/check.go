// Package check runs the jobs that wait for the network, beside the worker: diagnoses, and questions and silences for
// Alertmanager. A job is stored until its result is in the inbox, so a crash repeats it.
package check

import (
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
)

// Deps are a Scheduler's neighbours. They mean what they do in bot.Deps.
type Deps struct {
	env.Env
	Episodes *memory.Episodes

	Collector env.Collector
	Classify  func(diagnose.Evidence, diagnose.Limits) diagnose.Diagnosis
	Limits    diagnose.Limits

	Asker    Asker
	Silencer Silencer
	Files    Files
}

// Scheduler runs the stored jobs, the most urgent first.
type Scheduler struct {
	Deps
	wake env.Signal
	pace *calls.Pace
}

// New returns a Scheduler that doesn't run yet.
func New(deps Deps) *Scheduler {
	cfg := deps.Config()
	return &Scheduler{
		Deps: deps,
		wake: env.NewSignal(),
		pace: calls.NewPace(cfg.Parallel, cfg.CheckTimeout/3),
	}
}

// Wake says that there may be new jobs.
func (s *Scheduler) Wake() { s.wake.Wake() }
