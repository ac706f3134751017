package mixed

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"syscall"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// Action is something that the responder does, to a group's consumers or in Slack.
type Action string

const (
	acknowledge    Action = "acknowledge"
	pressDone      Action = "done"
	askNow         Action = "ask"
	askOnceGreen   Action = "ask-once-green"
	restartHung    Action = "restart-hung"
	restartForOne  Action = "restart-for-one-record"
	restartCleanly Action = "restart-cleanly"
	deployFix      Action = "deploy-fix"
	startService   Action = "start-service"
)

func (a Action) asks() bool      { return a == askNow || a == askOnceGreen }
func (a Action) isInSlack() bool { return a.asks() || a == acknowledge || a == pressDone }

func (a Action) describe() string {
	return map[Action]string{
		acknowledge:    "presses Acknowledge",
		pressDone:      "presses Done",
		askNow:         "asks about the group",
		askOnceGreen:   "asks about the group, whose card is green",
		restartHung:    "kills one of two hung consumers; its successor hangs before its first record",
		restartForOne:  "kills one of two hung consumers; its successor takes one record and hangs",
		restartCleanly: "restarts the consumers with a clean close, which helps",
		deployFix:      "deploys the fix, which kills the hung consumers",
		startService:   "starts the service again, which helps",
	}[a]
}

// Act is an action with its moment. In Slack, the responder waits from then on for a card that allows it.
type Act struct {
	At     stage.Seconds `json:"at"`
	Action Action        `json:"action"`
}

const (
	// apart keeps faults that look alike off each other's card, which they share within 90 s.
	apart stage.Seconds = 110
	// evictionLead lets the card of an eviction end before its group's outage begins.
	evictionLead stage.Seconds = 360
	// doneAfter is the time from a step to its Done.
	doneAfter stage.Seconds = 15
	// jitter is the most by which the seed delays a fault or an act.
	jitter stage.Seconds = 10
)

// answeredForm is an outage with what the responder does about it. Moments count from the fault.
type answeredForm struct {
	form
	// after is the time from the warm-up's end to the fault.
	after stage.Seconds
	acts  []Act
	// mending is the act that ends the fault.
	mending Action
}

func answeredForms() []answeredForm {
	pods := form{libraries: []stage.Library{stage.Librdkafka}, members: 2, settings: settings{pods: true}, outage: true}
	hung := func(name string, lasts stage.Seconds) form {
		f := pods
		f.name, f.deadline, f.lasts, f.accepted, f.play = name, leastPatience, lasts, hangCauses, answerAfter(hang)
		return f
	}
	take := Act{leastPatience + 30, acknowledge}
	try := func(restart Action) []Act {
		// By then the card has had time to tell of the evictions, and to advise a restart.
		const at = defaultPollLimit + 80
		return []Act{take, {at, restart}, {at + jitter + doneAfter, pressDone}, {at + 90, askNow}}
	}
	down := pods
	down.name, down.deadline, down.lasts, down.accepted = "evicted-then-down", defaultSession, 300, killCauses
	down.leadIn, down.play = freezeEarlier, answerAfter((*app).killMembers)
	// They are still members when the fix kills them, so no poll limit ever runs out.
	killed := hung("killed-by-fix", defaultPollLimit-20)
	killed.accepted = []diagnose.Class{diagnose.SlowBatch}
	stuck := form{name: "clean-restart", libraries: mostlyFranz, outage: true, deadline: leastPatience, lasts: 330, accepted: []diagnose.Class{diagnose.StuckPartition}}
	stuck.play = answerAfter(func(a *app) { a.tellAll(pause, 0) })
	return []answeredForm{
		{hung("vain-restart", 2*defaultPollLimit), 0, try(restartHung), deployFix},
		{hung("one-record", 2*defaultPollLimit), apart, try(restartForOne), deployFix},
		{killed, 2 * apart, []Act{take}, deployFix},
		// The first Done is for finding the service, the second for starting it.
		{down, evictionLead, []Act{{defaultSession - evictionLead, acknowledge}, {down.lasts - 2*doneAfter, pressDone}}, startService},
		{stuck, 2 * apart, []Act{take}, restartCleanly},
	}
}

func listAnsweredForms() (forms []form) {
	for _, f := range answeredForms() {
		forms = append(forms, f.form)
	}
	return forms
}

// drawAnswered adds each answered form that is wanted once, as far as there are sick groups.
func (p *Plan) drawAnswered(r *rand.Rand, s Spec, unwanted func(form) bool, add func(form) *Group) error {
	for _, f := range answeredForms() {
		if unwanted(f.form) || len(p.Groups) == s.Sick {
			continue
		}
		if f.after+jitter+f.lasts > p.roomForFaults() {
			return fmt.Errorf("%s doesn't fit into %s after a warm-up of %s: allow more time, or give --responder=false", f.name, s.Length, s.WarmUp)
		}
		g := add(f.form)
		g.schedule(f.form, p.WarmUp+f.after+stage.Between(r, 0, jitter), f.lasts)
		if f.leadIn != nil {
			g.FrozenAt = g.FaultAt - evictionLead
		}
		for _, act := range f.acts {
			g.Acts = append(g.Acts, Act{g.FaultAt + act.At + stage.Between(r, 0, jitter), act.Action})
		}
		end := g.mendedAt()
		g.Acts = append(g.Acts, Act{end, f.mending}, Act{end + doneAfter, pressDone}, Act{end + 2*doneAfter, askOnceGreen})
	}
	return nil
}

func (g Group) isAnswered() bool { return len(g.Acts) > 0 }

func (p Plan) hasResponder() bool { return slices.ContainsFunc(p.Groups, Group.isAnswered) }

// crowdsAnswered says whether a fault at that moment might share the card of an answered one.
func (p Plan) crowdsAnswered(f form, at stage.Seconds) bool {
	return slices.ContainsFunc(p.Groups, func(g Group) bool {
		alike := slices.ContainsFunc(f.accepted, func(c diagnose.Class) bool { return slices.Contains(g.Accepted, c) })
		return g.isAnswered() && alike && max(at-g.FaultAt, g.FaultAt-at) < apart
	})
}

// earlierEviction is the lesser fault that comes before the outage of a group with FrozenAt.
func (g Group) earlierEviction() Group {
	f := shortFreeze()
	g.Outage, g.Accepted = false, f.accepted
	g.schedule(f, g.FrozenAt, f.lasts)
	return g
}

// listTroubles has each group, and once more each that is evicted before its outage.
func (p Plan) listTroubles() []Group {
	all := slices.Clone(p.Groups)
	for _, g := range p.Groups {
		if g.FrozenAt > 0 {
			all = append(all, g.earlierEviction())
		}
	}
	return all
}

func freezeEarlier(a *app) {
	if a.waitUntil(a.FrozenAt) {
		freeze(a)
	}
}

// answerAfter plays a fault, and then what the responder does to the consumers.
func answerAfter(fault func(*app)) func(*app) {
	return func(a *app) {
		fault(a)
		for _, act := range a.Acts {
			if !act.Action.isInSlack() && a.waitUntil(act.At) {
				a.perform(act.Action)
			}
		}
	}
}

func (a *app) perform(action Action) {
	switch action {
	case restartHung:
		a.replaceFirstMember(stall)
	case restartForOne: // librdkafka commits a record as soon as it has handed it over
		a.replaceFirstMember(work)
	case restartCleanly:
		a.closeMembers()
		a.startMembers()
	case deployFix:
		a.killMembers()
		a.startMembers()
	case startService:
		a.startMembers()
	case acknowledge, pressDone, askNow, askOnceGreen:
	}
}

// replaceFirstMember kills it, and starts one that stalls or works until the draw is over.
func (a *app) replaceFirstMember(forever verb) {
	kill(a)
	a.members[0] = a.startConsumer(a.topic())
	a.tell(a.members[0], forever, a.stage.plan.Length.Duration()+time.Hour)
}

func (a *app) killMembers() {
	for ; len(a.members) > 0; a.members = a.members[1:] {
		a.signal(syscall.SIGKILL)
	}
}
