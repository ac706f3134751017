package wording

import (
	"cmp"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Harm is what a cause did to records, each in a sentence that holds when all is over, ""
// where its finding says nothing of it. Late are also those that nobody could read or write
// for a while.
type Harm struct{ Lost, Twice, Late string }

// HarmOf words a finding's impact.
func HarmOf(f diagnose.Finding) Harm {
	var h Harm
	if f.Impact != nil {
		h = describeImpact(*f.Impact)
	} else {
		h = parseStoredHarm(f)
	}

	if gone, ok := f.Fact("gone"); ok && gone.Unit == diagnose.UnitCount && gone.Number > 0 {
		h.Lost = say.Plural(gone.Number, "record was", "records were") + " deleted unread."
	}

	return h
}

// harmOf is a finding's harm over the whole incident: lag may have grown after the check that named the cause.
func (c History) harmOf(f diagnose.Finding) Harm {
	if f.Impact != nil && f.Impact.Lag > 0 {
		whole := *f.Impact
		whole.Lag, f.Impact = max(whole.Lag, c.Past.PeakLag), &whole
	}
	return HarmOf(f)
}

func describeImpact(i diagnose.Impact) Harm {
	var h Harm
	if i.Reprocessed {
		h.Twice = "Some records may have been processed twice."
	}

	switch {
	case i.Offline > 0:
		h.Late = richtext.Count(i.Offline, "partition") + " couldn't be read or written."
	case i.UnderMinISR > 0:
		h.Late = richtext.Count(i.UnderMinISR, "partition") + " rejected writes with acks=all."
	case i.Lag > 0:
		h.Late = "Lag reached " + say.Count(i.Lag) + "."
	case i.DelaySeconds > 0:
		h.Late = "Records were delayed by up to " + say.Ago(time.Duration(i.DelaySeconds)*time.Second) + "."
	}

	return h
}

// worst is the one sentence that a card has room for.
func (h Harm) worst() richtext.Rich {
	if s := cmp.Or(h.Lost, h.Twice, h.Late); s != "" {
		return richtext.T(richtext.Clean(strings.TrimSpace(s), maxSummary))
	}
	return nil
}
