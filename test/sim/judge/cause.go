package judge

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// class is the code of a cause, as in docs/classes.
type class string

var (
	pollClasses   = []class{"poll-interval", "poll-interval-static"}
	brokerClasses = []class{"broker-down", "partitions-offline", "under-replicated"}
)

// causes are the right classes of each fault. A poll timeout is right too wherever one happened.
var causes = map[draw.Kind][]class{
	draw.AllDead:          {"group-without-members", "process-gone"},
	draw.OneDead:          {"process-gone"},
	draw.OneHung:          {"slow-batch"},
	draw.LongRecord:       {"slow-batch"},
	draw.DependencyDown:   {"slow-batch"},
	draw.PartitionBlocked: {"stuck-partition"},
	draw.TooSlow:          {"lag-stable-group"},
	draw.LongBatches:      {"lag-stable-group"},
	draw.WritesRise:       {"lag-stable-group"},
	draw.CrashLoop:        {"crash-loop"},
	draw.Freezes:          {"session-timeout"},
	draw.MissingSync:      {"join-sync-race", "sick-leader"},
	draw.BrokerOutage:     brokerClasses,
	draw.BlockingHandler:  {"session-timeout"},
	draw.LateRejoin:       {"rebalance-timeout"},
	draw.SlowAssignor:     {"join-sync-race", "sick-leader"},
	draw.BrokerFreeze:     slices.Concat(brokerClasses, []class{"coordinator-trouble"}),
}

// lossSymptoms are true of a group that lost a member in that way, whatever the fault was.
var lossSymptoms = map[truth.Reason][]class{
	truth.Died:             {"process-gone", "process-replaced", "session-timeout", "rebalance-storm"},
	truth.CrashedAndLeft:   {"process-gone", "process-replaced", "rebalance-storm"},
	truth.ClosedSilently:   {"process-gone", "process-replaced", "session-timeout"},
	truth.SessionTimeout:   {"client-unreachable", "rebalance-storm"},
	truth.PollTimeout:      {"rebalance-storm"},
	truth.MissingSync:      {"rebalance-storm"},
	truth.RebalanceTimeout: {"rebalance-timeout", "rebalance-storm"},
	truth.BlockedByHandler: {"session-timeout", "rebalance-storm"},
	truth.StalledInJoin:    {"rebalance-storm"},
	truth.LostCoordinator:  {"rebalance-storm"},
}

type grade int

const (
	symptom grade = iota
	right
	wrong
)

// believed is how long a wrong cause must stand to count, if no mention points to it.
const believed = 2 * time.Minute

// gradeCause looks at the cards while the faults show. One wrong cause outweighs a right one before or after it.
// What a card says while the bot reaches no broker is no diagnosis of the group.
func (h *hearing) gradeCause(e *episode) (result grade, shown card, found bool) {
	lasting := truth.Span{From: e.findFirstEffect()}
	for _, f := range e.faults {
		lasting.To = max(lasting.To, f.End()+believed)
	}
	stood := map[class]time.Duration{}
	for _, t := range h.threads {
		for _, c := range t.cards {
			if !e.isOn(c) || c.colour == green || !lasting.Overlaps(c.span()) || h.isInGap(c.At) {
				continue
			}
			g := e.gradeClass(c)
			if g == wrong && c.colour >= orange {
				stood[c.class] += min(c.until, lasting.To) - max(c.At, lasting.From)
				isPointedTo := slices.ContainsFunc(t.mentions, func(m Message) bool { return lasting.Has(m.At) && t.findCardOf(m).At == c.At })
				if stood[c.class] >= believed || isPointedTo {
					return wrong, c, true
				}
			}
			if g == right && result != right {
				result, shown = right, c
			}
			if !found {
				shown, found = c, true
			}
		}
	}
	return result, shown, found
}

func (e *episode) gradeClass(c card) grade {
	for _, f := range e.faults {
		if slices.Contains(causes[f.Kind], c.class) {
			return right
		}
	}
	isSymptom := e.showsSymptom(c)
	for _, l := range e.group.Losses {
		if !e.withHindsight().Has(l.At) {
			continue
		}
		if l.Reason == truth.PollTimeout && slices.Contains(pollClasses, c.class) {
			return right
		}
		isSymptom = isSymptom || slices.Contains(lossSymptoms[l.Reason], c.class)
	}
	if isSymptom || c.isUnsure || len(c.groups) > 1 { // a shared card has the cause of one of its groups
		return symptom
	}
	return wrong
}

// showsSymptom reports whether a card's class is at least true of the group.
func (e *episode) showsSymptom(c card) bool {
	switch g := e.group; c.class {
	case "":
		return true
	case "stuck-partition":
		return hasStall(g, e.Span)
	case "unowned-partition", "group-without-members":
		return hasStall(g, e.Span) || slices.ContainsFunc(g.Events, func(deploy draw.Event) bool {
			return (deploy.Kind == draw.StopAndStart || deploy.Kind == draw.RollingDeploy) && e.Has(deploy.At) && deploy.At <= c.At
		})
	case "slow-batch": // it says that a consumer makes no progress, which a slow one does
		return hasStall(g, e.Span) && slices.ContainsFunc(e.faults, func(f draw.Event) bool {
			return !slices.Contains(causes[f.Kind], "lag-stable-group") || f.Work >= time.Minute
		})
	case "lag-stable-group":
		return !e.has(draw.AllDead)
	case "hot-partition":
		return len(g.Shares) > 1 && g.FindHottestShare() > 1.2/float64(len(g.Shares)) && (e.has(draw.TooSlow) || e.has(draw.WritesRise) || e.has(draw.LongBatches))
	default:
		return false
	}
}
