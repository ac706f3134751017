package playbooks

import (
	"encoding/json"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// NewReport joins a diagnosis and its next step for machines. done are the ids
// of steps already done, none on the command line.
func NewReport(d diagnose.Diagnosis, s *Set, done []string) Report {
	step, _ := s.Next(d, done)
	return Report{Diagnosis: d, NextStep: step}
}

// ReportAnswer is the answer to a question as Slack gives it, for machines. The view needs a diagnosis.
func (s *Set) ReportAnswer(view wording.View) Report {
	verdict := wording.ReadAnswer(s.Fill(view, nil))

	return Report{
		Diagnosis: *view.Diagnosis, Verdict: verdict, NextStep: verdict.Step, OpenIncidents: view.OpenIncidents,
	}
}

// WhyUnread says of Kafka and Prometheus why neither could be read, a line each.
func WhyUnread(e diagnose.Evidence) []string {
	var lines []string
	for _, x := range []struct {
		what string
		r    diagnose.Reading
	}{{"Kafka", e.Cluster.Reading}, {"Prometheus", e.Metrics.Reading}} {
		text := x.what + ": " + x.r.Known().Words()
		for _, more := range []string{x.r.Error, x.r.Hint} {
			if more != "" {
				text += "; " + richtext.Clean(more, 300)
			}
		}

		lines = append(lines, text)
	}

	return lines
}

// MarshalJSON writes the contract: its keys in their documented order, null for
// what the question does not name, lists that are never null. Keys beyond the
// contract come last.
func (r Report) MarshalJSON() ([]byte, error) {
	out := reportJSON{
		Schema: r.Schema, At: r.At.UTC(), Target: targetJSON{
			Cluster: r.Target.Cluster, Broker: r.Target.Broker,
			Group: orNull(r.Target.Group), Topic: orNull(r.Target.Topic),
		},
		Findings: []findingJSON{}, RuledOut: r.RuledOut, BlindSpots: []blindJSON{},
		NextStep: r.NextStep, NextCheck: r.NextCheckSeconds, NotJudged: r.NotJudged, Blast: r.Blast, Partitions: r.Partitions,
		Health: r.Health, Survey: r.Survey, HistoryFrom: r.HistoryFrom, OpenIncidents: r.OpenIncidents, Changes: r.Changes, RelatedEvidence: r.RelatedEvidence,
		Observations: r.Observations, Topic: r.Topic, ErrorName: r.ErrorName, ErrorNote: r.ErrorNote,
		MorePartitions: r.MorePartitions, MoreStandingOut: r.MoreStandingOut, FurthestBehind: r.FurthestBehind, Evictions: r.Evictions,
		Verdict: r.Verdict,
	}

	for _, f := range r.Findings {
		out.Findings = append(out.Findings, finding(f))
	}

	for _, b := range r.BlindSpots {
		out.BlindSpots = append(out.BlindSpots, blindJSON{b.Reading, b.Status, orEmpty(b.LeavesOpen), b.Detail})
	}

	out.RuledOut, out.NotJudged = orEmpty(out.RuledOut), orEmpty(out.NotJudged)
	return json.Marshal(out)
}

type reportJSON struct {
	Schema          int                      `json:"schema"`
	At              time.Time                `json:"at"`
	Target          targetJSON               `json:"target"`
	Findings        []findingJSON            `json:"findings"`
	RuledOut        []diagnose.RuledOut      `json:"ruled_out"`
	BlindSpots      []blindJSON              `json:"blind_spots"`
	NextStep        *richtext.Step           `json:"next_step"`
	NextCheck       int                      `json:"next_look_seconds"`
	NotJudged       []diagnose.Class         `json:"not_judged"`
	Blast           diagnose.Blast           `json:"blast_radius"`
	Partitions      []diagnose.PartitionLine `json:"partitions,omitempty"`
	MorePartitions  int                      `json:"more_partitions,omitempty"`
	MoreStandingOut int                      `json:"more_standing_out,omitempty"`
	Health          []diagnose.Health        `json:"health,omitempty"`
	HistoryFrom     time.Time                `json:"history_from,omitzero"`
	Survey          diagnose.Survey          `json:"survey,omitzero"`
	FurthestBehind  []diagnose.GroupLag      `json:"furthest_behind,omitempty"`
	Changes         *diagnose.ChangeReport   `json:"changes,omitempty"`
	RelatedEvidence []diagnose.Citation      `json:"bearing,omitempty"`

	Observations []diagnose.Observation `json:"observations,omitempty"`
	Evictions    []diagnose.Evictions   `json:"evictions,omitempty"`
	Topic        *diagnose.TopicSummary `json:"topic,omitempty"`

	ErrorName diagnose.ErrorName `json:"error_name,omitempty"`
	ErrorNote string             `json:"error_note,omitempty"`

	OpenIncidents []wording.OpenIncident `json:"open_incidents,omitempty"`
	wording.Verdict
}

type targetJSON struct {
	Cluster string  `json:"cluster"`
	Broker  *int32  `json:"broker"`
	Group   *string `json:"group"`
	Topic   *string `json:"topic"`
}

type findingJSON struct {
	Class        diagnose.Class         `json:"class"`
	Family       diagnose.Family        `json:"family"`
	Headline     string                 `json:"headline"`
	Confidence   diagnose.Confidence    `json:"confidence"`
	Subject      string                 `json:"subject"`
	Citations    []diagnose.Citation    `json:"citations"`
	Alternatives []diagnose.Alternative `json:"alternatives"`
	Decides      string                 `json:"decides"`
	Summary      string                 `json:"summary"`
	Missing      []string               `json:"missing,omitempty"`
	Explains     []diagnose.Class       `json:"explains,omitempty"`
	Facts        []diagnose.Fact        `json:"facts,omitempty"`
	Basis        string                 `json:"basis,omitempty"`
	Urgency      diagnose.Urgency       `json:"urgency"`
	Unrelated    bool                   `json:"unrelated,omitempty"`
	Scope        diagnose.Scope         `json:"scope,omitzero"`
	Reader       diagnose.Reader        `json:"reader,omitzero"`
}

type blindJSON struct {
	Reading    string           `json:"reading"`
	Status     diagnose.Status  `json:"status"`
	LeavesOpen []diagnose.Class `json:"leaves_open"`
	Detail     string           `json:"detail,omitempty"`
}

func finding(f diagnose.Finding) findingJSON {
	return findingJSON{
		Class: f.Class, Family: f.Family, Headline: f.Headline, Confidence: f.Confidence, Subject: f.Subject,
		Citations: orEmpty(f.Citations), Alternatives: orEmpty(f.Alternatives), Decides: f.Decides,
		Summary: f.Summary, Missing: f.Missing, Explains: f.Explains, Facts: f.Facts, Basis: f.Basis, Urgency: wording.Urgency(f), Unrelated: f.Unrelated,
		Scope: f.Scope, Reader: f.Reader,
	}
}

func orNull(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}

func orEmpty[T any](s []T) []T {
	if s == nil {
		return []T{}
	}
	return s
}

// Report is the public JSON contract of `diagnose -o json` and `replay`.
type Report struct {
	diagnose.Diagnosis
	NextStep *richtext.Step `json:"next_step"`
	// Verdict is what Slack shows. It is zero on the command line, which knows no incidents.
	Verdict wording.Verdict `json:"-"`
	// OpenIncidents are those on the target. Only the server knows them.
	OpenIncidents []wording.OpenIncident `json:"open_incidents,omitempty"`
}
