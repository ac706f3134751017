package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Paging says for which incidents the bot posts alerts of its own to Alertmanager.
type Paging int

// The choices.
const (
	PageNone Paging = iota
	// PageOwn pages only where no alert of the user's has already paged for the same subject.
	PageOwn
	PageAll
)

// PageSeverity is the value of a page's label "severity".
type PageSeverity string

// The severities. A page is critical for an outage, and a warning for other trouble.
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
	// Escalation makes a page ring again. Alertmanager notifies once for each group of alerts, and the documented
	// route groups by this label.
	Escalation int `json:"escalation,omitempty"`
}

// Page is an alert by which the bot tells Alertmanager of one subject.
type Page struct {
	PageLabels
	Began time.Time `json:"began"`
	Ended time.Time `json:"ended,omitzero"`
	// SilencedUntil is the end of the last silence that is known to have covered the page.
	SilencedUntil time.Time `json:"silenced_until,omitzero"`
}

const (
	// PageLife is how long Alertmanager keeps a page that the bot doesn't post again. The bot repeats a page's end for
	// as long.
	PageLife = 15 * time.Minute
	// SilencedEndLife is the longest that the bot waits for a silence to be over. Its own are never longer.
	SilencedEndLife = 48 * time.Hour
)

// IsDue reports whether the page still has to be posted. Alertmanager passes no end on during a silence, so the end is
// repeated until after that.
func (p Page) IsDue(now time.Time) bool {
	unsilenced := timeline.EarliestKnown(timeline.Later(p.SilencedUntil, p.Ended), p.Ended.Add(SilencedEndLife))
	return p.fires() || now.Sub(unsilenced) < PageLife
}

func (p Page) fires() bool { return p.Ended.IsZero() }

// ListPages returns the pages of all cases, with those whose end is still being posted. Two faults of one broker have
// the same labels, and so share a page that fires for as long as either's does.
func (s State) ListPages() (pages []Page) {
	places := map[PageLabels]int{}
	for c := range s.each() {
		for _, page := range c.Pages {
			switch i, isListed := places[page.PageLabels]; {
			case !isListed:
				places[page.PageLabels] = len(pages)
				pages = append(pages, page)
			case !pages[i].fires() && (page.fires() || page.Ended.After(pages[i].Ended)):
				pages[i] = page
			}
		}
	}
	return pages
}

// ListFiringPages leaves out the pages that have ended.
func (s State) ListFiringPages() []Page {
	return slices.DeleteFunc(s.ListPages(), func(page Page) bool { return !page.fires() })
}

// FindCriticalPage returns the newest page that fires for the case's outage.
func (c *Case) FindCriticalPage() (_ Page, found bool) {
	for _, page := range slices.Backward(c.Pages) {
		if page.fires() && page.Severity == PageCritical {
			return page, true
		}
	}
	return Page{}, false
}

// PageSilenced says until when Alertmanager silences one of the bot's pages, whoever made the silence.
type PageSilenced struct {
	Page  PageLabels `json:"page"`
	Until time.Time  `json:"until"`
}

func (e PageSilenced) apply(m *move) {
	for c := range m.state.each() {
		if i := slices.IndexFunc(c.Pages, func(page Page) bool { return page.PageLabels == e.Page }); i >= 0 {
			c.Pages = slices.Clone(c.Pages)
			c.Pages[i].SilencedUntil = e.Until
		}
	}
}

// followPages begins and ends each case's pages. A silence ends none, and a warning goes on beside a critical page,
// because the pager would take either end for a recovery.
func (m *move) followPages() {
	state := &m.state
	mayPage := m.policy.Paging != PageNone && !state.Hidden && !state.HasEnded() && state.Phase != Unknown

	for c := range state.each() {
		isOnlyAlert := c.Cause().Class == diagnose.UnexplainedAlert && !c.Episode.IsTroubled()
		goesOn := mayPage && c.IsOpen() && !c.isGrey() && !isOnlyAlert

		c.Pages = without(c.Pages, func(page Page) bool { return !page.IsDue(m.now) })
		for i := range c.Pages {
			page := &c.Pages[i]
			if page.fires() && !goesOn {
				c.endPage(page, m.now)
			}

			// Alertmanager has told nobody of this end, and would take the next page for a repeat.
			if !page.fires() && page.SilencedUntil.After(page.Ended) {
				state.escalatePast(*page)
			}
		}

		if goesOn && c.Hold.Reason == "" && (c.Episode.IsTroubled() || c.Episode.Level >= Trouble) {
			m.beginPages(c)
		}
	}
}

func (c *Case) endPage(page *Page, now time.Time) {
	page.Ended = now
	if silence := c.FindMute(MuteSilence); silence != nil && silence.Posted {
		page.SilencedUntil = timeline.Later(silence.Until, page.SilencedUntil)
	}
}

func (s *State) escalatePast(page Page) { s.Escalation = max(s.Escalation, page.Escalation+1) }

// beginPages gives each subject of a case a page, unless one fires that is as severe. A page that rang for flaps
// doesn't stand for the outage that ends them.
func (m *move) beginPages(c *Case) {
	severity := PageWarning
	if c.IsOutage() {
		severity = PageCritical
	}

	for _, subject := range c.listPagedSubjects() {
		isPaged := false

		for _, page := range c.Pages {
			isOfSubject := page.Subject == subject || (subject.Kind != SubjectBroker && subject.IsOfBrokers())
			isAsSevere := page.Severity == PageCritical || page.Severity == severity

			switch {
			case !page.fires() || !isOfSubject || !isAsSevere:
			case severity == PageCritical && page.Began.Before(c.Episode.Flaps.Ended):
				m.state.escalatePast(page)
			default:
				isPaged = true
			}
		}

		if !isPaged {
			m.addPage(c, PageLabels{Cluster: c.Cluster, Subject: subject, Team: m.state.FindTeam(c), Severity: severity})
		}
	}
}

func (m *move) addPage(c *Case, labels PageLabels) {
	labels.Incident, labels.Escalation = m.state.ID, m.state.Escalation

	// Repeating the end of a page with the same labels would end the new one.
	c.Pages = without(c.Pages, func(page Page) bool { return page.PageLabels == labels })
	c.Pages = append(c.Pages, Page{PageLabels: labels, Began: m.now})
}

// listPagedSubjects returns the case's subject or, for a fault of brokers, each broker that its cause names.
func (c *Case) listPagedSubjects() []Subject {
	named := listSubjects(c.Cause())
	if c.Subject.IsOfBrokers() && named[0].Kind == SubjectBroker {
		return named
	}

	if c.Subject.IsOfBrokers() && c.Cause().Class.Is(diagnose.CutsOffClients) && len(c.Last.Traits.Offline) > 0 {
		named = nil
		for _, id := range c.Last.Traits.Offline {
			named = append(named, Broker(id))
		}
		return named
	}
	return []Subject{c.Subject}
}

// endOutgrownSilence ends the bot's silence in Alertmanager once it would hide a new or worse outage, and makes that
// outage ring again. The request is repeated after each check until the silence is gone.
func (m *move) endOutgrownSilence() {
	state := &m.state
	silenced := state.find(func(c *Case) bool {
		silence := c.FindMute(MuteSilence)
		return silence != nil && silence.Posted && silence.Until.After(m.now)
	})

	switch {
	case silenced == nil, m.policy.Paging == PageNone:
		return
	case silenced.FindMute(MuteSilence).Outgrown:
		if state.Check.Last.Equal(m.now) {
			m.addEffect(ExpireSilences{})
		}
		return
	case !state.has((*Case).isNews):
		return
	}

	m.addEffect(ExpireSilences{})
	for _, page := range state.ListPages() {
		if page.Severity == PageCritical { // after a warning, the label "severity" already makes a new alert
			state.escalatePast(page)
		}
	}

	for c := range state.each() {
		if page, isPaged := c.FindCriticalPage(); isPaged && c.isNews() {
			m.addPage(c, page.PageLabels)
		}

		if c.FindMute(MuteSilence) != nil {
			c.Mutes = slices.Clone(c.Mutes)
			c.FindMute(MuteSilence).Outgrown = true
			c.Hold = m.findHold(c)
		}
	}
}
