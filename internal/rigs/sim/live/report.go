package live

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"strconv"
	"strings"
	"time"
)

// marker begins a report among the lines of a library's log: "@@ UNIX_ms KIND WORDS".
const marker = "@@ "

// reportKind is what a consumer says of itself, or the lab of it.
type reportKind string

const (
	started reportKind = "started" // HOST
	// ready is a process that has loaded its library.
	ready  reportKind = "ready"
	member reportKind = "member" // ID
	// busy is a batch after a poll without one, and idle the reverse.
	busy      reportKind = "busy" // PARTITION
	idle      reportKind = "idle"
	done      reportKind = "done"      // PARTITION OFFSET
	committed reportKind = "committed" // PARTITION OFFSET
	// pollTimeout stands for the line in which a library says that it has exceeded max.poll.interval.ms.
	pollTimeout reportKind = "poll-timeout"

	closed           reportKind = "closed"
	died             reportKind = "died"
	crashedAndClosed reportKind = "crashed-and-closed"
	failed           reportKind = "failed" // ERROR
	// ended follows whatever way a process went.
	ended reportKind = "ended"
)

// report is one line of a log. Its offset is Kafka's.
type report struct {
	at        time.Duration
	kind      reportKind
	text      string
	partition int
	offset    int64
}

func writeReport(log io.Writer, kind reportKind, words ...string) {
	writeReportAt(log, time.Now(), kind, words...)
}

// writeReportAt leaves a full disk for the next saving of the run to notice.
func writeReportAt(log io.Writer, at time.Time, kind reportKind, words ...string) {
	_, _ = fmt.Fprintf(log, "%s%d %s %s\n", marker, at.UnixMilli(), kind, strings.Join(words, " "))
}

// readReports passes over a last line that is still being written.
func readReports(path string, start time.Time) (reports []report, _ error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("reading a consumer's log: %w", err)
	}
	for line := range strings.Lines(string(text)) {
		if !strings.HasSuffix(line, "\n") {
			break
		}
		if strings.Contains(line, "onsumer poll timeout has expired") || strings.Contains(line, "|MAXPOLL|") {
			if at, found := findLogTime(line); found {
				reports = append(reports, report{at: at.Sub(start), kind: pollTimeout})
			}
		}
		if _, words, found := strings.Cut(line, marker); found {
			r, err := parseReport(strings.TrimSpace(words), start)
			if err != nil {
				return nil, fmt.Errorf("%s: the report %q: %w", path, words, err)
			}
			reports = append(reports, r)
		}
	}
	return reports, nil
}

func parseReport(words string, start time.Time) (report, error) {
	stamp, words, _ := strings.Cut(words, " ")
	kind, text, _ := strings.Cut(words, " ")
	millis, err := strconv.ParseInt(stamp, 10, 64)
	r := report{at: time.UnixMilli(millis).Sub(start), kind: reportKind(kind), text: text}
	partition, offset, _ := strings.Cut(text, " ")
	if err == nil && (r.kind == busy || r.kind == done || r.kind == committed) {
		r.partition, err = strconv.Atoi(partition)
	}
	if err == nil && (r.kind == done || r.kind == committed) {
		r.offset, err = strconv.ParseInt(offset, 10, 64)
	}
	return r, err
}

// findLogTime reads "[2026-01-02 15:04:05,678] …" of Java, and "%4|1767366245.678|…" of librdkafka.
func findLogTime(line string) (_ time.Time, found bool) {
	if fields := strings.SplitN(line, "|", 3); strings.HasPrefix(line, "%") && len(fields) == 3 {
		seconds, err := strconv.ParseFloat(fields[1], 64)
		return time.UnixMilli(int64(seconds * 1000)), err == nil
	}
	stamp, _, _ := strings.Cut(strings.TrimPrefix(line, "["), "]")
	at, err := time.ParseInLocation(time.DateTime, stamp, time.Local)
	return at, err == nil
}

func (k reportKind) isLastWord() bool {
	return k == closed || k == died || k == crashedAndClosed || k == failed
}

// listFiles takes no character of dir for a pattern.
func listFiles(dir, pattern string) []string {
	names, _ := fs.Glob(os.DirFS(dir), pattern) // fails for a bad pattern only
	return names
}
