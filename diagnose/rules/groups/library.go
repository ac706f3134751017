package groups

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// library is the client library of the lost member, empty when no source shows it or
// two contradict each other.
func (l *loss) library() (diagnose.Library, string) {
	witnesses := append(l.libraryByClient(), l.s.f.LibraryShown(l.s.g, l.m.ID, l.m.ClientID)...)
	return diagnose.Agreed(witnesses)
}

// libraryWords names the library and what shows it: franz-go, by its client id.
func (l *loss) libraryWords() string {
	lib, by := l.library()
	return string(lib) + ", by " + by
}

// libraryByClient is what the client itself says: its log, and metrics that only Java's
// clients have.
func (l *loss) libraryByClient() []diagnose.Witness {
	var out []diagnose.Witness
	if l.client.known {
		out = append(out, diagnose.Witness{Library: diagnose.LibraryJava, By: "its metrics"})
	}
	e := l.s.f.Evidence
	if !e.Logs.Usable() {
		return out
	}
	for _, f := range e.LogText.Findings {
		if lib := f.Library(l.m.ClientID); lib != "" && l.concerns(f) {
			return append(out, diagnose.Witness{Library: lib, By: "its log"})
		}
	}
	return out
}

// library is the one library of all members listed now, empty when one of them is of
// another or not known.
func (s *groupHistory) library() (diagnose.Library, string) {
	if len(s.seen) == 0 {
		return "", ""
	}
	last := s.seen[len(s.seen)-1]
	var only diagnose.Library
	var how string
	for _, id := range last.ids {
		lib, by := diagnose.Agreed(s.f.LibraryShown(s.g, id, last.members[id].ClientID))
		if lib == "" || only != "" && lib != only {
			return "", ""
		}
		only, how = lib, by
	}
	return only, how
}

// concerns says that a finding is about this loss: by member id, or by group and
// client id around the time of the drop.
func (l *loss) concerns(f diagnose.LogFinding) bool {
	if f.Member != "" && f.Member != "INVALID" {
		return f.Member == l.m.ID
	}
	if f.Client == "" || f.First.IsZero() || f.Group != "" && f.Group != l.s.g.ID {
		return false
	}
	client, _, _ := strings.Cut(f.Client, "#")
	if client != l.m.ClientID {
		return false
	}
	from := l.after.Add(-l.session() - l.rebalance() - time.Minute)
	return !f.Last.Before(from) && !f.First.After(l.by.Add(l.rebalance()+time.Minute))
}

// mayCommitByTimer goes by the coordinator's connections where nothing names the library.
func (l *loss) mayCommitByTimer() bool {
	lib, _ := l.library()
	if b := l.s.coordinator(); lib == "" {
		return b == nil || !l.s.f.Evidence.Metrics.Usable() || slices.ContainsFunc(slices.Concat(b.Software, b.SoftwareGone), func(s diagnose.Software) bool {
			return s.Library() == diagnose.LibraryLibrdkafka
		})
	}
	return lib == diagnose.LibraryLibrdkafka
}
