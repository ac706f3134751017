package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func duplicateStaticIDRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.DuplicateStaticID,
		Needs: []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedBrokerMetrics},
		Conditions: []string{
			"classic group: a new member id took over a group.instance.id without a rebalance, and heartbeats or commits were rejected with FENCED_INSTANCE_ID (82) from then on, well above those before: the old holder still runs",
			"KIP-848 group: ConsumerGroupHeartbeat was rejected with UNRELEASED_INSTANCE_ID (111), and the holder of the id was still a member one session timeout later",
		},
		Corroboration: []string{"membership before the window is known"},
		Source:        "KIP-345, KIP-848; measured: classic, the old process dies on 82, on a commit (once per partition) or on a heartbeat, whichever comes first; KIP-848, the newcomer dies on 111 and the holder is untouched. A benign static restart leaves the same records and no error",
		Explains:      []diagnose.Class{diagnose.RebalanceStorm, diagnose.LagStableGroup, diagnose.UnownedPartition},
		Provides: []diagnose.FactSpec{
			groupSpec,
			lost.Optional("instance_id", diagnose.UnitText, "the group.instance.id, where it is visible which"),
			lost.Optional("host", diagnose.UnitText, "host of the old holder"),
			lost.Optional("new_host", diagnose.UnitText, "host of the one that took the id over"),
			lost.Optional("taken_over_at", diagnose.UnitTime, "when the id changed hands last"),
			required("takeovers", diagnose.UnitCount, "how often an id changed hands in the window"),
			required("refused", diagnose.UnitCount, "answers 82 (commits by partition) or 111 at the coordinator"),
			required("coordinator", diagnose.UnitText, "the group's coordinator, as broker N"),
		},
	}
}

const whoseErrors = "which group it was: the counter is the broker's"

// judgeDuplicateID answers whether two consumers share a group.instance.id. In a classic group the second takes the id
// over, and the first gets FENCED_INSTANCE_ID. A takeover without that error is a restart.
func (g group) judgeDuplicateID() diagnose.Outcome {
	isStatic := func(member diagnose.RecordMember) bool { return member.InstanceID != "" }
	hasStatic := slices.ContainsFunc(g.Listings, func(listing timeline.Listing) bool { return slices.ContainsFunc(listing.Members, isStatic) })

	switch fenced := g.measureFencing(); {
	case g.ListBlindSpots() != nil:
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "the group's members are not visible", Blind: g.ListBlindSpots()}
	case g.IsClassic() && len(g.Takeovers) == 0 && g.KnowsEarlierMembers():
		return diagnose.Excluded("no member id was replaced under its group.instance.id since %s", say.Clock(g.f.From()))
	case !hasStatic:
		return diagnose.Excluded("the group has no static member")
	case !g.IsClassic():
		return g.judgeUnreleased()
	case len(g.Takeovers) == 0:
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "whether an instance id changed hands is not visible", Blind: pastSources()}
	case !fenced.isKnown:
		return diagnose.Blind(diagnose.NeedBrokerMetrics, "whether anybody was fenced is not visible")
	case fenced.own == 0 && fenced.foreign > 0:
		return diagnose.Blind(diagnose.NeedLogs, "the coordinator's FENCED_INSTANCE_ID errors didn't begin with this group's restarts")
	case fenced.own == 0:
		return diagnose.Excluded("an instance id changed hands and nobody was fenced: a restart within its session timeout")
	default:
		return g.describeFencing(fenced)
	}
}

// pastSources are those that show who was a member.
func pastSources() []diagnose.Need {
	return []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedWatcher}
}

func (g group) describeFencing(fenced fencing) diagnose.Outcome {
	old := g.Takeovers.Last()
	words := fmt.Sprintf("%s rejected with FENCED_INSTANCE_ID at broker %d since %s", say.Plural(fenced.own, "request", "requests"), g.Coordinator, say.Clock(g.f.From()))

	outcome := g.describeSharedID(old.Member, fenced.own)
	outcome.Citations = []diagnose.Citation{g.Broker().Cite(fenced.signal, words), citeTakeover(old)}
	outcome.Now = "The newer consumer is reading; the older one was fenced."
	outcome.Missing = slices.Concat(when(!g.KnowsEarlierMembers(), "earlier members"), when(fenced.foreign > 0, whoseErrors))

	values := facts.Values(outcome.Facts)
	values.Time("taken_over_at", old.Out.To)
	values.Text("new_host", lost.HostOf(old.Back.Member))
	outcome.Facts = values

	return outcome
}

// judgeUnreleased answers for a KIP-848 group, where the second consumer gets UNRELEASED_INSTANCE_ID. So does a killed
// process that restarts, but only until its old session expires.
func (g group) judgeUnreleased() diagnose.Outcome {
	broker := g.Broker()
	if broker == nil || !broker.Counter(diagnose.SignalUnreleased).Known {
		return diagnose.Blind(diagnose.NeedBrokerMetrics, "whether anybody was refused its instance id is not visible")
	}

	steps, session := broker.Counter(diagnose.SignalUnreleased).Within(g.f.From(), g.f.At()), g.SessionOfGroup().Duration
	expiredThen := func(l *lost.Loss) bool {
		return l.Static && l.Out.To.After(steps[0].From.Add(-session)) && l.Out.From.Before(steps[0].From.Add(session+lost.WatchInterval))
	}

	switch {
	case len(steps) == 0:
		return diagnose.Excluded("nobody was refused its instance id at broker %d", broker.ID)
	case len(g.Takeovers) > 0:
		return diagnose.Excluded("the instance id changed hands, so its holder was let go: a killed process came back and waited for that")
	case g.Losses.Any(expiredThen):
		return diagnose.Excluded("a static member was evicted around the rejections: a killed process came back and waited for its former self's session to run out")
	}

	var holder diagnose.RecordMember
	stillHeld := "the holders of the instance ids are still members"
	if static := slices.DeleteFunc(slices.Clone(g.Present().Members), func(m diagnose.RecordMember) bool { return m.InstanceID == "" }); len(static) == 1 {
		holder = g.CompleteMember(static[0], g.Listings)
		stillHeld = fmt.Sprintf("member %s on %s still holds group.instance.id=%s", cmp.Or(holder.ClientID, holder.ID), lost.HostOf(holder), holder.InstanceID)
	}

	words := fmt.Sprintf("%s with UNRELEASED_INSTANCE_ID at broker %d since %s",
		say.Plural(facts.Total(steps), "heartbeat rejected", "heartbeats rejected"), broker.ID, say.Clock(steps[0].From))

	outcome := g.describeSharedID(holder, facts.Total(steps))
	outcome.Citations = []diagnose.Citation{broker.Cite(diagnose.SignalUnreleased, words), facts.Cite(g.Present().Path, stillHeld, g.Present().Reading)}
	outcome.Now = "The newer consumer gets UNRELEASED_INSTANCE_ID and stops. The other one reads on."
	outcome.Missing = when(!g.f.hasSingleGroup(broker.ID), whoseErrors)

	if g.f.At().Sub(steps[0].At) < session+lost.WatchInterval {
		outcome.Provisional, outcome.NextCheckSeconds = true, int(session.Seconds())+15
		outcome.Summary, outcome.Now = "A process that was killed, and came back before its old session ran out, looks the same. It gets the id back soon.", ""
		outcome.Decides = "Whether the holder is still a member " + say.Seconds(session) + " after the first rejection: a killed process that came back waits for that."
	}

	return outcome
}

// describeSharedID speaks of consumers, since one process may run both. holder is zero if it isn't known.
func (g group) describeSharedID(holder diagnose.RecordMember, rejected float64) diagnose.Outcome {
	var values facts.Values
	values.Text("group", g.ID)
	values.Text("instance_id", holder.InstanceID)
	values.Text("host", lost.HostOf(holder))
	values.Count("takeovers", len(g.Takeovers))
	values.Count("refused", int(rejected))
	values.Text("coordinator", facts.OfBroker(g.Coordinator))

	outcome := diagnose.Outcome{Answer: diagnose.Yes, Facts: values, Inferred: []string{"use"}}

	id := "the same group.instance.id"
	if holder.InstanceID != "" {
		id, outcome.Scope = "group.instance.id="+holder.InstanceID, scopeOfInstance(holder)
	}
	outcome.Headline, outcome.Past = g.Title()+": two consumers use "+id, g.Title()+": two consumers used "+id

	return outcome
}

func scopeOfInstance(member diagnose.RecordMember) diagnose.Scope {
	return diagnose.Scope{Partitions: member.Partitions, Members: []diagnose.ScopeMember{{ID: member.ID, Name: member.InstanceID, Host: lost.HostOf(member)}}}
}

func citeTakeover(l *lost.Loss) diagnose.Citation {
	citation := l.CiteDrop()
	citation.Value += "; a new member took over group.instance.id=" + l.Member.InstanceID

	return citation
}

// fencing is what the coordinator's FENCED_INSTANCE_ID errors say about a group.
type fencing struct {
	// own began with one of the group's takeovers, and were counted by signal. foreign began at another time.
	own, foreign float64
	signal       diagnose.Signal
	// isKnown is false if an error may have been missed.
	isKnown bool
}

func (g group) measureFencing() (fenced fencing) {
	broker := g.Broker()
	if broker == nil || len(g.Takeovers) == 0 {
		return fenced
	}

	// The old holder learns of a takeover by its next heartbeat. A record is written at the very moment.
	var takeovers []timeline.Span
	for _, l := range g.Takeovers {
		span := timeline.Span{From: l.Out.From.Add(-time.Second), To: l.Out.To.Add(l.Session.Duration/3 + time.Second)}
		if l.IsRecorded() {
			span.From = l.Out.To.Add(-time.Second)
		}
		takeovers = append(takeovers, span)
	}

	for _, signal := range []diagnose.Signal{diagnose.SignalBeatFenced, diagnose.SignalCommitFenced} {
		counter, began := broker.Counter(signal), g.f.At()
		if onset, found := health.FindOnset(g.f.Facts, counter, takeovers...); found {
			fenced.signal, began = signal, onset.From
			fenced.own += counter.Increase(began, g.f.At())
		}
		fenced.foreign += counter.Increase(g.f.From(), began)
	}

	commits := broker.Counter(diagnose.SignalCommitFenced)
	areExported := commits.Known && (broker.Counter(diagnose.SignalBeatFenced).Known || !g.IsClassic())
	fenced.isKnown = fenced.own > 0 || (areExported && !commits.Last.Before(takeovers[len(takeovers)-1].To.Add(-time.Second)))

	return fenced
}
