package lab

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

func needsZooKeeper(version string) bool { return strings.HasPrefix(version, "2.") }

// startZooKeeper runs one node from Kafka's own jars, at the address that a controller would have.
func (c *Cluster) startZooKeeper(ctx context.Context) error {
	s := c.state
	host, port, err := net.SplitHostPort(s.Controller)
	if err != nil {
		return fmt.Errorf("configuring ZooKeeper: %w", err)
	}
	file := filepath.Join(s.Dir, "zookeeper.properties")
	config := fmt.Appendf(nil, "dataDir=%s\nclientPortAddress=%s\nclientPort=%s\nadmin.enableServer=false\n", filepath.Join(s.Dir, "zookeeper-data"), host, port)
	if err := os.WriteFile(file, config, 0o644); err != nil {
		return fmt.Errorf("configuring ZooKeeper: %w", err)
	}
	args := slices.Concat(javaFlags, c.logging(), []string{"-Xmx128m", "-cp", c.jars.classPath(), "org.apache.zookeeper.server.ZooKeeperServerMain", file})
	_, stdin, err := c.StartProgram("zookeeper", Program{Path: "java", Args: args})
	if err != nil {
		return err
	}
	defer stdin.Close()
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return poll(ctx, 200*time.Millisecond, "ZooKeeper (log: "+filepath.Join(s.Dir, "zookeeper.log")+")", func(ctx context.Context) (bool, error) {
		return listens(ctx, s.Controller), nil
	})
}
