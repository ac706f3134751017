package incident

import (
	"cmp"
	"encoding/json"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// UnmarshalJSON reads an incident that this release or an earlier one has stored.
func (s *State) UnmarshalJSON(data []byte) error {
	type stored State
	err := json.Unmarshal(data, (*stored)(s))
	s.upgrade()
	s.recallFlaps()
	s.maskPeoplesText()
	s.dropQuotes()
	return err
}

// upgrade fills in the fields that are missing from an incident that an earlier release of the bot stored, such as its
// latest health measurement and which trouble people have been told of. It recognises such an incident by its empty
// [State.Mention], which this release sets whenever it handles an event.
func (s *State) upgrade() {
	if s.Mention.Reason != "" || s.Phase == "" {
		return
	}

	if s.Diagnosis != nil && len(s.Standings) == 0 {
		if name := s.Diagnosis.Target.Group; name != "" {
			s.Lead = Subject{SubjectGroup, name}
		}

		if !s.hasRecovered() {
			standing := Assess(*s.Diagnosis, s.leadSubject(), Traits{})
			s.Standings = []Standing{standing.continueCourse(Standing{}, s.LastLook)}
		}
	}

	for i, stored := range s.Standings {
		course := &s.Standings[i].Course
		course.Began = cmp.Or(stored.Course.Stopped, s.Since)
		course.Halt = Halt{}.follow(stored)
	}

	for i := range s.Done {
		step := &s.Done[i]
		step.Subject = s.leadSubject()
		step.Occurrence = s.Occurrence
		if step.At.Before(s.Since) {
			step.Occurrence--
		}
	}

	// Earlier releases didn't store which trouble an acknowledgement was for. The present trouble counts as known only
	// after a mention or a silence. An acknowledgement alone may have been for lesser trouble.
	if !s.Called.IsZero() || s.Silence != nil || s.RetiredBy != "" {
		s.markTroubleKnown(s.LastLook)
	}
}

// recallFlaps upgrades a stored incident whose trouble keeps coming and going (flapping). An older release of the bot
// didn't store the causes, size and length of the earlier spells of trouble ([State.Flaps]), so they are estimated from
// the rest of the incident. The next spell would otherwise count as a different outage, and page people again.
func (s *State) recallFlaps() {
	if !s.Flapping || len(s.Flaps.Causes) > 0 {
		return
	}

	for _, entry := range s.History {
		s.Flaps.Causes = appendNew(s.Flaps.Causes, entry.Class.Timeout())
	}

	lead := s.LeadStanding()
	s.Flaps.Extent = max(lead.Course.Extent, s.Known.Extents[lead.outageName()])
	s.Flaps.Longest = flappingEndsAfter / 2 // those releases allowed each flap that long
}

// findCitedBroker returns a broker's name if a finding cites evidence from that broker, and else "". Findings from
// earlier releases, and from programs written against them, have no field Coordinator, so only their citations show the
// group's coordinator.
func findCitedBroker(finding diagnose.Finding, broker Subject) string {
	prefix := "brokers[" + broker.Name + "]."
	for _, citation := range finding.Citations {
		if strings.HasPrefix(citation.Path, prefix) {
			return broker.String()
		}
	}
	return ""
}
