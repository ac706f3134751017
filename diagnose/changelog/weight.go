package changelog

import (
	"regexp"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// weight says how well a change fits a trouble. It orders the changes, and decides nothing about the cause.
type weight int

const (
	// harmless changes can't bring the trouble about.
	harmless weight = iota
	// remote ones could, in a way that would hit many others too.
	remote
	// possible ones alter what the subject works with.
	possible
	// likely ones replace its code, take something away from it, or give it much more work.
	likely
)

// storageKey finds the settings of topics and brokers that only say how long, and in which files, records are kept.
var storageKey = regexp.MustCompile(`^(log\.)?((local\.|delete\.)?retention|segment|roll|flush|index|cleaner|file\.delete|min\.cleanable|(min|max)\.compaction|preallocate)\b`)

// slowsOnly are the quotas from which a client waits less than a minute after a fetch of the default fetch.max.bytes,
// or after a request that took the broker seconds.
var slowsOnly = map[string]float64{"consumer_byte_rate": 1 << 20, "request_percentage": 10}

func weigh(c diagnose.Change, f diagnose.Finding) weight {
	if !canCause(c, f) {
		return harmless
	}

	isOfClients := f.LeavesCauseOpen() || isOfGroup(f)
	switch c.Kind {
	case diagnose.ChangeSetting:
		switch {
		case c.Aspect == diagnose.AspectQuotas:
			return weighQuota(c, f)
		case storageKey.MatchString(c.Key) && (f.LeavesCauseOpen() || f.Family == diagnose.FamilyEvictionTrigger):
			return harmless
		case c.Of.Kind == diagnose.EntityBroker && isOfClients:
			return remote
		case c.Of.Kind == diagnose.EntityTopic && isOfClients:
			return possible
		}
	case diagnose.ChangeAllow:
		if c.After != "" && !c.First {
			return harmless
		}
	case diagnose.ChangeDeny:
		if c.After == "" {
			return harmless
		}
	case diagnose.ChangeRate:
		if !hasRisen(c) {
			return harmless
		}
	case diagnose.ChangeAppeared: // of a group or topic, that only says how young it is
		if c.Of.Kind != diagnose.EntityBroker {
			return harmless
		}
		return possible
	case diagnose.ChangeReplicas:
		return possible
	case diagnose.ChangeMembers:
		if !IsDeploy(c) {
			return possible
		}
	default:
	}

	return likely
}

func isOfGroup(f diagnose.Finding) bool {
	return diagnose.ParseSubject(f.Subject).Kind == diagnose.SubjectGroup
}

func weighQuota(c diagnose.Change, f diagnose.Finding) weight {
	after, err := strconv.ParseFloat(c.After, 64)
	switch {
	case err != nil: // without its own quota a client may fall under a lower default
		return remote
	case hasRisen(c):
		return harmless
	case after < slowsOnly[c.Key]:
		return likely
	case f.Class != diagnose.Undecided && f.Class.Is(diagnose.StopsGroup):
		return remote
	}

	return possible
}

// hasRisen reports whether a change is from a number to a higher one.
func hasRisen(c diagnose.Change) bool {
	before, errBefore := strconv.ParseFloat(c.Before, 64)
	after, errAfter := strconv.ParseFloat(c.After, 64)
	return errBefore == nil && errAfter == nil && after > before
}

// IsDeploy reports whether a change looks like a restart of a group's application. [FindRelease] tells whether that
// may have brought a new version.
func IsDeploy(c diagnose.Change) bool {
	switch c.Kind {
	case diagnose.ChangeAssignor, diagnose.ChangeProtocol, diagnose.ChangeNewHosts, diagnose.ChangeNewClientIDs:
		return true
	case diagnose.ChangeSubscription: // a classic consumer subscribes to a new topic that matches its pattern
		return c.Joined > 0
	case diagnose.ChangeMembers: // one member that comes back under another id may have been evicted
		return hasReplacedAll(c) && (c.Before != "1" || len(c.Names) > 0)
	default:
		return c.Aspect == diagnose.AspectTimeouts
	}
}

// countJoinedAtSubscriptions gives each change of a subscription the members that joined its group about then.
func countJoinedAtSubscriptions(all []diagnose.Change) {
	for i, c := range all {
		if c.Kind != diagnose.ChangeSubscription {
			continue
		}

		for _, m := range all {
			isThen := !m.From.After(c.To.Add(sameWithin)) && c.From.Sub(m.End()) <= stepPause
			if m.Kind == diagnose.ChangeMembers && m.Of == c.Of && isThen {
				all[i].Joined = max(all[i].Joined, m.Joined)
			}
		}
	}
}

// hasReplacedAll reports whether the members that there were have left, and others have come.
func hasReplacedAll(c diagnose.Change) bool {
	before, _ := strconv.Atoi(c.Before)
	return c.Kind == diagnose.ChangeMembers && before > 0 && c.Left >= before && c.Stayed == 0 && c.Joined > 0
}

// CountTelling returns how many of the changes just before a finding, which come best fit first, are worth a card's
// room: beside one that fits, those that hardly do only distract.
func CountTelling(justBefore []diagnose.Change, f diagnose.Finding) int {
	for i, c := range justBefore {
		if weigh(c, f) < min(weigh(justBefore[0], f), possible) {
			return i
		}
	}
	return len(justBefore)
}
