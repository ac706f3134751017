//go:build long

package judge

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

func TestEachKindOfStatementCanBeFalse(t *testing.T) {
	hung, slow := newGroup("orders01", draw.OneHung, stopped), newGroup("orders01", draw.TooSlow, flow{10, 2})
	hung.MemberCounts = truth.Counts{2}
	hung.Losses = []truth.Loss{{At: faultAt + 5*minute, Reason: truth.PollTimeout}}
	hung.Events = append(hung.Events, draw.Event{Kind: draw.RollingDeploy, At: faultAt - 20*minute, Lasts: minute}, draw.Event{Kind: draw.RollingDeploy, At: faultAt - 2*minute, Lasts: minute})
	// Each is said 10 minutes into the fault.
	for _, c := range []struct {
		group        truth.Group
		right, wrong string
	}{
		{hung, "Lag is 6,000 (10 min behind).", "Lag is 3,000 (10 min behind)."},
		{hung, "Lag is 6,000 (10 min behind).", "Lag is 6,000 (4 min behind)."},
		{slow, "At about 01:00 UTC reads fell from 10 to 2 records/s; 10 are written.", "At about 01:00 UTC reads fell from 10 to 8 records/s; 10 are written."},
		{slow, "Committing.", "The group is stable, but no consumer commits."},
		{hung, "No commit since 01:00 UTC.", "No commit since 00:50 UTC."},
		{hung, "It has 2 consumers now.", "The group has no consumers."},
		{hung, "A consumer was evicted at 01:05 UTC.", "2 evictions since 01:01 UTC."},
		{hung, "I have seen no eviction since 01:05 UTC.", "I have seen no eviction since 01:01 UTC."},
		{hung, "· cluster prod · since 01:00 UTC", "· cluster prod · since 01:09 UTC"},
		{hung, "Just before: at about 00:58 UTC group orders01 was probably redeployed.", "Just before: at about 00:40 UTC group orders01 was probably redeployed."},
		{hung, "Just before: at about 00:58 UTC group orders01 had all its consumers restart or rejoin.", "Just before: at about 00:40 UTC group orders01 had all its consumers restart or rejoin."},
		{hung, "In the last hour: a change. At about 01:05 UTC group orders01 went from 2 to 1 member.", "In the last hour: a change. At about 00:20 UTC group orders01 went from 2 to 1 member."},
		{hung, "Also: a consumer left the group at 01:05 UTC.", "Also: a consumer left the group at 01:09 UTC."},
		{hung, "It has 2 consumers now, and had 2.", "It has 2 consumers now, and had 4."},
		{hung, "At 01:05 UTC it had 2 consumers, and lag was 3,000.", "At 01:05 UTC it had 2 consumers, and lag was 9,000."},
		{hung, "1 of them came after the restart at 01:02 UTC.", "1 of them came after the restart at 01:08 UTC."},
		{hung, "No eviction since the restart at 01:08 UTC.", "No eviction since your restart at 01:01 UTC."},
		{hung, "Not fixed yet", "Fixed: group orders01 no longer loses consumers"},
	} {
		for sentence, want := range map[string]bool{c.right: false, c.wrong: true} {
			reply := Message{At: faultAt + 10*minute, Thread: "1", Lines: []string{sentence}}
			v := Judge(truth.Run{Groups: []truth.Group{c.group}}, []Message{post(2*minute, "🔴 Group orders01", "slow batch"), reply})
			if got := slices.Contains(listFailedBars(v), FalseStatements); got != want {
				t.Errorf("%q is false: %t", sentence, got)
			}
		}
	}
}

func TestOtherGroupsFindingsAreNotHeldAgainstTheCardsGroup(t *testing.T) {
	var run truth.Run
	for _, name := range []string{"orders01", "orders02", "orders03"} {
		run.Groups = append(run.Groups, newGroup(name, draw.OneHung, stopped))
	}

	opening := post(2*minute, "🔴 Group orders01", "slow batch")
	reply := Message{At: opening.At + minute, Thread: opening.Thread}

	for line, want := range map[string]bool{
		"Also found: group orders02 has a lag of 99,999 · group orders03 is stuck": false,
		"Also found: group orders01 has a lag of 99,999":                           true,
	} {
		reply.Lines = []string{"More", line}
		verdict := Judge(run, []Message{opening, reply})

		if got := slices.Contains(listFailedBars(verdict), FalseStatements); got != want {
			t.Errorf("%q is false: %t", line, got)
		}
	}
}

func TestAFigureThatStaysOnACardBecomesFalse(t *testing.T) {
	for stays, want := range map[time.Duration]bool{2 * minute: false, 6 * minute: true} {
		first := post(2*minute, "🔴 Group orders01", "slow batch")
		first.Lines = append(first.Lines, "Lag is 1,200.")
		v := Judge(truth.Run{Groups: []truth.Group{newGroup("orders01", draw.OneHung, stopped)}}, []Message{first, edit(2*minute+stays, "🔴 Group orders01", "slow batch")})
		if got := slices.Contains(listFailedBars(v), FalseStatements); got != want {
			t.Errorf("after %s it is false: %t", stays, got)
		}
	}
}

func TestWhichChangeOfACardIsNeedless(t *testing.T) {
	const hangs, stuck = "🔴 Group orders01 has committed nothing for 2 minutes", "🔴 Group orders01 is stuck"
	for name, c := range map[string]struct {
		edits []Message
		want  bool
	}{
		"another figure":           {[]Message{edit(9*minute, "🔴 Group orders01 has committed nothing for 9 minutes", "slow batch")}, false},
		"other words for the same": {[]Message{edit(9*minute, stuck, "slow batch")}, true},
		"the fault has ended":      {[]Message{edit(21*minute, "🟡 Group orders01 looks healthy", "slow batch"), edit(22*minute, "🟢 Group orders01 is well", "slow batch")}, false},
		"a yellow of 20 s":         {[]Message{edit(22*minute, "🟡 Group orders01 looks healthy", "slow batch"), edit(22*minute+20*time.Second, "🟢 Group orders01 is well", "slow batch")}, true},
	} {
		v := Judge(truth.Run{Groups: []truth.Group{newGroup("orders01", draw.OneHung, stopped)}}, append([]Message{post(2*minute, hangs, "slow batch")}, c.edits...))
		if got := slices.Contains(listFailedBars(v), NeedlessChanges); got != c.want {
			t.Errorf("%s: needless %t", name, got)
		}
	}
}

func TestAnEarlierBacklogIsNoSignOfAFault(t *testing.T) {
	g := newGroup("orders01", draw.OneHung, stopped)
	second := draw.Event{Kind: draw.PartitionBlocked, At: faultAt + 10*minute, Lasts: 5 * minute}
	if got := (statement{group: &g}).findShowing(second).To - second.At; got != longSilence {
		t.Errorf("it shows after %s", got)
	}
}

func TestAThreadCountsOnceHoweverManyOfItsVersionsAreFalse(t *testing.T) {
	run := truth.Run{Groups: []truth.Group{newGroup("orders01", draw.OneHung, stopped)}}
	reply := func(after time.Duration, sentence string) Message {
		return Message{At: faultAt + after, Thread: "1", Lines: []string{sentence}}
	}

	for sentence, misleading := range map[string]int{"Lag is 12.": 0, "No commit since 00:40 UTC.": 1} {
		transcript := []Message{post(2*minute, "🔴 Group orders01", "slow batch"), reply(9*minute, sentence), reply(10*minute, sentence)}

		score := Sum([]Verdict{Judge(run, transcript)})
		if score.Cases[FalseStatements] != 1 || score.Failures[FalseStatements] != 1 || score.Failures[MisleadingStatements] != misleading {
			t.Errorf("%q: %+v", sentence, score)
		}
	}
}

func TestACardNeedsItsSecondFaultAndAStep(t *testing.T) {
	g := newGroup("orders01", draw.TooSlow, flow{10, 2})
	g.Events = append(g.Events, draw.Event{Kind: draw.OneDead, At: faultAt + 5*minute, Lasts: 10 * minute})
	g.Losses = []truth.Loss{{At: faultAt + 5*minute, Reason: truth.Died}}
	first := post(2*minute, "🔴 Group orders01 is falling behind", "slow consumers")

	for line, want := range map[string][]Bar{
		"Also: it lost a consumer at 01:05 UTC.":  {RedWithoutStep},
		"Earlier, it lost a consumer.":            {MissingFaults, RedWithoutStep},
		"Next: check whether it lost a consumer.": {MissingFaults},
	} {
		second := edit(6*minute, first.Lines[0], "slow consumers")
		second.Lines[1] = line

		got := slices.DeleteFunc(listFailedBars(Judge(truth.Run{Groups: []truth.Group{g}}, []Message{first, second})), func(b Bar) bool {
			return b != RedWithoutStep && b != MissingFaults
		})
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("%q fails %q, want %q", line, got, want)
		}
	}
}
