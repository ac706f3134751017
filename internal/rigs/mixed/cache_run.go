package mixed

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// CacheRun is what PlayCache did, what was true, and what Slack showed.
type CacheRun struct {
	kafka string
	start time.Time
	until Seconds

	phases []phaseStart
	// restarts has the moment of each SIGTERM, and returns when that broker led its partitions again.
	restarts, returns []Seconds
	notes             []passage
	// advice says where the slots of the last fix came from.
	advice string

	samples []cacheSample
	channel []version
	answers []cacheAnswer
}

type phaseStart struct {
	name phaseName
	at   Seconds
}

// Report has the outcome of each check, and its misses.
func (r CacheRun) Report() string {
	var out strings.Builder
	fmt.Fprintf(&out, "Kafka %s, %d s played; %s\n", r.kafka, r.until, cmp.Or(r.advice, "no advice was followed yet"))

	for _, bar := range r.Score() {
		fmt.Fprintf(&out, "%s: %s (%d of %d)\n", bar.formatOutcome(), bar.Demand, bar.Cases-len(bar.Misses), bar.Cases)
		for _, miss := range bar.Misses {
			fmt.Fprintf(&out, "    %s\n", miss)
		}
	}
	return out.String()
}

// tellChannel is what everybody sees in Slack, between the rig's acts.
func (r CacheRun) tellChannel() string {
	return r.tell(slices.Concat(r.notes, r.listMessages()))
}

// tellAll adds the truth and the private answers.
func (r CacheRun) tellAll() string {
	return r.tell(slices.Concat(r.notes, r.listTruth(), r.listMessages(), r.listAnswers()))
}

func (r CacheRun) tell(passages []passage) string {
	slices.SortStableFunc(passages, func(a, b passage) int { return cmp.Compare(a.at, b.at) })

	var out strings.Builder
	fmt.Fprintf(&out, "# Kafka %s, in seconds since %s\n", r.kafka, r.start.UTC().Format("15:04:05 UTC"))

	for _, p := range passages {
		clock := r.start.Add(p.at.duration()).UTC().Format(time.TimeOnly)
		fmt.Fprintf(&out, "\n%s[%d s, %s] %s\n", p.indent, p.at, clock, strings.Join(p.lines, "\n"+p.indent))
	}
	return out.String()
}

func (r CacheRun) listMessages() (passages []passage) {
	for i, t := range splitThreads(r.channel) {
		for _, card := range t.cards {
			caption := describeVersion(card, fmt.Sprintf("card of thread %d", i+1))
			passages = append(passages, passage{card.At, "", append([]string{caption}, card.Lines...)})
		}
		for _, reply := range t.replies {
			caption := describeVersion(reply, fmt.Sprintf("reply in thread %d", i+1))
			passages = append(passages, passage{reply.At, "    ", append([]string{caption}, reply.Lines...)})
		}
	}
	return passages
}

func describeVersion(v version, what string) string {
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

func (r CacheRun) listAnswers() (passages []passage) {
	for _, answer := range r.answers {
		lines := append([]string{"/kafka-diagnose " + answer.question}, answer.Lines...)
		if len(answer.Lines) == 0 {
			lines = append(lines, "(no answer)")
		}
		passages = append(passages, passage{answer.At, "  ? ", lines})
	}
	return passages
}

// listTruth takes the first sample of each minute.
func (r CacheRun) listTruth() (passages []passage) {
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

		passages = append(passages, passage{sample.at, "  = ", lines})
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
