package channelsim

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Promise is one of those in docs/channel.md.
type Promise string

// The promises.
const (
	ReachesSomebody Promise = "1 an outage reaches somebody"
	HealthSaysSo    Promise = "2 only health says better"
	UrgencyHolds    Promise = "3 while the outage stands, its urgency doesn't fall"
	CauseStays      Promise = "4 the cause is what explains the beginning"
	OneStory        Promise = "5 all surfaces tell one story"
	LeavesATrace    Promise = "6 nothing is muted without a trace"
	NeverCutOff     Promise = "7 the urgency and the first subject are never cut off"
	NoFlood         Promise = "8 it doesn't flood"
)

// Breach is a broken promise, with the transcript that leads to it.
type Breach struct {
	Promise    Promise
	What       string
	Transcript string
}

func (b *Breach) String() string {
	return fmt.Sprintf("promise %s: %s\n%s", b.Promise, b.What, b.Transcript)
}

const (
	// seenWithin is how long an open card takes to measure something, and noticedWithin how long
	// the watcher and a shipped rule take to get one.
	seenWithin, noticedWithin = 90 * time.Second, 4 * time.Minute
	// repeat is the time between mentions, and between checks of a card without measured trouble.
	repeat = 15 * time.Minute
	// settles is how long a card may take to tell a change in an outage's extent from a redeploy.
	settles = 4 * time.Minute
	// repliesPerAct bounds the replies besides mentions that a fault or a person may cause.
	repliesPerAct = 5
)

func (w *World) fail(p Promise, what string) {
	if w.breach == nil {
		w.breach = &Breach{Promise: p, What: what}
	}
}

// isHidden reports whether the bot may be unable to tell how a group is doing.
func (w *World) isHidden(g *group) bool {
	return w.isBlind(0) || g.onBroker && w.brokerDown.holds(w.Now, noticedWithin)
}

// judgeTick holds the channel to what must be true of it by now.
func (w *World) judgeTick() {
	w.judgeBrokerOutage()
	for i, g := range w.groups {
		o, c := g.outage, w.findCard(g.name)
		if o == nil {
			w.judgeHealthy(g, c)
			w.judgeCrashLoop(g, c)
			continue
		}
		if o.inSight += Tick; w.isHidden(g) || g.measure(w.Now).Urgency != diagnose.ActNow || g.lesson == Ignore {
			o.inSight = 0
		}
		if c != nil && c.Urgency == diagnose.ActNow && o.inSight >= seenWithin && !c.wasRedFor(o) {
			c.red = append(c.red, o)
		}
		w.judgeGrowth(g, c)
		deadline := noticedWithin
		if lagAlert := w.rules[1+2*i]; !w.setup.Watcher && !w.setup.Shipped {
			if deadline += repeat; !lagAlert.Firing || w.Now.Sub(lagAlert.StartsAt) < noticedWithin {
				continue
			}
		}
		if o.inSight >= deadline {
			w.judgeOutage(g, c)
		}
	}
}

// judgeGrowth requires that an answer to part of an outage doesn't mute all of it, in a relapse either, and that
// a card which was closed while its group had consumers opens when they have gone.
func (w *World) judgeGrowth(g *group, c *card) {
	// Just after an outage of brokers, nothing tells the groups that it stopped from those that hang.
	o, unclear := g.outage, g.outage.inSight == 0 || w.brokerDown.holds(w.Now, noticedWithin)
	if o.total += Tick; g.partly || unclear {
		o.total = 0
	}
	if o.empty += Tick; !g.isEmpty(w.Now) || g.away.holds(w.Now, 0) || unclear {
		o.empty = 0
	}
	if c == nil || !c.isOpen() && !c.Closed || c.Closed && !c.wasRedFor(o) {
		return
	}
	switch a := c.answers[g]; {
	case a.partial && o.total > settles+seenWithin:
		w.fail(ReachesSomebody, fmt.Sprintf("the answer %q was to a part of %s, and mutes its total outage", a.kind, g.name))
	case a.members && (a.kind == Resolve || a.kind == NothingWrong) && o.empty > settles+seenWithin && c.Closed:
		w.fail(ReachesSomebody, "card "+c.ID+" stays closed, and "+g.name+" has lost its last consumer")
	}
}

// judgeBrokerOutage requires a red card for a broker that is down, and a mention unless somebody has answered that card.
func (w *World) judgeBrokerOutage() {
	if !w.brokerDown.holds(w.Now, 0) || w.Now.Sub(w.brokerDown.from) < noticedWithin+seenWithin || w.isBlind(repeat) {
		return
	}
	if !slices.ContainsFunc(w.cards, func(c *card) bool {
		resolved := c.Closed && c.closed.holds(w.Now, seenWithin) && !c.byLesson
		reached := !c.mentioned.IsZero() || c.AckedBy != "" || !c.silence.to.IsZero()
		return c.Cause == diagnose.BrokerDown && (resolved || c.Urgency == diagnose.ActNow && reached)
	}) {
		w.fail(ReachesSomebody, "broker 1 is down, and no card has told anybody")
	}
}

// judgeHealthy requires that Act now ends two minutes after a group has caught up.
func (w *World) judgeHealthy(g *group, c *card) {
	l, _ := g.findLoss(w.Now)
	// Behind a broker's outage, the kill of evicted consumers can't be told from the next eviction of a loop.
	mayLoop := l.isLooping(w.Now) && (!l.alarms || g.onBroker && w.brokerDown.holds(w.Now, window))
	if g.lag() > 0 || g.fault != "" || w.isHidden(g) || mayLoop {
		g.caughtUp = w.Now
	}
	if c != nil && len(c.Groups) == 1 && c.Urgency == diagnose.ActNow && w.Now.Sub(g.caughtUp) > patience {
		w.fail(NoFlood, g.name+" has caught up for over 2 minutes, and its card is Act now")
	}
}

// judgeCrashLoop requires that crashes which go on don't pass for the restart that fixed a group.
func (w *World) judgeCrashLoop(g *group, c *card) {
	due := g.fault == CrashLoop && w.Now.Sub(g.since) > crashesShow+noticedWithin
	inSight := w.setup.Watcher && g.taught.IsZero() && !w.isBlind(window) && !w.brokerDown.holds(w.Now, window)
	if due && inSight && (c == nil || c.Urgency == diagnose.NothingToDo && !c.Closed) {
		w.fail(HealthSaysSo, g.name+" keeps crashing, and has a green card or none")
	}
}

// judgeOutage requires a red card and a mention for an outage that the bot has had the time to see.
func (w *World) judgeOutage(g *group, c *card) {
	o := g.outage
	dismissed := func(c *card) bool {
		return slices.Contains(c.Groups, g.name) && c.Closed && c.closed.holds(w.Now, seenWithin)
	}
	switch {
	case slices.ContainsFunc(w.cards, dismissed):
	case slices.ContainsFunc(w.groups, func(other *group) bool { return w.Now.Sub(other.taught) <= 2*Tick }): // its card is being diagnosed anew
	case c == nil || c.Urgency != diagnose.ActNow:
		w.fail(ReachesSomebody, g.name+" consumes nothing, and no card says Act now")
	case !c.silence.to.IsZero() && c.silence.to.After(o.from.Add(patience+noticedWithin)) && w.Now.Sub(c.silence.to) > seenWithin && !c.silenceEndTold && c.opened.Before(c.silence.to):
		w.fail(ReachesSomebody, "the silence has ended during the outage of "+g.name+", and that wasn't said")
	case c.silence.holds(w.Now, repeat+seenWithin) && (c.silencedRed || c.mentioned.After(c.silence.from)), c.mentioned.After(w.findUnbrokenStart(c, o)) && !c.mentioned.Before(c.reinstated):
	case c.AckedBy != "" && slices.ContainsFunc(c.acked, func(acked *outage) bool { return w.mayRepeat(o, acked, c) }):
	case c.AckedBy == "" && w.Now.Sub(c.mentioned) < repeat+seenWithin && !c.mentioned.Before(c.opened) && !c.mentioned.Before(c.reinstated):
	case c.Flaps && !c.mentioned.IsZero() && o.inSight < 2*repeat+seenWithin:
	default:
		w.fail(ReachesSomebody, "nobody was mentioned for the outage of "+g.name)
	}
}

// findUnbrokenStart returns when an outage began as far as a card can tell: progress takes two checks to see.
func (w *World) findUnbrokenStart(c *card, o *outage) time.Time {
	const twoChecks = time.Minute + seenWithin
	for ; o.before != nil; o = o.before {
		brief := o.from.Sub(o.before.to) < twoChecks && c.redSince.Before(o.before.to)
		if !brief && !w.blind.holds(o.from, twoChecks) && !w.failing.holds(o.from, twoChecks) {
			break
		}
	}
	return o.from
}

// mayRepeat reports whether an outage may pass for an earlier one: its card has stayed open, or it
// is a relapse within the hour that looks alike.
func (w *World) mayRepeat(o, earlier *outage, c *card) bool {
	looksAlike := map[Kind]Kind{Hang: Hang, HangEvicted: Hang, Stuck: Hang, Stopped: Stopped, Killed: Killed}
	for ; o != earlier && o.before != nil; o = o.before {
		recovered := o.before.to
		for _, gap := range []span{w.brokerDown, w.blind, w.failing} { // a recovery counts once it can be measured
			if gap.from.Before(recovered.Add(patience)) && gap.to.After(recovered) {
				recovered = gap.to
			}
		}
		relapse := o.from.Sub(recovered) < time.Hour+repeat && (looksAlike[o.fault] == looksAlike[o.before.fault] || c.hasCause() && c.Cause == c.ackedCause)
		if !relapse && c.opened.After(o.before.to) {
			return false
		}
	}
	return o == earlier
}

// judgeCard judges an edit.
func (w *World) judgeCard(c *card, was Card) {
	if c.CutOff {
		w.fail(NeverCutOff, "card "+c.ID)
	}
	for _, name := range c.Groups {
		g := w.findGroup(name)
		stands := g.outage != nil && c.wasRedFor(g.outage)
		switch {
		case stands && c.Better, c.Fixed && !was.Fixed && w.Now.Sub(g.read) > patience+seenWithin:
			w.fail(HealthSaysSo, "card "+c.ID+" claims progress, and "+name+" has made none")
		case stands && was.Urgency == diagnose.ActNow && c.Urgency != diagnose.ActNow && !c.Closed:
			w.fail(UrgencyHolds, "card "+c.ID+" is no longer Act now, and "+name+" consumes nothing")
		case stands && c.Closed && !was.Closed && !c.closed.holds(w.Now, 0) && g.lesson == "":
			w.fail(UrgencyHolds, "card "+c.ID+" has closed without an order")
		case c.Closed && was.Text == "": // a lesson has moved the group here, without its past
		case len(c.Groups) == 1 && c.Cause != was.Cause:
			w.judgeCause(c, was, g)
		}
	}
}

// judgeCause judges a card's new cause.
func (w *World) judgeCause(c *card, was Card, g *group) {
	last, _ := g.findLoss(w.Now)
	byBroker := g.onBroker && w.brokerDown.holds(w.Now, patience)
	// One that has opened in this very tick may have been diagnosed after this card.
	hadBrokerCard := slices.ContainsFunc(w.cards, func(o *card) bool {
		return o != c && o.Cause == diagnose.BrokerDown && o.opened.After(w.brokerDown.from) && o.opened.Before(w.Now)
	})
	sameTrouble := slices.Contains(causesOf[g.lastFault], was.Cause) && was.Urgency != diagnose.NothingToDo && slices.Equal(was.Groups, c.Groups) && c.opened.Before(w.Now) && c.opened.After(g.began)
	switch {
	case c.Cause == diagnose.BrokerDown && was.hasCause() && hadBrokerCard:
		w.fail(CauseStays, "card "+c.ID+" was about its group, and now tells what the broker's thread does")
	case c.Cause == diagnose.BrokerDown, c.Cause == last.class && !slices.Contains(c.answered, last.at): // a card knows only its own remedies
	case c.Cause == last.class && !c.opened.Before(last.at) && c.mentioned.Before(g.began): // it was green by then, and had woken nobody
	case c.hasCause() && !slices.Contains(g.causes, c.Cause):
		w.fail(CauseStays, fmt.Sprintf("card %s blames %s, which is none of %v", c.ID, c.Cause, g.causes))
	case !c.hasCause() && sameTrouble && !byBroker:
		w.fail(CauseStays, "card "+c.ID+" has lost its cause")
	case !c.hasCause() && c.Urgency == diagnose.ActNow && byBroker && hadBrokerCard && w.Now.Sub(g.troubled) > window && !w.isBlind(noticedWithin):
		w.fail(CauseStays, "card "+c.ID+" sees no cause for what the broker's outage did")
	}
}

func (w *World) judgeReply(c *card, kind ReplyKind) {
	outages := w.listOutages(c)
	switch kind {
	case Mention:
		w.judgeMention(c, outages)
		return
	case SilenceOver:
		c.silenceEndTold, c.stirred, c.mentions = true, true, 0
	case Worked:
		if len(c.Groups) > 0 && !slices.ContainsFunc(c.Groups, func(name string) bool { g := w.findGroup(name); return g.outage == nil || !c.wasRedFor(g.outage) }) {
			w.fail(HealthSaysSo, "a step is said to have worked on card "+c.ID+", and nothing is consumed")
		}
	case OtherReply:
	}
	if c.replies++; c.replies > repliesPerAct {
		w.fail(NoFlood, "too many replies on card "+c.ID)
	}
}

// judgeMention requires a reason for a mention: a new outage, or the repeat of one that nobody has taken.
func (w *World) judgeMention(c *card, outages []*outage) {
	isNew := func(o *outage) bool { return !slices.Contains(c.told, o) }
	isAcked := func(o *outage) bool {
		return slices.Contains(c.acked, o) && c.wasRedFor(o) ||
			slices.Contains(c.acked, o.before) && c.wasRedFor(o.before) && o.fault == o.before.fault && o.fault != HangEvicted && w.Now.Sub(o.before.to) < time.Hour && w.findGroup(c.Groups[0]).losses == nil
	}
	sure := len(outages) == 1 && len(c.Groups) == 1 && !w.brokerDown.holds(w.Now, time.Hour) && !w.isBlind(time.Hour)
	alerting := slices.ContainsFunc(w.rules, func(r *rule) bool { return r.Firing || r.EndsAt.After(c.opened) })
	var excess string
	switch {
	case !sure || c.Flaps:
		c.mentions = 0
	case c.AckedBy != "" && isAcked(outages[0]), c.answers[w.findGroup(c.Groups[0])].acknowledges(outages[0]) && !c.stirred:
		excess = "is for an outage that was acknowledged"
	case isNew(outages[0]) || c.opened.After(c.mentioned):
		c.mentions = 0
	case c.silence.holds(w.Now, 0) && c.silence.from.After(c.mentioned) && c.wasRedFor(outages[0]):
		excess = "comes during its silence"
	case !c.stirred && w.Now.Sub(c.mentioned) < repeat:
		excess = "repeats too soon"
	case c.mentions >= 3 && !alerting && !c.flapped:
		excess = "is the fourth while no alert fires"
	}
	if excess != "" {
		if !c.hasOutgrown(w.findGroup(c.Groups[0]), outages[0]) {
			w.fail(NoFlood, "a mention on card "+c.ID+" "+excess)
		}
		c.toldTotal, c.mentions = outages[0], 0
	}
	c.mentioned, c.mentions, c.told, c.stirred, c.acked = w.Now, c.mentions+1, outages, false, nil
	c.answers, c.learnt = nil, w.Now
}

// judgeSurfaces holds an answer, the history, the postmortem, the list and the log against a card.
func (w *World) judgeSurfaces(c *card, g *group) {
	asked := c.Urgency
	s := w.bot.Survey(c.ID, g.name)
	if c.Urgency != asked { // a check came in meanwhile, so the answer may be of either card
		return
	}
	l, _ := g.findLoss(w.Now)
	nothingNew := g.fault == "" && !w.isHidden(g) && g.measure(w.Now).Kind == "" && c.opened.After(g.began) && w.Now.Sub(l.at) > patience && w.Now.Sub(g.troubled) > patience
	var by string
	if c.Closed && c.closed.holds(w.Now, 0) && g.outage != nil && c.wasRedFor(g.outage) {
		by = c.mutedBy
	} else if c.Urgency == diagnose.ActNow && c.silence.holds(w.Now, 0) {
		by = c.silencedBy
	}
	switch {
	case c.Urgency == diagnose.ActNow && s.Answer != diagnose.ActNow && s.Answer != "" && !w.failing.holds(w.Now, 0):
		w.fail(OneStory, fmt.Sprintf("card %s is Act now, and the answer about %s is %s", c.ID, g.name, s.Answer))
	case c.Urgency == diagnose.NothingToDo && c.hasCause() && nothingNew && s.Answer.Exceeds(diagnose.UrgencyUnknown):
		w.fail(OneStory, fmt.Sprintf("card %s is green, and the answer about %s is %s", c.ID, g.name, s.Answer))
	case c.hasCause() && slices.ContainsFunc(s.Causes, func(cause diagnose.Class) bool { return cause != c.Cause }):
		w.fail(OneStory, fmt.Sprintf("card %s blames %s, and its history and postmortem %v", c.ID, c.Cause, s.Causes))
	case !strings.Contains(s.Listed, by) || !strings.Contains(s.Logged, by):
		w.fail(LeavesATrace, fmt.Sprintf("%s muted card %s; the list says %q and the log %q", by, c.ID, s.Listed, s.Logged))
	}
}
