package basics

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func brokerOverloadedRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.BrokerOverloaded,
		Needs: []diagnose.Need{diagnose.NeedBrokerMetrics},
		Conditions: []string{
			"for most of a minute, with at least 20 writes, the median Produce request took 250 ms; or request handlers were 90 % busy; or GC took 25 % of the time",
			"or it lost every leadership without a restart; or for 5 min a p99 was 500 ms, and 4 times its own past or its peers'",
			"under an alert on load or memory: a p99 of 500 ms, handlers 70 % busy, or 10 % in GC",
			"the broker has run for 2 min",
		},
		Corroboration: []string{"the percentiles of Produce requests and the handlers' idle time are exported"},
		Source:        "RequestMetrics and RequestHandlerAvgIdlePercent; NetworkProcessorAvgIdlePercent is not used, as idle brokers were measured at 0.17",
		Explains:      []diagnose.Class{diagnose.BrokerUnresponsive},
		Provides: []diagnose.FactSpec{
			{Name: "broker", Unit: diagnose.UnitText, Meaning: "the broker's id"},
			{Name: "waits_for", Unit: diagnose.UnitText, Meaning: "request handlers, the disk, followers, network threads, garbage collection, or its machine for a broker that was fenced"},
			{Name: "topic", Unit: diagnose.UnitText, Meaning: "the topic that brings at least half of its bytes in", Optional: true},
			{Name: "skewed", Unit: diagnose.UnitText, Meaning: "yes when it leads 1.5 times as many partitions as its peers, and 10 more"},
			{Name: "threads", Unit: diagnose.UnitCount, Meaning: "the size of the thread pool that requests wait for", Optional: true},
			{Name: "more_threads", Unit: diagnose.UnitCount, Meaning: "twice that, the most that one dynamic change allows", Optional: true},
		},
	}, Judge: judgeBrokerOverloaded, Covers: overloadCovers, Spares: spareOtherBottlenecks, Signs: []diagnose.SignKind{diagnose.SignUnreachable, diagnose.SignSlow}}
}

// overloadCovers lets an urgent overload explain that the same broker doesn't answer.
func overloadCovers(_ *facts.Facts, cause, symptom diagnose.Finding) bool {
	return cause.Subject == symptom.Subject && cause.Urgency == diagnose.ActNow
}

// isSwamped says that the bot's requests time out while the broker still completes others.
// It doesn't hang, and a restart would only move the load.
func isSwamped(f *facts.Facts, b *facts.Broker) bool {
	silent := f.Evidence.Basics.Silent
	isOnlySilentBroker := len(silent) == 1 && silent[0].ID == b.ID
	if !isOnlySilentBroker {
		return false
	}

	timesOut := silent[0].Status == diagnose.StatusTimeout && !silent[0].MayServeOthers()
	writes := b.Counter(diagnose.SignalProduceRequests)
	stillTakesWrites := len(writes.Steps) > 0 && writes.Silent() == 0

	return timesOut && stillTakesWrites
}

func judgeBrokerOverloaded(f *facts.Facts) []diagnose.Outcome {
	alerted := isAlerted(f, alertrule.Load|alertrule.Memory)
	var out []diagnose.Outcome
	brokers := f.BrokersAsked()

	if _, timedOut := f.HealthOf(f.TargetSubject()).Sign(diagnose.SignTimedOut); timedOut {
		brokers = f.Brokers
	}

	for _, b := range brokers {
		if _, asked := b.Signals[diagnose.SignalHandlerIdle]; !asked {
			continue
		}

		l, measured := measureLoad(b)
		busy, visible := l.measureHandlers()
		var o diagnose.Outcome

		switch strains, slow := l.listStrains(), health.MeasureSlowness(b); {
		case measured && len(strains) > 0 && (!strains[0].mild || (alerted && len(slow.Fencings) == 0)):
			o = describeOverload(f, b, strains)
		case slow.Kind != "":
			o = describeOverload(f, b, listSlowness(slow))
			o.Urgency = cmp.Or(o.Urgency, slow.Urgency)
			o.Missing = append(o.Missing, "what slows it: its CPU, disk and network")
		case !alerted:
			continue
		case !measured || !visible:
			o = diagnose.Blind(diagnose.NeedBrokerMetrics, "its request handlers were not measured for a minute")
		default:
			o = diagnose.Excluded("its request handlers are %s busy", say.Percent(busy))
		}

		o.Subject = b.Subject()
		out = append(out, o)
	}

	return out
}

var threadSettings = map[bottleneck]string{atHandlers: "num.io.threads", atNetwork: "num.network.threads"}

func describeOverload(f *facts.Facts, b *facts.Broker, strains []strain) diagnose.Outcome {
	worst := strains[0]
	state := "slow"
	if threadSettings[worst.at] != "" {
		state = "overloaded"
	}

	o := diagnose.Outcome{
		Answer: diagnose.Yes, Summary: say.Upper(worst.words) + ".",
		Headline: fmt.Sprintf("Broker %d is %s: requests wait for %s", b.ID, state, worst.at), Past: fmt.Sprintf("Broker %d was %s", b.ID, state),
	}

	if worst.mild && worst.signal == diagnose.SignalHandlerIdle {
		o.Headline, o.Past, o.Urgency = fmt.Sprintf("Broker %d is near its capacity", b.ID), fmt.Sprintf("Broker %d was near its capacity", b.ID), diagnose.CanWait
	}

	if worst.at == atMachine {
		o.Headline, o.Past = fmt.Sprintf("Broker %d stalled and was fenced", b.ID), fmt.Sprintf("Broker %d stalled and was fenced", b.ID)
		o.Summary += " Writes to them may have timed out."
	}

	if !worst.mild && worst.at != atFollowers && isSwamped(f, b) {
		o.Urgency = diagnose.ActNow
		o.Summary += " My own requests time out."
	}

	for _, s := range strains {
		o.Citations = append(o.Citations, b.Cite(s.signal, s.words))
	}

	o.Citations[0].Restated = true
	if _, known := b.Now(diagnose.SignalProduceLocalP50); !known {
		o.Missing = append(o.Missing, "percentiles of Produce requests: a slow disk keeps handlers busy too")
	}

	if len(b.Gauge(diagnose.SignalHandlerIdle)) == 0 {
		o.Missing = append(o.Missing, "how busy its request handlers are: percentiles remember a queue that has gone")
	}
	if !f.Evidence.Cluster.Usable() {
		o.Missing = append(o.Missing, "which partitions it leads, and their ISRs")
	}

	var values facts.Values
	values.Text("broker", fmt.Sprint(b.ID))
	values.Text("waits_for", string(worst.at))

	if n, err := strconv.Atoi(b.Settings[threadSettings[worst.at]].Value); err == nil {
		values.Count("threads", n)
		values.Count("more_threads", 2*n)
	}

	if peer := findStrainedBroker(f); worst.at == atFollowers && peer != nil {
		o.Summary += fmt.Sprintf(" Broker %d is slow itself.", peer.ID)
		o.Aside = f.Evidence.Target.Broker == nil
	}

	a := f.Evidence.Basics.Activity
	if i := slices.IndexFunc(a.Traffic, func(t diagnose.TopicTraffic) bool { return t.Broker == b.ID }); i >= 0 {
		t := a.Traffic[i]
		o.Citations = append(o.Citations, facts.Cite(fmt.Sprintf("basics.activity.traffic[%d]", i), fmt.Sprintf("its busiest topic is %s, at %s/s", t.Topic, say.Bytes(t.BytesPerSecond)), a.TrafficReading))
		if t.Share >= 0.5 && worst.at != atMachine {
			o.Summary += fmt.Sprintf(" Topic %s brings %s of its incoming bytes.", t.Topic, say.Percent(t.Share))
			values.Text("topic", t.Topic)
		}
	}

	leaders, skewed := compareLeaders(f, b)
	if leaders != "" {
		o.Citations = append(o.Citations, facts.Cite(b.Path("leading"), leaders, f.Evidence.Cluster.Reading))
	}

	if skewed {
		o.Summary += " " + say.Upper(leaders) + "."
		o.Citations[len(o.Citations)-1].Restated = true
	}

	o.Facts = slices.Concat(values, facts.Values{diagnose.FactYes("skewed", skewed)})
	return o
}

// findStrainedBroker finds a broker that is slow for another reason than its followers. The leaders that it follows
// wait for it.
func findStrainedBroker(f *facts.Facts) *facts.Broker {
	for _, b := range f.Brokers {
		if len(health.MeasureSlowness(b).Fencings) > 0 {
			return b
		}

		if l, ok := measureLoad(b); ok {
			if s := l.listStrains(); len(s) > 0 && !s[0].mild && s[0].at != atFollowers {
				return b
			}
		}
	}

	return nil
}

// compareLeaders words how many partitions the broker leads against its peers' average; skewed says that it leads far
// more.
func compareLeaders(f *facts.Facts, b *facts.Broker) (words string, skewed bool) {
	peers := 0
	led := 0
	for _, p := range f.Brokers {
		if p != b && p.Leading != nil {
			peers++
			led += *p.Leading
		}
	}

	if peers == 0 || b.Leading == nil {
		return "", false
	}

	own := *b.Leading
	usual := led / peers

	return fmt.Sprintf("it leads %s, its peers average %s", say.Plural(own, "partition", "partitions"), say.Count(usual)), own >= max(usual*3/2, usual+10)
}
