package legacy

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
)

// complete fills in what earlier releases didn't store.
func (s *state) complete(channel string) {
	for i := range s.Alerts {
		s.Alerts[i].Channel = cmp.Or(s.Alerts[i].Channel, channel)
	}

	// Later releases decided on the next mention with each event.
	if s.Mention.Reason == "" {
		s.estimateHealth()
		s.assignSteps()
		s.estimateKnown()
	}

	if s.Flapping && len(s.Flaps.Causes) == 0 {
		s.estimateFlaps()
	}
}

// estimateHealth reads the lead's health from the card's diagnosis, and notes which groups stand still.
func (s *state) estimateHealth() {
	if s.Diagnosis != nil && len(s.SubjectHealth) == 0 {
		if group := s.Diagnosis.Target.Group; group != "" {
			s.Lead = incident.Subject{Kind: incident.SubjectGroup, Name: group}
		}

		if !s.hasRecovered() {
			s.SubjectHealth = []subjectHealth{s.readLead()}
		}
	}

	for i := range s.SubjectHealth {
		if x := &s.SubjectHealth[i]; x.HasStopped() {
			x.History.Halt = halt{At: x.At}
			x.History.Stopped = cmp.Or(x.History.Stopped, x.Sign.Since)
		}
	}
}

func (s *state) readLead() subjectHealth {
	lead := subjectHealth{Reading: incident.Read(*s.Diagnosis, s.findLeadSubject(), incident.Traits{})}
	lead.At = s.LastCheck
	lead.History.WasUnhealthy = lead.State == diagnose.Unhealthy || !lead.Evicted.IsZero()
	lead.History.Urgent = lead.IsUrgent()
	return lead
}

// assignSteps gives each done step its subject and its occurrence.
func (s *state) assignSteps() {
	for i := range s.Done {
		step := &s.Done[i]
		step.Subject, step.Occurrence = s.findLeadSubject(), s.Occurrence
		if step.At.Before(s.Since) {
			step.Occurrence--
		}
	}
}

// estimateKnown takes the present trouble as known after a mention or a silence. An acknowledgement alone may have
// been for lesser trouble.
func (s *state) estimateKnown() {
	if s.Called.IsZero() && s.Silence == nil && s.RetiredBy == "" {
		return
	}

	s.Known = known{At: s.LastCheck}
	for _, x := range s.SubjectHealth {
		if x.IsUrgent() {
			s.Known.Outages = append(s.Known.Outages, x.nameOutage())
		}
	}

	if s.Diagnosis != nil && s.Diagnosis.Primary().Urgency == diagnose.ActNow {
		s.Known.Outages = append(s.Known.Outages, s.Diagnosis.Primary().Subject)
	}
}

// estimateFlaps describes the earlier flaps. The next would otherwise count as another outage, and page again.
func (s *state) estimateFlaps() {
	// The releases that didn't store a flap's length allowed each this long.
	const longestFlap = 15 * time.Minute

	for _, verdict := range s.History {
		if cause := verdict.Class.Timeout(); !slices.Contains(s.Flaps.Causes, cause) {
			s.Flaps.Causes = append(s.Flaps.Causes, cause)
		}
	}

	lead := s.findLeadHealth()
	s.Flaps.Extent = max(lead.History.Extent, s.Known.Extents[lead.nameOutage()])
	s.Flaps.Longest = longestFlap
}

// dropSensitiveText masks secrets in what people have typed, and drops quotes of applications' logs and of Kafka
// Connect's errors. Earlier releases stored both. A [diagnose.Finding] drops its own quotes as it is decoded.
func (s *state) dropSensitiveText() {
	for i, note := range s.Notes {
		s.Notes[i].Text = secret.Mask(note.Text)
	}
	for i, correction := range s.Corrections {
		s.Corrections[i].Words = secret.Mask(correction.Words)
	}
	for i, plan := range s.Plans {
		s.Plans[i].Words = secret.Mask(plan.Words)
	}
	for _, plan := range []*ledger.Plan{s.Plan, s.Overrun, s.Planned} {
		if plan != nil {
			plan.Words = secret.Mask(plan.Words)
		}
	}

	for _, log := range s.Logs {
		logs.Upgrade(log.Lines)
	}
	for i, x := range s.SubjectHealth {
		if x.FromLogs {
			s.SubjectHealth[i].Headline = diagnose.RewordStoredHeadline(x.Headline, x.Class, x.Cause)
		}
	}

	for i := range s.History {
		dropVerdictQuote(&s.History[i])
	}
	for i := range s.Carried {
		dropVerdictQuote(&s.Carried[i].FirstCause)
	}
	for _, steps := range [][]incident.Done{s.Done, s.Skipped} {
		for i := range steps {
			dropStepQuotes(&steps[i])
		}
	}

	s.Fix.Before, _ = logs.DropStoredQuote(s.Fix.Before)
	s.Fix.After, _ = logs.DropStoredQuote(s.Fix.After)
}

func dropVerdictQuote(verdict *incident.Verdict) {
	if observed, hadQuote := logs.DropStoredQuote(verdict.Observed); hadQuote {
		verdict.Observed = observed
		verdict.Headline = diagnose.RewordStoredHeadline(verdict.Headline, verdict.Class, verdict.Subject)
	}
}

func dropStepQuotes(step *incident.Done) {
	step.Before, _ = logs.DropStoredQuote(step.Before)
	step.After, _ = logs.DropStoredQuote(step.After)
}
