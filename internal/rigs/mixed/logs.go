package mixed

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// event is something that a broker or a client logs about a group.
type event string

const (
	rebalanced    event = "a rebalance"
	memberLeft    event = "a LeaveGroup"
	memberExpired event = "an evicted member"
	syncExpired   event = "a missing SyncGroup"
	pollLimit     event = "an exceeded max.poll.interval.ms"
	crashed       event = "a crash"
)

// troubles are the events that a group must not have unless its form says so.
var troubles = []event{memberLeft, memberExpired, pollLimit, crashed}

var phrases = map[string]event{
	"Stabilized group":                           rebalanced,
	"joins the consumer group":                   rebalanced,
	"left the consumer group":                    memberLeft,
	"fenced from the group":                      memberExpired,
	"pending sync request expiration":            syncExpired,
	"onsumer poll timeout has expired":           pollLimit, // Java; with a capital under KIP-848
	"has left group":                             memberLeft,
	"has failed, removing it from the group":     memberExpired,
	"removed dynamic members who haven't joined": memberExpired,
	"Application maximum poll interval":          pollLimit, // librdkafka
	" crashed: ":                                 crashed,   // the lab's applications
	"Task threw an uncaught and unrecoverable":   crashed,   // Connect
}

var namePattern = regexp.MustCompile(`(?:` + strings.Join(stage.Services, "|") + `)-\d{3}`)

// logName finds the group in a line. It leaves stage.ConnectPrefix out, as Connect's own lines do.
func logName(line string) string { return namePattern.FindString(line) }

// eventCounts is keyed by logName.
type eventCounts map[string]map[event]int

func (c eventCounts) addLog(text string) {
	for line := range strings.Lines(text) {
		for phrase, e := range phrases {
			if !strings.Contains(line, phrase) {
				continue
			}
			name := logName(line)
			if c[name] == nil {
				c[name] = map[event]int{}
			}
			c[name][e]++
		}
	}
}

// countEvents reads the logs of brokers and clients that were kept in dir.
func countEvents(dir string) (eventCounts, error) {
	counts := eventCounts{}
	for _, pattern := range []string{"broker-*.log", "client-*.log"} {
		names, _ := fs.Glob(os.DirFS(dir), pattern) // fails for a bad pattern only
		for _, name := range names {
			text, err := os.ReadFile(filepath.Join(dir, name))
			if err != nil {
				return nil, fmt.Errorf("reading the kept logs: %w", err)
			}
			counts.addLog(string(text))
		}
	}
	return counts, nil
}

// readLosses dates the members that each group lost, by the brokers' logs.
func readLosses(dir string, start time.Time) (map[string][]stage.Seconds, error) {
	losses := map[string][]stage.Seconds{}
	paths, _ := filepath.Glob(filepath.Join(dir, "broker-*", "*.log")) // fails for a bad pattern only
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, fmt.Errorf("reading the broker's log: %w", err)
		}
		for line := range strings.Lines(string(text)) {
			stamp, _, _ := strings.Cut(strings.TrimPrefix(line, "["), "]")
			at, err := time.ParseInLocation(time.DateTime, stamp, time.Local)
			for phrase, e := range phrases {
				if err == nil && slices.Contains([]event{memberLeft, memberExpired, syncExpired}, e) && strings.Contains(line, phrase) {
					losses[logName(line)] = append(losses[logName(line)], stage.ToSeconds(at.Sub(start)))
				}
			}
		}
	}
	return losses, nil
}
