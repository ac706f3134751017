package incident

import "time"

// Alertmanager notifies a pager once for each group of alerts, and not again until that group has resolved. So a page
// that has to ring again, as after a silence, gets a higher value in its label "escalation". The route groups by that
// label, and so takes the page for a new group.

// PageSilenced is the event that Alertmanager has a silence for one of the bot's pages, whoever made that silence.
// Until is the silence's end, and lies in the past if somebody has ended the silence early.
type PageSilenced struct {
	Page  PageLabels `json:"page"`
	Until time.Time  `json:"until"`
}

func (e PageSilenced) apply(m *move) {
	for i, page := range m.state.Pages {
		if page.PageLabels == e.Page {
			m.state.Pages[i].SilencedUntil = e.Until
		}
	}
}

// escalatePast gives all further pages a higher label "escalation" than this page has, so that Alertmanager puts them
// into a new group and the pager rings again.
func (s *State) escalatePast(page Page) { s.Escalation = max(s.Escalation, page.Escalation+1) }

// escalatePastSilencedEnds makes sure that a relapse rings after a page has ended under a silence. Alertmanager sends
// no end while it is silenced, so its notification log may still have the page as firing. It would take a new page with
// the same labels for a repeat.
func (s *State) escalatePastSilencedEnds() {
	for _, page := range s.Pages {
		if !page.Ended.IsZero() && page.SilencedUntil.After(page.Ended) {
			s.escalatePast(page)
		}
	}
}

// escalatePages adds a second page for each silenced outage that has got worse, so that the pager rings again.
// Alertmanager has already sent a notification for the first page, and wouldn't send another. The first page keeps
// firing, because its end would read as a recovery.
func (m *move) escalatePages() {
	state := &m.state

	// Only critical pages need a higher label. After a warning, the label "severity" already makes a critical page a
	// new alert.
	for _, page := range state.Pages {
		if page.Severity == PageCritical {
			state.escalatePast(page)
		}
	}

	for _, troubled := range state.listAiling() {
		if !troubled.isNews(state.Known) || m.findHold(troubled).mutesMentions() {
			continue
		}

		var latest Page
		for _, page := range state.ListFiringPages() {
			if page.Severity == PageCritical && state.standsFor(page, troubled) {
				latest = page
			}
		}
		if latest.Began.IsZero() { // it has no page yet, and followPages begins one
			continue
		}

		labels := latest.PageLabels
		labels.Incident = state.ID // the copied page may have come from another card
		labels.Escalation = state.Escalation
		state.Pages = append(state.Pages, Page{PageLabels: labels, Began: m.now})
	}
}
