package worker

import (
	"regexp"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// TestLabel marks an alert that somebody sent to see whether it arrives. Its value names the
// test.
const TestLabel = "kafka_oncall_test"

// TestIncident is the id of the incident that a test becomes: by it the message is found.
func TestIncident(test string) string { return "test-" + test }

var testName = regexp.MustCompile(`^[a-z0-9]{4,20}$`)

// testID names the test that an alert is, "" for a real one.
func testID(labels map[string]string) string {
	if id := labels[TestLabel]; testName.MatchString(id) {
		return id
	}
	return ""
}

// TestsWithin is how many tests get a thread in ten minutes: whoever can post alerts can
// post tests.
const TestsWithin = 5

// placeTestAlert opens a thread that says what it is: no diagnosis, and nobody is called.
func (b *Batch) placeTestAlert(groups []*placement, cluster, id string, in incident.Alert) []*placement {
	young := 0
	for _, st := range b.w.index.All() {
		if st.Kind == incident.KindTest && b.Now.Sub(st.Opened) < threadsWithin {
			young++
		}
	}

	if young >= TestsWithin {
		b.logDecision(incident.State{Cluster: cluster}, incident.Decided{Fingerprint: in.Fingerprint, Name: in.Name, Decision: incident.Ignored, Reason: incident.WhyNoThread})
		return groups
	}

	st := incident.NewGathering(TestIncident(id), b.w.Config().ChannelFor(cluster, in), incident.KindTest)
	return addPlacement(groups, st, in, incident.WhyTest, true)
}
