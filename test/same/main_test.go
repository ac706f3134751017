//go:build same

// Package same writes down what the product does, so that .ci/same can compare two commits.
//
// The script copies this folder into each commit. It may therefore use only exported names that both commits have.
package same

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/nosync"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/testgc"
)

var dumpDir = flag.String("dump", "", "the folder to write to; without one, nothing is kept")

// opening is when each story begins. It is late enough for Unix time to have the ten digits that logs have.
var opening = time.Date(2031, 3, 3, 0, 0, 0, 0, time.UTC)

func TestMain(m *testing.M) {
	time.Local = time.UTC
	testgc.Relax()
	nosync.Install()

	m.Run()
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func writeDump(t *testing.T, name, text string) {
	t.Helper()
	if *dumpDir == "" {
		return
	}

	path := filepath.Join(*dumpDir, name)
	check(t, os.MkdirAll(filepath.Dir(path), 0o750))
	check(t, os.WriteFile(path, []byte(text), 0o600))
}

// formatJSON gives each value a line of its own, so that a diff points at it.
func formatJSON(value any) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", " ")

	if err := encoder.Encode(value); err != nil {
		panic(err)
	}
	return text.String()
}

func formatLine(value any) string {
	line, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return string(line)
}

func formatMetrics(t *testing.T, registry *prometheus.Registry) string {
	families, err := registry.Gather()
	check(t, err)

	var text strings.Builder
	for _, family := range families {
		name := family.GetName()
		isOfRuntime := strings.HasPrefix(name, "go_") || strings.HasPrefix(name, "process_")
		if isOfRuntime {
			continue
		}

		_, err := expfmt.MetricFamilyToText(&text, family)
		check(t, err)
	}
	return text.String()
}

// transcript collects what goroutines do. Entries of the same moment are sorted, because their order is the scheduler's.
type transcript struct {
	mu      sync.Mutex
	entries []string
}

func (tr *transcript) add(format string, args ...any) {
	tr.addAt(time.Now(), format, args...)
}

func (tr *transcript) addAt(at time.Time, format string, args ...any) {
	entry := at.UTC().Format("@ 02 15:04:05.000000 ") + fmt.Sprintf(format, args...)

	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.entries = append(tr.entries, strings.TrimRight(entry, "\n")+"\n")
}

// Write takes the lines of a logger.
func (tr *transcript) Write(line []byte) (int, error) {
	tr.add("%s", line)
	return len(line), nil
}

func (tr *transcript) String() string {
	tr.mu.Lock()
	defer tr.mu.Unlock()

	slices.Sort(tr.entries)
	return strings.Join(tr.entries, "")
}
