package lab

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// javaFlags keep a JVM small and quick to start on a machine of two cores.
var javaFlags = []string{"-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xshare:auto", "-Djava.net.preferIPv4Stack=true", "-Djava.awt.headless=true"}

func (c *Cluster) logging() []string {
	return []string{
		"-Dlog4j2.configurationFile=" + filepath.Join(c.state.Dir, "log4j2.properties"),
		"-Dlog4j.configuration=file:" + filepath.Join(c.state.Dir, "log4j.properties"),
	}
}

var (
	nodeIDLine    = regexp.MustCompile(`(?m)^node\.id=.*$`)
	directoryLine = regexp.MustCompile(`(?m)^directory\.id=(.*)$`)
)

// format prepares the data folders. StorageTool runs once, and its few files
// are copied for the others with their own node and directory id: that saves a JVM
// start of 2-3 s per broker. Only that node gets the features, such as KIP-848, so
// it is the controller where there is just one.
func (c *Cluster) format(ctx context.Context) error {
	s := c.state
	nodes := s.nodes()
	if len(s.Controllers) == 1 {
		nodes = slices.Concat(s.Controllers, s.Brokers)
	}
	first := s.brokerDir(nodes[0].ID)
	props := filepath.Join(first, "server.properties")
	args := append(append([]string{}, javaFlags...), c.logging()...)
	args = append(args, "-cp", c.jars.classPath(), "kafka.tools.StorageTool", "format", "-t", s.ClusterID, "-c", props)
	if err := tool(ctx, s.Dir, "java", args...); err != nil {
		return fmt.Errorf("formatting the storage: %w", err)
	}
	for _, b := range nodes[1:] {
		if err := copyFormat(filepath.Join(first, "data"), filepath.Join(s.brokerDir(b.ID), "data"), b.ID); err != nil {
			return fmt.Errorf("formatting the storage of broker %d: %w", b.ID, err)
		}
	}
	return nil
}

func copyFormat(from, to string, id int) error {
	if err := os.MkdirAll(to, 0o755); err != nil {
		return err
	}
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if !e.Type().IsRegular() {
			continue
		}
		b, err := os.ReadFile(filepath.Join(from, e.Name()))
		if err != nil {
			return err
		}
		if e.Name() == "meta.properties" {
			b = readdress(b, id)
		}
		if err := os.WriteFile(filepath.Join(to, e.Name()), b, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// readdress gives a meta.properties file another node id and a directory id of
// its own (the same 16 bytes in base64 with the first letter moved on by id, which
// no two nodes of a lab share).
func readdress(meta []byte, id int) []byte {
	meta = nodeIDLine.ReplaceAll(meta, []byte("node.id="+strconv.Itoa(id)))
	return directoryLine.ReplaceAllFunc(meta, func(line []byte) []byte {
		const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_" // Kafka makes no id that begins with -
		at := len("directory.id=")
		for i := range letters {
			if letters[i] == line[at] {
				line[at] = letters[(i+id)%len(letters)]
				break
			}
		}
		return line
	})
}

// controllerHeapMB is enough for the few topics of a lab.
const controllerHeapMB = 160

// launchBroker starts the process and writes it down; it does not wait.
func (c *Cluster) launchBroker(id int) error {
	s := c.state
	dir, b := s.brokerDir(id), s.broker(id)
	heap := s.HeapMB
	if id >= firstController {
		heap = min(heap, controllerHeapMB)
	}
	args := append([]string{fmt.Sprintf("-Xmx%dm", heap)}, javaFlags...)
	args = append(args, c.logging()...)
	args = append(args,
		fmt.Sprintf("-javaagent:%s=%s:%s", c.jars.agent(), b.Metrics, filepath.Join(s.Dir, "jmx-broker.yml")),
		"-cp", c.jars.classPath(), "kafka.Kafka", filepath.Join(dir, "server.properties"))
	ch, err := start(launch{path: "java", args: args, out: filepath.Join(dir, "out.log")})
	if err != nil {
		return fmt.Errorf("broker %d: %w", id, err)
	}
	return c.update(func(s *State) { s.broker(id).Proc = ch.Proc })
}

// brokerNow is a copy of the broker's entry; ok is false if there is none.
func (c *Cluster) brokerNow(id int) (b Broker, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if p := c.state.broker(id); p != nil {
		return *p, true
	}
	return Broker{}, false
}

// waitBroker waits until broker id answers and lists itself, that is, has registered.
// A controller lists nobody: it is there when it listens.
func (c *Cluster) waitBroker(ctx context.Context, id int, since time.Time) error {
	b, _ := c.brokerNow(id)
	cl, err := kgo.NewClient(kgo.SeedBrokers(b.Kafka), kgo.ClientID("kafka-lab"), kgo.RetryTimeout(time.Second))
	if err != nil {
		return fmt.Errorf("broker %d: %w", id, err)
	}
	defer cl.Close()
	err = pollWithin(ctx, 2*time.Minute, 200*time.Millisecond, fmt.Sprintf("broker %d (log: %s)", id, filepath.Join(c.state.brokerDir(id), "out.log")),
		func(ctx context.Context) (bool, error) {
			if !b.Alive() {
				return false, fmt.Errorf("broker %d ended; see %s", id, filepath.Join(c.state.brokerDir(id), "out.log"))
			}
			if id >= firstController {
				return listens(ctx, b.Kafka), nil
			}
			return registered(ctx, cl, int32(id)), nil
		})
	if err == nil {
		c.progress(fmt.Sprintf("broker %d answers after %.1f s", id, time.Since(since).Seconds()))
	}
	return err
}

func listens(ctx context.Context, addr string) bool {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return false
	}
	_ = conn.Close()
	return true
}

// StopBroker ends broker id with SIGTERM (controlled shutdown: leadership moves
// first) or SIGKILL, and returns when the process is gone.
func (c *Cluster) StopBroker(ctx context.Context, id int, sig syscall.Signal) error {
	b, ok := c.brokerNow(id)
	if !ok {
		return c.noBroker(id)
	}
	if !b.Alive() {
		return fmt.Errorf("broker %d is down already", id)
	}
	begin := time.Now()
	if err := b.stop(ctx, sig, time.Minute); err != nil {
		return fmt.Errorf("stopping broker %d: %w", id, err)
	}
	c.progress(fmt.Sprintf("broker %d is down %.1f s after %s", id, time.Since(begin).Seconds(), signalName(sig)))
	return c.update(func(s *State) { s.broker(id).Proc = Proc{} })
}

func (c *Cluster) noBroker(id int) error {
	return fmt.Errorf("lab %s has no broker %d; kafka-lab list shows those it has", c.state.Name, id)
}

// StartBroker starts a stopped broker and returns when it answers. Leadership is
// not back then: see PreferredElection.
func (c *Cluster) StartBroker(ctx context.Context, id int) error {
	b, ok := c.brokerNow(id)
	if !ok {
		return c.noBroker(id)
	}
	if b.Alive() {
		return fmt.Errorf("broker %d runs already", id)
	}
	begin := time.Now()
	if err := c.launchBroker(id); err != nil {
		return err
	}
	return c.waitBroker(ctx, id, begin)
}

// Reconfigure adds a line to one broker's server.properties, which holds from its next start.
func (c *Cluster) Reconfigure(s Setting) error {
	path := filepath.Join(c.state.brokerDir(s.Broker), "server.properties")
	text, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, fmt.Appendf(text, "\n%s=%s\n", s.Key, s.Value), 0o644)
	}
	if err != nil {
		return fmt.Errorf("setting %s on broker %d: %w", s.Key, s.Broker, err)
	}
	return nil
}

// startDown starts every broker that is down, all at once: none answers before the
// controller does.
func (c *Cluster) startDown(ctx context.Context) error {
	begin := time.Now()
	var ids []int
	for _, b := range c.Info().nodes() {
		if b.Alive() {
			continue
		}
		if err := c.launchBroker(b.ID); err != nil {
			return err
		}
		ids = append(ids, b.ID)
	}
	for _, id := range ids {
		if err := c.waitBroker(ctx, id, begin); err != nil {
			return err
		}
	}
	return nil
}
