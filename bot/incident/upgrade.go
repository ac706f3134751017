package incident

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// UnmarshalJSON reads an incident of this release or an earlier one.
func (s *State) UnmarshalJSON(data []byte) error {
	type stored State
	err := json.Unmarshal(data, (*stored)(s))
	s.upgrade()
	s.maskPeoplesText()
	return err
}

// upgrade derives what earlier releases didn't store. Every step of this release leaves a Mention.
func (s *State) upgrade() {
	if s.Mention.Reason != "" || s.Phase == "" {
		return
	}

	if s.Diagnosis != nil && len(s.Standings) == 0 {
		if name := s.Diagnosis.Target.Group; name != "" {
			s.Lead = Subject{SubjectGroup, name}
		}
		if !s.hasRecovered() {
			s.Standings = []Standing{Assess(*s.Diagnosis, s.leadSubject(), Traits{}).continueCourse(Standing{}, s.LastLook)}
		}
	}

	for i, x := range s.Standings {
		s.Standings[i].Course.Began, s.Standings[i].Course.Halt = cmp.Or(x.Course.Stopped, s.Since), Halt{}.follow(x)
	}

	for i, step := range s.Done {
		s.Done[i].Occurrence, s.Done[i].Subject = s.Occurrence-countTrue(step.At.Before(s.Since)), s.leadSubject()
	}

	// What an acknowledgement was for wasn't stored. Without a mention before it, it may have been for less.
	if !s.Called.IsZero() || s.Silence != nil || s.RetiredBy != "" {
		s.markTroubleKnown(s.LastLook)
	}
}

// findCitedBroker returns a broker's name if a finding cites it. Those of earlier releases, and of programs written
// against them, name their coordinator in no other way.
func findCitedBroker(f diagnose.Finding, broker Subject) string {
	if slices.ContainsFunc(f.Citations, func(c diagnose.Citation) bool { return strings.HasPrefix(c.Path, "brokers["+broker.Name+"].") }) {
		return broker.String()
	}
	return ""
}
