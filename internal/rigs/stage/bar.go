package stage

import "fmt"

// Bar is a demand on a channel, with the cases that it was held against.
type Bar struct {
	Demand string
	Cases  int
	Misses []string
	// Tolerated is the share of cases that may miss, in percent.
	Tolerated int
	// Values are the seconds or counts of the cases that have one.
	Values []int
}

// Met is also true without cases.
func (b *Bar) Met() bool { return 100*len(b.Misses) <= b.Tolerated*b.Cases }

// Judge counts a case, and notes the miss unless it met the demand.
func (b *Bar) Judge(met bool, miss string) {
	b.Cases++
	if !met {
		b.Misses = append(b.Misses, miss)
	}
}

// Limit counts a case whose value must not exceed most.
func (b *Bar) Limit(value, most int, subject string) {
	b.Values = append(b.Values, value)
	b.Judge(value <= most, fmt.Sprintf("%s: %d", subject, value))
}

// LimitReset counts a thread that must turn green at most this long after the recovery.
func (b *Bar) LimitReset(t *Thread, recovered, most Seconds) {
	if since, green := t.greenSince(); green {
		b.Limit(int(max(since-recovered, 0)), int(most), t.Describe())
	} else {
		b.Judge(false, fmt.Sprintf("%s: recovered at %d s, and not green at the end", t.Describe(), recovered))
	}
}

// FormatOutcome says whether the bar was met, for a report.
func (b *Bar) FormatOutcome() string {
	switch {
	case b.Cases == 0:
		return "no case"
	case b.Met():
		return "met"
	}
	return "MISSED"
}
