package bot

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/coverage"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// What the watcher finds becomes an alert of the bot's own, so that routes, bounds and joins
// hold for it as for any other. It is reported for as long as it lasts, and taken in once: a
// restart neither loses nor repeats it.

// Reporter is what a Collector may also be: it watches its clusters and tells what is in trouble.
type Reporter interface {
	Reports() []Report
}

// Report is the trouble in one cluster.
type Report struct {
	Cluster string
	// Began is when the watch did. Complete says that all that was in trouble then has been found.
	Began    time.Time
	Complete bool
	// Completed is since when.
	Completed time.Time
	Troubles  []Trouble
	// Coverage says what the troubles rest on, and what is unseen.
	Coverage coverage.Cluster
}

// Trouble is a subject that a diagnosis has found unwell, or with an evicted member.
type Trouble struct {
	incident.Standing
	Signs []diagnose.SignKind
	// Found is when the watcher first knew.
	Found time.Time
	// Fall is set for a topic whose writes fell.
	Fall diagnose.FallenTopic
}

// SilenceLister is what an Asker may also be: it knows the silences in force.
type SilenceLister interface {
	Silences(ctx context.Context) (alertmanager.Silences, error)
}

// WatcherAlert is the alertname of what the watcher reports.
const WatcherAlert = "KafkaWatcherTrouble"

const (
	// reportEvery is how often the watcher's troubles are taken over.
	reportEvery = 2 * time.Second
	// silencesEvery is how long Alertmanager's silences are believed.
	silencesEvery = 30 * time.Second
	// inUse is how lately a group must have committed for its outage to be news at a start.
	inUse = time.Hour
	// firstRounds is how long the watcher takes at least to find what was there at its start.
	firstRounds = 4 * time.Minute
)

// noticeEvent holds the troubles of a cluster that were diagnosed since the last one.
type noticeEvent struct {
	Cluster string   `json:"cluster"`
	Notices []notice `json:"notices,omitempty"`
	// Ended are the subjects that are no longer in trouble. With All set, only those in Notices are.
	Ended         []incident.Subject `json:"ended,omitempty"`
	All           bool               `json:"all,omitempty"`
	Unseen        *unseenNotice      `json:"unseen,omitempty"`
	UnseenConnect *unseenNotice      `json:"unseen_connect,omitempty"`
}

func (e noticeEvent) listUnseen() []*unseenNotice {
	return slices.DeleteFunc([]*unseenNotice{e.Unseen, e.UnseenConnect}, func(n *unseenNotice) bool { return n == nil })
}

type notice struct {
	Alert incident.Alert `json:"alert"`
	// At is when it was diagnosed, Evicted when it last had a member evicted.
	At      time.Time `json:"at"`
	Evicted time.Time `json:"evicted,omitzero"`
	Unwell  bool      `json:"unwell,omitempty"`
	// Earlier says that it is older than the watch, and no news.
	Earlier bool           `json:"earlier,omitempty"`
	Muted   incident.Muted `json:"muted,omitzero"`
}

// reportRelay remembers what was passed on of one cluster.
type reportRelay struct {
	sent     map[incident.Subject]time.Time
	complete bool
	unseen   unseenRelay
	connect  connectRelay
}

// relayReports puts the watcher's troubles into the inbox, for clusters that ask for it.
func (s *Server) relayReports(ctx context.Context) {
	from, ok := s.deps.Collector.(Reporter)
	relays := map[string]reportRelay{}
	for _, c := range s.cfg().Clusters {
		if c.OpenThreads {
			relays[c.Name] = reportRelay{}
		}
	}
	silences := silenceCache{s: s, logged: map[string]bool{}}
	for ok && len(relays) > 0 && !s.stopping(ctx) {
		for _, r := range from.Reports() {
			relay, wanted := relays[r.Cluster]
			if !wanted {
				continue
			}
			e, next := relay.diff(s.cfg().Config, r)
			for i, n := range e.Notices {
				e.Notices[i].Muted = silences.find(ctx, n.Alert)
			}
			for _, n := range e.listUnseen() {
				if n.Alert.Firing {
					n.Muted = silences.find(ctx, n.Alert)
				}
			}
			if len(e.Notices)+len(e.Ended)+len(e.listUnseen()) == 0 && !e.All || s.append(ctx, itemNotice, e) == nil {
				relays[r.Cluster] = next
			}
		}
		s.sleep(ctx, reportEvery, nil)
	}
}

// diff returns what is new in a report. Earlier trouble waits until all of it is known.
func (relay reportRelay) diff(cfg Config, r Report) (noticeEvent, reportRelay) {
	e := noticeEvent{Cluster: r.Cluster, All: r.Complete && !relay.complete}
	next := reportRelay{sent: map[incident.Subject]time.Time{}, complete: r.Complete}
	for _, t := range r.Troubles {
		earlier := t.isEarlier(r) && !t.beganLatelyAfter(cfg.Incident.FirstStart)
		if !t.Urgency.Exceeds(diagnose.CanWait) || earlier && !r.Complete {
			continue
		}
		if next.sent[t.Subject] = t.At; e.All || !relay.sent[t.Subject].Equal(t.At) {
			e.Notices = append(e.Notices, notice{Alert: t.asAlert(cfg, r.Cluster), At: t.At, Evicted: t.Evicted, Unwell: t.State == diagnose.Unwell, Earlier: earlier})
		}
	}
	for _, n := range listNeverSeen(cfg, r) {
		if _, listed := relay.sent[n.Alert.Subject]; e.All || listed { // only the first start's list tells of it
			next.sent[n.Alert.Subject] = n.At
		}
		if e.All {
			e.Notices = append(e.Notices, n)
		}
	}
	e.Unseen, next.unseen = relay.unseen.diff(cfg, r)
	e.UnseenConnect, next.connect = relay.connect.diff(cfg, r)
	for sub := range relay.sent {
		if _, still := next.sent[sub]; !still {
			e.Ended = append(e.Ended, sub)
		}
	}
	return e, next
}

// isEarlier reports whether trouble was there when the watch began. An outage still is news
// while its group has committed lately.
func (t Trouble) isEarlier(r Report) bool {
	atStart := !r.Complete || t.Found.Sub(r.Began) < firstRounds || !t.Found.After(r.Completed)
	switch {
	case !atStart || t.Evicted.After(r.Began):
		return false
	case t.Subject.Kind != incident.SubjectGroup: // nothing dates it but the first diagnosis
		return t.Urgency != diagnose.ActNow && t.Found.Sub(r.Began) < time.Minute
	case t.Urgency == diagnose.ActNow:
		return t.HasStopped() && (t.Whole || t.Sign.Kind == diagnose.SignUnread) && t.Sign.Since.Before(r.Began.Add(-inUse))
	}
	return t.estimateBeginning().Before(r.Began)
}

// beganLatelyAfter tells a group's trouble that a restart has kept from getting its thread. It is news still.
func (t Trouble) beganLatelyAfter(firstStart time.Time) bool {
	began := t.estimateBeginning()
	return t.Subject.Kind == incident.SubjectGroup && began.After(firstStart) && t.At.Sub(began) < inUse
}

// estimateBeginning dates growing lag, which has no date of its own, by its pace.
func (t Trouble) estimateBeginning() time.Time {
	if s := t.Sign; s.Since.IsZero() && s.PerMinute >= 1 {
		return t.At.Add(-time.Duration(min(float64(s.Records)/s.PerMinute, inUse.Minutes()) * float64(time.Minute)))
	}
	return t.Sign.Since
}

func (t Trouble) asAlert(cfg Config, cluster string) incident.Alert {
	a := incident.Alert{
		Name: WatcherAlert, Kind: incident.KindBroker, Firing: true, Watcher: true, StartsAt: t.At, Severity: "warning",
		Subject: t.Subject, Topic: t.Sign.Partition.Topic, Summary: playbooks.Clean(t.Headline, textShown),
	}
	if t.Urgency == diagnose.ActNow {
		a.Severity = "critical"
	}
	a.Labels = map[string]string{"alertname": a.Name, "cluster": cluster, "severity": a.Severity}
	if t.Subject.Kind == incident.SubjectGroup {
		if a.Topic == "" && len(t.Traits.Topics) > 0 {
			a.Topic = t.Traits.Topics[0]
		}
		a.Kind, a.Labels["group"], a.Labels["topic"] = incident.KindLag, t.Subject.Name, a.Topic
	}
	if t.Subject.Kind == incident.SubjectTopic {
		a.Kind, a.StartsAt, a.Topic, a.Labels["topic"] = incident.KindOther, t.Sign.Since, t.Subject.Name, t.Subject.Name
		a.Fall = t.Fall
	}
	if t.Subject.Kind == incident.SubjectConnector {
		a.Kind, a.Labels["connector"] = incident.KindOther, t.Subject.Name
	}
	return cfg.route(cluster, a)
}

// silenceCache spares Alertmanager a request for each trouble. While it doesn't answer, the
// last known silences hold.
type silenceCache struct {
	s    *Server
	all  alertmanager.Silences
	when time.Time
	// logged are the ids of the silences that were passed over.
	logged map[string]bool
}

// find returns the silence that holds for an alert or for its page, and logs once each that may have been meant to.
func (c *silenceCache) find(ctx context.Context, a incident.Alert) incident.Muted {
	all := c.read(ctx)
	for id, label := range all.ListUnknownLabels(a.Labels) {
		if !c.logged[id] {
			c.logged[id] = true
			c.s.deps.Log.Info("a silence doesn't hold for what the watcher finds: it names a label that the watcher lacks", "silence_id", id, "label", label)
		}
	}
	muted := all.Find(a.Fingerprint, a.Labels)
	for _, p := range c.s.pages.listDue(c.s.deps.Now()) {
		isItsPage := p.Ended.IsZero() && p.Subject == a.Subject && p.labels["cluster"] == a.Labels["cluster"] && (p.Severity == incident.PageCritical || a.Rank() < incident.WorstRank)
		if !isItsPage {
			continue
		}
		if m := all.FindForPage(p.thread, p.labels); m.Until.After(muted.Until) {
			muted = m
		}
	}
	return muted
}

func (c *silenceCache) read(ctx context.Context) alertmanager.Silences {
	if lister, ok := c.s.deps.Asker.(SilenceLister); ok && time.Since(c.when) >= silencesEvery {
		if all, err := lister.Silences(ctx); err != nil {
			c.s.deps.Log.Warn("Alertmanager's silences could not be read for what the watcher found", "error", err)
		} else {
			c.all = all
		}
		c.when = time.Now()
	}
	return c.all
}

// notices takes in the troubles that no incident covers yet.
func (b *batch) notices(e noticeEvent) {
	var groups []*group
	for _, n := range e.Notices {
		n.Alert = b.s.applied.route(e.Cluster, n.Alert) // it may have waited through a reload
		a := n.Alert
		muted := n.Muted.Until.After(b.now)
		holder, held := b.s.index.Known(a.Fingerprint)
		if held && a.Fall.Topic != "" { // it may have begun as a silence, whose card has ended since
			a.StartsAt = n.At
		}
		if held = held && holder.Fires(a.Fingerprint); held && holder.Kind == incident.KindEarlier && !n.Earlier {
			b.step(holder, incident.MovedOut{Fingerprint: a.Fingerprint})
			held = false
		}
		if t := (silencedTrouble{e.Cluster, a.Subject}); muted && !held {
			b.s.silencedTroubles[t] = n.Muted
		} else {
			delete(b.s.silencedTroubles, t)
		}
		switch {
		case held && !holder.Gathers():
			b.updateNotice(holder, n)
		case held, muted, b.s.index.Covers(e.Cluster, a, cmp.Or(unwellAt(n), n.Evicted)):
		case n.Earlier:
			groups = b.gather(groups, incident.KindEarlier, e.Cluster, a)
		default:
			groups = b.place(groups, e.Cluster, a)
		}
	}
	for _, g := range groups {
		b.deliver(g, alertmanager.Delivery{})
	}
	for _, sub := range e.Ended {
		delete(b.s.silencedTroubles, silencedTrouble{e.Cluster, sub})
	}
	b.endEarlier(e)
	for _, n := range e.listUnseen() {
		b.followUnseen(e.Cluster, *n)
	}
}

func unwellAt(n notice) time.Time {
	if n.Unwell {
		return n.At
	}
	return time.Time{}
}

// updateNotice passes on a new severity, and a silence that began or ended.
func (b *batch) updateNotice(st incident.State, n notice) {
	a := st.Alerts[slices.IndexFunc(st.Alerts, func(a incident.Alert) bool { return a.Fingerprint == n.Alert.Fingerprint })]
	if a.Severity != n.Alert.Severity {
		st = b.step(st, incident.Delivered{Alerts: []incident.Placed{{Alert: n.Alert, Why: incident.WhyKnown}}})
		st = b.step(st, incident.LookAsked{})
	}
	if muted := n.Muted.Until.After(b.now); muted || a.AtSender == incident.SenderSilences {
		n.Muted.Fingerprint = a.Fingerprint
		b.step(st, incident.WatcherMuted{Muted: n.Muted})
	}
}

// endEarlier takes what has recovered off the lists of earlier trouble. Nothing diagnoses those.
func (b *batch) endEarlier(e noticeEvent) {
	if len(e.Ended) == 0 && !e.All {
		return
	}
	for _, st := range b.s.index.All() {
		var ended []incident.Placed
		for _, a := range st.Alerts {
			over := slices.Contains(e.Ended, a.Subject) || e.All && !slices.ContainsFunc(e.Notices, func(n notice) bool { return n.Alert.Subject == a.Subject })
			if st.Kind == incident.KindEarlier && a.Firing && a.Cluster == e.Cluster && over {
				a.Firing, a.EndsAt = false, b.now
				ended = append(ended, incident.Placed{Alert: a, Why: incident.WhyKnown})
			}
		}
		if len(ended) > 0 {
			b.step(st, incident.Delivered{Alerts: ended})
		}
	}
}

// listSilencedTroubles yields what the watcher found and a silence keeps from getting a thread.
func (b *batch) listSilencedTroubles() iter.Seq2[silencedTrouble, incident.Muted] {
	return maps.All(b.s.silencedTroubles)
}
