package paging

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Pager is one instance of Alertmanager, which takes incidents as alerts. String names it in the log.
type Pager interface {
	PostAlerts(ctx context.Context, alerts []alertmanager.Postable) error
	fmt.Stringer
}

const (
	// pageEvery is how often pages are posted again, as Prometheus does with its alerts.
	pageEvery = time.Minute
	// pageRetry is how soon a post that has failed is tried again.
	pageRetry = 10 * time.Second
	// pageAwaitsThread is how long a new page waits for the link to its thread. Most pagers show only the first post.
	pageAwaitsThread = 10 * time.Second
	// linksWait is how long a post waits for the database.
	linksWait = 2 * time.Second
)

// Alert is a page with the words that Alertmanager gets.
type Alert struct {
	incident.Page
	// Thread is the id of the incident that has the page now. It may have absorbed the one that the page began in.
	Thread              string
	Labels, annotations map[string]string
}

// Publish hands the pages of some incidents to the goroutines that post them. Call it once their states are committed.
// They are handed over together, so that no post lacks a page that has moved from one incident to another.
func (s *Service) Publish(states []incident.State) {
	if len(s.Pagers) == 0 {
		return
	}

	entries := make([]boardEntry, len(states))
	for i, state := range states {
		entries[i] = boardEntry{incident: state.ID, pages: s.wordPagesSafely(state), subjects: s.listSubjectsOf(state)}
	}

	previous := s.board.put(entries)

	for _, state := range states {
		s.logChangedPages(state, previous[state.ID])
	}
}

// logChangedPages logs each of an incident's pages that has begun or ended.
func (s *Service) logChangedPages(state incident.State, previous []Alert) {
	for _, page := range state.ListPages() {
		isKnown := slices.ContainsFunc(previous, func(old Alert) bool {
			return old.PageLabels == page.PageLabels && old.Ended.Equal(page.Ended)
		})
		if page.IsDue(s.Now()) && !isKnown {
			s.Log.Info("alert for Alertmanager", "incident_id", state.ID, "firing", page.Ended.IsZero(),
				"severity", string(page.Severity), "subject", page.Subject.String(), "team", page.Team)
		}
	}
}

// wordPagesSafely falls back on the subjects' names if writing the card panics: a page with few words is better than
// none.
func (s *Service) wordPagesSafely(state incident.State) (alerts []Alert) {
	if len(state.ListPages()) == 0 {
		return nil
	}

	finished := calls.Safely(s.Log, "wording the pages of incident "+state.ID, func() { alerts = s.wordPages(state) })
	if finished {
		return alerts
	}

	for _, page := range state.ListPages() {
		alerts = append(alerts, Alert{
			Page:        page,
			Thread:      state.ID,
			Labels:      s.Config().ListPageLabels(page.PageLabels),
			annotations: map[string]string{"summary": say.Upper(page.Subject.String()) + " needs attention"},
		})
	}

	return alerts
}

// Load takes over the stored pages, with the ends that an earlier process may not have posted. From then on this
// replica renews them, until [Service.Forget].
func (s *Service) Load(ctx context.Context, open []incident.State) error {
	if len(s.Pagers) == 0 {
		return nil
	}

	stored := slices.Clone(open)
	since := s.Now().Add(-incident.SilencedEndLife - incident.PageLife)
	withPages := []string{`"pages":`}
	err := s.Store.EachIncident(ctx, since, withPages, func(row store.Incident) error {
		if row.Phase != string(incident.Closed) {
			return nil
		}

		var state incident.State
		if err := json.Unmarshal(row.Body, &state); err == nil {
			stored = append(stored, state)
		}
		return nil
	})

	if err != nil {
		return err
	}

	ids := map[string]bool{}
	for _, state := range stored {
		ids[state.ID] = true
	}

	s.Publish(stored)
	s.board.keepOnly(ids)
	s.hasLed.Store(true)

	return nil
}

// renewPages posts all pages to one Alertmanager, when one changes and every minute. It ends no page when the server
// stops: the next process goes on with them.
func (s *Service) renewPages(ctx context.Context, pager Pager, changed env.Signal) {
	// setFailing keeps this pager's share in the board's count of failing pagers.
	wasFailing := false
	setFailing := func(isFailing bool) {
		switch {
		case isFailing && !wasFailing:
			s.board.failing.Add(1)
		case wasFailing && !isFailing:
			s.board.failing.Add(-1)
		}
		wasFailing = isFailing
	}
	defer setFailing(false)

	links := threadLinks{}
	for !s.Loops.Stopping(ctx) {
		changed.Clear()
		due := s.board.listDue(s.Now())
		links = s.readLinks(ctx, due, links)

		post := s.preparePost(due, links)
		if len(post.alerts) == 0 {
			setFailing(false)
			s.Loops.Sleep(ctx, post.next, changed)
			continue
		}

		err := pager.PostAlerts(ctx, post.alerts)
		switch {
		case err == nil:
			s.Metrics.PagePosts.WithLabelValues("ok").Inc()
			s.board.noteDelivered(post.pages, s.Now())
			if wasFailing {
				s.Log.Info("Alertmanager takes incidents again", "alertmanager", pager.String())
			}

			setFailing(false)
		case !s.Loops.Stopping(ctx):
			s.Metrics.PagePosts.WithLabelValues("error").Inc()
			if !wasFailing {
				s.Log.Error("incidents can't be posted to Alertmanager, trying again",
					"alertmanager", pager.String(), "error", err)
			}

			setFailing(true)
			post.next = min(post.next, pageRetry)
		}

		s.Loops.Sleep(ctx, post.next, changed)
	}
}

// threadLinks lead to incidents' threads, by id. One is "" while there is no thread.
type threadLinks map[string]string

// readLinks returns the links of some pages. Where the database doesn't answer soon, the known ones hold.
func (s *Service) readLinks(ctx context.Context, pages []Alert, known threadLinks) threadLinks {
	ctx, cancel := context.WithTimeout(ctx, linksWait)
	defer cancel()

	links := threadLinks{}
	for _, page := range pages {
		if _, isRead := links[page.Thread]; isRead {
			continue
		}

		links[page.Thread] = known[page.Thread]
		if thread, _, err := s.Store.Thread(ctx, page.Thread); err == nil {
			links[page.Thread] = s.Workspace.Permalink(thread.Channel, thread.CardTS)
		}
	}

	return links
}

// post is one request to an Alertmanager.
type post struct {
	pages  []incident.Page
	alerts []alertmanager.Postable
	// next is how soon to post again.
	next time.Duration
}

// preparePost turns pages into alerts. A new one waits a moment for the link to its thread.
func (s *Service) preparePost(due []Alert, links threadLinks) post {
	now := s.Now()
	prepared := post{next: pageEvery}

	for _, page := range due {
		link := links[page.Thread]

		isYoung := min(now.Sub(page.Began), now.Sub(s.Started)) < pageAwaitsThread
		if link == "" && isYoung && !s.Config().WithoutSlack {
			prepared.next = time.Second
			continue
		}

		alert := alertmanager.Postable{
			Labels:       page.Labels,
			Annotations:  maps.Clone(page.annotations),
			StartsAt:     page.Began,
			EndsAt:       cmp.Or(page.Ended, now.Add(incident.PageLife)),
			GeneratorURL: cmp.Or(link, page.annotations[AnnotationRunbook]),
		}

		if link != "" {
			alert.Annotations["thread_url"] = link
		}

		prepared.pages = append(prepared.pages, page.Page)
		prepared.alerts = append(prepared.alerts, alert)
	}

	return prepared
}

// DescribeUnpaged returns the line for /-/ready while posts fail.
func (s *Service) DescribeUnpaged() []string {
	failing := s.board.failing.Load()
	if failing <= 0 {
		return nil
	}

	line := fmt.Sprintf("incidents don't reach Alertmanager (%d of %d instances); the log has the error",
		failing, len(s.Pagers))
	return []string{line}
}
