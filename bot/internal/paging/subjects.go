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

func (s *Service) listSubjectsOf(st incident.State) (all []Subject) {
	if st.Phase == incident.Closed {
		return nil
	}

	nameCluster := func(gathered string) string { return s.Config().NameCluster(cmp.Or(gathered, st.Cluster)) }

	for _, outage := range st.Outages {
		page, _ := st.FindCriticalPage(outage)
		all = append(all, Subject{
			Cluster:   nameCluster(outage.Cluster),
			Subject:   outage.Subject,
			InOutage:  true,
			HasReason: outage.Hold.Reason != "",
			page:      page.PageLabels,
		})
	}

	for _, x := range st.Standings {
		if !x.IsUrgent() {
			all = append(all, Subject{Cluster: nameCluster(x.Cluster), Subject: x.Subject, Measured: x.At})
		}
	}

	return all
}
