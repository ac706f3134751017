package channelsim

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Card is the root of a thread, as a person reads it.
type Card struct {
	ID string
	// Groups are those that it names as its subjects; none for a card about brokers.
	Groups []string
	// Urgency is its colour. Closed says that it is grey.
	Urgency diagnose.Urgency
	Closed  bool
	// Better says that it claims progress: fixed, over, reading or committing again, looks better.
	Better       bool
	Fixed, Flaps bool
	// Cause is the class in its small print.
	Cause   diagnose.Class
	AckedBy string
	// CutOff says that its header lacks its urgency or its first subject.
	CutOff bool
	Text   string
}

func (c Card) hasCause() bool { return c.Cause != "" && c.Cause.Decides() }

// ReplyKind is what a reply says.
type ReplyKind string

// The replies that promises are about.
const (
	Mention     ReplyKind = "mention"
	Worked      ReplyKind = "worked"
	SilenceOver ReplyKind = "silence over"
	OtherReply  ReplyKind = "other"
)

// card is a Card with what people did to it, and what its thread has told them.
type card struct {
	Card
	// red are the outages that it has shown as Act now.
	red []*outage
	// answered are the losses of members that the remedies of its trouble have caused.
	answered []time.Time
	// opened is when it last turned from green or grey, or was posted.
	opened time.Time
	// reinstated is when it last turned from grey, redSince when to Act now.
	reinstated, redSince time.Time
	// acked are the outages that it showed when somebody acknowledged it, nil without an acknowledgement.
	acked               []*outage
	ackedCause          diagnose.Class
	silence, closed     span
	mutedBy, silencedBy string
	silenceEndTold      bool
	// silencedRed says that it had been Act now by the time of its silence, byLesson that its closure named a group.
	silencedRed, wasRed, byLesson bool
	// mentioned is the last mention, and mentions counts them since anything changed.
	mentioned time.Time
	mentions  int
	told      []*outage
	// answers are the last one to each group's outage, until a mention follows or it is taken back.
	answers map[*group]answer
	// learnt is the last answer or mention, and toldTotal the last outage whose growth got one.
	learnt    time.Time
	toldTotal *outage
	// stirred says that a person has asked for mentions again since the last one.
	stirred bool
	// replies counts those besides mentions since the cluster last changed, less one for each press.
	replies int
	flapped bool
}

// answer is what somebody knew of an outage when they acknowledged, silenced or closed its card.
type answer struct {
	kind   Kind
	outage *outage
	// partial says that the group consumed elsewhere, and members that it had any, for as long as a card takes to settle.
	partial, members bool
}

// acknowledges reports whether somebody took on this very outage.
func (a answer) acknowledges(o *outage) bool { return a.kind == Acknowledge && a.outage == o }

// hasOutgrown reports whether an outage has become total, and no mention has been for that yet. A redeploy doesn't make it so.
func (c *card) hasOutgrown(g *group, o *outage) bool {
	return o.grew && c.toldTotal != o && c.learnt.Before(g.partial.Add(patience+settles))
}

func (c *card) isOpen() bool { return !c.Closed && c.Urgency != diagnose.NothingToDo }

// knows reports whether the card was open during the group's present trouble.
func (c *card) knows(g *group) bool { return g.outage == nil || c.wasRedFor(g.outage) }

func (c *card) wasRedFor(o *outage) bool { return slices.Contains(c.red, o) }

// findCard returns the card that names a group: the most urgent, then the newest.
func (w *World) findCard(group string) (found *card) {
	for _, c := range w.cards {
		if slices.Contains(c.Groups, group) && (found == nil || !found.Urgency.Exceeds(c.Urgency)) {
			found = c
		}
	}
	return found
}

func (w *World) findThread(id string) *card {
	i := slices.IndexFunc(w.cards, func(c *card) bool { return c.ID == id })
	if i < 0 {
		i, w.cards = len(w.cards), append(w.cards, &card{Card: Card{ID: id, Urgency: diagnose.NothingToDo}})
	}
	return w.cards[i]
}

// listOutages returns the latest outage of each group on a card.
func (w *World) listOutages(c *card) []*outage {
	all := []*outage{}
	for _, name := range c.Groups {
		if o := w.outages[slices.Index(Groups, name)]; o != nil {
			all = append(all, o)
		}
	}
	return all
}

// Show takes in a card that was posted or edited.
func (w *World) Show(now Card) {
	c := w.findThread(now.ID)
	was := c.Card
	if was.Text != now.Text {
		w.note(func() string { return "  [" + now.ID + "] " + now.Text })
	}
	wasOpen := c.isOpen()
	if c.Card = now; c.isOpen() && !wasOpen {
		c.opened = w.Now
	}
	if len(now.Groups) == 1 && now.Closed && c.closed.to.IsZero() { // a lesson has moved the group here
		g := w.findGroup(now.Groups[0])
		c.dismiss(g.taught, Act{By: g.taughtBy})
	}
	if was.Urgency != diagnose.ActNow && now.Urgency == diagnose.ActNow {
		c.redSince = w.Now
	}
	if was.Closed && !now.Closed {
		c.reinstated = w.Now
	}
	c.flapped, c.wasRed = c.flapped || c.Flaps, c.wasRed || c.Urgency == diagnose.ActNow || c.Closed
	w.judgeCard(c, was)
}

// Reply takes in a reply in a card's thread.
func (w *World) Reply(id string, kind ReplyKind, text string) {
	w.note(func() string { return "    [" + id + "] ↳ " + text })
	w.judgeReply(w.findThread(id), kind)
}

// allowReplies starts the count of replies anew.
func (w *World) allowReplies() {
	for _, c := range w.cards {
		c.replies = min(c.replies, 0)
	}
}

// press has somebody answer the bot, and keeps what they may now expect.
func (w *World) press(g *group, a Act) {
	c := w.findCard(g.name)
	if c == nil && len(w.cards) > 0 && !slices.Contains([]Kind{Job, Ignore, Undo, Ask}, a.Kind) {
		c = w.cards[len(w.cards)-1]
	}
	if c == nil {
		return
	}
	if a.Kind == Ask {
		w.judgeSurfaces(c, g)
		return
	}
	// The bot's answer is judged against what the person may now expect, unless it refuses the press.
	was, lesson := *c, g.lesson
	switch c.replies--; a.Kind {
	case Acknowledge:
		if c.Urgency == diagnose.ActNow || c.Closed {
			c.acked, c.ackedCause = w.listOutages(c), c.Cause
		}
	case Release:
		c.acked, c.stirred, c.mentions = nil, true, 0
	case Silence:
		c.silencedRed = c.wasRed
		c.silence, c.silencedBy, c.silenceEndTold, c.mentions = span{w.Now, w.Now.Add(a.For)}, a.By, false, 0
	case Undo:
		g.lesson = ""
		for _, c := range w.cards {
			if slices.Contains(c.Groups, g.name) {
				c.silence, c.closed, c.stirred, c.mentions = span{}, span{}, true, 0
			}
		}
	case Job, Ignore:
		g.lesson = a.Kind
		g.taught, g.taughtBy = w.Now, a.By
		for _, c := range w.cards {
			if slices.Contains(c.Groups, g.name) {
				c.dismiss(w.Now, a)
			}
		}
	case Resolve, NothingWrong:
		c.dismiss(w.Now, a)
	default:
	}
	if !w.bot.Press(c.ID, a) && a.Kind != Undo {
		c.acked, c.silence, c.closed, c.mutedBy, c.silenceEndTold, g.lesson = was.acked, was.silence, was.closed, was.mutedBy, was.silenceEndTold, lesson
		c.byLesson, c.silencedBy = was.byLesson, was.silencedBy
	} else {
		w.keepAnswer(c, &was, a.Kind)
	}
}

// keepAnswer notes what a press on a card, which stood as was, has answered.
func (w *World) keepAnswer(c, was *card, kind Kind) {
	switch kind {
	case Done, LookAgain:
	case Acknowledge, Silence, Resolve, NothingWrong:
		c.answers, c.learnt = map[*group]answer{}, w.Now
		for _, name := range was.Groups {
			g := w.findGroup(name)
			if g.outage != nil && was.wasRedFor(g.outage) && !g.away.holds(w.Now, settles) && g.outage.inSight >= min(settles, w.Now.Sub(g.outage.from)-patience) && !g.outage.followsAny(settles) {
				c.answers[g] = answer{kind, g.outage, g.partly && w.Now.Sub(g.resumes) > settles && !w.brokerDown.holds(w.Now, noticedWithin+settles), !g.isEmpty(w.Now)}
			}
		}
	default:
		c.answers = nil
	}
}

func (c *card) dismiss(now time.Time, a Act) {
	c.closed, c.mutedBy, c.stirred, c.mentions = span{now, now.Add(time.Hour)}, a.By, true, 0
	c.byLesson = a.Kind != Resolve && a.Kind != NothingWrong && (c.byLesson || !c.Closed)
}
