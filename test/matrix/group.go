package matrix

import (
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// pairGroup is a running pair. The first step that fails cancels ctx with its error, which becomes its Failure.
type pairGroup struct {
	Pair
	play    *matrixPlay
	subnet  byte
	ctx     context.Context
	cancel  context.CancelCauseFunc
	members []*member
	// everStarted also has those that were added for a rebalance.
	everStarted []*member
	// advised is for the members that start from now on. Its settings win over the pair's own.
	advised Change

	// victim is the member whose log a person would paste: the last one that the fault hit.
	victim atomic.Pointer[member]
	// logStarts has the size of each member's log before the first episode.
	logStarts sync.Map
}

func (g *pairGroup) check(doing string, err error) {
	if err != nil {
		g.cancel(fmt.Errorf("%s: %w", doing, err))
	}
}

func (g *pairGroup) sleep(s Seconds) bool { return Sleep(g.ctx, s.Duration()) }

// startMembers lets the first member join alone, so that it leads the group and the victim follows.
func (g *pairGroup) startMembers() {
	for i := range g.Members {
		isVictim := i == g.Members-1
		needsProxy := g.Behaviour == slowLink || g.Behaviour == followerStalls

		m := g.newMember(isVictim && needsProxy)
		g.members = append(g.members, m)
		g.victim.Store(m)
		g.launch(m)

		if i == 0 || isVictim {
			g.waitForMembers(i + 1)
		}
	}
}

func (g *pairGroup) newMember(proxied bool) *member {
	number := byte(len(g.everStarted) + 1)
	m := &member{
		name:    fmt.Sprintf("%s-%d", g.Group, number),
		address: net.IPv4(127, 1, g.subnet, number),
		dir:     g.play.Cluster.Info().Dir,
	}
	g.everStarted = append(g.everStarted, m)
	if !proxied {
		return m
	}

	proxy, err := g.play.Cluster.OpenProxy(0)
	g.check("starting a proxy", err)
	if err == nil {
		proxy.Impair(lab.ProxyFaults{From: m.address})
		context.AfterFunc(g.ctx, func() { _ = proxy.Close() })
		m.proxy = proxy
	}
	return m
}

func (g *pairGroup) launch(m *member) {
	if g.ctx.Err() != nil {
		return
	}

	bootstrap := g.play.Cluster.Info().Bootstrap
	if m.proxy != nil {
		bootstrap = m.proxy.Bootstrap()
	}

	program := g.play.programs[g.Library].With(string(g.Style), m.reportsPath(), bootstrap, g.Group, g.topic())
	program = program.With(g.listSettings(m.name)...).With(g.advised.Settings...)
	program.Env = slices.Concat(program.Env, g.advised.Code, []string{
		"CONSUMER_HOST=" + m.address.String(),
		fmt.Sprint("BACK_OFF_MS=", 1000*g.Lasts),
	})

	if g.Library == Connect {
		addr, err := lab.FreeAddr()
		g.check("finding a port", err)
		m.restURL = "http://" + addr
		program.Env = append(program.Env, "CONNECT="+m.restURL)
	}

	proc, stdin, err := g.play.Cluster.StartProgram("client-"+m.name, program)
	g.check("starting a consumer", err)
	if err == nil {
		m.proc = proc
		m.stdin = stdin
		context.AfterFunc(g.ctx, func() { _ = stdin.Close() })
	}
}

var errorLine = regexp.MustCompile(`(?m)^.*(Error|Exception|unknown setting|invalid).*$`)

func findLastError(log string) string {
	lines := errorLine.FindAllString(log, -1)
	if len(lines) == 0 {
		lines = strings.Split(strings.TrimSpace(log), "\n")
	}
	return lines[len(lines)-1]
}

// waitForMembers waits until the group has just its first members.
func (g *pairGroup) waitForMembers(want int) {
	const patience = 5 * time.Minute

	consumers := want
	if g.Library == Connect {
		consumers *= sinkTasks
	}

	for begin := time.Now(); g.sleep(3); {
		state, members, err := g.describe()
		if (state == "Stable" || state == "Empty") && members == consumers {
			return
		}
		for _, m := range g.members[:want] {
			if !m.proc.Alive() {
				g.check("starting "+m.name, fmt.Errorf("it has ended: %s", findLastError(m.readLog())))
			}
		}
		if time.Since(begin) > patience {
			err = errors.Join(err, fmt.Errorf("state %q with %d after %s", state, members, patience))
			g.check(fmt.Sprintf("waiting for %d members", want), err)
		}
	}
}

func (g *pairGroup) describe() (state string, members int, err error) {
	if g.Membership == kip848 {
		groups, err := g.play.Admin.DescribeConsumerGroups(g.ctx, g.Group)
		return groups[g.Group].State, len(groups[g.Group].Members), err
	}

	groups, err := g.play.Admin.DescribeGroups(g.ctx, g.Group)
	return groups[g.Group].State, len(groups[g.Group].Members), err
}

func (g *pairGroup) tell(m *member, o command, first, second time.Duration) {
	if g.ctx.Err() == nil && m.proc.Alive() {
		g.check("telling "+m.name+" to "+string(o), m.tell(o, first, second))
	}
}

func (g *pairGroup) signal(m *member, sig syscall.Signal) {
	if g.ctx.Err() == nil {
		g.check("signalling "+m.name, m.proc.Signal(sig))
	}
}

// playEpisode returns when the fault has passed. The frozen coordinator is played once for all of its groups.
func (g *pairGroup) playEpisode() {
	victim := g.victim.Load()
	lasts := g.Lasts.Duration()

	switch g.Behaviour {
	case slowBatch:
		g.slowDownBatch()
	case slowRecord:
		g.inject(victim, commandStall, lasts)
	case retries:
		g.inject(victim, commandFail, lasts)
	case hangsForGood:
		g.inject(victim, commandStall, 24*time.Hour)
	case blockedLoop:
		g.inject(victim, commandBlock, lasts)

	case frozen, frozenLong:
		g.signal(victim, syscall.SIGSTOP)
		g.sleep(g.Lasts)
		g.signal(victim, syscall.SIGCONT)
	case slowLink:
		victim.proxy.DelayCoordinator((g.Session + 8).Duration())
		g.sleep(g.Lasts)
		victim.proxy.DelayCoordinator(0)

	case crashRestart:
		g.crashAndRestart(victim, 3)
	case crashBackOff:
		g.crashAndRestart(victim, g.Lasts)
	case crashForGood:
		g.signal(victim, syscall.SIGKILL)
	case outOfMemory:
		g.inject(victim, commandLeak, lasts)
		g.launch(victim)
	case slowRestart:
		g.inject(victim, commandClose, 0)
		victim.address = net.IPv4(127, 1, g.subnet, victim.address.To4()[3]+10)
		g.launch(victim)

	case lateInHandler, lateInCallback, leaderStalls, followerStalls:
		g.stallRebalance(victim)
	case frozenCoordinator:
	}
}

func (g *pairGroup) inject(m *member, o command, d time.Duration) {
	g.tell(m, o, d, 0)
	g.sleep(g.Lasts)
}

// slowDownBatch writes so many records to each partition that one of them fills the episode.
func (g *pairGroup) slowDownBatch() {
	slow := []*member{g.victim.Load()}
	if g.EveryMember {
		slow = g.members
	}
	for _, m := range slow {
		g.tell(m, commandSlow, time.Duration(g.RecordMS)*time.Millisecond, g.Lasts.Duration())
	}

	var burst []*kgo.Record
	for partition := range int32(g.Partitions) {
		for range int(g.Lasts)*1000/g.RecordMS + 10 {
			burst = append(burst, NewRecord(TopicPartition{Topic: g.topic(), Partition: partition}))
		}
	}
	g.check("writing a burst", g.play.bursts.ProduceSync(g.ctx, burst...).FirstErr())
	g.sleep(g.Lasts)
}

func (g *pairGroup) crashAndRestart(m *member, after Seconds) {
	g.signal(m, syscall.SIGKILL)
	g.sleep(after)
	g.launch(m)
}

// stallRebalance scales the group out by one member, and in again once the fault has passed.
func (g *pairGroup) stallRebalance(victim *member) {
	lasts := g.Lasts.Duration()
	switch g.Behaviour {
	case lateInHandler:
		g.tell(victim, commandStall, lasts, 0)
		g.sleep(3) // until its next record
	case lateInCallback:
		g.tell(victim, commandRevoke, lasts, 0)
	case followerStalls:
		victim.proxy.DelaySyncGroup(lasts)
	default:
	}

	added := g.newMember(false)
	if g.Behaviour == leaderStalls {
		g.stallLeader(added)
	} else {
		g.launch(added)
	}

	g.sleep(g.Session)
	if victim.proxy != nil {
		victim.proxy.DelaySyncGroup(0) // the one that is held stays held
	}
	g.sleep(g.Lasts - g.Session + 20)
	g.tell(added, commandClose, 0, 0)
}

// stallLeader gives all members the order, because no API says who leads. It takes it back once one has obeyed.
func (g *pairGroup) stallLeader(added *member) {
	before := map[*member]int{}
	for _, m := range g.members {
		before[m] = m.countFaults()
		g.tell(m, commandAssign, g.Lasts.Duration(), 0)
	}
	g.launch(added)

	for waited := 0; waited < 30 && g.sleep(1); waited++ {
		leader := slices.IndexFunc(g.members, func(m *member) bool { return m.countFaults() > before[m] })
		if leader >= 0 {
			g.victim.Store(g.members[leader])
			break
		}
	}

	for _, m := range g.members {
		g.tell(m, commandAssign, 0, 0)
	}
}
