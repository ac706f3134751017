package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Deleted is the number of unread records that the log no longer has. Streams purges what
// it has committed, so the offset of a group that keeps up may be read just below the start.
func (p Partition) Deleted(t diagnose.TopicProgress, now time.Time) int64 {
	if p.Start == p.End && t.RetentionMS == 0 { // how older recordings show a log without timestamps
		return 0
	}

	keepsUp := now.Sub(p.Still) <= max(SmoothPause, 2*p.Pause) && !p.hasBacklog(now)
	if gone := p.Start - p.Committed; gone > MarkerLag && p.Committed >= 0 && !p.Dropped && !t.Compacted && !keepsUp {
		return gone
	}

	return 0
}

// ExpiresAt is when retention reaches the oldest unread record. It is zero unless that is
// within a day, half of the retention is used up, and the group isn't catching up.
// Retention goes by the records' own timestamps, right or wrong.
func (p Partition) ExpiresAt(t diagnose.TopicProgress, now time.Time) time.Time {
	// Skipping deleted records moves the offset too, and is no catching up.
	catchesUp := p.In.Known() && p.Out.PerMinute > p.In.PerMinute && !p.OffsetDeleted()
	if t.Compacted || p.Lag == 0 || p.Untracked || catchesUp || (p.Out.Known() && !p.hasBacklog(now)) {
		return time.Time{}
	}

	horizon := now.Add(24 * time.Hour)
	at := horizon
	if kept := time.Duration(t.RetentionMS) * time.Millisecond; kept > 0 && !p.Oldest.IsZero() && now.Sub(p.Oldest) > kept/2 {
		at = earliest(at, p.Oldest.Add(kept))
	}

	unread := float64(p.Lag) * t.RecordBytes
	growth := (p.In.PerMinute - p.Out.PerMinute) * t.RecordBytes
	if kept := float64(t.RetentionBytes); kept > 0 && growth > 0 && unread >= kept/2 {
		at = earliest(at, now.Add(Minutes((kept-unread)/growth)))
	}

	if at.Equal(horizon) {
		return time.Time{}
	}

	return at
}

// LastJump is the recorded jump. It falls back on the samples, for evidence that was recorded without jumps.
func (p Partition) LastJump() diagnose.OffsetJump {
	all := append(slices.Clip(p.Commits), diagnose.Sample{T: p.CommitAt, V: float64(p.Committed)})
	for i := 1; i < len(all) && p.Jump.At.IsZero(); i++ {
		if all[i].V < all[i-1].V {
			return diagnose.OffsetJump{At: all[i].T, From: int64(all[i-1].V), To: int64(all[i].V)}
		}
	}
	return p.Jump
}
