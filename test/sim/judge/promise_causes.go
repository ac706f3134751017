package judge

import (
	"slices"
	"strings"
	"unicode"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// This file has the promise that a new cause takes over the card, and that a responder's restart is none.

var (
	// restartClasses are what a restart could be taken for.
	restartClasses = []class{"rolling-deploy", "process-replaced", "process-gone", "session-timeout", "rebalance-storm", "group-without-members", "unowned-partition", "crash-loop"}
	// faultsLikeRestarts end processes or sessions themselves, so those classes may be true of them.
	faultsLikeRestarts = []draw.Kind{draw.AllDead, draw.OneDead, draw.CrashLoop, draw.Freezes, draw.MissingSync, draw.BlockingHandler, draw.LateRejoin, draw.SlowAssignor}
)

// checkNewCauses looks at each fault that follows another before the group has recovered.
func (p promises) checkNewCauses(e *episode) {
	for i, fault := range e.faults[1:] {
		if e.faults[i].End() > fault.At { // either is right while both last
			continue
		}
		earlier := &episode{Span: truth.Span{From: e.From, To: fault.At - hindsight}, group: e.group, faults: e.faults[:i+1]}
		later := &episode{Span: truth.Span{From: fault.At, To: e.To}, group: e.group, faults: []draw.Event{fault}}
		isAlone := func(c card) bool { return c.colour >= orange && slices.Equal(c.groups, []string{e.group.Name}) }
		isOld := func(c card) bool { return isAlone(c) && earlier.gradeClass(c) == right && later.gradeClass(c) == wrong }
		isNew := func(c card) bool { return isAlone(c) && earlier.gradeClass(c) != right && later.gradeClass(c) == right }

		due := later.findFirstEffect() + inTime
		if stale := p.listCards(truth.Span{From: due, To: due}, isOld); len(stale) > 0 && due < fault.End() && !p.isDelayed(truth.Span{From: fault.At, To: due}) {
			p.fail(causeTakesOver, stale[0].groups, due, "%s; the card still has the playbook %q", e, stale[0].class)
		}
		for _, c := range p.listCards(later.Span, isNew) {
			if was := p.findCardAt(c.Thread, c.At); c.At > fault.At && isAlone(was) && earlier.gradeClass(was) == right {
				p.checkOneReply(c)
			}
		}
	}
}

// checkOneReply takes a mention for the reply too, and allows for one beside it.
func (p promises) checkOneReply(c card) {
	replies := p.listReplies(c.Thread, truth.Span{From: c.At - editDelay, To: c.At + editDelay})
	if n := len(slices.DeleteFunc(slices.Clone(replies), func(m Message) bool { return m.Mentions || !strings.Contains(m.Lines[0], c.groups[0]) })); len(replies) == 0 || n > 1 {
		p.fail(causeTakesOver, c.groups, c.At, "the playbook %q takes over with %d replies", c.class, n)
	}
}

// checkRestartIsNoCause finds a card that takes up a cause which only a responder's restart can have given it.
func (p promises) checkRestartIsNoCause(a truth.Action) {
	after := truth.Span{From: a.At, To: a.At + hindsight}
	if a.Change != draw.Restart && a.Change != draw.Deploy || slices.ContainsFunc(p.groups[a.Group].Events, func(e draw.Event) bool {
		return slices.Contains(faultsLikeRestarts, e.Kind) && after.Overlaps(truth.Span{From: e.At, To: e.End() + hindsight})
	}) {
		return
	}
	blaming := p.listCards(after, func(c card) bool {
		isRedeployed := slices.ContainsFunc(p.groups[a.Group].Events, func(e draw.Event) bool {
			return e.Kind != draw.Hiccup && e.Kind != draw.Backlog && !e.Kind.IsFault() && findEffects(e).Has(c.At)
		})
		isNew := after.Has(c.At) && p.findCardAt(c.Thread, a.At).class != c.class
		return isNew && !isRedeployed && slices.Equal(c.groups, []string{a.Group}) && slices.Contains(restartClasses, c.class)
	})
	if len(blaming) > 0 {
		c := blaming[0]
		p.fail(causeTakesOver, c.groups, c.At, "the %s of %s has become the cause, playbook %q: %s", a.Change, formatClock(a.At), c.class, c.Lines[0])
	}
}

// checkPostmortemCauses wants the thread's first cause in its postmortem, and no cause there that the card never had.
func (p promises) checkPostmortemCauses(a truth.Action, postmortem Message) {
	cards := p.listCards(truth.Span{To: a.At}, func(c card) bool { return c.Thread == a.Thread && c.class != "" })
	if len(cards) == 0 {
		return
	}
	text := dropFigures(strings.Join(postmortem.Lines, "\n"))
	isTold := func(c card) bool {
		return c.class == cards[0].class && (strings.Contains(text, dropFigures(c.readClaim())) || strings.Contains(text, dropFigures(string(c.class))))
	}
	// A shared card's headline is about all of its groups, and the postmortem tells each one's cause in other words.
	if len(cards[0].groups) <= 1 && !slices.ContainsFunc(cards, isTold) {
		p.fail(causeTakesOver, []string{a.Group}, a.At, "the postmortem lacks the first cause, playbook %q: %s", cards[0].class, cards[0].Lines[0])
	}
	for _, told := range postmortem.listPostmortemCauses() {
		if !slices.ContainsFunc(cards, func(c card) bool { return c.class == told || len(c.groups) > 1 }) {
			p.fail(messagesAgree, []string{a.Group}, a.At, "the postmortem blames %q, which the card never did", told)
		}
	}
}

// dropFigures keeps a text's letters, so that it matches itself at a later time.
func dropFigures(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsLetter(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, text)
}
