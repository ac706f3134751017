package rules

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// listRepeatedStalls words the groups whose short stalls add up.
func listRepeatedStalls(f *facts.Facts) (out []anomaly) {
	for _, h := range f.Health {
		if _, found := h.Sign(diagnose.SignRepeatedStalls); !found {
			continue
		}

		g := f.SubjectGroup(h.Subject)
		run, _ := timeline.Of(f, g).FindRepeatedStalls()
		n := len(run.Stalls)
		first := run.Stalls[0]
		last := run.Stalls[len(run.Stalls)-1]
		each := (run.Total / time.Duration(n)).Round(5 * time.Second)
		every := (last.From.Sub(first.From) / time.Duration(n-1)).Round(10 * time.Second)
		i := slices.IndexFunc(g.Progress.Partitions, func(p diagnose.PartitionProgress) bool { return p.TopicPartition == run.Partition.TopicPartition })
		seen := fmt.Sprintf("the last time, %s had no commit from %s to %s", run.Partition.Name(), say.Clock(last.From), say.Clock(last.To))
		out = append(out, anomaly{diagnose.ObservedStalls, diagnose.Outcome{
			Subject: h.Subject, At: first.From,
			Headline: say.Upper(h.Subject) + " stalls again and again", Past: say.Upper(h.Subject) + " stalled again and again",
			Summary: fmt.Sprintf("Commits pause for about %s while records wait, about every %s. I sampled %s, which paused %d times since %s.",
				say.Span(each), say.Span(every), run.Partition.Name(), n, say.Clock(first.From)),
			Citations: []diagnose.Citation{facts.Cite(diagnose.PathOfGroup(g.ID, fmt.Sprintf("progress.partitions[%d]", i)), seen, g.Progress.Reading)},
			Missing:   []string{"what its consumers wait for"},
		}})
	}

	return out
}
