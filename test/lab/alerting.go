package lab

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Alerting is a Prometheus and an Alertmanager for one kafka-oncall server, set up by the files that ship with it.
type Alerting struct {
	// Name names their folder and logs in Info().Dir, where NAME.token has the webhook's token.
	Name string
	// Deploy is the deploy folder of a release, and Server the address on which its server listens.
	Deploy, Server string
	// MoreScrapes continues the shipped prometheus.yaml, which ends with its scrape_configs.
	MoreScrapes string
	// MoreRules is the text of a rule file that is loaded beside the shipped ones.
	MoreRules string
}

// StartAlerting returns the URLs of both when they are ready.
func (c *Cluster) StartAlerting(ctx context.Context, a Alerting) (prometheus, alertmanager string, err error) {
	dir := filepath.Join(c.state.Dir, a.Name)
	ports, err := freePorts(2)
	if err != nil {
		return "", "", err
	}
	prometheus, alertmanager = loopback(ports[0]), loopback(ports[1])
	if err := os.CopyFS(dir, os.DirFS(a.Deploy)); err != nil {
		return "", "", fmt.Errorf("copying %s: %w", a.Deploy, err)
	}
	if err := os.WriteFile(filepath.Join(dir, "prometheus", "rules-more.yaml"), []byte(a.MoreRules), 0o600); err != nil {
		return "", "", fmt.Errorf("writing the further rules: %w", err)
	}

	local := strings.NewReplacer(
		"kafka-oncall:8080", a.Server,
		"/etc/alertmanager/kafka-oncall.token", dir+".token",
		"rule_files: [", "rule_files: [rules-more.yaml, ",
	)
	notifies := fmt.Sprintf("alerting: {alertmanagers: [{static_configs: [{targets: [%q]}]}]}\n", alertmanager)
	for _, d := range []struct {
		program           Program
		addr, file, added string
	}{
		{Program{Path: "prometheus-alertmanager"}.With("--cluster.listen-address=", "--storage.path="+dir+"/alerts"), alertmanager, "alertmanager/receiver.yaml", ""},
		{Program{Path: "prometheus"}.With("--storage.tsdb.path=" + dir + "/series"), prometheus, "prometheus/prometheus.yaml", a.MoreScrapes + notifies},
	} {
		path := filepath.Join(dir, d.file)
		shipped, err := os.ReadFile(path)
		if err == nil {
			err = os.WriteFile(path, []byte(local.Replace(string(shipped))+d.added), 0o600)
		}
		if err != nil {
			return "", "", fmt.Errorf("configuring %s from %s: %w", d.program.Path, a.Deploy, err)
		}
		program := d.program.With("--config.file="+path, "--web.listen-address="+d.addr, "--web.external-url=http://"+d.addr)
		if err := c.StartMonitor(ctx, a.Name+"-"+program.Path, program, "http://"+d.addr); err != nil {
			return "", "", err
		}
	}
	return "http://" + prometheus, "http://" + alertmanager, nil
}
