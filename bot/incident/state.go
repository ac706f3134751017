package incident

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// State is one incident: a thread in Slack, and the cases that share it. It is plain data, and encodes to JSON.
type State struct {
	// Format tells this shape from the one that earlier releases stored.
	Format  int    `json:"format"`
	ID      string `json:"id"`
	Cluster string `json:"cluster"`
	Owner   Owner  `json:"owner"`
	// List is the kind of list that the card is, and empty for an ordinary card.
	List  Kind   `json:"list,omitempty"`
	Cases []Case `json:"cases"`

	Phase    Phase     `json:"phase"`
	Opened   time.Time `json:"opened"`
	ClosedAt time.Time `json:"closed_at,omitzero"`
	// Hidden says that nothing is posted yet, because no alert fires and no check has confirmed the watcher's report.
	Hidden bool `json:"hidden,omitempty"`
	// Into is the incident that has taken this one's cases at their first verdict.
	Into string `json:"into,omitempty"`
	// Occurrence is 1 at first, and rises each time that trouble returns after all cases have recovered. Since and
	// Ended are those of the present occurrence.
	Occurrence int       `json:"occurrence"`
	Since      time.Time `json:"since"`
	Ended      time.Time `json:"ended,omitzero"`

	Check    Check    `json:"check,omitzero"`
	News     News     `json:"news,omitzero"`
	Mentions Mentions `json:"mentions,omitzero"`
	// Wake is when the incident next has something to do.
	Wake time.Time `json:"wake,omitzero"`
	// Edited is when the card was last written, and Reworded when more than its figures changed.
	Edited   time.Time `json:"edited,omitzero"`
	Reworded time.Time `json:"reworded,omitzero"`
	// Escalation is that label's value on pages that begin from now on.
	Escalation int `json:"escalation,omitempty"`
	// Turns are the ids of the evidence that has changed the card's cause or colour. The store keeps that evidence.
	Turns []string `json:"turns,omitempty"`
	// Links are those of the present occurrence.
	Links []Link `json:"links,omitempty"`
	// ToldChannels were told that this incident holds up their groups, and have yet to hear of its end.
	ToldChannels []string `json:"told_channels,omitempty"`

	// What people have given. Questions and Logs are those of the present occurrence.
	Done        []Done       `json:"done,omitempty"`
	Skipped     []Done       `json:"skipped,omitempty"`
	Questions   []Question   `json:"questions,omitempty"`
	Logs        []GivenLog   `json:"logs,omitempty"`
	Notes       []Note       `json:"notes,omitempty"`
	Corrections []Correction `json:"corrections,omitempty"`
}

// Format is the present value of [State.Format].
const Format = 2

// Phase is where an incident stands. It is empty before the first event.
type Phase string

// The phases.
const (
	Firing Phase = "firing"
	// Partly: some of its alerts have resolved.
	Partly   Phase = "partly_resolved"
	Resolved Phase = "resolved"
	// Unknown: nobody can say whether its alerts still fire.
	Unknown Phase = "unknown"
	// Closed is final. Later trouble gets a new thread.
	Closed Phase = "closed"
)

// New returns an incident that has had no event yet. The first must give it a case.
func New(id, cluster string, owner Owner) State {
	return State{Format: Format, ID: id, Cluster: cluster, Owner: owner}
}

// NewList returns an incident whose card only lists subjects in a channel.
func NewList(id, channel string, kind Kind) State {
	return State{Format: Format, ID: id, Owner: Owner{Channel: channel}, List: kind}
}

// IsList reports whether the card only lists subjects that get no thread of their own.
func (s State) IsList() bool { return s.List != "" }

// HasEnded reports whether the incident is over, or closed for good.
func (s State) HasEnded() bool { return s.Phase == Resolved || s.Phase == Closed }

// IsOpen reports whether the incident has neither ended nor been closed by somebody.
func (s State) IsOpen() bool { return !s.HasEnded() && s.Closure() == nil }

// each yields the cases. Only a step may change them.
func (s State) each() iter.Seq[*Case] {
	return func(yield func(*Case) bool) {
		for i := range s.Cases {
			if !yield(&s.Cases[i]) {
				return
			}
		}
	}
}

func (s State) find(fits func(*Case) bool) *Case {
	for c := range s.each() {
		if fits(c) {
			return c
		}
	}
	return nil
}

func (s State) has(fits func(*Case) bool) bool { return s.find(fits) != nil }

// ListCases returns the cases that fit. The caller must not change them.
func (s State) ListCases(fits func(*Case) bool) (cases []*Case) {
	for c := range s.each() {
		if fits(c) {
			cases = append(cases, c)
		}
	}
	return cases
}

// Find returns the case with a key, or nil.
func (s State) Find(key Key) *Case { return s.find(func(c *Case) bool { return c.Key == key }) }

// Lead returns the case that the card shows, which is its worst, and the oldest among equals. It is never nil.
func (s State) Lead() *Case {
	var lead *Case
	for c := range s.each() {
		if lead == nil || lead.Subject.Kind == "" || compareCases(c, lead) > 0 {
			lead = c
		}
	}

	if lead == nil {
		return &Case{}
	}
	return lead
}

func compareCases(a, b *Case) int {
	counts := func(c *Case) bool { return c.IsOpen() && !c.isGrey() }
	colour := func(c *Case) Level {
		if !counts(c) {
			return Calm
		}
		return c.Episode.Level.colour()
	}
	closedAt := func(c *Case) time.Time { return cmp.Or(c.Closure(), &Mute{}).At }
	isUnhealthy := func(c *Case) bool { return c.IsInTrouble() && !c.Episode.IsWell() }

	return cmp.Or(
		compareBools(!a.IsWaiting(), !b.IsWaiting()),
		cmp.Compare(colour(a), colour(b)),
		compareBools(counts(a) && a.Episode.IsTroubled(), counts(b) && b.Episode.IsTroubled()),
		compareBools(a.Closure() == nil, b.Closure() == nil),
		closedAt(a).Compare(closedAt(b)),
		compareBools(isUnhealthy(a), isUnhealthy(b)),
		compareBools(isUnhealthy(a) && a.Fault == FaultCache, isUnhealthy(b) && b.Fault == FaultCache), // it causes other errors
		compareBools(a.IsInTrouble(), b.IsInTrouble()),
		compareBools(a.Episode.IsTroubled(), b.Episode.IsTroubled()),
		compareBools(a.IsOpen(), b.IsOpen()),
	)
}

// Narrow returns the incident as if it had only the case with a key, or as it is if it has none.
func (s State) Narrow(key Key) State {
	if c := s.Find(key); c != nil {
		s.Cases = []Case{*c}
	}
	return s
}

// Cause returns the finding that the card shows. It is zero before the first verdict.
func (s State) Cause() diagnose.Finding { return s.Lead().Cause() }

// Diagnosis returns the diagnosis that has named the card's cause, and nil before the first verdict.
func (s State) Diagnosis() *diagnose.Diagnosis {
	if s.IsList() {
		return nil
	}
	return s.Lead().Episode.Cause
}

// IsInTrouble reports whether any case is.
func (s State) IsInTrouble() bool { return s.has((*Case).IsInTrouble) }

// IsTroubled reports whether checks have measured trouble in this occurrence, even if that is over.
func (s State) IsTroubled() bool { return s.Lead().Episode.IsTroubled() }

// About reports whether the incident has a case of a subject, an alert on it, or a fault that has affected it.
func (s State) About(subject Subject) bool { return slices.Contains(s.ListSubjects(), subject) }

// ListSubjects returns what the incident is about, beginning with its lead.
func (s State) ListSubjects() (subjects []Subject) {
	isListed := map[Subject]bool{{}: true}
	add := func(subject Subject) {
		if !isListed[subject] {
			subjects, isListed[subject] = append(subjects, subject), true
		}
	}

	add(s.Lead().Subject)
	for c := range s.each() {
		if c.Due.IsZero() {
			add(c.Subject)
		}
	}
	for alert := range s.alerts() {
		add(alert.Subject)
	}
	return subjects
}

// ListStopped returns the groups that have stopped in this occurrence.
func (s State) ListStopped() []*Case {
	return s.ListCases(func(c *Case) bool { return !c.Episode.Stopped.IsZero() && !c.Episode.Troubled.Before(s.Since) })
}

// FindTeam returns the team that owns a case.
func (s State) FindTeam(c *Case) string {
	if origin := c.Origin(); origin.Channel != "" {
		return origin.Team
	}
	return s.Owner.Team
}

func (s State) alerts() iter.Seq[*Alert] {
	return func(yield func(*Alert) bool) {
		for c := range s.each() {
			for i := range c.Alerts {
				if !yield(&c.Alerts[i]) {
					return
				}
			}
		}
	}
}

// ListAlerts returns the alerts of all cases.
func (s State) ListAlerts() []Alert {
	var lists [][]Alert
	for c := range s.each() {
		lists = append(lists, c.Alerts)
	}
	return slices.Concat(lists...)
}

func (s State) isAlerting() bool { return s.has((*Case).isAlerting) }

// Counts returns how many alerts fire, and how many of this occurrence have resolved.
func (s State) Counts() (firing, resolved int) {
	for alert := range s.alerts() {
		switch {
		case alert.Firing:
			firing++
		case alert.Occurrence == s.Occurrence:
			resolved++
		}
	}
	return firing, resolved
}

// CountTruncated returns how many alerts their senders have left out.
func (s State) CountTruncated() (count int) {
	for c := range s.each() {
		count += c.Truncated
	}
	return count
}

// Span returns when the present occurrence began and ended. Alerts reach the bot late, so it goes by the times inside
// them, or by what checks have measured. to is zero until the incident has ended.
func (s State) Span() (from, to time.Time) {
	from = s.Since
	lead := s.Lead()
	isAlone := !s.has(func(c *Case) bool { return c != lead && !c.IsWaiting() })
	var recovered time.Time

	for c := range s.each() {
		episode := &c.Episode
		switch {
		case c.IsWaiting() && lead.IsWaiting():
			from = timeline.Earlier(from, c.dateAlerts(s.Since))
		case episode.Opened.Before(s.Since) && s.Occurrence > 1, c.IsWaiting(), !episode.IsTroubled() && lead.Episode.IsTroubled():
		case episode.IsTroubled() && len(s.Cases) == 1:
			from, recovered = episode.Began, episode.Ended
		case isAlone && c.Subject.IsGroup() && episode.Began.After(from): // a stray alert has opened the card
			from = episode.Began
		case episode.IsTroubled():
			recovered = timeline.Later(recovered, episode.Ended)
			fallthrough
		default:
			from = timeline.Earlier(from, episode.Began)
		}
	}

	for alert := range s.alerts() {
		if alert.Occurrence == s.Occurrence && !alert.EndsAt.After(s.Ended) {
			to = timeline.Later(to, alert.EndsAt)
		}
	}

	switch {
	case s.Ended.IsZero():
		return from, time.Time{}
	case !recovered.IsZero():
		return from, recovered
	case to.Before(from):
		return from, s.Ended
	}
	return from, to
}

// PeakLag returns the highest lag that a check has found in any group of this occurrence.
func (s State) PeakLag() int64 {
	peak := s.Lead().Episode.Worst.Lag
	for _, c := range s.ListStopped() {
		peak = max(peak, c.Episode.Worst.Lag)
	}
	return peak
}
