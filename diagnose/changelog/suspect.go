package changelog

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// effect is what one command does, to however many brokers, topics or clients.
type effect struct {
	aspect     diagnose.Aspect
	kind       diagnose.ChangeKind
	key, after string
}

func effectOf(c diagnose.Change) effect { return effect{c.Aspect, c.Kind, c.Key, c.After} }

// IsSame reports whether one command may have made both changes, as on several brokers or topics.
func IsSame(a, b diagnose.Change) bool { return effectOf(a) == effectOf(b) }

// isOfSameThing reports whether two changes are of one setting, ACL or other value.
func isOfSameThing(a, b diagnose.Change) bool {
	if a.Aspect != b.Aspect || a.Of != b.Of || a.Kind != b.Kind {
		return false
	}

	return a.Key == b.Key && a.Item == b.Item && a.Host == b.Host
}

// mayExplain reports whether a change may be why a subject shows a symptom, and somebody can be asked about it.
func mayExplain(c diagnose.Change, f diagnose.Finding) bool {
	switch {
	case weigh(c, f) < possible:
		return false
	case c.Of.Kind == diagnose.EntityBroker: // all its clients would suffer, and the rules on brokers judge that
		return false
	case f.Class == diagnose.TopicSilent, f.Class == diagnose.Anomaly && diagnose.ParseSubject(f.Subject).Kind == diagnose.SubjectTopic:
		return c.Of.Kind != diagnose.EntityGroup
	case c.Kind == diagnose.ChangeMembers: // an only member that is new may have been evicted, but the rules would say so
		return IsDeploy(c) || (hasReplacedAll(c) && f.Class.Is(diagnose.Symptom))
	}

	return true
}

// mayAnswer reports whether a change may tell what a finding leaves open: the cause of a symptom, who set the quota
// that throttles, or why consumers have begun to crash or to be evicted.
func mayAnswer(c diagnose.Change, f diagnose.Finding) bool {
	switch {
	case f.LeavesCauseOpen():
		return true
	case f.Class == diagnose.ThrottledClient:
		return c.Aspect == diagnose.AspectQuotas
	case f.Class == diagnose.CrashLoop, f.Family == diagnose.FamilyEvictionTrigger:
		return IsDeploy(c)
	}

	return false
}

// FindSuspect returns the change to ask about first: it may tell what the diagnosis leaves open, and it fits better or is
// much nearer than any other. The several marks of one deploy are one change.
func FindSuspect(d diagnose.Diagnosis) (suspect diagnose.Change, found bool) {
	r, f := d.Changes, d.Primary()
	if r == nil || !IsAbout(*r, f) || f.Class == diagnose.RollingDeploy || r.Around.Subject.Kind == diagnose.EntityCluster {
		return suspect, false
	}

	if rose, _ := f.Fact("writes_rose"); rose.Text == "yes" { // that is the change
		return suspect, false
	}

	for _, change := range r.JustBefore {
		c, isRelease := FindRelease(change, *r)

		switch {
		case !isRelease && (c.Kind == diagnose.ChangeMembers || IsDeploy(c)):
		case !mayExplain(c, f) || !mayAnswer(c, f):
		case !found:
			suspect = c
			found = true
		case weigh(c, f) < weigh(suspect, f), isNear(suspect, r.Onset) && !isNear(c, r.Onset), IsSame(c, suspect):
		case !isMarkOfDeploy(c) || !isMarkOfDeploy(suspect):
			return suspect, false
		case isNewcomers(suspect): // a new setting says more than new members
			suspect = c
		}
	}

	return suspect, found
}

// FindLastChange returns the newest change around a diagnosis's subject that was certainly made after a moment, nil without
// one. Rates are left out: they follow from a recovery as well as they bring it. So is a restart soon after
// that moment, which is the step that was done then.
func FindLastChange(d diagnose.Diagnosis, after time.Time) (last *diagnose.Change) {
	if d.Changes == nil {
		return nil
	}

	for _, change := range d.Changes.List {
		if change.Kind == diagnose.ChangeRate || change.Of.Kind == diagnose.EntityBroker {
			continue
		}

		isRestart := change.Kind == diagnose.ChangeMembers || IsDeploy(change)
		isTheStep := isRestart && change.From.Sub(after) < nearOnset
		if !change.From.After(after) || isTheStep {
			continue
		}

		if last == nil || change.Compare(*last) > 0 {
			last = &change
		}
	}

	return last
}

func isMarkOfDeploy(c diagnose.Change) bool { return IsDeploy(c) || hasReplacedAll(c) }

func isNear(c diagnose.Change, onset time.Time) bool { return onset.Sub(c.End()) <= nearOnset }

// DigestLastChange stands for a change that came within minutes of a trouble and is likely to explain it; it is 0 without any.
// Deploys have one digest, and so have the changes that one command makes to several topics or clients.
func DigestLastChange(d diagnose.Diagnosis) uint32 {
	r, f := d.Changes, d.Primary()
	if r == nil || !IsAbout(*r, f) {
		return 0
	}

	for _, c := range r.JustBefore {
		switch {
		case !mayExplain(c, f) || weigh(c, f) < likely || !isNear(c, r.Onset):
		case c.Kind == diagnose.ChangeRate: // it is known only minutes later, and would part groups that stopped together
		case isMarkOfDeploy(c):
			return Digest([]byte(diagnose.AspectGroups))
		default:
			return Digest(fmt.Append(nil, effectOf(c)))
		}
	}

	return 0
}

// IsCurrent reports whether an aspect was read so lately that a change's new value is the present one.
func IsCurrent(r diagnose.ChangeReport, a diagnose.Aspect) bool {
	const lately = 5 * time.Minute
	return r.Omitted == 0 && slices.ContainsFunc(r.Compared, func(c diagnose.Comparison) bool {
		return c.Aspect == a && c.OK() && r.To.Sub(c.AsOf) <= lately
	})
}
