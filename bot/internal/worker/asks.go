package worker

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/check"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/intent"
	"github.com/kafka-oncall/kafka-oncall/internal/question"
)

// Ask is a question from Slack. It is kept so that the answer survives a
// restart, and for Share.
type Ask struct {
	ID       string          `json:"id"`
	Key      string          `json:"key"`
	User     string          `json:"user"`
	UserName string          `json:"user_name,omitempty"`
	Target   diagnose.Target `json:"target"`
	Channel  string          `json:"channel"`
	// URL answers in private; a mention has none, and is answered in its Thread.
	URL string `json:"url"`
	// Logs: it is about a message, in whose Thread the answer goes; in private, where the
	// bot isn't in the channel.
	Logs    bool      `json:"logs,omitempty"`
	Thread  string    `json:"thread,omitempty"`
	Created time.Time `json:"created"`
	// Incident is the open incident on the same subject, "" if there is none.
	Incident string `json:"incident,omitempty"`
	// Look is the id of the own diagnosis; empty when it waits for that of the
	// incident.
	Look string `json:"look,omitempty"`
	// Done: the answer is out. Diagnosis and Trouble are what it said.
	Done      bool                `json:"done,omitempty"`
	Diagnosis *diagnose.Diagnosis `json:"diagnosis,omitempty"`
	Trouble   string              `json:"trouble,omitempty"`
	Shared    bool                `json:"shared,omitempty"`
	// Near are the names to choose from, where nothing has the one that was asked about.
	Near  []string      `json:"near,omitempty"`
	Since time.Duration `json:"since,omitempty"`
	// Started is that of [Verdict].
	Started time.Time `json:"started,omitzero"`
	// Questions were asked in the incident's own thread, and get short answers from its card.
	Questions []question.Question `json:"questions,omitempty"`
	// CheckRefusal is why its author may not add those logs to an incident, "" if they may.
	CheckRefusal string `json:"check_refusal,omitempty"`
	// Order waits for the first check of an incident that it has got its own thread. Only package chat reads it.
	Order json.RawMessage `json:"order,omitempty"`
	// Intent and Logged are those of the command that asked.
	Intent *intent.Intent      `json:"intent,omitempty"`
	Logged *diagnose.Diagnosis `json:"logged,omitempty"`
}

// asksByID holds the questions without an answer, by id.
type asksByID map[string]*Ask

// loadAsks reads the questions that still wait, after a restart.
func (w *Worker) loadAsks(ctx context.Context) error {
	rows, err := w.Store.AsksSince(ctx, w.Now().Add(-outbox.AnswerLife))
	if err != nil {
		return err
	}

	w.waitingAsks = asksByID{}
	for _, r := range rows {
		var a Ask
		if err := json.Unmarshal(r.Body, &a); err != nil {
			return fmt.Errorf("reading question %s: %w", r.ID, err)
		}

		if !a.Done {
			w.waitingAsks[a.ID] = &a
		}
	}

	return nil
}

// FindAsk returns a question as the batch left it.
func (b *Batch) FindAsk(ctx context.Context, id string) (*Ask, bool) {
	if a, ok := b.asks[id]; ok {
		return a, true
	}

	row, ok, err := b.w.Store.AskByID(ctx, id)
	if err != nil || !ok {
		return nil, false
	}

	return decodeAsk(row)
}

func decodeAsk(row store.Ask) (*Ask, bool) {
	var a Ask
	if json.Unmarshal(row.Body, &a) != nil {
		return nil, false
	}
	return &a, true
}

// FindRecentAsk returns the same question of the same person within
// Settings.JoinCommands.
func (b *Batch) FindRecentAsk(ctx context.Context, key string) (*Ask, bool) {
	since := b.Now.Add(-b.w.Config().JoinCommands)
	for _, a := range b.asks {
		if a.Key == key && !a.Created.Before(since) {
			return a, true
		}
	}

	row, ok, err := b.w.Store.AskByKey(ctx, key, since)
	if err != nil || !ok {
		return nil, false
	}

	return decodeAsk(row)
}

// KeepAsk stores a question with the batch. It waits for a diagnosis unless it is done.
func (b *Batch) KeepAsk(a *Ask) {
	b.asks[a.ID] = a

	if a.Done {
		delete(b.w.waitingAsks, a.ID)
	} else {
		b.w.waitingAsks[a.ID] = a
	}
}

// ListWaitingFor returns the questions that a job's diagnosis answers, by id.
func (b *Batch) ListWaitingFor(job check.Job) (asks []Ask) {
	for _, id := range slices.Sorted(maps.Keys(b.w.waitingAsks)) {
		a := b.w.waitingAsks[id]
		own := a.Look == job.ID
		joined := a.Look == "" && a.Incident != "" && a.Incident == job.Incident

		if own || joined {
			asks = append(asks, *a)
		}
	}

	return asks
}

func (b *Batch) saveAsks(ctx context.Context, tx *store.Tx) error {
	for id, a := range b.asks {
		body, err := json.Marshal(a)
		if err != nil {
			return fmt.Errorf("encoding a question: %w", err)
		}

		if err := tx.SaveAsk(ctx, store.Ask{ID: id, Key: a.Key, Created: a.Created, Body: body}); err != nil {
			return err
		}
	}

	return nil
}
