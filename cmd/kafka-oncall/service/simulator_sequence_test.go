//go:build long

package service

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/model"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// The corpus pins single moments. This pins how the verdict on a group moves through its deploys and faults.
func TestVerdictSequences(t *testing.T) {
	sample.NeedsAll(t)
	for _, c := range []struct {
		seed  uint64
		group string
	}{{1, "ledger19"}, {1, "billing24"}, {2, "search01"}, {4, "mailer10"}, {7, "pricing06"}, {8, "pricing06"}} {
		name := fmt.Sprintf("seed-%d-%s", c.seed, c.group)
		t.Run(name, func(t *testing.T) {
			scenario := draw.New(c.seed).Keep(c.group)
			var text strings.Builder
			fmt.Fprintf(&text, "%s\n", scenario.Groups[0])
			for _, e := range scenario.Groups[0].Events {
				fmt.Fprintf(&text, "%s %s\n", time.Time{}.Add(e.At).Format(time.TimeOnly), e)
			}
			text.WriteString("\n")
			last := ""
			diagnoseAllAlong(t, scenario, func(_ diagnose.Evidence, d diagnose.Diagnosis) {
				if verdict := formatVerdict(d); verdict != last {
					last = verdict
					fmt.Fprintf(&text, "%s %s\n", d.At.Format(time.TimeOnly), verdict)
				}
			})
			file := filepath.Join("testdata", "simulator", name+".golden.txt")
			if evidencetest.ShouldUpdate() {
				check(t, os.WriteFile(file, []byte(text.String()), 0o600))
			}
			want, err := os.ReadFile(file)
			check(t, err)
			if text.String() != string(want) {
				t.Errorf("%s differs; -update rewrites it. The verdicts are now:\n%s", file, text.String())
			}
		})
	}
}

// diagnoseAllAlong diagnoses a scenario's first group twice a minute, between the watcher's rounds.
func diagnoseAllAlong(t *testing.T, scenario draw.Scenario, see func(diagnose.Evidence, diagnose.Diagnosis)) {
	t.Helper()
	cluster, _ := model.Play(scenario)
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		bot, _ := serveTrace(t, cluster, byAlerts)
		s := <-bot.running
		request := diagnose.Request{Target: diagnose.Target{Cluster: "prod", Group: scenario.Groups[0].Name}}
		for at := draw.LeadIn + 2500*time.Millisecond; at < draw.End; at += 30 * time.Second {
			time.Sleep(time.Until(start.Add(at)))
			e := s.clusters.byName["prod"].runner.Collect(t.Context(), request)
			see(e, rules.Classify(e, diagnose.DefaultLimits()))
		}
	})
}

// formatVerdict holds no words, so that a rewording leaves it alone.
func formatVerdict(d diagnose.Diagnosis) string {
	text := fmt.Sprintf("%s (%s)", d.Primary().Class, d.Primary().Urgency)
	for _, h := range d.Health {
		for _, s := range h.Signs {
			text += fmt.Sprintf("; %s (%s)", s.Kind, s.Urgency)
		}
	}
	return text
}
