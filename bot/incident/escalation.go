package incident

import "time"

// A pager rings once for each group of alerts, until it hears of their end. So what has to ring after a silence gets a
// higher label escalation, by which the route groups.

// PageSilenced says until when Alertmanager silences a page, whoever made the silence. Until has passed if the silence
// was expired.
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

// escalatePast keeps all further pages out of a page's group.
func (s *State) escalatePast(page Page) { s.Escalation = max(s.Escalation, page.Escalation+1) }

// escalatePastSilencedEnds gives up the labels of each page that ended while it was silenced. Alertmanager's
// notification log may still have it as firing, and would take a relapse for a repeat.
func (s *State) escalatePastSilencedEnds() {
	for _, page := range s.Pages {
		if !page.Ended.IsZero() && page.SilencedUntil.After(page.Ended) {
			s.escalatePast(page)
		}
	}
}

// escalatePages adds a page for each outage that has got worse. Alertmanager doesn't notify again of an alert that it
// has notified of before a silence. The earlier page goes on: its end would read as a recovery.
func (m *move) escalatePages() {
	state := &m.state

	// After mere warnings, the severity already makes a new page.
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
		if latest.Began.IsZero() { // followPages begins its first
			continue
		}

		labels := latest.PageLabels
		labels.Incident = state.ID // the card that a page was carried from counts for itself
		labels.Escalation = state.Escalation
		state.Pages = append(state.Pages, Page{PageLabels: labels, Began: m.now})
	}
}
