//go:build long

package judge

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// In these tests group mailer10 of team shop stops for the fault's 20 minutes. All times count from the fault.
const (
	mailer           = "mailer10"
	redFrom, redEnds = 2 * minute, 21 * minute
)

var (
	mailerSubject = Subject{GroupLabel, mailer}
	brokerSubject = Subject{BrokerLabel, "2"}
)

// pagedRun is a run with its channel, which a test changes before it is judged.
type pagedRun struct {
	truth.Run
	transcript []Message
}

// newPagedRun has a red card, and neither a page nor a list.
func newPagedRun() *pagedRun {
	r := &pagedRun{transcript: []Message{post(redFrom, "🔴 Group "+mailer, "slow batch"), edit(redEnds, "🟢 Group "+mailer, "slow batch")}}
	r.Groups = []truth.Group{newGroup(mailer, draw.OneHung, stopped), newGroup("ledger11", "", healthy)}
	r.Groups[0].Number = 10
	r.Paging.Scrapes = []truth.Scrape{{At: draw.LeadIn}}

	return r
}

// page returns the labels, for a test to change them.
func (r *pagedRun) page(s Subject, from, to time.Duration) map[string]string {
	labels := map[string]string{"alertname": "KafkaIncident", "severity": "critical", "incident": "i1", "team": s.findOwner(), string(s.Label): s.Name}
	r.Paging.Alerts = append(r.Paging.Alerts, truth.Alert{Span: truth.Span{From: faultAt + from, To: faultAt + to}, Labels: labels})

	return labels
}

func (r *pagedRun) list(from, to time.Duration, lines ...string) {
	for at := from; at <= to; at += 10 * time.Second {
		r.Paging.Lists = append(r.Paging.Lists, truth.List{At: faultAt + at, Lines: lines})
	}
}

func (r *pagedRun) listReason(from, to time.Duration, words string) {
	r.list(from, to, unpagedSection, "• Group "+mailer+": "+words+".")
}

func (r *pagedRun) act(kind draw.ActKind, group string, at, lasts time.Duration) {
	r.AddActions(truth.Action{Act: draw.Act{Kind: kind, At: faultAt + at, Lasts: lasts}, Group: group, Thread: "1"})
}

// failBroker gives the group a partition that only broker 2 has.
func (r *pagedRun) failBroker() {
	r.BrokerEvents = []draw.Event{{Kind: draw.BrokerOutage, Broker: 2, At: faultAt, Lasts: faultLasts}}
	r.Groups[0].ReplicationFactor, r.Groups[0].Shares = 1, make([]float64, draw.Brokers)
}

func (r *pagedRun) wantFailed(t *testing.T, want ...Bar) {
	t.Helper()

	failures := slices.DeleteFunc(Judge(r.Run, r.transcript).ListFailures(), func(c Check) bool { return c.Bar < PagedOutages })

	var got []Bar
	for _, c := range failures {
		got = append(got, c.Bar)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("it fails %v, want %v", failures, want)
	}
}

func TestAMeasuredOutageNeedsAPageInTime(t *testing.T) {
	for name, c := range map[string]struct {
		change func(r *pagedRun)
		fails  bool
	}{
		"no page":               {func(*pagedRun) {}, true},
		"just in time":          {func(r *pagedRun) { r.page(mailerSubject, 4*minute, redEnds) }, false},
		"late":                  {func(r *pagedRun) { r.page(mailerSubject, 4*minute+5*time.Second, redEnds) }, true},
		"a warning":             {func(r *pagedRun) { r.page(mailerSubject, redFrom, redEnds)["severity"] = "warning" }, true},
		"another team's page":   {func(r *pagedRun) { r.page(mailerSubject, redFrom, redEnds)["team"] = "finance" }, true},
		"another group's label": {func(r *pagedRun) { r.page(mailerSubject, redFrom, redEnds)["group"] = "billing00" }, true},
		"late, as the bot was down": {func(r *pagedRun) {
			r.BotFailures = []draw.BotFailure{{Kind: draw.BotRestart, At: faultAt + 3*minute, Lasts: minute}}
			r.page(mailerSubject, 5*minute, redEnds)
		}, false},
		"late, as the bot reached no broker": {func(r *pagedRun) {
			r.BotFailures = []draw.BotFailure{{Kind: draw.EvidenceGap, At: faultAt + 3*minute, Lasts: minute}}
			r.page(mailerSubject, 5*minute, redEnds)
		}, true},
		"in time for the card, and late for the series": {func(r *pagedRun) {
			r.Paging.Scrapes = []truth.Scrape{{At: faultAt + minute, ActNow: []string{mailer}}, {At: faultAt + redEnds}}
			r.page(mailerSubject, 4*minute, redEnds)
		}, true},
		"a broker's card that names the group's partition": {func(r *pagedRun) {
			r.transcript[0].Lines = []string{"🔴 Broker 2 is offline", "events10.v1-0 can't be read."}
			r.page(brokerSubject, redFrom, redEnds)
		}, false},
		"a broker without a page": {func(r *pagedRun) {
			r.transcript[0].Lines = []string{"🔴 Brokers 1 and 2 are offline"}
			r.page(brokerSubject, redFrom, redEnds)
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			r := newPagedRun()
			c.change(r)

			if c.fails {
				r.wantFailed(t, PagedOutages)
			} else {
				r.wantFailed(t)
			}
		})
	}
}

func TestOnlyATrueReasonCounts(t *testing.T) {
	for words, makeTrue := range map[string]func(r *pagedRun){
		"closed by anna":       func(r *pagedRun) { r.act(draw.Resolve, mailer, 3*minute, 0) },
		"planned work":         func(r *pagedRun) { r.act(draw.Announce, mailer, 0, time.Hour) },
		"silenced until 02:03": func(r *pagedRun) { r.act(draw.Silence, mailer, 3*minute, time.Hour) },
		"it may be a job":      func(r *pagedRun) { r.Groups[0].IsJob = true },
		"your alert KafkaConsumerGroupLag covers it": func(r *pagedRun) {
			r.BotFailures = []draw.BotFailure{{Kind: draw.StrayAlerts, At: faultAt, Lasts: faultLasts}}
		},
		"an outage of the brokers explains it": func(r *pagedRun) {
			r.failBroker()
			r.page(brokerSubject, redFrom, redEnds)
		},
	} {
		t.Run(words, func(t *testing.T) {
			unlisted := newPagedRun()
			makeTrue(unlisted)
			unlisted.wantFailed(t, PagedOutages)

			listed := newPagedRun()
			listed.listReason(3*minute, redEnds, words)
			listed.wantFailed(t, PagedOutages)

			makeTrue(listed)
			listed.wantFailed(t)
		})
	}
}

func TestAReasonThatIsNearlyTrueIsNone(t *testing.T) {
	for name, c := range map[string]struct {
		words  string
		change func(r *pagedRun)
	}{
		"another group's plan":   {"planned work", func(r *pagedRun) { r.act(draw.Expect, "ledger11", 3*minute, time.Hour) }},
		"a silence that is over": {"silenced", func(r *pagedRun) { r.act(draw.Silence, mailer, 3*minute, 5*minute) }},
		"an acknowledgement":     {"silenced", func(r *pagedRun) { r.act(draw.Acknowledge, mailer, 3*minute, 0) }},
		"a silence from before the group joined the card": {"silenced", func(r *pagedRun) {
			r.transcript = slices.Insert(r.transcript, 0, post(0, "🟠 Group ledger11", "slow batch"))
			r.act(draw.Silence, "ledger11", minute, time.Hour)
		}},
		"an alert that has resolved": {"your alert KafkaConsumerGroupLag covers it", func(r *pagedRun) {
			r.BotFailures = []draw.BotFailure{{Kind: draw.StrayAlerts, At: faultAt, Lasts: 10 * minute}}
		}},
		"a shipped alert": {"your alert KafkaGroupUnread covers it", func(r *pagedRun) {
			r.BotFailures = []draw.BotFailure{{Kind: draw.StrayAlerts, At: faultAt, Lasts: faultLasts}}
		}},
		"a broker without a page": {"an outage of the brokers explains it", (*pagedRun).failBroker},
		"a broker that the group doesn't need": {"an outage of the brokers explains it", func(r *pagedRun) {
			r.failBroker()
			r.Groups[0].ReplicationFactor = draw.Brokers
			r.page(brokerSubject, redFrom, redEnds)
		}},
		"paging is on":  {"paging is off", func(*pagedRun) {}},
		"no inhibition": {"inhibited", func(*pagedRun) {}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newPagedRun()
			r.listReason(3*minute, redEnds, c.words)
			c.change(r)

			r.wantFailed(t, PagedOutages)
		})
	}
}

func TestASilenceOnASharedCardCoversItsGroups(t *testing.T) {
	r := newPagedRun()
	r.transcript[0].Lines[0] = "🔴 Groups ledger11 and " + mailer
	r.act(draw.Silence, "ledger11", 3*minute, time.Hour)
	r.list(3*minute, redEnds, unpagedSection, "• Group ledger11: silenced.", "• Group "+mailer+": silenced.")

	r.wantFailed(t)
}

func TestOnlyAnIgnoredGroupIsListedAmongTheMutes(t *testing.T) {
	ignored := newPagedRun()
	ignored.act(draw.Ignore, mailer, 3*minute, time.Hour)
	ignored.list(3*minute, redEnds, mutedSection, "• 1. Group "+mailer+": Ignored until 02:03 UTC, said anna.")
	ignored.wantFailed(t)

	silenced := newPagedRun()
	silenced.act(draw.Silence, mailer, 3*minute, time.Hour)
	silenced.list(3*minute, redEnds, mutedSection, "• 1. Group "+mailer+": Silenced by anna until 02:03 UTC.")
	silenced.wantFailed(t, PagedOutages)
}

func TestAPageLastsAsLongAsItsOutage(t *testing.T) {
	const ends = 10 * minute

	for name, c := range map[string]struct {
		change func(r *pagedRun)
		want   []Bar
	}{
		"it stays away":           {func(*pagedRun) {}, []Bar{PagedOutages, EndedPages}},
		"it soon fires again":     {func(r *pagedRun) { r.page(mailerSubject, ends+20*time.Second, redEnds) }, []Bar{EndedPages}},
		"another page takes over": {func(r *pagedRun) { r.page(mailerSubject, ends, redEnds)["incident"] = "i2" }, nil},
		"the card turns green":    {func(r *pagedRun) { r.transcript[1].At = faultAt + ends }, []Bar{EndedPages}},
		"the group reads, and the card is red": {func(r *pagedRun) {
			r.Groups[0] = newGroup(mailer, "", healthy)
			r.transcript[1].At = faultAt + ends + minute
		}, []Bar{EndedPages}},
		"somebody silences it": {func(r *pagedRun) {
			r.act(draw.Silence, mailer, ends, time.Hour)
			r.listReason(ends+10*time.Second, redEnds, "silenced")
		}, nil},
		"somebody silences it afterwards": {func(r *pagedRun) {
			r.act(draw.Silence, mailer, ends+minute, time.Hour)
			r.listReason(ends+minute, redEnds, "silenced")
		}, []Bar{EndedPages}},
		"it doesn't return after a silence": {func(r *pagedRun) {
			r.act(draw.Silence, mailer, ends, 5*minute)
			r.listReason(ends, ends+5*minute, "silenced")
		}, []Bar{PagedOutages}},
		"a second page fires beside it": {func(r *pagedRun) { r.page(mailerSubject, ends-minute, redEnds)["incident"] = "i2" }, []Bar{DoublePages}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newPagedRun()
			r.page(mailerSubject, redFrom, ends)
			c.change(r)

			r.wantFailed(t, c.want...)
		})
	}
}

func TestTheScoreCountsBriefOutagesAndTheGauge(t *testing.T) {
	r := newPagedRun()
	r.transcript[1].At = faultAt + redFrom + minute
	for i, unpaged := range []int{0, 2, 1} {
		r.Paging.Scrapes = append(r.Paging.Scrapes, truth.Scrape{At: faultAt + time.Duration(i)*minute, Unpaged: &unpaged})
	}

	r.wantFailed(t, CountedUnpaged)

	verdict := Judge(r.Run, r.transcript)
	score := Sum([]Verdict{verdict, verdict})
	if want := (PagingCounts{BriefOutages: 2, MostUnpaged: 2, HasGauge: true}); score.Paging != want || score.Cases[PagedOutages] != 0 {
		t.Errorf("it counts %+v and %d outages, want %+v and none", score.Paging, score.Cases[PagedOutages], want)
	}
}
