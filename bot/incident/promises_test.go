package incident

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/maphash"
	"math/rand/v2"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// promise is something that holds after every step, whatever has happened.
type promise string

const (
	neverPanics      promise = "no step panics"
	keepsGivenState  promise = "the given state is not changed"
	survivesRestart  promise = "a stored state steps like the one in memory"
	postsOneCard     promise = "the card is posted once, and nothing is said without it"
	hasUniqueKeys    promise = "no two cases of a thread have one key"
	staysAwake       promise = "an open incident has a timer or a running check"
	oneCheckAtATime  promise = "one check runs at a time"
	restsAfterCheck  promise = "checks do not keep following each other at once"
	showsLastCheck   promise = "a subject that a check finds down has a case in trouble"
	mentionsOutage   promise = "an outage that no mute covers is mentioned"
	pagesOutage      promise = "an outage has a page or a hold"
	keepsPages       promise = "a page keeps its labels until its end has been posted"
	endsNoFiringPage promise = "no end is posted with the labels of a page that fires"
	endsPages        promise = "all pages end with their incident"
	needsHealth      promise = "only measured health ends measured trouble"
	keepsEvictions   promise = "a count of evictions never falls"
	comesToAnEnd     promise = "every incident closes once all is well"
)

func TestPromisesHoldInRandomStories(t *testing.T) {
	broken := map[promise]string{}
	for seed := range sample.Size(uint64(200), 30) {
		r := newLenientRig(t)
		r.playRandomStory(rand.New(rand.NewPCG(seed, 1)))
		for promise, breach := range r.broken {
			if known := broken[promise]; known == "" || len(breach) < len(known) {
				broken[promise] = fmt.Sprintf("seed %d: %s", seed, breach)
			}
		}
	}

	for _, promise := range []promise{
		neverPanics, keepsGivenState, survivesRestart, postsOneCard, hasUniqueKeys, staysAwake, oneCheckAtATime,
		restsAfterCheck, showsLastCheck, mentionsOutage, pagesOutage, keepsPages, endsNoFiringPage, endsPages,
		needsHealth, keepsEvictions, comesToAnEnd,
	} {
		t.Run(string(promise), func(t *testing.T) {
			if breach := broken[promise]; breach != "" {
				t.Error(breach)
			}
		})
	}
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func (r *rig) playRandomStory(random *rand.Rand) {
	defer func() {
		if failure := recover(); failure != nil {
			r.expect(false, neverPanics, &thread{}, "%v\n%s", failure, debug.Stack())
		}
	}()

	r.policy.Paging = pick(random, PageAll, PageAll, PageOwn, PageNone)
	r.policy.Ask = pick(random, 0, r.policy.Ask)
	r.policy.Reopen = time.Hour
	r.maxThreads = pick(random, 0, 1, 100, 100, 100)
	r.needsAlerts = random.IntN(3) == 0
	r.topics[billing] = pick(random, "", "orders")
	r.owners[Broker(1)] = pick(random, shop, Owner{Channel: "C2", Team: "platform"})
	r.owners[Broker(2)] = r.owners[Broker(1)]
	r.note("paging %d, at most %d threads, only for alerts: %t", r.policy.Paging, r.maxThreads, r.needsAlerts)

	subjects := pick(random, []Subject{orders}, []Subject{orders, billing}, []Subject{Broker(1), Broker(2)},
		[]Subject{orders, billing, mailer, Broker(1)})
	for range 30 {
		r.isRestarting = random.IntN(10) == 0
		r.playRandomEvent(random, pick(random, subjects...), subjects)
		r.run(pick(random, 0, 0, time.Second, 20*time.Second, 70*time.Second, 3*time.Minute, 6*time.Minute))
	}

	clear(r.unreadable)
	for _, subject := range subjects {
		r.set(subject, healthy)
		r.resolve(subject)
	}
	for range 12 { // the bot is suspended between these, which saves most of the checks
		r.run(2 * time.Minute)
		r.now = r.now.Add(time.Hour)
	}
	for _, th := range r.threads {
		r.expect(th.Phase == Closed, comesToAnEnd, th, "it is %s", th.Phase)
	}
}

func (r *rig) playRandomEvent(random *rand.Rand, subject Subject, subjects []Subject) {
	troubles := []trouble{pick(random, down, down, leaderless, diskFull, restarted), thrashing}
	troubles = pick(random, troubles[:1], troubles[:1], troubles[1:], troubles, []trouble{down, diskFull})
	if subject.IsGroup() {
		class := pick(random, diagnose.SessionTimeout, diagnose.PollInterval, diagnose.ProcessGone)
		eviction := evicted(class, r.now, 1+random.IntN(5), pick(random, 0, 3*time.Minute))
		unsure := pick(random, deploying, doubtful, unmeasured, unreachable)
		troubles = []trouble{pick(random, hung, hung, stuck, empty, lagging, eviction, eviction, unsure, unsure)}
	}

	switch random.IntN(16) {
	case 0, 1:
		r.set(subject, troubles...)
		r.deliver(r.alertOn(subject))
	case 2:
		r.set(subject, troubles...)
		r.report(subject)
	case 3:
		r.set(subject, troubles...)
	case 4:
		var alerts []Alert
		for _, other := range subjects {
			if other.IsGroup() == subject.IsGroup() {
				r.set(other, troubles...)
			}
			alerts = append(alerts, r.alertOn(other))
		}
		r.deliver(alerts...)
	case 5, 6, 7:
		r.set(subject, healthy)
		r.resolve(pick(random, subject, subject, Subject{}))
	case 8: // a delivery that has been overtaken
		alert := r.alertOn(subject)
		alert.StartsAt = r.now.Add(-time.Duration(random.IntN(600)) * time.Second)
		if alert.Firing = random.IntN(2) == 0; !alert.Firing {
			alert.EndsAt = alert.StartsAt.Add(time.Second)
		}
		r.deliver(alert)
	case 9:
		r.resolve(subject)
	case 10:
		r.unreadable[subject] = !r.unreadable[subject] && random.IntN(2) == 0
		r.note("checks of %s fail: %t", subject, r.unreadable[subject])
	case 11:
		if random.IntN(3) == 0 {
			r.replan(nil, "ben")
		} else {
			r.plan(5*time.Minute, pick(random, nil, []string{subject.Name})...)
		}
	default:
		if len(r.index.ListAbout(cluster, subject)) > 0 {
			r.playRandomCommand(random, subject)
		}
	}
}

func (r *rig) playRandomCommand(random *rand.Rand, subject Subject) {
	kind := pick(random, MuteAck, MuteAck, MuteSilence, MuteSilence, MuteWhileEmpty, MuteResolved, MuteJob, MuteIgnored)
	step := Done{Class: r.caseOf(subject).Cause().Class, Step: "restart", By: "anna", Wait: time.Minute, Restarts: true}
	if random.IntN(2) == 0 {
		r.note("mute: %s", kind)
		r.mute(subject, kind, pick(random, 4*time.Minute, time.Hour))
		return
	}
	r.send(subject, pick[Event](random, Released{By: "anna"}, Unmuted{By: "anna"}, SilenceExpired{}, Asked{},
		CheckAsked{By: "anna"}, CalledAnew{}, StepDone{Done: step}, Noted{Note{By: "anna", Text: "looking"}}))
}

// expect records the first breach of a promise, with the story that has led to it.
func (r *rig) expect(holds bool, promise promise, th *thread, format string, args ...any) {
	if !holds && r.broken[promise] == "" {
		breach := fmt.Sprintf(format, args...)
		story := strings.Join(r.story, "\n")
		r.broken[promise] = fmt.Sprintf("%s at %s: %s, after\n%s", th.ID, r.now.Format(time.TimeOnly), breach, story)
	}
}

func (r *rig) stepPurely(before State, event Event) (State, []Effect) {
	given := digest(before, true)
	state, effects := r.policy.Step(before, event, r.plans, r.now)
	r.expect(digest(before, true) == given, keepsGivenState, &thread{State: state}, "%T has changed it", event)

	if r.isRestarting {
		var stored State
		if err := json.Unmarshal(r.encode(before), &stored); err != nil {
			r.t.Fatal(err)
		}
		isWhole := digest(stored, false) == digest(before, false)
		r.expect(isWhole, survivesRestart, &thread{State: state}, "its JSON lacks something")

		twin, twinEffects := r.policy.Step(stored, event, r.plans, r.now)
		got, want := r.encode(twin, twinEffects), r.encode(state, effects)
		r.expect(bytes.Equal(got, want), survivesRestart, &thread{State: state}, "got\n%s\nwant\n%s", got, want)
		state = twin
	}
	return state, effects
}

func (r *rig) encode(values ...any) []byte {
	var encoded bytes.Buffer
	for _, value := range values {
		if err := json.NewEncoder(&encoded).Encode(value); err != nil {
			r.t.Fatal(err)
		}
	}
	return encoded.Bytes()
}

var digestSeed = maphash.MakeSeed()

// digest covers all that a state can reach. withSpare adds the capacity of slices that an append would write to.
func digest(state State, withSpare bool) uint64 {
	return digestValue(reflect.ValueOf(&state), withSpare)
}

func digestValue(v reflect.Value, withSpare bool) (sum uint64) {
	const prime = 1099511628211

	switch kind := v.Kind(); {
	case kind == reflect.String:
		return maphash.String(digestSeed, v.String())
	case v.CanInt():
		return uint64(v.Int())
	case v.CanUint():
		return v.Uint()
	case v.CanFloat():
		return uint64(v.Float())
	case kind == reflect.Struct:
		for i := range v.NumField() {
			sum = sum*prime + digestValue(v.Field(i), withSpare)
		}
	case v.IsZero():
	case kind == reflect.Pointer && v.Type() != reflect.TypeFor[*time.Location]():
		return 1 + digestValue(v.Elem(), withSpare)
	case kind == reflect.Slice:
		if withSpare {
			v = v.Slice(0, v.Cap())
		}
		for i := range v.Len() {
			sum = sum*prime + digestValue(v.Index(i), withSpare)
		}
	case kind == reflect.Map:
		for key, value := range v.Seq2() {
			sum += digestValue(key, withSpare)*prime + digestValue(value, withSpare)
		}
	default:
		return 1
	}
	return sum
}

func (r *rig) holdToPromises(before State, th *thread, event Event) {
	if before.Hidden != th.Hidden || before.Phase == "" || th.Phase == Closed {
		cards, replies := len(listEffects[PostCard](th)), len(listEffects[Say](th))
		isUnposted := th.Hidden && cards+replies == 0
		r.expect(cards == 1 || isUnposted, postsOneCard, th, "%d cards, %d replies", cards, replies)
	}
	r.expect(th.Phase == Closed || th.check != nil || !th.timer.IsZero(), staysAwake, th, "not after %T", event)
	r.holdPagesToPromises(before, th)

	for i := range th.Cases {
		c := &th.Cases[i]
		r.expect(th.Find(c.Key) == c, hasUniqueKeys, th, "%v", c.Key)
		if c.IsOutage() && !th.HasEnded() {
			r.holdOutageToPromises(th, c)
		}

		was := before.Find(c.Key)
		if was == nil || !was.IsInTrouble() || th.Find(c.Key) != c {
			continue
		}
		isWell := c.Last.State == diagnose.Healthy && c.Last.At.Equal(r.now) && c.Blind == ""
		r.expect(c.IsInTrouble() || isWell || was.Episode.IsBetweenFlaps(), needsHealth, th, "%T ends %v", event, c.Key)

		count, earlier := c.Episode.Losses.Evictions.Count, was.Episode.Losses.Evictions.Count
		r.expect(count >= earlier || c.Times > was.Times, keepsEvictions, th, "from %d to %d", earlier, count)
	}
}

func (r *rig) holdOutageToPromises(th *thread, c *Case) {
	_, isPaged := c.FindCriticalPage()
	r.expect(isPaged || c.Hold.Reason != "" || th.Phase == Unknown, pagesOutage, th, "%v has neither", c.Key)

	isMuted := slices.ContainsFunc(c.Mutes, func(m Mute) bool { return m.UpTo >= c.Episode.Level && !m.Outgrown })
	if isMuted || c.areAllAlerts(SenderInhibits) || th.check != nil {
		return
	}
	// One mention stands for a group's flaps, for the groups that had stopped by then, and for those that its outage of
	// brokers holds up.
	since := c.Episode.Opened.Add(-2 * togetherWithin)
	isHeldUp := !c.Episode.IsTroubled() && c.Cause().Class.Is(diagnose.CutsOffClients) && !th.Mentions.Last.IsZero()
	isMentioned := c.Episode.Told >= c.Episode.Level && (c.Episode.Flaps.IsFlapping() || isHeldUp || !th.Mentions.Last.Before(since))
	r.expect(isMentioned, mentionsOutage, th, "%v isn't, because of %q", c.Key, th.Mentions.Reason)
}

func (r *rig) holdPagesToPromises(before State, th *thread) {
	pages := th.ListPages()
	for _, was := range before.ListFiringPages() {
		isKept := slices.ContainsFunc(pages, func(page Page) bool { return page.PageLabels == was.PageLabels })
		r.expect(isKept, keepsPages, th, "%v is gone", was.PageLabels)
	}
	for _, firing := range th.ListFiringPages() {
		isEnd := func(page Page) bool { return page.PageLabels == firing.PageLabels && !page.Ended.IsZero() }
		r.expect(!slices.ContainsFunc(pages, isEnd), endsNoFiringPage, th, "%v", firing.PageLabels)
		r.expect(!th.HasEnded(), endsPages, th, "%v fires", firing.PageLabels)
	}
}

// holdToResults compares the incidents with what a check has just found.
func (r *rig) holdToResults(th *thread, results []Result) {
	for _, result := range results {
		subject := result.Keys[0].Subject
		isDown := slices.ContainsFunc(result.Diagnosis.Findings, func(f diagnose.Finding) bool {
			return f.Subject == subject.String() && f.Urgency == diagnose.ActNow
		})
		if _, fires := r.firing[subject.String()]; !fires || !isDown || result.Traits.Partial {
			continue
		}

		hasCase := func(c *Case) bool {
			isOfSubject := c.Subject == subject || (c.Subject.IsOfBrokers() && subject.IsOfBrokers())
			awaitsOwnCheck := c.IsWaiting() || (c.IsOpen() && th.Find(c.Key) != c && c.Last.At.Before(r.now))
			return isOfSubject && (c.IsInTrouble() || c.IsHeldUp() || awaitsOwnCheck)
		}
		isShown := slices.ContainsFunc(r.index.All(), func(s State) bool { return s.has(hasCase) })
		r.expect(isShown, showsLastCheck, th, "%s has none", subject)
	}

	th.hastyChecks++
	if th.Check.Next.IsZero() || th.Check.Next.Sub(r.now) >= r.policy.MinGap {
		th.hastyChecks = 0
	}
	r.expect(th.hastyChecks < 5, restsAfterCheck, th, "each check comes %s after the last", th.Check.Next.Sub(r.now))
}
