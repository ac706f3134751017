package paging

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/loop"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// Pager is one instance of Alertmanager, which takes incidents as alerts. String names it in the log.
type Pager interface {
	PostAlerts(ctx context.Context, alerts []alertmanager.Postable) error
	fmt.Stringer
}

const (
	// pageEvery is how often pages are posted again, as Prometheus does with its alerts.
	pageEvery = time.Minute
	pageRetry = 10 * time.Second
	// pageAwaitsThread is how long a new page waits for the link to its thread. Most pagers show only the first post.
	pageAwaitsThread = 10 * time.Second
)

// Alert is a page with the words that Alertmanager gets.
type Alert struct {
	incident.Page
	// Thread is the id of the incident that has it now, which may have taken in the one that it began with.
	Thread              string
	Labels, annotations map[string]string
}

// pageBoard holds the pages of the stored incidents, for the goroutines that post them.
type pageBoard struct {
	mu         sync.Mutex
	byIncident map[string][]Alert
	// changed has a channel for each Pager.
	changed []loop.Signal
	// failing counts the Pagers that didn't take the last post.
	failing atomic.Int32
}

func newPageBoard(pagers int) *pageBoard {
	b := &pageBoard{byIncident: map[string][]Alert{}}
	for range pagers {
		b.changed = append(b.changed, loop.NewSignal())
	}
	return b
}

// put replaces an incident's pages. New figures alone wait for the next post.
func (b *pageBoard) put(id string, pages []Alert) (was []Alert) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !slices.EqualFunc(b.byIncident[id], pages, func(x, y Alert) bool {
		return x.Page == y.Page && x.annotations[annotationCause] == y.annotations[annotationCause]
	}) {
		for _, c := range b.changed {
			c.Wake()
		}
	}
	was, b.byIncident[id] = b.byIncident[id], pages
	return was
}

// listDue returns the pages to post, and forgets the others.
func (b *pageBoard) listDue(now time.Time) (due []Alert) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for id, pages := range b.byIncident {
		pages = slices.DeleteFunc(pages, func(p Alert) bool { return !p.IsDue(now) })
		if b.byIncident[id], due = pages, append(due, pages...); len(pages) == 0 {
			delete(b.byIncident, id)
		}
	}
	return due
}

func (b *pageBoard) clear() {
	b.mu.Lock()
	defer b.mu.Unlock()
	clear(b.byIncident)
}

// Publish takes an incident as it was committed.
func (s *Service) Publish(st incident.State) {
	if len(s.Pagers) == 0 {
		return
	}
	was := s.board.put(st.ID, s.wordPages(st))
	for _, p := range st.Pages {
		if p.IsDue(s.Now()) && !slices.ContainsFunc(was, func(o Alert) bool { return o.PageLabels == p.PageLabels && o.Ended.Equal(p.Ended) }) {
			s.Log.Info("alert for Alertmanager", "incident_id", st.ID, "firing", p.Ended.IsZero(), "severity", string(p.Severity), "subject", p.Subject.String(), "team", p.Team)
		}
	}
}

// Load takes over the pages of an earlier process, with the ends that it may not have posted.
func (s *Service) Load(ctx context.Context, open []incident.State) error {
	if len(s.Pagers) == 0 {
		return nil
	}
	for _, st := range open {
		s.Publish(st)
	}
	return s.Store.EachIncident(ctx, s.Now().Add(-incident.PageLife), nil, func(row store.Incident) error {
		var st incident.State
		if row.Phase == string(incident.Closed) && json.Unmarshal(row.Body, &st) == nil {
			s.Publish(st)
		}
		return nil
	})
}

// renewPages posts all pages to one Alertmanager, when one changes and every minute. It ends no page when the server stops: the next one goes on with them.
func (s *Service) renewPages(ctx context.Context, to Pager, changed loop.Signal) {
	failing := false
	setFailing := func(now bool) {
		if now && !failing {
			s.board.failing.Add(1)
		} else if failing && !now {
			s.board.failing.Add(-1)
		}
		failing = now
	}
	defer setFailing(false)

	changed.Clear() // the first post has what was loaded before this loop began
	for !s.Loops.Stopping(ctx) {
		alerts, wait := s.listAlertsToPost(ctx)
		if len(alerts) > 0 && s.Store.Leads() {
			switch err := to.PostAlerts(ctx, alerts); {
			case err == nil:
				s.Metrics.PagePosts.WithLabelValues("ok").Inc()
				if failing {
					s.Log.Info("Alertmanager takes incidents again", "alertmanager", to.String())
				}
				setFailing(false)
			case !s.Loops.Stopping(ctx):
				s.Metrics.PagePosts.WithLabelValues("error").Inc()
				if !failing {
					s.Log.Error("incidents can't be posted to Alertmanager, trying again", "alertmanager", to.String(), "error", err)
				}
				setFailing(true)
				wait = min(wait, pageRetry)
			}
		} else {
			setFailing(false)
		}
		s.Loops.Sleep(ctx, wait, changed)
	}
}

// listAlertsToPost returns the pages as alerts, and how soon to post again.
func (s *Service) listAlertsToPost(ctx context.Context) (alerts []alertmanager.Postable, wait time.Duration) {
	now, wait := s.Now(), pageEvery
	for _, p := range s.board.listDue(now) {
		a := alertmanager.Postable{Labels: p.Labels, Annotations: maps.Clone(p.annotations), StartsAt: p.Began, EndsAt: cmp.Or(p.Ended, now.Add(incident.PageLife))}
		th, _, _ := s.Store.Thread(ctx, p.Thread) // a page without its link is better than none
		link := s.Workspace.Permalink(th.Channel, th.RootTS)
		if link != "" {
			a.Annotations["thread_url"] = link
		} else if !s.Config().WithoutSlack && min(now.Sub(p.Began), now.Sub(s.Started)) < pageAwaitsThread {
			wait = time.Second
			continue
		}
		a.GeneratorURL = cmp.Or(link, a.Annotations[AnnotationRunbook])
		alerts = append(alerts, a)
	}
	return alerts, wait
}

// DescribeUnpaged is the line for /-/ready while posts fail.
func (s *Service) DescribeUnpaged() []string {
	if n := s.board.failing.Load(); n > 0 {
		return []string{fmt.Sprintf("incidents don't reach Alertmanager (%d of %d instances); the log has the error", n, len(s.Pagers))}
	}
	return nil
}
