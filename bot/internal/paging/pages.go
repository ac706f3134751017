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
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/loop"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/internal/safely"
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
	pageRetry = 10 * time.Second
	// pageAwaitsThread is how long a new page waits for the link to its thread. Most pagers show only the first post.
	pageAwaitsThread = 10 * time.Second
	// linksWait is how long a post waits for the database.
	linksWait = 2 * time.Second
)

// Alert is a page with the words that Alertmanager gets.
type Alert struct {
	incident.Page
	// Thread is the id of the incident that has it now, which may have taken in the one that it began with.
	Thread              string
	Labels, annotations map[string]string
}

// Publish takes an incident as it was committed.
func (s *Service) Publish(st incident.State) {
	if len(s.Pagers) == 0 {
		return
	}

	was := s.board.put(st.ID, s.wordPagesSafely(st), s.listSubjectsOf(st))

	for _, p := range st.Pages {
		isKnown := slices.ContainsFunc(was, func(o Alert) bool { return o.PageLabels == p.PageLabels && o.Ended.Equal(p.Ended) })
		if p.IsDue(s.Now()) && !isKnown {
			s.Log.Info("alert for Alertmanager", "incident_id", st.ID, "firing", p.Ended.IsZero(),
				"severity", string(p.Severity), "subject", p.Subject.String(), "team", p.Team)
		}
	}
}

// wordPagesSafely falls back on the subjects' names if the card can't be written: a page with few words is better than none.
func (s *Service) wordPagesSafely(st incident.State) (all []Alert) {
	if len(st.Pages) == 0 {
		return nil
	}

	if safely.Do(s.Log, "wording the pages of incident "+st.ID, func() { all = s.wordPages(st) }) {
		return all
	}

	for _, p := range st.Pages {
		all = append(all, Alert{
			Page:        p,
			Thread:      st.ID,
			Labels:      s.Config().ListPageLabels(p.PageLabels),
			annotations: map[string]string{"summary": say.Upper(p.Subject.String()) + " needs attention"},
		})
	}

	return all
}

// Load takes over the stored pages, with the ends that an earlier process may not have posted. From then on this
// replica renews them, until [Service.Forget].
func (s *Service) Load(ctx context.Context, open []incident.State) error {
	if len(s.Pagers) == 0 {
		return nil
	}

	stored := slices.Clone(open)
	err := s.Store.EachIncident(ctx, s.Now().Add(-incident.PageLife), nil, func(row store.Incident) error {
		var st incident.State
		if row.Phase == string(incident.Closed) && json.Unmarshal(row.Body, &st) == nil {
			stored = append(stored, st)
		}
		return nil
	})

	if err != nil {
		return err
	}

	ids := map[string]bool{}
	for _, st := range stored {
		ids[st.ID] = true
		s.Publish(st)
	}

	s.board.keepOnly(ids)
	s.hasLed.Store(true)

	return nil
}

// renewPages posts all pages to one Alertmanager, when one changes and every minute. It ends no page when the server
// stops: the next one goes on with them.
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

		switch err := to.PostAlerts(ctx, post.alerts); {
		case err == nil:
			s.Metrics.PagePosts.WithLabelValues("ok").Inc()
			s.board.noteDelivered(post.pages, s.Now())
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
			links[page.Thread] = s.Workspace.Permalink(thread.Channel, thread.RootTS)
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
	out := post{next: pageEvery}

	for _, page := range due {
		link := links[page.Thread]

		isYoung := min(now.Sub(page.Began), now.Sub(s.Started)) < pageAwaitsThread
		if link == "" && isYoung && !s.Config().WithoutSlack {
			out.next = time.Second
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

		out.pages = append(out.pages, page.Page)
		out.alerts = append(out.alerts, alert)
	}

	return out
}

// DescribeUnpaged is the line for /-/ready while posts fail.
func (s *Service) DescribeUnpaged() []string {
	if n := s.board.failing.Load(); n > 0 {
		return []string{fmt.Sprintf("incidents don't reach Alertmanager (%d of %d instances); the log has the error", n, len(s.Pagers))}
	}
	return nil
}
