package history

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// Summary is an incident in one line. Its JSON form is that of `incident list -o json`.
type Summary struct {
	ID      string `json:"id"`
	Cluster string `json:"cluster"`
	// Team owns it, if any does.
	Team string `json:"team,omitempty"`
	// Subject is what it is about: "group orders".
	Subject string `json:"subject"`
	// OtherGroups names, in words, the groups that shared its card.
	OtherGroups string `json:"-"`
	// FirstCause is the class of its first occurrence, where it came back with another.
	FirstCause diagnose.Class `json:"-"`
	// Alert is the worst that fired.
	Alert string `json:"alert"`
	// Began and Ended are the first alert's begin and the last one's end; Ended is missing
	// while it fires, and where nobody heard of an end.
	Began time.Time `json:"began"`
	Ended time.Time `json:"ended,omitzero"`
	// Times is how often it fired, Seconds how long in all.
	Times      int                 `json:"times"`
	Seconds    int                 `json:"seconds"`
	Headline   string              `json:"headline"`
	Class      diagnose.Class      `json:"class,omitempty"`
	Confidence diagnose.Confidence `json:"confidence,omitempty"`
	State      Status              `json:"state"`
	// PlannedBy is who had planned the work that covered all of its trouble; missing without such a plan.
	PlannedBy string `json:"planned_by,omitempty"`
	// Closed is missing unless somebody closed its card. State then still tells whether the trouble goes on.
	Closed Closure `json:"closed,omitzero"`
	// Urgency is the colour of its card. It is missing where the card was not read.
	Urgency diagnose.Urgency `json:"urgency,omitempty"`
}

// Lasted is how long it fired in all.
func (s Summary) Lasted() time.Duration { return time.Duration(s.Seconds) * time.Second }

// TakeCard gives the summary the urgency of an incident's card, and its headline while the incident is open. Afterwards
// the cause tells more than a card's "has recovered".
func (s *Summary) TakeCard(state incident.State, card wording.Title) {
	s.Urgency = card.Urgency
	if state.IsOpen() {
		s.Headline = card.Headline
	}
}

// Record is everything that is kept of an incident.
type Record struct {
	Summary
	Incident incident.State
	Story    []incident.Entry
	// Occurrences are oldest first.
	Occurrences []Occurrence
	// Checks are the kept diagnoses, oldest first.
	Checks []Check
}

// Check is one diagnosis with the evidence that it rests on, as JSON.
type Check struct {
	At        time.Time
	Diagnosis diagnose.Diagnosis
	Evidence  []byte
	// IsTurn says that it changed the card's cause or colour. Earlier releases didn't note that.
	IsTurn bool
}

// Query says which incidents to list: those of a Cluster, about a Subject, and none that
// had ended before Since. What isn't said doesn't matter.
type Query struct {
	Since   time.Time
	Cluster string
	Subject incident.Subject
	// Most bounds the list, 0 = all.
	Most int
	// ReadTitle has each summary say what its card says. It is nil for a list of causes alone.
	ReadTitle func(incident.State) wording.Title
}

// errEnough ends a list that is long enough.
var errEnough = errors.New("enough")

// List returns incidents, newest first. Those that only gathered alerts, and those that
// became part of another one before anybody saw them, are none.
func List(ctx context.Context, s *store.Store, q Query, now time.Time) ([]Summary, error) {
	return ListFitting(ctx, s, q, now, func(incident.State) bool { return true })
}

// ListFitting is [List] with a further condition.
func ListFitting(ctx context.Context, s *store.Store, q Query, now time.Time, fits func(incident.State) bool) ([]Summary, error) {
	var texts []string
	if q.Subject.Name != "" {
		name, err := json.Marshal(q.Subject)
		if err != nil {
			return nil, fmt.Errorf("encoding a subject: %w", err)
		}
		texts = []string{string(name)}
	}

	var found []incident.State
	err := s.EachIncident(ctx, q.Since, texts, func(i store.Incident) error {
		var st incident.State
		if err := json.Unmarshal(i.Body, &st); err != nil {
			return fmt.Errorf("reading incident %s: %w", i.ID, err)
		}

		inCluster := q.Cluster == "" || st.Cluster == q.Cluster
		isAsked := inCluster && (q.Subject == incident.Subject{} || st.About(q.Subject))
		isOwnIncident := !st.IsList() && st.Into == "" && !st.Hidden
		isRecent := st.Ended.IsZero() || !st.Ended.Before(q.Since)
		isListed := isOwnIncident && isRecent

		if isAsked && fits(st) && isListed {
			found = append(found, st)
		}

		if len(found) == q.Most && q.Most > 0 {
			return errEnough
		}

		return nil
	})

	if err != nil && !errors.Is(err, errEnough) {
		return nil, err
	}

	out := make([]Summary, 0, len(found))
	for _, st := range found {
		sum, err := summary(ctx, s, st, now)
		if err != nil {
			return nil, err
		}

		if q.ReadTitle != nil {
			sum.TakeCard(st, q.ReadTitle(st))
		}
		out = append(out, sum)
	}

	return out, nil
}

// ReadUnclosed returns the incidents that aren't closed, for all but the worker, which has them in its index.
func ReadUnclosed(ctx context.Context, s *store.Store) ([]incident.State, error) {
	rows, err := s.Incidents(ctx, string(incident.Closed))
	if err != nil {
		return nil, err
	}

	all := make([]incident.State, len(rows))
	for i, row := range rows {
		if err := json.Unmarshal(row.Body, &all[i]); err != nil {
			return nil, fmt.Errorf("reading incident %s: %w", row.ID, err)
		}
	}

	return all, nil
}

// Read returns one incident; ok is false when there is none.
func Read(ctx context.Context, s *store.Store, id string, now time.Time) (r Record, ok bool, err error) {
	return readRecord(ctx, s, id, now, s.EvidenceOf)
}

// ReadWithoutEvidence is [Read] with [Check.Evidence] left empty. A large group's takes hundreds of megabytes in all.
func ReadWithoutEvidence(ctx context.Context, s *store.Store, id string, now time.Time) (r Record, ok bool, err error) {
	return readRecord(ctx, s, id, now, s.DiagnosesOf)
}

// checksReader returns what is kept of an incident's diagnoses, oldest first.
type checksReader func(ctx context.Context, incident string) ([]store.Evidence, error)

func readRecord(ctx context.Context, s *store.Store, id string, now time.Time, readChecks checksReader) (r Record, ok bool, err error) {
	row, ok, err := s.Incident(ctx, id)
	if err != nil || !ok {
		return r, false, err
	}

	if err := json.Unmarshal(row.Body, &r.Incident); err != nil {
		return r, false, fmt.Errorf("reading incident %s: %w", id, err)
	}
	if r.Summary, err = summary(ctx, s, r.Incident, now); err != nil {
		return r, false, err
	}
	if r.Story, err = Timeline(ctx, s, id); err != nil {
		return r, false, err
	}

	if r.Occurrences, err = readOccurrences(ctx, s, r); err != nil {
		return r, false, err
	}

	kept, err := readChecks(ctx, id)
	if err != nil {
		return r, false, err
	}

	for _, k := range kept {
		l := Check{At: k.Taken, Evidence: k.Body, IsTurn: slices.Contains(r.Incident.Turns, k.ID)}
		if err := json.Unmarshal(k.Diagnosis, &l.Diagnosis); err != nil {
			return r, false, fmt.Errorf("reading a diagnosis of %s: %w", id, err)
		}
		r.Checks = append(r.Checks, l)
	}

	return r, true, nil
}

// Timeline is what has happened to an incident, oldest first.
func Timeline(ctx context.Context, s *store.Store, id string) ([]incident.Entry, error) {
	rows, err := s.HappenedTo(ctx, id)
	if err != nil {
		return nil, err
	}

	var out []incident.Entry
	for _, h := range rows {
		var e incident.Entry
		if err := json.Unmarshal(h.Body, &e); err != nil {
			return nil, fmt.Errorf("reading what happened to %s: %w", id, err)
		}
		out = append(out, maskPeoplesText(e))
	}

	return out, nil
}

// maskPeoplesText masks what an earlier release stored as it was typed.
func maskPeoplesText(e incident.Entry) incident.Entry {
	if e.What == incident.NoteMade {
		e.Text = secret.Mask(e.Text)
	}
	if e.Correction != nil {
		e.Correction.Words = secret.Mask(e.Correction.Words)
	}
	if e.Plan != nil {
		e.Plan.Words = secret.Mask(e.Plan.Words)
	}

	return e
}

func summary(ctx context.Context, s *store.Store, st incident.State, now time.Time) (Summary, error) {
	fired, err := s.OccurrencesOf(ctx, st.ID)
	if err != nil {
		return Summary{}, err
	}

	out := Summary{ID: st.ID, Cluster: st.Cluster, Team: st.Owner.Team, Times: st.Occurrence, State: statusOf(st)}
	out.Began, out.Ended = st.Span()
	if d := st.Closure(); d != nil {
		out.Closed = Closure{By: d.By, Command: d.Kind, At: d.At}
	}

	lasted := time.Duration(0)
	for i, o := range fired {
		if i == 0 {
			out.Began = o.Started
		}

		switch {
		case !o.Ended.IsZero():
			lasted += o.Ended.Sub(o.Started)
		case out.State == EndUnknown, out.State == NoNews:
			lasted += st.News.Last.Sub(o.Started) // at least
		default:
			lasted += now.Sub(o.Started)
		}
	}

	out.Seconds = int(lasted / time.Second)
	worst := -1
	for _, a := range st.ListAlerts() {
		if a.Rank() > worst {
			worst = a.Rank()
			out.Alert = a.Name
		}
	}

	if len(st.Cases) > 0 {
		out.Subject = st.Lead().Subject.String()
		out.Alert = cmp.Or(out.Alert, st.Lead().Origin().Name)
	}

	out.setCause(st)
	if plan := st.Lead().Episode.Plan; plan != nil {
		out.PlannedBy = plan.By
		out.Headline = say.Upper(NamePlan(*plan)) + " on " + out.Subject
	}

	if len(fired) > 1 && diagnose.Class(fired[0].Class) != out.Class {
		out.FirstCause = diagnose.Class(fired[0].Class)
	}

	out.OtherGroups = nameOtherGroups(st, out.Subject)
	return out, nil
}

func nameOtherGroups(st incident.State, lead string) string {
	var names []string
	for _, sub := range st.ListSubjects() {
		if sub.Kind == incident.SubjectGroup && sub.String() != lead && !st.IsList() {
			names = append(names, sub.Name)
		}
	}

	if len(names) == 0 {
		return ""
	}

	return say.Some(names, len(names))
}

// setCause names the cause by the verdict that stands, or the last one that stood. An alert that came
// back for no trouble doesn't erase it.
func (s *Summary) setCause(st incident.State) {
	for _, v := range slices.Backward(st.Lead().Verdicts) {
		if v.Class.Decides() && v.At.Before(st.Since) && !st.IsTroubled() && st.Diagnosis() != nil && !st.Diagnosis().Primary().Class.Decides() {
			s.Headline = v.Headline
			s.Class = v.Class
			s.Confidence = v.Confidence
			return
		}
	}

	if st.Diagnosis() != nil {
		f := st.Diagnosis().Primary()
		s.Headline = f.Headline
		s.Class = f.Class
		s.Confidence = f.Confidence

		if f.Past != "" && s.State == Over {
			s.Headline = f.Past
		}
		if f.Subject != "" && f.Class.Decides() {
			s.Subject = f.Subject
		}

		return
	}

	s.Headline = s.Alert + ", and I never found out why"
}
