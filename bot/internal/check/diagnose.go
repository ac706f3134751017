package check

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/givenlog"
)

func (s *Scheduler) runDiagnosis(ctx context.Context, j Job) {
	start := time.Now()
	call, cancel := context.WithTimeout(ctx, s.Config().LookTimeout)
	defer cancel()

	evidence, d, err := s.Diagnose(call, j)
	v := Verdict{Job: j, Unsilenced: s.isSilenceGone(call, j)}
	switch {
	case err != nil:
	case j.Log != nil:
		evidence, d, v.LogEffect = s.weighLog(evidence, d, *j.Log)
	case j.Logs != nil:
		v.LogText = evidence.LogText
	case j.Incident != "":
		v.Traits, v.Others = incident.ReadTraits(evidence, s.Limits), s.measureOthers(ctx, j)
		v.Traits.Deleted = v.Traits.Deleted || areAllDeleted(evidence)
		if held := evidence.Basics.HeldUp; held != nil {
			v.HeldUp = held.Names
		}
	}

	if ctx.Err() != nil {
		return // stopping: the row stays, the next start looks again
	}

	var packed store.Packed
	if err == nil {
		packed, err = s.pack(j, evidence, d)
	}

	v.Job.Logs, v.Job.Others, v.Job.Lines, v.Job.Earlier = nil, nil, nil, nil // they are long
	if err != nil {
		v.Trouble = ExplainFailure(err, s.Config().LookTimeout)
	} else {
		v.Diagnosis = &d
		s.Episodes.NoteCause(d)
		if evidence.Mistyped() {
			v.Near = evidence.Near
		}

		if j.Purpose == PurposeCommand {
			v.Started = findBrokerStart(evidence, s.Limits)
		}
	}

	s.RecordDiagnosis(j, start, d, err)
	s.finish(ctx, func(tx *store.Tx) error { return s.storeVerdict(ctx, tx, v, packed) })
}

// RecordDiagnosis counts and logs a diagnosis.
func (s *Scheduler) RecordDiagnosis(j Job, start time.Time, d diagnose.Diagnosis, err error) {
	took, result, cluster := time.Since(start), "ok", s.Config().NameCluster(j.Request.Target.Cluster)
	if err != nil {
		result = "failed"
		s.Log.Error("no diagnosis", "cluster", cluster, "incident_id", j.Incident, "purpose", j.Purpose, "error", err, "took_ms", took.Milliseconds())
	} else {
		f := d.Primary()
		s.Metrics.Verdicts.WithLabelValues(string(f.Class), string(f.Confidence)).Inc()
		s.Log.Info("diagnosed", "cluster", cluster, "incident_id", j.Incident, "purpose", j.Purpose, "class", string(f.Class),
			"confidence", string(f.Confidence), "subject", f.Subject, "took_ms", took.Milliseconds())
	}

	s.Metrics.LookSeconds.Observe(took.Seconds())
	s.Metrics.Looks.WithLabelValues(j.Purpose, result).Inc()
}

// Diagnose turns a panic in a rule or collector into an error.
func (s *Scheduler) Diagnose(ctx context.Context, j Job) (e diagnose.Evidence, d diagnose.Diagnosis, err error) {
	defer func() {
		if r := recover(); r != nil {
			s.Log.Error("a diagnosis broke", "incident_id", j.Incident, "panic", fmt.Sprint(r), "stack", string(debug.Stack()))
			err = errors.New("the diagnosis broke")
		}
	}()

	switch {
	case j.Logs != nil:
		e, err = s.readLogs(ctx, *j.Logs)
	case s.Diagnoser != nil:
		return s.askDiagnoser(ctx, j.Request)
	default:
		e, err = s.collect(ctx, j)
		e = givenlog.Attach(e, j.Lines)
		e.Earlier = j.Earlier
	}

	if err != nil {
		return e, d, err
	}

	if d = s.Classify(e, s.Limits); len(d.Findings) == 0 {
		err = errors.New("the diagnosis has no finding")
	} else {
		d.Chart = rules.Chart(e, d, s.Limits)
	}

	return e, d, err
}

// pack writes evidence down. It is done before the transaction: nobody else can
// write while that is open, not even the webhook.
func (s *Scheduler) pack(j Job, e diagnose.Evidence, d diagnose.Diagnosis) (store.Packed, error) {
	body, err := json.Marshal(e)
	if err != nil {
		return store.Packed{}, fmt.Errorf("encoding evidence: %w", err)
	}

	verdict, err := json.Marshal(d)
	if err != nil {
		return store.Packed{}, fmt.Errorf("encoding a diagnosis: %w", err)
	}

	owner := j.Incident
	if owner == "" {
		owner = j.ID
	}

	return store.Pack(store.Evidence{ID: j.ID, Incident: owner, Taken: s.Now(), Diagnosis: verdict, Body: body})
}

// storeVerdict: evidence, and the event, and no more row, at once.
func (s *Scheduler) storeVerdict(ctx context.Context, tx *store.Tx, v Verdict, evidence store.Packed) error {
	there, err := tx.DropLook(ctx, v.Job.ID)
	if err != nil || !there {
		return err
	}

	it, err := s.Inbox.NewItem(inbox.Verdict, v)
	if err != nil {
		return err
	}

	if err := tx.Put(ctx, it); err != nil || v.Diagnosis == nil {
		return err
	}

	return tx.AddEvidenceKeeping(ctx, evidence, s.Config().KeepEvidence, v.Job.Turns)
}

// ExplainFailure is a sentence that may be shown.
func ExplainFailure(err error, budget time.Duration) string {
	var safe interface{ Safe() string }
	switch {
	case errors.As(err, &safe):
		return safe.Safe()
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Sprintf("The sources gave no answer within %s.", budget)
	}

	return "The diagnosis could not be made; the bot's log has the reason."
}

// findBrokerStart is zero unless the target is a broker whose current metrics tell its start.
func findBrokerStart(e diagnose.Evidence, l diagnose.Limits) time.Time {
	const stale = 5 * time.Minute
	if e.Target.Broker == nil {
		return time.Time{}
	}

	e = e.Sorted()
	b := facts.New(&e, l).Broker(*e.Target.Broker)
	if b == nil || b.Start.IsZero() || b.Estimated || e.At.Sub(b.Scrapes.Last()) > stale {
		return time.Time{}
	}

	return b.Start
}

func (s *Scheduler) askDiagnoser(ctx context.Context, r diagnose.Request) (diagnose.Evidence, diagnose.Diagnosis, error) {
	e, d, err := s.Diagnoser.Diagnose(ctx, r)
	if err == nil && len(d.Findings) == 0 {
		err = errors.New("the diagnosis has no finding")
	}
	return e, d, err
}

// areAllDeleted reports whether none of the topics that a diagnosis was asked about exists any more.
func areAllDeleted(e diagnose.Evidence) bool {
	s := e.Silence
	return s != nil && len(s.Silent)+len(s.Unread)+len(s.Written)+len(s.Fallen)+len(s.Settled) == 0 && e.TargetReading.Status == diagnose.StatusEmpty
}
