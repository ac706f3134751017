//go:build long

package service

import (
	"context"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/sim/found"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// diagnosisLog keeps what the rules have found, before an incident or a command makes anything of it.
type diagnosisLog struct {
	mu        sync.Mutex
	diagnoses []diagnose.Diagnosis
}

// attach records the diagnoses of a server's checks, its commands and its scanners.
func (l *diagnosisLog) attach(deps *bot.Deps) {
	classify := deps.Classify
	if classify == nil {
		classify = rules.Classify
	}

	deps.Classify = func(evidence diagnose.Evidence, limits diagnose.Limits) diagnose.Diagnosis {
		diagnosis := classify(evidence, limits)
		l.add(diagnosis)
		return diagnosis
	}

	for _, cluster := range deps.Collector.(*Clusters).byName {
		collect := cluster.scanner.collect
		cluster.scanner.collect = func(ctx context.Context, request diagnose.Request) diagnose.Evidence {
			evidence := collect(ctx, request)
			l.add(rules.Classify(evidence, deps.Limits))
			return evidence
		}
	}
}

func (l *diagnosisLog) add(diagnosis diagnose.Diagnosis) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.diagnoses = append(l.diagnoses, diagnosis)
}

// read returns what has been found so far, in a run that began at start.
func (l *diagnosisLog) read(start time.Time) []truth.Diagnosis {
	l.mu.Lock()
	defer l.mu.Unlock()

	return found.Read(l.diagnoses, start)
}
