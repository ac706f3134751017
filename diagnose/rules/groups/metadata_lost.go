package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func metadataLostRule() diagnose.Rule {
	return diagnose.Rule{
		Class:         diagnose.GroupMetadataLost,
		Needs:         []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedAdmin},
		Corroboration: []string{"commits rejected with ILLEGAL_GENERATION (22, up to 3.9) or GROUP_ID_NOT_FOUND (69, from 4.0), or KIP-848 heartbeats with 69"},
		Source:        "measured: after the loss 3.9.2 answers commits with 22 and heartbeats once with 25, 4.4.0 commits with 69; both rejoin with generation 1, offsets gone. KIP-848 Java clients stop for good on heartbeat 69 (4.4.0)",
		Explains: []diagnose.Class{
			diagnose.RebalanceStorm, diagnose.LagStableGroup, diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.ClientUnreachable, diagnose.CoordinatorTrouble,
		},
		Provides: []diagnose.FactSpec{
			groupSpec,
			required("lost_at", diagnose.UnitTime, "when its state was gone, at the latest"),
			required("members", diagnose.UnitCount, "members now"),
			required("baseline_members", diagnose.UnitCount, "members before"),
			required("protocol", diagnose.UnitText, "classic or consumer (KIP-848)"),
		},
	}
}

// excludeOtherCoordinator answers for a cluster that only speaks Kafka's protocol, such as Redpanda.
func (f *Membership) excludeOtherCoordinator() diagnose.Outcome {
	return diagnose.Excluded("not applicable: this cluster is %s, whose group coordinator is not Apache Kafka's", f.Evidence.Cluster.Flavour)
}

func (f *Membership) noteUnreadMetadata() []string {
	return when(!f.Evidence.Cluster.Usable(), "whether this is Apache Kafka: the cluster's metadata were not read")
}

func (g group) judgeStateLoss() diagnose.Outcome {
	switch created, isUnseen := g.FindUnseenCreation(); {
	case g.f.NotApacheKafka():
		return g.f.excludeOtherCoordinator()
	case g.StateLoss != nil:
		return g.describeStateLoss(*g.StateLoss)
	case g.ListBlindSpots() != nil:
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "whether the group's state was reset is not visible", Blind: g.ListBlindSpots()}
	case isUnseen:
		return diagnose.Blind(diagnose.NeedWatcher, "whether it had members before "+say.Clock(created)+", when its history begins")
	case g.HasRecords() || !g.IsClassic() || g.KnowsEarlierMembers():
		return diagnose.Excluded("the group's %s did not fall back", g.generationWord())
	case len(g.Losses) == 0:
		return diagnose.Blind(diagnose.NeedOffsets, "the group's generations, which are only in the offsets topic")
	default:
		return diagnose.Excluded("nothing points to a loss of the group's state")
	}
}

func (g group) describeStateLoss(loss lost.StateLoss) diagnose.Outcome {
	// A KIP-848 group that the coordinator has forgotten may be listed as an empty classic one (measured on 4.4.0).
	protocol := "classic"
	if !g.IsClassic() || loss.HadEpoch {
		protocol = "consumer"
	}

	var values facts.Values
	values.Text("group", g.ID)
	values.Time("lost_at", loss.To)
	values.Count("members", max(0, g.CountMembers()))
	values.Count("baseline_members", loss.Members)
	values.Text("protocol", protocol)

	rejected := g.CountLostStateErrors(loss.From)
	outcome := diagnose.Outcome{
		Answer: diagnose.Yes, Citations: []diagnose.Citation{loss.Citation}, Facts: values,
		Headline: "The committed offsets of group " + g.ID + " may be gone",
		Past:     "The coordinator lost the state of group " + g.ID,
		Now:      "Without offsets, its consumers skip records or reprocess everything, depending on auto.offset.reset.",
		Missing: slices.Concat(
			when(rejected.N == 0 && !rejected.AreVisible, "whether commits were rejected: the coordinator's error counters were not read"),
			when(rejected.N == 0 && rejected.AreVisible, "commits rejected with ILLEGAL_GENERATION or GROUP_ID_NOT_FOUND: none were counted"),
			g.f.noteUnreadMetadata(),
			when(loss.IsUnlisted, "its members joining again"),
			when(loss.ByErrorsOnly && !g.f.hasSingleGroup(g.Coordinator), "whose requests were rejected: the counter is the broker's")),
	}
	if rejected.N > 0 {
		outcome.Citations = append(outcome.Citations, rejected.Citation)
	}

	switch {
	case loss.IsUnlisted:
		outcome.Now += " Nobody has joined again yet."
	case protocol != "classic" && g.CountMembers() == 0:
		outcome.Now += " Its Java consumers have stopped for good."
	}

	return outcome
}

// warnOfUnseenCreation is a caveat for a group that is either new, or has lost its state while nobody watched.
func (f *Membership) warnOfUnseenCreation(subject string) (diagnose.Outcome, bool) {
	g := f.SubjectGroup(subject)
	if g == nil {
		return diagnose.Outcome{}, false
	}

	created, isUnseen := f.History(g).FindUnseenCreation()
	at := say.Clock(created)

	return diagnose.Outcome{
		Headline: say.Upper(subject) + " looks fine, if it is new",
		Summary:  "The group was created at " + at + "; if it existed before, it lost its offsets.",
		Because:  "the first record of " + subject + " is from " + at + ": it is new, or its state was lost",
		Decides:  "whether " + subject + " is older than " + at,
	}, isUnseen
}

// CausesOfAbsence returns why a group may not exist. A KIP-848 group whose records were wiped is no longer listed.
func CausesOfAbsence() []diagnose.Alternative {
	return []diagnose.Alternative{{Class: diagnose.GroupMetadataLost, Because: "if it was there before, Kafka has lost its state and its offsets"}}
}
