package mixed

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"syscall"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

var triggers = []stage.Trigger{stage.SessionTimeout, stage.PollInterval, stage.JoinSync}

// triggerForms evict the first member of a group once. It comes back when its fault ends.
func triggerForms() []form {
	// Only the client's own metrics tell a frozen process from a cut network.
	silent := []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable}
	follower, leader := []diagnose.Class{diagnose.JoinSyncRace}, []diagnose.Class{diagnose.SickLeader, diagnose.JoinSyncRace}
	survivors, expired := []stage.Library{stage.Franz, stage.Java, stage.Spring, stage.Librdkafka}, []event{memberExpired}
	forms := []form{
		{name: "session-frozen", trigger: stage.SessionTimeout, libraries: []stage.Library{stage.Java, stage.Librdkafka, stage.Librdkafka, stage.KafkaJS}, settings: settings{ownProcess: true}, play: freezeFirst, accepted: silent, logged: expired},
		{name: "session-cut", trigger: stage.SessionTimeout, libraries: []stage.Library{stage.Java, stage.Java, stage.Spring, stage.Librdkafka, stage.Franz}, settings: settings{proxied: true}, play: cutNetwork, accepted: silent, logged: expired},
		{name: "poll-stall", trigger: stage.PollInterval, libraries: []stage.Library{stage.Java, stage.Java, stage.Spring, stage.Librdkafka, stage.Librdkafka}, play: stallFirst, accepted: []diagnose.Class{diagnose.PollInterval}, logged: []event{pollLimit}},
		{name: "follower-no-sync", trigger: stage.JoinSync, libraries: survivors, play: joinWithoutSync, accepted: follower, logged: expired},
		{name: "follower-no-sync-heartbeats", trigger: stage.JoinSync, libraries: survivors, heartbeats: true, play: joinWithoutSync, accepted: follower},
		{name: "leader-no-sync", trigger: stage.JoinSync, libraries: survivors, prepare: startLeader, play: leadWithoutSync, accepted: leader, logged: expired},
		{name: "leader-no-sync-heartbeats", trigger: stage.JoinSync, libraries: survivors, heartbeats: true, prepare: startLeader, play: leadWithoutSync, accepted: leader},
	}
	for i := range forms {
		forms[i].proofs, forms[i].tolerated = []proof{commitsGoOn, losesMember}, []event{memberLeft, memberExpired}
	}
	return forms
}

// drawTriggers gives each trigger a third of the sick groups. A third of the others get a
// fault as well and commit rarely; the rest are healthy, deploy or scale out.
func (p *Plan) drawTriggers(r *rand.Rand, s Spec, numbers []int) error {
	if need := p.WarmUp + 300; p.Length < need {
		return fmt.Errorf("length %s: the triggers need %s with this warm-up", s.Length, need.Duration())
	}
	rare := (s.Groups - s.Sick) / 3
	for i := range s.Sick + rare {
		among := triggers
		if i >= s.Sick {
			among = triggers[:2]
		}
		forms := slices.DeleteFunc(triggerForms(), func(f form) bool { return f.trigger != among[i%len(among)] })
		f := forms[i/len(among)%len(forms)]
		f.members, f.rate = stage.Pick(r, 1, 2, 2, 3), stage.Pick(r, 0.5, 2)
		if f.trigger == stage.JoinSync {
			f.members = max(2, f.members)
		}
		if i >= s.Sick {
			f.libraries = []stage.Library{stage.Java, stage.Librdkafka}
		}
		g := drawGroup(r, f, numbers[i]+1)
		if i >= s.Sick {
			g.Period = stage.Between(r, 40, 70)
		}
		p.drawEviction(r, f, &g)
		p.Groups = append(p.Groups, g)
	}
	for i := len(p.Groups); i < s.Groups; i++ {
		f := findForm([]string{"deploys", "scaled-out", "deploys", "librdkafka"}[i%4])
		f.period = min(f.period, (p.Length-120)/2)
		g := drawGroup(r, f, numbers[i]+1)
		p.drawMoments(r, f, &g)
		p.Groups = append(p.Groups, g)
	}
	return nil
}

func (p Plan) drawEviction(r *rand.Rand, f form, g *Group) {
	const rejoin stage.Seconds = 35 // and one scrape
	g.Sick, g.Trigger = true, f.trigger
	g.KIP848 = f.trigger != stage.JoinSync && (g.Library == stage.Java || g.Library == stage.Librdkafka) && r.IntN(5) < 3
	for g.Lasts == 0 || p.WarmUp+g.Lasts+rejoin+minTail > p.Length {
		g.PollLimit = stage.Pick[stage.Seconds](r, 60, 60, 90, 120, 300)
		g.Lasts = stage.Between(r, 15, 35)
		switch {
		case f.heartbeats, f.trigger == stage.PollInterval && g.KIP848 && g.Library == stage.Librdkafka: // both timers may run, one after the other
			g.Lasts += g.PollLimit + stage.DefaultSession
		case f.trigger == stage.PollInterval:
			g.Lasts += g.PollLimit
		default:
			g.Lasts += stage.DefaultSession
		}
	}
	g.FaultAt = stage.Between(r, p.WarmUp, p.Length-g.Lasts-rejoin-minTail)
	g.ScoredFrom = g.FaultAt + g.Lasts + rejoin
	g.AskAt = []stage.Seconds{g.FaultAt + g.Lasts - 3, g.ScoredFrom, stage.Between(r, g.ScoredFrom+minTail, min(g.ScoredFrom+maxTail, p.Length))}
}

func freezeFirst(a *app) {
	a.signal(syscall.SIGSTOP)
	a.sleep(a.Lasts)
	a.signal(syscall.SIGCONT)
}

func cutNetwork(a *app) {
	a.proxy.Silence(true)
	a.sleep(a.Lasts)
	a.proxy.Silence(false)
}

func stallFirst(a *app) { a.tell(a.members[0], stall, a.Lasts.Duration()) }

func losesMember(o observed) error {
	if o.events[memberLeft]+o.events[memberExpired]+o.events[syncExpired] > 0 {
		return nil
	}
	return repeats(memberExpired, 1)(o)
}

// triggerMeasures score each trigger, and apart from them the groups that commit rarely.
func triggerMeasures() (all []measure) {
	missed := func(a answer, g Group) bool { return !a.namesCause(g) }
	unlisted := func(a answer, g Group) bool { return !a.listsCause(g) }
	regular := func(g Group) bool { return g.Sick && g.Period == 0 }
	for _, t := range triggers {
		all = append(all, measure{name: Measure(t + " leads"), hits: true, misses: missed, about: func(g Group) bool { return regular(g) && g.Trigger == t }})
	}
	all = append(all,
		measure{name: "true trigger leads", hits: true, about: regular, misses: missed},
		measure{name: "true trigger leads, KIP-848 only", hits: true, about: func(g Group) bool { return regular(g) && g.KIP848 }, misses: missed},
		measure{name: "true trigger is a candidate", hits: true, about: regular, misses: unlisted},
		measure{name: "rare commits: it is a candidate", hits: true, about: func(g Group) bool { return g.Sick && g.Period > 0 }, misses: unlisted})
	shared := []Measure{FalseAllClear, FalseActNow, LesserAlarm, CalledWell, WrongConfirmed, WrongCause, Unanswered}
	for _, m := range healthMeasures() {
		if slices.Contains(shared, m.name) {
			m.bar = nil
			all = append(all, m)
		}
	}
	return all
}
