package bot

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/givenlog"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// lookJob is a diagnosis to make, or a question to the sender's API. It is
// stored until its result is in the inbox, so a crash repeats it.
type lookJob struct {
	ID       string           `json:"id"`
	Purpose  string           `json:"purpose"`
	Incident string           `json:"incident,omitempty"`
	Seq      int64            `json:"seq,omitempty"`
	Request  diagnose.Request `json:"request"`
	// Others are measured besides, and with OnlyOthers instead of, the request.
	Others     []incident.Other `json:"others,omitempty"`
	OnlyOthers bool             `json:"only_others,omitempty"`
	// Ask are the fingerprints of a question.
	Ask []string `json:"ask,omitempty"`
	// Silence is set where Alertmanager has to be told something.
	Silence *silenceOrder `json:"silence,omitempty"`
	Expiry  *expiryOrder  `json:"expiry,omitempty"`
	// SilencedUntil is the end of a silence on its pages, which somebody may have expired in Alertmanager.
	SilencedUntil time.Time `json:"silenced_until,omitzero"`
	// Logs is the message to read instead of a cluster.
	Logs *slack.Shortcut `json:"logs,omitempty"`
	// Lines are those of the incident's logs, and Log is a further one to weigh.
	Lines []diagnose.LogFinding `json:"lines,omitempty"`
	Log   *offeredLog           `json:"log,omitempty"`
}

// The purposes, most urgent first.
const (
	purposeFirst   = "first"
	purposeCommand = "command"
	purposeAsk     = "still_firing"
	purposeAgain   = "again"
	purposeSilence = "silence"
	purposeAPI     = "api"
	purposeLog     = "log"
)

func purpose(first bool) string {
	if first {
		return purposeFirst
	}
	return purposeAgain
}

func priority(purpose string) int {
	for i, p := range []string{purposeFirst, purposeCommand, purposeSilence, purposeAsk} {
		if p == purpose || p == purposeCommand && purpose == purposeLog {
			return i
		}
	}
	return 4
}

// verdictEvent is the result of a lookJob, as it stands in the inbox.
type verdictEvent struct {
	Job       lookJob             `json:"job"`
	Diagnosis *diagnose.Diagnosis `json:"diagnosis,omitempty"`
	Trouble   string              `json:"trouble,omitempty"`
	Traits    incident.Traits     `json:"traits,omitzero"`
	Others    []incident.Standing `json:"others,omitempty"`
	// Unsilenced says that Alertmanager no longer has the job's silence.
	Unsilenced bool `json:"unsilenced,omitempty"`
	// HeldUp are the groups that the brokers don't serve.
	HeldUp []string `json:"held_up,omitempty"`
	// Near are the names that a question may have meant, where there is none such.
	Near []string `json:"near,omitempty"`
	// Started is when the broker that a question is about last started.
	Started time.Time `json:"started,omitzero"`
	// LogText is what a message's lines and files hold, and LogEffect what the job's log has done to the diagnosis.
	LogText   diagnose.LogText `json:"log_text,omitzero"`
	LogEffect givenlog.Effect  `json:"log_effect,omitempty"`
}

type askedEvent struct {
	Incident string `json:"incident"`
	incident.Asked
}

func (b *batch) addLook(j lookJob) {
	now := b.now
	b.inTransaction(func(ctx context.Context, tx *store.Tx) error {
		body, err := json.Marshal(j)
		if err != nil {
			return fmt.Errorf("encoding a diagnosis to make: %w", err)
		}
		return tx.AddLook(ctx, store.Look{ID: j.ID, Priority: priority(j.Purpose), Due: now, Body: body})
	})
}

// runDiagnoses makes diagnoses, some at a time, until the server stops.
func (s *Server) runDiagnoses(ctx context.Context) {
	running := map[string]bool{}
	ended := make(chan string, s.cfg().Parallel)
	for {
		s.startLooks(ctx, running, ended)
		select {
		case id := <-ended:
			delete(running, id)
		case <-s.wakeLook:
		case <-time.After(time.Second):
		case <-s.quit:
		case <-ctx.Done():
		}
		if s.stopping(ctx) {
			for range running {
				<-ended
			}
			return
		}
	}
}

// startLooks fills the free places. What runs is still in the store, so as many
// rows as may run, plus those that run, hold every candidate.
func (s *Server) startLooks(ctx context.Context, running map[string]bool, ended chan<- string) {
	if len(running) >= s.cfg().Parallel || s.stopping(ctx) {
		return
	}
	rows, err := s.store.Looks(ctx, s.cfg().Parallel+len(running))
	if err != nil {
		s.metrics.storeError(err)
		s.deps.Log.Error("diagnoses to make could not be read", "error", err)
		return
	}
	for _, r := range rows {
		if running[r.ID] || len(running) >= s.cfg().Parallel || s.holdsBack(r, len(running)) {
			continue
		}
		running[r.ID] = true
		go func() {
			defer func() { ended <- r.ID }()
			s.runLook(ctx, r)
		}()
	}
}

func (s *Server) runLook(ctx context.Context, r store.Look) {
	var j lookJob
	if err := json.Unmarshal(r.Body, &j); err != nil {
		s.deps.Log.Error("a diagnosis to make could not be read and was dropped", "error", err)
		s.finish(ctx, func(tx *store.Tx) error { _, err := tx.DropLook(ctx, r.ID); return err })
		return
	}
	switch {
	case j.Purpose == purposeAsk:
		s.askSender(ctx, j)
	case j.Silence != nil:
		s.makeSilences(ctx, j)
	case j.Expiry != nil:
		s.expireSilences(ctx, j)
	case j.OnlyOthers:
		if v := (verdictEvent{Job: j, Others: s.measureOthers(ctx, j)}); ctx.Err() == nil {
			s.finish(ctx, func(tx *store.Tx) error { return s.storeVerdict(ctx, tx, v, store.Packed{}) })
		}
	default:
		s.diagnose(ctx, j)
	}
}

func (s *Server) diagnose(ctx context.Context, j lookJob) {
	start := time.Now()
	call, cancel := context.WithTimeout(ctx, s.cfg().LookTimeout)
	defer cancel()
	evidence, d, err := s.safely(call, j)
	v := verdictEvent{Job: j, Unsilenced: s.isSilenceGone(call, j)}
	switch {
	case err != nil:
	case j.Log != nil:
		evidence, d, v.LogEffect = s.weighLog(evidence, d, *j.Log)
	case j.Logs != nil:
		v.LogText = evidence.LogText
	case j.Incident != "":
		v.Traits, v.Others = incident.ReadTraits(evidence, s.deps.Limits), s.measureOthers(ctx, j)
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
	v.Job.Logs, v.Job.Others, v.Job.Lines = nil, nil, nil // they are long
	if err != nil {
		v.Trouble = trouble(err, s.cfg().LookTimeout)
	} else {
		v.Diagnosis = &d
		s.note(d)
		if evidence.Mistyped() {
			v.Near = evidence.Near
		}
		if j.Purpose == purposeCommand {
			v.Started = findBrokerStart(evidence, s.deps.Limits)
		}
	}
	s.looked(j, start, d, err)
	s.finish(ctx, func(tx *store.Tx) error { return s.storeVerdict(ctx, tx, v, packed) })
}

// looked counts and logs a diagnosis.
func (s *Server) looked(j lookJob, start time.Time, d diagnose.Diagnosis, err error) {
	took, result, cluster := time.Since(start), "ok", s.cfg().nameCluster(j.Request.Target.Cluster)
	if err != nil {
		result = "failed"
		s.deps.Log.Error("no diagnosis", "cluster", cluster, "incident_id", j.Incident, "purpose", j.Purpose, "error", err, "took_ms", took.Milliseconds())
	} else {
		f := d.Primary()
		s.metrics.verdicts.WithLabelValues(string(f.Class), string(f.Confidence)).Inc()
		s.deps.Log.Info("diagnosed", "cluster", cluster, "incident_id", j.Incident, "purpose", j.Purpose, "class", string(f.Class),
			"confidence", string(f.Confidence), "subject", f.Subject, "took_ms", took.Milliseconds())
	}
	s.metrics.lookSeconds.Observe(took.Seconds())
	s.metrics.looks.WithLabelValues(j.Purpose, result).Inc()
}

// safely turns a panic in a rule or collector into an error.
func (s *Server) safely(ctx context.Context, j lookJob) (e diagnose.Evidence, d diagnose.Diagnosis, err error) {
	defer func() {
		if r := recover(); r != nil {
			s.deps.Log.Error("a diagnosis broke", "incident_id", j.Incident, "panic", fmt.Sprint(r), "stack", string(debug.Stack()))
			err = errors.New("the diagnosis broke")
		}
	}()
	switch {
	case j.Logs != nil:
		e, err = s.readLogs(ctx, *j.Logs)
	case s.deps.Diagnoser != nil:
		return s.askDiagnoser(ctx, j.Request)
	default:
		e, err = s.collect(ctx, j)
		e = givenlog.Attach(e, j.Lines)
	}
	if err != nil {
		return e, d, err
	}
	if d = s.deps.Classify(e, s.deps.Limits); len(d.Findings) == 0 {
		err = errors.New("the diagnosis has no finding")
	} else {
		d.Chart = rules.Chart(e, d, s.deps.Limits)
	}
	return e, d, err
}

// pack writes evidence down. It is done before the transaction: nobody else can
// write while that is open, not even the webhook.
func (s *Server) pack(j lookJob, e diagnose.Evidence, d diagnose.Diagnosis) (store.Packed, error) {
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
	return store.Pack(store.Evidence{ID: j.ID, Incident: owner, Taken: s.deps.Now(), Diagnosis: verdict, Body: body})
}

// storeVerdict: evidence, and the event, and no more row, at once.
func (s *Server) storeVerdict(ctx context.Context, tx *store.Tx, v verdictEvent, evidence store.Packed) error {
	there, err := tx.DropLook(ctx, v.Job.ID)
	if err != nil || !there {
		return err
	}
	it, err := s.item(itemVerdict, v)
	if err != nil {
		return err
	}
	if err := tx.Put(ctx, it); err != nil || v.Diagnosis == nil {
		return err
	}
	return tx.AddEvidence(ctx, evidence, s.cfg().KeepEvidence)
}

// finish commits a result, however long it takes: the work was done.
func (s *Server) finish(ctx context.Context, do func(*store.Tx) error) {
	for {
		err := s.store.Update(ctx, "storing a result", do)
		if err == nil || s.stopping(ctx) {
			return
		}
		s.noteFailedWrite(err)
		s.deps.Log.Error("a result was not kept, trying again", "reason", storeReason(err), "error", err)
		s.sleep(ctx, time.Second, nil)
	}
}

func (s *Server) askSender(ctx context.Context, j lookJob) {
	e := askedEvent{Incident: j.Incident}
	if s.deps.Asker != nil {
		ask, cancel := context.WithTimeout(ctx, s.cfg().LookTimeout)
		defer cancel()
		var err error
		if e.Asked, err = s.deps.Asker.StillFiring(ask, j.Ask); err != nil {
			s.deps.Log.Warn("nobody could say whether it still fires", "incident_id", j.Incident, "error", err)
			e.Asked = incident.Asked{}
		}
	}
	if ctx.Err() != nil {
		return
	}
	finishJob(ctx, s, j, itemAsked, e)
}

// finishJob replaces a job by the event that tells what became of it.
func finishJob[E askedEvent | silencedEvent | expiredEvent](ctx context.Context, s *Server, j lookJob, kind string, e E) {
	s.finish(ctx, func(tx *store.Tx) error {
		there, err := tx.DropLook(ctx, j.ID)
		if err != nil || !there {
			return err
		}
		it, err := s.item(kind, e)
		if err != nil {
			return err
		}
		return tx.Put(ctx, it)
	})
}

// trouble is a sentence that may be shown.
func trouble(err error, budget time.Duration) string {
	var safe interface{ Safe() string }
	switch {
	case errors.As(err, &safe):
		return safe.Safe()
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Sprintf("The sources gave no answer within %s.", budget)
	}
	return "The diagnosis could not be made; the bot's log has the reason."
}

// backdateOnset gives a diagnosis the onset of its incident. Trouble that is found after the recovery has its own.
func backdateOnset(st incident.State, d diagnose.Diagnosis) diagnose.Diagnosis {
	if !st.Gone.IsZero() {
		return d
	}
	began, _ := st.Span()
	return journal.Backdate(d, journal.Earliest(began, journal.RecallOnset(st.Diagnosis, d)))
}

// verdict takes a result in: for the incident, and for those who asked.
func (b *batch) verdict(ctx context.Context, v verdictEvent) {
	weighsLog := v.Job.Log != nil // chat decides what that does to the incident
	if st, ok := b.incident(v.Job.Incident); ok && !weighsLog {
		b.applyVerdict(ctx, st, v)
	}

	b.answerVerdict(ctx, v)
}

// answerVerdict answers whoever gave the diagnosis' log, or else those who waited for it.
func (b *batch) answerVerdict(ctx context.Context, v verdictEvent) {
	if v.Job.Log != nil {
		b.takeWeighedLog(v)
		return
	}
	b.answerAsks(ctx, v)
}

func (b *batch) applyVerdict(ctx context.Context, st incident.State, v verdictEvent) {
	if v.Unsilenced && findPageSilenceEnd(st).Equal(v.Job.SilencedUntil) {
		st = b.step(st, incident.SilenceExpired{})
	}
	first := st.FirstAt.IsZero()
	var e incident.Event = incident.LookFailed{Seq: v.Job.Seq, Trouble: v.Trouble}
	switch {
	case v.Diagnosis != nil:
		d := backdateOnset(st, *v.Diagnosis)
		found := incident.Diagnosed{Seq: v.Job.Seq, Diagnosis: d, Worked: b.s.worked(st, d), Skipped: b.s.skipped(st, d)}
		e = incident.Examined{Diagnosed: found, Unseen: b.s.listUnseenSteps(st, d), Traits: v.Traits, Others: v.Others,
			OutageAt: b.s.index.FindOutage(st), OutageFrom: b.s.index.FindOutageStart(st), Beginnings: b.s.listBeginnings(st),
			EndedBefore: b.s.index.FindLastRecovery(st)}
	case v.Job.OnlyOthers:
		e = incident.Examined{Diagnosed: incident.Diagnosed{Seq: v.Job.Seq}, Others: v.Others}
	}
	t := b.stepAndTouch(st, e)
	if first && !t.st.FirstAt.IsZero() && !t.st.Hidden {
		took := t.st.FirstAt.Sub(t.st.Opened)
		b.afterCommit(func() { b.s.metrics.verdictSeconds.Observe(took.Seconds()) })
		if !b.mergeByCause(ctx, t) {
			b.sameAgain(ctx, t)
		}
	} else if st.Lead == (incident.Subject{}) && t.st.Lead != st.Lead { // the group that it has found may have a card
		b.mergeByCause(ctx, t)
	}
	b.absorb(ctx, t.st)
	b.followIgnoreRules(t)
	b.tellHeldUpOwners(ctx, t.st, v.HeldUp)
}

// worked lists the done steps of which a diagnosis shows that they worked.
func (s *Server) worked(st incident.State, fresh diagnose.Diagnosis) []string {
	var out []string
	for _, d := range st.Done {
		if !d.Pending() {
			continue
		}
		ok, err := s.cfg().playbooks.Worked(d.Class, d.Step, fresh)
		if err != nil {
			s.deps.Log.Warn("whether a step has worked can't be told", "incident_id", st.ID, "step", d.Step, "error", err)
		}
		if ok {
			out = append(out, d.Step)
		}
	}
	return out
}

// stepToButton is how long before pressing Done somebody may have carried a step out.
const stepToButton = 10 * time.Minute

// listUnseenSteps lists the done steps whose own effect a diagnosis doesn't show. An effect is a step's only if it came
// after the trouble had a card, and after the step before.
func (s *Server) listUnseenSteps(st incident.State, fresh diagnose.Diagnosis) (unseen []string) {
	after := st.Since
	for _, d := range st.Done {
		from := slices.MaxFunc([]time.Time{st.Since, after, d.At.Add(-stepToButton)}, time.Time.Compare)
		if d.Pending() && !s.cfg().playbooks.ShowsEffect(d.Class, d.Step, fresh, from, d.At) {
			unseen = append(unseen, d.Step)
		}
		if d.Wait > 0 {
			after = d.At
		}
	}
	return unseen
}

// skipped is the title of the step that was shown, if it doesn't apply any more although the
// cause is the same. It is empty for the others.
func (s *Server) skipped(st incident.State, fresh diagnose.Diagnosis) string {
	if st.Diagnosis == nil || st.Advised().Primary().Class != fresh.Primary().Class {
		return ""
	}
	shown, ok := s.cfg().playbooks.Next(*st.Advised(), st.DoneSteps())
	if !ok || slices.ContainsFunc(s.cfg().playbooks.Steps(fresh), func(x playbooks.Step) bool { return x.ID == shown.ID }) {
		return ""
	}
	return shown.Title
}

func (b *batch) asked(e askedEvent) {
	if st, ok := b.incident(e.Incident); ok {
		b.step(st, e.Asked)
	}
}
