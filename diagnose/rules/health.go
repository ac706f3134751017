package rules

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// explainSigns raises, for each sign of ill health, the first finding that can produce it to the sign's urgency.
// If none can produce a subject's worst sign, that becomes an undecided finding.
func explainSigns(f *facts.Facts, rules []facts.Rule, found []diagnose.Finding) []diagnose.Finding {
	for _, h := range f.Health {
		carried := diagnose.NothingToDo
		for _, s := range h.Signs {
			if s.State != diagnose.Unhealthy || s.Kind == diagnose.SignRepeatedStalls { // see addRepeatedStalls
				continue
			}

			i := slices.IndexFunc(found, func(c diagnose.Finding) bool { return canProduce(f, rules, c, h.Subject, s) })
			switch {
			case i >= 0 && s.Urgency.Exceeds(found[i].Urgency):
				found[i].Urgency = s.Urgency
			case i < 0 && s.Urgency.Exceeds(carried):
				o := describeSign(f, h.Subject, s)
				target := f.Evidence.Target
				// The errors of a topic's producers and readers have findings, so this one is somebody else's.
				o.Aside = s.Kind == diagnose.SignRequestErrors && target.Topic != "" && target.Group == "" && !f.Evidence.Trigger.Fires()
				found = append(found, diagnose.NewFinding(diagnose.Undecided, o, nil))
			}

			carried = h.Urgency
		}
	}

	return found
}

// canProduce says whether a finding accounts for a sign. One that leaves several causes
// open does so if any of them would.
func canProduce(f *facts.Facts, rules []facts.Rule, finding diagnose.Finding, subject string, sign diagnose.Sign) bool {
	isOnSubject := finding.Subject == subject
	isUnexplainedLoop := func() bool { return eviction.IsUnexplained(finding) && finding.Dropout().Period > 0 }

	if f.SubjectGroup(subject) != nil {
		switch {
		case !isOnSubject && !finding.Reaches(subject):
			return false
		case isOnSubject && finding.Aside:
			// An aside can't lead, so the sign would be left to a finding that doesn't explain it.
			return false
		case isHarmless(finding) && sign.Kind != diagnose.SignChurn:
			return false
		case isOnSubject && sign.Kind == diagnose.SignStalled && isUnexplainedLoop():
			// Whatever its trigger, a loop of evictions stalls the group between two of them.
			return true
		}
	}

	return slices.ContainsFunc(rules, func(rule facts.Rule) bool {
		isOwnRule := rule.Class == finding.Class
		hasLoopSigns := isOwnRule && isOnSubject && rule.LoopSigns != nil
		if hasLoopSigns && slices.Contains(rule.LoopSigns(finding), sign.Kind) {
			return true
		}

		isCandidate := isOwnRule || (!finding.Class.Decides() && mayBe(finding, rule.Class))
		fitsError := sign.Kind != diagnose.SignRequestErrors || (rule.Errors != nil && rule.Errors(sign.Request, sign.Error))

		return isCandidate && slices.Contains(rule.Signs, sign.Kind) && fitsError
	})
}

// isHarmfulCause reports whether a finding names a cause that touches the question and can't wait.
func isHarmfulCause(c diagnose.Finding) bool {
	return c.Class.Decides() && !c.Aside && c.Urgency.Exceeds(diagnose.CanWait)
}

// raiseCauses gives a subject's first harmful cause the urgency of an undecided finding there, so that the cause
// ranks above it.
func raiseCauses(found []diagnose.Finding) []diagnose.Finding {
	for _, open := range found {
		i := slices.IndexFunc(found, func(c diagnose.Finding) bool { return c.Subject == open.Subject && isHarmfulCause(c) })
		if i >= 0 && open.Class == diagnose.Undecided && open.Urgency.Exceeds(found[i].Urgency) {
			found[i].Urgency = open.Urgency
		}
	}
	return found
}

// doubtRivals lowers a confirmed finding to likely if another one can produce the same sign.
func doubtRivals(f *facts.Facts, rules []facts.Rule, found []diagnose.Finding) []diagnose.Finding {
	for i, c := range found {
		if c.Confidence != diagnose.Confirmed {
			continue
		}

		if k := slices.IndexFunc(found, func(other diagnose.Finding) bool { return shareSign(f, rules, c, other) }); k >= 0 {
			entry, _ := diagnose.Lookup(found[k].Class)
			found[i].Confidence = diagnose.Likely
			found[i].Missing = []string{"how much of it is due to another cause: " + say.Lower(entry.Headline)}
		}
	}

	return found
}

// shareSign says that two causes can produce the same sign of c's subject. Lost members don't
// count, since each is weighed by itself, nor does a finding that has yielded to its cause.
func shareSign(f *facts.Facts, rules []facts.Rule, c, other diagnose.Finding) bool {
	isRival := c.Class != other.Class && other.Class.Decides() && (other.Subject == c.Subject || other.Reaches(c.Subject))
	if !isRival || c.Aside || other.Aside {
		return false
	}
	return slices.ContainsFunc(f.HealthOf(c.Subject).Signs, func(s diagnose.Sign) bool {
		return s.State == diagnose.Unhealthy && s.Kind != diagnose.SignMembersLost && canProduce(f, rules, c, c.Subject, s) && canProduce(f, rules, other, c.Subject, s)
	})
}

// leadByHealth makes sure that the first finding is as urgent as the health of what was asked about: it moves
// one up that is, or else raises the first.
func leadByHealth(f *facts.Facts, findings []diagnose.Finding) []diagnose.Finding {
	least, worst := findLeastUrgency(f)
	if least == diagnose.NothingToDo && hasGroupNeedingAttention(f, findings) {
		least = diagnose.Today
	}

	lead := &findings[0]
	if !least.Exceeds(lead.Urgency) {
		return findings
	}

	if least == diagnose.UrgencyUnknown {
		// What a cache costs is known, however little is known of the group that asked.
		if lead.Urgency == diagnose.CanWait && isCauseOfError(f, *lead) {
			return findings
		}

		// Among all groups, another one's deploy doesn't say why the answer is open.
		isAmongAll := f.Evidence.Survey.Groups > 0 && f.SubjectGroup(lead.Subject) != nil

		// Nor is a deploy over, with nothing to do, while its rebalance waits.
		_, isUnsettled := worst.Sign(diagnose.SignUnsettled)
		isUnfinishedDeploy := isUnsettled && lead.Class == diagnose.RollingDeploy

		if len(worst.Signs) > 0 && (isAmongAll || isUnfinishedDeploy) {
			whyOpen := describeSign(f, worst.Subject, worst.Signs[0])
			return slices.Insert(findings, 0, diagnose.NewFinding(diagnose.Undecided, whyOpen, nil))
		}
	}

	i := slices.IndexFunc(findings, func(finding diagnose.Finding) bool {
		return !finding.Aside && !least.Exceeds(finding.Urgency)
	})

	if i < 0 || least == diagnose.UrgencyUnknown {
		lead.Urgency = least
		return findings
	}

	return slices.Concat(findings[i:i+1], findings[:i], findings[i+1:])
}

// leadByPresentHarm puts first the finding that explains why a group is unhealthy now, if the first finding is about
// members that the group lost, and explains none of its signs. For example, a coordinator's restart stays in the window
// for minutes after the group has got over it, and its class is more severe than that of a rewind which goes on.
func leadByPresentHarm(f *facts.Facts, rules []facts.Rule, findings []diagnose.Finding) []diagnose.Finding {
	lead := findings[0]
	_, health := findLeastUrgency(f)

	doesHarm := func(finding diagnose.Finding) bool {
		return slices.ContainsFunc(health.Signs, func(sign diagnose.Sign) bool {
			return sign.State == diagnose.Unhealthy && canProduce(f, rules, finding, health.Subject, sign)
		})
	}

	isAboutGroup := f.SubjectGroup(health.Subject) != nil && (lead.Subject == health.Subject || lead.Reaches(health.Subject))
	isLoss := !lead.Dropout().At.IsZero()
	if !isAboutGroup || !isLoss || doesHarm(lead) {
		return findings
	}

	i := slices.IndexFunc(findings, func(other diagnose.Finding) bool {
		return isHarmfulCause(other) && !lead.Urgency.Exceeds(other.Urgency) && doesHarm(other)
	})
	if i < 0 {
		return findings
	}

	return slices.Concat(findings[i:i+1], findings[:i], findings[i+1:])
}

// findLeastUrgency returns the urgency that the health of what was asked about demands, and the health that
// demands it, if one does.
func findLeastUrgency(f *facts.Facts) (least diagnose.Urgency, worst diagnose.Health) {
	least = diagnose.NothingToDo
	if f.Evidence.Survey.Unjudged > 0 {
		least = diagnose.UrgencyUnknown
	}

	target := f.Evidence.Target
	asksWholeCluster := target == diagnose.Target{Cluster: target.Cluster}

	for _, h := range f.Health {
		// A question about a broker or a topic includes its groups, not the rest of the cluster.
		included := asksWholeCluster || f.SubjectGroup(h.Subject) != nil
		pending := len(h.Signs) > 0 && !h.Signs[0].Due.IsZero()
		troubled := h.State == diagnose.Unhealthy || pending
		asked := h.Subject == f.TargetSubject() || (included && troubled)

		if asked && h.Urgency.Exceeds(least) {
			least = h.Urgency
			worst = h
		}
	}

	return least, worst
}

// hasGroupNeedingAttention reports whether a group that keeps up needs attention today, if only for an open question.
// Its own deploy excuses that only while it is under way.
func hasGroupNeedingAttention(f *facts.Facts, findings []diagnose.Finding) bool {
	return slices.ContainsFunc(findings, func(finding diagnose.Finding) bool {
		if finding.Aside || finding.Urgency != diagnose.Today || f.SubjectGroup(finding.Subject) == nil {
			return false
		}

		if f.Evidence.Survey.Groups > 0 {
			return true
		}

		lead := &findings[0]
		return finding.Subject == lead.Subject && lead.Confidence != diagnose.Provisional
	})
}
