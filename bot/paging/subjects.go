package paging

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// Subject is how a subject of an incident stands with the pager.
type Subject struct {
	Cluster string
	incident.Subject

	// InOutage says that it is Act now. Then it should have a page, or else a reason for none.
	InOutage  bool
	IsPaged   bool
	HasReason bool
	// Measured is when its incident last found it in no outage.
	Measured time.Time

	// page is its critical page, zero without one.
	page incident.PageLabels
}

// ListSubjects returns the subjects of the incidents, as they were last stored.
func (s *Service) ListSubjects() []Subject { return s.board.listSubjects(s.Now()) }

// IsDelivered reports whether an Alertmanager holds a firing page.
func (s *Service) IsDelivered(page incident.Page) bool { return s.board.isDelivered(page, s.Now()) }

func (s *Service) listSubjectsOf(state incident.State) (subjects []Subject) {
	if state.Phase == incident.Closed {
		return nil
	}

	outages := state.ListOutages()
	for i := range state.Cases {
		c := &state.Cases[i]
		page, _ := c.FindCriticalPage()
		subjects = append(subjects, Subject{
			Cluster:   s.Config().NameCluster(c.Cluster),
			Subject:   c.Subject,
			InOutage:  slices.Contains(outages, c),
			HasReason: c.Hold.Reason != "",
			Measured:  c.Last.At,
			page:      page.PageLabels,
		})
	}
	return subjects
}
