package judge

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// This file has the promises about what responders tell the bot: plans, logs, notes and skipped steps.

// HandoverNote is what a responder who hands over says in the thread.
const HandoverNote = "going home now, the database team knows about it"

// logTakes is how long a pasted log may take to show on the card.
const logTakes = 30 * time.Second

// checkPlanIsQuiet finds a mention for planned work. One for the brokers, or for further groups, is for something else.
func (p promises) checkPlanIsQuiet(m mute) {
	for _, t := range p.threads {
		for _, mention := range t.mentions {
			c := t.findCardOf(mention)
			if m.From+planStarts < mention.At && mention.At < m.To && slices.Equal(c.groups, []string{m.Group}) && !c.isAboutBrokers() {
				p.fail(channelIsBounded, c.groups, mention.At, "a mention for work that is planned until %s: %s", formatClock(m.To), c.Lines[0])
			}
		}
	}
}

// checkPlannedIsPlanned finds a card that looks planned without a plan. After a plan's end it may wait for the checks
// that confirm a recovery.
func (p promises) checkPlannedIsPlanned(t *thread) {
	for _, c := range t.cards {
		lately := truth.Span{From: c.until - hindsight, To: c.until}
		isCovered := slices.ContainsFunc(c.groups, func(group string) bool { return p.isPlanned(group, lately) })

		if c.isPlanned && !isCovered && !p.isDelayed(lately) {
			p.fail(outageStaysRed, c.groups, c.until, "no plan covers it: %s", c.Lines[0])
			return
		}
	}
}

// checkOverrunIsMentioned wants a mention when a plan ends in an outage. One that pages by alerts has to wait for those.
func (p promises) checkOverrunIsMentioned(m mute) {
	after := truth.Span{From: m.To, To: m.To + hindsight}
	if !p.isStalled(m.Group, after.From) || !p.isStalled(m.Group, after.To) || p.isDelayed(after) {
		return
	}
	e, _ := p.findEpisode(m.Group, m.To)
	isMutedAgain := slices.ContainsFunc(p.mutes, func(later mute) bool {
		return later.Action != m.Action && later.Group == m.Group && later.Overlaps(after)
	})
	if !isMutedAgain && !slices.ContainsFunc(p.threads, func(t *thread) bool { return t.hasMention(after) && slices.ContainsFunc(t.cards, e.isOn) }) {
		p.fail(outageIsMentioned, []string{m.Group}, m.To, "the plan of %s has ended during the outage, and nobody is mentioned", formatClock(m.From))
	}
}

// checkLogDecides wants the logged trigger on a card that had blamed another for a lost consumer.
func (p promises) checkLogDecides(a truth.Action) {
	logged := pollClasses
	if a.Loss.Reason == truth.SessionTimeout {
		logged = []class{"session-timeout", "client-unreachable"}
	}
	due := a.At + logTakes
	was, c := p.findCardAt(a.Thread, a.At), p.findCardAt(a.Thread, due)
	isLostSince := slices.ContainsFunc(p.groups[a.Group].Losses, func(l truth.Loss) bool { return a.Loss.At < l.At && l.At <= due })
	if due > draw.End || len(c.groups) != 1 || c.colour == green || isLostSince || p.isDelayed(truth.Span{From: a.At, To: due}) {
		return
	}
	if slices.Contains(triggerClasses, was.class) && slices.Contains(triggerClasses, c.class) && !slices.Contains(logged, c.class) {
		p.fail(toldIsKept, c.groups, due, "the log says that %s, and the card has the playbook %q", a.Loss.Reason, c.class)
	}
}

// triggerClasses each say why a consumer was lost.
var triggerClasses = slices.Concat(pollClasses, []class{"session-timeout", "client-unreachable", "process-gone", "process-replaced", "join-sync-race", "rebalance-timeout"})

// checkLogChangesNothing wants an answer to a log that isn't about the trouble, and no cause taken from it.
func (p promises) checkLogChangesNothing(a truth.Action) {
	answer, found := p.findAnswer(a)
	// Another group's lines get a diagnosis of their own.
	if found && a.Kind == draw.PasteStaleLog && !saysCardStays.MatchString(strings.Join(answer.Lines, " ")) {
		p.fail(toldIsKept, []string{a.Group}, a.At, "somebody %s, and is told %q", a.Kind, answer.Lines[0])
	}
	around := truth.Span{From: a.At, To: a.At + logTakes}
	hasTrueLog := slices.ContainsFunc(p.Actions, func(other truth.Action) bool {
		return other.Kind == draw.PasteLog && other.Thread == a.Thread && other.At <= around.To
	})
	if c := p.findCardAt(a.Thread, around.To); !hasTrueLog && slices.ContainsFunc(c.Lines, restsOnLog.MatchString) {
		p.fail(toldIsKept, []string{a.Group}, a.At, "somebody %s, and the card rests on it: %s", a.Kind, c.Lines[0])
	}
}

func (p promises) checkSkipIsNoDeed(a truth.Action) {
	hasDone := slices.ContainsFunc(p.Actions, func(other truth.Action) bool { return other.Kind == draw.PressDone && other.By == a.By })
	callsItDone := slices.ContainsFunc(p.transcript, func(m Message) bool {
		text := strings.Join(m.Lines, "\n")
		return strings.Contains(text, a.By+" did") || m.IsPostmortem && strings.Contains(text, a.By+" | Did")
	})

	if callsItDone && !hasDone {
		p.fail(toldIsKept, []string{a.Group}, a.At, "%s has skipped a step, and a message says that it was done", a.By)
	}
}

func (p promises) checkNoteIsListed(a truth.Action, list Message) {
	text := strings.Join(list.Lines, "\n")
	if c := p.findCardAt(a.Thread, list.At+editDelay); c.colour > yellow && !hasPages.MatchString(text) && !strings.Contains(text, HandoverNote) {
		p.fail(toldIsKept, []string{a.Group}, a.At, "the list lacks the note of %s", a.By)
	}
}

func (p promises) checkPostmortemHasNote(a truth.Action, postmortem Message) {
	isNoted := slices.ContainsFunc(p.Actions, func(note truth.Action) bool {
		return note.Kind == draw.HandOver && note.Thread == a.Thread && note.At < a.At && note.Answer != ""
	})
	if isNoted && !strings.Contains(strings.Join(postmortem.Lines, "\n"), HandoverNote) {
		p.fail(toldIsKept, []string{a.Group}, a.At, "the postmortem lacks the note of the handover")
	}
}

// answersForeignLog tells the answer to a log that isn't about the trouble. That says what the lines say, not what Kafka shows.
func (h *hearing) answersForeignLog(m Message) bool {
	return slices.ContainsFunc(h.Actions, func(a truth.Action) bool {
		return (a.Kind == draw.PasteStaleLog || a.Kind == draw.PasteOthersLog) && a.Answer != "" && a.Answer == m.ID
	})
}
