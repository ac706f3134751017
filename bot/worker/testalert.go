package worker

import (
	"regexp"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// TestLabel marks an alert that somebody sent to see whether it arrives. Its value names the
// test.
const TestLabel = "kafka_oncall_test"

// TestIncident returns the id of the incident that a test alert becomes. The test finds its message by that id.
func TestIncident(test string) string { return "test-" + test }

var testName = regexp.MustCompile(`^[a-z0-9]{4,20}$`)

// testID returns the name of the test that an alert belongs to, "" for a real alert.
func testID(labels map[string]string) string {
	if id := labels[TestLabel]; testName.MatchString(id) {
		return id
	}
	return ""
}

// TestsWithin is how many tests get a thread in ten minutes. It is a limit because whoever can post alerts can post
// tests.
const TestsWithin = 5

// placeTestAlert opens a thread that only says that the test has arrived: there is no diagnosis, and nobody is
// mentioned.
func (b *Batch) placeTestAlert(all *placements, test string, alert incident.Alert) {
	recentTests := 0
	for _, state := range b.w.index.All() {
		if state.List == incident.KindTest && b.Now.Sub(state.Opened) < threadsWithin {
			recentTests++
		}
	}

	if recentTests >= TestsWithin {
		b.logIgnored(alert, incident.WhyNoThread)
		return
	}

	arrived := arrival{Alert: alert, why: incident.WhyTest}
	all.add(incident.NewList(TestIncident(test), alert.Channel, incident.KindTest), arrived.key(), arrived)
}
