package check

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/lookup"
)

// maxLookupLines keeps a list short enough for a phone. The terminal prints all of it.
const maxLookupLines = 25

// runLookup answers a job's plain questions. Only the answer is stored: the evidence lists a whole cluster.
func (s *Scheduler) runLookup(ctx context.Context, job Job) {
	start := time.Now()
	timeout := s.chooseTimeout(job.Request)
	callCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	evidence, err := s.Collector.Collect(callCtx, job.Request)
	if ctx.Err() != nil {
		return // the server is stopping: the job stays stored, and the next start runs it again
	}

	verdict := Verdict{Job: job}
	if err != nil {
		s.Log.Error("no lookup", "cluster", job.Request.Target.Cluster, "error", err, "took_ms", time.Since(start).Milliseconds())
		verdict.Trouble = ExplainFailure(err, timeout)
	} else {
		answer, _ := lookup.Answer(evidence, job.Lookups, lookup.Place{MostLines: maxLookupLines, IsHidden: s.findHidden(job)})
		verdict.Answer = &answer
	}

	s.commitResult(ctx, func(tx *store.Tx) error { return s.storeVerdict(ctx, tx, verdict, store.Packed{}) })
}

// findHidden returns what tells the groups and topics that are private to another channel than a job's.
func (s *Scheduler) findHidden(job Job) func(diagnose.Subject) bool {
	cfg := s.Config()
	if len(cfg.Teams) == 0 {
		return nil
	}

	isHidden := map[diagnose.Subject]bool{} // a topic is asked for once for each partition
	return func(subject diagnose.Subject) bool {
		if _, isKnown := isHidden[subject]; !isKnown {
			owned := incident.Subject{Kind: incident.SubjectKind(subject.Kind), Name: subject.Name}
			isHidden[subject] = cfg.FindOwningTeam(job.Request.Target.Cluster, owned).IsHiddenFrom(job.Channel)
		}

		return isHidden[subject]
	}
}
