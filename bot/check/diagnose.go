package check

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

// runDiagnosis makes a job's diagnosis, and stores its verdict and evidence.
func (s *Scheduler) runDiagnosis(ctx context.Context, job Job) {
	start := time.Now()
	timeout := s.chooseTimeout(job.Request)
	callCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	evidence, diagnosis, err := s.Diagnose(callCtx, job)
	verdict := Verdict{Job: job, Unsilenced: s.isSilenceGone(callCtx, job)}

	// Anybody may ask, so a command's log doesn't rewrite the group's history.
	remembered := diagnosis

	switch {
	case err != nil: // there is nothing to add
	case job.Log != nil:
		evidence, diagnosis, verdict.LogEffect = s.weighLog(evidence, diagnosis, *job.Log)
		if job.Purpose == PurposeLog {
			remembered = diagnosis
		}
	case job.Logs != nil:
		verdict.LogText = evidence.LogText
	case job.Incident != "":
		verdict.Traits = s.readTraits(evidence)
		verdict.Further, verdict.Failed = s.diagnoseFurther(ctx, job)
		if heldUp := evidence.Basics.HeldUp; heldUp != nil {
			verdict.HeldUp = heldUp.Names
		}
	}

	if ctx.Err() != nil {
		return // the server is stopping: the job stays stored, and the next start runs it again
	}

	var packed store.Packed
	if err == nil {
		packed, err = s.packEvidence(job, evidence, diagnosis)
	}

	// The verdict is stored with its job, but without the job's long inputs.
	verdict.Job.Logs = nil
	verdict.Job.Pasted = diagnose.LogText{}
	verdict.Job.Further = nil
	verdict.Job.Lines = nil
	verdict.Job.Earlier = nil

	if err != nil {
		verdict.Trouble = ExplainFailure(err, timeout)
	} else {
		verdict.Diagnosis = &diagnosis
		s.Episodes.NoteCause(remembered)

		if evidence.Mistyped() {
			verdict.Near = evidence.Near
		}
	}

	s.RecordDiagnosis(job, start, diagnosis, err)
	s.commitResult(ctx, func(tx *store.Tx) error { return s.storeVerdict(ctx, tx, verdict, packed) })
}

// RecordDiagnosis counts and logs a diagnosis.
func (s *Scheduler) RecordDiagnosis(job Job, start time.Time, diagnosis diagnose.Diagnosis, err error) {
	took := time.Since(start)
	cluster := s.Config().NameCluster(job.Request.Target.Cluster)

	result := "ok"
	if err != nil {
		result = "failed"
		s.Log.Error("no diagnosis", "cluster", cluster, "incident_id", job.Incident, "purpose", job.Purpose,
			"error", err, "took_ms", took.Milliseconds())
	} else {
		finding := diagnosis.Primary()
		s.Metrics.Verdicts.WithLabelValues(string(finding.Class), string(finding.Confidence)).Inc()
		s.Log.Info("diagnosed", "cluster", cluster, "incident_id", job.Incident, "purpose", job.Purpose,
			"class", string(finding.Class), "confidence", string(finding.Confidence), "subject", finding.Subject,
			"took_ms", took.Milliseconds())
	}

	s.Metrics.CheckSeconds.Observe(took.Seconds())
	s.Metrics.Checks.WithLabelValues(job.Purpose, result).Inc()
}

// Diagnose collects a job's evidence and classifies it. A panic in a rule or a collector becomes an error.
func (s *Scheduler) Diagnose(
	ctx context.Context, job Job,
) (evidence diagnose.Evidence, diagnosis diagnose.Diagnosis, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			s.Log.Error("a diagnosis broke",
				"incident_id", job.Incident, "panic", fmt.Sprint(cause), "stack", string(debug.Stack()))
			err = errors.New("the diagnosis broke")
		}
	}()

	if job.Logs != nil {
		evidence, err = s.readLogs(ctx, *job.Logs, job.Pasted)
	} else {
		evidence, err = s.collect(ctx, job)
		evidence = logs.AttachGiven(evidence, job.Lines)
		evidence.Earlier = s.recallEarlier(ctx, job, evidence)
	}
	if err != nil {
		return evidence, diagnosis, err
	}

	diagnosis = s.Classify(evidence, s.Limits)
	if len(diagnosis.Findings) == 0 {
		return evidence, diagnosis, errors.New("the diagnosis has no finding")
	}

	diagnosis.Chart = rules.Chart(evidence, diagnosis, s.Limits)
	return evidence, diagnosis, nil
}

// packEvidence encodes evidence for the store. That is done before the transaction, because nobody else can write while
// one is open, not even the webhook.
func (s *Scheduler) packEvidence(job Job, evidence diagnose.Evidence, diagnosis diagnose.Diagnosis) (store.Packed, error) {
	body, err := json.Marshal(evidence.Packed())
	if err != nil {
		return store.Packed{}, fmt.Errorf("encoding evidence: %w", err)
	}

	encodedDiagnosis, err := json.Marshal(diagnosis)
	if err != nil {
		return store.Packed{}, fmt.Errorf("encoding a diagnosis: %w", err)
	}

	owner := job.Incident
	if owner == "" {
		owner = job.ID
	}

	return store.Pack(store.Evidence{ID: job.ID, Incident: owner, Taken: s.Now(), Diagnosis: encodedDiagnosis, Body: body})
}

// storeVerdict replaces a job by its verdict in the inbox, and keeps the evidence. It does nothing if the job is gone.
func (s *Scheduler) storeVerdict(ctx context.Context, tx *store.Tx, verdict Verdict, evidence store.Packed) error {
	wasStored, err := tx.DropJob(ctx, verdict.Job.ID)
	if err != nil || !wasStored {
		return err
	}

	item, err := s.Inbox.NewItem(env.EventVerdict, verdict)
	if err != nil {
		return err
	}

	if err := tx.Put(ctx, item); err != nil {
		return err
	}

	if verdict.Diagnosis == nil {
		return nil
	}

	return tx.AddEvidence(ctx, evidence, s.Config().KeepEvidence, verdict.Job.Turns)
}

// ExplainFailure says why a diagnosis has failed, in a sentence that may be shown to people.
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

func (s *Scheduler) readTraits(evidence diagnose.Evidence) incident.Traits {
	traits := incident.ReadTraits(evidence, s.Limits)
	traits.Deleted = traits.Deleted || areAllDeleted(evidence)
	return traits
}

// areAllDeleted reports whether none of the topics that a diagnosis was asked about exists any more.
func areAllDeleted(evidence diagnose.Evidence) bool {
	topics := evidence.Silence
	if topics == nil {
		return false
	}

	found := len(topics.Silent) + len(topics.Unread) + len(topics.Written) + len(topics.Fallen) + len(topics.Settled)
	return found == 0 && evidence.TargetReading.Status == diagnose.StatusEmpty
}
