package rules

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// The last step of a diagnosis words what only the whole of it can tell: how sure each finding is after the ranking,
// and how its group is doing.

// hedgeHeadline puts "probably" before the cause in the headline of a finding that isn't confirmed. A second call changes
// nothing.
func hedgeHeadline(finding diagnose.Finding) diagnose.Finding {
	if finding.Confidence != diagnose.Confirmed {
		finding.Headline = hedge(finding.Headline, finding)
		finding.Past = hedge(finding.Past, finding)
	}

	finding.Inferred = nil

	return finding
}

func hedgeHeadlines(findings []diagnose.Finding) {
	for i, finding := range findings {
		findings[i] = hedgeHeadline(finding)
	}
}

// hedge leaves the subject's name alone, so that a group called "too slow" keeps its name.
func hedge(headline string, finding diagnose.Finding) string {
	afterName := 0
	if name, isGroup := diagnose.ParseGroupSubject(finding.Subject); isGroup && strings.Contains(headline, " "+name) {
		afterName = strings.Index(headline, " "+name) + len(name)
	}

	for _, words := range finding.Inferred {
		if i := strings.Index(headline[afterName:], " "+words); i >= 0 {
			return headline[:afterName+i] + " probably" + headline[afterName+i:]
		}
	}

	return headline
}

// completeLines gives each finding about a group its three lines, and each finding the summary that joins them. Until
// here, a summary has only the reason.
func completeLines(f *facts.Facts, findings []diagnose.Finding) {
	for i := range findings {
		finding := &findings[i]
		_, isGroup := diagnose.ParseGroupSubject(finding.Subject)

		if !isGroup || f.Evidence.Basics.Past {
			finding.Summary = say.Join(finding.Summary, finding.Now, finding.SoFar)
			finding.Now = ""
			finding.SoFar = ""

			continue
		}

		if hasReason(*finding) {
			finding.Why = finding.Summary
			finding.Now = say.Join(describePresent(f, *finding), finding.Now)
		} else {
			finding.Now = say.Join(describePresent(f, *finding), finding.Now, finding.Summary)
		}

		finding.Summary = say.Join(finding.Why, finding.Now, finding.SoFar)
	}
}

// hasReason reports whether a finding is about trouble. Any other says what was checked, or what couldn't be.
func hasReason(finding diagnose.Finding) bool {
	return finding.Class != diagnose.Quiet && !isBlindAnswer(finding)
}

// describePresent says whether a finding's group commits, how far behind it is, and when its lag will be urgent.
func describePresent(f *facts.Facts, finding diagnose.Finding) string {
	group := f.SubjectGroup(finding.Subject)
	if group == nil || finding.Class == diagnose.GroupWithoutMembers { // that rule has the lag of a survey's groups too
		return ""
	}

	now := health.MeasurePresent(f, group)

	firstLoss := eviction.ReadTime(finding, "first_at")
	if stall, found := health.FindStallAcross(f, group, firstLoss); found && eviction.IsLoss(finding) {
		now.Stall = stall
	}

	// A card names only partitions that its thread has evidence for.
	if !slices.Contains(finding.Scope.Partitions, now.Stall.Worst) {
		now.Stall.Worst = diagnose.TopicPartition{}
	}

	namesPartitions := finding.Family == diagnose.FamilyStall || finding.Class == diagnose.SlowBatch
	now.Stall.IsNamed = namesPartitions && now.Stall.Worst.Topic != "" && !timeline.Of(f, group).Rebalancing
	words := now.String()

	// A card that is orange has this deadline in its title.
	urgentIn := health.FindUrgentIn(group, f.HealthOf(finding.Subject))
	if urgentIn > 0 && finding.Urgency == diagnose.CanWait {
		return say.Join(words, "In "+say.Ago(urgentIn)+" it will be an hour behind.")
	}

	return words
}
