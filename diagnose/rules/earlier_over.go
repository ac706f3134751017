package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A loss stays in the window for minutes after its group has recovered, and leaves it while a consumer may still be
// missing. The group's past corrects both.

// followUpWithin is how long after a recovery an answer about the group still has the step against its loss.
const followUpWithin = time.Hour

// findEarlier returns the past of a finding's group. It is zero for any other subject, and for a past moment.
func findEarlier(f *facts.Facts, subject string) diagnose.EarlierGroup {
	name, isGroup := diagnose.ParseGroupSubject(subject)
	if !isGroup || f.Evidence.Basics.Past {
		return diagnose.EarlierGroup{}
	}
	return f.Evidence.EarlierOf(name)
}

func hasRecovered(f *facts.Facts, group string) bool {
	return slices.ContainsFunc(f.Past, func(past facts.GroupPast) bool { return past.Group == group && past.IsOver })
}

// endRecoveredLosses puts the losses of groups that have recovered into the past tense.
func endRecoveredLosses(f *facts.Facts, findings []diagnose.Finding) {
	for i, finding := range findings {
		earlier := findEarlier(f, finding.Subject)
		isHarmfulLoss := eviction.IsLoss(finding) && finding.Urgency != diagnose.NothingToDo

		if isHarmfulLoss && hasRecovered(f, earlier.ID) {
			findings[i] = tellAsOver(f, finding, earlier)
		}
	}
}

func tellAsOver(f *facts.Facts, loss diagnose.Finding, earlier diagnose.EarlierGroup) diagnose.Finding {
	loss.Urgency = diagnose.NothingToDo
	loss.Past = cmp.Or(loss.Past, loss.Headline)
	loss = hedgeHeadline(loss)
	loss.Headline = say.Upper(loss.Subject) + " has recovered"
	loss.Summary = "Earlier, " + say.Lower(loss.Past) + "."
	loss.SoFar = ""
	loss.Now = ""

	if lacksMember(f, earlier) {
		loss.Now = describeMissingMember(f, earlier)
	}

	loss.Facts = append(slices.Clone(loss.Facts),
		diagnose.FactYes(eviction.FactOver, true),
		diagnose.FactTime(eviction.FactRecoveredAt, earlier.Recovered))

	// "Recovered" would seem to contradict the age of the unread records.
	if isCatchingUp(f, loss.Subject) {
		loss.Headline = say.Upper(loss.Subject) + " no longer loses consumers, and is catching up"
		loss.Facts = append(loss.Facts, diagnose.FactYes(eviction.FactCatchingUp, true))
	}

	switch {
	case earlier.Fixed:
		loss.Facts = append(loss.Facts, diagnose.FactYes(eviction.FactFixed, true))
	case !earlier.Redeployed.IsZero():
		loss.Facts = append(loss.Facts, diagnose.FactTime(eviction.FactRedeployedAt, earlier.Redeployed))
	}

	return loss
}

// isCatchingUp reports whether a group works off records that have waited for long.
func isCatchingUp(f *facts.Facts, subject string) bool {
	behind, _ := f.HealthOf(subject).Sign(diagnose.SignBehind)
	group := f.SubjectGroup(subject)

	return behind.State == diagnose.Recovering && group != nil && health.MeasurePresent(f, group).Lag.Behind >= timeline.OutageWait
}

// placeRecoveredLosses puts a loss that is over behind all that needs somebody, and before its group's deploy.
func placeRecoveredLosses(findings []diagnose.Finding) []diagnose.Finding {
	lead := findings[0]

	i := slices.IndexFunc(findings, func(other diagnose.Finding) bool {
		if eviction.HasRecovered(lead) {
			return !other.Aside && other.Urgency.Exceeds(lead.Urgency)
		}

		isItsDeploy := lead.Class == diagnose.RollingDeploy && lead.Subject == other.Subject
		return eviction.HasRecovered(other) && isItsDeploy && lead.Urgency == diagnose.NothingToDo
	})
	if i < 0 {
		return findings
	}

	return slices.Concat(findings[i:i+1], findings[:i], findings[i+1:])
}

// countMembers returns the present size of a group, and whether that was read.
func countMembers(f *facts.Facts, id string) (_ int, isKnown bool) {
	group := f.Group(id)
	if group == nil || !group.Usable() {
		return 0, false
	}

	state, isKnown := diagnose.LatestState(group)
	return len(state.Members), isKnown
}

// lacksMember reports whether a group is still smaller than before the loss on its card.
func lacksMember(f *facts.Facts, earlier diagnose.EarlierGroup) bool {
	members, isKnown := countMembers(f, earlier.ID)
	return isKnown && earlier.Unresolved != nil && members < earlier.MembersBefore
}

func describeMissingMember(f *facts.Facts, earlier diagnose.EarlierGroup) string {
	members, _ := countMembers(f, earlier.ID)
	size := "It has " + say.Count(members) + " of its " + say.Count(earlier.MembersBefore) + " consumers"

	loss := eviction.DescribeLast(*earlier.Unresolved)
	if loss.Consumer == "" {
		return size + "."
	}

	return size + ": " + eviction.NameConsumer(loss.Consumer, loss.Host) + " has been gone since " + say.Clock(loss.Last) + "."
}

// recallLoss lets a loss from before the window lead while it leaves something to do, if the window shows nothing but
// its effect.
func recallLoss(f *facts.Facts, diagnosis *diagnose.Diagnosis) {
	present := diagnosis.Primary()
	isQuiet := present.Class == diagnose.Quiet && present.Urgency == diagnose.NothingToDo
	isEmpty := present.Class == diagnose.GroupWithoutMembers && present.Urgency.Exceeds(diagnose.CanWait)

	subject := present.Subject
	if isQuiet {
		subject = f.TargetSubject()
	}

	earlier := findEarlier(f, subject)
	if earlier.Unresolved == nil {
		return
	}

	isOpen := earlier.Recovered.IsZero()
	lacks := lacksMember(f, earlier)
	isRestarted := earlier.MembersBefore > 0 && earlier.Unresolved.Class == diagnose.ProcessGone
	needsFollowUp := lacks || (!isRestarted && f.At().Sub(earlier.Recovered) < followUpWithin)

	loss := restoreLoss(f, earlier)

	switch {
	case isEmpty && isOpen && lacks:
		loss.Urgency = present.Urgency
		loss.Now = "The group has no members now."
	case isQuiet && isOpen && lacks:
		loss.Urgency = diagnose.Today
		loss.Now = describeMissingMember(f, earlier)
	case isQuiet && hasRecovered(f, earlier.ID) && needsFollowUp:
		loss = tellAsOver(f, loss, earlier)
	default:
		return
	}

	loss.Citations = append(loss.Citations, present.Citations...)
	loss.Impact = present.Impact
	diagnosis.Findings[0] = loss

	// The window rules these out only for its own time.
	diagnosis.RuledOut = slices.DeleteFunc(diagnosis.RuledOut, func(excluded diagnose.RuledOut) bool {
		return excluded.Class.Is(diagnose.TellsLosses)
	})
}

// restoreLoss makes a finding of a group's unresolved loss, with the facts about the present brought up to date.
func restoreLoss(f *facts.Facts, earlier diagnose.EarlierGroup) diagnose.Finding {
	loss := *earlier.Unresolved
	loss.Subject = facts.OfGroup(earlier.ID)
	loss.Headline = loss.Past
	loss.At = loss.Dropout().At
	loss.Losses = []diagnose.EarlierLoss{eviction.DescribeLast(loss)}
	loss.Alternatives = append([]diagnose.Alternative{}, loss.Alternatives...)
	loss.Citations = []diagnose.Citation{citeEarlier(f, earlier, "unresolved", "an earlier check found the loss at "+say.Clock(loss.At))}

	loss.Facts = slices.DeleteFunc(slices.Clone(loss.Facts), func(fact diagnose.Fact) bool {
		return slices.Contains([]string{"members", "away_seconds", eviction.FactTimes, eviction.FactLivedBefore}, fact.Name)
	})

	if members, isKnown := countMembers(f, earlier.ID); isKnown {
		loss.Facts = append(loss.Facts, diagnose.FactCount("members", float64(members)))
	}
	if lacksMember(f, earlier) {
		loss.Facts = append(loss.Facts, diagnose.FactSeconds("away_seconds", f.At().Sub(loss.At)))
	}

	return loss
}

func citeEarlier(f *facts.Facts, earlier diagnose.EarlierGroup, field, words string) diagnose.Citation {
	i := slices.IndexFunc(f.Evidence.Earlier.Groups, func(other diagnose.EarlierGroup) bool { return other.ID == earlier.ID })
	path := fmt.Sprintf("earlier.groups[%d].%s", i, field)

	return diagnose.Citation{Path: path, Value: words, Source: "earlier checks", Restated: true}
}
