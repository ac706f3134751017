package live

import (
	"context"
	_ "embed"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/driver"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

var (
	//go:embed apps/pom.xml
	pom []byte
	//go:embed apps/App.java
	javaSource []byte
	//go:embed apps/consumer.py
	pythonSource []byte
)

// fetchWaitMS is four times the clients' default, which spares the brokers most empty fetches. A record ends the wait.
const fetchWaitMS = 2000

var assignors = map[draw.Protocol]string{draw.Eager: "range", draw.Cooperative: "cooperative-sticky"}

// buildPrograms prepares the clients that the groups use.
func buildPrograms(ctx context.Context, c *lab.Cluster, groups []draw.Group) (map[draw.Client]lab.Program, error) {
	preload, err := c.BuildHostPreload(ctx)
	if err != nil {
		return nil, err
	}
	programs := map[draw.Client]lab.Program{}
	for _, g := range groups {
		p, isBuilt := programs[g.Client]
		switch {
		case isBuilt:
			continue
		case g.Client == draw.Java:
			p, err = c.BuildJava(ctx, pom, javaSource)
			p = p.With("-Xms16m", "-Xmx96m", "-XX:-UsePerfData", "App")
		default:
			p, err = c.BuildPython(ctx, pythonSource)
		}
		if err != nil {
			return nil, fmt.Errorf("preparing %s: %w", g.Client, err)
		}
		p.Env = append(p.Env, "LD_PRELOAD="+preload)
		programs[g.Client] = p
	}
	return programs, nil
}

// listArguments gives a consumer how it works, and then its library's settings. Timeouts keep their defaults.
func listArguments(g draw.Group, spec driver.Spec, bootstrap string) []string {
	closing := "leaves"
	if g.ClosesSilently {
		closing = "is silent"
	}
	args := []string{
		g.Topic, fmt.Sprint(g.Batch), string(g.Order), string(g.Commits), closing,
		"bootstrap.servers=" + bootstrap, "group.id=" + g.Name, "auto.offset.reset=earliest", fmt.Sprint("max.partition.fetch.bytes=", fetchBytes),
	}
	if spec.InstanceID != "" {
		args = append(args, "group.instance.id="+spec.InstanceID)
	}
	if g.Protocol == draw.KIP848 {
		args = append(args, "group.protocol=consumer")
	}
	if g.Client == draw.Java {
		return slices.Concat(args, listJavaSettings(g))
	}
	if assignor, isClassic := assignors[g.Protocol]; isClassic {
		args = append(args, "partition.assignment.strategy="+assignor)
	}
	return append(args, fmt.Sprint("enable.auto.commit=", g.Commits == draw.AutoCommit), "enable.auto.offset.store=false", fmt.Sprint("fetch.wait.max.ms=", fetchWaitMS))
}

// listJavaSettings lets a consumer that takes its partitions in turn poll ahead of its batch. The library would commit
// all that it has polled, so this one sends the automatic commits itself.
func listJavaSettings(g draw.Group) []string {
	records := g.Batch
	if g.Order == draw.InTurn {
		records = 5000
	}
	settings := []string{
		fmt.Sprint("max.poll.records=", records), fmt.Sprint("enable.auto.commit=", g.Commits == draw.AutoCommit && g.Order != draw.InTurn),
		fmt.Sprint("fetch.max.wait.ms=", fetchWaitMS),
	}
	if g.Protocol == draw.Cooperative {
		settings = append(settings, "partition.assignment.strategy=org.apache.kafka.clients.consumer.CooperativeStickyAssignor")
	}
	return settings
}
