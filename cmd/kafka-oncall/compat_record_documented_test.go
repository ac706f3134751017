//go:build postgres && record

package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

// userDocs are the pages of a release that bind later ones, by their file names.
type userDocs map[string]string

func readUserDocs(t *testing.T) userDocs {
	docs := userDocs{}

	for _, pattern := range []string{"README.md", "docs/*.md", "docs/*.yaml", "docs/classes/*.md"} {
		files, err := filepath.Glob(inRelease(pattern))
		noError(t, err)

		for _, file := range files {
			docs[filepath.Base(file)] += string(readFixture(t, file))
		}
	}

	return docs
}

func writeDocumented(t *testing.T, name, text string) {
	if strings.TrimSpace(text) == "" {
		t.Fatalf("the release's docs show nothing for %s", name)
	}

	noError(t, os.MkdirAll(documentedDir, 0o755))
	noError(t, os.WriteFile(filepath.Join(documentedDir, name), []byte(text), 0o644))
}

func TestRecordReleaseExamples(t *testing.T) {
	docs := readUserDocs(t)

	comments := regexp.MustCompile(`(?m)^ *(#.*)?\n`)
	writeDocumented(t, "config.reference.yaml", comments.ReplaceAllString(docs["config.reference.yaml"], ""))
	writeDocumented(t, "configurations.yaml", strings.Join(findConfigExamples(docs), exampleSeparator))

	playbookPage := docs["custom-playbooks.md"]
	writeDocumented(t, "playbooks.yaml", strings.Join(findPlaybookExamples(playbookPage), exampleSeparator))
	writeDocumented(t, "facts.txt", strings.Join(findDocumentedFacts(playbookPage), "\n")+"\n")

	labCommands := surface{}
	for _, page := range docs {
		for _, match := range regexp.MustCompile(`(?m)^ {4}go run \./cmd/kafka-lab ([^#\n]*)`).FindAllStringSubmatch(page, -1) {
			labCommands.add("%s", match[1])
		}
	}
	writeDocumented(t, "kafka-lab.txt", labCommands.join("\n")+"\n")
}

func TestRecordReleaseSurface(t *testing.T) {
	offered, site := surface{}, newCompatSite(t, time.Now())
	site.configure(site.sqlite(), apiSection+"\n"+reloadSection, signedEnv)

	stop := site.serveRelease()
	defer stop()

	release := releaseProgram(t, site.env)
	offered.probe(site, release)
	offered.probeCorpus(t, release)

	docs := readUserDocs(t)

	offered.addDocumentedMetrics(docs["metrics.md"])

	for promise := range offered {
		if !docs.show(promise) {
			delete(offered, promise)
		}
	}
	writeDocumented(t, "surface.txt", offered.join("\n")+"\n")
}

// addDocumentedMetrics reads the page of metrics, which the release's own tests keep true.
func (s surface) addDocumentedMetrics(page string) {
	// Not every table has the columns type and labels.
	row := regexp.MustCompile("(?m)^\\| `(kafka_oncall_\\w+)` \\|(?: \\w+ \\|)?(?: ((?:`\\w+`(?:, )?)+) \\|)?")

	for section := range strings.SplitSeq(page, "\n## ") {
		commonLabel := ""
		if strings.Contains(section, "Every series has the label `cluster`") {
			commonLabel = ",cluster"
		}

		for _, match := range row.FindAllStringSubmatch(section, -1) {
			s.addMetric(match[1], match[2]+commonLabel)
		}
	}
}

// show reports whether the docs name what a line of a surface promises.
func (d userDocs) show(promise string) bool {
	words := strings.Fields(promise)
	last := words[len(words)-1]

	switch words[0] {
	case "command", "flag":
		return d.showCommand(words[1:])
	case "json":
		return d.showJSONKey(strings.Join(words[1:len(words)-2], " "), words[len(words)-2])
	case "mcp":
		isArgument := words[2] == "takes"
		return strings.Contains(d["api.md"], "`"+words[1]+"`") && (!isArgument || strings.Contains(d["api.md"], "`"+words[3]+"`"))
	case "route", "scenario", "value":
		return d.mention(last)
	}

	// The metrics come from the docs, and the help of each command has its exit codes.
	return true
}

// showCommand takes a command's path, which a flag and its type may follow.
func (d userDocs) showCommand(words []string) bool {
	flag := ""
	if i := slices.IndexFunc(words, func(word string) bool { return word[0] == '-' }); i >= 0 {
		words, flag = words[:i], words[i]
	}

	_, help, isListed := strings.Cut(d["cli-reference.md"], "\n## "+strings.Join(words, " ")+"\n")
	help, _, _ = strings.Cut(help, "\n## ")

	return isListed && strings.Contains(help, flag)
}

// showJSONKey looks a key up in openapi.yaml, which also describes the JSON of diagnose. Of other commands' JSON, the docs
// show only what their examples pass to jq.
func (d userDocs) showJSONKey(source, path string) bool {
	key := strings.TrimSuffix(path[strings.LastIndex(path, ".")+1:], "[]")

	if source == "diagnose" || strings.Contains(source, "/api/") {
		return regexp.MustCompile(`\b` + key + ":").MatchString(d["openapi.yaml"])
	}
	return regexp.MustCompile("kafka-oncall " + source + ` .*\| jq .*\.` + key + `\b`).MatchString(d["cli-reference.md"])
}

func (d userDocs) mention(text string) bool {
	for _, page := range d {
		if strings.Contains(page, text) {
			return true
		}
	}
	return false
}

// probeCorpus has the release judge its own corpus, for the keys, values and exit codes of all its verdicts.
// Which case gets which verdict is not kept.
func (s surface) probeCorpus(t *testing.T, release program) {
	files := listEvidenceOfCorpus(t)

	r := release.run(append([]string{"replay", "-o", "json"}, files...)...)
	answers := slices.Collect(strings.Lines(r.stdout))
	if len(files) == 0 || len(answers) != len(files) {
		t.Fatalf("%d answers for %d files: %s", len(answers), len(files), r.stderr)
	}

	examples := map[string]string{}
	for i, answer := range answers {
		s.addJSON(t, "diagnose", answer)
		examples[s.addValues(t, answer)] = files[i]
	}

	for class, file := range examples {
		s.add("exit %d verdict %s", release.run("replay", file).code, class)
	}
}

// listEvidenceOfCorpus returns an evidence file for each case. It writes those of the synthetic cases, which have none.
func listEvidenceOfCorpus(t *testing.T) (files []string) {
	cases, err := filepath.Glob(inRelease("diagnose/testdata/corpus/*/*/case.json"))
	noError(t, err)

	generated := t.TempDir()
	for i, file := range cases {
		dir := filepath.Dir(file)
		stored, err := filepath.Glob(filepath.Join(dir, "evidence.json*"))
		noError(t, err)

		if len(stored) == 0 {
			evidence, err := evidencefile.ReadCaseEvidence(synthetic.DirFS(dir), ".")
			noError(t, err)

			stored = []string{filepath.Join(generated, strconv.Itoa(i)+".json")}
			noError(t, os.WriteFile(stored[0], evidence, 0o600))
		}

		files = append(files, stored[0])
	}

	return files
}

// addValues notes the values of a diagnosis that come from fixed sets, and returns its first class.
func (s surface) addValues(t *testing.T, answer string) string {
	var report struct {
		Findings []struct{ Class, Family, Urgency, Confidence string }
	}
	noError(t, json.Unmarshal([]byte(answer), &report))

	for _, f := range report.Findings {
		for key, value := range map[string]string{"class": f.Class, "family": f.Family, "urgency": f.Urgency, "confidence": f.Confidence} {
			if value != "" {
				s.add("value %s %s", key, value)
			}
		}
	}

	return report.Findings[0].Class
}
