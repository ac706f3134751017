package mixed

import (
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

var (
	//go:embed apps/Apps.java
	javaSource []byte
	//go:embed apps/Plain.java
	plainSource []byte
	//go:embed apps/apps.py
	pythonSource []byte
	//go:embed apps/apps.js
	nodeSource []byte
	//go:embed apps/pure.py
	pureSource []byte
	//go:embed apps/apps.mod
	goMod []byte
	//go:embed apps/apps.go
	goSource []byte
)

// host is a process with consumers. It ends when its input does.
type host struct {
	lab.Proc
	stdin io.WriteCloser
}

// hosts runs consumers, in one process a library unless a fault needs its own.
type hosts struct {
	cluster  *lab.Cluster
	programs map[stage.Library]lab.Program
	franzLog *os.File
	franz    sync.WaitGroup

	mu      sync.Mutex
	running map[string]*host
	lastID  int
}

// newHosts fetches and builds the libraries that the groups use.
func newHosts(ctx context.Context, c *lab.Cluster, groups []Group) (h *hosts, err error) {
	h = &hosts{cluster: c, programs: map[stage.Library]lab.Program{}, running: map[string]*host{}}
	for _, g := range groups {
		if _, built := h.programs[g.Library]; built {
			continue
		}
		if h.programs[g.Library], err = buildProgram(ctx, c, g.Library); err != nil {
			return nil, fmt.Errorf("preparing %s: %w", g.Library, err)
		}
	}
	h.franzLog, err = os.Create(filepath.Join(c.Info().Dir, "client-franz-go.log"))
	return h, err
}

func buildProgram(ctx context.Context, c *lab.Cluster, l stage.Library) (lab.Program, error) {
	info := c.Info()
	switch l {
	case stage.Spring, stage.Streams:
		p, err := c.BuildJava(ctx, stage.FrameworksPom, javaSource)
		return p.With("Apps", info.Bootstrap, filepath.Join(info.Dir, "streams")), err
	case stage.Java:
		p, err := c.BuildJava(ctx, stage.PlainPom, plainSource)
		return p.With("Plain", info.Bootstrap), err
	case stage.Connect:
		p, err := c.BuildJava(ctx, stage.FrameworksPom, javaSource)
		return p.With("org.apache.kafka.connect.cli.ConnectStandalone"), err
	case stage.Librdkafka:
		p, err := c.BuildPython(ctx, pythonSource)
		return p.With(info.Bootstrap), err
	case stage.KafkaJS:
		p, err := c.BuildNode(ctx, stage.NodeManifest, nodeSource)
		return p.With(info.Bootstrap), err
	case stage.KafkaPython, stage.Aiokafka:
		p, err := c.BuildPip(ctx, stage.PureRequirements, pureSource)
		return p.With(info.Bootstrap), err
	case stage.Sarama, stage.KafkaGo:
		p, err := c.BuildGo(ctx, goMod, goSource)
		return p.With(info.Bootstrap), err
	default:
		return lab.Program{}, nil
	}
}

func (h *hosts) startConsumer(ctx context.Context, g Group, topic string, s settings) (consumer, error) {
	if g.Library == stage.Franz {
		return h.startFranz(ctx, g, topic, s)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.lastID++
	program := h.programs[g.Library]
	name := string(g.Library)
	if g.Library == stage.Streams {
		name = string(stage.Spring) // one JVM less
	}
	if s.ownProcess {
		name = fmt.Sprintf("%s-%d", g.Name, h.lastID)
	}
	if h.running[name] == nil {
		proc, stdin, err := h.cluster.StartProgram("client-"+name, program)
		if err != nil {
			return nil, err
		}
		h.running[name] = &host{proc, stdin}
	}
	c := hostedConsumer{h.running[name], h.lastID}
	_, err := fmt.Fprintln(c.host.stdin, "start", c.id, g.Name, topic, g.Library, strings.Join(listProperties(g, s), " "))
	return c, err
}

// listProperties uses the names that Java and librdkafka share.
func listProperties(g Group, s settings) (all []string) {
	for property, wanted := range map[string]bool{
		"auto.offset.reset=" + s.offsetReset:                  s.offsetReset != "",
		"bootstrap.servers=" + s.bootstrap:                    s.bootstrap != "",
		fmt.Sprint("session.timeout.ms=", 1000*s.session):     s.session > 0,
		fmt.Sprint("max.poll.records=", s.pollRecords):        s.pollRecords > 0,
		"group.protocol=consumer":                             g.KIP848,
		fmt.Sprint("max.poll.interval.ms=", 1000*g.PollLimit): g.PollLimit > 0,
		fmt.Sprint("auto.commit.interval.ms=", 1000*g.Period): g.Trigger != "" && g.Period > 0,
		s.properties: s.properties != "",
	} {
		if wanted {
			all = append(all, property)
		}
	}
	return all
}

func (h *hosts) startFranz(ctx context.Context, g Group, topic string, s settings, opts ...kgo.Opt) (*franzConsumer, error) {
	opts = append(opts, kgo.SeedBrokers(strings.Split(cmp.Or(s.bootstrap, h.cluster.Info().Bootstrap), ",")...), kgo.ConsumerGroup(g.Name), kgo.ConsumeTopics(strings.Split(topic, ",")...))
	if strings.Contains(topic, ",") { // each consumer gets a part of each topic
		opts = append(opts, kgo.Balancers(kgo.RangeBalancer()))
	}
	if g.PollLimit > 0 {
		opts = append(opts, kgo.RebalanceTimeout(g.PollLimit.Duration()))
	}
	if s.rareCommits {
		opts = append(opts, kgo.AutoCommitInterval(g.Period.Duration()))
	}
	if s.clientID {
		opts = append(opts, kgo.ClientID(g.Name))
	}
	client, err := kgo.NewClient(opts...)
	if err != nil {
		return nil, err
	}
	c := &franzConsumer{group: g, client: client}
	ctx, c.stop = context.WithCancel(ctx)
	h.franz.Go(func() { c.run(ctx, log.New(h.franzLog, "", log.LstdFlags)) })
	return c, nil
}

const workerProperties = `bootstrap.servers=%s
listeners=http://%s
offset.storage.file.filename=%s
key.converter=org.apache.kafka.connect.storage.StringConverter
value.converter=org.apache.kafka.connect.json.JsonConverter
value.converter.schemas.enable=false
plugin.discovery=service_load
`

// Without a file, the sink writes to standard output.
const sinkProperties = `name=%s
topics=%s
connector.class=org.apache.kafka.connect.file.FileStreamSinkConnector
`

// startConnect starts one worker with a sink for each Connect group, if there is any.
func (h *hosts) startConnect(groups []Group) error {
	worker, needed := h.programs[stage.Connect]
	if !needed {
		return nil
	}
	addr, err := lab.FreeAddr()
	if err != nil {
		return err
	}
	info := h.cluster.Info()
	files := []string{fmt.Sprintf(workerProperties, info.Bootstrap, addr, filepath.Join(info.Dir, "connect.offsets"))}
	for _, g := range groups {
		if g.Library == stage.Connect {
			files = append(files, fmt.Sprintf(sinkProperties, strings.TrimPrefix(g.Name, stage.ConnectPrefix), g.topic()))
		}
	}
	for i, text := range files {
		path := filepath.Join(info.Dir, fmt.Sprintf("connect-%d.properties", i))
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			return fmt.Errorf("configuring Connect: %w", err)
		}
		worker = worker.With(path)
	}
	_, stdin, err := h.cluster.StartProgram("client-connect", worker)
	if err != nil {
		return err
	}
	return stdin.Close()
}

// close wants the consumers' contexts cancelled and the scripts ended.
func (h *hosts) close() {
	for _, p := range h.running {
		_ = p.stdin.Close()
	}
	h.franz.Wait()
	_ = h.franzLog.Close()
}
