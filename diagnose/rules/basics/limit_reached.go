package basics

import (
	"fmt"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func limitReachedRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.LimitReached,
		Needs: []diagnose.Need{diagnose.NeedAdmin},
		Conditions: []string{
			"a group has as many members as group.max.size or group.consumer.max.size allows",
			"or a log names a limit: group size, open files, fetch size, or a timeout",
		},
		Source:   "KIP-389; measured on 3.9.2: the next consumer ends with GROUP_MAX_SIZE_REACHED",
		Provides: []diagnose.FactSpec{reasonFact, {Name: "setting", Unit: diagnose.UnitText, Meaning: "the broker setting that limits a full group", Optional: true}},
	}, Judge: judgeFullGroups}
}

// judgeFullGroups finds groups that have as many members as their broker allows. Whoever comes
// next is refused, and nothing but its own log says so.
func judgeFullGroups(f *facts.Facts) []diagnose.Outcome {
	var out []diagnose.Outcome
	for _, g := range f.GroupsAsked() {
		st, ok := diagnose.LatestState(g)
		b := f.Broker(g.Coordinator)
		if !ok || !g.Reading.OK() || b == nil || f.OutOfScope(facts.OfGroup(g.ID)) {
			continue
		}

		name := "group.max.size"
		if g.Protocol == "consumer" {
			name = "group.consumer.max.size"
		}

		limit := b.Settings[name]
		most, err := strconv.Atoi(limit.Value)
		if err != nil || !limit.Usable() || most <= 0 || len(st.Members) < most {
			continue
		}

		out = append(out, diagnose.Outcome{
			Answer:  diagnose.Yes,
			Subject: facts.OfGroup(g.ID), Headline: "Group " + g.ID + " is full: no more consumers can join", Urgency: diagnose.Today,
			Facts:     []diagnose.Fact{diagnose.FactText("setting", name)},
			Summary:   fmt.Sprintf("It has %s, and %s=%d. Any further one gets GROUP_MAX_SIZE_REACHED.", say.Plural(len(st.Members), "consumer", "consumers"), name, most),
			Citations: []diagnose.Citation{facts.Restated(facts.Cite(b.Path("settings."+name), name+"="+limit.Value, limit.Reading))},
			Decides:   "whether more consumers were started: their logs say GROUP_MAX_SIZE_REACHED",
		})
	}

	return out
}
