package amdouble

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"maps"
	"net/http"
	"slices"
	"time"
)

// resolveTimeout is how long Alertmanager keeps an alert that gives no end.
const resolveTimeout = 5 * time.Minute

// Labels are an alert's identity.
type Labels map[string]string

func (l Labels) fingerprint() string {
	sum := fnv.New64a()
	_, _ = fmt.Fprint(sum, l) // in order of the names; a hash takes any write

	return fmt.Sprintf("%016x", sum.Sum64())
}

// Alert is an alert as it was last posted. One that fires again after its end is a new one.
type Alert struct {
	Labels       Labels            `json:"labels"`
	Annotations  map[string]string `json:"annotations"`
	StartsAt     time.Time         `json:"startsAt"`
	EndsAt       time.Time         `json:"endsAt"`
	GeneratorURL string            `json:"generatorURL"`

	// Fired and Ends are by the pager's clock, because a post may give times that have long passed.
	Fired time.Time `json:"-"`
	Ends  time.Time `json:"-"`
}

// FiresAt reports whether the alert had come by a moment, and had neither resolved nor expired.
func (a Alert) FiresAt(at time.Time) bool { return !at.Before(a.Fired) && at.Before(a.Ends) }

// ListAlerts returns all alerts that have ever fired, in the order in which they came.
func (p *Pager) ListAlerts() []Alert {
	p.mu.Lock()
	defer p.mu.Unlock()

	return slices.Clone(p.alerts)
}

// Post has the labels and times of the alerts that one request brought.
type Post struct {
	At     time.Time
	Alerts []Alert
}

// ListPosts returns all posts of alerts, in order.
func (p *Pager) ListPosts() []Post {
	p.mu.Lock()
	defer p.mu.Unlock()

	return slices.Clone(p.posts)
}

// postAlerts takes the valid alerts even if it refuses others.
func (p *Pager) postAlerts(w http.ResponseWriter, r *http.Request) {
	var posted []Alert
	if err := json.NewDecoder(r.Body).Decode(&posted); err != nil {
		refuse(w, err)
		return
	}

	post := Post{At: time.Now()}
	var refusal error
	for _, a := range posted {
		if a.EndsAt.IsZero() {
			a.EndsAt = time.Now().Add(resolveTimeout)
		}
		maps.DeleteFunc(a.Labels, func(_, value string) bool { return value == "" })

		switch {
		case len(a.Labels) == 0:
			refusal = errors.New("at least one label pair required")
		case a.EndsAt.Before(a.StartsAt):
			refusal = errors.New("start time must be before end time")
		default:
			p.keep(a)
			post.Alerts = append(post.Alerts, Alert{Labels: a.Labels, StartsAt: a.StartsAt, EndsAt: a.EndsAt})
		}
	}
	p.posts = append(p.posts, post)

	if refusal != nil {
		refuse(w, refusal)
	}
}

// keep begins, renews or resolves an alert.
func (p *Pager) keep(a Alert) {
	now := time.Now()
	a.Fired, a.Ends = now, a.EndsAt
	if a.Ends.Before(now) {
		a.Ends = now
	}

	firing := slices.IndexFunc(p.alerts, func(old Alert) bool { return old.FiresAt(now) && maps.Equal(old.Labels, a.Labels) })
	switch {
	case firing >= 0:
		a.Fired = p.alerts[firing].Fired
		p.alerts[firing] = a
	case a.FiresAt(now):
		p.alerts = append(p.alerts, a)
	}
}

type listedAlert struct {
	Alert
	Fingerprint string      `json:"fingerprint"`
	Status      alertStatus `json:"status"`
}

type alertStatus struct {
	SilencedBy []string `json:"silencedBy"`
}

func (p *Pager) getAlerts(w http.ResponseWriter, _ *http.Request) {
	now := time.Now()

	listed := []listedAlert{}
	for _, a := range p.alerts {
		if a.FiresAt(now) {
			listed = append(listed, listedAlert{a, a.Labels.fingerprint(), alertStatus{p.listSilencers(a.Labels, now)}})
		}
	}

	writeJSON(w, http.StatusOK, listed)
}

// Spell is a time in which an alert fires and no silence covers it. Its receiver may not have been told: see
// [Pager.ListNotifications].
type Spell struct {
	Labels Labels
	// Until lies ahead if the spell still lasts.
	From, Until time.Time
}

// ListSpells returns the spells of all alerts that have ever fired.
func (p *Pager) ListSpells() (spells []Spell) {
	p.mu.Lock()
	defer p.mu.Unlock()

	for _, a := range p.alerts {
		turns := p.listTurns(a)
		wasHeard := false

		for i, from := range turns[:len(turns)-1] {
			isHeard := a.FiresAt(from) && len(p.listSilencers(a.Labels, from)) == 0
			if isHeard && !wasHeard {
				spells = append(spells, Spell{Labels: a.Labels, From: from})
			}
			if isHeard {
				spells[len(spells)-1].Until = turns[i+1]
			}
			wasHeard = isHeard
		}
	}

	return spells
}

// listTurns returns the moments at which a spell of an alert can begin or end, in order.
func (p *Pager) listTurns(a Alert) []time.Time {
	turns := []time.Time{a.Fired, a.Ends}
	for _, s := range p.silences {
		if s.matches(a.Labels) {
			turns = append(turns, s.StartsAt, s.EndsAt)
		}
	}

	slices.SortFunc(turns, time.Time.Compare)
	return slices.CompactFunc(turns, time.Time.Equal)
}
