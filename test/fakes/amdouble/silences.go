package amdouble

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"time"
)

// Matcher is a condition on one label. A label that is missing counts as empty.
type Matcher struct {
	Name    string `json:"name"`
	Value   string `json:"value"`
	IsRegex bool   `json:"isRegex"`
	// IsEqual is true unless it is given.
	IsEqual *bool `json:"isEqual,omitempty"`
}

func (m Matcher) matches(labels Labels) bool {
	isSame := labels[m.Name] == m.Value
	if m.IsRegex {
		isSame, _ = regexp.MatchString("^(?:"+m.Value+")$", labels[m.Name]) // validate has compiled it
	}

	wantsSame := m.IsEqual == nil || *m.IsEqual
	return isSame == wantsSame
}

// Silence keeps the alerts from their receivers that all its matchers fit.
type Silence struct {
	ID        string    `json:"id"`
	Matchers  []Matcher `json:"matchers"`
	StartsAt  time.Time `json:"startsAt"`
	EndsAt    time.Time `json:"endsAt"`
	CreatedBy string    `json:"createdBy"`
	Comment   string    `json:"comment"`
}

// HoldsAt reports whether the silence had begun by a moment, and had not expired.
func (s Silence) HoldsAt(at time.Time) bool { return !at.Before(s.StartsAt) && at.Before(s.EndsAt) }

func (s Silence) matches(labels Labels) bool {
	return !slices.ContainsFunc(s.Matchers, func(m Matcher) bool { return !m.matches(labels) })
}

func (s Silence) validate() error {
	for _, m := range s.Matchers {
		if _, err := regexp.Compile(m.Value); m.IsRegex && err != nil {
			return fmt.Errorf("invalid label matcher %s: %w", m.Name, err)
		}
	}

	switch {
	case s.matches(nil):
		return errors.New("at least one matcher must not match the empty string")
	case !s.EndsAt.After(s.StartsAt):
		return errors.New("start time must be before end time")
	default:
		return nil
	}
}

// ListSilences returns all silences, including those that have expired.
func (p *Pager) ListSilences() []Silence {
	p.mu.Lock()
	defer p.mu.Unlock()

	return slices.Clone(p.silences)
}

// listSilencers returns the ids of the silences that cover an alert at a moment.
func (p *Pager) listSilencers(labels Labels, at time.Time) []string {
	ids := []string{}
	for _, s := range p.silences {
		if s.HoldsAt(at) && s.matches(labels) {
			ids = append(ids, s.ID)
		}
	}

	return ids
}

// postSilence replaces the silence whose id it is given.
func (p *Pager) postSilence(w http.ResponseWriter, r *http.Request) {
	var s Silence
	if err := json.NewDecoder(r.Body).Decode(&s); err != nil {
		refuse(w, err)
		return
	}

	if now := time.Now(); s.StartsAt.Before(now) {
		s.StartsAt = now
	}
	if err := s.validate(); err != nil {
		refuse(w, err)
		return
	}
	if s.ID != "" && !p.expire(s.ID) {
		w.WriteHeader(http.StatusNotFound)
		return
	}

	s.ID = fmt.Sprint("silence-", len(p.silences)+1)
	p.silences = append(p.silences, s)
	writeJSON(w, http.StatusOK, map[string]string{"silenceID": s.ID})
}

type silenceState string

const (
	pending silenceState = "pending"
	active  silenceState = "active"
	expired silenceState = "expired"
)

type listedSilence struct {
	Silence
	Status struct {
		State silenceState `json:"state"`
	} `json:"status"`
}

func (p *Pager) getSilences(w http.ResponseWriter, _ *http.Request) {
	now := time.Now()

	listed := make([]listedSilence, len(p.silences))
	for i, s := range p.silences {
		listed[i].Silence = s

		switch {
		case s.HoldsAt(now):
			listed[i].Status.State = active
		case s.EndsAt.After(now):
			listed[i].Status.State = pending
		default:
			listed[i].Status.State = expired
		}
	}

	writeJSON(w, http.StatusOK, listed)
}

func (p *Pager) deleteSilence(w http.ResponseWriter, r *http.Request) {
	if !p.expire(r.PathValue("id")) {
		w.WriteHeader(http.StatusNotFound)
	}
}

func (p *Pager) expire(id string) (found bool) {
	i := slices.IndexFunc(p.silences, func(s Silence) bool { return s.ID == id })
	if i < 0 {
		return false
	}

	if now := time.Now(); p.silences[i].EndsAt.After(now) {
		p.silences[i].EndsAt = now
	}
	return true
}
