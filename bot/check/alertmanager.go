package check

import (
	"context"
	"errors"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
)

// askSender asks Alertmanager which of an incident's alerts still fire. Without an answer the result is empty.
func (s *Scheduler) askSender(ctx context.Context, job Job) {
	result := Asked{Incident: job.Incident}
	if s.Asker != nil {
		callCtx, cancel := context.WithTimeout(ctx, s.Config().CheckTimeout)
		defer cancel()

		answer, err := s.Asker.StillFiring(callCtx, job.Ask)
		if err != nil {
			s.Log.Warn("nobody could say whether it still fires", "incident_id", job.Incident, "error", err)
		} else {
			result.Asked = answer
		}
	}

	if ctx.Err() != nil {
		return
	}

	finishJob(ctx, s, job, env.EventAsked, result)
}

// makeSilences posts a job's silences to Alertmanager, until one fails. After a crash between Alertmanager's answer and
// the commit the same silences are made again, which is harmless: they end with the first ones.
func (s *Scheduler) makeSilences(ctx context.Context, job Job) {
	result := Silenced{Incident: job.Incident, Request: *job.Silence}
	for _, silence := range job.Silence.Silences {
		err := errors.New("no Alertmanager is configured")
		if s.Silencer != nil {
			err = s.Silencer.Silence(ctx, silence, s.Now())
		}

		if ctx.Err() != nil {
			return
		}

		if err != nil {
			s.Log.Error("no silence was made", "incident_id", job.Incident, "error", err)
			result.Trouble = describeAlertmanagerError(err)
			break
		}

		result.Made++
	}

	finishJob(ctx, s, job, env.EventSilenced, result)
}

func describeAlertmanagerError(err error) string {
	var safe interface{ Safe() string }
	if errors.As(err, &safe) {
		return safe.Safe()
	}
	return "I couldn't reach Alertmanager."
}

// expireSilences ends the silences that were made in Slack for a job's incident.
func (s *Scheduler) expireSilences(ctx context.Context, job Job) {
	result := Expired{Incident: job.Incident, Request: *job.Expiry}

	err := errors.New("no Alertmanager is configured")
	if expirer, ok := s.Silencer.(SilenceExpirer); ok {
		err = expirer.ExpireSilences(ctx, job.Incident)
	}

	if ctx.Err() != nil {
		return
	}

	if err != nil {
		s.Log.Error("a silence was not ended", "incident_id", job.Incident, "error", err)
		result.Trouble = describeAlertmanagerError(err)
	}

	finishJob(ctx, s, job, env.EventExpired, result)
}

// isSilenceGone reports whether the bot's silence for an incident has been expired in Alertmanager. It is false where
// that can't be told.
func (s *Scheduler) isSilenceGone(ctx context.Context, job Job) bool {
	lister, ok := s.Asker.(SilenceLister)
	if !ok || job.SilencedUntil.IsZero() {
		return false
	}

	silences, err := lister.Silences(ctx)
	return err == nil && !silences.HasMadeFor(job.Incident)
}
