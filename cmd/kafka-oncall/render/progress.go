package render

import (
	"fmt"
	"io"
	"os"
	"time"

	"github.com/charmbracelet/x/term"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Progress says on a terminal what is being read and how long it took. It goes
// to standard error, and nowhere when that is not a terminal.
type Progress struct {
	W  io.Writer
	On bool
}

// Start announces a diagnosis.
func (p Progress) Start(budget time.Duration, group string) {
	if !p.On {
		return
	}
	_, _ = fmt.Fprintf(p.W, "reading Prometheus and Kafka, at most %s …\n", budget)
	if group != "" {
		_, _ = fmt.Fprintln(p.W, "  if the group's commits don't show its pace, its lag is read again after 5 s")
	}
}

// Fetched shows how much of the offsets topic was read, on a line that the next one overwrites.
func (p Progress) Fetched(bytes int64) {
	if p.On && bytes >= 1e6 {
		_, _ = fmt.Fprintf(p.W, "  __consumer_offsets %d MB\r", bytes/1e6)
	}
}

// Done lists each source with its status and duration.
func (p Progress) Done(e diagnose.Evidence) {
	if !p.On {
		return
	}

	for _, x := range []struct {
		what string
		r    diagnose.Reading
	}{
		{"broker metrics", e.Metrics.Reading}, {"cluster", e.Cluster.Reading}, {"groups", e.GroupsReading}, {"client metrics", e.ClientsReading},
		{"group exporter", e.Exported.Reading}, {"pods", e.Pods},
	} {
		if x.r.Known() == diagnose.StatusSkipped {
			continue
		}
		_, _ = fmt.Fprintf(p.W, "  %-15s %-13s %.1f s\n", x.what, x.r.Known().Words(), float64(x.r.DurationMS)/1000)
	}

	for _, g := range e.Groups {
		if h := g.History; g.ID == e.Target.Group && !h.CompleteFrom.IsZero() {
			_, _ = fmt.Fprintf(p.W, "  %-15s %-13s %.1f s, covers the last %s\n", "group history", h.Known().Words(), float64(h.DurationMS)/1000, say.Span(e.At.Sub(h.CompleteFrom)))
		}
	}
}

// IsTerminal reports whether w is a terminal.
func IsTerminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	return ok && term.IsTerminal(f.Fd())
}

// WidthOf is the terminal's width, or the usual one.
func WidthOf(w io.Writer) int {
	if f, ok := w.(*os.File); ok && term.IsTerminal(f.Fd()) {
		if width, _, err := term.GetSize(f.Fd()); err == nil && width >= 60 {
			return min(width, 160)
		}
	}
	return textWidth
}
