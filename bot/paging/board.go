package paging

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// pageBoard holds the pages of the stored incidents, for the goroutines that post them. It outlasts a failure of the
// database.
type pageBoard struct {
	mu         sync.Mutex
	byIncident map[string][]Alert
	// subjects has, by incident, how each of its subjects stands.
	subjects map[string][]Subject
	// delivered is when any Pager last took each firing page.
	delivered map[incident.PageLabels]time.Time

	// changed has a channel for each Pager.
	changed []env.Signal
	// failing counts the Pagers that didn't take the last post.
	failing atomic.Int32
}

func newPageBoard(pagers int) *pageBoard {
	b := &pageBoard{
		byIncident: map[string][]Alert{},
		subjects:   map[string][]Subject{},
		delivered:  map[incident.PageLabels]time.Time{},
	}

	for range pagers {
		b.changed = append(b.changed, env.NewSignal())
	}

	return b
}

// boardEntry is what the board holds of one incident.
type boardEntry struct {
	incident string
	pages    []Alert
	subjects []Subject
}

// put replaces what is known of some incidents, and returns their previous pages. It wakes the pagers only if a page or
// its cause has changed: new figures alone wait for the next post.
func (b *pageBoard) put(entries []boardEntry) (previous map[string][]Alert) {
	b.mu.Lock()
	defer b.mu.Unlock()

	previous = map[string][]Alert{}
	hasChanged := false

	for _, entry := range entries {
		id := entry.incident
		previous[id] = b.byIncident[id]
		if !slices.EqualFunc(previous[id], entry.pages, isSamePage) {
			hasChanged = true
		}

		b.byIncident[id] = entry.pages
		b.subjects[id] = entry.subjects
		if len(entry.subjects) == 0 {
			delete(b.subjects, id)
		}
	}

	if hasChanged {
		for _, signal := range b.changed {
			signal.Wake()
		}
	}

	return previous
}

func isSamePage(a, b Alert) bool {
	return a.Page == b.Page && a.annotations[annotationCause] == b.annotations[annotationCause]
}

// listDue returns the pages to post, and forgets the others.
func (b *pageBoard) listDue(now time.Time) (due []Alert) {
	b.mu.Lock()
	defer b.mu.Unlock()

	for id, pages := range b.byIncident {
		pages = slices.DeleteFunc(slices.Clone(pages), func(p Alert) bool { return !p.IsDue(now) })
		due = append(due, pages...)

		b.byIncident[id] = pages
		if len(pages) == 0 {
			delete(b.byIncident, id)
		}
	}

	return dropOvertakenEnds(due)
}

// dropOvertakenEnds leaves out the ends whose labels fire again, because they would end the new page. That happens if
// a page has ended on another card than the one that it began on.
func dropOvertakenEnds(pages []Alert) []Alert {
	fires := map[incident.PageLabels]bool{}
	for _, page := range pages {
		if page.Ended.IsZero() {
			fires[page.PageLabels] = true
		}
	}

	return slices.DeleteFunc(pages, func(page Alert) bool { return !page.Ended.IsZero() && fires[page.PageLabels] })
}

// keepOnly forgets the incidents whose ids aren't given.
func (b *pageBoard) keepOnly(ids map[string]bool) {
	b.mu.Lock()
	defer b.mu.Unlock()

	maps.DeleteFunc(b.byIncident, func(id string, _ []Alert) bool { return !ids[id] })
	maps.DeleteFunc(b.subjects, func(id string, _ []Subject) bool { return !ids[id] })
}

// noteDelivered remembers the pages that an Alertmanager has taken.
func (b *pageBoard) noteDelivered(pages []incident.Page, now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()

	for _, page := range pages {
		b.delivered[page.PageLabels] = now
		if !page.Ended.IsZero() {
			delete(b.delivered, page.PageLabels)
		}
	}

	maps.DeleteFunc(b.delivered, func(_ incident.PageLabels, at time.Time) bool {
		return now.Sub(at) >= incident.PageLife
	})
}

// listSubjects returns the subjects of all incidents. A subject is marked as paged while Alertmanager holds its critical
// page.
func (b *pageBoard) listSubjects(now time.Time) (all []Subject) {
	b.mu.Lock()
	defer b.mu.Unlock()

	for id, subjects := range b.subjects {
		for _, subject := range subjects {
			subject.IsPaged = slices.ContainsFunc(b.byIncident[id], func(page Alert) bool {
				isHeld := page.Ended.IsZero() && b.wasTakenLately(page.Page, now)
				return isHeld && page.PageLabels == subject.page
			})
			all = append(all, subject)
		}
	}

	return all
}

func (b *pageBoard) isDelivered(page incident.Page, now time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()

	return b.wasTakenLately(page, now)
}

// wasTakenLately reports whether Alertmanager still holds the page's last post. The caller has the lock.
func (b *pageBoard) wasTakenLately(page incident.Page, now time.Time) bool {
	return now.Sub(b.delivered[page.PageLabels]) < incident.PageLife
}
