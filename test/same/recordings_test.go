//go:build same

package same

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/givenlogtest"
)

// TestRecordings writes the diagnosis and the messages of each real recording outside the corpus, alone and with each
// of its logs.
func TestRecordings(t *testing.T) {
	words, err := playbooks.Default()
	check(t, err)

	sources := []struct{ name, folder, pattern string }{
		{"rules", "../../diagnose/rules/testdata", "*.json.gz"},
		{"matrix", "../matrix/testdata", "*/*/*.json.gz"},
	}

	for _, source := range sources {
		files := findFiles(t, filepath.Join(source.folder, source.pattern))
		if len(files) == 0 {
			t.Fatalf("%s has no recordings", source.folder)
		}

		for _, file := range files {
			name := source.name + strings.TrimSuffix(strings.TrimPrefix(file, source.folder), ".json.gz")

			t.Run(name, func(t *testing.T) {
				t.Parallel()
				dumpRecording(t, name, file, words)
			})
		}
	}
}

func dumpRecording(t *testing.T, name, file string, words *playbooks.Set) {
	evidence := evidencetest.ReadPacked(t, file)
	writeDump(t, name+".json", describeCase(evidence, words))

	ownLog := findFiles(t, strings.TrimSuffix(file, ".json.gz")+".log")
	logsOfFolder := findFiles(t, filepath.Join(filepath.Dir(file), "*.log.gz"))

	for _, log := range slices.Concat(ownLog, logsOfFolder) {
		logName := strings.TrimSuffix(filepath.Base(log), ".gz")
		writeDump(t, name+"+"+logName+".json", describeCase(givenlogtest.Attach(t, evidence, log), words))
	}
}

func findFiles(t *testing.T, pattern string) []string {
	files, err := filepath.Glob(pattern)
	check(t, err)
	return files
}
