package rules

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

type evidenceEdit func(*diagnose.Evidence)

// setEpisodes gives a signal of every broker a value, which then rises steadily.
func setEpisodes(signal diagnose.Signal, value, perSecond float64) evidenceEdit {
	return func(e *diagnose.Evidence) {
		for _, b := range e.Brokers {
			for _, s := range b.Signals[signal].Series {
				for i, x := range s.Samples {
					s.Samples[i].V = value + perSecond*x.T.Sub(s.Samples[0].T).Seconds()
				}
			}
		}
	}
}

func fireAlertOn(expression string) evidenceEdit {
	return func(e *diagnose.Evidence) {
		e.Trigger = &diagnose.Trigger{AlertName: "SiteRule", Expression: expression, StartsAt: e.At}
	}
}

// Each row varies a recording. The card leads with the class and says the words; with no
// words, the class must not be found.
func TestBrokerAndTopicFaults(t *testing.T) {
	type edits = []evidenceEdit
	const busy = "broker-overloaded/near-busy"
	loadAlert := fireAlertOn("kafka_network_socketserver_networkprocessoravgidlepercent < 0.3")
	noWatcher := func(e *diagnose.Evidence) { e.Basics.Activity.Drops, e.Basics.Activity.Unclean.Changes = nil, nil }
	restarted := func(e *diagnose.Evidence) {
		samples := e.Brokers[2].Signals[diagnose.SignalProcessStart].Series[0].Samples
		for i, s := range samples {
			if start := e.At.Add(-time.Minute); s.T.After(start) {
				samples[i].V = float64(start.Unix())
			}
		}
	}
	for name, c := range map[string]struct {
		recording string
		edits     edits
		says      string
	}{
		"slow disk":            {"broker-overloaded/slow-disk", edits{loadAlert}, "Broker 2 is slow: requests wait for the disk"},
		"queue":                {"broker-overloaded/one-handler", nil, "476 ms for request handlers"},
		"busiest topic":        {"broker-overloaded/slow-follower", nil, "for followers (median RemoteTimeMs). Topic clicks-"},
		"skew":                 {"broker-overloaded/slow-disk", edits{func(e *diagnose.Evidence) { e.Brokers[1].Leading = new(90) }}, "It leads 90 partitions"},
		"idle, old percentile": {"broker-overloaded/slow-follower", edits{setEpisodes(diagnose.SignalProduceRequests, 900, 0), loadAlert}, ""},
		"queue has gone":       {busy, edits{setEpisodes(diagnose.SignalProduceQueueP50, 2000, 0)}, ""},
		"GC":                   {busy, edits{setEpisodes(diagnose.SignalBrokerGC, 0, 0.2)}, "Garbage collection takes 40 %"},
		"network threads":      {busy, edits{setEpisodes(diagnose.SignalProduceResponseP50, 400, 0)}, "400 ms for network threads"},
		"busy":                 {busy, edits{setEpisodes(diagnose.SignalHandlerIdle, 2e9, 0.2e9)}, ""},
		"busy and alerted":     {busy, edits{setEpisodes(diagnose.SignalHandlerIdle, 2e9, 0.2e9), setEpisodes(diagnose.SignalProduceRequests, 0, 0), loadAlert}, "near its capacity"},
		"beside a controller":  {busy, edits{setEpisodes(diagnose.SignalHandlerIdle, 100e9, 1.02e9), setEpisodes(diagnose.SignalProduceRequests, 0, 0)}, "98 % busy"},
		"ratio for a count":    {busy, edits{setEpisodes(diagnose.SignalHandlerIdle, 0.99, 0)}, ""},

		"follower":           {"isr-flapping/follower", edits{fireAlertOn("rate(kafka_server_replicamanager_isrshrinks_total[5m]) > 0")}, "Broker 3 keeps dropping out"},
		"follower, unseen":   {"isr-flapping/follower", edits{noWatcher}, "ISRs keep shrinking"},
		"leader":             {"isr-flapping/leader", edits{noWatcher, setEpisodes(diagnose.SignalProduceRequests, 0, 0)}, "Broker 2 keeps losing followers"},
		"leader, few drops":  {"isr-flapping/leader-few-drops", nil, "Broker 2 keeps losing followers"},
		"crash loop":         {"isr-flapping/follower", edits{func(e *diagnose.Evidence) { e.Basics.Absent = []diagnose.AbsentBroker{{ID: 4}} }}, ""},
		"flaps of a restart": {"isr-flapping/follower", edits{restarted}, ""},

		"election":         {"unclean-election/former-leader-offline", edits{fireAlertOn("kafka_controller_controllerstats_uncleanleaderelections_total > 0")}, "Broker 2 is offline and may still have them"},
		"reassignment":     {"unclean-election/reassignment-counted", nil, "no topic allows one. Kafka also counts a reassignment"},
		"election, unseen": {"unclean-election/former-leader-offline", edits{noWatcher}, "Unclean election: payments-"},

		"rejected":         {"topic-silent/rejected", nil, "MESSAGE_TOO_LARGE"},
		"old timestamps":   {"topic-silent/stopped", edits{func(e *diagnose.Evidence) { e.Basics.Activity.Writes.Accepted = true }}, ""},
		"job, but alerted": {"topic-silent/near-periodic", edits{fireAlertOn("rate(kafka_server_brokertopicmetrics_messagesin_total[2m]) == 0")}, "no write for 2 minutes"},

		"largest topic": {"disk-full/one-topic", nil, "takes 249 MB (retention 7 days)"},
	} {
		if !sample.Has(name, 3) {
			continue
		}
		e := evidencetest.CaseNamed(t, c.recording)
		for _, edit := range c.edits {
			edit(&e)
		}
		class, _, _ := strings.Cut(c.recording, "/")
		d := Classify(e, diagnose.DefaultLimits())
		at := slices.IndexFunc(d.Findings, func(f diagnose.Finding) bool { return string(f.Class) == class })
		if card := d.Primary().Headline + ". " + d.Primary().Summary; c.says == "" && at >= 0 || c.says != "" && (at != 0 || !strings.Contains(card, c.says)) {
			t.Errorf("%s: %v says %q, want %q", name, evidencetest.Verdicts(d), card, c.says)
		}
	}
}

func TestOfflineFormerLeaderIsMarked(t *testing.T) {
	d := Classify(evidencetest.CaseNamed(t, "unclean-election/former-leader-offline"), diagnose.DefaultLimits())
	if !slices.ContainsFunc(d.Findings, func(f diagnose.Finding) bool {
		_, diverged := f.Fact("diverged")
		return diverged && f.Class == diagnose.BrokerDown
	}) {
		t.Errorf("%v: broker-down would advise starting it", evidencetest.Verdicts(d))
	}
}

// A group's own fault stays first beside a slow, flapping broker and an unclean election.
func TestBrokerTroubleLeavesTheLeadToAGroup(t *testing.T) {
	tried := 0
	for _, c := range evidencetest.Corpus(t) {
		if c.Primary != diagnose.PollInterval && c.Primary != diagnose.LagStableGroup || !c.Ev.Cluster.Usable() {
			continue
		}
		align := func(name string) diagnose.Evidence {
			e := evidencetest.CaseNamed(t, name)
			return shifted(e, c.Ev.At.Sub(e.At))
		}
		e, troubled := evidencetest.LightClone(c.Ev), align("isr-flapping/leader").Brokers[1]
		troubled.ID = 99
		e.Brokers, e.Basics.Activity = append(e.Brokers, troubled), align("unclean-election/former-leader-offline").Basics.Activity
		for _, group := range []string{c.Ev.Target.Group, ""} {
			e.Target.Group, c.Ev.Target.Group = group, group
			want := Classify(c.Ev, diagnose.DefaultLimits()).Primary().Class
			if d := Classify(e, diagnose.DefaultLimits()); d.Primary().Class != want {
				t.Errorf("%s, asked about %q: %v", c.Name, group, evidencetest.Verdicts(d))
			}
		}
		if tried++; tried == sample.Size(5, 2) {
			return
		}
	}
	t.Fatalf("only %d cases", tried)
}

func TestUnreadDisksAreNamed(t *testing.T) {
	e := evidencetest.Clone(evidencetest.CaseNamed(t, "offset-out-of-range/near-healthy"))
	e.Basics.Disks, e.Basics.DisksReading = nil, diagnose.Reading{Status: diagnose.StatusUnsupported, Source: "kafka: DescribeLogDirs"}
	if f := Classify(e, diagnose.DefaultLimits()).Primary(); !slices.Contains(f.Missing, "the brokers' disks (not possible here)") {
		t.Errorf("%s misses %q", f.Class, f.Missing)
	}
}
