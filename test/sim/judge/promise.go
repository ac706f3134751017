package judge

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// promise is the number of one in docs/slack.md.
type promise int

// An outage's first mention and a card that calms down too soon have bars of their own, and don't count here again.
const (
	outageIsMentioned promise = iota + 1
	betterIsMeasured
	outageStaysRed
	causeTakesOver
	messagesAgree
	mutesAreListed
	headlineIsWhole
	channelIsBounded
	toldIsKept
)

const (
	// nextCheck is how long an open card may take to show a change.
	nextCheck = 90 * time.Second
	// crashesOfLoop is how many crashes can no longer be taken for restarts.
	crashesOfLoop = 3
	// longestHeadline is Slack's limit for a header.
	longestHeadline = 150
)

// IsPromise tells the bars that are promises of docs/slack.md and docs/paging.md, and so hold whatever goes wrong for the bot.
func (b Bar) IsPromise() bool {
	return slices.Contains([]Bar{Outages, CalmInOutage, BrokenPromises, PagedOutages, EndedPages}, b) || slices.Contains(FoundBars, b)
}

// promises holds one run to the promises of docs/slack.md.
type promises struct {
	*hearing
	transcript []Message
}

func (h *hearing) checkPromises(transcript []Message) {
	p := promises{h, transcript}
	for _, t := range h.threads {
		p.checkRedIsMentioned(t)
		p.checkProgressIsMeasured(t)
		p.checkRedEnds(t)
		p.checkPlannedIsPlanned(t)
		p.checkHeadlines(t)
		p.checkMentionsAreBounded(t)
		p.checkRepliesAreBounded(t)
	}
	for _, g := range h.Groups {
		for _, e := range h.episodes[g.Name] {
			p.checkMentionIsRepeated(e)
			p.checkCrashLoopIsNotGreen(e)
			p.checkNewCauses(e)
			p.checkThreadsAreBounded(e)
		}
	}
	for _, m := range h.mutes {
		p.checkMuteEnds(m)
		p.checkFullStopIsMentioned(m)
		if m.Kind.IsPlan() {
			p.checkPlanIsQuiet(m)
			p.checkOverrunIsMentioned(m)
		}
	}
	for _, a := range h.Actions {
		p.checkAction(a)
	}
}

func (p promises) checkAction(a truth.Action) {
	switch a.Kind {
	case draw.MakeChange:
		p.checkRestartIsNoCause(a)
	case draw.AskByCommand, draw.AskInThread, draw.PressMore:
		if answer, found := p.findAnswer(a); found {
			p.checkAnswerAgrees(a, answer)
		}
	case draw.AskForList:
		if list, found := p.findAnswer(a); found {
			p.checkMuteIsListed(a, list)
		}
	case draw.AskForPostmortem:
		if postmortem, found := p.findAnswer(a); found {
			p.checkPostmortemCauses(a, postmortem)
			p.checkPostmortemHasNote(a, postmortem)
		}
	case draw.PasteLog:
		p.checkLogDecides(a)
	case draw.PasteStaleLog, draw.PasteOthersLog:
		p.checkLogChangesNothing(a)
	case draw.PressSkip:
		p.checkSkipIsNoDeed(a)
	case draw.HandOver:
		if list, found := p.findAnswer(a); found {
			p.checkNoteIsListed(a, list)
		}
	default:
	}
}

func (p promises) fail(broken promise, groups []string, at time.Duration, format string, args ...any) {
	p.add(Check{Bar: BrokenPromises, Failed: true, Groups: groups, At: at, Detail: fmt.Sprintf("promise %d: ", broken) + fmt.Sprintf(format, args...)})
}

// listReplies returns what the bot has posted in a thread of its own accord.
func (p promises) listReplies(thread string, s truth.Span) (replies []Message) {
	for _, m := range p.transcript {
		if m.Thread == thread && !m.IsCard && !m.IsEdit && !m.IsAnswer && s.Has(m.At) {
			replies = append(replies, m)
		}
	}
	return replies
}

// listCards returns the versions that stood at some time in a span, of those that fit.
func (h *hearing) listCards(s truth.Span, fits func(card) bool) (cards []card) {
	for _, t := range h.threads {
		for _, c := range t.cards {
			if s.Overlaps(c.span()) && fits(c) {
				cards = append(cards, c)
			}
		}
	}
	return cards
}

func (h *hearing) findEpisode(group string, at time.Duration) (*episode, bool) {
	for _, e := range h.episodes[group] {
		if e.Has(at) {
			return e, true
		}
	}
	return nil, false
}

func (h *hearing) isStalled(group string, at time.Duration) bool {
	e, found := h.findEpisode(group, at)
	return found && slices.ContainsFunc(e.outages, func(o *outage) bool { return slices.Contains(o.stalled, at.Truncate(time.Second)) })
}

// hasStopped reports whether a group has read nothing for a while, although a record has waited for that long.
func hasStopped(g *truth.Group, at, lately time.Duration) bool {
	return g.MeasureWait(at) >= lately && countRead(g.Partitions, truth.Span{From: at - lately, To: at}) == 0
}

// checkProgressIsMeasured finds each turn for the better, on the card or in a reply, while its groups read nothing
// or the bot can't measure them.
func (p promises) checkProgressIsMeasured(t *thread) {
	claims := slices.DeleteFunc(p.listReplies(t.cards[0].Thread, truth.Span{To: draw.End}), func(m Message) bool { return !m.claimsProgress() })
	for i, c := range t.cards[1:] {
		if c.claimsProgress() && !t.cards[i].claimsProgress() {
			claims = append(claims, c.Message)
		}
	}
	for _, m := range claims {
		c := t.findCardOf(m)
		if p.isCutOff(m.At) {
			p.fail(betterIsMeasured, c.groups, m.At, "the bot reaches no broker: %s", m.Lines[0])
			return
		}
		mayRead := func(group string) bool {
			_, hasFault := p.findEpisode(group, m.At)
			return !hasFault || !hasStopped(p.groups[group], m.At, noticing)
		}
		if !c.isAboutBrokers() && !slices.ContainsFunc(c.groups, mayRead) {
			p.fail(betterIsMeasured, c.groups, m.At, "nothing has been read for %s: %s", noticing, m.Lines[0])
			return
		}
	}
}

// checkCrashLoopIsNotGreen finds crashes that go on, and pass for the restart that has fixed a group.
func (p promises) checkCrashLoopIsNotGreen(e *episode) {
	for _, f := range e.faults {
		var crashes []time.Duration
		for _, l := range e.group.Losses {
			if f.Kind == draw.CrashLoop && f.At <= l.At && l.At < f.End() {
				crashes = append(crashes, l.At)
			}
		}
		if len(crashes) <= crashesOfLoop {
			continue
		}
		looping := truth.Span{From: crashes[crashesOfLoop-1] + nextCheck, To: crashes[len(crashes)-1]}
		for _, c := range p.listCards(looping, func(c card) bool { return c.colour == green && !c.isClosed && slices.Contains(c.groups, e.group.Name) }) {
			at := min(c.until, looping.To)
			now := truth.Span{From: at - editDelay, To: at}
			hasOpenCard := len(p.listCards(now, func(c card) bool { return (c.colour > green || c.isClosed) && e.isOn(c) })) > 0
			if looping.From < now.From && !hasOpenCard && !p.isDelayed(truth.Span{From: f.At, To: at}) && !p.isIgnored(e.group.Name, looping) {
				p.fail(betterIsMeasured, c.groups, max(c.At, looping.From), "its consumers keep crashing: %s", c.Lines[0])
				return
			}
		}
	}
}

// checkRedEnds finds a card that is still red when its groups have been well for the time of a recovery's checks.
func (p promises) checkRedEnds(t *thread) {
	for _, c := range t.cards {
		lately := truth.Span{From: c.until - noticing - nextCheck, To: c.until}
		mayBeUnhealthy := func(group string) bool {
			return slices.ContainsFunc(p.episodes[group], func(e *episode) bool { return e.Overlaps(lately) }) || hasWaited(p.groups[group], lately)
		}
		if c.colour == red && !c.isAboutBrokers() && !slices.ContainsFunc(c.groups, mayBeUnhealthy) && !p.isDelayed(lately) {
			p.fail(channelIsBounded, c.groups, c.until, "the card is still red, %s after the recovery: %s", noticing+nextCheck, c.Lines[0])
			return
		}
	}
}

// hasWaited reports whether a group was behind at some time in a span.
func hasWaited(g *truth.Group, s truth.Span) bool {
	for at := s.From; at <= s.To; at += time.Second {
		if g.MeasureWait(at) > inFlight {
			return true
		}
	}
	return false
}

// checkHeadlines wants each card's headline whole.
func (p promises) checkHeadlines(t *thread) {
	for _, c := range t.cards {
		headline := c.Lines[0]
		lacksName := len(c.groups) > 0 && countsGroups.MatchString(headline) && !strings.Contains(headline, c.groups[0]) && !namesBroker.MatchString(headline)
		if len([]rune(headline)) > longestHeadline || strings.HasSuffix(headline, "…") || lacksName {
			p.fail(headlineIsWhole, c.groups, c.At, "%s", headline)
			return
		}
	}
}
