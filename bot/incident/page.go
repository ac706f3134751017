package incident

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Paging says for which incidents the bot pages people, by posting alerts of its own to Alertmanager.
type Paging int

// The choices.
const (
	PageNone Paging = iota
	// PageOwn makes the bot page only where no alert of the user's has already paged for the same subject.
	PageOwn
	// PageAll makes the bot page for all trouble, whatever alerts of the user's fire for it.
	PageAll
)

// PageSeverity is the value of a page's label "severity".
type PageSeverity string

// The severities. A page is critical if its subject is Act now, and a warning for less urgent trouble.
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
	// Escalation makes Alertmanager treat the page as new, although an earlier page had the same other labels: see
	// [State.Escalation].
	Escalation int `json:"escalation,omitempty"`
}

// Page is an alert by which the bot tells Alertmanager of one subject of an incident.
type Page struct {
	PageLabels
	Began time.Time `json:"began"`
	Ended time.Time `json:"ended,omitzero"`
	// SilencedUntil is the end of the last silence that is known to have covered the page in Alertmanager.
	SilencedUntil time.Time `json:"silenced_until,omitzero"`
}

// PageLife is how long Alertmanager keeps a page firing if the bot doesn't post it again. The bot also keeps posting a
// page's end for this long.
const PageLife = 15 * time.Minute

// SilencedEndLife is the longest that the bot keeps posting a page's end while it waits for a silence to be over. The
// bot's own silences are never longer.
const SilencedEndLife = 48 * time.Hour

// IsDue reports whether the bot still has to post this page to Alertmanager. A page is an alert that the bot raises
// there to reach the pager. It is posted for as long as it fires, and then as resolved for another 15 minutes
// ([PageLife]). Alertmanager doesn't pass a resolution on to the pager during a silence, so those minutes count from
// the end of the silence.
func (p Page) IsDue(now time.Time) bool {
	if p.Ended.IsZero() {
		return true
	}

	unsilenced := timeline.EarliestKnown(timeline.Later(p.SilencedUntil, p.Ended), p.Ended.Add(SilencedEndLife))
	return now.Sub(unsilenced) < PageLife
}

// ListFiringPages returns the incident's pages that are still firing. A page is an alert that the bot itself posts to
// Alertmanager about one group, broker or other subject in trouble.
func (s State) ListFiringPages() []Page {
	return slices.DeleteFunc(slices.Clone(s.Pages), func(p Page) bool { return !p.Ended.IsZero() })
}

// FindCriticalPage returns the page of severity critical that the bot has raised for the outage of a group, broker or
// topic, and that hasn't ended. found is false if no such page fires, for example because paging is being held back.
func (s State) FindCriticalPage(outage Outage) (_ Page, found bool) {
	troubled := ailing{subject: outage.Subject, standing: Standing{Cluster: outage.Cluster}}

	for _, page := range s.Pages {
		if page.Ended.IsZero() && page.Severity == PageCritical && s.standsFor(page, troubled) {
			return page, true
		}
	}

	return Page{}, false
}

// IsHeldBack reports whether the bot's own alert about an outage is kept from reaching the on-call pager. That is so if
// the outage is silenced, or if the bot has a reason not to page, such as announced maintenance, and no critical page
// is firing. A reason that came up after the page had begun doesn't count, because the pager has rung already.
func (s State) IsHeldBack(outage Outage) bool {
	_, isPaged := s.FindCriticalPage(outage)
	return outage.Hold.Reason == HoldSilenced || (outage.Hold.Reason != "" && !isPaged)
}

// followPages keeps the bot's pages, the alerts that it raises in Alertmanager to reach the pager, in step with the
// incident. It begins a page for each group or other subject whose trouble calls for one, and ends the pages of those
// that have recovered. When a warning becomes critical, the warning keeps firing beside the new page, because its end
// would read as a recovery.
func (m *move) followPages() {
	state := &m.state
	troubled := state.listAiling()

	for i, page := range state.Pages {
		if page.Ended.IsZero() && m.endsPage(page, troubled) {
			m.endPage(&state.Pages[i])
		}
	}

	state.escalatePastSilencedEnds()
	state.Pages = slices.DeleteFunc(state.Pages, func(p Page) bool { return !p.IsDue(m.now) })

	if m.endsAllPages() || state.Waking {
		return
	}

	for _, a := range troubled {
		if severity, pages := m.chooseSeverity(a); pages {
			m.beginPage(a, severity)
		}
	}
}

// endPage marks as ended a page, which is an alert that the bot has sent to Alertmanager to ring the pager. During a
// silence Alertmanager doesn't tell the pager of the end, so the bot has to keep posting the end until the silence is
// over. If the bot has itself created a silence for the card, endPage therefore notes the silence's end on the page,
// without waiting for a [PageSilenced] event to confirm it.
func (m *move) endPage(page *Page) {
	page.Ended = m.now

	if silence := m.state.silence(); silence.Posted {
		page.SilencedUntil = timeline.Later(silence.Until, page.SilencedUntil)
	}
}

// endsAllPages reports whether the whole card has no more reason to page: paging is off, the trouble is over or can't
// be confirmed, somebody has closed the card, or planned work covers it.
func (m *move) endsAllPages() bool {
	state := &m.state

	isOnlyAnAlert := state.cause().Class == diagnose.UnexplainedAlert && !state.Ailed()
	hasEnded := state.hasRecovered() || isOnlyAnAlert || state.Phase == Unknown
	isMuted := state.Dismissal != nil || state.Plan != nil
	return m.policy.Paging == PageNone || hasEnded || isMuted
}

// endsPage reports whether a page is to end, because its subject has recovered, has left the card, or is covered by
// planned work. A silence or an inhibition doesn't end a page, because the pager would then say that the outage is
// over.
func (m *move) endsPage(page Page, troubled []ailing) bool {
	state := &m.state
	if m.endsAllPages() {
		return true
	}

	cluster := state.qualifyCluster(page.Cluster)
	if i := slices.IndexFunc(troubled, func(a ailing) bool { return a.is(cluster, page.Subject) }); i >= 0 {
		return m.findPlanOf(troubled[i]) != nil
	}

	hasAlert := slices.ContainsFunc(state.Alerts, func(a Alert) bool {
		return a.Cluster == cluster && a.Subject == page.Subject
	})
	isOnCard := hasAlert || (page.Subject.isGroup() && state.About(page.Subject))

	switch standing := state.standingOf(cluster, page.Subject); {
	case !standing.At.IsZero():
		return state.hasRecoveredAlone(standing)
	case state.Gathers(), !page.Subject.Wide(): // not measured here yet
		return !isOnCard
	}

	return false // the brokers recover together
}

// qualifyCluster returns the cluster name under which this card stores a subject's alerts and measurements. A card that
// lists alerts of several clusters stores the real name. Any other card has only one cluster, and stores "".
func (s *State) qualifyCluster(cluster string) string {
	if s.Gathers() {
		return cluster
	}
	return ""
}

// chooseSeverity says whether the bot sends a page to Alertmanager for the trouble of a group or broker, and with which
// severity. An outage, which the card labels "Act now", is critical, and other trouble is a warning. An empty group
// that may be a batch job between two runs is only a warning. There is no page if something holds it back, such as a
// silence or announced maintenance.
func (m *move) chooseSeverity(troubled ailing) (_ PageSeverity, pages bool) {
	switch hold := m.findHold(troubled); {
	case hold.Reason == HoldMayBeJob:
		return PageWarning, true
	case hold.Reason != "":
		return "", false
	case troubled.isOutage:
		return PageCritical, true
	}

	return PageWarning, true
}

// beginPage starts a page, which is an alert that the bot posts to Alertmanager, for a group or other subject in
// trouble. It does nothing if a page that is at least as severe already fires for this trouble. But a critical page
// that began during an earlier spell of flapping trouble doesn't stop a new one.
func (m *move) beginPage(troubled ailing, severity PageSeverity) {
	state := &m.state

	for _, page := range state.ListFiringPages() {
		isAsSevere := page.Severity == PageCritical || page.Severity == severity
		if !isAsSevere || !state.standsFor(page, troubled) {
			continue
		}

		rangForFlap := severity == PageCritical && page.Began.Before(state.Flaps.Ended)
		if !rangForFlap {
			return
		}
		state.escalatePast(page)
	}

	labels := PageLabels{
		Incident:   state.ID,
		Cluster:    cmp.Or(troubled.standing.Cluster, state.Cluster),
		Subject:    troubled.subject,
		Team:       state.findTeamOf(troubled),
		Severity:   severity,
		Escalation: state.Escalation,
	}

	// An ended page with the same labels has to go: repeating its end would end the new one.
	state.Pages = slices.DeleteFunc(state.Pages, func(p Page) bool { return p.PageLabels == labels })
	state.Pages = append(state.Pages, Page{PageLabels: labels, Began: m.now})
}

// standsFor reports whether an existing page already covers a subject in trouble. Normally both must name the same
// subject. But if the trouble is now put down to the cluster as a whole, the earlier page for "broker 3" counts too, so
// that one outage doesn't page twice.
func (s *State) standsFor(page Page, troubled ailing) bool {
	if troubled.is(s.qualifyCluster(page.Cluster), page.Subject) {
		return true
	}

	namesNothing := troubled.subject.Kind == SubjectCluster || troubled.subject.Kind == SubjectInstance
	return namesNothing && !s.Gathers() && page.Subject.Wide()
}

// findTeamOf returns the team to page for a group, topic or broker that is in trouble. That is the team to which the
// alert on it was routed or, if the incident has no such alert, the team that owns the card.
func (s *State) findTeamOf(a ailing) string {
	for _, alert := range s.Alerts {
		if a.is(alert.Cluster, alert.Subject) {
			return alert.Team
		}
	}
	return s.Owner().Team
}

// takePages is used when a group or broker moves to another card. It removes from this incident the unresolved pages to
// on-call people that moves selects, and returns them, so that the other card can take them over and resolve them
// later.
func (s *State) takePages(moves func(Page) bool) (taken []Page) {
	var kept []Page
	for _, page := range s.Pages {
		if page.Ended.IsZero() && moves(page) {
			taken = append(taken, page)
		} else {
			kept = append(kept, page)
		}
	}

	s.Pages = kept
	return taken
}

// PagesCarried is the event that hands a new incident the firing pages of the groups that have moved to it from another
// card. The pages keep their labels, so the pager doesn't ring again.
type PagesCarried struct{ Pages []Page }

func (e PagesCarried) apply(m *move) { m.state.Pages = slices.Concat(m.state.Pages, e.Pages) }

// OwnSeries is the prefix of the names of the bot's own metrics.
const OwnSeries = "kafka_oncall_"

// leavesPagingToTheBot reports whether an alert is no reason for the bot to hold back its own page. That is so for an
// alert that the bot has raised, for one from a rule on the bot's metrics, and for a warning from the rules that ship
// with the bot, which pages nobody.
func (a Alert) leavesPagingToTheBot() bool {
	readsBotsMetrics := a.ReadsBot || strings.Contains(a.Expression, OwnSeries)
	isRaisedByBot := a.Watcher || a.Local || readsBotsMetrics
	isShippedWarning := a.Shipped && a.Rank() < WorstRank

	return isRaisedByBot || isShippedWarning
}

// isMereWarning reports whether an alert's severity is below critical, so that it has probably paged nobody. An alert
// without a severity may well have paged, and doesn't count.
func (a Alert) isMereWarning() bool { return a.Severity != "" && a.Rank() < WorstRank }
