//go:build long

package judge

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// promiseStory is a run of one group.
type promiseStory struct {
	group       truth.Group
	actions     []truth.Action
	transcript  []Message
	botFailures []draw.BotFailure
	staysRed    bool
}

// with returns the story with more messages.
func (s promiseStory) with(more ...Message) promiseStory {
	s.transcript = slices.Concat(s.transcript, more)
	return s
}

func (s promiseStory) withActions(more ...truth.Action) promiseStory {
	s.actions = slices.Concat(s.actions, more)
	return s
}

// listBroken ends the story's card after the recovery, unless that is left red.
func (s promiseStory) listBroken() (details []string) {
	if !s.staysRed {
		s = s.with(edit(24*minute, "🟢 Group orders01", ""))
	}
	slices.SortStableFunc(s.transcript, func(a, b Message) int { return int(a.At - b.At) })
	for _, c := range Judge(truth.Run{Groups: []truth.Group{s.group}, Actions: s.actions, BotFailures: s.botFailures}, s.transcript).Checks {
		if c.Bar == BrokenPromises {
			details = append(details, c.Detail)
		}
	}
	return details
}

func replyOf(after time.Duration, text string) Message {
	return Message{At: faultAt + after, Thread: "1", Lines: []string{text}}
}

// withAnswer adds a question in the 6th minute, and its answer.
func (s promiseStory) withAnswer(kind draw.ActKind, lines ...string) promiseStory {
	question := act(6*minute, kind, 0)
	question.Answer = "a"
	return s.withActions(question).with(Message{At: question.At, ID: "a", IsAnswer: true, OnlyFor: "U2", Lines: lines})
}

// stopAllAfter returns the group with nothing read from a time after the fault until it is mended.
func stopAllAfter(g truth.Group, after time.Duration) truth.Group {
	for _, p := range g.Partitions {
		for s := (faultAt + after) / time.Second; s <= (faultAt+faultLasts)/time.Second; s++ {
			p.Processed[s] = p.Processed[s-1]
		}
	}
	return g
}

// Each case is a story that breaks one promise, and the nearest one that keeps all.
func TestPromises(t *testing.T) {
	const red, hang = "🔴 Group orders01 hangs — Act now", "slow batch"
	hung := newGroup("orders01", draw.OneHung, stopped)
	alarmed := promiseStory{group: hung, transcript: []Message{post(2*minute, red, hang), mention(2 * minute)}}
	unanswered, acked := alarmed.with(mention(17*minute)), alarmed.withActions(act(3*minute, draw.Acknowledge, 0))
	silenced := unanswered.withActions(act(3*minute, draw.Silence, 5*minute))
	silenceTold := silenced.with(replyOf(8*minute, "The silence is over."))
	worse := promiseStory{group: hung, actions: acked.actions, transcript: []Message{post(2*minute, "🟠 Group orders01", hang), edit(5*minute, red, hang)}}
	spreading := acked
	spreading.group = stopAllAfter(newGroup("orders01", draw.OneHung, stopped, healthy), 8*minute)
	undone := acked.withActions(act(4*minute, draw.Resolve, 0), act(8*minute, draw.Undo, 0)).with(edit(4*minute, "⚫ Group orders01", hang))
	twoFaults := acked
	twoFaults.group.Events = []draw.Event{{Kind: draw.CrashLoop, At: faultAt, Lasts: 5 * minute}, {Kind: draw.PartitionBlocked, At: faultAt + 6*minute, Lasts: 14 * minute}}
	twoFaults.transcript = []Message{post(2*minute, red, "crash loop"), mention(2 * minute)}
	takenOver := twoFaults.with(edit(9*minute, "🔴 Group orders01 is stuck", "stuck partition"))
	update := replyOf(9*minute, "Update: Group orders01 is stuck")
	restart := act(5*minute, draw.MakeChange, 0)
	restart.Change = draw.Restart
	blamed := acked.with(edit(6*minute, red, "process replaced"))
	crashing := promiseStory{group: newGroup("orders01", draw.CrashLoop, healthy), transcript: []Message{post(2*minute, "🟠 Group orders01", "crash loop")}}
	for after := minute; after < faultLasts; after += minute {
		crashing.group.Losses = append(crashing.group.Losses, truth.Loss{At: faultAt + after, Reason: truth.Died})
	}
	cutOff := acked
	cutOff.botFailures = []draw.BotFailure{{Kind: draw.EvidenceGap, At: faultAt + faultLasts, Lasts: 5 * minute}}
	leftRed := acked
	leftRed.staysRed = true
	moreThreads := func(n int) (cards []Message) {
		for i := range n {
			cards = append(cards, Message{At: faultAt + 9*minute, Thread: fmt.Sprint(2 + i), IsCard: true, Lines: []string{"🟠 Group orders01"}})
		}
		return cards
	}
	shared := func(headline string) Message {
		m := edit(9*minute, headline, hang)
		m.Lines = append(m.Lines, "Groups: orders01")
		return m
	}
	planned := promiseStory{group: hung, actions: []truth.Action{act(-minute, draw.Announce, 8*minute)}, transcript: []Message{post(2*minute, red, hang)}}
	overrun := planned.with(mention(8 * minute))
	paste := act(6*minute, draw.PasteLog, 0)
	paste.Loss.Reason = truth.PollTimeout
	pasted := acked.withActions(paste).with(edit(5*minute, red, "session timeout"))
	skipped := acked.withActions(act(6*minute, draw.PressSkip, 0))
	withSmallPrint := func(line string) Message {
		m := edit(6*minute+time.Second, red, hang)
		m.Lines = append(m.Lines, line)
		return m
	}
	staleLog := acked.withAnswer(draw.PasteStaleLog, "The card stays as it is.")
	chatter := func(n int) []Message { return slices.Repeat([]Message{replyOf(9*minute, "Still so.")}, n) }
	for name, c := range map[string]struct {
		promise      promise
		broken, kept promiseStory
	}{
		"a mention is repeated":            {outageIsMentioned, alarmed, unanswered},
		"an answer to orange isn't to red": {outageIsMentioned, worse, worse.with(mention(5 * minute))},
		"a partial outage becomes total":   {outageIsMentioned, spreading, spreading.with(mention(11 * minute))},
		"a silence ends":                   {outageIsMentioned, silenced, silenceTold},
		"a step is said to have worked":    {betterIsMeasured, acked.with(replyOf(9*minute, "It is better now")), acked.with(replyOf(21*minute, "That worked"))},
		"a card looks better": {
			betterIsMeasured, acked.with(edit(9*minute, "🟡 Group orders01 — Looks better", hang)), acked.with(edit(21*minute, "🟡 Group orders01 — Looks better", hang)),
		},
		"green while cut off":          {betterIsMeasured, cutOff, acked},
		"a crash loop is green":        {betterIsMeasured, crashing.with(edit(9*minute, "🟢 Group orders01", "crash loop")), crashing},
		"red outlasts the outage":      {channelIsBounded, leftRed, acked},
		"a command is undone":          {outageStaysRed, undone, undone.with(edit(8*minute, red, hang))},
		"the old cause stays":          {causeTakesOver, twoFaults, takenOver.with(update)},
		"a new cause without a reply":  {causeTakesOver, takenOver, takenOver.with(update)},
		"a new cause with two replies": {causeTakesOver, takenOver.with(update, update), takenOver.with(update)},
		"a restart is blamed":          {causeTakesOver, blamed.withActions(restart), acked.withActions(restart)},
		"the first cause is forgotten": {
			causeTakesOver, acked.withAnswer(draw.AskForPostmortem, "# Over"), acked.withAnswer(draw.AskForPostmortem, "First diagnosis: Group orders01 hangs."),
		},
		"the postmortem has another cause": {
			messagesAgree, acked.withAnswer(draw.AskForPostmortem, red, "Cause: crash loop (likely)."), acked.withAnswer(draw.AskForPostmortem, red, "Cause: slow batch (likely)."),
		},
		"an answer is calmer": {messagesAgree, acked.withAnswer(draw.AskByCommand, "🟢 Group orders01"), acked.withAnswer(draw.AskByCommand, red)},
		"no answer comes":     {messagesAgree, acked.withActions(act(6*minute, draw.PressMore, 0)), acked.withAnswer(draw.PressMore, red)},
		"an answer that leads with a broker is calmer": {
			messagesAgree, acked.withAnswer(draw.AskByCommand, "🟠 Broker 2 is offline", "· playbook: broker down"),
			acked.withAnswer(draw.AskByCommand, "🔴 Broker 2 is offline", "· playbook: broker down"),
		},
		"a silence is listed": {
			mutesAreListed, silenceTold.withAnswer(draw.AskForList, "• 1. Group orders01: Silenced until 01:08."),
			silenceTold.withAnswer(draw.AskForList, "• 1. Group orders01: Silenced by ben until 01:08."),
		},
		"a headline has no subject": {
			headlineIsWhole, acked.with(shared("🔴 2 groups stopped")), acked.with(shared("🔴 Broker 1 evicted consumers of 2 groups")),
		},
		"a plan is mentioned":        {channelIsBounded, overrun.with(mention(3 * minute)), overrun},
		"a plan ends in an outage":   {outageIsMentioned, planned, overrun},
		"a log is ignored":           {toldIsKept, pasted, pasted.with(edit(6*minute+time.Second, red, "poll interval"))},
		"an old log is believed":     {toldIsKept, staleLog.with(withSmallPrint("· the cause rests on the log that ben gave")), staleLog},
		"a skipped step is done":     {toldIsKept, skipped.with(withSmallPrint("· ben did: restart")), skipped.with(withSmallPrint("· ben skipped: restart"))},
		"a note is lost":             {toldIsKept, acked.withAnswer(draw.HandOver, "1 open"), acked.withAnswer(draw.HandOver, "1 open", HandoverNote)},
		"a headline is cut":          {headlineIsWhole, acked.with(edit(9*minute, "🔴 Group orders01 ha…", hang)), acked},
		"mentions despite an answer": {channelIsBounded, acked.with(mention(5*minute), mention(21*minute)), acked.with(mention(5 * minute))},
		"too many replies":           {channelIsBounded, acked.with(chatter(11)...), acked.with(chatter(10)...)},
		"too many threads":           {channelIsBounded, acked.with(moreThreads(2)...), acked.with(moreThreads(1)...)},
	} {
		if got := c.broken.listBroken(); len(got) != 1 || !strings.HasPrefix(got[0], fmt.Sprintf("promise %d: ", c.promise)) {
			t.Errorf("%s: want promise %d broken once, got %q", name, c.promise, got)
		}
		if got := c.kept.listBroken(); len(got) > 0 {
			t.Errorf("%s: the story that keeps the promise has %q", name, got)
		}
	}
}

func TestWhatABotFailureExcuses(t *testing.T) {
	late := []Message{post(9*minute, "🔴 Group orders01", "slow batch"), mention(9 * minute)}
	blind := []Message{post(3*minute, "🔴 I can't reach Kafka", ""), mention(3 * minute)}
	hung, well := newGroup("orders01", draw.OneHung, stopped), newGroup("orders01", "", healthy)
	for name, c := range map[string]struct {
		kind       draw.BotFailureKind
		group      truth.Group
		transcript []Message
		bar        Bar
		fails      bool
	}{
		"a gap delays a mention":           {draw.EvidenceGap, hung, late, OutagesInTime, false},
		"repeated alerts don't":            {draw.RepeatedAlerts, hung, late, OutagesInTime, true},
		"an outage outlasts the gap":       {draw.EvidenceGap, hung, nil, Outages, true},
		"the bot says that it is cut off":  {draw.EvidenceGap, well, blind, FalseMentions, false},
		"a stray alert gets a card":        {draw.StrayAlerts, well, []Message{post(0, "🟢 Group orders01", "")}, FalseThreads, false},
		"but no alarming one":              {draw.StrayAlerts, well, []Message{post(0, "🟠 Group orders01", "")}, FalseThreads, true},
		"a restart is no reason to say so": {draw.BotRestart, well, blind, FalseMentions, true},
	} {
		run := truth.Run{Groups: []truth.Group{c.group}, BotFailures: []draw.BotFailure{{Kind: c.kind, At: faultAt, Lasts: 6 * minute}}}
		if failed := listFailedBars(Judge(run, c.transcript)); slices.Contains(failed, c.bar) != c.fails {
			t.Errorf("%s: it fails %v; want %t for %q", name, failed, c.fails, c.bar)
		}
	}
}
