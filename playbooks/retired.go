package playbooks

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"
)

// retiredFacts were offered to playbooks by a release, and no rule provides them now. Users'
// files that name them keep loading. Whoever takes a fact from a rule enters it here.
var retiredFacts = []struct {
	classes        []diagnose.Class
	numbers, texts []string
}{
	{[]diagnose.Class{diagnose.CrashLoop}, nil, []string{"undecided_end"}},
	{[]diagnose.Class{diagnose.RollingDeploy}, nil, []string{"started"}},
	{
		[]diagnose.Class{diagnose.CacheThrash, diagnose.CacheSaturated, diagnose.DeadSessionTurnover, diagnose.FollowerChurn, diagnose.CacheNearLimit, diagnose.LeakingClient},
		[]string{"demand", "full_fetch_percent"},
		[]string{"new_connections"},
	},
	{
		[]diagnose.Class{
			diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.PollInterval, diagnose.PollIntervalStatic,
			diagnose.JoinSyncRace, diagnose.SickLeader, diagnose.RebalanceTimeout, diagnose.RemovedByAdmin, diagnose.RollingDeploy,
		},
		[]string{"delta_low_seconds", "silent_seconds", "partition_count", "leaves", "errors_25", "max_commit_gap_seconds"},
		[]string{"last_commit_at", "returned_at", "partitions", "coordinator"},
	},
	{
		[]diagnose.Class{diagnose.RestartBurst},
		[]string{"leaders", "clients", "sessions", "slots", "capacity", "evictions"},
		[]string{"start_at", "leadership_back_at", "last_error_at"},
	},
	{[]diagnose.Class{diagnose.CacheThrash}, []string{"window_seconds", "since_seconds"}, []string{"likely_clients", "likely_libraries"}},
	{[]diagnose.Class{diagnose.CacheSaturated}, []string{"without_session", "window_seconds"}, nil},
	{[]diagnose.Class{diagnose.DeadSessionTurnover}, []string{"connections_made"}, []string{"evicted"}},
	{[]diagnose.Class{diagnose.FollowerChurn}, nil, []string{"once"}},
	{[]diagnose.Class{diagnose.LeakingClient}, []string{"connections_made"}, []string{"evicted"}},
	{[]diagnose.Class{diagnose.MisroutedSessions}, []string{"errors", "window_seconds"}, nil},
	{[]diagnose.Class{diagnose.SessionsDisabled}, []string{"fetches_per_second"}, nil},
	{[]diagnose.Class{diagnose.SickLeader}, []string{"stuck_seconds", "errors_27"}, nil},
	{[]diagnose.Class{diagnose.RebalanceTimeout}, []string{"held_seconds"}, nil},
	{[]diagnose.Class{diagnose.CoordinatorTrouble}, []string{"errors_25"}, []string{"started_at"}},
	{[]diagnose.Class{diagnose.GroupMetadataLost}, []string{"generation_before", "generation_now", "refused"}, []string{"coordinator"}},
	{[]diagnose.Class{diagnose.StrayCommits}, []string{"per_minute", "groups_there"}, nil},
	{[]diagnose.Class{diagnose.DuplicateStaticID}, nil, []string{"victim"}},
	{[]diagnose.Class{diagnose.LagStableGroup}, []string{"shortfall_percent"}, nil},
	{[]diagnose.Class{diagnose.UnownedPartition}, nil, []string{"offsets"}},
	{[]diagnose.Class{diagnose.StreamsNotReady}, []string{"to_read"}, nil},
	{[]diagnose.Class{diagnose.Undecided}, []string{"window_seconds"}, []string{"down", "candidates"}},
}

// retiredConditions were named in a release's playbook, and no built-in step asks for them now.
var retiredConditions = map[diagnose.Class][]string{
	diagnose.CrashLoop:       {"may_block"},
	diagnose.ProcessReplaced: {"ends_repeatedly"},
}

// lastBranchOfFlat has the playbooks that got their branches after a release, with the branch in which all their paths
// end. A user's new step came last in them, and stays there.
var lastBranchOfFlat = map[diagnose.Class]string{
	diagnose.LagStableGroup: "capacity",
	diagnose.EpochMismatch:  "recurring",
}

// retiredTypes has a value of the right type for each retired fact that the playbook may name.
func (b *playbook) retiredTypes() map[string]any {
	types := map[string]any{}
	for _, r := range retiredFacts {
		if !b.overlay || !slices.Contains(r.classes, b.Class) {
			continue
		}

		for _, name := range r.numbers {
			types[name] = float64(0)
		}

		for _, name := range r.texts {
			types[name] = ""
		}
	}

	if b.overlay {
		for _, name := range retiredConditions[b.Class] {
			types[name] = false
		}
	}

	for name := range b.Conditions {
		delete(types, name)
	}

	return types
}

// derivations work retired facts out from today's, where that is possible.
var derivations = map[string]func(values) (value, bool){
	"demand": deriveDemand,
	"without_session": func(v values) (value, bool) {
		demand, ok := deriveDemand(v)
		capacity, known := v["capacity"]
		return number(diagnose.UnitCount, demand.Number-capacity.Number), ok && known && demand.Number > capacity.Number
	},
	"undecided_end":   func(v values) (value, bool) { return literal("yes"), areCrashesUnconfirmed(v) },
	"may_block":       func(v values) (value, bool) { return truth(areCrashesUnconfirmed(v)), true },
	"ends_repeatedly": func(v values) (value, bool) { return truth(v.has("loop_seconds") || v.has("first_at")), true },
	"once": func(v values) (value, bool) {
		restarts, ok := v["restarts"]
		return chooseText(restarts.Number == 1, "yes", "no"), ok
	},
	"evicted": func(v values) (value, bool) {
		errors, ok := v["errors"]
		return chooseText(errors.Number == 0, "only dead sessions were evicted", "dead sessions were evicted, and "+richtext.FormatNumber(errors.Number)+" in use with them"), ok
	},
	"new_connections": func(v values) (value, bool) {
		rate, ok := v["new_connections_per_second"]
		return chooseText(ok, richtext.FormatNumber(rate.Number)+" new connections a second", "the rate of new connections is not known"), true
	},
}

func areCrashesUnconfirmed(v values) bool { return v["confidence"].Text != string(diagnose.Confirmed) }

func deriveDemand(v values) (value, bool) {
	consumers, ok := v["demand_consumers"]
	return number(diagnose.UnitCount, consumers.Number+v["demand_followers"].Number), ok
}

func chooseText(holds bool, yes, no string) value {
	if holds {
		return value{Unit: unit(diagnose.UnitText), Text: yes, Original: yes}
	}
	return value{Unit: unit(diagnose.UnitText), Text: no, Original: no}
}

// deriveRetired adds the retired facts that follow from v.
func (b *playbook) deriveRetired(v values) {
	for name := range b.retiredTypes() {
		if derive := derivations[name]; derive != nil {
			if x, ok := derive(v); ok {
				v[name] = x
			}
		}
	}
}

// isLost says that a name in a step stands for a retired fact that can't be worked out.
func (b *playbook) isLost(st step, name string) bool {
	return name != "" && b.retiredTypes()[name] != nil && derivations[name] == nil &&
		!slices.ContainsFunc(st.compute, func(c computed) bool { return c.def.Name == name })
}

// markLost writes "(unknown)" for lost facts in a step's prose, so that the step is still
// shown. A command, a condition or a sum that needs one leaves the step out.
func (b *playbook) markLost(st step) step {
	if !b.overlay {
		return st
	}

	prose := []*template{&st.title, &st.tells, &st.text, &st.avoid, &st.why, &st.read, &st.shows}
	st.compute = slices.Clone(st.compute)
	for i := range st.compute {
		prose = append(prose, &st.compute[i].show, &st.compute[i].otherwise)
	}

	for _, t := range prose {
		*t = slices.Clone(*t)
		for i, s := range *t {
			if slices.ContainsFunc(template{s}.names(), func(name string) bool { return b.isLost(st, name) }) {
				(*t)[i] = segment{text: "(unknown)", style: s.style}
			}
		}
	}

	return st
}
