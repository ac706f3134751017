package channelsim

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Bot is what is tested. It reads the time and its diagnoses from the [World], and shows its messages there.
type Bot interface {
	// Work does all that is due. With holdLooks, diagnoses that begin now end in the next call.
	Work(holdLooks bool)
	Alert(a Alert)
	Report(all []Suspect)
	// Press reports whether the bot took it: a button may be missing, or come too late.
	Press(card string, a Act) bool
	Restart()
	// Survey returns what the other surfaces say of a card and its first group.
	Survey(card, group string) Survey
}

// Survey is what the surfaces besides the card say.
type Survey struct {
	// Answer is the urgency of the answer to a question about the group, empty for a bot that takes none.
	Answer diagnose.Urgency
	// Causes are those of history and the postmortem.
	Causes []diagnose.Class
	// Listed and Logged say who muted it according to the list of incidents, and to the log.
	Listed, Logged string
}

// World plays one history.
type World struct {
	Now   time.Time
	setup Setup
	bot   Bot

	groups                     []*group
	outages                    []*outage
	brokerDown, blind, failing span
	suspects                   []Suspect
	rules                      []*rule

	cards  []*card
	breach *Breach
	// Verbose says that a transcript is kept.
	Verbose    bool
	transcript []string
}

// Start is when every history begins.
var Start = time.Date(2026, 11, 30, 2, 0, 0, 0, time.UTC)

// aftermath is how long a history goes on after its last act.
const aftermath = 12 * time.Minute

// Play plays a history on a new bot, and returns the first promise that it breaks, or nil.
func Play(h History, verbose bool, start func(*World) Bot) *Breach {
	w := &World{Now: Start, setup: h.Setup, Verbose: verbose, outages: make([]*outage, len(Groups))}
	w.rules = []*rule{{Alert: Alert{Name: "KafkaBrokerDown", Broker: 1}}}
	for i, name := range Groups {
		w.groups = append(w.groups, &group{name: name, onBroker: i < 2, moved: Start, read: Start})
		w.rules = append(w.rules, &rule{Alert: Alert{Name: "ConsumerLag", Group: name}}, &rule{Alert: Alert{Name: "KafkaGroupTrouble", Group: name, Shipped: true}})
	}
	w.rules = append(w.rules, &rule{Alert: Alert{Name: "KafkaGroupUnknownMember", Broker: Coordinator}})
	w.bot = start(w)
	acts, end := h.Acts, Start.Add(aftermath)
	if n := len(acts); n > 0 {
		end = end.Add(acts[n-1].At)
	}
	for w.breach == nil && w.Now.Before(end) {
		w.advance()
		for ; len(acts) > 0 && !Start.Add(acts[0].At).After(w.Now); acts = acts[1:] {
			w.act(acts[0])
		}
		w.bot.Work(h.Setup.SlowLooks)
		w.judgeTick()
	}
	if w.breach != nil {
		w.breach.Transcript = fmt.Sprintf("seed %d, %+v\n%s", h.Seed, h.Setup, strings.Join(w.transcript, "\n"))
	}
	return w.breach
}

func (w *World) note(line func() string) {
	if w.Verbose {
		w.transcript = append(w.transcript, w.Now.Format("15:04:05 ")+line())
	}
}

func (w *World) findGroup(name string) *group {
	if i := slices.Index(Groups, name); i >= 0 {
		return w.groups[i]
	}
	return nil
}

// isBlind reports whether nothing can be measured, or couldn't within a time.
func (w *World) isBlind(within time.Duration) bool {
	return w.blind.holds(w.Now, within) || w.failing.holds(w.Now, within)
}

// advance lets a tick pass for the cluster, the watcher and the alert rules.
func (w *World) advance() {
	w.Now = w.Now.Add(Tick)
	for i, g := range w.groups {
		w.outages[i] = g.advance(w.Now, g.onBroker && w.brokerDown.holds(w.Now, reconnect), w.outages[i])
	}
	if w.Now.Sub(Start)%(3*Tick) == 0 {
		if w.suspects = w.listSuspects(); w.setup.Watcher && len(w.suspects) > 0 {
			w.bot.Report(w.suspects)
		}
	}
	for _, r := range w.rules {
		var holds bool
		switch {
		case r.Shipped:
			holds = w.setup.Shipped && slices.ContainsFunc(w.suspects, func(s Suspect) bool { return s.Group == r.Group })
		case r.Group != "":
			holds = w.setup.LagAlerts && w.findGroup(r.Group).lag() > 10*arriving
		case r.Broker == Coordinator:
			holds = w.setup.CoordinatorAlerts && slices.ContainsFunc(w.groups, func(g *group) bool { return g.hasLostMembers(w.Now) })
		default:
			holds = w.brokerDown.holds(w.Now, 0) && (w.setup.Shipped || w.setup.LagAlerts)
		}
		delay := w.setup.AlertDelay
		if r.Shipped || r.Group == "" {
			delay = min(delay, time.Minute)
		}
		if r.evaluate(holds, w.Now, delay) {
			w.note(func() string { return fmt.Sprintf("alert %s %s fires: %v", r.Name, r.Group, r.Firing) })
			w.bot.Alert(r.Alert)
		}
	}
}

func (w *World) act(a Act) {
	w.note(a.String)
	g, lasts := w.groups[a.Group], span{w.Now, w.Now.Add(a.For)}
	switch {
	case slices.Contains(faults, a.Kind), a.Kind == CrashLoop:
		w.allowReplies()
		g.begin(a.Kind, a.Partly, w.Now)
	case a.Kind == Spreads, a.Kind == Deserted:
		w.allowReplies()
		g.grow(a.Kind, w.Now)
	case a.Kind == Redeploy:
		// A responder redeploys what a card has shown, and waits to see what came of the last time.
		if c := w.findCard(g.name); c != nil && c.wasRedFor(g.outage) && (g.fault == Hang || g.fault == Stuck) && !g.away.holds(w.Now, patience) {
			w.allowReplies()
			g.away, g.causes = lasts, append(g.causes, diagnose.GroupWithoutMembers)
		}
	case slices.Contains(remedies, a.Kind):
		w.allowReplies()
		w.applyRemedy(g, a.Kind)
	case a.Kind == BrokerOutage && !w.brokerDown.holds(w.Now, window):
		w.allowReplies()
		w.brokerDown = lasts
	case a.Kind == Blindness:
		w.blind = lasts
	case a.Kind == FailingLooks:
		w.failing = lasts
	case a.Kind == BotRestart:
		w.bot.Restart()
	case (a.Kind == AlertEnds || a.Kind == AlertStands) && w.setup.LagAlerts:
		r := w.rules[1+2*a.Group]
		r.forced, r.force = span{w.Now, w.Now.Add(10 * a.For)}, a.Kind == AlertStands
	case slices.Contains(buttons, a.Kind):
		w.press(g, a)
	}
}

func (w *World) applyRemedy(g *group, remedy Kind) {
	c, hasMembers := w.findCard(g.name), !g.isEmpty(w.Now) && g.fault != Killed
	if (remedy == MendByKill || remedy == KillInVain) && (hasMembers || g.fault == HangEvicted) {
		if g.partly && g.outage != nil && g.away.holds(w.Now, settles) { // no check need have seen it consume since the redeploy
			g.outage.grew = true
		}
		// Unless a card tells of the trouble, nobody can know the kill for its remedy.
		answers := c != nil && c.isOpen() && c.hasCause() && c.Cause != diagnose.BrokerDown && len(c.Groups) == 1 && c.knows(g)
		if class := g.kill(w.Now); !answers || slices.Contains(g.causes, diagnose.ProcessGone) || slices.Contains(g.causes, diagnose.ProcessReplaced) || w.Now.Sub(g.since) <= patience {
			g.causes, g.began, g.troubled = append(g.causes, class), g.resumes, g.resumes
		} else {
			g.losses[len(g.losses)-1].alarms, c.answered = g.outage != nil, append(c.answered, g.resumes)
		}
	}
	switch {
	case remedy == Mend, remedy == MendByKill:
		if g.fault != "" {
			g.fault, g.since, g.away.to = "", w.Now, time.Time{}
		}
	case remedy == TakeARecord && g.outage != nil && hasMembers:
		g.committed, g.moved = g.committed+1, w.Now
		if c == nil || !c.wasRedFor(g.outage) {
			g.causes = append(g.causes, diagnose.LagStableGroup)
		}
	}
}
