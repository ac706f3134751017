package bench

import (
	"encoding/json"
	"fmt"
	"net"
	"os/exec"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

// chartsHeapLimit is what serve sets under the Helm chart's memory limit of 512 MiB.
const chartsHeapLimit = "409MiB"

// shape is one big group of the benchmark.
type shape struct {
	protocol                scriptedkafka.Protocol
	members, partitionsEach int
	// tenfold is what it has ten times as many of as the last shape without that.
	tenfold string
}

func listShapes() []shape {
	members := pickSize(200, 5)

	return []shape{
		{scriptedkafka.Classic, members, 10, ""},
		{scriptedkafka.Classic, 10 * members, 10, "members"},
		{scriptedkafka.Classic, members, 100, "partitions"},
		{scriptedkafka.Consumer, members, 10, ""},
		{scriptedkafka.Consumer, 10 * members, 10, "members"},
	}
}

func (s shape) String() string {
	return fmt.Sprintf("%s-%dx%d", s.protocol, s.members, s.partitionsEach)
}

func (s shape) writeScript(rounds int) scriptedkafka.BigScript {
	return scriptedkafka.BigScript{
		Protocol: s.protocol, Members: s.members, PartitionsEach: s.partitionsEach, Trigger: scriptedkafka.PollTimeout,
		Rounds: rounds, CalmBefore: pickSize(20*time.Minute, time.Minute), CalmAfter: 10 * time.Minute,
	}
}

func serveBigGroup(b *testing.B, script scriptedkafka.BigScript, start time.Time) *countingListener {
	ln, port := listen(b)
	broker := &countingListener{Listener: ln}
	go scriptedkafka.NewBigGroup(script, port, start).Serve(broker)

	return broker
}

// countingListener counts the requests that a scripted broker answers, which it does with one write each.
type countingListener struct {
	net.Listener
	answers atomic.Int64
}

func (l *countingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return countingConn{conn, &l.answers}, err
}

type countingConn struct {
	net.Conn
	writes *atomic.Int64
}

func (c countingConn) Write(p []byte) (int, error) {
	c.writes.Add(1)
	return c.Conn.Write(p)
}

// groupCost is what one program has spent on one shape.
type groupCost struct {
	shape  shape
	cpu    time.Duration
	mostMB float64
	said   column
}

func tabulateCosts(command string, costs []groupCost) column {
	var c column
	var base time.Duration

	for _, cost := range costs {
		c.addNumber(fmt.Sprintf("%s, %s: CPU", command, cost.shape), "%.1f s", cost.cpu.Seconds(), "–")
		if cost.shape.tenfold == "" {
			base = cost.cpu
		} else {
			c.addText("  for ten times the "+cost.shape.tenfold, ratio(cost.cpu, base), "≤ 15×")
		}

		c.addNumber("  most memory", "%.0f MiB", cost.mostMB, "≤ 450 MiB")
		c = append(c, cost.said...)
	}
	return c
}

func compareDiagnoses(b *testing.B, programs []string) {
	var columns []column
	for _, program := range programs {
		var costs []groupCost
		for _, shape := range listShapes() {
			costs = append(costs, measureDiagnosis(b, program, shape))
		}
		columns = append(columns, tabulateCosts("diagnose", costs))
	}
	printColumns(columns)
}

// measureDiagnosis asks 20 s after the fifth round of poll timeouts.
func measureDiagnosis(b *testing.B, program string, s shape) groupCost {
	script := s.writeScript(5)
	age := script.FindLoss(script.Rounds-1) + 20*time.Second
	bootstrap := serveBigGroup(b, script, time.Now().Add(-age)).Addr().String()

	// With --watch it lives on, so that its memory can be read. That of an ended child includes its parent's.
	p := &process{cmd: exec.Command(program, "diagnose", "--bootstrap", bootstrap, "--group", scriptedkafka.BigGroupID,
		"--budget", "60s", "--watch", "10m", "-o", "json")}
	output, _ := p.cmd.StdoutPipe()
	if err := p.cmd.Start(); err != nil {
		b.Fatal(err)
	}
	defer stop(p.cmd)

	var answer struct {
		Findings []struct {
			Class diagnose.Class
			Facts []diagnose.Fact
		}
	}
	if err := json.NewDecoder(output).Decode(&answer); err != nil || len(answer.Findings) == 0 {
		b.Fatalf("%s gave no answer: %v", p.cmd, err)
	}
	cost := groupCost{shape: s, cpu: p.cpu(b), mostMB: p.mostMB(b)}

	first := answer.Findings[0]
	lost, _ := diagnose.Finding{Facts: first.Facts}.Fact("lost_members")
	truth := fmt.Sprintf("%s, %d lost", diagnose.PollInterval, script.CountLosses())
	cost.said.addText("  answer", fmt.Sprintf("%s, %.0f lost", first.Class, lost.Number), truth)

	return cost
}

func compareServers(b *testing.B, programs []string) {
	b.Setenv("GOMAXPROCS", "1")
	b.Setenv("GOMEMLIMIT", chartsHeapLimit)

	costs := make([][]groupCost, len(programs))
	for _, shape := range listShapes() {
		b.Run(shape.String(), func(b *testing.B) {
			for i, cost := range measureServers(b, programs, shape) {
				costs[i] = append(costs[i], cost)
			}
		})
	}

	var columns []column
	for _, ofProgram := range costs {
		columns = append(columns, tabulateCosts("serve", ofProgram))
	}
	printColumns(columns)
}

// measureServers starts all programs at the beginning of a third round of poll timeouts, and lets them watch it.
func measureServers(b *testing.B, programs []string, s shape) []groupCost {
	script := s.writeScript(4)
	began := time.Now()

	var brokers []*countingListener
	var servers []*process
	var startUp []time.Duration
	for _, program := range programs {
		broker := serveBigGroup(b, script, began.Add(-script.FindLoss(1)-30*time.Second))
		brokers = append(brokers, broker)

		server := serveWatching(b, program, "c", []string{broker.Addr().String()}, "", "watch: {open_threads: true}")
		servers = append(servers, server)
		startUp = append(startUp, server.cpu(b))
	}
	time.Sleep(time.Until(began.Add(pickSize(3*time.Minute, 0))))

	var costs []groupCost
	for i, server := range servers {
		cost := groupCost{shape: s, cpu: server.cpu(b) - startUp[i], mostMB: server.mostMB(b)}
		reached := server.findMilestones("Group " + scriptedkafka.BigGroupID)
		cost.said.addNumber("  requests", "%.0f", float64(brokers[i].answers.Load()), "–")
		cost.said.addText("  from its start to a card", describeWaits(began, reached.card), "≤ one sample after the peer")
		costs = append(costs, cost)

		server.keepChannel(b, fmt.Sprint(programNames[i], "-", s))
	}
	return costs
}
