package progress

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// stop is a consumer's last sign of progress.
type stop struct {
	id     string
	at     time.Time
	unread row
}

// listStops lists the consumers by their last sign of progress, the earliest first.
func (t *table) listStops() []stop {
	var out []stop
	places := map[string]int{}

	for _, r := range t.rows {
		if r.Owner == "" || r.Still.IsZero() {
			continue
		}

		i, isListed := places[r.Owner]
		if !isListed {
			i = len(out)
			places[r.Owner] = i
			out = append(out, stop{id: r.Owner})
		}

		out[i].at = timeline.Later(out[i].at, r.Still)
		if r.waiting > 0 && (out[i].unread.Still.IsZero() || r.Still.Before(out[i].unread.Still)) {
			out[i].unread = r
		}
	}

	slices.SortStableFunc(out, func(a, b stop) int { return a.at.Compare(b.at) })
	return out
}

// judgeRebalanceWait finds the consumer that a rebalance waits for. All members of a classic group stop to rejoin, so the one
// that hangs in its batch is the one that stopped committing well before the others.
func (t *table) judgeRebalanceWait() diagnose.Outcome {
	all := t.listStops()
	now := t.f.At()
	if len(all) == 0 {
		return diagnose.Excluded("the group is rebalancing")
	}

	first := all[0]
	began := all[len(all)-1].at
	if now.Sub(began) < timeline.UsualRebalance {
		return diagnose.Excluded("the group is rebalancing, and read until %s", say.Clock(began))
	}

	if _, reconnects := timeline.Of(t.f, t.g).FindReconnection(); reconnects {
		return diagnose.Excluded("the group is rebalancing after an outage of the brokers")
	}

	pause := first.unread.measured.Pause

	// The only consumer with partitions may be in a batch of its usual length, or itself be waiting for one that has none.
	alone := len(all) == 1 && now.Sub(began) < max(standsAfter, pause*3/2)
	if alone || first.unread.Still.IsZero() || (len(all) > 1 && all[1].at.Sub(first.at) < pause+together) {
		return diagnose.Outcome{
			Answer: diagnose.Unknown, Blind: []diagnose.Need{diagnose.NeedClientMetrics},
			Because: "the group has been rebalancing since " + say.Clock(began) + ", and nothing shows which consumer it waits for",
		}
	}

	m := t.findMember(first.id)
	o := t.newOutcome([]row{first.unread}, t.describeStall)
	o.Urgency = diagnose.ActNow
	o.Headline = fmt.Sprintf("Group %s: a rebalance waits for one consumer", t.g.ID)
	o.Past = fmt.Sprintf("Group %s: a rebalance waited for one consumer", t.g.ID)
	o.Summary = fmt.Sprintf("Consumer %s is slow or hung, and hasn't rejoined.", t.describeMember(m))
	o.Citations = slices.Insert(o.Citations, 0, facts.Cite(diagnose.StatePath(t.g), "the group is "+t.st.State, t.g.Reading))
	o.Facts = append(o.Facts, diagnose.FactTime("since", first.at), diagnose.FactCount("consumers", 1), diagnose.FactYes("all", false))
	o.Decides = "what its thread is doing: a thread dump, or the end of its log"

	if now.Sub(first.at) < t.findSessionTimeout(first.id)+together { // longer than that, a dead one isn't waited for
		o.Provisional = true
		o.Alternatives = []diagnose.Alternative{{Class: diagnose.ProcessGone, Because: "the group also waits for a dead consumer, until its session timeout"}}
	}

	if t.lostMemberSince(first.unread.Still) {
		o.Missing = append(o.Missing, "whether it hangs, or has inherited a batch that was too slow for the member that was lost")
	}

	t.addUnseenPollTimeout(&o)

	if limit, _ := t.findPollLimit(m); limit > 0 && began.Add(limit).After(now) {
		o.Now = "At " + say.Clock(began.Add(limit)) + " the coordinator evicts the consumer."
	}

	return o
}

// findSessionTimeout returns a member's session timeout from the group's last record, else Kafka's default.
func (t *table) findSessionTimeout(id string) time.Duration {
	if m, _ := diagnose.FindMember(t.g, id); m.SessionTimeoutMS > 0 {
		return time.Duration(m.SessionTimeoutMS) * time.Millisecond
	}
	return 45 * time.Second
}
