package alertmanager

import (
	"context"
	"errors"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// Instances are the members of one Alertmanager cluster. They share their silences, so the first that answers is enough.
type Instances []*Client

// tryInTurn makes a request of one instance after the other until it succeeds. Otherwise it returns the last error.
func (all Instances) tryInTurn(request func(*Client) error) error {
	err := errors.New("no Alertmanager is configured")
	for _, client := range all {
		err = request(client)
		if err == nil {
			return nil
		}
	}

	return err
}

// StillFiring is [Client.StillFiring].
func (all Instances) StillFiring(ctx context.Context, fingerprints []string) (asked incident.Asked, err error) {
	err = all.tryInTurn(func(client *Client) (err error) {
		asked, err = client.StillFiring(ctx, fingerprints)
		return err
	})
	return asked, err
}

// Silences is [Client.Silences].
func (all Instances) Silences(ctx context.Context) (silences Silences, err error) {
	err = all.tryInTurn(func(client *Client) (err error) {
		silences, err = client.Silences(ctx)
		return err
	})
	return silences, err
}

// Silence is [Client.Silence].
func (all Instances) Silence(ctx context.Context, s Silence, now time.Time) error {
	return all.tryInTurn(func(client *Client) error { return client.Silence(ctx, s, now) })
}

// ExpireSilences is [Client.ExpireSilences].
func (all Instances) ExpireSilences(ctx context.Context, incidentID string) error {
	return all.tryInTurn(func(client *Client) error { return client.ExpireSilences(ctx, incidentID) })
}
