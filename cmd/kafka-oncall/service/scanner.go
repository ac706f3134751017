package service

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
)

const (
	// scanEvery is the pause between two rounds, scannerBudget the time that one may take.
	scanEvery     = 5 * time.Second
	scannerBudget = 10 * time.Second
	// scannerParallel bounds the diagnoses at once: they share Prometheus with people's questions.
	scannerParallel = 2
	// slowDiagnosis is half of the default budget.
	slowDiagnosis = 5 * time.Second
	// A suspect is diagnosed again after a tenth of the time for which it has not changed, within these bounds.
	soonestAgain, latestAgain = 20 * time.Second, 15 * time.Minute
	// stoppedAgain is the least for a group that is known to have stopped. Any change in its samples ends that wait.
	stoppedAgain = time.Minute
	// evictionShown outlasts a scrape, an evaluation and Alertmanager's group_interval.
	evictionShown = 3 * time.Minute
	// successorWait is how long after an expired session a successor may show that it was a deploy.
	successorWait = 25 * time.Second
	// lasting is how long growing lag, and most faults of brokers, must go on to count: both follow
	// any restart.
	lasting = 2 * time.Minute
	// firstSamples is how long the watcher takes to suspect what was wrong at its start: a stall takes three samples.
	firstSamples = 3 * time.Minute
	// seriesAge is how long after a group's last consumer its series is served, maxSeries how many are.
	seriesAge = 24 * time.Hour
	maxSeries = 1000
)

// scanner diagnoses what the watcher of one cluster suspects, and keeps what is real trouble:
// for the shipped alert rules, and for the bot to open threads.
type scanner struct {
	cluster     string
	suspects    func() watch.Suspicion
	coverage    func() diagnose.Coverage
	override    func(group string) ledger.Override
	isIgnored   func(group string) bool
	noteLost    func(group string, at time.Time, wasEvicted bool)
	noteOutage  func(group string, at time.Time)
	plans       atomic.Pointer[[]ledger.Plan]
	offered     atomic.Pointer[diagnose.Evidence]
	plannedDesc *prometheus.Desc
	collect     func(context.Context, diagnose.Request) diagnose.Evidence
	recall      func(diagnose.Request) (diagnose.Evidence, bool)
	pace        *calls.Pace
	limits      diagnose.Limits
	now         func() time.Time
	log         *slog.Logger
	desc        *prometheus.Desc
	metrics     coverageMetrics

	brokerDesc, warmDesc *prometheus.Desc

	// These belong to the goroutine of run. turns counts the diagnoses begun, behind says that the last round left some.
	turns  int
	behind bool

	mu sync.Mutex
	// began is when the watch did. completed is when all that was in trouble then had been diagnosed.
	began, completed time.Time
	cases            map[incident.Subject]*suspectCase
	// firstAnswered is when any broker first did. warm stays set, see [scanner.noteWarmth].
	firstAnswered time.Time
	warm          bool
	// faults outlast the cluster's case.
	faults faultTally
	// sampled is the watcher's coverage at the last round. cutOff are the brokers that only the bot couldn't reach.
	sampled diagnose.Coverage
	cutOff  []incident.Subject
	// errorsSeen is when a routine reading of the brokers last showed an error that has outlasted its excuse.
	errorsSeen time.Time
}

// suspectCase is one suspect with its latest diagnosis.
type suspectCase struct {
	suspect watch.Suspect
	health  incident.Reading
	// signs are all that make it unhealthy, so that no alert ends because a worse one was added.
	signs []diagnose.SignKind
	// ratesChanged says that a diagnosis has explained its growing lag by a change of writes or reads.
	ratesChanged bool
	// changed is when the watcher last saw something else, unhealthy since when diagnoses say so.
	changed, unhealthy, due time.Time
	// blind is why its diagnoses have read too little since blindSince. wasJudged says that one, or the samples, did before.
	blind      diagnose.GapReason
	blindSince time.Time
	wasJudged  bool
	// owed is since when a change in the suspicion has waited for a diagnosis that can read it, and tried says that one has
	// failed to. waited is how long that took the last time, if it was overdue.
	owed   time.Time
	tried  bool
	waited time.Duration
	// firstEvicted is the first eviction of those that its diagnoses have found in a row.
	firstEvicted time.Time
	// membersChanged is the suspect's Changed, and outlasts the suspicion.
	membersChanged time.Time
	symptom        symptomState
	// isNoDeploy says that a diagnosis has found something else, so that the next ones read the whole window.
	isNoDeploy bool
}

// assessment is what one diagnosis says of a suspect.
type assessment struct {
	incident.Reading
	// signs are a group's, findings and cutOff the cluster's.
	signs    []diagnose.SignKind
	findings []brokerFinding
	cutOff   []incident.Subject
	// fellSilent is when the group last dropped a member that had stopped committing.
	fellSilent time.Time
	// blind is why it read too little, "" if it did not.
	blind diagnose.GapReason
	// mayMissEviction says that it found none, in commits of which it read too few to tell one from a deploy.
	mayMissEviction bool
	ratesChanged    bool
	// isOfCase says that the check of the subject's case has read the evidence.
	isOfCase bool
}

func newScanner(c *cluster, limits diagnose.Limits, log *slog.Logger, now func() time.Time) *scanner {
	if now == nil {
		now = time.Now
	}

	return &scanner{
		cluster: c.name, suspects: c.watcher.Suspects, override: c.watcher.Override, collect: c.runner.Collect, limits: limits, now: now, log: log,
		isIgnored: c.watcher.IsIgnored, noteLost: c.watcher.NoteLostMember, noteOutage: c.watcher.NoteOutage, recall: c.runner.Recall, pace: calls.NewPace(scannerParallel, slowDiagnosis),
		cases: map[incident.Subject]*suspectCase{}, faults: newFaultTally(), warmDesc: newWarmDesc(c.name),
		coverage: c.watcher.Coverage, metrics: newCoverageMetrics(c.name), brokerDesc: newBrokerTroubleDesc(c.name), plannedDesc: newPlannedOutageDesc(c.name),
		desc: prometheus.NewDesc(incident.TroubleSeries,
			"1 for each sign of a group that a diagnosis has found unwell; members-lost for 3 minutes after an eviction. Never for a deploy or a job. The 1,000 most urgent.",
			[]string{"group", "sign", "urgency"}, prometheus.Labels{"cluster": c.name}),
	}
}

func (l *scanner) run(ctx context.Context) {
	tick := time.NewTicker(scanEvery)
	defer tick.Stop()

	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			l.diagnoseDue(ctx)
		}
	}
}

// diagnoseDue does one round. What it has no time for is judged by the samples, and waits for the next.
func (l *scanner) diagnoseDue(ctx context.Context) {
	start := l.now()
	sampled := l.coverage()
	l.mu.Lock()
	l.sampled = sampled
	l.mu.Unlock()
	due := l.listDue(l.suspects(), start)
	l.judgeBySamples(start)
	l.behind = !l.diagnoseInTurn(ctx, due, start.Add(scannerBudget))
	l.judgeBySamples(start)
	l.mu.Lock()
	defer l.mu.Unlock()

	if !l.behind && l.completed.IsZero() && !l.began.IsZero() && start.Sub(l.began) > firstSamples {
		l.completed = l.now()
	}

	l.noteWarmth(l.now())
}

// listDue takes in the watcher's suspects and returns those to diagnose, the longest due first.
func (l *scanner) listDue(seen watch.Suspicion, now time.Time) (due []incident.Subject) {
	current := map[incident.Subject]watch.Suspect{}
	for _, s := range seen.Groups {
		current[incident.Subject{Kind: incident.SubjectGroup, Name: s.Group}] = s
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	if seen.Cluster || now.Sub(l.errorsSeen) < lasting {
		current[wholeCluster] = watch.Suspect{Changed: seen.ClusterChanged}
	}

	l.began = seen.Since
	for sub := range current {
		if l.cases[sub] == nil {
			l.cases[sub] = &suspectCase{changed: now, due: now, owed: now, wasJudged: !seen.Since.IsZero() && now.Sub(seen.Since) > firstSamples}
		}
	}

	for sub, c := range l.cases {
		s, suspected := current[sub]
		if c.isConfirmed() {
			c.symptom.confirmed = now
		}

		if c.symptom.only && s.Urgency != diagnose.ActNow {
			c.dropSymptom()
		}

		if !suspected && c.unhealthy.IsZero() && !c.showsEviction(now) && (sub == wholeCluster || !c.awaitsTurn(now)) {
			delete(l.cases, sub)
			continue
		}

		c.suspect.CalmUntil = s.CalmUntil // that alone is no news
		if s != c.suspect {
			if suspected {
				c.owed = cmp.Or(c.owed, now)
				c.tried = false
				c.membersChanged = s.Changed
			}

			if c.suspect, c.changed = s, now; c.due.After(now) {
				c.due = now
			}
		}

		if isClockSetBack := now.Before(c.changed); isClockSetBack {
			c.changed, c.due = now, now
		}
		if !c.due.After(now) {
			due = append(due, sub)
		}
	}

	slices.SortFunc(due, func(a, b incident.Subject) int {
		return cmp.Or(l.cases[a].due.Compare(l.cases[b].due), cmp.Compare(a.Name, b.Name))
	})

	return due
}

// noteErrors makes the cluster a suspect for what only its metrics show.
func (l *scanner) noteErrors(e diagnose.Evidence) {
	isError := func(o diagnose.Observation) bool { return o.Kind == diagnose.ObservedError }
	if e.Metrics.Usable() && slices.ContainsFunc(rules.Classify(e, l.limits).Observations, isError) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.errorsSeen = l.now()
	}
}

func (l *scanner) diagnose(ctx context.Context, sub incident.Subject) {
	x := assessment{Reading: incident.Reading{Subject: sub, State: diagnose.HealthUnknown}, blind: diagnose.GapFailed}
	defer func() {
		if p := recover(); p != nil {
			l.log.Error("the diagnosis of a suspect panicked", "subject", sub.String(), "panic", p)
		}
		l.keep(x)
	}()

	start := l.now()
	if deploy, isDeploy := l.diagnoseDeploy(ctx, sub); isDeploy {
		x = deploy
	} else {
		evidence := l.collect(ctx, l.request(sub))
		x = l.assess(evidence, sub)
		l.offerEvidence(evidence, x, l.now().Sub(start))
	}

	l.tellWatcher(x)
	l.pace.Observe(start, l.now())
	l.log.Debug("suspect diagnosed", "subject", sub.String(), "state", string(x.State), "class", string(x.Class), "sign", string(x.Sign.Kind))
}

// tellWatcher gives the watcher what its samples don't show, and what decides whether a wait may become a habit.
func (l *scanner) tellWatcher(x assessment) {
	if x.IsBareWait() {
		l.noteOutage(x.Subject.Name, x.At)
	}
	if lost := cmp.Or(x.Evicted, x.fellSilent); !lost.IsZero() {
		l.noteLost(x.Subject.Name, lost, !x.Evicted.IsZero())
	}
}

func (l *scanner) request(sub incident.Subject) diagnose.Request {
	return diagnose.Request{Target: diagnose.Target{Cluster: l.cluster, Group: sub.Name}, Routine: true}
}

func (l *scanner) assess(e diagnose.Evidence, sub incident.Subject) (x assessment) {
	d := rules.Classify(e, l.limits)
	if sub == wholeCluster {
		x = assessCluster(d, e.Basics)
	} else {
		x = assessGroup(d, sub, incident.ReadTraits(e, l.limits))
	}

	x.blind = findBlindness(e, x)
	x.mayMissEviction = x.Evicted.IsZero() && slices.ContainsFunc(e.Groups, func(g diagnose.Group) bool {
		return g.ID == sub.Name && (g.History.Status == diagnose.StatusTimeout || g.History.Status == diagnose.StatusPartial)
	})

	return x
}

func assessGroup(d diagnose.Diagnosis, sub incident.Subject, t incident.Traits) assessment {
	x := assessment{Reading: incident.Read(d, sub, t)}
	_, x.ratesChanged = d.Primary().Fact("rates_changed_at")
	for _, h := range d.Health {
		// Kafka Streams sends no LeaveGroup when it closes.
		if lost, found := h.Sign(diagnose.SignMembersLost); found && h.Subject == sub.String() && !t.Streams {
			x.fellSilent = lost.Since
		}

		for _, s := range h.Signs {
			if h.Subject == sub.String() && s.State == diagnose.Unhealthy && s.Kind != diagnose.SignMembersLost && s.Kind != diagnose.SignBehind {
				x.signs = append(x.signs, s.Kind)
			}
		}
	}

	return x
}

// keep stores a diagnosis and plans the next. Trouble that can't be measured just now goes on.
func (l *scanner) keep(x assessment) {
	now := l.now()
	l.mu.Lock()
	defer l.mu.Unlock()

	c := l.cases[x.Subject]
	if c == nil || (x.Subject != wholeCluster && l.isIgnored(x.Subject.Name)) { // an override or a rule came during the diagnosis
		delete(l.cases, x.Subject)
		return
	}

	if x.State == diagnose.Unhealthy && c.unhealthy.IsZero() {
		c.changed = now
	}

	c.isNoDeploy = c.isNoDeploy || !x.isHarmlessDeploy()
	c.noteBlindness(x.blind, now)
	c.noteTurn(x.blind == "" && !x.mayMissEviction, now)
	c.noteFullDiagnosis(x, now)
	latest := latestAgain

	if x.Subject == wholeCluster || x.blind != "" { // no change in the suspicion need announce a new fault of brokers, or that the view is back
		latest = time.Minute
	}

	soonest := soonestAgain
	if x.blind == "" && x.Subject != wholeCluster && x.HasStopped() {
		soonest = stoppedAgain
	}

	c.due = now.Add(min(max(now.Sub(c.changed)/10, soonest), latest))
	if x.isOfCase {
		c.due = timeline.Later(c.due, now.Add(caseChecksWithin))
	}
	if x.Pending && x.Sign.Due.After(now) && x.Sign.Due.Before(c.due) {
		c.due = x.Sign.Due
	}

	if c.health.Evicted.IsZero() || c.firstEvicted.IsZero() {
		c.firstEvicted = x.Evicted
	}
	if known := c.firstEvicted.Add(successorWait); known.After(now) && known.Before(c.due) {
		c.due = known
	}

	x.At, x.Traits = now, incident.Traits{Topics: x.Traits.Topics, Reader: x.Traits.Reader}
	if x.Subject == wholeCluster {
		l.faults.observe(x)
		l.cutOff = x.cutOff
		if wait, young := l.faults.findNextToCount(); young && now.Add(wait).Before(c.due) {
			c.due = now.Add(wait)
		}
	}

	switch {
	case x.State == diagnose.Unhealthy:
		c.health = x.Reading
		c.signs = x.signs
		c.unhealthy = cmp.Or(c.unhealthy, now)
		c.ratesChanged = c.ratesChanged || x.ratesChanged
	case x.State == diagnose.Healthy || c.unhealthy.IsZero():
		c.health = x.Reading
		c.unhealthy = time.Time{}
		c.ratesChanged = false
	}
}

// forget drops what was found of groups before their overrides changed.
func (l *scanner) forget(groups []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, id := range groups {
		delete(l.cases, incident.Subject{Kind: incident.SubjectGroup, Name: id})
	}
}

// reconsider has groups diagnosed again after their rules changed. Their trouble stands until then, so that no alert flaps.
func (l *scanner) reconsider(groups []string) {
	now := l.now()
	l.mu.Lock()
	defer l.mu.Unlock()

	for _, id := range groups {
		sub := incident.Subject{Kind: incident.SubjectGroup, Name: id}
		switch c := l.cases[sub]; {
		case c == nil:
		case l.isIgnored(id):
			delete(l.cases, sub)
		default:
			if c.changed = now; c.due.After(now) {
				c.due = now
			}
		}
	}
}

// listSigns names the case's trouble; none where it needs nobody.
func (c *suspectCase) listSigns(now time.Time) (signs []diagnose.SignKind) {
	x := c.health

	// Without its commits, a group that has just hung shows only as growing lag.
	isMildLag := x.Sign.Kind == diagnose.SignBehind && x.Sign.Urgency != diagnose.ActNow && !c.ratesChanged
	isLagWithoutSign := x.Sign.Kind == "" && x.Class == diagnose.LagStableGroup
	passing := isMildLag || isLagWithoutSign

	if !c.unhealthy.IsZero() && (!passing || x.At.Sub(c.unhealthy) >= lasting) && (x.Sign.State == diagnose.Unhealthy || x.Evicted.IsZero()) {
		signs = slices.Compact(slices.Sorted(slices.Values(append([]diagnose.SignKind{cmp.Or(x.Sign.Kind, "other")}, c.signs...))))
	}

	if c.showsEviction(now) {
		signs = append(signs, diagnose.SignMembersLost)
	}

	return signs
}

// showsEviction leaves out the time for which its diagnosis was late. What may be a deploy waits for a successor.
func (c *suspectCase) showsEviction(now time.Time) bool {
	x := c.health
	outlastedTimer := x.Class.Trigger() == diagnose.PollInterval || x.Class == diagnose.JoinSyncRace
	return now.Sub(x.Evicted) < evictionShown+c.waited && (outlastedTimer || x.At.Sub(c.firstEvicted) >= successorWait)
}

// report lists the troubles, the most urgent first.
func (l *scanner) report() watcher.Report {
	now := l.now()
	l.mu.Lock()
	defer l.mu.Unlock()

	r := watcher.Report{Cluster: l.cluster, Began: l.began, Complete: !l.completed.IsZero(), Completed: l.completed, Coverage: l.measureCoverage(now)}
	for sub, c := range l.cases {
		if signs := c.listSigns(now); (len(signs) > 0 || c.health.IsUnproven()) && sub != wholeCluster {
			r.Troubles = append(r.Troubles, watcher.Trouble{Reading: c.health, Signs: signs, Found: cmp.Or(c.unhealthy, c.health.Evicted)})
		}
	}

	r.Troubles = slices.AppendSeq(r.Troubles, maps.Values(l.faults.troubles))
	slices.SortFunc(r.Troubles, func(a, b watcher.Trouble) int {
		return cmp.Or(diagnose.ByUrgency(a.Urgency, b.Urgency), b.Sign.Since.Compare(a.Sign.Since), cmp.Compare(a.Subject.Name, b.Subject.Name))
	})

	return r
}

// Describe implements prometheus.Collector.
func (l *scanner) Describe(ch chan<- *prometheus.Desc) {
	ch <- l.desc
	ch <- l.brokerDesc
	ch <- l.plannedDesc
	ch <- l.warmDesc
	l.metrics.describe(ch)
}

// Collect implements prometheus.Collector.
func (l *scanner) Collect(ch chan<- prometheus.Metric) {
	l.collectWarmth(ch) // first, so that it vouches for no older report
	served := map[string]bool{}
	r := l.report()
	l.metrics.collect(ch, r.Coverage)
	l.collectBrokerTrouble(ch)

	if l.isOutagePlanned(r.Troubles) {
		ch <- prometheus.MustNewConstMetric(l.plannedDesc, prometheus.GaugeValue, 1)
	}

	for _, t := range r.Troubles {
		name := strings.ToValidUTF8(t.Subject.Name, "\uFFFD") // a client chooses it

		isGroupTrouble := t.Subject.Kind == incident.SubjectGroup && !t.IsUnproven()
		isExcused := l.isRetired(t) || l.isGroupPlanned(t)
		mayAddSeries := !served[name] && len(served) < maxSeries
		if !isGroupTrouble || isExcused || !mayAddSeries {
			continue
		}

		served[name] = true
		for _, sign := range t.Signs {
			ch <- prometheus.MustNewConstMetric(l.desc, prometheus.GaugeValue, 1, name, string(sign), string(t.Urgency))
		}
	}
}

// isRetired reports whether a group has had no consumer for so long that its series is no longer served.
func (l *scanner) isRetired(t watcher.Trouble) bool {
	if t.Sign.Kind != diagnose.SignUnread {
		return false
	}

	overdueAfter := l.override(t.Subject.Name).Period * 3 / 2 // a job is overdue only after one and a half periods
	return l.now().Sub(t.Sign.Since) >= overdueAfter+seriesAge
}
