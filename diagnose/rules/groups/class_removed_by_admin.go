package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// removedByAdmin is the cause in which somebody removes members through the admin API, which sends a LeaveGroup in
// their name. The members don't know, and go on sending requests with their old ids.
var removedByAdmin = lossCause{
	Rule: diagnose.Rule{
		Class: diagnose.RemovedByAdmin,
		Needs: []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedBrokerMetrics},
		Corroboration: []string{
			"LeaveGroup requests at the coordinator: the removal sends them in the members' name",
			"all members were taken out at once and came back",
		},
		Source:   "KIP-571 removeMembersFromConsumerGroup: one LeaveGroup request for all members; measured: victims get error 25 on heartbeat or commit and are back within a second, on classic and KIP-848 groups",
		Explains: []diagnose.Class{diagnose.RebalanceStorm},
	},
	rare:          true,
	defaultReason: "nothing points to a removal through the admin API",
	cause:         func(_ *loss, n int) clause { return clause{"somebody", "removed " + say.Fitting(n, "it", "them")} },
	describeCheck: describeLeaveReasonCheck,
	missing: func(l *loss) []string {
		if l.leave.n > 0 {
			return nil
		}
		return []string{"the LeaveGroup request that took it out: " + l.leave.why}
	},
}

// describeLeaveReasonCheck tells people in which log they can read why the member left. A classic coordinator logs the
// reason too, but under KIP-848 only the client does.
func describeLeaveReasonCheck(l *loss) string {
	if !l.history.isClassic() {
		return fmt.Sprintf("The log of client %s around %s, or its pod's record: the broker logs no reason.",
			l.distinctName(), say.Clock(l.droppedBy))
	}

	return l.addBrokersLine(fmt.Sprintf("The log of client %s around %s, for why it left.", l.distinctName(), say.Clock(l.droppedBy)), "LeaveGroup")
}

// rejoinedAtOnce reports whether the member was back on the same host sooner than most processes can start. (Measured:
// a member that an admin removes is back within a second.)
func (l *loss) rejoinedAtOnce() bool {
	return l.rejoin != nil && !l.rejoin.elsewhere && l.rejoin.at.Sub(l.droppedBy) <= 5*time.Second
}

// wasBackWithAllOthers reports whether all members of a classic group were dropped together right after a commit, and
// at least one rejoined at once. That points to an admin who removed them, although a very quick restart looks the
// same. It applies only if the coordinator's count of UNKNOWN_MEMBER_ID errors, which is better evidence, gives no
// answer.
func (l *loss) wasBackWithAllOthers() bool {
	allWentTogether := l.history.isClassic() && l.record >= 0 && l.together > 1 && l.survivors == 0
	if !allWentTogether || !l.leftRightAfterCommit() || l.oldIDUse.answer != diagnose.Unknown {
		return false
	}

	// Where members come and go all the time, some go together by chance.
	wentJustBefore := func(other *loss) bool {
		return other.record < l.record && l.droppedBy.Sub(other.droppedBy) < time.Minute
	}
	cameBackAtOnce := func(other *loss) bool { return other.record == l.record && other.rejoinedAtOnce() }

	return slices.ContainsFunc(l.history.losses, cameBackAtOnce) && !slices.ContainsFunc(l.history.losses, wentJustBefore)
}

// leftInOneRequest reports whether several members were dropped together with fewer LeaveGroup requests than members.
// An admin's removal sends one request for all of them, while clients that close send one each.
func (l *loss) leftInOneRequest() bool {
	hasFewerRequests := l.leave.n > 0 && l.together > 1 && int(l.leave.n) < l.together
	nobodyElseLeft := l.leave.rivals == l.together
	isWellDated := l.droppedBy.Sub(l.droppedAfter) <= leaveWithin

	return hasFewerRequests && nobodyElseLeft && isWellDated
}
