package fetchcache

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// Run is what Play did, what was true, and what Slack showed.
type Run struct {
	kafka string
	start time.Time
	until stage.Seconds

	phases []phaseStart
	// restarts has the moment of each SIGTERM, and returns when that broker led its partitions again.
	restarts, returns []stage.Seconds
	notes             []stage.Passage
	// advice says where the slots of the last fix came from.
	advice string

	samples []cacheSample
	channel []stage.Version
	answers []cacheAnswer
}

type phaseStart struct {
	name phaseName
	at   stage.Seconds
}

// Report has the outcome of each check, and its misses.
func (r Run) Report() string {
	var out strings.Builder
	fmt.Fprintf(&out, "Kafka %s, %d s played; %s\n", r.kafka, r.until, cmp.Or(r.advice, "no advice was followed yet"))

	for _, bar := range r.Score() {
		fmt.Fprintf(&out, "%s: %s (%d of %d)\n", bar.FormatOutcome(), bar.Demand, bar.Cases-len(bar.Misses), bar.Cases)
		for _, miss := range bar.Misses {
			fmt.Fprintf(&out, "    %s\n", miss)
		}
	}
	return out.String()
}

// tellChannel is what everybody sees in Slack, between the rig's acts.
func (r Run) tellChannel() string {
	return r.tell(slices.Concat(r.notes, r.listMessages()))
}

// tellAll adds the truth and the private answers.
func (r Run) tellAll() string {
	return r.tell(slices.Concat(r.notes, r.listTruth(), r.listMessages(), r.listAnswers()))
}

func (r Run) tell(passages []stage.Passage) string {
	slices.SortStableFunc(passages, func(a, b stage.Passage) int { return cmp.Compare(a.At, b.At) })

	var out strings.Builder
	fmt.Fprintf(&out, "# Kafka %s, in seconds since %s\n", r.kafka, r.start.UTC().Format("15:04:05 UTC"))

	for _, p := range passages {
		clock := r.start.Add(p.At.Duration()).UTC().Format(time.TimeOnly)
		fmt.Fprintf(&out, "\n%s[%d s, %s] %s\n", p.Indent, p.At, clock, strings.Join(p.Lines, "\n"+p.Indent))
	}
	return out.String()
}

func (r Run) listMessages() (passages []stage.Passage) {
	for i, t := range stage.SplitThreads(r.channel) {
		for _, card := range t.Cards {
			caption := describeVersion(card, fmt.Sprintf("card of thread %d", i+1))
			passages = append(passages, stage.Passage{At: card.At, Indent: "", Lines: append([]string{caption}, card.Lines...)})
		}
		for _, reply := range t.Replies {
			caption := describeVersion(reply, fmt.Sprintf("reply in thread %d", i+1))
			passages = append(passages, stage.Passage{At: reply.At, Indent: "    ", Lines: append([]string{caption}, reply.Lines...)})
		}
	}
	return passages
}

func describeVersion(v stage.Version, what string) string {
	switch {
	case v.Deleted:
		return what + ", deleted"
	case v.Edit:
		return what + ", edited"
	case v.Mentions:
		return what + ", with a mention"
	}
	return what
}

func (r Run) listAnswers() (passages []stage.Passage) {
	for _, answer := range r.answers {
		lines := append([]string{"/kafka-diagnose " + answer.question}, answer.Lines...)
		if len(answer.Lines) == 0 {
			lines = append(lines, "(no answer)")
		}
		passages = append(passages, stage.Passage{At: answer.At, Indent: "  ? ", Lines: lines})
	}
	return passages
}

// listTruth takes the first sample of each minute.
func (r Run) listTruth() (passages []stage.Passage) {
	var previous cacheSample

	for _, sample := range r.samples {
		if sample.at/60 == previous.at/60 {
			continue
		}

		lines := []string{"the truth; evictions and errors count from the broker's start"}
		for _, id := range slices.Sorted(maps.Keys(sample.brokers)) {
			broker := sample.brokers[id]
			logged := broker.logged - previous.brokers[id].logged
			lines = append(lines, fmt.Sprintf("broker %d: %s; %d new log lines", id, broker.describe(), logged))
		}

		passages = append(passages, stage.Passage{At: sample.at, Indent: "  = ", Lines: lines})
		previous = sample
	}
	return passages
}

func (b brokerTruth) describe() string {
	if !b.answers {
		return "no metrics"
	}
	return fmt.Sprintf("%d sessions in %d slots, demand %d, %d evictions, %d errors",
		b.sessions, b.slots, b.demand, b.evictions, b.errors)
}
