package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Deleted returns the number of unread records that the log no longer has.
func (p Partition) Deleted(topic diagnose.TopicProgress, now time.Time) int64 {
	// This is how older recordings show a log without timestamps.
	if p.Start == p.End && topic.RetentionMS == 0 {
		return 0
	}

	if p.Committed < 0 || p.Dropped || topic.Compacted {
		return 0
	}

	// Kafka Streams purges what it has committed, so the offset of a group that keeps up may be read just below the
	// log's start.
	keepsUp := now.Sub(p.Still) <= max(SmoothPause, 2*p.Pause) && !p.hasBacklog(now)
	deleted := p.Start - p.Committed
	if keepsUp || deleted <= MarkerLag {
		return 0
	}

	return deleted
}

// ExpiresAt is when retention reaches the oldest unread record. It is zero unless that is within a day, half of the
// retention is used up, and the group isn't catching up. Retention goes by the records' own timestamps, right or wrong.
func (p Partition) ExpiresAt(topic diagnose.TopicProgress, now time.Time) time.Time {
	if topic.Compacted || p.Lag == 0 || p.Untracked {
		return time.Time{}
	}

	// Skipping deleted records moves the offset too, and is no catching up.
	catchesUp := p.In.Known() && p.Out.PerMinute > p.In.PerMinute && !p.OffsetDeleted()
	keepsUp := p.Out.Known() && !p.hasBacklog(now)
	if catchesUp || keepsUp {
		return time.Time{}
	}

	horizon := now.Add(24 * time.Hour)
	expires := horizon

	// By retention.ms.
	retention := time.Duration(topic.RetentionMS) * time.Millisecond
	if retention > 0 && !p.Oldest.IsZero() && now.Sub(p.Oldest) > retention/2 {
		expires = Earlier(expires, p.Oldest.Add(retention))
	}

	// By retention.bytes.
	retainedBytes := float64(topic.RetentionBytes)
	unreadBytes := float64(p.Lag) * topic.RecordBytes
	growthPerMinute := (p.In.PerMinute - p.Out.PerMinute) * topic.RecordBytes
	if retainedBytes > 0 && growthPerMinute > 0 && unreadBytes >= retainedBytes/2 {
		untilFull := Minutes((retainedBytes - unreadBytes) / growthPerMinute)
		expires = Earlier(expires, now.Add(untilFull))
	}

	if expires.Equal(horizon) {
		return time.Time{}
	}

	return expires
}

// LastJump returns the offset's recorded jump. For evidence that was recorded without jumps, it falls back on the first
// step back in the samples.
func (p Partition) LastJump() diagnose.OffsetJump {
	if !p.Jump.At.IsZero() {
		return p.Jump
	}

	present := diagnose.Sample{T: p.CommitAt, V: float64(p.Committed)}
	offsets := append(slices.Clip(p.Commits), present)

	for i := 1; i < len(offsets); i++ {
		if offsets[i].V < offsets[i-1].V {
			return diagnose.OffsetJump{At: offsets[i].T, From: int64(offsets[i-1].V), To: int64(offsets[i].V)}
		}
	}

	return p.Jump
}
