package judge

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// This file has the promises about what the bot answers.

// findAnswer returns the last version of the answer to an action. The lack of one breaks a promise.
func (p promises) findAnswer(a truth.Action) (_ Message, found bool) {
	for _, m := range slices.Backward(p.transcript) {
		if a.Answer != "" && m.ID == a.Answer {
			return m, true
		}
	}
	if waited := (truth.Span{From: a.At, To: a.At + nextCheck}); waited.To < draw.End && !p.isDelayed(waited) {
		p.fail(messagesAgree, []string{a.Group}, a.At, "somebody %s, and gets no answer", a.Kind)
	}
	return Message{}, false
}

// checkAnswerAgrees wants an answer red if and only if a card of its group is, then or by its next check.
func (p promises) checkAnswerAgrees(a truth.Action, answer Message) {
	shown := readCard(answer, nil)
	isRed := shown.colour == red

	// An outage of brokers has a card and a wait of its own, so its answer may be redder than the group's card.
	if isRed && a.Kind == draw.AskByCommand && len(shown.listBrokerTroubles()) > 0 {
		return
	}

	around := truth.Span{From: a.At - editDelay, To: answer.At + nextCheck}
	agreeing := p.listCards(around, func(c card) bool {
		return c.Thread == a.Thread && (c.colour == red) == isRed || isRed && c.colour == red && slices.Contains(c.groups, a.Group)
	})
	c := p.findCardAt(a.Thread, a.At)
	// One group of a shared card may be better off than the card.
	if len(agreeing) == 0 && !c.isList() && (isRed || len(c.groups) == 1) && !p.isDelayed(around) {
		p.fail(messagesAgree, []string{a.Group}, a.At, "somebody %s; the card says %q, and the answer %q", a.Kind, c.Lines[0], answer.Lines[0])
	}
}

// checkMuteIsListed wants the asker's own silence or command in the list, with who gave it and until when.
func (p promises) checkMuteIsListed(a truth.Action, list Message) {
	for _, m := range p.mutes {
		if m.By != a.By || m.Kind == draw.Acknowledge || !m.Has(a.At) || !m.Has(list.At) {
			continue
		}
		// A card that has ended or opened again is no longer muted.
		if m.Kind == draw.Resolve && (!p.findCardAt(m.Thread, list.At+editDelay).isClosed || !p.isStalled(m.Group, list.At)) {
			continue
		}
		if m.Kind == draw.Silence && p.wasOutgrown(m, list.At) {
			continue
		}
		isReplaced := slices.ContainsFunc(p.mutes, func(later mute) bool {
			return later.From > m.From && later.From < list.At && later.Thread == m.Thread && later.Kind == m.Kind
		})
		isListed := slices.ContainsFunc(list.Lines, func(line string) bool {
			return isListedMute.MatchString(line) && (strings.Contains(line, m.By) || strings.Contains(line, list.OnlyFor))
		})
		if !isListed && !isReplaced && !slices.ContainsFunc(list.Lines, hasPages.MatchString) {
			p.fail(mutesAreListed, []string{a.Group}, a.At, "%s %s at %s, and the list doesn't say so", m.By, m.Kind, formatClock(m.From))
		}
	}
}

// wasOutgrown reports whether a mention has broken a silence by a moment. The bot then ends that silence.
func (p promises) wasOutgrown(silence mute, at time.Duration) bool {
	isInSilence := func(m Message) bool { return m.Thread == silence.Thread && silence.From < m.At && m.At <= at }
	return slices.ContainsFunc(p.threads, func(t *thread) bool { return slices.ContainsFunc(t.mentions, isInSilence) })
}
