package main

import (
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/awstest"
)

// pages are the documents that people read. Those in docs go by their path there.
func pages(t *testing.T) map[string]string {
	t.Helper()
	files, err := filepath.Glob("../../docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]string{}
	for _, f := range append(files, readme, "../../CONTRIBUTING.md", "../../docs/maintainers/specification.md") {
		data, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		out[strings.TrimPrefix(f, "../../docs/")] = string(data)
	}
	return out
}

func findYAMLExamples(page string) (examples []string) {
	for _, m := range regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(page, -1) {
		examples = append(examples, m[1])
	}
	return examples
}

func hasTopKey(example, key string) bool { return strings.Contains("\n"+example, "\n"+key+":") }

// completeConfig adds the quick start's keys to an example that shows only its own.
func completeConfig(example string) string {
	for _, line := range []string{
		"listen: 127.0.0.1:8080",
		"channel: C0123ABCD",
		"slack: {bot_token_file: bot-token, app_token_file: app-token}",
		`clusters: [{name: kafka-prod, kafka: {bootstrap_servers: ["a:9092"]}}, {name: kafka-test, kafka: {bootstrap_servers: ["b:9092"]}}]`,
	} {
		if key, _, _ := strings.Cut(line, ":"); !hasTopKey(example, key) {
			example += line + "\n"
		}
	}
	return example
}

// writeNamedFiles creates the files that the manual tells its reader to put beside the configuration.
func (w *world) writeNamedFiles() {
	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: selfSigned(w.t).Certificates[0].Certificate[0]}))
	noError(w.t, os.Mkdir(filepath.Join(w.dir, "playbooks"), 0o700))
	for name, text := range map[string]string{
		"bot-token": "xoxb-1", "app-token": "xapp-1", "webhook-token": "w", "api-token": strings.Repeat("a", 64),
		"kafka-password": "p", "database.password": "p", "ca.pem": ca, "ca.crt": ca,
		"client.properties":         "security.protocol=PLAINTEXT\n",
		"playbooks/slow-batch.yaml": findYAMLExamples(pages(w.t)["custom-playbooks.md"])[0],
	} {
		w.write(name, text)
	}
}

func TestDocConfigurationsLoad(t *testing.T) {
	awstest.Isolate(t)
	w, checked := newWorld(t), 0
	w.writeNamedFiles()
	for page, text := range pages(t) {
		// TestSetupConfigIsFine has the quick start's stages, and .ci/chart the chart's values. CONTRIBUTING's YAML is test data.
		if page == "quick-start.md" || page == "kubernetes.md" || filepath.Base(page) == "CONTRIBUTING.md" {
			continue
		}
		for _, example := range findYAMLExamples(text) {
			isAlertmanagers := hasTopKey(example, "route") || hasTopKey(example, "receivers") || hasTopKey(example, "inhibit_rules")
			if hasTopKey(example, "class") || isAlertmanagers {
				continue // a playbook or Alertmanager's routes: see below
			}
			checked++
			r := cli(t, nil, nil, "check", "config", w.write("config.yaml", completeConfig(example)))
			if r.code != 0 || strings.Contains(r.stdout+r.stderr, "warning") {
				t.Errorf("%s:\n%s%+v", page, example, r)
			}
		}
	}
	if checked < 20 {
		t.Errorf("only %d examples found", checked)
	}
}

// The paging page's configuration is whole, with and without Slack, and its routes reach each team's pager.
func TestDocPagingExample(t *testing.T) {
	examples := findYAMLExamples(pages(t)["paging.md"])
	config, w := examples[0], newWorld(t)
	w.writeNamedFiles()
	slackKeys := regexp.MustCompile(`(?m)^(slack|channel|call):.*\n|channel: \w+, call: \[\w+\], `)
	withoutSlack := slackKeys.ReplaceAllString(config, "")
	for _, text := range []string{config, withoutSlack} {
		if r := cli(t, nil, nil, "check", "config", w.write("config.yaml", text)); r.code != 0 {
			t.Errorf("%s%+v", text, r)
		}
	}
	w.routing, w.more = examples[1], regexp.MustCompile(`teams:\n( .*\n)+`).FindString(withoutSlack)
	w.edit(`"ALERTMANAGER"`, `"ALERTMANAGER", post_incidents: true`)
	out, _ := w.check()
	wantParts(t, "check", out, []string{"shop-pager", "payments-pager", "platform-pager"}, nil)
}

func TestDocPlaybookExample(t *testing.T) {
	example := findYAMLExamples(pages(t)["custom-playbooks.md"])[0]
	const when = `all == "yes"`
	// The page also suggests these conditions.
	for _, text := range []string{
		example,
		strings.Replace(example, when, `group == "orders"`, 1),
		strings.Replace(example, when, "orders_hangs", 1) + `conditions: {orders_hangs: group == "orders" and all == "yes"}`,
	} {
		w := newWorld(t)
		w.write("slow-batch.yaml", text)
		if r := cli(t, nil, nil, "playbooks", "lint", "--dir", w.dir); r.code != 0 || strings.Contains(r.stdout+r.stderr, "slow-batch.yaml") {
			t.Errorf("lint: %+v", r)
		}
		r := cli(t, nil, nil, "playbooks", "show", "slow-batch", "--dir", w.dir)
		wantParts(t, "show", r.stdout, []string{"Check the database", "Restart the consumers", "https://grafana.example.com/d/postgres"}, []string{"{group}"})
	}
}

const cliReferenceIntro = `# Command line reference

<!-- Generated by: go test ./cmd/kafka-oncall -run DocCLIReference -update -->

This page has the help of every command. [The command line](command-line.md) explains the common tasks.
`

func TestDocCLIReference(t *testing.T) {
	var page strings.Builder
	page.WriteString(cliReferenceIntro)
	for _, c := range listCommands((&app{}).root()) {
		if !c.Hidden {
			help := cli(t, nil, nil, append(strings.Fields(c.CommandPath())[1:], "--help")...)
			fmt.Fprintf(&page, "\n## %s\n\n```text\n%s```\n", c.CommandPath(), help.stdout)
		}
	}
	golden(t, "../../../docs/cli-reference.md", page.String())
}
