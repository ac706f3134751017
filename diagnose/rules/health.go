package rules

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// explainSigns raises, for each sign of ill health, the first finding that can produce it to the sign's urgency.
// If none can produce a subject's worst sign, that becomes an undecided finding.
func explainSigns(f *facts.Facts, rules []facts.Rule, found []diagnose.Finding) []diagnose.Finding {
	for _, h := range f.Health {
		carried := diagnose.NothingToDo
		for _, s := range h.Signs {
			if s.State != diagnose.Unwell || s.Kind == diagnose.SignRepeatedStalls { // see addRepeatedStalls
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
func canProduce(f *facts.Facts, rules []facts.Rule, c diagnose.Finding, subject string, s diagnose.Sign) bool {
	// An aside can't lead, so the sign would be left to a finding that doesn't explain it.
	if f.SubjectGroup(subject) != nil && ((c.Subject != subject && !c.Reaches(subject)) || (c.Aside && c.Subject == subject) || (isHarmless(c) && s.Kind != diagnose.SignChurn)) {
		return false
	}

	return slices.ContainsFunc(rules, func(r facts.Rule) bool {
		if r.Class == c.Class && r.LoopSigns != nil && c.Subject == subject && slices.Contains(r.LoopSigns(c), s.Kind) {
			return true
		}

		isCandidate := r.Class == c.Class || (!c.Class.Decides() && mayBe(c, r.Class))
		fitsError := s.Kind != diagnose.SignRequestErrors || (r.Errors != nil && r.Errors(s.Request, s.Error))

		return isCandidate && slices.Contains(r.Signs, s.Kind) && fitsError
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
		return s.State == diagnose.Unwell && s.Kind != diagnose.SignMembersLost && canProduce(f, rules, c, c.Subject, s) && canProduce(f, rules, other, c.Subject, s)
	})
}

// leadByHealth makes sure that the first finding is as urgent as the health of what was asked about: it moves
// one up that is, or else raises the first.
func leadByHealth(f *facts.Facts, all []diagnose.Finding) []diagnose.Finding {
	var worst diagnose.Health
	least := diagnose.NothingToDo
	target := f.Evidence.Target

	if f.Evidence.Survey.Unjudged > 0 {
		least = diagnose.UrgencyUnknown
	}

	for _, h := range f.Health {
		// A question about a broker or a topic includes its groups, not the rest of the cluster.
		included := target == diagnose.Target{Cluster: target.Cluster} || f.SubjectGroup(h.Subject) != nil
		pending := len(h.Signs) > 0 && !h.Signs[0].Due.IsZero()
		asked := h.Subject == f.TargetSubject() || (included && (h.State == diagnose.Unwell || pending))

		if asked && h.Urgency.Exceeds(least) {
			least = h.Urgency
			worst = h
		}
	}

	// A group that keeps up may still need attention, if only for an open question. Its own deploy excuses that only while
	// it is under way.
	if least == diagnose.NothingToDo && slices.ContainsFunc(all, func(c diagnose.Finding) bool {
		return !c.Aside && c.Urgency == diagnose.Today && f.SubjectGroup(c.Subject) != nil && (f.Evidence.Survey.Groups > 0 || (c.Subject == all[0].Subject && all[0].Confidence != diagnose.Provisional))
	}) {
		least = diagnose.Today
	}

	i := slices.IndexFunc(all, func(c diagnose.Finding) bool { return !c.Aside && !least.Exceeds(c.Urgency) })
	switch {
	case !least.Exceeds(all[0].Urgency):
	case least == diagnose.UrgencyUnknown && all[0].Urgency == diagnose.CanWait && isCauseOfError(f, all[0]):
		// What a cache costs is known, however little is of the group that asked.
	case least == diagnose.UrgencyUnknown && f.Evidence.Survey.Groups > 0 && len(worst.Signs) > 0 && f.SubjectGroup(all[0].Subject) != nil:
		// Among all groups, another one's deploy doesn't say why the answer is open.
		return slices.Insert(all, 0, diagnose.NewFinding(diagnose.Undecided, describeSign(f, worst.Subject, worst.Signs[0]), nil))
	case i < 0 || least == diagnose.UrgencyUnknown:
		all[0].Urgency = least
	default:
		return slices.Concat(all[i:i+1], all[:i], all[i+1:])
	}

	return all
}
