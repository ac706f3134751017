package judge

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// isDelayed reports whether a bot failure may have kept the bot from knowing of trouble at some time in a span.
// Alerts that come twice, never end or have no reason excuse nothing.
func (h *hearing) isDelayed(s truth.Span) bool {
	return slices.ContainsFunc(h.BotFailures, func(m draw.BotFailure) bool {
		delays := m.Kind == draw.BotRestart || m.Kind == draw.EvidenceGap || m.Kind == draw.LateAlerts
		return delays && s.Overlaps(truth.Span{From: m.At, To: m.End() + noticing})
	})
}

// isCutOff reports whether the bot has reached no broker since its last check.
func (h *hearing) isCutOff(at time.Duration) bool {
	return slices.ContainsFunc(h.BotFailures, func(m draw.BotFailure) bool {
		return m.Kind == draw.EvidenceGap && m.At+nextCheck <= at && at < m.End()
	})
}

// comesOfBotFailure reports whether a card may be the one that says that the bot reaches no broker, or the calm one that
// an alert gets which has no reason, has come after its own end, or whose end was lost.
func (h *hearing) comesOfBotFailure(c card, at time.Duration) bool {
	return slices.ContainsFunc(h.BotFailures, func(m draw.BotFailure) bool {
		if m.Kind == draw.EvidenceGap {
			return (c.isAboutBrokers() || c.class == "kafka-unreachable") && truth.Span{From: m.At, To: m.End() + hindsight}.Has(at)
		}
		return m.Kind != draw.BotRestart && m.At <= at && c.colour < orange
	})
}

// isInGap reports whether the bot reaches no broker at a moment.
func (h *hearing) isInGap(at time.Duration) bool { return h.hasBotFailure(draw.EvidenceGap, at) }

// hasStrayAlert reports whether a user's lag alert fires on a group at a moment, whatever its lag.
func (h *hearing) hasStrayAlert(g *truth.Group, at time.Duration) bool {
	return g.HasStrayAlert() && h.hasBotFailure(draw.StrayAlerts, at)
}

func (h *hearing) hasBotFailure(kind draw.BotFailureKind, at time.Duration) bool {
	return slices.ContainsFunc(h.BotFailures, func(m draw.BotFailure) bool { return m.Kind == kind && m.At <= at && at < m.End() })
}

// isOfAlertedJob reports whether a card wakes nobody, and answers a user's lag alert on a job. That alert says that
// the job's records have waited too long, and the bot is meant to believe it.
func (h *hearing) isOfAlertedJob(c card, at time.Duration) bool {
	return c.colour < red && slices.ContainsFunc(c.groups, func(name string) bool {
		return h.groups[name].IsJob && h.hasStrayAlert(h.groups[name], at)
	})
}
