package lint

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"
)

var advisedNumber = regexp.MustCompile(`([a-z]+(?:\.[a-z]+)+)=(\d+)`)

func checkText(t *testing.T, kind Kind, text string, options Options) []Finding {
	t.Helper()

	doc, err := Parse("f.properties", []byte(text), kind)
	if err != nil {
		t.Fatal(err)
	}

	return Check(doc, options)
}

// applyFixes appends each setting that the findings advise. The later line counts.
func applyFixes(text string, findings []Finding) string {
	for _, finding := range findings {
		fix := strings.Replace(finding.Fix, "45 s is Kafka's default", "session.timeout.ms=45000", 1)
		for _, line := range advisedNumber.FindAllString(fix, -1) {
			text += "\n" + line
		}
	}

	return text
}

func TestClientsStartWithTheAdvisedTimeouts(t *testing.T) {
	var files []string
	for _, sessionMS := range []int{45, 7000, 30_000, 2_000_000} {
		for _, pollMS := range []int{4000, 12_000, 300_000} {
			files = append(files, fmt.Sprintf("session.timeout.ms=%d\nmax.poll.interval.ms=%d", sessionMS, pollMS))
		}
	}

	allBounds := []Bounds{{}, {MinMS: 6000, MaxMS: 30_000}, {MinMS: 60_000, MaxMS: 90_000}}
	for _, kind := range []Kind{Java, Librdkafka} {
		for _, bounds := range allBounds {
			for _, file := range files {
				options := Options{Bounds: bounds}
				fixed := applyFixes(file, checkText(t, kind, file, options))

				for _, finding := range checkText(t, kind, fixed, options) {
					if finding.Severity == Error || finding.Check == "session-poll" {
						t.Errorf("%s, %+v, fixed to\n%s\n%s", kind, bounds, fixed, finding.Message)
					}
				}
			}
		}
	}
}

func TestBrokerStartsWithTheAdvisedHeartbeat(t *testing.T) {
	const file = "group.consumer.min.session.timeout.ms=9000\ngroup.consumer.session.timeout.ms=9000"

	options := Options{Version: Version{4, 0}}
	fixed := applyFixes(file, checkText(t, Broker, file, options))

	for _, finding := range checkText(t, Broker, fixed, options) {
		t.Errorf("fixed to\n%s\n%s", fixed, finding.Message)
	}
}

func TestFixForASlowRecord(t *testing.T) {
	const offload = "turn off auto-commit (enable.auto.commit=false), commit only what was processed, and then take"

	for _, c := range []struct {
		file      string
		perRecord time.Duration
		want      string
	}{
		{"group.id=g", time.Hour, "max.poll.interval.ms=7200000 or more (1 h × 2), or " + offload},
		{"max.poll.interval.ms=10000", 9 * time.Second, "max.poll.interval.ms=45000 or more (as long as the session)"},
		{"group.id=g", 13 * time.Hour, offload},
	} {
		got := ""
		for _, finding := range checkText(t, Librdkafka, c.file, Options{PerRecord: c.perRecord}) {
			if finding.Check == "poll-budget" {
				got = finding.Fix
			}
		}

		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%s at %s a record: %q, want %q", c.file, c.perRecord, got, c.want)
		}
	}
}
