package groups

import (
	"math"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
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

// adoptLoggedTimeouts takes the member's timeouts from its log, where no record has them. A KIP-848 client logs a
// session timeout that it doesn't use.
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

// defaultHeartbeatInterval is the default heartbeat interval of the group's protocol.
func (l *loss) defaultHeartbeatInterval() time.Duration {
	if l.history.isClassic() {
		return defaultHeartbeat
	}
	return defaultKIP848Heartbeat
}

// longestHeartbeat returns the longest heartbeat interval that the member may have had, and words for where that value
// is from. It is the configured interval if that is known. Otherwise it is a third of the session timeout (KIP-62), but
// for a classic client at least the default of 3 s.
func (l *loss) longestHeartbeat() (interval time.Duration, source string) {
	configured := l.configuredHeartbeat()
	third := l.sessionTimeout() / 3

	switch {
	case configured > 0:
		return configured, "the setting of the group or its broker"
	case l.history.isClassic() && third < defaultHeartbeat && l.sessionTimeout() > defaultHeartbeat:
		return defaultHeartbeat, "assumed: the clients' default"
	default:
		byDefault := say.Seconds(l.defaultHeartbeatInterval())
		return third, "assumed: at most a third of the session, and " + byDefault + " by default"
	}
}

// minSilenceToExpire is the shortest silence that lets a session run out: the
// session timeout less one heartbeat interval.
func (l *loss) minSilenceToExpire() time.Duration { return l.sessionTimeout() - l.heartbeatInterval() }

// silenceSureToExpire is the length of a pause from which the session is taken to expire. It is the session timeout
// less the configured or the default heartbeat interval, such as 42 s for a session of 45 s.
func (l *loss) silenceSureToExpire() time.Duration {
	if configured := l.configuredHeartbeat(); configured > 0 {
		return l.sessionTimeout() - configured
	}
	return l.sessionTimeout() - min(l.heartbeatInterval(), l.defaultHeartbeatInterval())
}

// groupSessionKey is a KIP-848 group's own setting for its session timeout.
const groupSessionKey = "consumer.session.timeout.ms"

// serverSession is the session timeout of KIP-848 groups in milliseconds, a setting
// of the group itself or else of the coordinator; 0 when neither was read.
func (s *groupHistory) serverSession() int32 { return s.serverSetting(groupSessionKey) }

// serverSetting is a setting of KIP-848 groups in milliseconds: the group's own, or
// else its coordinator's, whose name begins with "group."; 0 when neither was read.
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

// longestSession is what the broker lets a session timeout be at most: its
// group.consumer.max.session.timeout.ms for KIP-848 groups, group.max.session.timeout.ms
// for classic ones, else their defaults (60 s, 30 min). Rounded down to 5 s.
func (s *groupHistory) longestSession() time.Duration {
	if s.isClassic() {
		return s.longestClassicSession()
	}

	return s.readSessionLimit("group.consumer.max.session.timeout.ms", time.Minute)
}

func (s *groupHistory) longestClassicSession() time.Duration {
	return s.readSessionLimit("group.max.session.timeout.ms", 30*time.Minute)
}

// readSessionLimit returns a limit of the coordinator, or the fallback where the setting wasn't read. It is rounded
// down to 5 s, unless it is less than that.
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

// timeoutSetting is a setting in milliseconds. It is 0 if the setting wasn't read, or is no timeout of up to a day.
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
