package incident

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// Paging says which incidents become alerts in Alertmanager.
type Paging int

// The choices.
const (
	PageNone Paging = iota
	// PageOwn leaves out what a user's own alert has opened: that alert has paged already.
	PageOwn
	PageAll
)

// PageSeverity is a page's label severity.
type PageSeverity string

// The severities: of a red card, and of other trouble.
const (
	PageCritical PageSeverity = "critical"
	PageWarning  PageSeverity = "warning"
)

// PageLabels are a page's identity in Alertmanager, so they never change.
type PageLabels struct {
	Incident string       `json:"incident"`
	Cluster  string       `json:"cluster,omitempty"`
	Subject  Subject      `json:"subject"`
	Team     string       `json:"team,omitempty"`
	Severity PageSeverity `json:"severity"`
}

// Page is an alert by which the bot tells Alertmanager of an incident.
type Page struct {
	PageLabels
	Began time.Time `json:"began"`
	Ended time.Time `json:"ended,omitzero"`
}

// PageLife is how long Alertmanager keeps a page that isn't posted again. An end is repeated for as long.
const PageLife = 15 * time.Minute

// IsDue reports whether Alertmanager still has to be told of the page, or of its end.
func (p Page) IsDue(now time.Time) bool { return p.Ended.IsZero() || now.Sub(p.Ended) < PageLife }

// ListFiringPages returns the pages that haven't ended.
func (s State) ListFiringPages() []Page {
	return slices.DeleteFunc(slices.Clone(s.Pages), func(p Page) bool { return !p.Ended.IsZero() })
}

// followPages begins and ends pages. A warning goes on beside the critical page that follows it: its end would
// read as a recovery.
func (m *move) followPages() {
	s := &m.s
	s.Pages = slices.DeleteFunc(slices.Clone(s.Pages), func(p Page) bool { return !p.IsDue(m.now) })
	isOnlyAnAlert := s.cause().Class == diagnose.UnexplainedAlert && !s.Ailed()
	hasEnded := s.hasRecovered() || isOnlyAnAlert
	isOver := m.p.Paging == PageNone || s.Hidden || hasEnded || s.Phase == Unknown || s.Dismissal != nil || s.Plan != nil
	for i, p := range s.Pages {
		if p.Ended.IsZero() && (isOver || s.Gathers() && !s.standingOf(p.Cluster, p.Subject).isAiling()) {
			s.Pages[i].Ended = m.now
		}
	}
	if isOver {
		return
	}
	for _, wanted := range m.listWantedPages() {
		covers := func(p Page) bool {
			isSameTrouble := !s.Gathers() || p.Cluster == wanted.Cluster && p.Subject == wanted.Subject
			return p.Ended.IsZero() && isSameTrouble && (p.Severity == PageCritical || p.Severity == wanted.Severity)
		}
		if !slices.ContainsFunc(s.Pages, covers) {
			s.Pages = slices.DeleteFunc(s.Pages, func(p Page) bool { return p.PageLabels == wanted }) // its end would end this one
			s.Pages = append(s.Pages, Page{PageLabels: wanted, Began: m.now})
		}
	}
}

func (s Standing) isAiling() bool { return s.Course.Ailed && !s.HasRecovered() }

// listWantedPages returns one page for a card in trouble. A card that only gathers alerts has one for each subject in trouble.
func (m *move) listWantedPages() (all []PageLabels) {
	s := &m.s
	want := func(opener Alert, sub Subject, isOutage bool) {
		p := PageLabels{Incident: s.ID, Cluster: cmp.Or(opener.Cluster, s.Cluster), Subject: sub, Team: opener.Team, Severity: PageWarning}
		if isOutage && s.Mention.Reason != QuietMayBeJob {
			p.Severity = PageCritical
		}
		if m.p.Paging == PageAll || opener.leavesPagingToTheBot() || !s.Gathers() && len(s.ListFiringPages()) > 0 {
			all = append(all, p)
		}
	}
	if s.Gathers() {
		for _, x := range s.Standings {
			if i := slices.IndexFunc(s.Alerts, func(a Alert) bool { return a.Subject == x.Subject && a.Cluster == x.Cluster }); i >= 0 && x.isAiling() {
				want(s.Alerts[i], x.Subject, x.IsUrgent())
			}
		}
	} else if isOutage := len(s.listOutages()) > 0; s.Diagnosis != nil && !s.Waking && (isOutage || s.IsAiling() || s.urgency() == diagnose.Today) {
		want(s.findOpener(), s.findPagedSubject(), isOutage)
	}
	return all
}

// OwnSeries begins the names of the bot's metrics.
const OwnSeries = "kafka_oncall_"

// leavesPagingToTheBot reports whether the bot has raised an alert, by itself or through a rule on its metrics, or
// whether it is a shipped warning, which pages nobody.
func (a Alert) leavesPagingToTheBot() bool {
	return a.Watcher || a.Local || strings.Contains(a.Expression, OwnSeries) || a.Shipped && a.Rank() < WorstRank
}

// findOpener returns the alert that began this occurrence. A relapse that a check found has none, and is the bot's own.
func (s *State) findOpener() Alert {
	if i := slices.IndexFunc(s.Alerts, func(a Alert) bool { return a.Occurrence == s.Occurrence }); i >= 0 {
		return s.Alerts[i]
	}
	return Alert{Watcher: true, Team: s.Owner().Team}
}

func (s *State) findPagedSubject() Subject {
	if of := subjects.Parse(s.cause().Subject); of.Kind == subjects.Broker && !s.Lead.isGroup() {
		return Subject{SubjectBroker, of.Name}
	}
	return cmp.Or(s.Lead, s.findOpener().Subject, s.firstAlert().Subject)
}
