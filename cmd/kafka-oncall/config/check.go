package config

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"
	promconfig "github.com/prometheus/common/config"
	"github.com/prometheus/exporter-toolkit/web"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/connect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/loki"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/prom"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// checker collects what is wrong with a configuration that decoded well.
type checker struct {
	doc, teamsDoc *strictyaml.Document
	problems      []strictyaml.Problem
}

func (k *checker) add(field, format string, args ...any) {
	doc := k.doc
	if k.teamsDoc != nil && strings.HasPrefix(field, "teams[") {
		doc = k.teamsDoc
	}
	k.problems = append(k.problems, doc.At("$."+field, fmt.Sprintf(format, args...)))
}

// errs takes a component's joined errors, each "key: what is wrong", and finds
// the key's place below field.
func (k *checker) errs(field string, err error) {
	if err == nil {
		return
	}

	for _, line := range strings.Split(err.Error(), "\n") {
		line = strings.TrimSpace(line)
		key, text, ok := strings.Cut(line, ": ")
		if !ok || !configKey.MatchString(key) {
			k.add(field, "%s", line)
			continue
		}

		k.add(strings.TrimPrefix(field+"."+key, "."), "%s", text)
	}
}

var (
	configKey   = regexp.MustCompile(`^[a-z_]+(\[\d+\])?(\.[a-z_]+(\[\d+\])?)*$`)
	clusterName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._:/-]{0,99}$`)
)

// check reports what every command needs to be right.
func (c Config) check() []strictyaml.Problem {
	k := &checker{doc: c.Doc, teamsDoc: c.teamsDoc}
	if len(c.Clusters) == 0 && !c.needsNoCluster {
		k.add("clusters", "is empty: name at least one cluster")
	}

	names := map[string]bool{}
	urls := map[string]int{}
	for i, cl := range c.Clusters {
		k.cluster(fmt.Sprintf("clusters[%d]", i), cl)
		if names[cl.Name] {
			k.add(fmt.Sprintf("clusters[%d].name", i), "the name %q is used twice", cl.Name)
		}

		names[cl.Name] = true
		urls[cl.Prometheus.URL]++
	}

	for i, cl := range c.Clusters {
		if cl.Prometheus.URL != "" && urls[cl.Prometheus.URL] > 1 && cl.Prometheus.Selector == "" {
			k.add(fmt.Sprintf("clusters[%d].prometheus", i),
				"selector is missing: several clusters share this Prometheus, for example selector: '{cluster=%q}'", cl.Name)
		}
	}

	k.limits(c.Limits)
	if levels := []string{"debug", "info", "warn", "error"}; !slices.Contains(levels, c.Log.Level) {
		k.add("log.level", "%q is not debug, info, warn or error%s", c.Log.Level, say.DidYouMean(c.Log.Level, levels))
	}

	if !slices.Contains([]string{"json", "text"}, c.Log.Format) {
		k.add("log.format", "%q is not json or text", c.Log.Format)
	}

	ofCommands, _ := c.reviewCommands()
	k.problems = append(k.problems, ofCommands...)

	k.playbooks(c.PlaybooksDir)
	strictyaml.Sort(k.problems)

	return k.problems
}

func (k *checker) cluster(field string, c Cluster) {
	if !clusterName.MatchString(c.Name) {
		k.add(field+".name", "wants 1 to 100 letters, digits and . _ : / -, the name that alerts use for the cluster")
	}
	if c.Window < time.Minute || c.Window > 24*time.Hour {
		k.add(field+".window", "must be 1m to 24h; fetch sessions are always checked over at least 6m, three waves of eviction")
	}
	if c.Budget < time.Second || c.Budget > time.Minute {
		k.add(field+".budget", "must be 1s to 1m")
	}

	if c.History.MaxMB < 0 {
		k.add(field+".history.max_mb", "must be positive")
	}
	if n := c.History.FollowKBPerSecond; n < 0 || (n == 0 && k.doc.Has("$."+field+".history.follow_kb_per_second")) {
		k.add(field+".history.follow_kb_per_second", "must be positive; on_demand: true stops the following")
	}

	for i, p := range c.Groups {
		if err := p.Validate(); err != nil {
			k.add(fmt.Sprintf("%s.groups[%d]", field, i), "%v", err)
		}
	}

	for i, p := range c.Topics {
		if err := p.Validate(); err != nil {
			k.add(fmt.Sprintf("%s.topics[%d]", field, i), "%v", err)
		}
	}

	before := len(k.problems)
	if tls := "$." + field + ".kafka.tls"; k.doc.Has(tls) && !k.doc.Has(tls+".enabled") {
		k.add(field+".kafka.tls", "does not say whether TLS is on: write enabled: true, or leave the block out")
	}

	k.errs(field+".kafka", c.Kafka.Validate())
	if len(k.problems) == before {
		k.kafka(field+".kafka", c.Kafka)
	}

	if c.Connect.URL != "" {
		_, err := connect.New(c.Connect)
		k.errs(field+".connect", err)
	}

	if c.Loki.URL != "" || len(c.Loki.Queries) > 0 {
		_, err := loki.New(c.Loki)
		k.errs(field+".loki", err)
	}

	if c.Prometheus.URL == "" {
		if c.Prometheus.Selector != "" {
			k.add(field+".prometheus", "url is missing: give it, or leave the block out")
		}
		return
	}

	_, err := prom.New(c.Prometheus, slog.New(slog.DiscardHandler))
	k.errs(field+".prometheus", err)
}

// kafka builds the client without connecting, which reads its certificates.
func (k *checker) kafka(field string, c readkafka.Config) {
	client, err := collect.NewKafka(c, slog.New(slog.DiscardHandler))
	if err != nil {
		k.errs(field, err)
		return
	}
	client.Close()
}

func (k *checker) limits(l diagnose.Limits) {
	for _, x := range []struct {
		key   string
		share float64
	}{{"full_share", l.FullShare}, {"demand_share", l.DemandShare}, {"near_share", l.NearShare}, {"live_ratio", l.LiveRatio}} {
		if x.share <= 0 || x.share > 1 {
			k.add("limits."+x.key, "must be above 0 and at most 1")
		}
	}

	for _, x := range []struct {
		key   string
		value int64
	}{
		{"wave_seconds", int64(l.WaveSeconds)}, {"restart_grace_seconds", int64(l.RestartGraceSeconds)},
		{"poll_gap_seconds", int64(l.PollGapSeconds)}, {"same_moment_ms", int64(l.SameMomentMS)},
		{"lag_growth_records", l.LagGrowthRecords}, {"storm_rebalances", int64(l.StormRebalances)},
		{"deploy_baseline_seconds", int64(l.DeployBaselineSeconds)},
	} {
		if x.value <= 0 {
			k.add("limits."+x.key, "must be above 0")
		}
	}

	if l.MinWindowSeconds < 3*l.WaveSeconds {
		k.add("limits.min_window_seconds", "must be at least three times wave_seconds, or a window can fall into a silence")
	}
}

// playbooks lints the overlay; its problems keep their own file and line.
func (k *checker) playbooks(dir string) {
	if dir == "" {
		return
	}

	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		k.add("playbooks_dir", "is not a folder that can be read")
		return
	}

	problems, _ := LintPlaybooks(dir)
	k.problems = append(k.problems, problems...)
}

// CheckServe reports what only the server needs: Slack, the webhook, the store.
func (c Config) CheckServe(getenv func(string) string) []strictyaml.Problem {
	k := &checker{doc: c.Doc, teamsDoc: c.teamsDoc}
	if _, port, err := net.SplitHostPort(c.Server.Listen); err != nil || port == "" {
		k.add("listen", "%q is not an address such as :8080", c.Server.Listen)
	}

	k.errs("", c.Server.Validate())
	if _, err := c.StorePassword(); err != nil {
		k.add("store_password_file", "cannot be read: %v", say.FileError(err))
	} else if c.StorePasswordFile != "" && !store.IsPostgres(c.Server.Store) {
		k.add("store_password_file", "is for PostgreSQL, and store names a file")
	}

	if _, err := c.Server.Labels.Compile(nil); err != nil {
		k.add("labels.broker_pod", "is not a regular expression: %v", err)
	}

	k.channels(c)
	k.checkAlertmanager(c.Alertmanager)
	if c.ExternalURL != "" && !IsWebAddress(c.ExternalURL) {
		k.add("external_url", "must start with http:// or https:// and name a host")
	}

	k.tokens("webhook", c.Webhook.BearerTokenFiles)
	k.tokens("api", c.API.BearerTokenFiles)
	passwords := k.webConfig(c)

	if len(c.Webhook.BearerTokenFiles) == 0 && !passwords && !c.Webhook.Open && !IsLoopback(c.Server.Listen) {
		k.add("webhook", "everybody who reaches %s could send alerts: name a token file in bearer_token_files, listen on 127.0.0.1, or write open: true", c.Server.Listen)
	}

	k.checkSlack(c, getenv)
	strictyaml.Sort(k.problems)

	return k.problems
}

// webConfig checks the file with TLS and passwords, and reports whether it has passwords.
func (k *checker) webConfig(c Config) bool {
	file := c.Server.WebConfigFile
	if file == "" {
		return false
	}

	content, err := readWebConfig(file)
	if err != nil {
		k.add("web_config_file", "%v", err)
		return false
	}

	if len(content.Users) == 0 {
		return false
	}

	// They are asked for everywhere on this address, and a request can prove one thing only.
	if len(c.Webhook.BearerTokenFiles) > 0 {
		k.add("webhook.bearer_token_files", "can't be used beside basic_auth_users of web_config_file: Alertmanager sends a token or a password; remove one of the two")
	}
	if len(c.API.BearerTokenFiles) > 0 {
		k.add("api.bearer_token_files", "can't be used beside basic_auth_users of web_config_file: a script sends a token or a password; remove one of the two")
	}
	if c.Slack.SigningSecretFile != "" {
		k.add("slack.signing_secret_file", "can't be used beside basic_auth_users of web_config_file: Slack sends no password; use an app token")
	}

	return true
}

// webConfigFile is what the checks need of web_config_file. The exporter toolkit reads the rest.
type webConfigFile struct {
	Users map[string]string `yaml:"basic_auth_users"`
	TLS   struct {
		CertFile     string `yaml:"cert_file"`
		KeyFile      string `yaml:"key_file"`
		ClientCAFile string `yaml:"client_ca_file"`
	} `yaml:"tls_server_config"`
}

// readWebConfig checks all sizes before the toolkit validates the file, because that reads each file whole.
func readWebConfig(file string) (content webConfigFile, _ error) {
	data, err := textfile.Read(file, maxConfigFile)
	if err != nil {
		return content, errors.New(say.FileError(err))
	}

	if _, problem := strictyaml.Parse(data); problem != nil {
		problem.File = file
		return content, errors.New(problem.String())
	}

	// The toolkit has the better words for a value of the wrong type.
	decodeErr := yaml.Unmarshal(data, &content)

	for _, name := range []string{content.TLS.CertFile, content.TLS.KeyFile, content.TLS.ClientCAFile} {
		if err := textfile.CheckSizes(textfile.MaxCertificates, promconfig.JoinDir(filepath.Dir(file), name)); err != nil {
			return content, err
		}
	}

	return content, cmp.Or(web.Validate(file), decodeErr)
}

// tokens checks files that hold one token each.
func (k *checker) tokens(of string, files []string) {
	for i, f := range files {
		k.checkSecretFile(fmt.Sprintf("%s.bearer_token_files[%d]", of, i), f)
	}
}

func (k *checker) checkSecretFile(field, file string) {
	if content, err := textfile.Read(file, textfile.MaxSecret); err != nil {
		k.add(field, "cannot be read: %v", say.FileError(err))
	} else if strings.TrimSpace(string(content)) == "" {
		k.add(field, "is empty")
	}
}

// IsLoopback reports whether only this machine reaches an address to listen on.
func IsLoopback(listen string) bool {
	host, _, err := net.SplitHostPort(listen)
	ip := net.ParseIP(host)
	return err == nil && (host == "localhost" || (ip != nil && ip.IsLoopback()))
}

// channels checks that every channel is named by its id.
func (k *checker) channels(c Config) {
	check := func(field, channel string) {
		if channel == "" {
			return
		}
		if err := slack.CheckChannel(channel); err != nil {
			k.add(field, "%v", err)
		}
	}

	if c.Server.Channel != c.Slack.DefaultChannel {
		check("channel", c.Server.Channel)
	}

	check("fallback_channel", c.Server.Fallback)
	for i, t := range c.Server.Teams {
		check(fmt.Sprintf("teams[%d].channel", i), t.Channel)
	}

	for i, r := range c.Server.Routes {
		check(fmt.Sprintf("routes[%d].channel", i), r.Channel)
	}

	for i, cl := range c.Clusters {
		for j, ch := range cl.Channels {
			check(fmt.Sprintf("clusters[%d].channels[%d]", i, j), ch)
		}
	}
}
