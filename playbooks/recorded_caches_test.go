package playbooks

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/cardtest"
)

// recordedCache is a real broker with 910 to 3,010 consumers, and the answer that it must get.
type recordedCache struct {
	name, evidence string
	// change varies the recording. The broker is the one that has the consumers.
	change func(*diagnose.Evidence, *diagnose.Broker)

	class      diagnose.Class
	confidence diagnose.Confidence
	urgency    diagnose.Urgency
	says       string
	// step is the first step, and slots the size that it sets, if any.
	step, slots string
}

// fillAdvisedCache makes a full cache of 2,000 slots one of 10,000.
func fillAdvisedCache(_ *diagnose.Evidence, broker *diagnose.Broker) {
	const factor = 5

	broker.Slots.Value = "10000"
	for _, series := range broker.Signals[diagnose.SignalSessions].Series {
		for i := range series.Samples {
			series.Samples[i].V *= factor
		}
	}
}

var recordedCaches = []recordedCache{
	{
		name: "three times as many clients as slots", evidence: "three-times",
		class: diagnose.CacheThrash, confidence: diagnose.Confirmed, urgency: diagnose.CanWait,
		says: "At least 1,141 clients share 1,000 slots", step: "raise-slots", slots: "10000",
	},
	{
		name: "thrashing after too small a fix", evidence: "relapse",
		class: diagnose.CacheThrash, confidence: diagnose.Likely, urgency: diagnose.CanWait,
		says: "price-* (600)", step: "raise-slots", slots: "10000",
	},
	{
		name: "thrashing without connection metrics", evidence: "no-connections",
		class: diagnose.CacheThrash, confidence: diagnose.Likely, urgency: diagnose.CanWait,
		says: "6 MB of heap", step: "raise-slots", slots: "10000",
	},
	{
		name: "a silent overflow", evidence: "silent",
		class: diagnose.CacheNearLimit, confidence: diagnose.Likely, urgency: diagnose.CanWait,
		says: "I can't tell whether clients are refused", step: "add-slots-to-be-safe", slots: "10000",
	},
	{
		name: "a silent overflow without connection metrics", evidence: "silent",
		change: func(_ *diagnose.Evidence, broker *diagnose.Broker) {
			broker.Demand.Status = diagnose.StatusOK
			broker.Demand.Connections = -1
		},
		class: diagnose.CacheNearLimit, confidence: diagnose.Likely, urgency: diagnose.CanWait,
		says: "I can't tell whether clients are refused", step: "add-slots-to-be-safe", slots: "10000",
	},
	{
		name: "a full cache whose consumers may use no sessions", evidence: "silent",
		change: func(_ *diagnose.Evidence, broker *diagnose.Broker) {
			broker.Demand.Consumers = 2500
			broker.Demand.Unidentified = new(2500)
		},
		class: diagnose.CacheNearLimit, confidence: diagnose.Likely, urgency: diagnose.CanWait,
		says: "I can't tell whether clients are refused", step: "add-slots-to-be-safe", slots: "10000",
	},
	{
		name: "a full cache of the advised size", evidence: "silent", change: fillAdvisedCache,
		class: diagnose.CacheNearLimit, confidence: diagnose.Likely, urgency: diagnose.UrgencyUnknown,
		says: "I can't tell whether clients are refused", step: "clients-outside-groups",
	},
	{
		name: "a burst in a cache that is nearly full", evidence: "burst-near-limit",
		class: diagnose.RestartBurst, confidence: diagnose.Provisional, urgency: diagnose.NothingToDo,
		says: "Don't add cache slots because of this burst", step: "wait",
	},
	{
		name: "an alert on that burst", evidence: "burst-near-limit",
		change: func(evidence *diagnose.Evidence, _ *diagnose.Broker) {
			evidence.ErrorName = ""
			evidence.Trigger = &diagnose.Trigger{AlertName: "KafkaFetchSessionErrors", StartsAt: evidence.At}
		},
		class: diagnose.CacheNearLimit, confidence: diagnose.Confirmed, urgency: diagnose.CanWait,
		says: "harmless errors, which more slots won't prevent", step: "plan-slots", slots: "10000",
	},
	{
		name: "no metrics and unknown libraries", evidence: "no-prometheus",
		class: diagnose.CacheSaturated, confidence: diagnose.Open, urgency: diagnose.CanWait,
		says: "may be full", step: "raise-slots", slots: "10000",
	},
	{
		name: "no metrics and known libraries", evidence: "no-prometheus",
		change: func(_ *diagnose.Evidence, broker *diagnose.Broker) { broker.Demand.Unidentified = new(0) },
		class:  diagnose.CacheSaturated, confidence: diagnose.Likely, urgency: diagnose.CanWait,
		says: "is probably full", step: "raise-slots", slots: "10000",
	},
	{
		name: "no metrics and error 70", evidence: "no-prometheus",
		change: func(evidence *diagnose.Evidence, broker *diagnose.Broker) {
			evidence.ErrorName = diagnose.FetchSessionIDNotFound
			broker.Demand.Unidentified = new(0)
		},
		class: diagnose.CacheThrash, confidence: diagnose.Likely, urgency: diagnose.CanWait,
		says: "is probably thrashing", step: "raise-slots", slots: "10000",
	},
	{
		name: "no metrics and few slots left", evidence: "no-prometheus",
		change: func(_ *diagnose.Evidence, broker *diagnose.Broker) { broker.Demand.Consumers = 840 },
		class:  diagnose.CacheNearLimit, confidence: diagnose.Open, urgency: diagnose.CanWait,
		says: "may be nearly full", step: "plan-slots", slots: "10000",
	},
	{
		name: "no metrics and the consumers of a broker that restarts", evidence: "no-prometheus",
		change: func(evidence *diagnose.Evidence, broker *diagnose.Broker) {
			evidence.ErrorName = diagnose.FetchSessionIDNotFound
			broker.Demand.PreferredConsumers = new(570)
		},
		class: diagnose.Undecided, confidence: diagnose.Open, urgency: diagnose.UrgencyUnknown,
		says: "I can't see whether broker 2 sent", step: "connect-prometheus",
	},
	{
		name: "an alert without Prometheus", evidence: "alert-without-prometheus",
		class: diagnose.UnexplainedAlert, confidence: diagnose.Open, urgency: diagnose.UrgencyUnknown,
		says: "I can't see the fetch sessions", step: "connect-prometheus",
	},
	{
		name: "an alert with the threshold of a smaller cache", evidence: "old-threshold",
		class: diagnose.UnexplainedAlert, confidence: diagnose.Open, urgency: diagnose.UrgencyUnknown,
		says: "1,225 of 20,000 slots are in use", step: "raise-the-threshold",
	},
	{
		name: "that alert while the broker's series aren't found", evidence: "old-threshold",
		change: func(evidence *diagnose.Evidence, _ *diagnose.Broker) { evidence.Brokers[0].Signals = nil },
		class:  diagnose.UnexplainedAlert, confidence: diagnose.Open, urgency: diagnose.UrgencyUnknown,
		says: "1,225 of 20,000 slots are in use", step: "raise-the-threshold",
	},
	{
		name: "that alert after the sessions have fallen", evidence: "old-threshold",
		change: func(evidence *diagnose.Evidence, _ *diagnose.Broker) {
			evidence.Brokers[0].Signals = nil
			evidence.Alert.Value = new(678.0)
		},
		class: diagnose.UnexplainedAlert, confidence: diagnose.Open, urgency: diagnose.UrgencyUnknown,
		says: "678 of 20,000 slots are in use", step: "raise-the-threshold",
	},
	{
		name: "that alert after the restart that added the slots", evidence: "old-threshold-after-restart",
		class: diagnose.UnexplainedAlert, confidence: diagnose.Open, urgency: diagnose.UrgencyUnknown,
		says: "of 10,000 slots are in use", step: "raise-the-threshold",
	},
}

func TestRecordedCachesGetTheirCauseAndSize(t *testing.T) {
	t.Parallel()

	for _, c := range recordedCaches {
		t.Run(c.name, func(t *testing.T) {
			evidence := readEvidenceFile(t, recordings+"caches/"+c.evidence+".json.gz")
			if c.change != nil {
				c.change(&evidence, &evidence.Brokers[1])
			}

			diagnosis := rules.Classify(evidence, diagnose.DefaultLimits())
			lead := diagnosis.Primary()
			if lead.Class != c.class || lead.Confidence != c.confidence || lead.Urgency != c.urgency {
				t.Fatalf("%s, %s, %s: %s", lead.Class, lead.Confidence, lead.Urgency, lead.Headline)
			}

			step, hasStep := defaultSet(t).Next(diagnosis, nil)
			if !hasStep {
				t.Fatal("no step")
			}

			_, slots, _ := strings.Cut(step.View.Command, diagnose.SettingCacheSlots+"=")
			if step.ID != c.step || slots != c.slots {
				t.Errorf("step %s sets %q slots, want %s and %q", step.ID, slots, c.step, c.slots)
			}

			answer := cardtest.Show(wording.Answer(wording.View{Diagnosis: &diagnosis, Step: step}))
			if !strings.Contains(answer, c.says) {
				t.Errorf("the answer lacks %q:\n%s", c.says, answer)
			}
		})
	}
}

// Groups explain only half of this cache, and people still ask who takes the slots.
func TestSlotTakersAreKnownWhereGroupsDontFillTheCache(t *testing.T) {
	t.Parallel()

	evidence := readEvidenceFile(t, recordings+"caches/relapse.json.gz")
	lead := rules.Classify(evidence, diagnose.DefaultLimits()).Primary()

	if takers, _ := lead.Fact("top_clients"); !strings.HasPrefix(takers.Text, "price-* (600)") {
		t.Errorf("top_clients is %q, want price-* (600) first", takers.Text)
	}
}
