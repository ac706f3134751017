package playbooks

import (
	"math"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The typed facts about rebalances, and the members that are lost in them.

// These are in seconds.
const (
	defaultHeartbeat = 3.0
	// longestOverrun is how late a member may be before it counts as hung, and not as slow.
	longestOverrun          = 300.0
	longestRebalanceTimeout = 1800.0
)

// The values of join_delay.
const (
	joinAtStartup   = "startup"
	joinInterrupted = "interrupted"
)

func listRebalanceFacts() []typedFact {
	late := []diagnose.Class{diagnose.RebalanceTimeout}
	costly := []diagnose.Class{diagnose.RebalanceTimeout, diagnose.RebalanceStorm}

	return []typedFact{
		{
			name:    "join_delay",
			words:   []string{joinAtStartup, joinInterrupted},
			meaning: "Whether startup work may have delayed the SyncGroup. It can't have in a member that had committed before.",
			classes: []diagnose.Class{diagnose.JoinSyncRace},
			derive:  deriveWord(findJoinDelay),
		},
		{
			name:    "rebalance_timeout_open",
			words:   yesAndNo,
			meaning: "Whether the rebalance timeout may have run out, and not the session.",
			classes: []diagnose.Class{diagnose.SessionTimeout},
			derive: func(_ values, diagnosis diagnose.Diagnosis) (value, bool) {
				isIt := func(other diagnose.Alternative) bool { return other.Class == diagnose.RebalanceTimeout }

				return yesOrNo(slices.ContainsFunc(diagnosis.Primary().Alternatives, isIt)), true
			},
		},
		{
			name:    "rebalance_now_ms",
			unit:    diagnose.UnitMillis,
			meaning: "The member's rebalance timeout.",
			classes: late,
			derive:  deriveTimeout(func(facts values) float64 { return facts["rebalance_timeout_seconds"].Number }),
		},
		{
			name:    "rebalance_needed_ms",
			unit:    diagnose.UnitMillis,
			meaning: "A rebalance timeout that lets the member finish its work. It is missing after a hang or a restart.",
			classes: late,
			derive:  deriveTimeout(adviseRebalanceTimeout),
		},
		{
			name:    "rebalance_other_names",
			unit:    diagnose.UnitText,
			meaning: "What other libraries than Java call the rebalance timeout. It is missing where the library is known.",
			classes: late,
			derive:  deriveOtherNames(func(words clients.Words) string { return words.RebalanceTimeout }),
		},
		{
			name:    "rebalance_needed_by",
			unit:    diagnose.UnitText,
			meaning: "The reason for that timeout, as a sentence.",
			classes: late,
			derive:  deriveWord(explainRebalanceTimeout),
		},
		{
			name:    "rebalance_session_ms",
			unit:    diagnose.UnitMillis,
			meaning: "A session timeout that is no shorter than that timeout, or than today's session.",
			classes: late,
			derive: deriveTimeout(func(facts values) float64 {
				return max(adviseRebalanceTimeout(facts), findPresentSession(facts))
			}),
		},
		{
			name:    "heartbeat_needed_ms",
			unit:    diagnose.UnitMillis,
			meaning: "A heartbeat interval that tells the member of a rebalance in time. It is missing where any would.",
			classes: late,
			derive:  deriveTimeout(adviseHeartbeat),
		},
		{
			name:    "cooperative_assignor",
			unit:    diagnose.UnitText,
			meaning: "The library's cooperative assignor. It is missing where there is none, or the group has no eager one.",
			classes: costly,
			derive:  deriveWord(func(facts values) string { return findCooperative(facts).Assignor }),
		},
		{
			name:    "cooperative_switch",
			unit:    diagnose.UnitText,
			meaning: "What to change in the rebalance callbacks for that assignor, and how to roll it out, in sentences.",
			classes: costly,
			derive:  deriveWord(describeCooperativeSwitch),
		},
	}
}

func findJoinDelay(facts values) string {
	hadCommitted := facts.has("delta_seconds")
	if hadCommitted || facts.readerKind().RunsPollLoop {
		return joinInterrupted
	}

	return joinAtStartup
}

// measureOverrun returns the longest time from an eviction to the member's return.
func measureOverrun(facts values) (overrun float64, hasReturned bool) {
	if facts.has("longest_silence_seconds") && facts.has("session_timeout_seconds") {
		return max(0, facts["longest_silence_seconds"].Number-facts["session_timeout_seconds"].Number), true
	}

	return facts["return_seconds"].Number, facts.has("return_seconds")
}

// adviseRebalanceTimeout returns twice the time that the member needed, since the next rebalance may come when its
// work has only just begun. It returns zero where more time is no advice.
func adviseRebalanceTimeout(facts values) float64 {
	overrun, hasReturned := measureOverrun(facts)
	if !hasReturned || overrun > longestOverrun || facts["process_fate"].Text == fateEnded {
		return 0
	}

	present := facts["rebalance_timeout_seconds"].Number
	if present == 0 {
		return guessRebalanceTimeout(facts)
	}

	needed := roundUpToTen(2 * (present + overrun))
	if needed > longestRebalanceTimeout {
		return 0
	}

	return needed
}

// guessRebalanceTimeout doubles the logged timeout, or else the default of a library in which it is no poll limit.
func guessRebalanceTimeout(facts values) float64 {
	profile := clients.ProfileOf(libraryOf(facts))
	if profile.MaySendPollLimit() {
		return 2 * facts["logged_poll_limit_seconds"].Number
	}

	return max(60, 2*profile.Defaults.Rebalance.Seconds())
}

func explainRebalanceTimeout(facts values) string {
	overrun, _ := measureOverrun(facts)

	switch {
	case !facts.has("rebalance_needed_ms"):
		return ""
	case !facts.has("rebalance_now_ms"):
		return guessedTimeout
	default:
		return "It was " + richtext.Seconds(max(1, math.Round(overrun))) + " late."
	}
}

// adviseHeartbeat returns zero where the interval can't have reached the rebalance timeout: with a longer one than its
// session, the member would have lost that first.
func adviseHeartbeat(facts values) float64 {
	rebalanceTimeout := facts["rebalance_timeout_seconds"].Number
	if facts.kip848() || rebalanceTimeout >= findPresentSession(facts) {
		return 0
	}

	return min(defaultHeartbeat, rebalanceTimeout/3)
}

// eagerAssignors have all members give up all partitions at each rebalance. Streams and Connect's workers have their own.
var eagerAssignors = []string{"range", "roundrobin", "sticky"}

func findCooperative(facts values) clients.Cooperative {
	if facts.kip848() || !slices.Contains(eagerAssignors, facts["assignor"].Text) {
		return clients.Cooperative{}
	}

	// The libraries that a subscription leaves may all switch as Java does.
	mustStop := func(p clients.Profile) bool { return !p.Cooperative.Rolls }
	if libraryOf(facts) == "" && facts.mayBeLibrary(isJava) && !facts.mayBeLibrary(mustStop) {
		cooperative := clients.ProfileOf(diagnose.LibraryJava).Cooperative
		cooperative.Assignor = anyLibrary.Cooperative.Assignor + " (in Java, " + cooperative.Assignor + ")"

		return cooperative
	}

	return clients.ProfileOf(libraryOf(facts)).Cooperative
}

func describeCooperativeSwitch(facts values) string {
	const (
		inTwoRestarts = " Add it before the old assignor in one rolling restart, and remove that in a second."
		allAtOnce     = " Stop all consumers, and start them with only that assignor."
	)

	cooperative := findCooperative(facts)

	switch {
	case cooperative.Assignor == "":
		return ""
	case facts.readerKind().RunsPollLoop:
		return "First check that the connector supports it." + inTwoRestarts
	case cooperative.Rolls:
		return cooperative.Prepare + inTwoRestarts
	default:
		return cooperative.Prepare + allAtOnce
	}
}
