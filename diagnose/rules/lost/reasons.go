package lost

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
)

// Reason is what held a consumer up until its timer ran out. It chooses the playbook's step. It is zero if nothing
// shows one, and the playbook then asks.
type Reason struct {
	Trigger diagnose.Class
	Name    ReasonName
	// Class is set if the reason has a class of its own.
	Class diagnose.Class
	// Because is the reason's condition in words.
	Because string
	holds   func(f *Features) bool
}

// ReasonName is the value of the fact "reason". It is empty for a reason that is only inferred.
type ReasonName string

// The reasons for which a session runs out.
const (
	ReasonCrash     ReasonName = "crash"
	ReasonGC        ReasonName = "gc"
	ReasonThrottled ReasonName = "throttled"
	ReasonFroze     ReasonName = "froze"
	ReasonRestart   ReasonName = "restart"
	ReasonNetwork   ReasonName = "network"
)

// reasons is ordered like the table of triggers.
var reasons = []Reason{
	// Why its heartbeats stopped.
	{diagnose.SessionTimeout, "", diagnose.ProcessReplaced, "a new process of the same client took its place", func(f *Features) bool {
		return f.InSilentDeploy || (f.wasTakenOver() && !f.said(Crashed))
	}},
	{diagnose.SessionTimeout, ReasonCrash, diagnose.ProcessGone, "its log or its metrics show that its process ended", func(f *Features) bool {
		return f.said(Crashed) || (f.Process.Did == Ended && !f.Static)
	}},
	{diagnose.SessionTimeout, "", diagnose.ProcessGone, "its pod ended", func(f *Features) bool {
		return f.Pod.Ended == yes && !f.lived()
	}},
	{diagnose.SessionTimeout, ReasonGC, "", "garbage collection took most of its silence", func(f *Features) bool {
		return f.Process.Did == Collected
	}},
	{diagnose.SessionTimeout, ReasonThrottled, "", "its container was throttled nearly all the time", func(f *Features) bool {
		return f.Pod.Throttled >= stoppingThrottle
	}},
	{diagnose.SessionTimeout, ReasonFroze, "", "its metrics or its log show that its whole process stood still", func(f *Features) bool {
		return f.Process.Did == Froze || f.said(WokeLate)
	}},
	{diagnose.SessionTimeout, ReasonRestart, "", "it came back on another host with its group.instance.id", func(f *Features) bool {
		return f.Static && f.isBackElsewhere() && !f.lived() && f.AtSession != TooLong
	}},
	{diagnose.SessionTimeout, ReasonNetwork, diagnose.ClientUnreachable, "it went on polling, or logged failed connections", func(f *Features) bool {
		isNewProcess := f.IsBack() && f.UsedOldID == no // its metrics may be its successor's
		return (f.Process.Did == CutOff && !isNewProcess) || f.said(LostConnection)
	}},
	{diagnose.SessionTimeout, "", diagnose.ClientUnreachable, "its log shows that it ran, and that nothing answered", says(RanOn)},
	{diagnose.SessionTimeout, "", diagnose.ProcessGone, "it came back as a new process: its old member id wasn't used again", func(f *Features) bool {
		return f.IsBack() && f.UsedOldID == no && !f.lived() && f.Pod.Ended != no
	}},
	{diagnose.SessionTimeout, "", diagnose.ProcessGone, "it has stayed away for longer than a pause takes", func(f *Features) bool {
		wasSeenToStop := f.SentLeave == no || (f.Silence.isKnown() && !f.Sampled && f.Waited != no)
		return f.LongGone && wasSeenToStop && !f.lived() && !f.MayHaveUsedOldID && !f.handlerBlocksHeartbeats() && f.Pod.Ended != no
	}},

	// Why its poll was late.
	{diagnose.PollInterval, ReasonName(eviction.ReasonBadRecord), "", "evictions leave one offset behind, and a log has that record's error", func(f *Features) bool {
		return f.Work.FailsOnRecord
	}},
	{diagnose.PollInterval, ReasonName(eviction.ReasonRelease), "", "the group kept up until a deploy, and has committed nothing since", func(f *Features) bool {
		return !f.Work.ReleasedAt.IsZero()
	}},
	{diagnose.PollInterval, ReasonName(eviction.ReasonNoWork), "", "no record was written for it since before its last poll", func(f *Features) bool {
		return f.Work.WasIdle
	}},
	{diagnose.PollInterval, ReasonName(eviction.ReasonDependency), "", "its log has failed calls to a database or service during its late poll", func(f *Features) bool {
		return f.Work.DependencyErrors > 0
	}},
	{diagnose.PollInterval, ReasonName(eviction.ReasonSlowWork), "", "its late work ended by itself, again and again", func(f *Features) bool {
		return f.Work.TimesEnded > 1
	}},
	{diagnose.PollInterval, ReasonName(eviction.ReasonSharedService), "", "all consumers stopped within a minute, and none has gone on", func(f *Features) bool {
		return f.Work.StoppedTogether
	}},
	{diagnose.PollInterval, ReasonName(eviction.ReasonBacklog), "", "it had a backlog when it stopped", func(f *Features) bool {
		return f.Work.Behind == yes
	}},
}

func findReason(f *Features, trigger diagnose.Class) Reason {
	switch {
	case trigger != diagnose.SessionTimeout:
	case f.SeriesClass == diagnose.ProcessGone:
		name := ReasonName(when(f.Process.Did == Ended, string(ReasonCrash)))
		return Reason{Trigger: trigger, Name: name, Class: f.SeriesClass, Because: "the other processes of its series ended"}
	case f.SeriesClass == diagnose.SessionTimeout:
		return Reason{}
	}

	for _, reason := range reasons {
		if reason.Trigger == trigger && reason.holds(f) {
			return reason
		}
	}

	return Reason{}
}

// ListConditions returns what leads to a class in either table, for the pages that explain the rules.
func ListConditions(class diagnose.Class) (conditions []string) {
	for _, row := range table {
		if row.Cause == triggerOf(class) && row.Support != Open && (class == row.Cause || class == diagnose.PollIntervalStatic) {
			conditions = append(conditions, row.Because+" ("+row.Support.String()+")")
		}
	}

	for _, reason := range reasons {
		if reason.Class == class {
			conditions = append(conditions, "its session ran out, and "+reason.Because)
		}
	}

	return conditions
}
