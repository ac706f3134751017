package local

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/preflight"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// greeting is what the terminal shows once the bot runs.
type greeting struct {
	cfg     config.Config
	checks  []preflight.Result
	pageURL string
	// webhook is the address that was bound.
	webhook string
}

func (g greeting) print(w io.Writer) error {
	out := &render.Printer{Out: w, Width: render.WidthOf(w)}
	out.Line("The bot is watching %s. Open its page, which stands in for Slack:\n", g.nameClusters())
	out.Line("    %s\n", g.pageURL)
	g.printGaps(out)

	out.Line("Send it a made-up alert. On a healthy cluster, the card names no cause:\n")
	out.Line("    %s\n", g.formatCurl())

	out.Line("Or route your Kafka alerts to this receiver in alertmanager.yml:\n")
	g.printReceiver(out)

	if g.cfg.File != "" {
		out.Wrapped("", "The clusters, alert mappings and playbooks are those of "+g.cfg.File+
			". Its Slack, database, listen address, pages and silences are not touched.")
	} else if cluster := g.cfg.Clusters[0]; cluster.Prometheus.URL == "" {
		// Only the brokers' series could tell which labels mean this cluster.
		out.Line("If those alerts have a cluster label other than %q, start with --cluster NAME.", cluster.Name)
	}

	out.Line("The bot only reads Kafka. Its threads end with this process, which Ctrl-C stops.")
	return out.Err
}

func (g greeting) nameClusters() string {
	if g.cfg.File == "" {
		return strings.Join(g.cfg.Clusters[0].Kafka.BootstrapServers, ",")
	}

	var names []string
	for _, cluster := range g.cfg.Clusters {
		names = append(names, cluster.Name)
	}

	return strings.Join(names, ", ")
}

// printGaps names what the bot can't see. Fixes with lines to paste are long, and left to the page.
func (g greeting) printGaps(out *render.Printer) {
	marks := map[preflight.State]string{preflight.Warning: "! ", preflight.Fault: "✗ "}
	hasGaps := false

	for _, result := range g.checks {
		if result.State == preflight.Fine {
			continue
		}

		fix := result.Fix
		if len(result.Run) > 0 {
			fix = "The page says what to do."
		}

		out.Wrapped(marks[result.State], result.About+": "+result.What)
		out.Wrapped("  ", fix)
		hasGaps = true
	}

	if hasGaps {
		out.Line("")
	}
}

// formatCurl returns a command whose alert has the bot check the first cluster.
func (g greeting) formatCurl() string {
	command := "curl -sS --noproxy '*' " + say.ShellQuote(g.formatWebhookURL("127.0.0.1"))
	if file := g.findTokenFile(); file != "" {
		command += ` -H "Authorization: Bearer $(cat ` + say.ShellQuote(file) + `)"`
	}

	clusterLabel := cmp.Or(cmp.Or(g.cfg.Server.Labels.Cluster...), "cluster")
	body := fmt.Sprintf(`{"alerts":[{"labels":{"alertname":"MyFirstAlert",%q:%q}}]}`, clusterLabel, g.cfg.Clusters[0].Name)

	return command + " -d " + say.ShellQuote(body)
}

func (g greeting) printReceiver(out *render.Printer) {
	hostname, _ := os.Hostname()

	out.Line("    receivers:")
	out.Line("      - name: kafka-oncall-local")
	out.Line("        webhook_configs:")
	out.Line("          - url: %s", g.formatWebhookURL(cmp.Or(hostname, "localhost")))
	if file := g.findTokenFile(); file != "" {
		out.Line("            http_config: {authorization: {credentials_file: %q}}", file)
	}
	out.Line("")
}

// formatWebhookURL names fallbackHost if the webhook listens on all addresses.
func (g greeting) formatWebhookURL(fallbackHost string) string {
	host, port, _ := net.SplitHostPort(g.webhook)
	if net.ParseIP(host).IsUnspecified() {
		host = fallbackHost
	}
	return "http://" + net.JoinHostPort(host, port) + "/webhook/alertmanager"
}

// findTokenFile returns a path that holds in any folder, or "" if the webhook has no token.
func (g greeting) findTokenFile() string {
	file := cmp.Or(g.cfg.Webhook.BearerTokenFiles...)
	if file == "" {
		return ""
	}

	absolute, _ := filepath.Abs(file)
	return cmp.Or(absolute, file)
}
