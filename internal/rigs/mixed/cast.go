package mixed

import (
	"errors"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// Both are defaults: the shortest stall timeout of docs/maintainers/specification.md, and session.timeout.ms.
const leastPatience, defaultSession stage.Seconds = 120, 45

// databaseGroups hang at once.
const databaseGroups = 3

// ReadsChannel says whether the scenario is for PlayChannel.
func (s Scenario) ReadsChannel() bool {
	return s == Channel || s == ChannelBrokers || s == ChannelLoops
}

// mostlyFranz keeps a hundred groups within two cores.
var mostlyFranz = []stage.Library{stage.Franz, stage.Franz, stage.Franz, stage.Franz, stage.Spring, stage.Librdkafka}

// The causes that explain how a fault began. Only a client's metrics tell a frozen process from a silent network.
var (
	hangCauses   = []diagnose.Class{diagnose.SlowBatch, diagnose.PollInterval}
	stopCauses   = []diagnose.Class{diagnose.GroupWithoutMembers}
	killCauses   = []diagnose.Class{diagnose.ProcessGone, diagnose.GroupWithoutMembers}
	freezeCauses = []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable}
)

func channelHealthyForms() []form {
	level := []proof{keepsUp}
	return []form{
		{name: "steady", libraries: mostlyFranz, proofs: level},
		{name: "rolling-deploys", libraries: mostlyFranz, members: 2, period: 600, play: deployForever, proofs: level},
		{name: "streams-deploys", libraries: []stage.Library{stage.Streams}, members: 2, period: 600, commits: streamsCommits, play: deployForever, proofs: level},
		{name: "scaling", libraries: mostlyFranz, period: 480, play: scaleForever, proofs: level},
		{name: "periodic-job", libraries: []stage.Library{stage.Franz, stage.Franz, stage.Librdkafka}, members: 1, period: 300, prepare: func(*app) {}, play: runJob, proofs: level},
		{name: "group-per-pod", libraries: []stage.Library{stage.Franz}, members: 1, period: 600, prepare: func(*app) {}, play: replacePods},
		{name: "visitor", libraries: []stage.Library{stage.Franz}, members: 1, period: 300, prepare: func(*app) {}, play: visit},
	}
}

func channelFaults() []form {
	own := settings{ownProcess: true}
	blockers := []stage.Library{stage.Spring, stage.Librdkafka}
	return []form{
		{name: "stuck-partition", libraries: mostlyFranz, outage: true, deadline: leastPatience, lasts: 330, play: pauseUntilRestart, accepted: []diagnose.Class{diagnose.StuckPartition}},
		{name: "stopped-service", libraries: mostlyFranz, outage: true, deadline: leastPatience, lasts: 330, play: stopUntilMended, accepted: stopCauses},
		{name: "failed-deploy", libraries: mostlyFranz, members: 2, outage: true, deadline: deployStep + leastPatience, lasts: 360, play: failDeploy, accepted: stopCauses},
		{name: "blocked-call", libraries: blockers, members: 1, outage: true, deadline: leastPatience, lasts: 360, play: blockUntilMended, accepted: hangCauses},
		{name: "killed-service", libraries: []stage.Library{stage.Librdkafka}, members: 1, settings: own, outage: true, deadline: defaultSession, lasts: 330, play: killUntilMended, accepted: killCauses},
		{name: "poison-record", libraries: []stage.Library{stage.Franz}, members: 1, outage: true, deadline: leastPatience, play: crashForever, accepted: []diagnose.Class{diagnose.CrashLoop}},
		shortFreeze(),
	}
}

func shortFreeze() form {
	return form{name: "short-freeze", libraries: []stage.Library{stage.Librdkafka}, members: 2, settings: settings{ownProcess: true}, deadline: defaultSession, lasts: 70, play: freezeFirst, accepted: freezeCauses}
}

func databaseHang() form {
	return form{name: "database", libraries: []stage.Library{stage.Franz, stage.Spring, stage.Librdkafka}, outage: true, deadline: leastPatience, lasts: 330, play: blockUntilMended, accepted: hangCauses}
}

func channelFormNames() (names []string) {
	for _, f := range slices.Concat(channelHealthyForms(), channelFaults(), []form{databaseHang()}, listAnsweredForms()) {
		names = append(names, f.name)
	}
	return names
}

func (p *Plan) drawCast(r *rand.Rand, s Spec, numbers []int) error {
	unwanted := func(f form) bool { return len(s.Forms) > 0 && !slices.Contains(s.Forms, f.name) }
	sick, healthy := slices.DeleteFunc(channelFaults(), unwanted), slices.DeleteFunc(channelHealthyForms(), unwanted)
	add := func(f form) *Group {
		g := drawGroup(r, f, numbers[len(p.Groups)]+1)
		// Every partition gets a record between two commits, so a commit shows whether it is read.
		g.Rate, g.Timestamps, g.Period = max(g.Rate, 0.5), "", stage.Between(r, f.period*2/3, f.period)
		p.Groups = append(p.Groups, g)
		return &p.Groups[len(p.Groups)-1]
	}
	if s.Scenario == ChannelBrokers {
		if err := p.checkBrokersScript(s); err != nil {
			return err
		}
		add(shortFreeze()).schedule(shortFreeze(), evictionAt, shortFreeze().lasts)
		healthy = listBystanderForms()
	}
	if p.roomForFaults() < 2*leastPatience {
		return fmt.Errorf("no outage fits into %s after a warm-up of %s: allow more time", s.Length, s.WarmUp)
	}
	if s.Responder {
		if err := p.drawAnswered(r, s, unwanted, add); err != nil {
			return err
		}
	}
	if f := databaseHang(); s.Sick-len(p.Groups) > databaseGroups && !unwanted(f) {
		at, lasts := p.drawSpan(r, f)
		for range databaseGroups {
			g := add(f)
			g.Origin = f.name
			g.schedule(f, at, lasts)
		}
	}
	if len(sick) == 0 && len(p.Groups) < s.Sick || len(healthy) == 0 && s.Sick < s.Groups {
		return errors.New("the forms must include a healthy one, and a fault of a single group")
	}
	for i := 0; len(p.Groups) < s.Sick; i++ {
		f := sick[i%len(sick)]
		at, lasts := p.drawSpan(r, f)
		add(f).schedule(f, at, lasts)
	}
	// Beyond five of each form, groups are of the first one, as most are in production.
	for i := 0; len(p.Groups) < s.Groups; i++ {
		if i < 5*len(healthy) {
			add(healthy[i%len(healthy)])
		} else {
			add(healthy[0])
		}
	}
	return nil
}

// roomForFaults leaves time at the end for the last card to turn green.
func (p Plan) roomForFaults() stage.Seconds {
	return p.Length - p.WarmUp - min(resetBar+45, p.Length/3)
}

// drawSpan avoids the cards of answered faults, where the plan has room for that.
func (p Plan) drawSpan(r *rand.Rand, f form) (at, lasts stage.Seconds) {
	for range 1000 {
		if at, lasts = p.drawAnySpan(r, f); !p.crowdsAnswered(f, at) {
			break
		}
	}
	return at, lasts
}

func (p Plan) drawAnySpan(r *rand.Rand, f form) (at, lasts stage.Seconds) {
	room := p.roomForFaults()
	if f.lasts == 0 {
		return stage.Between(r, p.WarmUp, p.WarmUp+room/2), 0
	}
	lasts = f.lasts
	if f.outage {
		lasts = min(stage.Between(r, lasts, lasts*3/2), room)
	}
	return stage.Between(r, p.WarmUp, p.WarmUp+room-lasts), lasts
}

func (g *Group) schedule(f form, at, lasts stage.Seconds) {
	g.FaultAt, g.ScoredFrom, g.Lasts = at, at+f.deadline, lasts
}

func (g Group) mendedAt() stage.Seconds { return g.FaultAt + g.Lasts }

// deployStep lies between the ends of two pods.
const deployStep stage.Seconds = 20

func pauseUntilRestart(a *app) {
	a.tellAll(pause, 0)
	a.waitUntil(a.mendedAt())
	a.closeMembers()
	a.startMembers()
}

func stopUntilMended(a *app) {
	a.closeMembers()
	a.waitUntil(a.mendedAt())
	a.startMembers()
}

func failDeploy(a *app) {
	a.tell(a.members[0], closeConsumer, 0)
	a.members = a.members[1:]
	a.sleep(deployStep)
	stopUntilMended(a)
}

func blockUntilMended(a *app) { a.tellAll(stall, a.Lasts.Duration()) }

func killUntilMended(a *app) {
	kill(a)
	a.members = nil
	a.waitUntil(a.mendedAt())
	a.startMembers()
}

func scaleForever(a *app) {
	for at := a.Period / 2; a.waitUntil(at); at += a.Period {
		extra := a.startConsumer(a.topic())
		a.sleep(a.Period / 2)
		a.tell(extra, closeConsumer, 0)
	}
}

// replacePods starts each pod's own group a little before its predecessor's ends.
func replacePods(a *app) {
	var old consumer
	for at := stage.Seconds(0); a.waitUntil(at); at += a.Period {
		pod := a.Group
		pod.Name = fmt.Sprintf("%s-%08x", a.Name, crc32.ChecksumIEEE(fmt.Append(nil, a.Name, at)))
		next, err := a.stage.hosts.startConsumer(a.ctx, pod, a.topic(), settings{})
		a.check("starting a pod", err)
		if old != nil && a.sleep(10) {
			a.tell(old, closeConsumer, 0)
		}
		old = next
	}
}

func visit(a *app) {
	a.waitUntil(a.Period / 2)
	c := a.startConsumer(a.topic())
	a.sleep(90)
	a.tell(c, closeConsumer, 0)
}
