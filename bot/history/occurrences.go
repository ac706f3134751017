package history

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Occurrence is one time that an incident fired.
type Occurrence struct {
	// Ended is zero while it goes on, and where nobody heard of an end.
	Began, Ended time.Time
	// Groups had trouble in it. Earlier releases kept none of an occurrence that is past.
	Groups []string
	// Cause is the verdict that its card had last. Only the class is set where the timeline has dropped it.
	Cause incident.Verdict
}

// ListTroubledGroups names the groups that have had trouble in an incident's present occurrence.
func ListTroubledGroups(st incident.State) (names []string) {
	for _, c := range st.ListCases(func(c *incident.Case) bool { return c.Subject.IsGroup() && !c.Episode.Troubled.Before(st.Since) }) {
		names = append(names, c.Subject.Name)
	}

	slices.Sort(names)
	return names
}

func readOccurrences(ctx context.Context, s *store.Store, r Record) ([]Occurrence, error) {
	rows, err := s.OccurrencesOf(ctx, r.ID)
	if err != nil {
		return nil, err
	}

	groups, err := s.GroupsByOccurrence(ctx, r.ID)
	if err != nil {
		return nil, err
	}

	verdicts := findLastVerdicts(r.Story)
	out := make([]Occurrence, len(rows))
	for i, row := range rows {
		o := Occurrence{Began: row.Started, Ended: row.Ended, Groups: groups[row.Number], Cause: incident.Verdict{Class: diagnose.Class(row.Class)}}
		if row.Number == r.Incident.Occurrence {
			o.Groups = ListTroubledGroups(r.Incident)
		}

		if v := verdicts[row.Number]; v.Class == o.Cause.Class {
			o.Cause = v
		}

		out[i] = o
	}

	return out, nil
}

// findLastVerdicts returns a timeline's last verdict of each occurrence, by number.
func findLastVerdicts(story []incident.Entry) map[int]incident.Verdict {
	last := map[int]incident.Verdict{}
	number := 1
	for _, e := range story {
		if e.What == incident.CameBack {
			number = e.More
		}
		if e.Verdict != nil {
			last[number] = *e.Verdict
		}
	}

	return last
}

// ListOwnChecks leaves out the checks between two occurrences and after the last: they only checked that it was over,
// and may have found other trouble. A first verdict counts, however late it came.
func (r Record) ListOwnChecks() (own []Check) {
	for i, l := range r.Checks {
		isOwn := len(r.Occurrences) == 0 || slices.ContainsFunc(r.Occurrences, func(o Occurrence) bool {
			return !l.At.Before(o.Began) && (o.Ended.IsZero() || !l.At.After(o.Ended))
		})

		if isOwn || i == 0 {
			own = append(own, l)
		}
	}

	return own
}

// ListCauses lists the causes that the card had in the last occurrence, each when it was first named. A group that
// was split off another card begins with the cause that it had there.
func (r Record) ListCauses() (causes []incident.Verdict) {
	for _, v := range r.Incident.Lead().Verdicts {
		isKnown := slices.ContainsFunc(causes, func(c incident.Verdict) bool { return c.Class == v.Class && c.Shift == v.Shift })
		if v.Class.Decides() && !v.At.Before(r.Incident.Since) && !isKnown {
			causes = append(causes, v)
		}
	}
	return causes
}
