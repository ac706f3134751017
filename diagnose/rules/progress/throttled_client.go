package progress

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// atQuota is the share of a quota from which clients may be held back by it. Brokers count
// whole answers, with batches that did not fit and are sent again: of 10 kB a second, 4.9
// to 5.6 were records that a held-back consumer got on with (measured on 4.4.0).
const atQuota = 0.4

// atTightQuota stands for atQuota where more is written than the quota lets through, so that no consumer could keep
// up. It leaves room for a rate taken from a few records, or partly from before the quota was raised.
const atTightQuota = 0.1

// pastQuota is the multiple of a quota that rules it out. The rate is estimated from the mean
// size of a record, so a little more proves nothing.
const pastQuota = 2

func throttledClientRule(all *tables) facts.Rule {
	return facts.Rule{Judge: all.judgeEachGroup(judgeThrottled), Signs: []diagnose.SignKind{diagnose.SignStalled, diagnose.SignBehind}, Rule: diagnose.Rule{
		Class: diagnose.ThrottledClient,
		Needs: []diagnose.Need{diagnose.NeedLag, diagnose.NeedOffsets},
		Conditions: []string{
			"a quota on bytes may hold for the group's consumers, and no more specific one overrides it",
			"the records that they read from one broker are 40 % of it or more, but less than twice as much, and more is written than they read",
			"10 % will do where more is written than the quota lets through, unless it is a named user's",
		},
		Source:   "KIP-13, KIP-124: a quota holds on each broker, for all clients with the same id together; the broker delays its answers instead of refusing them",
		Explains: []diagnose.Class{diagnose.LagStableGroup},
		Provides: withScopeFacts(
			ownedFact,
			diagnose.FactSpec{Name: "holder", Unit: diagnose.UnitText, Meaning: "the entity that has the quota, as in: user reporting"},
			diagnose.FactSpec{Name: "own_quota", Unit: diagnose.UnitText, Meaning: "yes if the quota is set for that very client id, and no user's quota fits too"},
			diagnose.FactSpec{Name: "user", Unit: diagnose.UnitText, Meaning: "a user whose quota fits, * for the default", Optional: true},
			diagnose.FactSpec{Name: "quota", Unit: diagnose.UnitBytes, Meaning: "bytes a second on each broker"},
		),
	}}
}

func judgeThrottled(t *table) diagnose.Outcome {
	if o, blind := t.checkCommitHistory(); blind {
		return o
	}

	late := slices.ContainsFunc(t.rows, func(r row) bool { return r.isFallingBehind(t.lagThreshold()) })
	switch {
	case !late:
		return diagnose.Excluded("no partition is read too slowly")
	case !t.g.Progress.QuotasReading.Usable():
		return diagnose.Blind(diagnose.NeedAdmin, "whether a quota holds its consumers back can't be seen")
	case len(t.g.Progress.Quotas) == 0:
		return diagnose.Excluded("no quota holds for its consumers")
	case t.g.Progress.Rest.Mixed:
		return diagnose.Blind(diagnose.NeedLag, "it has too many partitions to tell what each consumer reads from each broker")
	}

	reads, writes := t.measureTraffic()
	for _, client := range slices.Sorted(maps.Keys(reads)) {
		if fits := t.findQuotasInUse(client, reads, writes); len(fits) > 0 {
			return t.describeThrottling(client, fits)
		}
	}

	if slices.ContainsFunc(t.g.Progress.Quotas, func(q diagnose.ClientQuota) bool { return q.Key != "consumer_byte_rate" }) {
		return diagnose.Blind(diagnose.NeedBrokerMetrics, "a quota limits the time that brokers spend on its consumers' requests, and only brokers count that")
	}
	if slices.ContainsFunc(t.rows, t.standsUnderQuota) {
		return diagnose.Blind(diagnose.NeedBrokerMetrics, "a quota may hold for its consumers, and a consumer that is held back for long looks like one that hangs")
	}

	return diagnose.Excluded("no quota fits the rate at which its consumers read")
}

// standsUnderQuota reports whether a partition has stopped, so that its rate is unknown, and a quota may hold for its consumer.
func (t *table) standsUnderQuota(r row) bool {
	return r.Owner != "" && !r.stands.IsZero() && len(listQuotasOf(t.findMember(r.Owner).ClientID, t.g.Progress.Quotas)) > 0
}

// findQuotasInUse returns the quotas that a client's reads come close to.
func (t *table) findQuotasInUse(client string, reads, writes traffic) (fits []quotaUse) {
	own := findBusiest(reads[client])
	for _, i := range listQuotasOf(client, t.g.Progress.Quotas) {
		q := t.g.Progress.Quotas[i]
		used := own
		if q.ClientID == "" { // all client ids of a user share it
			used = findBusiest(slices.Collect(maps.Values(reads))...)
		}

		least := atQuota
		if !q.OfNamedUser() && writes[client][own.broker] > q.Value {
			least = atTightQuota
		}

		if used.bytes >= least*q.Value && own.bytes < pastQuota*q.Value {
			fits = append(fits, quotaUse{q, i, used})
		}
	}

	return fits
}

// isStarvedByQuota says that other consumers with this client id use up their common quota, and
// fall behind all the same. Brokers don't share a quota out evenly: one consumer may get nothing.
func (t *table) isStarvedByQuota(client string) bool {
	isThrottled := func(r row) bool {
		return r.stands.IsZero() && r.isFallingBehind(t.lagThreshold()) && t.findMember(r.Owner).ClientID == client
	}

	if len(t.g.Progress.Quotas) == 0 || t.g.Progress.Rest.Mixed || !slices.ContainsFunc(t.rows, isThrottled) {
		return false
	}

	reads, writes := t.measureTraffic()
	return slices.ContainsFunc(t.findQuotasInUse(client, reads, writes), func(q quotaUse) bool { return !q.OfNamedUser() })
}

// brokerRead is the bytes a second that are read from a broker.
type brokerRead struct {
	broker int32
	bytes  float64
}

// quotaUse is a quota, its index in the evidence, and what counts against it.
type quotaUse struct {
	diagnose.ClientQuota
	index int
	brokerRead
}

// traffic is bytes a second, by client id and broker.
type traffic map[string]map[int32]float64

// measureTraffic gives what each client reads, and what is written for it. It leaves out stalled partitions, whose
// rate is from before their stall.
func (t *table) measureTraffic() (reads, writes traffic) {
	sizes := map[string]float64{}
	reads = traffic{}
	writes = traffic{}

	for _, x := range t.g.Progress.Topics {
		sizes[x.Topic] = x.RecordBytes
	}

	byClient := map[string][]timeline.Partition{}
	for _, r := range t.filterRows(func(r row) bool { return r.Owner != "" && r.rated && r.stands.IsZero() }) {
		client := t.findMember(r.Owner).ClientID
		byClient[client] = append(byClient[client], r.measured)
	}

	for client, parts := range byClient {
		reads[client], writes[client] = map[int32]float64{}, map[int32]float64{}
		for _, p := range timeline.AlignRates(parts, t.f.At()) {
			reads[client][p.Leader] += p.Scale(p.Out.PerMinute) / 60 * sizes[p.Topic]
			writes[client][p.Leader] += p.Scale(p.In.PerMinute) / 60 * sizes[p.Topic]
		}
	}

	return reads, writes
}

// findBusiest returns the broker from which the clients together read most.
func findBusiest(clients ...map[int32]float64) (most brokerRead) {
	sums := map[int32]float64{}
	for _, reads := range clients {
		for broker, bytes := range reads {
			sums[broker] += math.Round(bytes) // whole numbers add up the same in any order
		}
	}

	for _, broker := range slices.Sorted(maps.Keys(sums)) {
		if sums[broker] > most.bytes {
			most = brokerRead{broker, sums[broker]}
		}
	}

	return most
}

// listQuotasOf returns the indexes of the byte quotas that may hold for a client id. Brokers don't
// say as whom a member logs in: the first is for users without a quota, then one for each with.
func listQuotasOf(client string, quotas []diagnose.ClientQuota) []int {
	byUser := map[string]int{}
	for i, q := range quotas {
		if q.Key != "consumer_byte_rate" || (q.ClientID != "" && q.ClientID != "*" && q.ClientID != client) {
			continue
		}

		user := ""
		if q.OfNamedUser() {
			user = q.User
		}

		if j, found := byUser[user]; !found || q.Precedence() < quotas[j].Precedence() {
			byUser[user] = i
		}
	}

	var out []int
	for _, user := range slices.Sorted(maps.Keys(byUser)) {
		out = append(out, byUser[user])
	}

	return out
}

// nameHolder words a quota's entity.
func nameHolder(q diagnose.ClientQuota) string {
	var parts []string
	for _, e := range [][2]string{{"user", q.User}, {"client", q.ClientID}} {
		if e[1] == "*" {
			parts = append(parts, "the default "+e[0])
		} else if e[1] != "" {
			parts = append(parts, e[0]+" "+e[1])
		}
	}

	return strings.Join(parts, " with ")
}

func (t *table) describeThrottling(client string, fits []quotaUse) diagnose.Outcome {
	q := fits[0]
	last := fits[len(fits)-1]
	reading := t.g.Progress.QuotasReading
	holder := nameHolder(q.ClientQuota)
	rows := t.filterRows(func(r row) bool { return r.Owner != "" && r.rated && t.findMember(r.Owner).ClientID == client })
	slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(b.Waiting(), a.Waiting()) })
	o := t.newOutcome(rows, func(r row) string { return say.Plural(r.Waiting(), "unread record", "unread records") })
	o.Headline = fmt.Sprintf("Group %s is throttled by a quota", t.g.ID)
	o.Past = fmt.Sprintf("Group %s was throttled by a quota", t.g.ID)
	o.Inferred = []string{"throttled"}
	o.Summary = fmt.Sprintf("`consumer_byte_rate` limits %s to %s a second per broker.", holder, say.Bytes(q.Value))
	o.Citations = []diagnose.Citation{facts.Cite(diagnose.PathOfGroup(t.g.ID, fmt.Sprintf("progress.quotas[%d]", q.index)),
		fmt.Sprintf("quota of %s a second; client %s reads about %s a second from broker %d", say.Bytes(q.Value), client, say.Bytes(q.bytes), q.broker), reading), o.Citations[0]}
	o.Facts = append(o.Facts, diagnose.FactText("holder", holder), diagnose.Fact{Name: "quota", Unit: diagnose.UnitBytes, Number: q.Value},
		diagnose.FactYes("own_quota", last.User == "" && q.ClientID != "*" && reading.OK()))
	o.Missing = []string{"the brokers' throttle-time metrics"}
	o.Alternatives = []diagnose.Alternative{{Class: diagnose.LagStableGroup, Because: "consumers that are slow by themselves may read as much"}}

	if slices.ContainsFunc(rows, func(r row) bool { return !r.stands.IsZero() }) {
		o.Alternatives = append(o.Alternatives, diagnose.Alternative{Class: diagnose.SlowBatch, Because: "a consumer that gets nothing of the quota looks like one that hangs"})
	}

	o.Decides = "fetch-throttle-time-avg in the consumers' own metrics: above 0 while the quota holds them back"
	if last.User != "" {
		o.Facts = append(o.Facts, diagnose.FactText("user", last.User))
	}

	if last.OfNamedUser() {
		o.Missing = append(o.Missing, "whether its consumers log in as "+last.User)
	}

	if q.OfNamedUser() {
		o.Headline = fmt.Sprintf("Group %s may be throttled by the quota of user %s", t.g.ID, q.User)
		o.Inferred = nil
		o.Past = fmt.Sprintf("Group %s may have been throttled by a quota", t.g.ID)
	}

	return o
}
