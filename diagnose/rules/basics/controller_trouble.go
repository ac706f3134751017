package basics

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func controllerTroubleRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.ControllerTrouble,
		Needs: []diagnose.Need{diagnose.NeedAdmin},
		Conditions: []string{
			"brokers answer and no controller leads: DescribeQuorum names none, or times out though no broker is offline",
			"or a controller has lacked metadata for more than a minute",
		},
		Source: "KIP-595, KIP-836; measured with two of three voters killed: brokers serve on, DescribeQuorum gets no answer",
		Provides: []diagnose.FactSpec{
			{Name: "missing", Unit: diagnose.UnitText, Meaning: "what has to elect a controller and hasn't: quorum (KRaft) or ZooKeeper", Optional: true},
			{Name: "behind", Unit: diagnose.UnitText, Meaning: "ids of those that lag", Optional: true},
		},
	}, Judge: judgeControllerTrouble, Signs: []diagnose.SignKind{diagnose.SignNoController}}
}

func judgeControllerTrouble(f *facts.Facts) []diagnose.Outcome {
	c := f.Evidence.Basics.Controllers

	// DescribeQuorum also times out if it was sent to an offline broker, so then it proves nothing.
	if health.QuorumSilent(f) && len(f.Evidence.Basics.Absent) == 0 {
		return []diagnose.Outcome{describeMissingController(f, "all brokers answer, but DescribeQuorum times out")}
	}

	return judgeCluster(f, "the controllers", c.Reading, func() diagnose.Outcome {
		if c.Leader < 0 {
			return describeMissingController(f, "no controller is named as the leader")
		}

		late := slices.DeleteFunc(slices.Clone(c.Voters), func(v diagnose.Voter) bool { return !v.Late(f.At()) || health.IsOffline(f, v.ID) })
		if len(late) == 0 {
			return diagnose.Excluded("controller %d leads", c.Leader)
		}

		return describeLateVoter(f, late[0], len(late))
	})
}

func describeMissingController(f *facts.Facts, seen string) diagnose.Outcome {
	c := f.Evidence.Basics.Controllers
	missing := "ZooKeeper"
	if c.Quorum {
		missing = "quorum"
	}

	return diagnose.Outcome{
		Answer: diagnose.Yes, Subject: SubjectCluster(f), Headline: "The cluster has no active controller", Past: "The cluster had no active controller", Urgency: diagnose.ActNow, Aside: f.Evidence.Target != diagnose.Target{Cluster: f.Evidence.Target.Cluster}, NextCheckSeconds: diagnose.DefaultNextCheck,
		Summary:   "Reading and writing go on for now. But if a broker stops, its partitions get no new leader, and no topic can be changed.",
		Citations: []diagnose.Citation{facts.Cite("basics.controllers", seen, c.Reading)},
		Facts:     []diagnose.Fact{diagnose.FactText("missing", missing)},
	}
}

// describeLateVoter words a controller that lags behind the metadata log; more is the number of all that do.
func describeLateVoter(f *facts.Facts, v diagnose.Voter, more int) diagnose.Outcome {
	c := f.Evidence.Basics.Controllers
	since := "has been behind for " + say.Ago(f.At().Sub(v.CaughtUp))
	last := "last caught up at " + say.Clock(v.CaughtUp)

	if v.CaughtUp.IsZero() {
		since = "is down, or far behind"
		last = "has not caught up since it started"
	}

	o := diagnose.Outcome{
		Answer: diagnose.Yes, Subject: SubjectCluster(f), Urgency: diagnose.Today, Aside: f.Evidence.Target != diagnose.Target{Cluster: f.Evidence.Target.Cluster},
		Headline: fmt.Sprintf("Controller %d %s", v.ID, since), Past: fmt.Sprintf("Controller %d was behind", v.ID),
		Summary: describeQuorum(len(c.Voters)-more, len(c.Voters)),
		Facts:   []diagnose.Fact{diagnose.FactText("behind", fmt.Sprint(v.ID))},
	}

	i := slices.IndexFunc(c.Voters, func(x diagnose.Voter) bool { return x.ID == v.ID })
	o.Citations = []diagnose.Citation{facts.Cite(fmt.Sprintf("basics.controllers.voters[%d]", i),
		fmt.Sprintf("controller %d lacks %s and %s", v.ID, say.Plural(v.Behind, "metadata record", "metadata records"), last), c.Reading)}

	return o
}

// describeQuorum says how many more controllers may fail: a majority has to be up to date.
func describeQuorum(upToDate, all int) string {
	if spare := upToDate - (all/2 + 1); spare > 0 {
		return fmt.Sprintf("The cluster works, and its quorum can lose %s.", say.Plural(spare, "more controller", "more controllers"))
	}
	return "The cluster works, but one more controller failure would lose the KRaft quorum."
}
