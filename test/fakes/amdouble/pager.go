// Package amdouble stands in for Alertmanager where time is fake. It serves the API for alerts and silences, and keeps
// every alert that has ever fired. It works out what a receiver is sent. It imports nothing of the bot, and has
// no inhibitions or time intervals.
package amdouble

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
)

// Pager is one instance of Alertmanager, and the transport of the clients that reach it.
type Pager struct {
	api    *http.ServeMux
	isAway atomic.Bool

	mu       sync.Mutex
	alerts   []Alert
	posts    []Post
	silences []Silence
}

// New returns a pager without alerts or silences.
func New() *Pager {
	p := &Pager{api: http.NewServeMux()}

	p.api.HandleFunc("POST /api/v2/alerts", p.postAlerts)
	p.api.HandleFunc("GET /api/v2/alerts", p.getAlerts)
	p.api.HandleFunc("POST /api/v2/silences", p.postSilence)
	p.api.HandleFunc("GET /api/v2/silences", p.getSilences)
	p.api.HandleFunc("DELETE /api/v2/silence/{id}", p.deleteSilence)

	return p
}

// SetAway says whether it refuses connections. Its alerts and silences still expire.
func (p *Pager) SetAway(isAway bool) { p.isAway.Store(isAway) }

// RoundTrip answers a request in memory, whatever its host.
func (p *Pager) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body != nil {
		defer r.Body.Close()
	}
	if p.isAway.Load() {
		return nil, errors.New("connection refused")
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	w := httptest.NewRecorder()
	p.api.ServeHTTP(w, r.Clone(r.Context())) // the mux writes to its request
	return w.Result(), nil
}

func writeJSON[T any](w http.ResponseWriter, status int, body T) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // a recorder takes any write
}

// refuse gives the reason as a JSON string, as Alertmanager does.
func refuse(w http.ResponseWriter, err error) { writeJSON(w, http.StatusBadRequest, err.Error()) }
