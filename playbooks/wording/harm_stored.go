package wording

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// parseStoredHarm reads the sentences of a finding that was stored without an impact.
func parseStoredHarm(f diagnose.Finding) Harm {
	var h Harm
	for s := range strings.SplitSeq(f.Headline+". "+f.Summary, ". ") {
		for _, p := range storedHarms {
			if m := p.now.FindStringSubmatchIndex(s); m != nil {
				into := p.of(&h)
				*into = cmp.Or(*into, string(p.now.ExpandString(nil, p.then, s, m)))
			}
		}
	}

	return h
}

func (h *Harm) twice() *string { return &h.Twice }
func (h *Harm) late() *string  { return &h.Late }

// storedHarms are the sentences of earlier releases, each with its past tense.
var storedHarms = []struct {
	now  *regexp.Regexp
	then string
	of   func(*Harm) *string
}{
	{regexp.MustCompile(`(?i)^(.*\brecords\b.*) may be (processed|read) twice`), "$1 may have been $2 twice.", (*Harm).twice},
	{regexp.MustCompile(`its last records were processed twice`), "Its last records may have been processed twice.", (*Harm).twice},
	{regexp.MustCompile(`skips records, or reads all of them again`), "Records may have been skipped, or all read again.", (*Harm).twice},
	{regexp.MustCompile(`^Nobody can (read or write .*[^.])`), "Nobody could $1.", (*Harm).late},
	{regexp.MustCompile(`^(Producers.*) can't write to ([^:]*[^:.])`), "$1 couldn't write to $2.", (*Harm).late},
	{regexp.MustCompile(`\b([\d,]+) records wait`), "Lag reached $1.", (*Harm).late},
	{regexp.MustCompile(`waited (?:up to )?([^,.]+) for it`), "Records were delayed by up to $1.", (*Harm).late},
	{regexp.MustCompile(`was late for ([^,.]+)`), "Records were delayed by up to $1.", (*Harm).late},
	{regexp.MustCompile(`new records wait`), "New records were delayed.", (*Harm).late},
}
