package judge

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// This file has the promises that an outage reaches somebody, and that the channel doesn't flood.

const (
	// mentionAgain is the default of call.again, and mostMentions how many an outage gets at least.
	mentionAgain, mostMentions = 15 * time.Minute, 3
	// repliesPerCause bounds the replies that one fault or one act may bring, mentions aside.
	repliesPerCause = 5
	// threadsPerFault allows for a group that first shares a card.
	threadsPerFault = 2
)

func (t *thread) hasMention(s truth.Span) bool {
	return slices.ContainsFunc(t.mentions, func(m Message) bool { return s.Has(m.At) })
}

// isMuted reports whether an answer to the thread's red card holds at some time in a span.
func (p promises) isMuted(t *thread, s truth.Span) bool {
	return slices.ContainsFunc(p.mutes, func(m mute) bool {
		return m.Thread == t.cards[0].Thread && m.Overlaps(s) && p.findCardAt(m.Thread, m.From).colour == red
	})
}

// checkRedIsMentioned wants a mention whenever a card turns red, but for an outage that on-call knows of already.
func (p promises) checkRedIsMentioned(t *thread) {
	var overAt time.Duration
	for i, c := range t.cards {
		if c.colour == green {
			overAt = c.until - editDelay
		}
		due := c.At + nextCheck
		staysRed := c.colour == red && p.findCardAt(c.Thread, due).colour == red && due < draw.End
		if !staysRed || i > 0 && t.cards[i-1].colour == red {
			continue
		}
		isPlanned := slices.ContainsFunc(c.groups, func(g string) bool { return p.isPlanned(g, truth.Span{From: c.At, To: due}) })
		if !t.hasMention(truth.Span{From: overAt, To: due}) && !isPlanned && !p.isMuted(t, truth.Span{From: c.At + editDelay, To: due}) {
			p.fail(outageIsMentioned, c.groups, c.At, "the card turns red without a mention: %s", c.Lines[0])
		}
	}
}

// checkMentionIsRepeated finds an outage that stands under a red card which nobody has answered, and is no longer mentioned.
func (p promises) checkMentionIsRepeated(e *episode) {
	for _, t := range p.threads {
		for i, last := range t.mentions {
			due := last.At + mentionAgain + nextCheck
			for _, m := range p.mutes {
				if (m.Thread == last.Thread || m.Kind.IsPlan() && m.Group == e.group.Name) && m.Overlaps(truth.Span{From: last.At, To: due}) {
					due = max(due, m.To+nextCheck)
				}
			}
			isOwed := i+1 < mostMentions && e.Has(last.At) && p.isStalled(e.group.Name, due-nextCheck) && p.isStalled(e.group.Name, due)
			if c := p.findCardAt(last.Thread, due); isOwed && c.colour == red && e.isOn(c) &&
				!t.hasMention(truth.Span{From: last.At + time.Second, To: due}) && !p.isDelayed(truth.Span{From: due - nextCheck, To: due}) {
				p.fail(outageIsMentioned, []string{e.group.Name}, due, "nobody is on it, and the mention of %s isn't repeated", formatClock(last.At))
			}
		}
	}
}

// checkFullStopIsMentioned wants a mention when a group stops altogether, after an answer to a partial outage.
func (p promises) checkFullStopIsMentioned(m mute) {
	e, found := p.findEpisode(m.Group, m.From)
	if !found || m.Kind == draw.Ignore || m.Kind.IsPlan() {
		return
	}
	// To Kafka, a group that works and commits nothing has stopped as a whole already.
	beforeAnswer := truth.Span{From: m.From - noticing, To: m.From}
	if !slices.ContainsFunc(e.group.Partitions, func(p truth.Partition) bool { return p.Committed.Count(beforeAnswer) > 0 }) {
		return
	}
	for at := e.From; at <= min(e.To, m.To); at += 5 * time.Second {
		// A full stop is new only once, and an answer covers one that is under way.
		if at <= m.From+noticing && hasStopped(e.group, at, time.Minute) {
			return
		}
		if !isWhollyStopped(e.group, at, inTime) {
			continue
		}
		since := truth.Span{From: m.From, To: at}
		isMentioned := slices.ContainsFunc(p.threads, func(t *thread) bool { return t.hasMention(since) && slices.ContainsFunc(t.cards, e.isOn) })
		if !isMentioned && !p.isDelayed(since) && !p.isIgnored(m.Group, since) && !p.isPlanned(m.Group, since) && !slices.ContainsFunc(p.mutes, func(later mute) bool {
			return later.Thread == m.Thread && later.From > m.From && later.From < at
		}) {
			p.fail(outageIsMentioned, []string{m.Group}, at, "the answer of %s was to a partial outage, and mutes a full stop of %s", formatClock(m.From), inTime)
		}
		return
	}
}

// isWhollyStopped is hasStopped for a group in which records wait on every partition, so that no consumer is merely idle.
func isWhollyStopped(g *truth.Group, at, lately time.Duration) bool {
	return hasStopped(g, at, lately) && !slices.ContainsFunc(g.Partitions, func(p truth.Partition) bool {
		return p.MeasureAge(p.Processed.At(at), at) < lately-time.Minute
	})
}

// checkMuteEnds wants a reply when a silence runs out in an outage, and a red card again after a closed one.
func (p promises) checkMuteEnds(m mute) {
	after := truth.Span{From: m.To, To: m.To + nextCheck}
	if m.Kind == draw.Ignore {
		after.To = m.To + hindsight // the group has to be found anew
	}
	isRed := func(c card) bool { return c.colour == red && slices.Contains(c.groups, m.Group) }
	isMutedAgain := slices.ContainsFunc(p.mutes, func(later mute) bool {
		return later.From > m.From && later.Overlaps(after) && later.Kind != draw.Acknowledge && (later.Thread == m.Thread || later.Group == m.Group)
	})
	if !p.isStalled(m.Group, after.From) || !p.isStalled(m.Group, after.To) || !isRed(p.findCardAt(m.Thread, m.From)) || isMutedAgain || p.isDelayed(after) {
		return
	}
	switch {
	case m.Kind == draw.Silence && p.wasOutgrown(m, m.To): // it has ended earlier, with a mention
	case m.Kind == draw.Silence && isRed(p.findCardAt(m.Thread, m.To)) && len(p.listReplies(m.Thread, after)) == 0:
		p.fail(outageIsMentioned, []string{m.Group}, m.To, "a silence ends during the outage, and no reply says so")
	case (m.Kind == draw.Resolve || m.Kind == draw.Ignore) && len(p.listCards(after, isRed)) == 0:
		p.fail(outageStaysRed, []string{m.Group}, m.To, "the order of %s has ended during the outage, and no card is red", formatClock(m.From))
	}
}

// countFaults counts the faults that a thread may be about, and at least one.
func (p promises) countFaults(t *thread) (n int) {
	open := truth.Span{From: t.cards[0].At, To: t.cards[len(t.cards)-1].At}
	for _, g := range p.Groups {
		for _, e := range p.episodes[g.Name] {
			if e.withHindsight().Overlaps(open) && slices.ContainsFunc(t.cards, e.isOn) {
				n += len(e.faults)
			}
		}
	}
	return max(1, n)
}

// checkMentionsAreBounded counts the mentions that come too soon or despite an answer, while the card was red throughout
// and about the same groups. Each fault may bring one, as it stops the rest of its group.
func (p promises) checkMentionsAreBounded(t *thread) {
	allowed := p.countFaults(t)
	for i, m := range t.mentions[min(1, len(t.mentions)):] {
		last, c := t.mentions[i], t.findCardOf(m)
		hasNews := slices.ContainsFunc(t.cards, func(since card) bool {
			return since.At > last.At+editDelay && since.At <= m.At && since.colour != red
		}) || !slices.Equal(t.findCardOf(last).groups, c.groups)
		isRepeat := m.At-last.At >= mentionAgain-editDelay && !p.isMuted(t, truth.Span{From: m.At - editDelay, To: m.At - editDelay})
		endsPlan := slices.ContainsFunc(c.groups, func(g string) bool { return p.isPlanned(g, truth.Span{From: last.At, To: m.At}) })
		if hasNews || isRepeat || endsPlan {
			continue
		}
		if allowed--; allowed < 0 {
			p.fail(channelIsBounded, c.groups, m.At, "a mention without news, %s after the last", (m.At - last.At).Round(time.Second))
			return
		}
	}
}

func (p promises) checkRepliesAreBounded(t *thread) {
	causes, id := p.countFaults(t), t.cards[0].Thread
	for _, a := range p.Actions {
		if a.Thread == id && a.Answer == "" || a.Kind == draw.Announce && slices.Contains(t.cards[len(t.cards)-1].groups, a.Group) {
			causes++
		}
	}
	replies := slices.DeleteFunc(p.listReplies(id, truth.Span{To: draw.End}), func(m Message) bool { return m.Mentions })
	if most := repliesPerCause * causes; len(replies) > most {
		p.fail(channelIsBounded, t.findCardOf(replies[most]).groups, replies[most].At, "%d replies to %d faults and acts", len(replies), causes)
	}
}

func (p promises) checkThreadsAreBounded(e *episode) {
	allowed := threadsPerFault * len(e.faults)
	for _, t := range p.threads {
		if !e.Has(t.cards[0].At) || !slices.ContainsFunc(t.cards, func(c card) bool { return slices.Contains(c.groups, e.group.Name) }) {
			continue
		}
		if allowed--; allowed < 0 {
			p.fail(channelIsBounded, []string{e.group.Name}, t.cards[0].At, "over %d threads for %s", threadsPerFault*len(e.faults), e)
			return
		}
	}
}
