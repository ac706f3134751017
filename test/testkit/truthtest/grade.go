package truthtest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Truth is what a play did. It is one of the constants, or several of them with commas, of which any is right. For
// other trouble it is "=" and the right classes, among which "calm" stands for any answer that asks for nothing.
type Truth string

// The truths.
const (
	Healthy     Truth = "healthy"
	Session     Truth = "session"
	Poll        Truth = "poll"
	Rebalance   Truth = "rebalance"
	Join        Truth = "join"
	Coordinator Truth = "coordinator"
	Admin       Truth = "admin"
	State       Truth = "state"
)

var truthOfClass = map[diagnose.Class]Truth{
	diagnose.SessionTimeout:     Session,
	diagnose.ClientUnreachable:  Session,
	diagnose.ProcessGone:        Session,
	diagnose.ProcessReplaced:    Session,
	diagnose.CrashLoop:          Session,
	diagnose.PollInterval:       Poll,
	diagnose.PollIntervalStatic: Poll,
	diagnose.RebalanceTimeout:   Rebalance,
	diagnose.JoinSyncRace:       Join,
	diagnose.SickLeader:         Join,
	diagnose.CoordinatorTrouble: Coordinator,
	diagnose.RemovedByAdmin:     Admin,
	diagnose.GroupMetadataLost:  State,
}

// symptoms are the classes that name no cause.
var symptoms = []diagnose.Class{
	diagnose.Undecided, diagnose.Anomaly, diagnose.UnexplainedAlert, diagnose.SlowBatch, diagnose.LagStableGroup,
	diagnose.RebalanceStorm, diagnose.GroupWithoutMembers,
}

// NamesTrigger reports whether a class says why a member was evicted.
func NamesTrigger(class diagnose.Class) bool { return truthOfClass[class] != "" }

func isCalm(class diagnose.Class) bool {
	return class == diagnose.Quiet || class == diagnose.RollingDeploy
}

// Grade is how good an answer is.
type Grade string

// The grades.
const (
	Right        Grade = "right"
	Undecided    Grade = "undecided"
	Wrong        Grade = "wrong"
	FalselyGreen Grade = "green"
)

// Grade goes by the class and the urgency of a diagnosis' first finding, and never by its words.
func (t Truth) Grade(lead diagnose.Finding) Grade {
	named := truthOfClass[lead.Class]
	asksNothing := isCalm(lead.Class) || lead.Urgency == diagnose.NothingToDo

	switch {
	case t == Healthy:
		return gradeHealthy(lead, asksNothing)
	case strings.HasPrefix(string(t), "="):
		return t.gradeOtherTrouble(lead.Class, asksNothing)
	case named != "" && t.accepts(named):
		return Right
	case named != "":
		return Wrong
	case asksNothing:
		return FalselyGreen
	default:
		return Undecided
	}
}

// accepts takes a session timeout for trouble at the coordinator, since that is the timer that ran out.
func (t Truth) accepts(named Truth) bool {
	accepted := strings.Split(string(t), ",")
	return slices.Contains(accepted, string(named)) || (named == Session && slices.Contains(accepted, string(Coordinator)))
}

func gradeHealthy(lead diagnose.Finding, asksNothing bool) Grade {
	alarms := lead.Urgency == diagnose.Today || lead.Urgency == diagnose.ActNow

	switch {
	case alarms, NamesTrigger(lead.Class) && !asksNothing:
		return Wrong
	case asksNothing:
		return Right
	default:
		return Undecided
	}
}

func (t Truth) gradeOtherTrouble(class diagnose.Class, asksNothing bool) Grade {
	accepted := strings.Split(string(t[1:]), ",")

	switch {
	case slices.Contains(accepted, string(class)), asksNothing && slices.Contains(accepted, "calm"):
		return Right
	case asksNothing:
		return FalselyGreen
	case slices.Contains(symptoms, class):
		return Undecided
	default:
		return Wrong
	}
}

// Tally counts answers by their grade.
type Tally map[Grade]int

func (t Tally) String() string {
	return fmt.Sprintf("%d/%d/%d/%d", t[Right], t[Undecided], t[Wrong], t[FalselyGreen])
}
