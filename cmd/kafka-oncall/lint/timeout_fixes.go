package lint

import (
	"cmp"
	"fmt"
	"math"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

// A fix for one of a consumer's timeouts has to fit the others and the broker's bounds, or the client won't start or
// join with it.

const shortSessionMS = 10_000

var defaultSessionMS = clients.ProfileOf(diagnose.LibraryJava).Defaults.Session.Milliseconds()

// library returns the profile of the client library that reads a scope. Every framework here runs on Java's client.
func (s scope) library() clients.Profile {
	if s.kind == Librdkafka {
		return clients.ProfileOf(diagnose.LibraryLibrdkafka)
	}

	return clients.ProfileOf(diagnose.LibraryJava)
}

// isWorker reports whether a scope is a Connect worker's own, which has a session but no poll limit.
func (s scope) isWorker() bool { return s.kind == Connect && s.label == "" }

// usualSession is the session timeout that the broker allows and that is nearest to Kafka's default.
func (c *checker) usualSession() int64 {
	return min(max(c.o.Bounds.MinMS, defaultSessionMS), c.o.Bounds.MaxMS)
}

// longestSession is the longest session timeout that broker and client allow. It stays within the poll limit, unless
// that is below the usual session.
func (c *checker) longestSession(s scope) int64 {
	longest := c.o.Bounds.MaxMS
	if most := s.library().Constraints.MaxSession; most > 0 {
		longest = min(longest, most.Milliseconds())
	}

	if s.isWorker() || s.unsure(interval) {
		return longest
	}

	return min(longest, max(s.number(interval, c.o.Version), c.usualSession()))
}

// adviseSession words a new session timeout, with the poll limit that it needs. direction is "or more" or "or less".
func (c *checker) adviseSession(s scope, sessionMS int64, direction string) string {
	return fmt.Sprintf("%s=%d %s", session, sessionMS, direction) + c.describePollLimitNeeded(s, sessionMS)
}

// adviseDefaultSession words the fix for a session timeout that is allowed, but short.
func (c *checker) adviseDefaultSession(s scope) string {
	usual := c.usualSession()
	fix := "45 s is Kafka's default since 3.0"
	if usual != defaultSessionMS {
		fix = fmt.Sprintf("%s=%d, which the broker allows", session, usual)
	}

	return fix + c.describePollLimitNeeded(s, usual)
}

// describePollLimitNeeded continues a fix that sets the session timeout. It is empty if the poll limit is long enough.
func (c *checker) describePollLimitNeeded(s scope, sessionMS int64) string {
	switch {
	case s.isWorker():
		return ""
	case s.unsure(interval):
		return ", with " + interval + " at least as long"
	case s.number(interval, c.o.Version) < sessionMS:
		return fmt.Sprintf(", with %s=%d or more", interval, sessionMS)
	default:
		return ""
	}
}

// advisePollLimit words the fix for a session timeout above the poll limit. A shorter session could fall below the
// heartbeat interval or the broker's minimum. One that the broker refuses has a fix of its own.
func (c *checker) advisePollLimit(sessionMS int64) string {
	if sessionMS < c.o.Bounds.MinMS || sessionMS > c.o.Bounds.MaxMS {
		return ""
	}

	if sessionMS < shortSessionMS { // it is advised to be longer too
		sessionMS = c.usualSession()
	}

	return fmt.Sprintf("%s=%d or more", interval, sessionMS)
}

// adviseForSlowRecord words the fix for a poll limit that is too short for even one record.
func (c *checker) adviseForSlowRecord(s scope, pollsSeveral bool) string {
	const offload = "turn off auto-commit (enable.auto.commit=false), commit only what was processed, " +
		"and then take the work off the thread that polls"

	seconds := c.o.PerRecord.Seconds()
	limitMS := int64(math.Ceil(2 * seconds * 1000))
	reason := span(seconds) + " × 2"

	hasOwnSession := !c.newProtocol(s) && !s.unsure(session)
	if sessionMS := s.number(session, c.o.Version); hasOwnSession && sessionMS > limitMS {
		limitMS = sessionMS
		reason = "as long as the session"
	}

	mostMS := cmp.Or(s.library().Constraints.MaxPollLimit.Milliseconds(), math.MaxInt32)
	if limitMS > mostMS {
		return offload
	}

	fix := fmt.Sprintf("%s=%d or more (%s), or %s", interval, limitMS, reason, offload)
	if pollsSeveral {
		return records + "=1 and " + fix
	}

	return fix
}
