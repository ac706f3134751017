package check

import (
	"cmp"
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// recallEarlier returns the past that goes into a job's evidence, nil without any: what the job brings from the
// incidents, and the losses in the episodes of the same groups.
func (s *Scheduler) recallEarlier(ctx context.Context, job Job, evidence diagnose.Evidence) *diagnose.Earlier {
	isFurtherSubject := job.Purpose == "" // only its health is kept
	if isFurtherSubject || evidence.Basics.Past {
		return job.Earlier
	}

	earlier := *cmp.Or(job.Earlier, &diagnose.Earlier{})
	remembered := earlier.Groups
	earlier.Groups = nil

	// Whoever may ask about a group may see its episodes. Other groups' are read only where the job brings their past.
	for _, group := range evidence.Groups {
		i := slices.IndexFunc(remembered, func(past diagnose.EarlierGroup) bool { return past.ID == group.ID })
		if i < 0 && group.ID != evidence.Target.Group {
			continue
		}

		past := diagnose.EarlierGroup{ID: group.ID}
		if i >= 0 {
			past = remembered[i]
		}

		losses, err := s.Episodes.ListLosses(ctx, evidence.Target.Cluster, group.ID)
		if err != nil {
			s.Log.Warn("a diagnosis does without what its group did before", "incident_id", job.Incident, "error", err)
		}

		past.Losses = losses
		if i >= 0 || len(losses) > 0 {
			earlier.Groups = append(earlier.Groups, past)
		}
	}

	if job.Earlier == nil && len(earlier.Groups) == 0 {
		return nil
	}

	return &earlier
}
