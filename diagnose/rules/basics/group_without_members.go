package basics

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func groupWithoutMembersRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.GroupWithoutMembers,
		Needs: []diagnose.Need{diagnose.NeedAdmin, diagnose.NeedLag},
		Conditions: []string{
			"the group has no members, and has lag",
			"it is no job between two runs, and its members left within 5 days; an alert about it or its max_lag ends these excuses",
			"it had members: readers that assign their partitions themselves only commit",
			"provisional for 2 min after the last member left: a deploy looks the same",
		},
		Corroboration: []string{"who left last is known"},
		Source:        "DescribeGroups; GroupMetadata's protocol type is empty for a group that only commits",
		Explains:      []diagnose.Class{diagnose.RollingDeploy, diagnose.LagStableGroup, diagnose.RebalanceStorm},
		Provides: []diagnose.FactSpec{
			{Name: "group", Unit: diagnose.UnitText, Meaning: "the group"},
		},
	}, Judge: judgeGroupWithoutMembers, Settle: yieldToEmptyingCause, Absorbs: absorbVagueSymptom, Signs: []diagnose.SignKind{diagnose.SignUnread}}
}

// absorbVagueSymptom accounts for the group's symptoms, except one that is sure enough to have a headline.
func absorbVagueSymptom(cause diagnose.Finding, symptom facts.Symptom) bool {
	return facts.AbsorbOwn(cause, symptom) && symptom.Headline == ""
}

const (
	// emptyFresh is how long ago a group may have stopped that nobody asked about.
	emptyFresh = 24 * time.Hour
)

func judgeGroupWithoutMembers(f *facts.Facts) []diagnose.Outcome {
	var out []diagnose.Outcome
	for _, g := range f.GroupsAsked() {
		o := judgeUnread(f, g)
		o.Subject = facts.OfGroup(g.ID)
		out = append(out, o)
	}

	// Of the other groups, too little is read for health to judge them. They count only for a cluster or a topic that
	// has no survey: a stopped group says nothing about its coordinator.
	target := f.Evidence.Target
	if target.Group != "" || target.Broker != nil || f.Evidence.Survey.Groups > 0 {
		return out
	}

	for i, u := range f.Evidence.Basics.Unread {
		wasRunByHand := clients.ReaderProfileOf(clients.RecognizeReaderByClient(u.LastClient).Kind).ByHand
		if f.Group(u.Group) != nil || wasRunByHand || !isStoppedService(u, f.At()) {
			continue
		}

		o := describeUnreadGroup(f, u, "left", fmt.Sprintf("basics.unread[%d]", i), f.Evidence.Basics.UnreadReading)
		o.Aside = target.Topic != ""
		if o.Provisional { // as health has it for a group that was read whole
			o.Urgency = diagnose.UrgencyUnknown
		}

		out = append(out, o)
	}

	return out
}

// isStoppedService says that a group that nobody asked about was in use until lately, and
// is no job that comes and goes.
func isStoppedService(u diagnose.UnreadGroup, now time.Time) bool {
	stopped := cmp.Or(u.Left.UTC(), u.LastCommit.UTC(), u.Oldest) // the oldest unread record was written soon after the stop
	if u.Assigns || stopped.IsZero() || now.Sub(stopped) > emptyFresh {
		return false
	}
	return timeline.FindJobPause([]timeline.Run{{From: u.Joined, To: stopped, PauseBefore: time.Duration(u.EmptyBeforeSeconds) * time.Second}}) == 0
}

// judgeUnread judges a group whose members, lag and history were read.
func judgeUnread(f *facts.Facts, g *diagnose.Group) diagnose.Outcome {
	st, described := diagnose.LatestState(g)
	lag, lagRead := diagnose.LastLag(g)
	switch {
	case !g.Usable() || !described:
		return diagnose.Blind(diagnose.NeedAdmin, "the group could not be described")
	case len(st.Members) > 0:
		return diagnose.Excluded("the group has %s", say.Plural(len(st.Members), "member", "members"))
	case !lagRead:
		return diagnose.Blind(diagnose.NeedLag, "its lag is not known")
	}

	waiting := lag.Total
	if waiting == 0 && !timeline.Of(f, g).ShowsNoLag() {
		return diagnose.Excluded("the group is empty, and no record is known to wait, since its lag is unknown")
	}
	if waiting == 0 {
		return diagnose.Excluded("the group is empty and has no lag")
	}

	u, path, how := gatherUnreadGroup(f, g, waiting)
	h := f.HealthOf(facts.OfGroup(g.ID))
	sign, _ := h.Sign(diagnose.SignUnread)
	excused := len(h.Signs) > 0 && h.Signs[0].State == diagnose.Healthy // even where a partition could not be read
	skipped := f.Evidence.Target.Group == "" && !isStoppedService(u, f.At())

	switch {
	case u.Assigns, clients.ProfileReader(g).NeverJoins:
		return diagnose.Excluded("its consumers use assign(): they commit without joining")
	case sign.Kind == "" && (excused || h.State != diagnose.HealthUnknown || skipped):
		return diagnose.Excluded("it is read at times only, or has nothing to read")
	}

	o := describeUnreadGroup(f, u, how, path, g.Reading)

	// Without the offsets topic, only the group's health dates a stop that is older than the watcher's snapshots.
	stopped := cmp.Or(u.Left, sign.Since)
	pause := time.Duration(g.Schedule.RunPauseSeconds) * time.Second
	isOverdue := pause > 0 && !stopped.IsZero() && f.At().Sub(stopped) > pause

	if isOverdue && sign.Kind != "" {
		missed := health.DescribeMissedExpectation(f, g)
		o.Summary = say.Join(cmp.Or(missed, "I expect pauses of up to "+say.Span(pause)+"."), o.Summary)

		if basis := g.Schedule.Expected.Basis; basis == diagnose.WaitShort || basis == diagnose.WaitByHour {
			o.Headline, o.Past = "Group "+g.ID+" has no consumers, for longer than expected", "Group "+g.ID+" had no consumers, for longer than expected"
		} else {
			o.Headline, o.Past = "Group "+g.ID+" has missed a run", "Group "+g.ID+" missed a run"
			o.Summary = "It has no consumers. " + o.Summary
		}
	}

	o.Summary += health.DescribeBriefLife(f, g)

	earlierRunsUnknown := !g.History.OK() && g.Schedule.RunPauseSeconds == 0 && u.EmptyBeforeSeconds == 0
	if earlierRunsUnknown && len(o.Missing) == 0 && !o.Provisional {
		o.Missing = append(o.Missing, "whether it is a job between two runs: its earlier runs couldn't be read")
	}

	if o.Urgency = sign.Urgency; sign.State == diagnose.HealthUnknown && sign.Due.IsZero() {
		switch {
		case !clients.ProfileReader(g).ByHand:
			o.Summary += " It ran only once, and briefly, so I can't tell whether anybody depends on it."
		case !o.Provisional:
			o.Summary += " It was a console consumer."
		}
	}

	if _, job := h.Sign(diagnose.SignBetweenRuns); job && sign.Kind == "" { // the read of its schedule timed out
		o.Urgency = diagnose.UrgencyUnknown
	}

	return o
}

// gatherUnreadGroup gathers what is known of a group without members, from the cluster's survey and its own history. It also
// returns the path to cite, and how the last member went.
func gatherUnreadGroup(f *facts.Facts, g *diagnose.Group, waiting int64) (u diagnose.UnreadGroup, path, how string) {
	path = diagnose.StatePath(g)
	how = "left"
	u = diagnose.UnreadGroup{Group: g.ID, Coordinator: g.Coordinator, Waiting: waiting}

	if i := slices.IndexFunc(f.Evidence.Basics.Unread, func(u diagnose.UnreadGroup) bool { return u.Group == g.ID }); i >= 0 {
		u = f.Evidence.Basics.Unread[i]
		u.Waiting = waiting
	}

	if u.Oldest.Before(u.LastCommit) && slices.ContainsFunc(g.Progress.Partitions, func(p diagnose.PartitionProgress) bool {
		return p.Committed >= 0 && p.Waiting() > 1 && (p.Committed < p.Start || p.Oldest.IsZero())
	}) {
		u.Oldest = time.Time{} // deleted, or without a timestamp: the search for it ran into the past
	}

	if last, found := diagnose.LastCommit(g); found && last.At.After(u.LastCommit) {
		u.LastCommit = last.At
	}

	for _, p := range f.Past {
		if p.Group != g.ID || p.Last == nil {
			continue
		}

		how = p.Last.How
		if u.Left.IsZero() {
			u.Left = p.Last.At
		}

		if u.LastHost == "" {
			u.LastHost = p.Last.Host
			u.LastClient = p.Last.Client
		}
	}

	return u, path, how
}

// describeUnreadGroup words a group that has lag and no members. It is provisional while a restart could explain that.
func describeUnreadGroup(f *facts.Facts, u diagnose.UnreadGroup, how, path string, r diagnose.Reading) diagnose.Outcome {
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Subject: facts.OfGroup(u.Group), NextCheckSeconds: diagnose.DefaultNextCheck,
		Headline:  "Group " + u.Group + " has no consumers",
		At:        u.Left,
		Impact:    diagnose.Impact{Lag: u.Waiting},
		Past:      "Group " + u.Group + " had no consumers",
		Citations: []diagnose.Citation{facts.Restated(facts.Cite(path, "the group is Empty, with lag "+say.Count(u.Waiting), r))},
		Facts:     []diagnose.Fact{diagnose.FactText("group", u.Group)},
	}

	switch {
	case !u.Left.IsZero():
		o.Summary = "Its last consumer" + describeHost(u.LastHost) + " " + how + " at " + say.Clock(u.Left) + "."
	case !u.LastCommit.IsZero():
		o.Summary = "Its last commit was at " + say.Clock(u.LastCommit) + "."
		o.Missing = append(o.Missing, "who read it last")
	default:
		o.Summary = "I can't see when its last consumer left."
		o.Missing = append(o.Missing, "who read it last, and until when")
	}

	group := f.Group(u.Group)
	lag := health.LagStatus{IsKnown: true, Records: u.Waiting, AtLeast: group != nil && group.Progress.Status == diagnose.StatusPartial}
	if !u.Oldest.IsZero() && u.Oldest.Before(f.At()) {
		lag.Behind = f.At().Sub(u.Oldest)
	}

	o.Now = health.GroupStatus{Lag: lag}.String()

	if gone := f.At().Sub(u.Left); !u.Left.IsZero() && gone < timeline.MinStallTimeout {
		o.Provisional = true
		o.Now += " If it is a restart, expect a consumer by " + say.Clock(u.Left.Add(timeline.MinStallTimeout)) + "."
		o.Decides = "whether a consumer is back by " + say.Clock(u.Left.Add(timeline.MinStallTimeout))
		o.NextCheckSeconds = max(15, int((timeline.MinStallTimeout-gone)/time.Second)+1)
	}

	return o
}

// describeHost says where a consumer ran, if that is known.
func describeHost(host string) string {
	if host == "" {
		return ""
	}
	return ", on " + strings.TrimPrefix(host, "/") + ","
}
