package health

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// findDeleted finds unread records that retention has deleted, or will within a day.
func (g *group) findDeleted() []diagnose.Sign {
	var signs []diagnose.Sign

	deleted := g.filter(func(p timeline.Partition) bool {
		topic := timeline.FindTopic(g.Group, p.Topic)
		return p.Deleted(topic, g.now) > 0
	})
	if len(deleted) > 0 {
		signs = append(signs, g.newDeletedSign(deleted))
	}

	expiring := g.filter(func(p timeline.Partition) bool { return !g.findExpiry(p).IsZero() })
	if len(expiring) > 0 {
		signs = append(signs, g.newExpiringSign(expiring))
	}

	return signs
}

// findExpiry returns when retention can delete a partition's unread records, zero if that isn't near.
func (g *group) findExpiry(p timeline.Partition) time.Time {
	topic := timeline.FindTopic(g.Group, p.Topic)
	return p.ExpiresAt(topic, g.now)
}

// newDeletedSign counts the records that were deleted, rather than the lag.
func (g *group) newDeletedSign(parts []timeline.Partition) diagnose.Sign {
	sign := g.newSign(diagnose.SignDeleted, diagnose.ActNow, parts)

	sign.Records = 0
	for _, p := range parts {
		sign.Records += (p.Start - p.Committed) * int64(p.CountAlike())
	}

	return sign
}

// newExpiringSign names the partition that expires first. It is urgent within an hour of that.
func (g *group) newExpiringSign(parts []timeline.Partition) diagnose.Sign {
	sign := g.newSign(diagnose.SignExpiring, diagnose.Today, parts)

	for _, p := range parts {
		if expiry := g.findExpiry(p); sign.Due.IsZero() || expiry.Before(sign.Due) {
			sign.Due = expiry
			sign.Partition = p.TopicPartition
		}
	}

	if sign.Due.Sub(g.now) <= time.Hour {
		return withUrgency(sign, diagnose.ActNow)
	}

	return sign
}
