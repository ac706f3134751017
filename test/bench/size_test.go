package bench

import (
	"fmt"
	"math"
	"os"
	"os/exec"
	"testing"
	"time"
)

// BenchmarkSize measures how costs grow with a group's size and with the number of faults. The program that
// KAFKA_ONCALL_BENCH_PEER names, such as an earlier release, gets the same work.
func BenchmarkSize(b *testing.B) {
	programs := []string{build(b)}
	if peer := findPrebuilt(b, "KAFKA_ONCALL_BENCH_PEER"); peer != "" {
		programs = append(programs, peer)
	}

	b.Run("Replay", func(b *testing.B) { compareReplays(b, programs) })
	b.Run("Diagnose", func(b *testing.B) { compareDiagnoses(b, programs) })
	b.Run("Serve", func(b *testing.B) { compareServers(b, programs) })
	b.Run("Faults", func(b *testing.B) { compareFaults(b, programs) })
}

// figure is one program's cell in a row.
type figure struct {
	what, text, target string
	// value gives the ratio to the peer; 0 if that would say nothing.
	value float64
}

// column is all that was measured of one program.
type column []figure

func (c *column) addNumber(what, format string, value float64, target string) {
	*c = append(*c, figure{what, fmt.Sprintf(format, value), target, value})
}

func (c *column) addText(what, text, target string) {
	*c = append(*c, figure{what: what, text: text, target: target})
}

// printColumns prints our column, and the peer's if there is a second.
func printColumns(columns []column) {
	var t table
	for row, ours := range columns[0] {
		peer := figure{text: "–"}
		if len(columns) > 1 {
			peer = columns[1][row]
		}

		times := "–"
		if peer.value > 0 && !math.IsInf(peer.value, 0) {
			times = fmt.Sprintf("%.2f×", ours.value/peer.value)
		}
		t.add(ours.what, ours.text, peer.text, times, ours.target)
	}
	t.print(os.Stdout)
}

func compareReplays(b *testing.B, programs []string) {
	const evidence = "../../diagnose/testdata/corpus/poll-interval/aiokafka-own-limit/evidence.json.gz"

	took := make([][]time.Duration, len(programs))
	for range pickSize(9, 1) {
		for i, program := range programs {
			replay := exec.CommandContext(b.Context(), program, "replay", evidence)
			if answer, err := replay.Output(); len(answer) == 0 { // it also exits with an error if it names a cause
				b.Fatalf("%s gave no answer: %v", replay, err)
			}
			took[i] = append(took[i], replay.ProcessState.UserTime()+replay.ProcessState.SystemTime())
		}
	}

	columns := make([]column, len(programs))
	for i := range programs {
		columns[i].addNumber("CPU of a small replay", "%.0f ms", ms(quantile(took[i], 50)), "–")
	}
	printColumns(columns)
}
