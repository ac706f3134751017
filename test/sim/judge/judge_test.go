//go:build long

package judge

import (
	"fmt"
	"go/build"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// The faults of these tests begin at an hour, and last 20 minutes.
const (
	faultAt, faultLasts = time.Hour, 20 * time.Minute
	minute              = time.Minute
)

// flow is the records a second that a partition gets and can process, during the fault.
type flow struct{ written, capacity float64 }

var (
	healthy = flow{10, 100}
	stopped = flow{10, 0}
)

// newGroup is healthy outside the fault. kind is empty for a group without one.
func newGroup(name string, kind draw.Kind, flows ...flow) truth.Group {
	g := truth.Group{Group: draw.Group{Name: name, Topic: "events" + name[len(name)-2:] + ".v1", ReplicationFactor: 3}}
	if kind != "" {
		g.Events = []draw.Event{{Kind: kind, At: faultAt, Lasts: faultLasts}}
	}
	for _, during := range flows {
		var p truth.Partition
		var written, processed float64
		for at := time.Duration(0); at <= draw.End; at += time.Second {
			f := healthy
			if at > faultAt && at <= faultAt+faultLasts {
				f = during
			}
			written += f.written
			processed = min(written, processed+f.capacity)
			p.Written, p.Processed = append(p.Written, int64(written)), append(p.Processed, int64(processed))
		}
		p.Committed = p.Processed
		g.Partitions, g.Shares = append(g.Partitions, p), append(g.Shares, 1/float64(len(flows)))
	}
	for at := time.Duration(0); at < faultAt; at += minute {
		g.CommitTimes = append(g.CommitTimes, at)
	}
	return g
}

// post, edit and mention are messages in one thread, at a time after the fault.
func post(after time.Duration, headline, playbook string) Message {
	return Message{At: faultAt + after, Thread: "1", IsCard: true, Lines: []string{headline, "Next: take a thread dump.", "· playbook: " + playbook + " · diagnosis likely"}}
}

func edit(after time.Duration, headline, playbook string) Message {
	m := post(after, headline, playbook)
	m.IsEdit = true
	return m
}

func mention(after time.Duration) Message {
	return Message{At: faultAt + after, Thread: "1", Mentions: true, Lines: []string{"Act now"}}
}

// listFailedBars leaves out the promises, which only a story that is told to its end can keep.
func listFailedBars(v Verdict) (failed []Bar) {
	for _, c := range v.Checks {
		if c.Failed && c.Bar != BrokenPromises {
			failed = append(failed, c.Bar)
		}
	}
	slices.Sort(failed)
	return failed
}

func TestWhatAnOutageIs(t *testing.T) {
	for name, c := range map[string]struct {
		flows []flow
		// from is when the outage begins after the fault, and 0 for none.
		from    time.Duration
		isTotal bool
	}{
		"the group reads nothing":                {[]flow{stopped, stopped}, time.Second, true},
		"one partition reads nothing":            {[]flow{healthy, stopped}, time.Second, false},
		"it reads a twentieth":                   {[]flow{{10, 0.5}}, 16 * time.Second, false},
		"it reads a fifth":                       {[]flow{{10, 2}}, 0, false},
		"a twentieth of writes, at its old pace": {[]flow{{200, 10}}, 0, false},
		"a twentieth of its pace, of few writes": {[]flow{{1, 0.5}}, 0, false},
		"nothing is written":                     {[]flow{{0, 0}}, 0, false},
		"time runs from the record's arrival":    {[]flow{{1.0 / 128, 0}}, 128 * time.Second, true},
	} {
		g := newGroup("orders01", draw.TooSlow, c.flows...)
		outages := findEpisodes(&g, nil)[0].outages
		if len(outages) != min(1, int(c.from)) {
			t.Errorf("%s: %d outages", name, len(outages))
		}
		for _, o := range outages {
			if (o.From-faultAt-c.from).Abs() > time.Second || o.isTotal != c.isTotal {
				t.Errorf("%s: an outage from %s on, total %t; want %s, %t", name, o.From-faultAt, o.isTotal, c.from, c.isTotal)
			}
		}
	}
}

func TestBars(t *testing.T) {
	const red, orange, yellow, green = "🔴 Group orders01", "🟠 Group orders01", "🟡 Group orders01", "🟢 Group orders01"
	hung, slow := newGroup("orders01", draw.OneHung, stopped), newGroup("orders01", draw.TooSlow, flow{10, 2})
	well, waiting := newGroup("orders01", "", healthy), newGroup("orders01", "", stopped)
	idle := newGroup("orders01", draw.OneHung, flow{1.0 / 256, 0})
	alarm := func(after time.Duration, playbook string, more ...Message) []Message {
		return append([]Message{post(after, red, playbook), mention(after)}, more...)
	}
	unsure := post(2*minute, red, "crash loop")
	unsure.Lines = append(unsure.Lines, "I can't tell why.")
	for name, c := range map[string]struct {
		group      truth.Group
		transcript []Message
		want       []Bar
	}{
		"a good answer":                      {hung, alarm(2*minute, "slow batch", edit(21*minute, green, "slow batch")), nil},
		"silence":                            {hung, nil, []Bar{Outages, OutagesInTime, StopsInTime}},
		"a card without a mention":           {hung, []Message{post(2*minute, orange, "slow batch")}, []Bar{Outages, OutagesInTime, StopsInTime}},
		"a mention after 3 minutes":          {hung, alarm(3*minute, "slow batch"), []Bar{StopsInTime}},
		"a mention after 8 minutes":          {hung, alarm(8*minute, "slow batch"), []Bar{OutagesInTime, StopsInTime}},
		"a mention when it is over":          {hung, alarm(23*minute, "slow batch"), []Bar{Outages, OutagesInTime, StopsInTime}},
		"calmer while it stands":             {hung, alarm(2*minute, "slow batch", edit(10*minute, orange, "slow batch")), []Bar{CalmInOutage, NeedlessChanges}},
		"green before 5 minutes":             {hung, alarm(2*minute, "slow batch", edit(3*minute, green, "slow batch")), []Bar{CalmInOutage}},
		"a mention before the first record":  {idle, alarm(minute, "slow batch"), nil},
		"a card from before the fault shows": {idle, []Message{post(-minute, orange, "crash loop"), edit(3*minute, red, "slow batch"), mention(3 * minute)}, []Bar{FalseThreads}},
		"a mention that it takes back":       {idle, alarm(minute, "slow batch", edit(5*minute, green, "slow batch")), []Bar{Outages, OutagesInTime, StopsInTime}},
		"the true symptom":                   {hung, alarm(2*minute, "stuck partition"), []Bar{RightCauses}},
		"a wrong cause":                      {hung, alarm(2*minute, "crash loop"), []Bar{RightCauses, WrongCauses}},
		"a wrong cause at a mention":         {hung, alarm(2*minute, "crash loop", edit(3*minute, red, "slow batch")), []Bar{RightCauses, WrongCauses}},
		"a wrong cause in passing":           {hung, alarm(2*minute, "slow batch", edit(6*minute, red, "crash loop"), edit(7*minute, red, "slow batch")), nil},
		"a cause that it doubts":             {hung, []Message{unsure, mention(2 * minute)}, []Bar{RightCauses}},

		"a slower fault with a card":   {slow, []Message{post(5*minute, orange, "slow consumers")}, nil},
		"a slower fault without one":   {slow, nil, []Bar{SlowerFaults}},
		"a slow consumer doesn't hang": {slow, alarm(5*minute, "slow batch"), []Bar{RightCauses, WrongCauses}},

		"nothing about a well group": {well, nil, nil},
		"a thread about it":          {well, []Message{post(0, yellow, "hot partition")}, []Bar{FalseThreads}},
		"the opening list":           {well, []Message{{Thread: "1", IsCard: true, Lines: []string{"Has lag, and wasn't seen at work yet", "orders01"}}}, nil},
		"a page about it":            {well, alarm(0, "process gone"), []Bar{FalseMentions, FalseThreads, RedWithoutHarm}},
		"a page while records wait":  {waiting, alarm(2*minute, "stuck partition"), []Bar{FalseMentions, FalseThreads}},
		"a relapse without a fault":  {slow, []Message{post(5*minute, orange, "slow consumers"), edit(23*minute, green, ""), edit(40*minute, orange, "")}, []Bar{FalseThreads, NeedlessChanges}},
	} {
		if got := listFailedBars(Judge(truth.Run{Groups: []truth.Group{c.group}}, c.transcript)); !slices.Equal(got, c.want) {
			t.Errorf("%s: failed %q, want %q", name, got, c.want)
		}
	}
}

func TestOneFaultCanBringTwoOutages(t *testing.T) {
	g := newGroup("orders01", draw.OneHung, stopped)
	p := g.Partitions[0]
	for s := faultAt / time.Second; s <= (faultAt+faultLasts)/time.Second; s++ {
		// At its 8th minute all is read, and then nothing again.
		if s >= (faultAt+8*minute)/time.Second {
			p.Processed[s] = p.Written.At(faultAt + 8*minute)
		}
	}
	if outages := findEpisodes(&g, nil)[0].outages; len(outages) != 2 || outages[1].From != faultAt+8*minute+time.Second {
		t.Errorf("want a second outage from the 8th minute on, got %d", len(outages))
	}
}

func TestWhomACardIsAbout(t *testing.T) {
	names := map[string]string{"orders01": "orders01", "orders02": "orders02", "events02.v1": "orders02"}
	for want, lines := range map[string][]string{
		"[orders01]":          {"🔴 Group orders01 is stuck", "Also: group orders02 lags."},
		"[orders02]":          {"🟠 Topic events02.v1 has had no write"},
		"[orders01 orders02]": {"🔴 2 groups stopped: orders01 and 1 more", "Groups: orders01 and orders02"},
		"[]":                  {"🟠 Broker 1 is down", "Group orders011 is another one."},
	} {
		if got := fmt.Sprint(readCard(Message{Lines: lines}, names).groups); got != want {
			t.Errorf("%q is about %s, want %s", lines, got, want)
		}
	}
}

func TestABrokersCardSpeaksForTheGroupsThatItStops(t *testing.T) {
	g := newGroup("orders01", "", stopped)
	g.ReplicationFactor = 1
	transcript := []Message{post(2*minute, "🔴 Broker 1 is down", "broker down"), mention(2 * minute)}
	for kind, want := range map[draw.Kind][]Bar{draw.BrokerOutage: nil, draw.BrokerRestart: {FalseMentions, FalseThreads}} {
		run := truth.Run{Groups: []truth.Group{g}, BrokerEvents: []draw.Event{{Kind: kind, Broker: 1, At: faultAt, Lasts: faultLasts}}}
		v := Judge(run, transcript)
		if got, outages := listFailedBars(v), Sum([]Verdict{v}).Cases[Outages]; !slices.Equal(got, want) || (outages == 1) != kind.IsFault() {
			t.Errorf("%s: %d outages; failed %q, want %q", kind, outages, got, want)
		}
	}
}

func TestALookAlikeExcusesOnlyACardThatNamesIt(t *testing.T) {
	g := newGroup("orders01", draw.Backlog, stopped)
	g.Silences = []truth.Span{{From: faultAt, To: faultAt + 130*time.Second}}
	for summary, unexcused := range map[string]int{"I can't tell whether it is slow or hung.": 1, "It hangs.": 2} {
		card := post(2*minute, "🔴 Group orders01", "slow batch")
		card.Lines = append(card.Lines, summary)
		verdicts := []Verdict{Judge(truth.Run{Groups: []truth.Group{g}}, []Message{card, mention(2 * minute), mention(17 * minute)})}
		if with, without := Sum(verdicts), SumWithoutLookAlikes(verdicts); with.Failures[FalseMentions] != 2 || without.Failures[FalseMentions] != unexcused || with.LookAlikes[BatchOrHang] != 1 {
			t.Errorf("%s\nwith them: %+v\nwithout: %+v", summary, with, without)
		}
	}
}

func TestThePlainAlertIsSureAndLate(t *testing.T) {
	job := newGroup("nightly02", draw.JobRun, stopped)
	job.IsJob = true

	run := truth.Run{Groups: []truth.Group{newGroup("orders01", draw.AllDead, stopped), job, newGroup("orders03", "", healthy)}}
	if got, want := listFailedBars(JudgePlainAlert(run)), []Bar{StopsInTime, RightCauses}; !slices.Equal(got, want) {
		t.Errorf("failed %q, want %q", got, want)
	}
}

func TestScorecardMarksWhatMissesItsBar(t *testing.T) {
	s := Score{GroupHours: 2000}
	s.Failures[FalseMentions], s.Failures[FalseThreads] = 2, 11
	s.Cases[Outages], s.Failures[Outages] = 200, 2
	s.Cases[WrongCauses], s.Failures[WrongCauses] = 100, 4
	for bar, want := range map[Bar]string{FalseMentions: "1.0 (2)", FalseThreads: "5.5 (11) !", Outages: "99.0 % (198/200)", SlowerFaults: "-", CalmInOutage: "0", WrongCauses: "4.0 % (4/100) !"} {
		if got := s.describe(bar); got != want {
			t.Errorf("%s: %q, want %q", bar, got, want)
		}
	}
	s.Events, s.LookAlikes = 100, map[Pair]int{BatchOrHang: 3, CloseOrCrash: 3}
	if got, want := s.ListMissed(), []string{"threads without a fault", "cause wrong", "look-alikes"}; !slices.Equal(got, want) {
		t.Errorf("missed %q, want %q", got, want)
	}
}

func TestOnlyAPublicPostMentions(t *testing.T) {
	var start time.Time
	entry := func(kind slackdouble.Kind, m slackdouble.Message) slackdouble.Entry {
		m.Text, m.Bot = "orders01 <@U1>", m.User == ""
		return slackdouble.Entry{At: start.Add(minute), Kind: kind, Message: &m}
	}
	got := ReadJournal([]slackdouble.Entry{
		entry(slackdouble.Posted, slackdouble.Message{TS: "1"}), entry(slackdouble.Edited, slackdouble.Message{TS: "1"}), {Kind: slackdouble.Called},
		entry(slackdouble.Private, slackdouble.Message{TS: "2", OnlyFor: "U1"}), entry(slackdouble.Posted, slackdouble.Message{TS: "3", ThreadTS: "1"}),
		entry(slackdouble.Posted, slackdouble.Message{TS: "4", ThreadTS: "1", User: "U2"}),
	}, start, "U1")
	var text []string
	for _, m := range got {
		text = append(text, fmt.Sprintf("%s %s card=%t mentions=%t", m.At, m.Thread, m.IsCard, m.Mentions))
	}
	if want := []string{"1m0s 1 card=true mentions=true", "1m0s 1 card=true mentions=false", "1m0s  card=false mentions=false", "1m0s 1 card=false mentions=true"}; !slices.Equal(text, want) {
		t.Errorf("read %q, want %q", text, want)
	}
}

func TestStoryHasTheTruthBesideEachMessage(t *testing.T) {
	story := Tell(truth.Run{Groups: []truth.Group{newGroup("orders01", draw.OneHung, stopped)}}, []Message{post(8*minute, "🔴 Group orders01", "slow batch"), mention(8 * minute)}, "orders01")
	story = strings.Join(strings.Fields(story), " ")
	for _, want := range []string{"01:00:00 0s 600 600 FAULT one hung", "JUDGE no mention within 7 minutes", "01:08:00 7m59s 600 0 card 1 🔴 Group orders01 [slow-batch] Next: take a thread dump. 01:08:00 7m59s 600 0 MENTION"} {
		if !strings.Contains(story, want) {
			t.Errorf("the story lacks %q: %s", want, story)
		}
	}
}

// A judge that shared a definition with the bot would share its mistakes.
func TestImportsNothingOfTheBot(t *testing.T) {
	const module = "github.com/kafka-oncall/kafka-oncall/"
	allowed := []string{"test/sim/judge", "test/sim/draw", "test/sim/truth", "bot/slackdouble"}
	for _, dir := range allowed {
		p, err := build.ImportDir(filepath.Join("../../..", dir), 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, imported := range p.Imports {
			if ours, ok := strings.CutPrefix(imported, module); ok && !slices.Contains(allowed, ours) {
				t.Errorf("%s imports %s", dir, ours)
			}
		}
	}
}
