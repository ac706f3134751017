package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/connect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/prom"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// diagnoseFlags are the flags of diagnose as they were typed.
type diagnoseFlags struct {
	config, cluster string
	kafkaFlags
	prometheus, selector, connect   string
	group, topic, since, at, output string
	record, errorName               string
	logs                            []string
	broker                          int32
	historyMB                       uint32
	budget, watch                   time.Duration
	verbose                         bool
	// words are the arguments that are no files, and questions what they ask of a diagnosis.
	words     string
	questions []question.Question
}

func (a *app) diagnoseCommand() *cobra.Command {
	var f diagnoseFlags
	c := &cobra.Command{
		Use:   "diagnose [NAME | FILE...]",
		Short: "Diagnose a cluster, a group, a broker or a topic now",
		Long: `Read metrics and group state, name the cause and the next step. Nothing is
written to Kafka.

NAME is a group, a topic, a partition, a broker or a cluster: whole, a part of it,
or within a sentence, also with a span of time, an error code or a setting. A FILE
that exists is read as with --logs. "What changed" is answered from the bot's database,
where there is one; the exit code and the JSON stay those of the diagnosis.

A plain question gets its answer, and no diagnosis: who has a partition, a group's
members, which groups use the classic protocol, how full the disks are, or what a
broker's restart would break. It exits with 10 if a restart would break something,
and with 20 if the answer can't be seen.

--error, or the error's name among the words or in the log, asks what causes
FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH or UNKNOWN_MEMBER_ID. For
the first two, the brokers that the group fetches from are checked.

Every answer begins with the basics: brokers, partitions, disks, controllers, and
groups without consumers. Without a name the whole cluster is
checked: the fetch sessions of all brokers, and every consumer group.

--at diagnoses a past moment from __consumer_offsets, records' timestamps, metrics
and logs. Kafka keeps no history of brokers, partitions or configs, so the answer
names what it can't see, and never says that all was well.

With --logs alone, only the log is diagnosed, with no configuration and no network.
The cause is then never confirmed, because a log only says what a program believed.
--group and --broker ask about one that the log names; --since and --at leave out
lines before and after (timestamps without a zone are read as UTC).
With --config or --bootstrap, the log is one more source of evidence.

Exit code: 0 no problem found, 10 a cause was named, 20 cannot tell yet,
1 could not run or Kafka can't be reached, 2 bad usage or configuration, or a name that the cluster lacks.`,
		Example: `  kafka-oncall diagnose --bootstrap-server localhost:9092 --prometheus http://localhost:9090
  kafka-oncall diagnose --bootstrap-server kafka:9093 --command-config client.properties
  kafka-oncall diagnose --config config.yaml --cluster kafka-prod --group orders --since 30m
  kafka-oncall diagnose --config config.yaml why is orders lagging since 2am
  kafka-oncall diagnose --config config.yaml what changed in orders since 3d
  kafka-oncall diagnose --config config.yaml can I restart broker 2
  kafka-oncall diagnose --config config.yaml --group orders --error FETCH_SESSION_ID_NOT_FOUND
  kafka-oncall diagnose app.log
  kafka-oncall diagnose --config config.yaml --broker 3 -o json --record evidence.json
  kubectl logs deploy/orders --since 1h | kafka-oncall diagnose --logs -`,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			if err := f.takeArguments(args, c.Flags().Changed("broker")); err != nil {
				return err
			}
			return a.diagnose(c.Context(), f, c.Flags().Changed("broker"))
		},
	}

	fl := c.Flags()
	fl.BoolVarP(&f.verbose, "verbose", "v", false, "print everything: all evidence, what was ruled out, all steps")
	f.sources(fl)
	fl.StringVar(&f.group, "group", "", "consumer group to diagnose")
	fl.Int32Var(&f.broker, "broker", 0, "broker id to diagnose")
	fl.StringVar(&f.topic, "topic", "", "topic to diagnose")
	fl.StringVar(&f.errorName, "error", "", "`name` of the error whose cause to find, for example UNKNOWN_MEMBER_ID")
	fl.StringVar(&f.since, "since", "", "time range to check, 1m to 24h, for example 30m (default 10m; fetch sessions are checked over at least 6m)")
	fl.StringVar(&f.at, "at", "", "time to diagnose: RFC 3339, \"2006-01-02 15:04\" with a zone or in UTC, or unix time; nothing from after it is used")
	fl.StringVarP(&f.output, "output", "o", "text", "text, json or markdown")
	fl.StringVar(&f.record, "record", "", "write the evidence to a file that replays to the same diagnosis (.json or .json.gz)")
	fl.StringArrayVar(&f.logs, "logs", nil, "files of client or broker log text, such as *.log; - for standard input (.gz is read too)")
	fl.Var((*spanFlag)(&f.watch), "watch", "repeat the diagnosis for this long and print each change of the result, for example 15m")
	c.PreRunE = func(c *cobra.Command, _ []string) error {
		return cmp.Or(oneOf(c, "group", "broker", "topic"), oneOf(c, "watch", "at"), oneOf(c, "watch", "logs"))
	}

	return c
}

func isFile(name string) bool {
	_, err := os.Stat(name)
	return err == nil || name == "-"
}

// expandPatterns expands what the shell has not: on Windows, in quotes, or behind --logs=.
func expandPatterns(names []string) []string {
	var files []string
	for _, name := range names {
		matches, _ := filepath.Glob(name) // a malformed pattern is a file's name
		if len(matches) == 0 || isFile(name) {
			matches = []string{name}
		}
		files = append(files, matches...)
	}

	return files
}

// sources are the flags that say where Kafka and its metrics are.
func (f *diagnoseFlags) sources(fl *pflag.FlagSet) {
	fl.StringVarP(&f.config, "config", "c", "", "configuration file (or $"+config.EnvConfig+")")
	fl.StringVar(&f.cluster, "cluster", "", "cluster of the configuration file; with --bootstrap only a name")
	f.register(fl)
	fl.StringVar(&f.prometheus, "prometheus", "", "address of Prometheus, with --bootstrap-server; optional")
	fl.StringVar(&f.selector, "selector", "", `matchers of this cluster's series, for example '{cluster="x"}'`)
	fl.StringVar(&f.connect, "connect", "", "address of a Kafka Connect worker, with --bootstrap-server; optional")
	fl.Uint32Var(&f.historyMB, "history-max-mb", 0, "the most to fetch of __consumer_offsets, in `MB` (default 1000)")
	fl.Var((*spanFlag)(&f.budget), "budget", "time for reading all sources (default 10s)")
}

func (a *app) diagnose(ctx context.Context, f diagnoseFlags, hasBroker bool) error {
	request, err := a.request(f, hasBroker)
	if err != nil {
		return err
	}

	if f.words == "" {
		return a.answer(ctx, f, request, nil)
	}

	return a.answerWords(ctx, f, request)
}

// answer diagnoses what a request names. changes is nil unless they were asked for.
func (a *app) answer(ctx context.Context, f diagnoseFlags, request diagnose.Request, changes *changesAnswer) error {
	if len(f.logs) > 0 && f.offline() {
		return a.diagnoseLogs(f, request)
	}

	text, _, err := a.readLogs(f.logs, logs.Options{Now: a.now(), To: request.At, Group: f.group})
	if err != nil {
		return err
	}

	if request.ErrorName == "" {
		request.ErrorName = intent.FindLoggedError(text, f.group)
	}

	cluster, cfg, err := a.source(f)
	if err != nil {
		return err
	}

	set, err := cfg.LoadPlaybooks()
	if err != nil {
		return asUsage(err)
	}

	write, err := a.writer(f.output, f.verbose, set)
	if err != nil {
		return err
	}

	if len(f.questions) > 0 && f.output == outputText && !f.verbose {
		write = func(d diagnose.Diagnosis) error {
			return a.writeCard(d, set.Answer(viewOf(d, set), f.questions), false)
		}
	}
	if changes != nil {
		write = changes.wrap(write, set)
	}

	request.Target.Cluster = cluster.Name
	col, err := a.newCollector(cluster, a)
	if err != nil {
		return &exitError{exitUsage, err}
	}

	var notKept error
	check := func() (diagnose.Diagnosis, error) {
		e, err := a.read(ctx, col, cluster, request)
		if len(f.logs) > 0 {
			logs.Attach(&e, text, logSource(f.logs))
		}

		if changes != nil {
			changes.observe(&e)
		}

		d := rules.Classify(e, cfg.Limits)
		if e.Mistyped() && ctx.Err() == nil && d.Primary().Basis == diagnose.BasisLogs {
			err = nil // the log may say why the name is missing
		}

		if err == nil && f.record != "" {
			// The verdict is shown in any case.
			notKept = saveEvidence(f.record, e)
		}

		return d, err
	}

	ctx, stop := stoppable(ctx)
	defer stop()

	if reader, isLive := col.(*clusterReader); isLive && f.watch > 0 {
		stopWatching, err := reader.startWatching(ctx)
		if err != nil {
			return failed("%w", err)
		}
		defer stopWatching()
	}

	d, err := keepChecking(ctx, f.watch, check, write)
	if err != nil {
		var e *exitError
		if errors.As(err, &e) {
			return err
		}
		return failed("%w", err)
	}

	if _, isLive := col.(*clusterReader); isLive {
		a.printMissingACLs(ctx, cluster, d)
	}

	if notKept != nil {
		return failed("%s: %w", f.record, notKept)
	}
	if code := exitCode(d); code != exitQuiet {
		return &exitError{code: code}
	}

	return nil
}

// metricsMissing says why a Prometheus that was named tells nothing; empty where it does.
func metricsMissing(c prom.Config, m diagnose.MetricsSource) string {
	switch {
	case c.URL == "" || m.Status == diagnose.StatusOK || m.Status == diagnose.StatusPartial:
		return ""
	case m.Status == diagnose.StatusEmpty && c.Selector != "":
		return fmt.Sprintf("No broker series in Prometheus match the selector %s: check it first.", richtext.Clean(c.Selector, 300))
	}

	why := "I can't read broker metrics from Prometheus"
	if m.Error != "" {
		why += ": " + strings.TrimSuffix(m.Error, ".")
	}

	return strings.TrimSpace(why + ". " + strings.ReplaceAll(m.Hint, "prometheus.selector", "--selector"))
}

func describePartialMetrics(m diagnose.MetricsSource) string {
	return strings.TrimSpace("I read the broker metrics only in part. " + strings.TrimSuffix(m.Error, ".") + ". " + m.Hint)
}

// read collects evidence and shows on a terminal what takes time.
func (a *app) read(ctx context.Context, col collector, c config.Cluster, r diagnose.Request) (diagnose.Evidence, error) {
	p := render.Progress{W: a.stderr, On: render.IsTerminal(a.stderr)}
	p.Start(c.Budget, r.Target.Group)
	e := col.Collect(ctx, r)
	p.Done(e)

	if why := metricsMissing(c.Prometheus, e.Metrics); why != "" {
		// The card says it among all that is missing.
		sources := "Kafka alone"
		if len(e.Clients) > 0 {
			sources = "Kafka and the consumers' metrics"
		}

		_, _ = fmt.Fprintf(a.stderr, "%s What follows rests on %s.\n\n", why, sources)
	}

	if e.Metrics.Status == diagnose.StatusPartial {
		_, _ = fmt.Fprintf(a.stderr, "%s\n\n", describePartialMetrics(e.Metrics))
	}

	if err := ctx.Err(); err != nil {
		return e, failed("stopped before the evidence was read: %w", err)
	}
	if e.Unread() {
		return e, failed("nothing could be read.\n%s", strings.Join(playbooks.WhyUnread(e), "\n"))
	}
	if e.Mistyped() {
		return e, usage("%s", rules.Classify(e, diagnose.DefaultLimits()).Primary().Summary)
	}

	return e, nil
}

// request turns flags into a question.
func (a *app) request(f diagnoseFlags, hasBroker bool) (diagnose.Request, error) {
	q := diagnose.Question{Group: f.group, Topic: f.topic, Since: f.since, Error: f.errorName}
	if hasBroker {
		q.Broker = &f.broker
	}

	r, err := q.Request()
	if err != nil {
		return r, usage("--%w", err) // it begins with the field's name, which is the flag's
	}

	r.At, err = a.moment(f.at)
	return r, err
}

// oneOf refuses flags that exclude each other.
func oneOf(c *cobra.Command, names ...string) error {
	var set []string
	for _, n := range names {
		if c.Flags().Changed(n) {
			set = append(set, "--"+n)
		}
	}

	if len(set) > 1 {
		return usage("%s exclude each other: ask about one of them", strings.Join(set, " and "))
	}

	return nil
}

// moment reads a time; the zero time means now.
func (a *app) moment(s string) (time.Time, error) {
	if s == "" {
		return time.Time{}, nil
	}

	t, err := parseMoment(s, a.now())
	switch {
	case err != nil:
		return t, usage("--at %s: %w", s, err)
	case t.After(a.now()):
		return t, usage("--at %s: lies in the future", s)
	}

	return t.UTC(), nil
}

// source finds the cluster to ask: from a configuration file, or from
// --bootstrap and --prometheus alone.
func (a *app) source(f diagnoseFlags) (config.Cluster, config.Config, error) {
	cfg, err := a.asked(f)
	if err != nil {
		return config.Cluster{}, cfg, err
	}

	c, err := cfg.Cluster(f.cluster)
	if err != nil {
		return c, cfg, usage("%w", err)
	}

	return c, cfg, nil
}

// asked is the configuration that the flags mean. Without a file it has one cluster.
func (a *app) asked(f diagnoseFlags) (config.Config, error) {
	if f.direct() {
		c, err := direct(f)
		return config.Config{Clusters: []config.Cluster{c}, Limits: diagnose.DefaultLimits(), File: "--bootstrap"}, err
	}

	file := cmp.Or(f.config, a.getenv(config.EnvConfig))
	if file == "" {
		return config.Config{}, usage("say where Kafka is: --config FILE, or --bootstrap-server HOST:PORT")
	}

	cfg, err := a.loadConfig(file, f.cluster, f.kafkaFlags)
	if err != nil {
		return cfg, configError(err)
	}

	for i := range cfg.Clusters {
		cfg.Clusters[i].History.MaxMB = cmp.Or(int(f.historyMB), cfg.Clusters[i].History.MaxMB)
		cfg.Clusters[i].Budget = cmp.Or(f.budget, cfg.Clusters[i].Budget)
	}

	return cfg, nil
}

// direct says that the sources are named by flags alone.
func (f diagnoseFlags) direct() bool {
	namesKafkaWithoutConfig := f.given() && f.config == ""
	namesOtherSource := f.prometheus != "" || f.selector != "" || f.connect != ""

	return namesKafkaWithoutConfig || namesOtherSource
}

// direct is the one-line first try, without a file.
func direct(f diagnoseFlags) (config.Cluster, error) {
	switch {
	case f.connect != "" && (f.config != "" || !f.given()):
		return config.Cluster{}, usage("--connect wants --bootstrap-server HOST:PORT beside it; in a configuration file it is connect.url")
	case f.config != "":
		return config.Cluster{}, usage("--config and --prometheus/--selector exclude each other")
	case !f.given():
		return config.Cluster{}, usage("--prometheus and --selector want --bootstrap-server HOST:PORT beside them")
	}

	if err := checkAddress(f.prometheus); err != nil {
		return config.Cluster{}, err
	}

	kafka, err := f.apply(readkafka.Config{})
	if err != nil {
		return config.Cluster{}, err
	}

	c := config.Cluster{
		Name: f.cluster, Kafka: kafka,
		Prometheus: prom.Config{URL: f.prometheus, Selector: f.selector, ExternalURL: f.prometheus}, Budget: f.budget,
		History: config.History{MaxMB: int(f.historyMB)},
	}

	if c.Connect.URL = f.connect; f.connect != "" {
		if _, err := connect.New(c.Connect); err != nil {
			return c, usage("--connect %w", err)
		}
	}

	if c.Name == "" {
		c.Name = "kafka"
	}

	c.WithDefaults()
	return c, nil
}

// checkAddress says what is wrong with --prometheus in the words of the flag.
func checkAddress(prometheus string) error {
	switch {
	case prometheus == "", config.IsWebAddress(prometheus):
		return nil
	case !strings.Contains(prometheus, "://"):
		return usage("--prometheus %s: wants a URL; did you mean http://%s?", prometheus, prometheus)
	}

	return usage("--prometheus: wants a URL such as http://localhost:9090") // what was typed may hold a password
}

// writer prints a diagnosis in the chosen form.
func (a *app) writer(output string, verbose bool, set *playbooks.Set) (func(diagnose.Diagnosis) error, error) {
	switch output {
	case outputJSON:
		return func(d diagnose.Diagnosis) error { return render.JSON(a.stdout, d, set) }, nil
	case outputMarkdown:
		return func(d diagnose.Diagnosis) error { return render.Markdown(a.stdout, cardOf(d, set, true)) }, nil
	case outputText:
		return func(d diagnose.Diagnosis) error { return a.writeCard(d, cardOf(d, set, verbose), verbose) }, nil
	}

	return nil, usage("-o %s: wants text, json or markdown", output)
}

// The forms of output.
const (
	outputText     = "text"
	outputJSON     = "json"
	outputMarkdown = "markdown"
)

// cardOf builds the message that the human forms print: the card with why, or with
// everything.
func cardOf(d diagnose.Diagnosis, set *playbooks.Set, everything bool) richtext.Message {
	if everything {
		return wording.Full(viewOf(d, set))
	}
	return wording.Answer(viewOf(d, set))
}

func viewOf(d diagnose.Diagnosis, set *playbooks.Set) wording.View {
	return set.Fill(wording.View{Target: d.Target, Phase: wording.PhaseFiring, Diagnosis: &d, LastCheck: d.At}, nil)
}
