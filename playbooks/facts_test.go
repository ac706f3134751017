package playbooks

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

// readElsewhere are the facts that code reads by name and no playbook does.
var readElsewhere = map[string]string{
	"connections": "slots_needed", "demand_followers": "slots_needed", "new_connections_per_second": "slots_needed",
	"partitions_per_session": "its calculation", "leaders_left": "cache_state",

	"severity": "the card",
	"held":     "the abort step", "unread": "the step that deletes offsets", "offsets": "its way back",
	"lost_consumers":            "on_host",
	"framework":                 "the note on Spring's property",
	"look_alike":                "the card of a kept cause",
	"poll_limit_seconds":        "the steps that raise a session (see [step.completeLongerTimeout])",
	"poll_timeout_open":         "the check for a poll timeout (see [playbook.findPollCheck])",
	"first_joined_at":           "the trouble's onset",
	"certain":                   "the order of findings",
	"produce_before_per_second": "the next check (see [diagnose.Finding.EarlierRates])", "consume_before_per_second": "the same",
	"protocol":    "the words of a step (see [step.in])",
	"hurt_groups": "users' playbooks of earlier releases",

	"worked_before":              "poll_delay",
	"deployed_at":                "poll_delay",
	"poll_timeout_not_logged":    "poll_delay",
	"longest_poll_seconds":       "poll_delay",
	"polled_at":                  "poll_delay",
	"slowest_batch_seconds":      "poll_delay",
	"backlog_records":            "poll_delay",
	"per_record_at_most_seconds": "poll_delay",

	"same_process":               "process_fate",
	"metrics_cover_drop":         "silence_cause",
	"heartbeat_interval_seconds": "silence_cause",
	"heartbeat_interval_by":      "users' playbooks of earlier releases",
	"pending_seconds":            "users' playbooks of earlier releases",
}

// A fact is there for a step to say or to ask about. One that no playbook reads, of all
// the classes that provide it, is work for nothing.
func TestFactsAreRead(t *testing.T) {
	set, provided, read := defaultSet(t), map[string]string{}, map[string]bool{}
	for _, r := range rules.Rules() {
		own := set.byClass[r.Class].names()
		for _, f := range r.Provides {
			provided[f.Name] = string(r.Class)
			read[f.Name] = read[f.Name] || own[f.Name] || readElsewhere[f.Name] != ""
		}
	}
	for name, class := range provided {
		if !read[name] {
			t.Errorf("no playbook reads the fact %s, of %s for one", name, class)
		}
	}
}

// names are all facts that a playbook reads.
func (b *playbook) names() map[string]bool {
	out := map[string]bool{}
	add := func(names []string) {
		for _, name := range names {
			out[name] = true
		}
	}
	for _, c := range b.Conditions {
		add(identifiers(c))
	}
	for _, st := range b.steps {
		add(identifiers(st.def.When))
		add(identifiers(st.def.Unless))
		add(st.tells.names())
		if asks := st.def.Asks; asks != nil {
			add(identifiers(asks.YesWhen))
			add(identifiers(asks.NoWhen))
		}
		for _, figure := range findHazard(b.Class, st.def.Command).figures {
			t, _ := parseTemplate(figure)
			add(t.names())
		}
		if st.def.Verify != nil {
			add(identifiers(st.def.Verify.Condition))
		}
		for _, x := range st.texts() {
			add(x.template.names())
		}
		for _, v := range st.allVariants() {
			for _, x := range v.texts() {
				add(x.template.names())
			}
		}
		for _, c := range st.compute {
			add(identifiers(c.def.When))
			add(identifiers(c.def.Expr))
			add(append(c.show.names(), c.otherwise.names()...))
		}
	}
	return out
}
