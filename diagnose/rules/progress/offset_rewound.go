package progress

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func offsetRewoundRule(all *tables) facts.Rule {
	return facts.Rule{Judge: all.judgeEachGroup(judgeRewound), Signs: []diagnose.SignKind{diagnose.SignRewound, diagnose.SignBehind}, Rule: diagnose.Rule{
		Class: diagnose.OffsetRewound,
		Needs: []diagnose.Need{diagnose.NeedLag, diagnose.NeedOffsets},
		Conditions: []string{
			"a commit is lower than the one before, by more than is written in 30 s, and by 50 records in all",
			"that was in the window, or the group has not yet reached its former offset",
		},
		Corroboration: []string{"the commit itself was read"},
		Source:        "the coordinator accepts any offset from a member, and from an admin client while the group is empty",
		Explains:      []diagnose.Class{diagnose.LagStableGroup, diagnose.HotPartition, diagnose.RollingDeploy},
		Provides: withScopeFacts(
			diagnose.FactSpec{Name: "rewound_at", Unit: diagnose.UnitTime, Meaning: "when, at the latest"},
			diagnose.FactSpec{Name: "records", Unit: diagnose.UnitCount, Meaning: "how many records are read again"},
			diagnose.FactSpec{Name: "replayed", Unit: diagnose.UnitText, Meaning: "yes when the group has passed its former offsets again", Optional: true},
		),
	}}
}

func judgeRewound(t *table) diagnose.Outcome {
	s, rewound := t.health.Sign(diagnose.SignRewound)
	if !rewound {
		if o, blind := t.checkCommitHistory(); blind {
			return o
		}
		return diagnose.Excluded("no committed offset went back")
	}

	rows := putFirst(s.Partition, t.filterRows(func(r row) bool {
		j := r.measured.LastJump()
		return j.To < j.From || r.TopicPartition == s.Partition
	}))

	r, w := rows[0], health.Describe(t.health.Subject, s, t.f.At())
	o := t.newOutcome(rows[:min(len(rows), s.Count)], describeJump)
	o.At = s.Since
	o.Headline = w.Headline
	o.Past = w.Headline
	o.SoFar = w.Detail
	o.Facts = append(o.Facts, diagnose.FactTime("rewound_at", s.Since), diagnose.FactCount("records", float64(s.Records)))

	if !slices.ContainsFunc(rows, func(r row) bool { return r.Committed < r.measured.LastJump().From }) {
		o.SoFar = "After " + say.Clock(s.Since) + ", " + say.Plural(s.Records, "record was", "records were") + " processed a second time. That is over, and none is lost."
		o.Facts = append(o.Facts, diagnose.FactYes("replayed", true))
	}

	if _, seen := diagnose.LastCommit(t.g); !t.g.History.Usable() || !seen {
		if slices.ContainsFunc(t.f.Past, func(p facts.GroupPast) bool { return p.Group == t.g.ID && p.Last != nil }) {
			o.Alternatives = []diagnose.Alternative{{Class: diagnose.SessionTimeout, Because: "it lost a member, and an evicted one may commit old offsets as it rejoins"}}
		}
	}

	if r.Jump.At.IsZero() {
		o.Missing = []string{"the rewinding commit itself: it may have gone further"}
	}

	return o
}

func describeJump(r row) string {
	j := r.measured.LastJump()
	return "the committed offset went from " + say.Count(j.From) + " back to " + say.Count(j.To)
}
