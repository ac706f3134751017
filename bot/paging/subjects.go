package paging

import (
	"cmp"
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

	// On a card that gathers alerts, each subject has a cluster of its own.
	nameCluster := func(own string) string { return s.Config().NameCluster(cmp.Or(own, state.Cluster)) }

	for _, outage := range state.Outages {
		page, _ := state.FindCriticalPage(outage)
		subjects = append(subjects, Subject{
			Cluster:   nameCluster(outage.Cluster),
			Subject:   outage.Subject,
			InOutage:  true,
			HasReason: outage.Hold.Reason != "",
			page:      page.PageLabels,
		})
	}

	for _, health := range state.Standings {
		if !health.IsUrgent() {
			subjects = append(subjects, Subject{
				Cluster:  nameCluster(health.Cluster),
				Subject:  health.Subject,
				Measured: health.At,
			})
		}
	}

	return subjects
}
