package check

import (
	"context"
	"errors"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
)

func (s *Scheduler) askSender(ctx context.Context, j Job) {
	e := Asked{Incident: j.Incident}
	if s.Asker != nil {
		ask, cancel := context.WithTimeout(ctx, s.Config().LookTimeout)
		defer cancel()

		var err error
		if e.Asked, err = s.Asker.StillFiring(ask, j.Ask); err != nil {
			s.Log.Warn("nobody could say whether it still fires", "incident_id", j.Incident, "error", err)
			e.Asked = incident.Asked{}
		}
	}

	if ctx.Err() != nil {
		return
	}

	finishJob(ctx, s, j, inbox.Asked, e)
}

// makeSilences talks to Alertmanager. Where a crash comes between its answer and the
// store, the same silences are made again: they end with the first ones.
func (s *Scheduler) makeSilences(ctx context.Context, j Job) {
	e := Silenced{Incident: j.Incident, Order: *j.Silence}
	for _, order := range j.Silence.Silences {
		err := errors.New("no Alertmanager is configured")
		if s.Silencer != nil {
			err = s.Silencer.Silence(ctx, order, s.Now())
		}

		if ctx.Err() != nil {
			return
		}

		if err != nil {
			s.Log.Error("no silence was made", "incident_id", j.Incident, "error", err)
			e.Trouble = describeAlertmanagerError(err)
			break
		}

		e.Made++
	}

	finishJob(ctx, s, j, inbox.Silenced, e)
}

func describeAlertmanagerError(err error) string {
	var safe interface{ Safe() string }
	if errors.As(err, &safe) {
		return safe.Safe()
	}
	return "I couldn't reach Alertmanager."
}

func (s *Scheduler) expireSilences(ctx context.Context, j Job) {
	e, err := Expired{Incident: j.Incident, Order: *j.Expiry}, errors.New("no Alertmanager is configured")
	if expirer, can := s.Silencer.(SilenceExpirer); can {
		err = expirer.ExpireSilences(ctx, j.Incident)
	}

	if ctx.Err() != nil {
		return
	}

	if err != nil {
		s.Log.Error("a silence was not ended", "incident_id", j.Incident, "error", err)
		e.Trouble = describeAlertmanagerError(err)
	}

	finishJob(ctx, s, j, inbox.Expired, e)
}

func (s *Scheduler) isSilenceGone(ctx context.Context, j Job) bool {
	lister, can := s.Asker.(SilenceLister)
	if !can || j.SilencedUntil.IsZero() {
		return false
	}
	all, err := lister.Silences(ctx)
	return err == nil && !all.HasMadeFor(j.Incident)
}
