package service

import (
	"cmp"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// The watcher's samples clear most groups. A suspect is judged only by its diagnosis, so it is unseen while that fails or waits.

// overdueAfter is how long a diagnosis may wait for its turn: longer than a round with its last diagnoses.
const overdueAfter = time.Minute

// findBlindness returns why a diagnosis that left its subject's health open could not read it; "" if it is open for
// another reason, such as that it is too early to tell.
func findBlindness(e diagnose.Evidence, x assessment) diagnose.GapReason {
	if x.State == diagnose.Healthy || x.State == diagnose.Unhealthy {
		return ""
	}

	needed := []diagnose.Reading{e.Cluster.Reading}
	useful := []diagnose.Reading{e.Basics.Partitions.Reading}
	for _, g := range e.Groups {
		if g.ID == e.Target.Group {
			needed = append(needed, g.Reading, g.LagReading)
			useful = []diagnose.Reading{g.Progress.Reading, g.History.Reading}
		}
	}

	if i := slices.IndexFunc(needed, func(r diagnose.Reading) bool { return !r.Usable() }); i >= 0 {
		return diagnose.GapReasonOf(needed[i].Status)
	}
	if x.Sign.Kind == diagnose.SignTimedOut || slices.ContainsFunc(useful, func(r diagnose.Reading) bool { return r.Status == diagnose.StatusTimeout }) {
		return diagnose.GapTimeout
	}

	return ""
}

// noteBlindness keeps since when diagnoses have failed to read the suspect, or have been overdue.
func (c *suspectCase) noteBlindness(reason diagnose.GapReason, now time.Time) {
	if c.blind = reason; reason == "" {
		c.blindSince = time.Time{}
		c.wasJudged = true
	} else {
		c.blindSince = cmp.Or(c.blindSince, timeline.Earlier(c.due, now))
	}
}

// findGap returns why the suspect is unseen; its Reason is empty if it isn't.
func (c *suspectCase) findGap(now time.Time) diagnose.CoverageGap {
	if c.isConfirmed() {
		return diagnose.CoverageGap{}
	}

	gap := diagnose.CoverageGap{Reason: c.blind, Sampled: c.suspect.Urgency != diagnose.ActNow}
	if gap.Reason == "" && now.Sub(c.due) > overdueAfter {
		gap.Reason = diagnose.GapBehind
	}

	if c.wasJudged || gap.Reason == diagnose.GapBehind || gap.Reason == diagnose.GapTimeout { // also a bot that is slow from its start says so
		gap.Since = timeline.Later(cmp.Or(c.blindSince, c.due), c.symptom.confirmed)
	}

	return gap
}

// hides reports whether the fault is an outage that can make groups unseen for a reason.
func (f brokerFault) hides(reason diagnose.GapReason) bool {
	if !f.class.Is(diagnose.CutsOffClients) || f.grade != gradeUrgent {
		return false
	}
	if reason == diagnose.GapLogin || reason == diagnose.GapCredentials {
		return f.class == diagnose.KafkaUnreachable
	}

	isSilence := f.class == diagnose.KafkaUnreachable || f.isSilentBroker()
	isVague := reason == diagnose.GapFailed || reason == diagnose.GapPartitions
	gotNoAnswer := reason == diagnose.GapUnreachable || reason == diagnose.GapTimeout

	return isVague || (isSilence && gotNoAnswer)
}

// explains reports whether a gap began with an outage that goes on, or after which the samples have yet to follow. An old
// outage explains no later gap.
func (t faultTally) explains(gap diagnose.CoverageGap, now time.Time) bool {
	for fault, h := range t.byFault {
		last := h.episodes[len(h.episodes)-1]
		if fault.hides(gap.Reason) && gap.Since.Sub(last.from) < diagnose.CoverageLostAfter && (h.open || now.Sub(last.to) < diagnose.CoverageLostAfter) {
			return true
		}
	}
	return false
}

// readSteadyHealth returns what the samples say of a group, if they have said nothing else since a moment.
func (l *scanner) readSteadyHealth(group string, since time.Time) diagnose.HealthState {
	if l.isIgnored(group) {
		return diagnose.HealthUnknown
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	isFresh := !l.completed.IsZero() && l.now().Sub(l.sampled.At) < overdueAfter
	isUnseen := slices.ContainsFunc(l.sampled.Groups.Unseen, func(gap diagnose.CoverageGap) bool { return gap.Name == group })
	if !isFresh || isUnseen || l.cases[wholeCluster] != nil {
		return diagnose.HealthUnknown
	}

	suspected := l.cases[incident.Subject{Kind: incident.SubjectGroup, Name: group}]
	if suspected == nil {
		return diagnose.Healthy
	}

	sign := suspected.suspect.Sign
	standsStill := sign == diagnose.SignStalled || sign == diagnose.SignUnread
	if standsStill && suspected.changed.Before(since) {
		return diagnose.Unhealthy
	}

	return diagnose.HealthUnknown
}

// measureCoverage takes from what the samples show the suspects that no diagnosis has judged. The scanner is locked.
func (l *scanner) measureCoverage(now time.Time) diagnose.Coverage {
	out := l.sampled
	out.At, out.Groups.Unseen, out.Brokers.Unseen = now, slices.Clone(out.Groups.Unseen), slices.Clone(out.Brokers.Unseen)
	unsampled := map[string]bool{}

	for _, g := range out.Groups.Unseen {
		unsampled[g.Name] = true
	}

	for sub, c := range l.cases {
		switch gap := c.findGap(now); {
		case gap.Reason == "":
		case sub == wholeCluster:
			out.Brokers.Judged, out.Brokers.Unseen = 0, append(out.Brokers.Unseen, slices.Repeat([]diagnose.CoverageGap{gap}, out.Brokers.Judged)...)
		case !unsampled[sub.Name] && out.Groups.Judged > 0:
			gap.Name = sub.Name
			out.Groups.Judged--
			out.Groups.Unseen = append(out.Groups.Unseen, gap)
		}
	}

	for i, g := range out.Groups.Unseen {
		out.Groups.Unseen[i].Explained = l.faults.explains(g, now)
	}

	for i, b := range out.Brokers.Unseen {
		out.Brokers.Unseen[i].ServesOthers = slices.Contains(l.cutOff, incident.Subject{Kind: incident.SubjectBroker, Name: b.Name})
	}

	slices.SortFunc(out.Groups.Unseen, func(a, b diagnose.CoverageGap) int { return cmp.Compare(a.Name, b.Name) })
	return out
}

// coverageMetrics describe the series of a cluster's coverage.
type coverageMetrics struct{ groups, brokers, lost *prometheus.Desc }

func newCoverageMetrics(cluster string) coverageMetrics {
	of := prometheus.Labels{"cluster": cluster}
	labels := []string{"state", "reason"}
	return coverageMetrics{
		groups:  prometheus.NewDesc(diagnose.CoverageGroupsSeries, "Groups by state: judged, ignored, or unseen with a reason.", labels, of),
		brokers: prometheus.NewDesc(diagnose.CoverageBrokersSeries, "Brokers by state: judged, or unseen with a reason.", labels, of),
		lost:    prometheus.NewDesc(diagnose.CoverageLostSeries, "Groups that have been unseen for 3 minutes, unless an outage of brokers explains it, or an ACL or the service has always hidden them.", nil, of),
	}
}

func (m coverageMetrics) describe(ch chan<- *prometheus.Desc) {
	ch <- m.groups
	ch <- m.brokers
	ch <- m.lost
}

func (m coverageMetrics) collect(ch chan<- prometheus.Metric, c diagnose.Coverage) {
	gauge := func(d *prometheus.Desc, n int, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, float64(n), labels...)
	}
	gauge(m.lost, c.CountUnexplained())
	gauge(m.groups, c.Groups.Ignored, diagnose.CoverageIgnored, "")

	for d, census := range map[*prometheus.Desc]diagnose.Census{m.groups: c.Groups, m.brokers: c.Brokers} {
		gauge(d, census.Judged, diagnose.CoverageJudged, "")
		for _, r := range diagnose.GapReasons {
			if n := census.Count(r); n > 0 {
				gauge(d, n, diagnose.CoverageUnseen, string(r))
			}
		}
	}
}
