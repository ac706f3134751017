package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// GroupSymptoms returns what is wrong with the groups even if no rule names a cause. Each is reported unless a finding
// explains it.
func GroupSymptoms(f *Membership) (symptoms []facts.Symptom) {
	for _, asked := range f.GroupsAsked() {
		g := f.group(asked)
		if g.isBetweenRuns() {
			continue
		}

		for _, find := range []func() (facts.Symptom, bool){g.DescribeUndecided, g.findMissingMembers, g.findUnexplainedTakeover, g.findEpochJump} {
			if symptom, found := find(); found {
				symptom.Subject = facts.OfGroup(g.ID)
				symptoms = append(symptoms, symptom)
			}
		}
	}

	for _, broker := range f.Brokers {
		if symptom, found := f.findErrorsWithoutLoss(broker); found {
			symptoms = append(symptoms, symptom)
		}
	}

	return symptoms
}

func (g group) findMissingMembers() (_ facts.Symptom, found bool) {
	if !g.hasFailedToComeBack() {
		return facts.Symptom{}, false
	}

	closed := g.Losses.Of(diagnose.RollingDeploy)

	return facts.Symptom{
		Odd:       fmt.Sprintf("%s has only %s of its %s consumers", g.Title(), say.Count(g.CountMembers()), say.Count(g.CountMembersBefore())),
		Urgency:   diagnose.Today,
		Text:      fmt.Sprintf("%s closed normally, the last at %s, and not all came back", say.Fitting(len(closed), "One", say.Count(len(closed))), say.Clock(closed.Last().Out.To)),
		Scope:     closed.ForCard().Scope(),
		Citations: closed.ForCard().Cite(),
		Candidates: []diagnose.Alternative{
			{Class: diagnose.RollingDeploy, Because: "a deploy or restart that did not come back, or the group was scaled in on purpose"},
			{Class: diagnose.RemovedByAdmin, Because: "the members may have been removed through the admin API"},
		},
		Decides: "The state of the application's deployment: how many replicas it wants, and whether they start.",
	}, true
}

// findUnexplainedTakeover finds an instance id that changed hands, where a restart and a second consumer both fit.
func (g group) findUnexplainedTakeover() (_ facts.Symptom, found bool) {
	fenced := g.measureFencing()
	if len(g.Takeovers) == 0 || (fenced.own == 0 && (fenced.isKnown || g.showsPlainRestarts())) {
		return facts.Symptom{}, false
	}

	last := g.Takeovers.Last()
	symptom := facts.Symptom{
		Odd:       g.Title() + ": a new process took over a group.instance.id",
		Urgency:   diagnose.Today,
		Text:      fmt.Sprintf("It has used group.instance.id=%s since %s", last.Member.InstanceID, say.Clock(last.Out.To)),
		Scope:     scopeOfInstance(last.Member),
		Citations: []diagnose.Citation{citeTakeover(last)},
		Candidates: []diagnose.Alternative{
			{Class: diagnose.RollingDeploy, Because: "a static member that restarts within its session timeout takes over its own instance id"},
			{Class: diagnose.DuplicateStaticID, Because: "a second process with the same group.instance.id looks the same; whether anybody was fenced is not visible"},
		},
		By:      []diagnose.Class{diagnose.RollingDeploy, diagnose.DuplicateStaticID},
		Decides: "whether a client logs FENCED_INSTANCE_ID: then two processes share the id",
	}

	if fenced.own > 0 {
		slices.Reverse(symptom.Candidates)
		symptom.Candidates[0].Because = say.Plural(fenced.own, "commit was rejected", "commits were rejected") + " with FENCED_INSTANCE_ID: the old holder is still running"
	} else if g.changedHandsOnce() && (len(g.Takeovers) > 1 || g.Health().State == diagnose.Healthy) { // as in a deploy
		symptom.Urgency = diagnose.CanWait
	}

	return symptom, true
}

// findEpochJump finds a KIP-848 member that left and rejoined between two snapshots. It keeps its id, so the only trace is
// an epoch that rose by two with as many members.
func (g group) findEpochJump() (_ facts.Symptom, found bool) {
	const because = "a member that is evicted and rejoins keeps its id"
	if g.HasRecords() || len(g.Losses) > 0 || g.IsClassic() {
		return facts.Symptom{}, false
	}

	for _, step := range slices.Backward(g.Membership.ListDescribedRebalances()) {
		before, after := step.Before, step.After
		if before.Epoch <= 0 || after.Epoch < before.Epoch+2 || len(after.Members) != len(before.Members) || after.From.Before(g.f.From()) {
			continue
		}

		words := fmt.Sprintf("group epoch rose from %d to %d by %s, with the same members", before.Epoch, after.Epoch, say.Clock(after.From))

		return facts.Symptom{
			Odd: g.Title() + " may have lost a consumer for a moment", Urgency: diagnose.Today, Text: "Its " + words, ByAny: true,
			Citations:  []diagnose.Citation{facts.Cite(after.Path, words, after.Reading)},
			Candidates: []diagnose.Alternative{{Class: diagnose.SessionTimeout, Because: because}, {Class: diagnose.PollInterval, Because: because}},
			Decides:    "whether a consumer's log says that it was fenced, left or restarted",
		}, true
	}

	return facts.Symptom{}, false
}

// findErrorsWithoutLoss finds UNKNOWN_MEMBER_ID errors at a broker none of whose groups was seen to lose a member.
func (f *Membership) findErrorsWithoutLoss(broker *facts.Broker) (_ facts.Symptom, found bool) {
	signal, rejected, most := diagnose.SignalOffsetCommit25, 0.0, 0.0
	for _, counted := range lost.UnknownMemberSignals {
		n := broker.Counter(counted).Increase(f.From(), f.At())
		if rejected += n; n > most {
			signal, most = counted, n
		}
	}

	// If the subject is known to have lost nobody, the errors are other groups'.
	subject, isInScope := f.findErrorSubject(broker)
	if !isInScope || rejected == 0 || f.HasLostMemberBy(broker.ID, f.At()) || f.MeasuredWhole(subject) || f.knowsTopicsReaders(broker.ID) {
		return facts.Symptom{}, false
	}

	asked, unseen := f.SubjectGroup(subject), f.findGroupWithUnknownPast(broker.ID)
	hasNeighbours := asked != nil && broker.Counter(diagnose.SignalLeaveRequests).Increase(f.From(), f.At()) > 0
	if unseen == nil && (hasNeighbours || (asked != nil && asked.LagReading.Status == diagnose.StatusEmpty)) {
		return facts.Symptom{}, false
	}

	requests, since := say.Plural(rejected, "request", "requests")+" with UNKNOWN_MEMBER_ID", say.Clock(f.From())
	symptom := facts.Symptom{
		Subject: subject, Odd: fmt.Sprintf("Broker %d rejected %s", broker.ID, requests), Urgency: diagnose.Today,
		Text:      "I can't see whose. No group there seems to have lost a consumer since " + since,
		Citations: []diagnose.Citation{broker.Cite(signal, requests+" since "+since)},
		Candidates: []diagnose.Alternative{
			{Class: diagnose.StrayCommits, Because: "somebody outside a group may commit to it (assign(), an admin reset, a tool)"},
			{Class: diagnose.SessionTimeout, Because: "a member may have been evicted whose history was not read"},
		},
		Decides: "which client logs UNKNOWN_MEMBER_ID",
		By:      []diagnose.Class{diagnose.StrayCommits, diagnose.GroupMetadataLost, diagnose.CoordinatorTrouble, diagnose.RemovedByAdmin},
	}

	if hasNeighbours {
		symptom.Urgency = diagnose.UrgencyUnknown
	}
	if id := f.Evidence.Target.Group; id != "" {
		symptom.Text = "I can't see whose. Group " + id + " seems to have lost no consumer since " + since + ", and I didn't check the other groups there"
	}

	if unseen != nil {
		symptom.Odd, symptom.Text = headlineErrors(unseen, broker.ID, f.At()), symptom.Odd+", and I can't see the group's earlier members"
		symptom.Under = broker.Subject()

		latePoll := diagnose.Alternative{Class: diagnose.PollInterval, Because: "a member may have committed after its poll timeout"}
		symptom.Candidates = slices.Insert(symptom.Candidates, 1, latePoll)

		if f.Evidence.Watcher.Known() == diagnose.StatusSkipped && !f.Evidence.Basics.Past {
			symptom.Facts = append(symptom.Facts, diagnose.FactText("lacks", "watcher"))
		}
	}

	return symptom, true
}

// headlineErrors says no more of a group than was measured, since the errors may be any group's.
func headlineErrors(g *lost.Group, broker int32, now time.Time) string {
	measured := g.Health()

	switch backlog, isBehind := measured.Sign(diagnose.SignBehind); {
	case measured.Healthy():
		return fmt.Sprintf("%s looks fine, but broker %d rejected some client's requests", g.Title(), broker)
	case isBehind && measured.State == diagnose.HealthUnknown:
		return health.Describe(measured.Subject, backlog, now).Headline
	default:
		return g.Title() + " may have lost a consumer"
	}
}

// knowsTopicsReaders reports whether a topic was asked about, and none of its groups at a broker can have lost a member unseen.
func (f *Membership) knowsTopicsReaders(broker int32) bool {
	target := f.Evidence.Target
	isUnseen := func(g *lost.Group) bool {
		return g.Coordinator == broker && !g.KnowsEarlierMembers() && !g.HasFirstRecord()
	}

	return target.Topic != "" && target.Group == "" && target.Broker == nil && f.Evidence.GroupsReading.Usable() && !slices.ContainsFunc(f.Groups, isUnseen)
}

// findGroupWithUnknownPast returns the group that was asked about, if it is a broker's and may have lost a member unseen.
func (f *Membership) findGroupWithUnknownPast(broker int32) *lost.Group {
	for _, g := range f.Groups {
		if g.ID == f.Evidence.Target.Group && g.Coordinator == broker && !g.KnowsEarlierMembers() {
			return g
		}
	}

	return nil
}

// findErrorSubject returns under whose name a broker's errors are reported, and whether they matter to the question.
func (f *Membership) findErrorSubject(broker *facts.Broker) (subject string, isInScope bool) {
	switch target := f.Evidence.Target; {
	case target.Group != "": // a share group's members send other requests
		g := f.Group(target.Group)
		return facts.OfGroup(target.Group), g != nil && g.Coordinator == broker.ID && g.Protocol != "share"
	case f.Evidence.ErrorName.IsAboutFetchSessions() && f.Evidence.Trigger == nil: // no group's history is read for that
		return broker.Subject(), false
	default:
		return broker.Subject(), target.Broker == nil || *target.Broker == broker.ID
	}
}
