package groups

import (
	"math"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// defaultSession is session.timeout.ms of a classic client since Kafka 3.0 (KIP-735),
// and the broker's group.consumer.session.timeout.ms (KIP-848).
const defaultSession = 45 * time.Second

const (
	// defaultHeartbeat is heartbeat.interval.ms of a classic client that does not set it.
	defaultHeartbeat = 3 * time.Second
	// defaultKIP848Heartbeat is the broker's group.consumer.heartbeat.interval.ms.
	defaultKIP848Heartbeat = 5 * time.Second
)

// defaultRebalance is the rebalance timeout of franz-go, Sarama and Connect.
const defaultRebalance = 60 * time.Second

// syncSlack is how late the coordinator's timer may drop a member after its rebalance timeout (measured: 0.02 s).
const syncSlack = time.Second

// pollSlack covers the time between a poll and the commit that it sends.
const pollSlack = 500 * time.Millisecond

func millis(n int32) time.Duration { return time.Duration(max(0, n)) * time.Millisecond }

// sessionTimeout is how long the coordinator waits for a heartbeat, 0 if no source shows it.
func (l *loss) sessionTimeout() time.Duration { return millis(l.member.SessionTimeoutMS) }

// rebalanceTimeout is how long the coordinator waits for the member to rejoin, 0 if no source shows it. Java and
// librdkafka set it to max.poll.interval.ms.
func (l *loss) rebalanceTimeout() time.Duration { return millis(l.member.RebalanceTimeoutMS) }

// groupRebalanceTimeout is how long a rebalance waits for the member, 0 if no source shows it. A classic group waits
// for the longest rebalance timeout of any member, and these differ while a raised timeout rolls out.
func (l *loss) groupRebalanceTimeout() time.Duration {
	longest := l.rebalanceTimeout()
	if longest == 0 || l.dropListing < 0 || !l.history.isClassic() {
		return longest
	}

	for _, survivor := range l.history.listings[l.dropListing].Members {
		longest = max(longest, millis(survivor.RebalanceTimeoutMS))
	}

	return longest
}

// adoptLoggedTimeouts takes the member's timeouts from the settings that its client has logged, if __consumer_offsets
// wasn't read. It ignores the session timeout of a KIP-848 client, which logs a value although the broker's applies.
func (l *loss) adoptLoggedTimeouts() {
	if l.history.hasRecords() {
		return
	}

	logged := l.findLoggedSettings()
	if logged.MaxPollIntervalMS > 0 && logged.MaxPollIntervalMS <= math.MaxInt32 {
		l.member.RebalanceTimeoutMS = int32(logged.MaxPollIntervalMS)
	}
	if logged.SessionTimeoutMS > 0 && logged.SessionTimeoutMS <= math.MaxInt32 && l.history.isClassic() {
		l.member.SessionTimeoutMS = int32(logged.SessionTimeoutMS)
	}
}

// shortestSession is the default group.min.session.timeout.ms.
const shortestSession = 6 * time.Second

// heartbeatInterval is the heartbeat interval that the rules assume. For a KIP-848 group it is the configured one.
// Otherwise it is a third of the session timeout, which is the most that KIP-62 recommends.
func (l *loss) heartbeatInterval() time.Duration {
	if configured := l.configuredHeartbeat(); configured > 0 {
		return configured
	}
	return l.sessionTimeout() / 3
}

// configuredHeartbeat is the heartbeat interval of a KIP-848 group, which is a setting of the group or its broker. It
// is 0 if that wasn't read, and for a classic group, whose clients don't tell Kafka their interval.
func (l *loss) configuredHeartbeat() time.Duration {
	if l.history.isClassic() {
		return 0
	}

	interval := millis(l.history.serverSetting("consumer.heartbeat.interval.ms"))
	if interval >= l.sessionTimeout() {
		return 0
	}

	return interval
}

// defaultHeartbeatInterval is how often the member sends heartbeats if nobody has configured that: every 3 s in a
// classic group, and every 5 s under KIP-848.
func (l *loss) defaultHeartbeatInterval() time.Duration {
	if l.history.isClassic() {
		return defaultHeartbeat
	}
	return defaultKIP848Heartbeat
}

// longestHeartbeat returns the longest heartbeat interval that the member may have had. It is the configured interval if
// that is known. Otherwise it is a third of the session timeout (KIP-62), but for a classic client at least the default
// of 3 s.
func (l *loss) longestHeartbeat() time.Duration {
	configured := l.configuredHeartbeat()
	third := l.sessionTimeout() / 3

	switch {
	case configured > 0:
		return configured
	case l.history.isClassic() && third < defaultHeartbeat && l.sessionTimeout() > defaultHeartbeat:
		return defaultHeartbeat
	default:
		return third
	}
}

// minSilenceToExpire is the shortest silence that lets a session run out: the
// session timeout less one heartbeat interval.
func (l *loss) minSilenceToExpire() time.Duration { return l.sessionTimeout() - l.heartbeatInterval() }

// silenceSureToExpire is how long a process must pause for the rules to take its session as expired. The last heartbeat
// before the pause may already be one interval old. So it is the session timeout less the configured or the default
// heartbeat interval, such as 42 s for a session of 45 s.
func (l *loss) silenceSureToExpire() time.Duration {
	if configured := l.configuredHeartbeat(); configured > 0 {
		return l.sessionTimeout() - configured
	}
	return l.sessionTimeout() - min(l.heartbeatInterval(), l.defaultHeartbeatInterval())
}

// groupSessionKey is a KIP-848 group's own setting for its session timeout.
const groupSessionKey = "consumer.session.timeout.ms"

// serverSession is the session timeout of a KIP-848 group in milliseconds, which isn't set by the clients. It is the
// group's own setting, or else the default of its coordinator. It is 0 if neither was read.
func (s *groupHistory) serverSession() int32 { return s.serverSetting(groupSessionKey) }

// serverSetting returns a setting of a KIP-848 group in milliseconds, such as consumer.session.timeout.ms. If the group
// has no value of its own, it returns the coordinator's default, which is named group.consumer.session.timeout.ms in
// that example. It is 0 if neither was read.
func (s *groupHistory) serverSetting(name string) int32 {
	if own := timeoutSetting(s.group.Settings[name]); own > 0 {
		return own
	}
	return s.coordinatorSetting(name)
}

// coordinatorSetting returns the broker's default for a setting of KIP-848 groups, in milliseconds, or 0 if it wasn't
// read.
func (s *groupHistory) coordinatorSetting(name string) int32 {
	coordinator := s.coordinator()
	if coordinator == nil {
		return 0
	}
	return timeoutSetting(coordinator.Settings["group."+name])
}

// longestSession is the longest session timeout that the broker allows for this group, rounded down to 5 s. That is
// group.consumer.max.session.timeout.ms for a KIP-848 group, and group.max.session.timeout.ms for a classic one. If the
// setting wasn't read, it is the default of 60 s or 30 min.
func (s *groupHistory) longestSession() time.Duration {
	if s.isClassic() {
		return s.longestClassicSession()
	}

	return s.readSessionLimit("group.consumer.max.session.timeout.ms", time.Minute)
}

func (s *groupHistory) longestClassicSession() time.Duration {
	return s.readSessionLimit("group.max.session.timeout.ms", 30*time.Minute)
}

// readSessionLimit returns a broker setting that limits the session timeout, such as group.max.session.timeout.ms, or
// the fallback if the coordinator's value wasn't read. The result is rounded down to a multiple of 5 s, unless it is
// less than that.
func (s *groupHistory) readSessionLimit(name string, fallback time.Duration) time.Duration {
	limit := fallback
	if coordinator := s.coordinator(); coordinator != nil {
		if ms := timeoutSetting(coordinator.Settings[name]); ms > 0 {
			limit = millis(ms)
		}
	}

	if limit < 5*time.Second {
		return limit
	}

	return limit.Truncate(5 * time.Second)
}

// timeoutSetting parses a setting that holds a timeout in milliseconds. It returns 0 if the setting wasn't read, or
// isn't a number from 0 up to one day.
func timeoutSetting(setting diagnose.Setting) int32 {
	const dayMS = 24 * 3600 * 1000

	ms, err := strconv.Atoi(setting.Value)
	if !setting.Usable() || err != nil {
		return 0
	}
	if ms < 0 || ms > dayMS {
		return 0
	}

	return int32(ms)
}
