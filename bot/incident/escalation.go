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

// escalatePastSilencedEnds makes sure that the pager rings again if trouble returns after an earlier page ended during
// an Alertmanager silence. Alertmanager sends no "resolved" while silenced, so its notification log may still have that
// page as firing, and it would take a new page with the same labels for a repeat. So further pages get a higher value
// of the label "escalation".
func (s *State) escalatePastSilencedEnds() {
	for _, page := range s.Pages {
		if !page.Ended.IsZero() && page.SilencedUntil.After(page.Ended) {
			s.escalatePast(page)
		}
	}
}

// escalatePages makes the pager ring again when an outage gets worse after somebody has silenced it. The bot pages by
// posting an alert to Alertmanager, which has already sent a notification for that alert and wouldn't send another. So
// a second alert is added, with a higher "escalation" label. The first alert keeps firing, because its end would read
// as a recovery.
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
