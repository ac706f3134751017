package changelog

import (
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// How long changes take to act, with a reading's delay.
const (
	// actsAtOnce is for a broker that is back: its clients reconnect, or fail to, within seconds.
	actsAtOnce = time.Minute
	// defaultSession is the default of session.timeout.ms.
	defaultSession = 45 * time.Second
	// actsWithRefresh outlasts metadata.max.age.ms and log.retention.check.interval.ms.
	actsWithRefresh = 6 * time.Minute
)

// measureTimeToAct returns how long after a change's end a trouble may begin, and be its effect.
func measureTimeToAct(c diagnose.Change, f diagnose.Finding) time.Duration {
	_, knowsSession := f.Fact("session_timeout_seconds")
	isDatedByEviction := !knowsSession && !findSilenceOnset(f).IsZero()

	switch {
	case isReturnOfBroker(c) && isDatedByEviction: // the member fell silent a session earlier
		return actsAtOnce + defaultSession
	case isReturnOfBroker(c):
		return actsAtOnce
	case c.Aspect == diagnose.AspectRecordSizes && (f.Class.Is(diagnose.Lags) || f.Family == diagnose.FamilyBasics):
		return Lead // a backlog builds up, or a disk fills
	case c.Kind == diagnose.ChangePartitions, c.Kind == diagnose.ChangeSetting && storageKey.MatchString(c.Key):
		return actsWithRefresh
	}

	return nearOnset
}

func isReturnOfBroker(c diagnose.Change) bool {
	return c.Of.Kind == diagnose.EntityBroker && (c.Kind == diagnose.ChangeAppeared || c.Kind == diagnose.ChangeStarted)
}

// findSilenceOnset returns when the member of a finding's first loss fell silent: it is evicted a timeout later.
// It can't have been silent before it joined. The result is zero for other findings.
func findSilenceOnset(f diagnose.Finding) time.Time {
	dropped := timeline.EarliestKnown(ReadTime(f, "first_at"), ReadTime(f, "dropped_at"))
	timeout, _ := f.Fact("session_timeout_seconds")
	if t := f.Class.Trigger(); t == diagnose.PollInterval || t == diagnose.JoinSyncRace || f.Class == diagnose.RebalanceTimeout {
		timeout, _ = f.Fact("rebalance_timeout_seconds")
	}

	if dropped.IsZero() {
		return dropped
	}

	onset := dropped.Add(-time.Duration(timeout.Number) * time.Second)
	if joined := ReadTime(f, "first_joined_at"); joined.After(onset) {
		return timeline.EarliestKnown(joined, dropped)
	}

	return onset
}

// isUndatedDeploy reports whether a group's consumers changed at some time in a gap of the readings. Deploys are so
// common that a gap often has one, and nothing says that it came at the gap's end.
func isUndatedDeploy(c diagnose.Change) bool {
	return c.Aspect == diagnose.AspectGroups && c.Until.IsZero() && c.To.Sub(c.From) > nearOnset
}

func cameJustBefore(c diagnose.Change, onset time.Time, f diagnose.Finding) bool {
	if isUndatedDeploy(c) {
		return false
	}

	began := c.From
	if c.Kind == diagnose.ChangeMembers || isNewcomers(c) { // they also come and go because of a trouble, so the doubt counts against them
		began = c.To
	}

	if isReturnOfBroker(c) && isOfGroup(f) { // what began while it was away is no effect of its return
		began = c.To.Add(onsetSlack)
	}

	onset = timeline.EarliestKnown(onset, findSilenceOnset(f)) // a report may have been stored with the loss as its onset
	return !began.After(onset.Add(onsetSlack)) && !c.End().Before(onset.Add(-measureTimeToAct(c, f)))
}

// stillHolds reports whether nothing has replaced a setting, a rate or an ACL since, no broker that left is back,
// and a group hasn't only gained members and lost them again.
func stillHolds(c diagnose.Change, all []diagnose.Change) bool {
	if c.Kind == diagnose.ChangeMembers {
		return c.Before != c.After || c.Before != strconv.Itoa(c.Stayed)
	}

	return !slices.ContainsFunc(all, func(x diagnose.Change) bool {
		isBack := c.Kind == diagnose.ChangeGone && x.Kind == diagnose.ChangeAppeared && x.Of == c.Of
		risesFurther := c.Kind == diagnose.ChangeRate && hasRisen(x)
		return x.To.After(c.To) && (isBack || (isOfSameThing(c, x) && !risesFurther))
	})
}

// ListChangesBetween lists the changes around a diagnosis's subject that went on in a span.
func ListChangesBetween(d diagnose.Diagnosis, from, to time.Time) []diagnose.Change {
	if d.Changes == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(d.Changes.List), func(c diagnose.Change) bool { return c.End().Before(from) || c.From.After(to) })
}
