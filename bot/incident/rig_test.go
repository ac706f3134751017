package incident

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

var shop = Owner{Channel: "C1", Team: "shop"}

// rig plays the worker, the checks and Alertmanager. It holds each step to the promises in promises_test.go.
type rig struct {
	kafka

	t      *testing.T
	now    time.Time
	policy Policy
	plans  []ledger.Plan
	index  *Index
	// owners has the subjects that don't belong to shop. Beyond maxThreads, subjects go on a list.
	owners     map[Subject]Owner
	maxThreads int
	// maxDiagnoses is how many of its requests a check has time for.
	maxDiagnoses int
	// needsAlerts says that only alerts may open threads, so that a fault which a check comes across stays as a guest.
	needsAlerts bool

	threads []*thread
	lastID  int
	// firing and suppressed are Alertmanager's alerts, by fingerprint.
	firing     map[string]Alert
	suppressed map[string]Suppressed

	// broken has the first breach of each promise. While isRestarting, each step is also made from the stored state.
	broken       map[promise]string
	isRestarting bool
	story        []string
}

// thread is an incident with what its effects have left behind.
type thread struct {
	State

	effects []Effect
	timer   time.Time
	// look and ask are under way until jobsEnd.
	check   *RunCheck
	ask     *AskSender
	jobsEnd time.Time
	// hastyChecks counts the checks in a row after which the next was due within [Policy.MinGap].
	hastyChecks int
}

// newRig returns a rig that fails the test if a promise is broken.
func newRig(t *testing.T) *rig {
	t.Helper()

	r := newLenientRig(t)
	t.Cleanup(func() {
		for promise, breach := range r.broken {
			t.Errorf("%s: %s", promise, breach)
		}
	})
	return r
}

func newLenientRig(t *testing.T) *rig {
	t.Helper()

	policy := DefaultPolicy()
	policy.Call, policy.CallAgain, policy.Paging, policy.Ask = true, 15*time.Minute, PageAll, 10*time.Minute

	return &rig{
		kafka:        kafka{map[Subject][]trouble{}, map[Subject]string{}, map[Subject]bool{}},
		t:            t,
		now:          time.Date(2026, 3, 2, 3, 0, 0, 0, time.UTC),
		policy:       policy,
		index:        NewIndex(policy),
		owners:       map[Subject]Owner{},
		maxThreads:   100,
		maxDiagnoses: 100,
		firing:       map[string]Alert{},
		suppressed:   map[string]Suppressed{},
		broken:       map[promise]string{},
	}
}

func (r *rig) note(format string, args ...any) {
	r.story = append(r.story, r.now.Format(time.TimeOnly)+" "+fmt.Sprintf(format, args...))
}

// set gives a subject its troubles from now on. Only a broker has several.
func (r *rig) set(subject Subject, troubles ...trouble) {
	r.troubles[subject] = nil
	for _, t := range troubles {
		r.note("%s: %s %s", subject, cmp.Or(t.class, "healthy"), t.urgency)
		if t != healthy {
			t.since = r.now
			r.troubles[subject] = append(r.troubles[subject], t)
		}
	}
}

func (r *rig) ownerOf(subject Subject) Owner { return cmp.Or(r.owners[subject], shop) }

// alertOn returns the user's critical alert on a subject, as it would begin now.
func (r *rig) alertOn(subject Subject) Alert {
	alert := Alert{
		Fingerprint: subject.String(), Name: "KafkaConsumerLag", Kind: KindLag, Firing: true, StartsAt: r.now,
		Severity: "critical", Cluster: cluster, Subject: subject, Owner: r.ownerOf(subject),
		Labels: map[string]string{"cluster": cluster},
	}
	if !subject.IsGroup() {
		alert.Name, alert.Kind = "KafkaBrokerTrouble", KindBroker
	}
	return alert
}

// fire delivers an alert on each subject at once, and waits for the first check.
func (r *rig) fire(subjects ...Subject) {
	var alerts []Alert
	for _, subject := range subjects {
		alerts = append(alerts, r.alertOn(subject))
	}
	r.deliver(alerts...)
	r.run(15 * time.Second)
}

func (r *rig) resolve(subject Subject) {
	if alert, fires := r.firing[subject.String()]; fires {
		alert.Firing, alert.EndsAt = false, r.now
		r.deliver(alert)
	}
}

// begin gives a subject a trouble and an alert.
func (r *rig) begin(subject Subject, t trouble) {
	r.set(subject, t)
	r.fire(subject)
}

// mend ends a subject's trouble and its alert, and waits for two checks.
func (r *rig) mend(subject Subject) {
	r.set(subject, healthy)
	r.resolve(subject)
	r.run(3 * time.Minute)
}

// deliver places the alerts of one delivery. New cases of one kind and owner wait in one thread.
func (r *rig) deliver(alerts ...Alert) {
	var targets []State
	deliveries := map[string]Deliveries{}
	var opened State

	for _, alert := range alerts {
		r.note("alert on %s, firing: %t", alert.Subject, alert.Firing)
		delete(r.firing, alert.Fingerprint)
		if alert.Firing {
			r.firing[alert.Fingerprint] = alert
		}

		place, why, found := r.index.Place(alert, r.now)
		state, _ := r.index.Get(place.ID)
		if why == WhyNeverFired {
			continue
		}
		if !found {
			if opened.ID == "" || !opened.isFor(alert) || alert.Kind != alerts[0].Kind {
				opened = r.openThread(alert.Owner)
			}
			state, place.Key = opened, Key{cluster, alert.Subject, FaultUnchecked}
		}

		if deliveries[state.ID] == nil {
			targets = append(targets, state)
		}
		deliveries[state.ID] = append(deliveries[state.ID], Delivered{Key: place.Key, Alerts: []Placed{{alert, why}}})
	}

	for _, state := range targets {
		r.step(state, deliveries[state.ID])
	}
}

// report is the watcher's word of a subject's trouble. It waits for the first check.
func (r *rig) report(subject Subject) {
	r.note("report on %s", subject)
	report := r.alertOn(subject)
	if _, hasCase := r.index.FindReported(report, r.now); !hasCase {
		r.step(r.openThread(report.Owner), Deliveries{{Key: Key{cluster, subject, FaultUnchecked}, Report: &report}})
	}
	r.run(15 * time.Second)
}

func (r *rig) openThread(owner Owner) State {
	r.lastID++
	id := fmt.Sprintf("i%03d", r.lastID)
	if open, _ := r.index.Threads(r.now); open < r.maxThreads {
		return New(id, cluster, owner)
	}
	if list, exists := r.index.FindList(owner.Channel, KindRest, r.now); exists {
		return list
	}
	return NewList(id, owner.Channel, KindRest)
}

// plan announces work on groups.
func (r *rig) plan(length time.Duration, groups ...string) {
	r.note("work on %v for %s", groups, length)
	plan := ledger.Plan{ID: r.now.String(), Cluster: cluster, By: "ben", At: r.now, Until: r.now.Add(length)}
	plan.Groups, plan.Whole = groups, len(groups) == 0
	r.replan(append(r.plans, plan), "")
}

func (r *rig) replan(plans []ledger.Plan, undoneBy string) {
	r.plans = plans
	for _, state := range r.index.All() {
		if !state.HasEnded() {
			r.step(state, Replanned{UndoneBy: undoneBy})
		}
	}
}

// mute is a command on a subject's card. Without a length it has no end of its own.
func (r *rig) mute(subject Subject, kind MuteKind, length time.Duration) {
	mute := Mute{Kind: kind, By: "anna", Posted: kind == MuteSilence}
	if length > 0 {
		mute.Until = r.now.Add(length)
	}
	if kind == MuteJob || kind == MuteIgnored {
		mute.Group = subject.Name
	}
	r.send(subject, Muted{Mute: mute})

	if kind == MuteSilence {
		for _, alert := range r.threadOf(subject).ListAlerts() {
			r.suppressed[alert.Fingerprint] = Suppressed{Fingerprint: alert.Fingerprint, By: "anna", Until: mute.Until}
		}
	}
}

func (r *rig) send(subject Subject, event Event) {
	th := r.threadOf(subject)
	r.note("%s gets %T", th.ID, event)
	r.step(th.State, event)
}

func (r *rig) step(before State, event Event) {
	th := r.find(before.ID)
	if th == nil {
		th = &thread{}
		r.threads = append(r.threads, th)
	}

	state, effects := r.stepPurely(before, event)
	th.State, th.effects = state, append(th.effects, effects...)
	r.index.Put(state)

	for _, effect := range effects {
		switch effect := effect.(type) {
		case SetTimer:
			th.timer = effect.At
		case RunCheck:
			r.expect(th.check == nil, oneCheckAtATime, th, "check %d has begun", effect.Seq)
			th.check, th.jobsEnd = &effect, r.now.Add(time.Second)
		case AskSender:
			th.ask, th.jobsEnd = &effect, r.now.Add(time.Second)
		}
	}
	r.holdToPromises(before, th, event)
}

// run lets time pass, with the timers and jobs that are due in it.
func (r *rig) run(length time.Duration) {
	end := r.now.Add(length)
	for range 100_000 {
		var next *thread
		at := end.Add(1)
		for _, th := range r.threads {
			due := th.timer
			if th.check != nil || th.ask != nil {
				due = th.jobsEnd
			}
			if !due.IsZero() && due.Before(at) && th.Phase != Closed {
				next, at = th, due
			}
		}
		if next == nil {
			r.now = end
			return
		}
		if at.After(r.now) {
			r.now = at
		}

		switch {
		case next.ask != nil:
			r.answer(next)
		case next.check != nil:
			r.check(next)
		default:
			next.timer = time.Time{}
			r.step(next.State, Tick{})
		}
	}
	r.t.Fatal("the incidents never come to rest")
}

func (r *rig) answer(th *thread) {
	answer := Asked{Known: true}
	for _, fingerprint := range th.ask.Fingerprints {
		if _, fires := r.firing[fingerprint]; !fires {
			continue
		}
		answer.Firing = append(answer.Firing, fingerprint)
		if muted, isMuted := r.suppressed[fingerprint]; isMuted && (muted.Until.IsZero() || muted.Until.After(r.now)) {
			answer.Muted = append(answer.Muted, muted)
		}
	}
	th.ask = nil
	r.step(th.State, answer)
}

// check ends a thread's check. A case that begins with its result gets its thread first.
func (r *rig) check(th *thread) {
	var checked Checked
	var results []Result
	for i, request := range th.check.Requests[:min(len(th.check.Requests), r.maxDiagnoses)] {
		if !r.unreadable[request.Keys[0].Subject] {
			results = append(results, r.diagnose(request, r.now))
			continue
		}
		checked.Failed = append(checked.Failed, request.Keys...)
		if i == 0 && !th.IsList() {
			checked.Failure = "Kafka gave no answer."
		}
	}

	for _, result := range results {
		result.Keys = without(result.Keys, func(key Key) bool { return r.beginCase(th.State, key, result) })
		checked.Results = append(checked.Results, result)
	}

	th.check, checked.Around = nil, r.survey(th.State)
	r.step(th.State, checked)
	if links := r.index.ListNewLinks(th.State); len(links) > 0 {
		r.step(th.State, links)
	}
	r.holdToResults(th, results)
}

func (r *rig) beginCase(from State, key Key, result Result) bool {
	recovered := r.index.FindRecovery(cluster, SubjectOf(result.Diagnosis.Target))
	fresh, begins := from.Propose(key, result, r.survey(from), recovered, r.now)
	if !begins {
		return false
	}

	home, into := r.chooseThread(from, &fresh, key)
	joined := Joined{Case: fresh, Into: into, Result: result}
	if home.ID == from.ID {
		joined.From = key
	} else {
		r.step(from, Left{Key: key, Alerts: fresh.Alerts, Into: home.ID})
	}
	joined.Around = r.survey(home)
	r.step(home, joined)
	return true
}

func (r *rig) chooseThread(from State, fresh *Case, key Key) (State, Key) {
	owner := r.ownerOf(fresh.Subject)
	isUnfounded := !fresh.Episode.IsTroubled() && len(fresh.Alerts) == 0
	if isUnfounded && !fresh.IsHeldUp() {
		return from, Key{}
	}
	if home, found := r.index.ChooseThread(fresh, owner, from, r.now); found {
		return r.find(home.ID).State, home.Into
	}

	isOnlyCase := from.Lead().IsWaiting() || (len(from.Cases) == 1 && !from.Find(key).Episode.IsTroubled())
	isGuest := fresh.Origin().Name == "" && (r.needsAlerts || fresh.Episode.Level < Trouble)
	if isUnfounded || (owner == from.Owner && (isOnlyCase || isGuest)) {
		return from, Key{}
	}
	return r.openThread(owner), Key{}
}

func (r *rig) survey(state State) Surroundings {
	around := r.index.Survey(state)
	around.OpensThreads, around.BrokersHaveOtherOwner = !r.needsAlerts, r.ownerOf(Broker(1)) != state.Owner
	return around
}

func (r *rig) find(id string) *thread {
	if i := slices.IndexFunc(r.threads, func(th *thread) bool { return th.ID == id }); i >= 0 {
		return r.threads[i]
	}
	return nil
}

// listCards returns the threads that have a card of their own.
func (r *rig) listCards() []*thread {
	return without(r.threads, func(th *thread) bool { return th.Hidden || len(th.Cases) == 0 })
}

// threadOf returns the newest thread with a case of a subject.
func (r *rig) threadOf(subject Subject) *thread {
	r.t.Helper()

	for _, th := range slices.Backward(r.threads) {
		if th.has(func(c *Case) bool { return c.Subject == subject }) {
			return th
		}
	}
	r.t.Fatalf("%s has no case", subject)
	return nil
}

func (r *rig) caseOf(subject Subject) *Case {
	r.t.Helper()
	return r.threadOf(subject).find(func(c *Case) bool { return c.Subject == subject })
}

func listEffects[T Effect](threads ...*thread) (all []T) {
	for _, th := range threads {
		for _, effect := range th.effects {
			if effect, fits := effect.(T); fits {
				all = append(all, effect)
			}
		}
	}
	return all
}

func (r *rig) countReplies(line Line) int {
	return len(without(listEffects[Say](r.threads...), func(say Say) bool { return say.Line != line }))
}

func (r *rig) wantMentions(want int) {
	r.t.Helper()
	equal(r.t, "mentions", r.countReplies(LineCall), want)
}

// wantPages takes the pages that fire, each as "group orders critical", with "+1" after it for an escalation.
func (r *rig) wantPages(want ...string) {
	r.t.Helper()

	firing := map[string]bool{}
	for _, th := range r.threads {
		for _, page := range th.ListFiringPages() {
			name := fmt.Sprintf("%s %s", page.Subject, page.Severity)
			if page.Escalation > 0 {
				name += fmt.Sprintf(" +%d", page.Escalation)
			}
			firing[name] = true
		}
	}
	if got := slices.Sorted(maps.Keys(firing)); !slices.Equal(got, want) {
		r.t.Errorf("pages: got %q, want %q", got, want)
	}
}

func (r *rig) wantCause(subject Subject, class diagnose.Class, urgency diagnose.Urgency) {
	r.t.Helper()

	if got := r.caseOf(subject).Cause(); got.Class != class || got.Urgency != urgency {
		r.t.Errorf("%s: got %s (%s), want %s (%s)", subject, got.Class, got.Urgency, class, urgency)
	}
}

func equal[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()

	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}
