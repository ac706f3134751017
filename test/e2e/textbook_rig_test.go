//go:build e2e && lab

package e2e

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

const (
	textbookVersion = "3.9.2"

	// hasPosition is logged for each partition. A new group skips the records that were written before.
	hasPosition = "Resetting offset for partition"

	// readersPause is the time that a reader takes to type the next command.
	readersPause = 10 * time.Second
)

// textbookScrapes keeps only those of the clients' metrics that the tutorials' alerts need.
const textbookScrapes = `  - job_name: kafka
    static_configs: [{targets: [%q], labels: {cluster: prod}}]
  - job_name: kafka-client
    file_sd_configs: [{files: ["%s/*.json"]}]
    metric_relabel_configs:
      - {source_labels: [__name__], regex: ".*_(rebalance_rate_per_hour|records_lag_max)", action: keep}
global: {scrape_interval: 15s, scrape_timeout: 15s, evaluation_interval: 15s}
`

// textbook is one broker, and two people who look at it.
type textbook struct {
	liveStage
	withMetrics, kafkaOnly *desk

	java  lab.Program
	tools lab.Tools
	// artifacts and targets are folders. The latter has the clients' addresses for Prometheus.
	artifacts, targets string

	// botAddress is the listener at which the bots and the terminal log in.
	botAddress string

	slots   int
	clients int
	// neighbours are the healthy groups that were deployed during the faults.
	neighbours []string
	// triggers has the true trigger of each group that has had an eviction.
	triggers map[string]diagnose.Class

	mu   sync.Mutex
	rows []string
}

// desk is a bot and a terminal with the same sources.
type desk struct {
	*watcher
	// sources are the flags of `diagnose`.
	sources []string
}

// startTextbook gives Prometheus moreRules beside the shipped ones.
func startTextbook(t *testing.T, slots int, moreRules string) *textbook {
	b := &textbook{artifacts: t.ArtifactDir(), targets: t.TempDir(), slots: slots, triggers: map[string]diagnose.Class{}}
	options := lab.Options{
		Version: textbookVersion, Name: "prod", Dir: b.artifacts, Cache: labCache(), Slots: b.slots, OffsetsPartitions: 50,
		ScrapeInterval: time.Hour, NoOwnScrapes: true, // startDesks starts the Prometheus that is used
	}
	b.Cluster = up(t.Context(), t, options)
	b.secure(t)

	var err error
	b.client, err = kgo.NewClient(kgo.SeedBrokers(b.Info().Bootstrap), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
	must(t, err)
	t.Cleanup(b.client.Close)
	b.admin = kadm.NewClient(b.client)

	b.tools, err = lab.InstallTools(t.Context(), options)
	must(t, err)

	pom := readFile(t, "testdata/textbook/pom.xml")
	source := readFile(t, "testdata/textbook/App.java")
	b.java, err = b.BuildJava(t.Context(), []byte(pom), []byte(source))
	must(t, err)

	b.startDesks(t, moreRules)
	return b
}

// secure has the broker deny by default, and gives the bot's user only the documented ACLs. The recipes' own clients
// stay anonymous, which is a super user.
func (b *textbook) secure(t *testing.T) {
	b.botAddress = freeAddr(t)

	secured := &securedCluster{Cluster: b.Cluster, address: b.botAddress}
	secured.addAuthorizer(t)
	secured.restart(t, false)
	secured.replaceACLs(t, secured.listDocumentedACLs()...)
}

// newDesk configures a bot and a terminal that log in as the bot's user.
func (b *textbook) newDesk(t *testing.T, name string) *desk {
	bot := b.newWatcher(t, name, nil)
	dir := filepath.Dir(bot.config)

	write(t, filepath.Join(dir, "password"), "pw")
	login := quoted(b.botAddress) + "], sasl: {mechanism: PLAIN, username: kafka-oncall, password_file: password}"
	write(t, bot.config, strings.Replace(readFile(t, bot.config), quoted(b.Info().Bootstrap)+"]", login, 1))

	properties := filepath.Join(dir, "client.properties")
	write(t, properties,
		"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config="+loginModule+` username="kafka-oncall" password="pw";`)

	return &desk{bot, []string{"--bootstrap-server", b.botAddress, "--command-config", properties}}
}

// wantNoMoreACLs fails if check prints a command for an ACL that the documented ones lack.
func (b *textbook) wantNoMoreACLs(t *testing.T) {
	for _, result := range runCheck(t.Context(), t, b.kafkaOnly.bot) {
		if commands := strings.Join(result.Run, "\n"); strings.Contains(commands, "kafka-acls.sh") {
			t.Errorf("check asks for more than the documented ACLs: %s\n%s", result.What, commands)
		}
	}
}

func (b *textbook) startDesks(t *testing.T, moreRules string) {
	info := b.Info()
	alerted := b.newDesk(t, "prometheus")

	write(t, filepath.Join(info.Dir, "alerting.token"), webhookToken)
	prometheus, _, err := b.StartAlerting(t.Context(), lab.Alerting{
		Name: "alerting", Deploy: "../../deploy", Server: alerted.addr,
		MoreScrapes: fmt.Sprintf(textbookScrapes, info.Brokers[0].Metrics, b.targets),
		MoreRules:   moreRules,
	})
	must(t, err)

	config := strings.Replace(readFile(t, alerted.config), "watch:", fmt.Sprintf("prometheus: {url: %q}, watch:", prometheus), 1)
	write(t, alerted.config, config+"webhook: {bearer_token_files: [webhook.token]}\n")

	alerted.sources = append(alerted.sources, "--prometheus", prometheus)
	b.withMetrics = alerted
	b.kafkaOnly = b.newDesk(t, "kafka-only")
	for _, desk := range b.desks() {
		desk.start(t.Context())
	}
}

func (b *textbook) desks() []*desk { return []*desk{b.withMetrics, b.kafkaOnly} }

// play runs a recipe on a broker with so many slots, and brings the artifacts up to date.
func (b *textbook) play(t *testing.T, name string, slots int, recipe func(*testing.T)) {
	t.Run(name, func(t *testing.T) {
		if b.slots != slots {
			b.restartBroker(t, slots)
		}
		recipe(t)
	})

	write(t, filepath.Join(b.artifacts, "table.txt"), b.formatTable())
	for _, desk := range b.desks() {
		write(t, filepath.Join(b.artifacts, desk.name, "channel.txt"), formatChannel(desk.slack))
	}
}

func (b *textbook) restartBroker(t *testing.T, slots int) {
	must(t, b.Reconfigure(lab.Setting{Broker: 1, Key: "max.incremental.fetch.session.cache.slots", Value: strconv.Itoa(slots)}))
	must(t, b.StopBroker(t.Context(), 1, syscall.SIGTERM))
	must(t, b.StartBroker(t.Context(), 1))
	b.slots = slots
}

func (b *textbook) createTopic(t *testing.T, topic string, partitions int) {
	must(t, b.CreateTopic(t.Context(), topic, partitions, 1))
}

func (b *textbook) produce(t *testing.T, topic string, records int) {
	for range records {
		must(t, b.client.ProduceSync(t.Context(), &kgo.Record{Topic: topic, Value: []byte("record")}).FirstErr())
	}
}

// trickle writes a record a second until the recipe ends.
func (b *textbook) trickle(t *testing.T, topic string) { b.keepWriting(t, topic, 1) }

func (b *textbook) keepWriting(t *testing.T, topic string, perSecond int) {
	var writer sync.WaitGroup
	t.Cleanup(writer.Wait)

	writer.Go(func() {
		for t.Context().Err() == nil {
			for range perSecond {
				b.client.Produce(context.WithoutCancel(t.Context()), &kgo.Record{Topic: topic, Value: []byte("record")}, nil)
			}
			time.Sleep(time.Second)
		}
	})
}

func (b *textbook) awaitMembers(t *testing.T, group string, count int) {
	t.Helper()
	awaitRecipe(t, fmt.Sprintf("%d members in group %s", count, group), func() bool {
		groups, err := b.admin.DescribeGroups(t.Context(), group)
		return err == nil && groups.Error() == nil && len(groups[group].Members) == count
	})
}

// awaitRecipe waits for something that Kafka or a client does, whatever the bot says.
func awaitRecipe(t *testing.T, what string, hasHappened func() bool) {
	t.Helper()
	const patience = 3 * time.Minute

	for began := time.Now(); !hasHappened(); time.Sleep(250 * time.Millisecond) {
		if time.Since(began) > patience {
			t.Fatalf("the recipe failed: waited %s for %s", patience, what)
		}
	}
}

// javaClient is a process with consumers. It is closed at the end of its recipe.
type javaClient struct {
	lab.Proc
	input io.WriteCloser
	log   string
}

func (b *textbook) startClient(t *testing.T, group string, program lab.Program) *javaClient {
	b.clients++
	name := fmt.Sprintf("client-%d-%s", b.clients, group)
	process, input, err := b.StartProgram(name, program)
	must(t, err)

	t.Cleanup(func() {
		input.Close()
		awaitRecipe(t, "the end of "+name, func() bool { return !process.Alive() })
	})

	return &javaClient{process, input, filepath.Join(b.Info().Dir, name+".log")}
}

func (b *textbook) startConsole(t *testing.T, group, topic string) *javaClient {
	console := b.startClient(t, group, lab.Program{
		Path: filepath.Join(b.tools.Dir, "kafka-console-consumer.sh"),
		Args: []string{"--bootstrap-server", b.Info().Bootstrap, "--topic", topic, "--group", group},
		Env:  []string{"JAVA_TOOL_OPTIONS=-Dlog4j.configuration=file:" + filepath.Join(b.Info().Dir, "log4j.properties")},
	})
	t.Cleanup(func() { console.Signal(syscall.SIGTERM) })

	console.awaitLog(t, hasPosition, 1)
	return console
}

// startApp starts App.java on the topic of the group's name.
func (b *textbook) startApp(t *testing.T, group string, settings ...string) *javaClient {
	metrics := freeAddr(t)
	target := filepath.Join(b.targets, metrics+".json")
	write(t, target, fmt.Sprintf(`[{"targets": [%q], "labels": {"cluster": "prod", "group": %q}}]`, metrics, group))
	t.Cleanup(func() { os.Remove(target) })

	jar := filepath.Join(labCache(), "k"+textbookVersion, "agent.jar")
	agent := fmt.Sprintf("-javaagent:%s=%s:%s", jar, metrics, filepath.Join(b.Info().Dir, "jmx-client.yml"))
	program := b.java.With(agent, "App", "bootstrap.servers="+b.Info().Bootstrap, "group.id="+group, "app.topic="+group)

	return b.startClient(t, group, program.With(settings...))
}

// startFleet starts many consumers in one process, and waits until all have joined.
func (b *textbook) startFleet(t *testing.T, group string, consumers int, settings ...string) *javaClient {
	app := b.startApp(t, group, append(settings, fmt.Sprint("app.consumers=", consumers))...)
	b.awaitMembers(t, group, consumers)
	return app
}

// block returns when so many consumers have stopped polling.
func (c *javaClient) block(t *testing.T, consumers int) {
	_, err := fmt.Fprintln(c.input, "block")
	must(t, err)
	c.awaitLog(t, "app is blocked", consumers)
}

func (c *javaClient) resume(t *testing.T) {
	_, err := fmt.Fprintln(c.input, "resume")
	must(t, err)
}

func (c *javaClient) countLog(t *testing.T, pattern string) int {
	return len(regexp.MustCompile(pattern).FindAllString(readFile(t, c.log), -1))
}

func (c *javaClient) awaitLog(t *testing.T, pattern string, count int) {
	t.Helper()
	awaitRecipe(t, fmt.Sprintf("%d of %q in %s", count, pattern, c.log), func() bool { return c.countLog(t, pattern) >= count })
}
