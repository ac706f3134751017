package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// clue is one observation about a lost member, and a row of clueTable.
type clue struct {
	// says is the observation in words. A name in braces is a placeholder for a value of the loss. It always stands
	// in brackets, which are left out if the value is not known.
	says string
	// seen reports whether the observation holds for a loss.
	seen func(l *loss) bool

	// assumes is what the clue takes for granted about the client. A clue with an assumption can neither exclude nor
	// prove a class.
	assumes assumption
	// isStatement says that a log names the class in so many words. It outranks every assumption.
	isStatement bool
	// voidsRest says that all other clues are ignored when this one holds.
	voidsRest bool

	// excludes: these classes never lead to this observation, so it rules them out.
	excludes []diagnose.Class
	// unlikely: these classes don't lead to this observation, provided that the clue's assumption holds.
	unlikely []diagnose.Class
	// only: no other class leads to this observation, so it proves these.
	only []diagnose.Class
	// fits: these classes lead to this observation, and others may too.
	fits []diagnose.Class
	// doubts: these classes stay merely possible, even if another clue fits them.
	doubts []diagnose.Class
	// misses: the member wasn't dropped at the deadline of these classes, so one of them is decided only if another
	// clue fits it.
	misses []diagnose.Class
	// opens: these rare classes become possible. Without a clue that opens or fits it, a rare class is excluded.
	opens []diagnose.Class
}

// assumption is something that a clue takes for granted about the client, such as that it has the usual timeouts. Most
// consumers behave that way, but some library or application breaks each assumption.
type assumption string

const (
	commitsBetweenPolls       assumption = "it commits only between polls"
	heartbeatsHaveTheirThread assumption = "its heartbeats have their own thread"
	leavesAtPollTimeout       assumption = "it leaves at a poll timeout"
	forgetsItsID              assumption = "it sends nothing under an id that it has left"
	waitsForLong              assumption = "its rebalance timeout is longer than the time between my looks"
	hasUsualSession           assumption = "its session timeout is no longer than 45 s"
	heartbeatsAfterSync       assumption = "it sends heartbeats only after its SyncGroup"
	rebalancesHaveACause      assumption = "only a member that joins or leaves starts a rebalance"
	triesItsOldID             assumption = "it tries its old id before it takes a new one"
	hasUsualTimers            assumption = "its timeouts are the defaults"
	survivesItsRecords        assumption = "its records don't crash or freeze it"
	closesPromptly            assumption = "it closes soon after its last commit"
	isScrapedWhileItRuns      assumption = "a process that runs answers its scrapes"
	stopsHeartbeatsForItsPoll assumption = "nothing but the late poll stopped its heartbeats"
	logsItsPollTimeouts       assumption = "its library logs a poll timeout"
	keepsItsAddress           assumption = "a running process keeps its address"
)

// states reports whether the clue is a log line that proves the class by naming it, such as "consumer poll timeout has
// expired" for a poll timeout.
func (c *clue) states(class diagnose.Class) bool {
	return c.isStatement && slices.Contains(c.only, class)
}

// describeWithAssumption returns the sentence for a clue, which is an observation that speaks for or against a cause of
// a member's loss. If the clue holds only for a client that behaves in a certain way, the sentence ends with "; this
// assumes that …".
func (c *clue) describeWithAssumption() string {
	if c.assumes == "" {
		return c.says
	}

	return c.says + "; this assumes that " + string(c.assumes)
}

// describeDoubt words why a piece of evidence makes one cause of a member's loss unlikely without excluding it. The
// words have the form "<what was observed>, which rules it out only if <an assumption>".
func (c *clue) describeDoubt() string {
	return c.says + ", which rules it out only if " + string(c.assumes)
}
