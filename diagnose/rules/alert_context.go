package rules

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/basics"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/sessions"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

const (
	// standsOut is the factor between two values from which they count as different.
	standsOut = 1.5
	// justBefore is the usual range of a rate, within which a broker's start or a move of leaders shows in full.
	justBefore = 5 * time.Minute
)

// differClearly reports whether the larger of two values is more than 1.5 times the smaller.
func differClearly(a, b float64) bool {
	return math.Abs(a-b) > (standsOut-1)*min(math.Abs(a), math.Abs(b))
}

// readsAlertSeries reports whether the alert's expression uses only metrics that the rules read themselves.
func readsAlertSeries(a diagnose.Alert) bool {
	_, foreign := a.Unwatched()
	return len(a.Metrics) > 0 && !foreign
}

// failureTerms are how series, labels and alerts spell a rejected request.
var failureTerms = regexp.MustCompile(`(?i)error|exception|fail|reject|fenced|unknown.?member|illegal.?generation`)

// countsUnreadErrors says that the alert is on errors which the rules didn't see. A clean deploy causes none.
func countsUnreadErrors(e *diagnose.Evidence) bool {
	t := e.Trigger
	return !readsAlertSeries(e.Alert) && failureTerms.MatchString(cmp.Or(e.Alert.Expression, t.Expression, t.AlertName)+" "+t.Labels["error"])
}

// comparePeers compares the alert's broker, topic or group with its peers; without one, the peer furthest in the
// direction in which the alert fires. outlier names it if it differs from their median.
func comparePeers(f *facts.Facts) (outlier string, seen []diagnose.Citation) {
	a := f.Evidence.Alert
	if len(a.Peers) < 2 {
		return "", nil
	}

	peers := slices.SortedStableFunc(slices.Values(a.Peers), func(x, y diagnose.AlertPeer) int { return cmp.Compare(y.Value, x.Value) })
	if a.FiresLow() {
		slices.Reverse(peers)
	}

	worst := peers[0]
	if i := slices.IndexFunc(peers, func(p diagnose.AlertPeer) bool { return p.Alerted }); i >= 0 {
		worst = peers[i]
	}

	rest := slices.DeleteFunc(slices.Clone(peers), func(p diagnose.AlertPeer) bool { return p == worst })
	if len(rest) == 0 {
		return "", nil
	}

	who := namePeer(f, worst)
	words := fmt.Sprintf("%s is like the other %ss (%s)", who, diagnose.ParseSubject(who).Kind, describeRange(rest))
	if differClearly(worst.Value, rest[len(rest)/2].Value) {
		outlier = who
		words = fmt.Sprintf("%s stands out: %s, against %s elsewhere", who, formatValue(worst.Value), describeRange(rest))
	} else if !worst.Alerted {
		words = fmt.Sprintf("no %s stands out (%s each)", diagnose.ParseSubject(who).Kind, describeRange(peers))
	}

	return outlier, []diagnose.Citation{facts.Cite("alert.peers", words, a.Reading)}
}

func describeRange(sorted []diagnose.AlertPeer) string {
	a := sorted[0].Value
	b := sorted[len(sorted)-1].Value
	if formatValue(a) == formatValue(b) {
		return formatValue(a)
	}
	return formatValue(min(a, b)) + " to " + formatValue(max(a, b))
}

// namePeer calls a scrape target by its broker's id where that is known.
func namePeer(f *facts.Facts, p diagnose.AlertPeer) string {
	kind := f.Evidence.Alert.PeerKind
	for _, b := range f.Evidence.Brokers {
		for _, m := range b.Signals {
			if kind == string(diagnose.SubjectInstance) && slices.ContainsFunc(m.Series, func(s diagnose.Series) bool { return s.Labels["instance"] == p.Name }) {
				return facts.OfBroker(b.ID)
			}
		}
	}

	return kind + " " + p.Name
}

// citeOwnReading gives Kafka's own figure for what the alert measures, which needs no rule from Prometheus.
func citeOwnReading(f *facts.Facts, m alertrule.Measure) []diagnose.Citation {
	var out []diagnose.Citation
	least := math.Inf(1)
	most := int64(0)

	for i, d := range f.Evidence.Basics.Disks {
		asked := f.Evidence.Target.Broker == nil || *f.Evidence.Target.Broker == d.Broker
		if free := float64(d.Usable) / float64(d.Total); m.Has(alertrule.DiskSpace) && asked && d.Total > 0 && d.Usable >= 0 && free < least {
			words := fmt.Sprintf("broker %d's log directory has %s free (%s)", d.Broker, say.Percent(free), say.Bytes(float64(d.Usable)))
			stored := f.Evidence.Basics.Activity.Stored // largest first
			if j := slices.IndexFunc(stored, func(t diagnose.StoredTopic) bool { return t.Broker == d.Broker && t.Dir == d.Dir }); j >= 0 {
				words += "; " + basics.DescribeStoredTopic(stored[j])
			}

			least = free
			out = []diagnose.Citation{facts.Cite(fmt.Sprintf("basics.disks[%d]", i), words, d.Reading)}
		}
	}

	if m == alertrule.FetchSessions {
		out = sessions.CiteFullCaches(f)
	}

	for _, g := range f.GroupsAsked() {
		if last, read := diagnose.LastLag(g); (m == alertrule.Lag || g.ID == f.Evidence.Target.Group) && read && last.Total >= most {
			most = last.Total
			out = []diagnose.Citation{facts.Cite(diagnose.PathOfGroup(g.ID, "lag"), "group "+g.ID+" has a lag of "+say.Count(most), g.LagReading)}
		}
	}

	return out
}

// listChanges cites what happened shortly before an alert's onset. It claims no cause.
func listChanges(f *facts.Facts, onset time.Time, others []diagnose.Finding) []diagnose.Citation {
	from := onset.Add(-justBefore)
	to := onset.Add(facts.AlertDelay)
	var out []diagnose.Citation

	for _, c := range others {
		if c.Class == diagnose.RollingDeploy && c.Subject == f.TargetSubject() && len(c.Citations) > 0 {
			deploy := c.Citations[0]
			deploy.Value = "its consumers were redeployed"
			out = append(out, deploy)
		}
	}

	moving := func(p diagnose.FaultyPartition) bool { return p.Moving }
	if p := f.Evidence.Basics.Partitions; slices.ContainsFunc(p.Faulty, moving) && !p.Since.After(to) {
		i := slices.IndexFunc(p.Faulty, moving)
		out = append(out, facts.Cite(fmt.Sprintf("basics.partitions.faulty[%d]", i), "a reassignment of topic "+p.Faulty[i].Topic+" began", p.Reading))
	}

	out = append(out, citeTraffic(f.Evidence.Alert)...)
	if f.Evidence.Alert.ActiveAt.IsZero() { // the alert may have fired any time after its trouble began
		return out
	}

	return slices.Concat(out, findRestart(f, from, to), findLeaderMove(f, from, to))
}

// citeTraffic leaves out a change of less than a tenth of all writes, or 1 kB a second.
func citeTraffic(a diagnose.Alert) []diagnose.Citation {
	t := a.Traffic
	if !differClearly(t.Before, t.After) || math.Abs(t.After-t.Before) < max(t.Total/10, 1000) {
		return nil
	}
	words := fmt.Sprintf("writes to topic %s went from %s/s to %s/s", t.Topic, say.Bytes(t.Before), say.Bytes(t.After))
	return []diagnose.Citation{{Path: "alert.traffic", Value: words, Source: "prometheus: BytesInPerSec"}}
}

func findRestart(f *facts.Facts, from, to time.Time) []diagnose.Citation {
	started := slices.DeleteFunc(slices.Clone(f.Brokers), func(b *facts.Broker) bool { return b.Start.Before(from) || b.Start.After(to) })
	if len(started) == 0 {
		return nil
	}

	last := slices.MaxFunc(started, func(a, b *facts.Broker) int { return a.Start.Compare(b.Start) })
	words := last.Subject() + " started at " + say.Clock(last.Start)
	if len(started) > 1 {
		words += ", after " + say.Plural(len(started)-1, "other", "others")
	}

	return []diagnose.Citation{last.Cite(diagnose.SignalProcessStart, words)}
}

// findLeaderMove names the broker that gained most leaders while another lost some. New topics only add.
func findLeaderMove(f *facts.Facts, from, to time.Time) []diagnose.Citation {
	var out []diagnose.Citation
	most := 0.0
	for _, b := range f.Brokers {
		led := b.Gauge(diagnose.SignalLeaders)
		for i := 1; i < len(led); i++ {
			if led[i].T.Before(from) || led[i].T.After(to) {
				continue
			}

			if gain := led[i].V - led[i-1].V; gain > most && anyLostLeaders(f, led[i].T) {
				words := say.Plural(gain, "leader", "leaders") + " moved to " + b.Subject() + " at " + say.Clock(led[i].T)
				most = gain
				out = []diagnose.Citation{b.Cite(diagnose.SignalLeaders, words)}
			}
		}
	}

	return out
}

// anyLostLeaders says that some broker's count fell, or its series ended, within a scrape of a moment.
func anyLostLeaders(f *facts.Facts, at time.Time) bool {
	for _, b := range f.Brokers {
		led := b.Gauge(diagnose.SignalLeaders)
		slack := max(2*b.Scrapes.Every, 15*time.Second)
		for i, s := range led {
			if s.T.Sub(at).Abs() <= slack && ((i+1 < len(led) && led[i+1].V < s.V) || (i+1 == len(led) && !b.Fresh())) {
				return true
			}
		}
	}

	return false
}

// formatValue writes a value of unknown unit: 18,400 or 0.931.
func formatValue(v float64) string {
	const whole = 1e15 // beyond it a float has no ones any more
	if a := math.Abs(v); a < whole && (a >= 1000 || v == math.Trunc(v)) {
		return say.Count(math.Round(v))
	}
	return strconv.FormatFloat(v, 'g', 4, 64)
}
