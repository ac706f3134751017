package amdouble

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// Grouping holds a route's group_by, group_wait, group_interval and repeat_interval.
type Grouping struct {
	By                     []string
	Wait, Interval, Repeat time.Duration
}

// Notification is what a receiver with send_resolved gets about one group of alerts.
type Notification struct {
	At time.Time
	// GroupKey is what PagerDuty's dedup_key and Opsgenie's alias are made from.
	GroupKey         string
	GroupLabels      Labels
	Firing, Resolved []Labels
}

// ListNotifications returns what the receiver of a route that takes all posted alerts has got so far, in order.
func (p *Pager) ListNotifications(grouping Grouping) (all []Notification) {
	p.mu.Lock()
	defer p.mu.Unlock()

	groups := map[string]*alertGroup{}
	for _, post := range p.posts {
		for _, alert := range post.Alerts {
			labels := alert.Labels.pick(grouping.By)
			key := fmt.Sprint(labels)
			if groups[key] == nil {
				groups[key] = &alertGroup{Grouping: grouping, pager: p, key: key, labels: labels, alerts: map[string]Alert{}}
			}

			groups[key].flushBefore(post.At)
			groups[key].insert(alert, post.At)
		}
	}

	for _, key := range slices.Sorted(maps.Keys(groups)) {
		groups[key].flushBefore(time.Now())
		all = append(all, groups[key].log...)
	}

	slices.SortStableFunc(all, func(a, b Notification) int { return a.At.Compare(b.At) })
	return all
}

// pick returns the labels that have one of these names.
func (l Labels) pick(names []string) Labels {
	picked := maps.Clone(l)
	maps.DeleteFunc(picked, func(name, _ string) bool { return !slices.Contains(names, name) })
	return picked
}

// alertGroup holds the alerts that share their notifications.
type alertGroup struct {
	Grouping
	pager  *Pager
	key    string
	labels Labels

	alerts    map[string]Alert // by fingerprint
	nextFlush time.Time
	// log is the group's notification log. It outlasts the alerts.
	log []Notification
}

func (g *alertGroup) insert(alert Alert, now time.Time) {
	if len(g.alerts) == 0 {
		g.nextFlush = now.Add(g.Wait)
		if now.Sub(alert.StartsAt) > g.Wait {
			g.nextFlush = now
		}
	}

	g.alerts[alert.Labels.fingerprint()] = alert
}

func (g *alertGroup) flushBefore(moment time.Time) {
	for len(g.alerts) > 0 && g.nextFlush.Before(moment) {
		g.flush(g.nextFlush)
		g.nextFlush = g.nextFlush.Add(g.Interval)
	}
}

// flush notifies of the alerts that no silence covers. It forgets those that have ended, even if they are silenced.
func (g *alertGroup) flush(now time.Time) {
	next := Notification{At: now, GroupKey: g.key, GroupLabels: g.labels}

	for _, fingerprint := range slices.Sorted(maps.Keys(g.alerts)) {
		alert := g.alerts[fingerprint]
		hasEnded := !alert.EndsAt.After(now)
		if hasEnded {
			delete(g.alerts, fingerprint)
		}

		switch {
		case len(g.pager.listSilencers(alert.Labels, now)) > 0:
		case hasEnded:
			next.Resolved = append(next.Resolved, alert.Labels)
		default:
			next.Firing = append(next.Firing, alert.Labels)
		}
	}

	if g.isWorthSending(next) {
		g.log = append(g.log, next)
	}
}

// isWorthSending compares a notification with the last one in the log, which expires after two repeat intervals.
func (g *alertGroup) isWorthSending(next Notification) bool {
	var last Notification
	if len(g.log) > 0 {
		last = g.log[len(g.log)-1]
	}
	age := next.At.Sub(last.At)

	if len(next.Firing) == 0 {
		return len(next.Resolved) > 0 && len(last.Firing) > 0 && age < 2*g.Repeat
	}

	hasNews := !containsAll(last.Firing, next.Firing) || !containsAll(last.Resolved, next.Resolved)
	return hasNews || age > g.Repeat
}

// Fires reports whether the notification names an alert as firing.
func (n Notification) Fires(alert Labels) bool { return containsAll(n.Firing, []Labels{alert}) }

func containsAll(known, alerts []Labels) bool {
	for _, alert := range alerts {
		if !slices.ContainsFunc(known, func(other Labels) bool { return maps.Equal(other, alert) }) {
			return false
		}
	}
	return true
}
