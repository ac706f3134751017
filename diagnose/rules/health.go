package rules

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// explainSigns gives each sign of ill health to the findings whose cause can produce it,
// and makes those at least as urgent. A subject's worst sign that is left over becomes a
// finding of its own.
func explainSigns(f *facts.Facts, rules []facts.Rule, found []diagnose.Finding) []diagnose.Finding {
	for _, h := range f.Health {
		carried := diagnose.NothingToDo
		for _, s := range h.Signs {
			if s.State != diagnose.Unwell {
				continue
			}
			i := slices.IndexFunc(found, func(c diagnose.Finding) bool { return canProduce(f, rules, c, h.Subject, s) })
			switch {
			case i >= 0 && s.Urgency.Exceeds(found[i].Urgency):
				found[i].Urgency = s.Urgency
			case i < 0 && s.Urgency.Exceeds(carried):
				found = append(found, diagnose.NewFinding(diagnose.Undecided, describeSign(f, h.Subject, s), nil))
			}
			carried = h.Urgency
		}
	}
	return found
}

// canProduce says whether a finding accounts for a sign. One that leaves several causes
// open does so if any of them would.
func canProduce(f *facts.Facts, rules []facts.Rule, c diagnose.Finding, subject string, s diagnose.Sign) bool {
	if c.Subject != subject && !c.Reaches(subject) && f.SubjectGroup(subject) != nil {
		return false
	}
	return slices.ContainsFunc(rules, func(r facts.Rule) bool {
		return (r.Class == c.Class || !c.Class.Decides() && mayBe(c, r.Class)) && slices.Contains(r.Signs, s.Kind) &&
			(s.Kind != diagnose.SignRequestErrors || r.Errors != nil && r.Errors(s.Request, s.Error))
	})
}

// leadByHealth makes sure that the first finding is no calmer than what was measured.
func leadByHealth(f *facts.Facts, all []diagnose.Finding) []diagnose.Finding {
	var worst diagnose.Health
	least, target := diagnose.NothingToDo, f.Evidence.Target
	if f.Evidence.Survey.Unjudged > 0 {
		least = diagnose.UrgencyUnknown
	}
	for _, h := range f.Health {
		// A question about a broker or a topic includes its groups, not the rest of the cluster.
		included := target == diagnose.Target{Cluster: target.Cluster} || f.SubjectGroup(h.Subject) != nil
		pending := len(h.Signs) > 0 && !h.Signs[0].Due.IsZero()
		asked := h.Subject == f.TargetSubject() || included && (h.State == diagnose.Unwell || pending)
		if asked && h.Urgency.Exceeds(least) {
			least, worst = h.Urgency, h
		}
	}
	i := slices.IndexFunc(all, func(c diagnose.Finding) bool { return !c.Aside && !least.Exceeds(c.Urgency) })
	switch {
	case !least.Exceeds(all[0].Urgency):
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
