package incident

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	sim "github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/channelsim"
)

// The promises hold on Step alone. -histories plays more.
func TestPromises(t *testing.T) { sim.Run(t, 5000, startShell(t)) }

// These histories lie beyond the seeds that are played by default.
func TestRareHistories(t *testing.T) {
	for name, seeds := range map[string][]uint64{
		"a card of brokers goes on measuring them":              {12405, 84612},
		"a cause outlasts a gap while it is too early to tell":  {40790, 60226, 72118, 78360},
		"a coordinator's alert goes to its group's closed card": {53243, 69937, 75819},
		"the kill that a fix brought is no cause of later lag":  {98721, 91555},
		"a second crash is not over at once":                    {35148, 41087, 97052, 22061},
		"a loss behind an outage of brokers stays the cause":    {1736},
	} {
		t.Run(name, func(t *testing.T) { sim.Replay(t, startShell(t), seeds...) })
	}
}

func startShell(t *testing.T) func(*sim.World) sim.Bot {
	p := DefaultPolicy()
	p.Call, p.CallAgain = true, 15*m
	return func(w *sim.World) sim.Bot {
		return &shell{t: t, w: w, p: p, index: NewIndex(p), threads: map[string]*thread{}}
	}
}

// shell is the least that Step needs around it. A card is its state, as of the last edit.
type shell struct {
	t       *testing.T
	w       *sim.World
	p       Policy
	index   *Index
	threads map[string]*thread
	timers  []pending[SetTimer]
	looks   []pending[Look]
	// touched are the incidents with something to show.
	touched []string
}

type pending[T Effect] struct {
	incident string
	effect   T
	others   []Other
}

type thread struct {
	posted, edited bool
	says           []Say
	timeline       []Entry
}

func (b *shell) step(s State, e Event) State {
	next, effects := b.p.Step(s, e, b.w.Now)
	b.take(s, next, e, effects)
	return next
}

func (b *shell) take(was, s State, e Event, effects []Effect) {
	if broken := findBrokenInvariant(s); broken != "" {
		b.t.Fatalf("%s: %+v", broken, s)
	}
	b.index.Put(s)
	th := b.threads[s.ID]
	th.timeline, b.touched = append(th.timeline, Happened(was, s, e, effects, b.w.Now)...), appendNew(b.touched, s.ID)
	for _, f := range effects {
		switch f := f.(type) {
		case OpenRoot, EditRoot:
			th.edited = true
		case Say:
			th.says = append(th.says, f)
		case SetTimer:
			b.timers = append(b.timers, pending[SetTimer]{incident: s.ID, effect: f})
		case Look:
			b.looks = append(b.looks, pending[Look]{s.ID, f, s.Others()})
		case AskSender:
			defer b.step(s, Asked{})
		case Split:
			if s := b.open(f.Alerts...); f.Dismissal != nil {
				b.step(s, Dismissed{*f.Dismissal})
			}
		}
	}
}

// findBrokenInvariant names what Step relies on, and doesn't hold.
func findBrokenInvariant(s State) string {
	hasStopped := func(x Standing) bool { return !x.Subject.isGroup() && !x.Course.Stopped.IsZero() }
	isStale := func(d Done) bool { return d.Pending() && !s.isOfOccurrence(d) }
	switch {
	case s.Phase == Closed:
	case s.isOver() && s.hasFiring(func(Alert) bool { return true }):
		return "no alert fires on a card that is over"
	case s.Diagnosis == nil && s.Ailed():
		return "trouble comes with a verdict"
	case s.Diagnosis != nil && s.Hidden:
		return "a verdict posts the card or closes it"
	case s.Lead != Subject{} && !s.Lead.isGroup(), slices.ContainsFunc(s.Standings, hasStopped):
		return "only groups lead and stop"
	case s.Ailed() && slices.ContainsFunc(s.Done, isStale):
		return "a relapse drops the pending steps"
	}
	return ""
}

func (b *shell) open(alerts ...Alert) State {
	var e Delivered
	for _, a := range alerts {
		e.Alerts = append(e.Alerts, Placed{a, WhyNew})
	}
	id := "i" + strconv.Itoa(len(b.threads)+1)
	b.threads[id] = &thread{}
	return b.step(New(id, sim.Cluster, alerts[0].Kind), e)
}

func (b *shell) place(a Alert) {
	if id, why, ok := b.index.Place(sim.Cluster, a, "", b.w.Now); ok {
		s, _ := b.index.Get(id)
		b.step(s, Delivered{Alerts: []Placed{{a, why}}})
	} else if why == "" {
		b.open(a)
	}
}

func (b *shell) Alert(a sim.Alert) {
	in := Alert{Fingerprint: a.Name + a.Group, Name: a.Name, Kind: KindLag, Firing: a.Firing, StartsAt: a.StartsAt, EndsAt: a.EndsAt, Subject: Subject{SubjectGroup, a.Group}}
	if a.Shipped {
		in.Expression = TroubleSeries
	}
	if a.Group == "" {
		in.Kind, in.Subject = KindBroker, Broker(a.Broker)
	}
	if a.Broker == sim.Coordinator {
		in.Kind = KindMembership
	}
	b.place(in)
}

func (b *shell) Report(all []sim.Suspect) {
	for _, x := range all {
		a := Alert{Kind: KindLag, Firing: true, Watcher: true, StartsAt: b.w.Now, Subject: Subject{SubjectGroup, x.Group}}
		if x.Group == "" {
			a.Kind, a.Subject = KindBroker, Subject{Kind: SubjectCluster}
		}
		a.Fingerprint = WatcherFingerprint(sim.Cluster, "", a.Subject)
		seen := x.Evicted
		if x.Unwell {
			seen = b.w.Now
		}
		if holder, _ := b.index.Known(a.Fingerprint); !holder.Fires(a.Fingerprint) && !b.index.Covers(sim.Cluster, a, seen) {
			b.place(a)
		}
	}
}

func (b *shell) Work(holdLooks bool) {
	b.answerLooks()
	for i := 0; i < len(b.timers); i++ {
		if x := b.timers[i]; !x.effect.At.After(b.w.Now) {
			b.timers, i = slices.Delete(b.timers, i, i+1), i-1
			if s, ok := b.index.byID[x.incident]; ok {
				b.step(s, TimerDue{x.effect.Timer, x.effect.Seq})
			}
		}
	}
	for !holdLooks && len(b.looks) > 0 {
		b.answerLooks()
	}
	b.touched = slices.DeleteFunc(b.touched, b.show)
}

func (b *shell) answerLooks() {
	looks := b.looks
	b.looks = nil
	for _, l := range looks {
		s, open := b.index.Get(l.incident)
		if !open {
			continue
		}
		evidence, d, ok := b.w.Diagnose(l.effect.Request.Target)
		if !ok {
			b.step(s, LookFailed{l.effect.Seq, "no answer"})
			continue
		}
		// Every step's own check passes, so that only health keeps one from having worked.
		e := Examined{Diagnosed: Diagnosed{Seq: l.effect.Seq, Diagnosis: d, Worked: s.DoneSteps()}, Traits: ReadTraits(evidence, diagnose.Limits{}), OutageAt: b.index.FindOutage(s)}
		for _, o := range l.others {
			evidence, d, _ := b.w.Diagnose(diagnose.Target{Group: o.Subject.Name})
			e.Others = append(e.Others, Assess(d, o.Subject, ReadTraits(evidence, diagnose.Limits{})))
		}
		if next := b.step(s, e); (s.FirstAt.IsZero() || s.Lead == Subject{} && next.Lead.isGroup()) && !next.Hidden {
			b.merge(next)
		}
	}
}

func (b *shell) merge(s State) {
	home, found := b.index.FindHome(s)
	if !found {
		return
	}
	into, closed, effects := b.p.Absorb(home, s, b.w.Now)
	if b.index.Put(closed); b.threads[s.ID].posted {
		b.w.Show(sim.Card{ID: s.ID, Urgency: diagnose.NothingToDo})
	}
	b.take(home, into, nil, effects)
}

// show reports whether nothing of an incident is left to show. A new card waits for its first diagnosis.
func (b *shell) show(id string) bool {
	s, open := b.index.Get(id)
	th := b.threads[id]
	if !open || s.Hidden || !th.posted && s.Diagnosis == nil && s.Trouble == "" {
		return !open
	}
	if th.edited {
		b.w.Show(b.readCard(s))
	}
	for _, say := range th.says {
		kind := sim.OtherReply
		switch {
		case say.Line == LineCall:
			kind = sim.Mention
		case say.Line == LineLoud, say.Line == LineBlind:
			kind = sim.SilenceOver
		case say.Line == LineFixed, say.Line == LineStep && say.Step.Worked:
			kind = sim.Worked
		}
		b.w.Reply(id, kind, string(say.Line))
	}
	th.posted, th.edited, th.says = true, false, nil
	return true
}

func (b *shell) readCard(s State) sim.Card {
	f := s.cause()
	c := sim.Card{ID: s.ID, Urgency: cmp.Or(f.Urgency, diagnose.UrgencyUnknown), Cause: f.Class, AckedBy: s.AckedBy, Fixed: !s.Fix.At.IsZero(), Flaps: s.Flapping}
	ailed := slices.DeleteFunc(slices.Clone(s.Standings), func(x Standing) bool { return !x.Course.Ailed })
	switch {
	case s.Dismissal != nil, len(ailed) > 0 && !slices.ContainsFunc(ailed, func(x Standing) bool { return !x.Retired }):
		c.Urgency, c.Closed = diagnose.UrgencyUnknown, true
	case s.hasRecovered():
		c.Urgency, c.Better = diagnose.NothingToDo, true
	case s.Kept && !slices.ContainsFunc(ailed, func(x Standing) bool { return x.State != diagnose.Well }):
		c.Urgency, c.Better = diagnose.CanWait, true
	case slices.ContainsFunc(s.Common(), Standing.IsUrgent):
		c.Urgency = diagnose.ActNow
	default:
		c.Better = s.Kept && s.Common() == nil && s.LeadStanding().Sign.Kind == diagnose.SignBehind
	}
	for _, x := range s.Common() {
		c.Groups = append(c.Groups, x.Subject.Name)
	}
	if c.Groups == nil && s.Lead.isGroup() {
		c.Groups = []string{s.Lead.Name}
	} else if c.Groups == nil && isOfGroup(f) {
		c.Groups = []string{groupOf(f).Name}
	}
	if b.w.Verbose {
		c.Text = fmt.Sprintf("%s %s %v: %s, better %v, acknowledged by %q, mention %s", s.Stage(), c.Urgency, c.Groups, c.Cause, c.Better, c.AckedBy, s.Mention.Reason)
	}
	return c
}

func (b *shell) Press(card string, a sim.Act) bool {
	s, open := b.index.Get(card)
	group := Subject{SubjectGroup, sim.Groups[a.Group]}
	dismiss := func(reason DismissReason, group string, until time.Time) Event {
		return Dismissed{Dismissal{Reason: reason, By: a.By, Group: group, Until: until}}
	}
	e := map[sim.Kind]Event{
		sim.Acknowledge: Acknowledged{By: a.By}, sim.Release: Released{a.By}, sim.LookAgain: LookAsked{a.By}, sim.Undo: Unmuted{a.By},
		sim.Silence: Silenced{a.By, b.w.Now.Add(a.For)}, sim.Resolve: dismiss(AsResolved, "", time.Time{}), sim.NothingWrong: dismiss(AsNothingWrong, "", time.Time{}),
		sim.Job: dismiss(AsJob, group.Name, time.Time{}), sim.Ignore: dismiss(AsIgnored, group.Name, b.w.Now.Add(7*24*h)),
		sim.Done: StepDone{Step: strconv.Itoa(len(s.Done)), By: a.By, Class: s.advisedClass(), Count: len(s.DoneSteps()), Wait: a.For, Restarts: len(s.Done)%2 == 0},
	}[a.Kind]
	switch {
	case a.Kind == sim.Job, a.Kind == sim.Ignore, a.Kind == sim.Undo:
		for _, s := range b.index.All() {
			if s.About(group) || s.Lead == group {
				b.step(s, e)
			}
		}
	case !open, a.Kind == sim.Acknowledge && s.AckedBy != "", s.isOver() && a.Kind != sim.Done && a.Kind != sim.LookAgain:
		return false
	default:
		b.step(s, e)
	}
	return true
}

func (b *shell) Restart() {
	for _, s := range b.index.All() {
		b.index.Put(roundTrip(b.t, s))
	}
}

// Survey has only the timeline: Step answers no questions.
func (b *shell) Survey(card, _ string) (s sim.Survey) {
	for _, e := range b.threads[card].timeline {
		if e.Verdict != nil {
			s.Causes = []diagnose.Class{e.Verdict.Class}
		}
		if e.What == MadeSilent || e.What == WasDismissed {
			s.Logged += e.By
		}
	}
	s.Listed = s.Logged
	return s
}
