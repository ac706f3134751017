package matrix

import (
	"context"
	_ "embed"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// Each member of the matrix is a process of apps/, with its own log and loopback address. Its arguments are
//
//	STYLE REPORTS BOOTSTRAP GROUP TOPIC [NAME=VALUE]...
//
// with the settings in its library's own spelling. It reads orders as "VERB MILLISECONDS MILLISECONDS" from standard
// input. To the file REPORTS it appends "record PARTITION OFFSET" after each record, and "fault VERB" when a command
// takes effect. So its log has nothing that a user's wouldn't.

// command is a fault inside a member. All but commandSlow act once, and a time of 0 takes them back.
type command string

const (
	commandSlow   command = "slow"   // each record takes the first time, until the second has passed
	commandStall  command = "stall"  // the next record takes this long
	commandBlock  command = "block"  // the same, and it blocks the event loop
	commandFail   command = "fail"   // the next record fails for this long; in Spring it fails once
	commandRevoke command = "revoke" // the next revoke callback takes this long
	commandAssign command = "assign" // the next assignment takes this long
	commandLeak   command = "leak"   // the next record exhausts the heap
	commandClose  command = "close"
)

var (
	//go:embed apps/Orders.java
	ordersSource []byte
	//go:embed apps/Plain.java
	plainMemberSource []byte
	//go:embed apps/Spring.java
	springMemberSource []byte
	//go:embed apps/spring.pom.xml
	springPom []byte
	//go:embed apps/Streams.java
	streamsMemberSource []byte
	//go:embed apps/Sink.java
	sinkMemberSource []byte
	//go:embed apps/consumer.py
	pythonMemberSource []byte
	//go:embed apps/consumer.js
	nodeMemberSource []byte
	//go:embed apps/consumer.mod
	goMemberMod []byte
	//go:embed apps/consumer.go
	goMemberSource []byte
)

func buildMemberProgram(ctx context.Context, c *lab.Cluster, library Library) (lab.Program, error) {
	preload, err := c.BuildHostPreload(ctx)
	if err != nil {
		return lab.Program{}, err
	}

	smallJVM := []string{"-Xms16m", "-Xmx96m", "-XX:-UsePerfData"}
	var program lab.Program
	switch library {
	case Java:
		program, err = c.BuildJava(ctx, PlainPom, slices.Concat(plainMemberSource, ordersSource))
		program = program.With(smallJVM...).With("Plain")
	case Spring:
		program, err = c.BuildJava(ctx, springPom, slices.Concat(springMemberSource, ordersSource))
		program = program.With(smallJVM...).With("Spring")
	case Streams:
		program, err = c.BuildJava(ctx, FrameworksPom, slices.Concat(streamsMemberSource, ordersSource))
		program = program.With(smallJVM...).With("Streams")
	case Connect:
		program, err = c.BuildJava(ctx, FrameworksPom, slices.Concat(sinkMemberSource, ordersSource))
		program = program.With("Sink")
	case Librdkafka:
		program, err = c.BuildPython(ctx, pythonMemberSource)
	case KafkaPython, Aiokafka:
		program, err = c.BuildPip(ctx, PureRequirements, pythonMemberSource)
	case KafkaJS:
		program, err = c.BuildNode(ctx, NodeManifest, nodeMemberSource)
	default:
		program, err = c.BuildGo(ctx, goMemberMod, goMemberSource)
	}

	program.Env = append(program.Env, "LD_PRELOAD="+preload, "CONSUMER_LIBRARY="+string(library))
	return program, err
}

// spelling is a library's names for the settings that the matrix draws or translates.
type spelling struct {
	clientID, session, limit, heartbeat string
	takesDurations                      bool // and not milliseconds
}

func findSpelling(library Library) spelling {
	switch library {
	case KafkaPython, Aiokafka:
		return spelling{"client_id", "session_timeout_ms", "max_poll_interval_ms", "heartbeat_interval_ms", false}
	case Connect:
		const override = "consumer.override."
		return spelling{override + "client.id", override + "session.timeout.ms", override + "max.poll.interval.ms", "", false}
	case KafkaJS:
		return spelling{"clientId", "sessionTimeout", "rebalanceTimeout", "heartbeatInterval", false}
	case Sarama:
		return spelling{"ClientID", "Consumer.Group.Session.Timeout", "Consumer.Group.Rebalance.Timeout", "Consumer.Group.Heartbeat.Interval", true}
	case Franz, KafkaGo:
		return spelling{"ClientID", "SessionTimeout", "RebalanceTimeout", "HeartbeatInterval", true}
	default:
		return spelling{"client.id", "session.timeout.ms", "max.poll.interval.ms", "heartbeat.interval.ms", false}
	}
}

func (s spelling) formatTimeout(name string, timeout Seconds) string {
	if s.takesDurations {
		return fmt.Sprintf("%s=%ds", name, timeout)
	}
	return fmt.Sprintf("%s=%d", name, 1000*timeout)
}

func (p Pair) listSettings(memberName string) []string {
	names := findSpelling(p.Library)

	var all []string
	if p.ClientID != "" {
		all = append(all, names.clientID+"="+p.ClientID)
	}
	if p.Membership == static {
		all = append(all, "group.instance.id="+memberName)
	}
	if p.Membership == kip848 {
		all = append(all, "group.protocol=consumer")
	}
	if p.DefaultTimeouts {
		return all
	}

	if p.Membership != kip848 { // there it is the broker's setting
		all = append(all, names.formatTimeout(names.session, p.Session))
	}
	return append(all, names.formatTimeout(names.limit, p.Limit))
}

// member is a consumer's place in its group. A restart keeps its log and its reports.
type member struct {
	name    string
	address net.IP
	proxy   *lab.Proxy
	dir     string
	// restURL is that of a Connect worker.
	restURL string

	proc  lab.Proc
	stdin io.WriteCloser
}

const reportsSuffix = ".reports"

func (m *member) logPath() string     { return filepath.Join(m.dir, "client-"+m.name+".log") }
func (m *member) reportsPath() string { return filepath.Join(m.dir, m.name+reportsSuffix) }

func (m *member) tell(o command, first, second time.Duration) error {
	_, err := fmt.Fprintln(m.stdin, o, first.Milliseconds(), second.Milliseconds())
	return err
}

// readReports is empty before the member has started.
func (m *member) readReports() string {
	text, _ := os.ReadFile(m.reportsPath())
	return string(text)
}

func (m *member) readLog() string {
	text, _ := os.ReadFile(m.logPath())
	return string(text)
}

func (m *member) countFaults() int { return strings.Count(m.readReports(), "fault ") }
