package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const readme = "../../README.md"

// The quick start's configuration works at each stage, with its token files beside it. An indented
// block is appended, another takes the first line's place.
func TestSetupConfigIsFine(t *testing.T) {
	blocks := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(pages(t)["quick-start.md"], -1)
	isForPrometheus := func(block []string) bool { return strings.HasPrefix(block[1], "scrape_configs:") }
	blocks = slices.DeleteFunc(blocks, isForPrometheus)

	want := []string{"1 cluster", "1 cluster", "1 cluster", "2 clusters"}
	if len(blocks) != len(want) {
		t.Fatalf("%d yaml blocks, want Kafka and Slack, Prometheus, Alertmanager and a second cluster", len(blocks))
	}
	w, config := newWorld(t), ""
	for name, token := range map[string]string{"bot-token": "xoxb-1\n", "app-token": "xapp-1\n", "webhook-token": "w\n"} {
		w.write(name, token)
	}
	for i, block := range blocks {
		if _, rest, _ := strings.Cut(config, "\n"); strings.HasPrefix(block[1], " ") {
			config += block[1]
		} else {
			config = block[1] + rest
		}
		r := cli(t, nil, nil, "check", "config", w.write("config.yaml", config))
		if r.code != 0 || !strings.HasSuffix(r.stdout, ": fine, "+want[i]+"\n") {
			t.Errorf("block %d: %+v", i+1, r)
		}
	}
}

// Every relative link in the README and in docs leads to a file, and to a
// heading where it names one.
func TestDocLinks(t *testing.T) {
	files := []string{readme, "../../CONTRIBUTING.md", "../../CHANGELOG.md", "../../SECURITY.md", "testdata/scores.md"}
	for _, pattern := range []string{"../../docs/*.md", "../../docs/*/*.md"} {
		found, err := filepath.Glob(pattern)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, found...)
	}
	link := regexp.MustCompile(`\]\(([^)\s]+)\)`)
	for _, f := range files {
		data, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range link.FindAllStringSubmatch(string(data), -1) {
			if !strings.Contains(m[1], "://") {
				checkLink(t, f, m[1])
			}
		}
	}
}

func checkLink(t *testing.T, from, to string) {
	t.Helper()
	path, heading, _ := strings.Cut(to, "#")
	target := from
	if path != "" {
		target = filepath.Join(filepath.Dir(from), path)
	}
	if heading == "" {
		if _, err := os.Stat(target); err != nil {
			t.Errorf("%s links to %s, which is not there", from, to)
		}
		return
	}
	data, err := os.ReadFile(target)
	if err != nil {
		t.Errorf("%s links to %s, which is not there", from, to)
		return
	}
	for _, line := range strings.Split(string(data), "\n") {
		if strings.HasPrefix(line, "#") && anchor(line) == heading {
			return
		}
	}
	t.Errorf("%s links to %s, and there is no such heading", from, to)
}

var notInAnchor = regexp.MustCompile(`[^\pL\pN _-]`)

// anchor is how a heading is linked to.
func anchor(heading string) string {
	s := strings.ToLower(strings.TrimSpace(strings.TrimLeft(heading, "#")))
	s = notInAnchor.ReplaceAllString(s, "")
	return strings.ReplaceAll(s, " ", "-")
}
