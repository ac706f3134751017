package prom

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/prometheus/common/model"

	"github.com/kafka-oncall/kafka-oncall/deploy"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/promstore"
)

// jmxAttribute is an attribute of one MBean on a broker.
type jmxAttribute struct {
	domain string
	// keys are in the order in which Kafka registers them.
	keys []string
	name string
}

var firstChoice = regexp.MustCompile(`^\((\w+).*`)

// makeAttribute fills in the keys that a signal leaves open.
func makeAttribute(b diagnose.MBean) jmxAttribute {
	choose := func(pattern, example string) string {
		name := firstChoice.ReplaceAllString(pattern, "$1")
		if name == "" || strings.HasPrefix(name, "(") {
			return example
		}
		return name
	}

	keys := []string{"type=" + b.Type}
	if b.Name != "" {
		keys = append(keys, "name="+b.Name)
	}
	if b.Type == "RequestMetrics" {
		keys = append(keys, "request="+choose(b.Request, "Fetch"))
	}

	switch {
	case b.Name == "ErrorsPerSec":
		keys = append(keys, "error="+choose(b.Error, "OFFSET_OUT_OF_RANGE"))
	case b.Name == requestsPerSec:
		keys = append(keys, "version=4")
	case b.Attribute == "connections":
		keys = append(keys, "clientSoftwareName=kgo", "clientSoftwareVersion=1.2", "listener=CLIENT", "networkProcessor=0")
	case b.Type == socketMetrics:
		keys = append(keys, "listener=CLIENT", "networkProcessor=0")
	case b.Type == topicMetrics:
		keys = append(keys, "topic=orders")
	case b.Name == lockMeter:
		keys = append(keys, "group=billing", "topic=orders", "partition=0")
	case b.Type == "app-info":
		keys = append(keys, "id=1")
	}
	return jmxAttribute{domain: b.Domain, keys: keys, name: b.Attribute}
}

// String is the text that the exporter's patterns are matched with.
func (a jmxAttribute) String() string {
	return a.domain + "<" + strings.Join(a.keys, ", ") + "><>" + a.name + ": 1"
}

// isIn matches the MBean with an object name of includeObjectNames.
func (a jmxAttribute) isIn(objectName string) bool {
	domain, list, _ := strings.Cut(objectName, ":")
	list, allowsMore := strings.CutSuffix(list, ",*")
	keys := strings.Split(list, ",")

	isForeign := func(key string) bool { return !slices.Contains(a.keys, key) }
	return domain == a.domain && !slices.ContainsFunc(keys, isForeign) && (allowsMore || len(keys) == len(a.keys))
}

type exporterRule struct {
	Pattern, Name, Type string
	Labels              map[string]string
}

var (
	groupReference = regexp.MustCompile(`\$(\d)`)
	notInName      = regexp.MustCompile(`[^a-z0-9]+`)
)

// export returns the series of the first rule that matches, as version 1.0 of the JMX exporter names it.
func export(rules []exporterRule, a jmxAttribute) (model.Metric, bool) {
	for _, r := range rules {
		pattern := regexp.MustCompile("^.*(?:" + r.Pattern + ").*$")
		if !pattern.MatchString(a.String()) {
			continue
		}

		expand := func(text string) string {
			return pattern.ReplaceAllString(a.String(), groupReference.ReplaceAllString(text, "$${$1}"))
		}

		name := notInName.ReplaceAllString(strings.ToLower(expand(r.Name)), "_")
		name = strings.TrimSuffix(name, "_total")
		if r.Type == "COUNTER" {
			name += "_total"
		}

		series := model.Metric{model.MetricNameLabel: model.LabelValue(name)}
		for label, value := range r.Labels {
			series[model.LabelName(label)] = model.LabelValue(expand(value))
		}
		return series, true
	}
	return nil, false
}

var connectionsBean = diagnose.MBean{Domain: "kafka.server", Type: socketMetrics, Attribute: "connections"}

// listBeansRead returns all that the bot reads of a broker's MBeans. The shipped alert rules read a part of it.
func listBeansRead() []diagnose.MBean {
	beans := []diagnose.MBean{
		connectionsBean,
		{Domain: "kafka.server", Type: "app-info", Attribute: "StartTimeMs"},
		{Domain: "kafka.server", Type: "SharePartitionMetrics", Name: lockMeter, Attribute: "Count"},
	}
	for _, meter := range []string{bytesIn, bytesRejected, failedProduce} {
		beans = append(beans, diagnose.MBean{Domain: "kafka.server", Type: topicMetrics, Name: meter, Attribute: "Count"})
	}

	for signal, b := range signalBeans() {
		if signal != diagnose.SignalBrokerGC { // the agent's own collector serves it
			beans = append(beans, b)
		}
	}
	return beans
}

func TestShippedExporterConfigCoversAllThatIsRead(t *testing.T) {
	var config struct {
		ObjectNames []string       `yaml:"includeObjectNames"`
		Rules       []exporterRule `yaml:"rules"`
	}
	if err := yaml.UnmarshalWithOptions(deploy.BrokerJMXExporter, &config, yaml.Strict()); err != nil {
		t.Fatal(err)
	}

	unread := slices.Clone(config.ObjectNames)
	for _, b := range listBeansRead() {
		a := makeAttribute(b)
		unread = slices.DeleteFunc(unread, a.isIn)

		if !slices.ContainsFunc(config.ObjectNames, a.isIn) {
			t.Errorf("includeObjectNames lacks %s", a)
		}
		if _, ok := export(config.Rules, a); !ok {
			t.Errorf("no rule keeps %s", a)
		}
	}

	if len(unread) > 0 {
		t.Errorf("nothing reads %v", unread)
	}
	if slices.ContainsFunc(config.Rules, func(r exporterRule) bool { return r.Name != "" }) {
		t.Error("a rule renames series, which the dialect jmx-none then doesn't find")
	}
}

func parseAddition[T any](t *testing.T, dialect string) []T {
	t.Helper()

	var beans []diagnose.MBean
	for _, s := range diagnose.BrokerSignals() {
		beans = append(beans, s.MBean())
	}

	var items []T
	text := strings.Join(kafkaconfig.RestoreMBeans(dialect, beans).Lines, "\n")
	if err := yaml.UnmarshalWithOptions([]byte(text), &items, yaml.Strict()); err != nil || len(items) == 0 {
		t.Fatalf("%s: %v in\n%s", dialect, err, text)
	}
	return items
}

func matchesAny(t *testing.T, selectors []string, series model.Metric) bool {
	t.Helper()
	return slices.ContainsFunc(selectors, func(text string) bool {
		sel, err := parseSelector(text)
		if err != nil {
			t.Fatal(err)
		}
		return sel.matches(series)
	})
}

// What check prints for a dialect gives the series that this dialect reads.
func TestPastedLinesRestoreEverySignal(t *testing.T) {
	for _, d := range dialects() {
		t.Run(d.name, func(t *testing.T) {
			restores := buildRestoreCheck(t, d)

			for _, s := range diagnose.BrokerSignals() {
				b := s.MBean()
				if b.Domain != "java.lang" && len(d.signals[s]) > 0 && !restores(b, d.signals[s]) {
					t.Errorf("%s doesn't come back as one of %v", makeAttribute(b), d.signals[s])
				}
			}

			if !restores(connectionsBean, []string{d.census}) {
				t.Errorf("the connections don't come back as %s", d.census)
			}
		})
	}
}

// buildRestoreCheck returns a function that says whether the printed lines bring an MBean back under a selector.
func buildRestoreCheck(t *testing.T, d dialect) func(diagnose.MBean, []string) bool {
	t.Helper()

	switch d.name {
	case "jmx-none":
		objectNames := parseAddition[string](t, d.name)
		return func(b diagnose.MBean, _ []string) bool {
			return slices.ContainsFunc(objectNames, makeAttribute(b).isIn)
		}

	case "strimzi-metrics-reporter":
		allowed := regexp.MustCompile("^(" + strings.Join(parseAddition[string](t, d.name), "|") + ")")
		return func(_ diagnose.MBean, selectors []string) bool { return allowed.MatchString(selectors[0]) }
	}

	rules := parseAddition[exporterRule](t, d.name)
	return func(b diagnose.MBean, selectors []string) bool {
		series, ok := export(rules, makeAttribute(b))
		return ok && matchesAny(t, selectors, series)
	}
}

// An unknown configuration stays one: as a known dialect, its own series would no longer be read.
func TestPastedRulesKeepAnUnknownDialect(t *testing.T) {
	rules := parseAddition[exporterRule](t, helpName)

	for _, s := range diagnose.BrokerSignals() {
		if !kafkaconfig.CanRestoreMBean(helpName, s.MBean()) {
			continue
		}

		series, ok := export(rules, makeAttribute(s.MBean()))
		if !ok || probe(dialects()).matches(series) {
			t.Errorf("%s becomes %v, want a series that is no dialect's probe", s, series)
		}
	}
}

func TestDialectsAreRecognisedWithoutRequestMetrics(t *testing.T) {
	// Strimzi's newest example rules also drop these socket metrics.
	dropped := regexp.MustCompile(`(?im)^kafka_(network_requestmetrics|server_socket_?server_?metrics).*\n`)

	for _, sample := range []string{
		"strimzi-4.4.0", "strimzi-3.9.2", "jmxexample-kraft-4.4.0", "msk-4.4.0", "confluent-4.4.0", "grafana-4.4.0",
		"bitnami-4.4.0", "strimzi-metrics-reporter-all-4.4.0",
	} {
		st := promstore.New()
		loaded, err := st.Load(bytes.NewReader(dropped.ReplaceAll(unzipped(t, sample), nil)))
		if err != nil {
			t.Fatal(err)
		}

		res := prom(t, st, Config{}).Brokers(t.Context(), loaded.Last.Add(time.Second), lookBack, brokers(1))

		if res.Source.Dialect != dialectOf(sample) {
			t.Errorf("%s: the dialect is %q", sample, res.Source.Dialect)
		}

		signals := byID(t, res, 1).Signals
		if evictions := signals[diagnose.SignalEvictions]; len(evictions.Series) != 1 {
			t.Errorf("%s: evictions are %+v", sample, evictions)
		}

		errors := signals[diagnose.SignalErrorsAny]
		if errors.Status != diagnose.StatusNotExported || !strings.Contains(errors.Hint, "kafka-oncall check") {
			t.Errorf("%s: errors are %+v, want not exported with a hint at check", sample, errors.Reading)
		}
	}
}
