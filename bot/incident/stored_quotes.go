package incident

import (
	"encoding/json"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
)

// Earlier releases quoted applications' logs and the errors of Kafka Connect in an incident and in its timeline. The
// quotes are dropped as those are read. [diagnose.Finding] drops its own.

func (s *State) dropQuotes() {
	for _, log := range s.Logs {
		logs.Upgrade(log.Lines)
	}

	for i, standing := range s.Standings {
		if standing.FromLogs {
			s.Standings[i].Headline = diagnose.RewordStoredHeadline(standing.Headline, standing.Class, standing.Cause)
			s.Standings[i].FromLogs = false
		}
	}

	s.Fix.Before, _ = logs.DropStoredQuote(s.Fix.Before)
	s.Fix.After, _ = logs.DropStoredQuote(s.Fix.After)
}

// UnmarshalJSON reads a verdict without the quote that it may have been stored with.
func (v *Verdict) UnmarshalJSON(data []byte) error {
	type stored Verdict
	err := json.Unmarshal(data, (*stored)(v))

	observed, hadQuote := logs.DropStoredQuote(v.Observed)
	if hadQuote {
		v.Observed = observed
		v.Headline = diagnose.RewordStoredHeadline(v.Headline, v.Class, v.Subject)
	}

	return err
}

// UnmarshalJSON reads a step without the quotes that it may have been stored with.
func (d *Done) UnmarshalJSON(data []byte) error {
	type stored Done
	err := json.Unmarshal(data, (*stored)(d))

	d.Before, _ = logs.DropStoredQuote(d.Before)
	d.After, _ = logs.DropStoredQuote(d.After)

	return err
}
