package config

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Warnings are about a configuration that works, but lets others read secrets or isn't heeded
// as a whole.
func (c Config) Warnings() []strictyaml.Problem {
	k := &checker{doc: c.Doc, teamsDoc: c.teamsDoc, problems: c.ListSlips()}
	http := func(field string, h source.HTTPClient) {
		for _, file := range h.ListSecretFiles() {
			if data, err := textfile.ReadRaw(file, textfile.MaxSecret); err == nil && textfile.HasBOM(data) {
				k.add(field+".http_client", "%s starts with a byte order mark, which is sent as part of the secret: save it as UTF-8 without one", file)
			}
		}

		if h.TLSConfig.InsecureSkipVerify {
			k.add(field+".http_client.tls_config.insecure_skip_verify", "any certificate is taken: whoever answers there gets the secrets of http_client")
		}
	}

	if _, err := playbooks.ParseLayout(c.Server.Card); err != nil {
		k.add("card", "%v; until then cards have the usual layout", err)
	}

	_, ofCommands := c.reviewCommands()
	k.problems = append(k.problems, ofCommands...)

	if c.PlaybooksDir != "" {
		if _, ws := c.lintFolder(); len(ws) > 0 {
			k.add("playbooks_dir", "the playbooks load with %s: see kafka-oncall playbooks lint -c %s", richtext.Count(len(ws), "warning"), say.ShellQuote(c.File))
		}
	}

	if c.Server.WithoutSlack && slices.ContainsFunc(c.Server.Teams, func(t routing.Team) bool { return t.Channel != "" }) {
		k.add("slack", "has no token, so the teams' channels get nothing: set slack.bot_token_file and channel, or remove the teams' channels")
	}

	http("alertmanager", c.Alertmanager.HTTP)
	for i, cl := range c.Clusters {
		field := fmt.Sprintf("clusters[%d]", i)
		http(field+".prometheus", cl.Prometheus.HTTP)
		http(field+".loki", cl.Loki.HTTP)
		http(field+".connect", cl.Connect.HTTP)

		needsPod := func(query string) bool { return strings.Contains(query, "{{member_") }
		if i := slices.IndexFunc(cl.Loki.Queries, needsPod); i >= 0 && cl.Prometheus.URL == "" {
			k.add(fmt.Sprintf("%s.loki.queries[%d]", field, i), "never runs, since only Prometheus knows a member's pod: set prometheus.url")
		}

		for _, warning := range cl.Kafka.Warnings() {
			k.add(field+".kafka.command_config", "%s", warning)
		}

		switch mechanism := strings.ToUpper(strings.TrimSpace(cl.Kafka.SASL.Mechanism)); {
		case cl.Kafka.TLS.InsecureSkipVerify:
			k.add(field+".kafka.tls.insecure_skip_verify", "any certificate is taken: whoever answers there gets the password")
		case (mechanism == "PLAIN" || mechanism == "OAUTHBEARER") && !cl.Kafka.TLS.Enabled && !allLoopback(cl.Kafka.BootstrapServers):
			k.add(field+".kafka.sasl.mechanism", "%s without TLS sends the password as it is: set tls.enabled to true", mechanism)
		}
	}

	k.checkPatterns(c)
	return k.problems
}

// ListSlips returns the mistakes that earlier releases started with. They fail a check, and don't stop the bot.
func (c Config) ListSlips() []strictyaml.Problem {
	return slices.Concat(c.Doc.ListSlips(), c.teamsDoc.ListSlips())
}

// allLoopback says that all addresses are on this machine.
func allLoopback(addresses []string) bool {
	for _, a := range addresses {
		host, _, _ := net.SplitHostPort(a)
		if ip, err := netip.ParseAddr(host); host != "localhost" && (err != nil || !ip.IsLoopback()) {
			return false
		}
	}
	return true
}
