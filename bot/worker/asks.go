package worker

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Ask is a question from Slack. It is stored so that it is answered after a restart too, and for the button Share.
type Ask struct {
	ID       string          `json:"id"`
	Key      string          `json:"key"`
	User     string          `json:"user"`
	UserName string          `json:"user_name,omitempty"`
	Target   diagnose.Target `json:"target"`
	Channel  string          `json:"channel"`
	// URL answers in private; a mention has none, and is answered in its Thread.
	URL string `json:"url"`
	// Logs says that it is about a message's log lines. The answer goes into that message's Thread, or in private where
	// the bot isn't in the channel.
	Logs    bool      `json:"logs,omitempty"`
	Thread  string    `json:"thread,omitempty"`
	Created time.Time `json:"created"`
	// Incident is the open incident on the same subject, "" if there is none.
	Incident string `json:"incident,omitempty"`
	// Job is the id of the job that makes its own diagnosis; "" when it waits for the incident's.
	Job string `json:"look,omitempty"`
	// Done says that the answer is out. Diagnosis and Trouble are what it said.
	Done      bool                `json:"done,omitempty"`
	Diagnosis *diagnose.Diagnosis `json:"diagnosis,omitempty"`
	Trouble   string              `json:"trouble,omitempty"`
	Shared    bool                `json:"shared,omitempty"`
	// Near are the names to choose from, where nothing has the one that was asked about.
	Near  []string      `json:"near,omitempty"`
	Since time.Duration `json:"since,omitempty"`
	// Answer is that to a lookup, which has no diagnosis.
	Answer *richtext.Message `json:"answer,omitempty"`
	// Questions get short answers from the incident's card.
	Questions []question.Question `json:"questions,omitempty"`
	// CheckRefusal is why its author may not add those logs to an incident, "" if they may.
	CheckRefusal string `json:"check_refusal,omitempty"`
	// Intent, Logged and LogText are those of the command that asked.
	Intent  *intent.Intent      `json:"intent,omitempty"`
	Logged  *diagnose.Diagnosis `json:"logged,omitempty"`
	LogText diagnose.LogText    `json:"log_text,omitzero"`
	// LogEffect is what those lines did to Diagnosis. It is empty unless they were weighed with the cluster.
	LogEffect logs.Effect `json:"log_effect,omitempty"`
}

// asksByID holds the questions that have no answer yet.
type asksByID map[string]*Ask

// loadAsks reads the questions that still wait, after a restart.
func (w *Worker) loadAsks(ctx context.Context) error {
	rows, err := w.Store.AsksSince(ctx, w.Now().Add(-outbox.AnswerLife))
	if err != nil {
		return err
	}

	w.waitingAsks = asksByID{}
	for _, row := range rows {
		var ask Ask
		if err := json.Unmarshal(row.Body, &ask); err != nil {
			return fmt.Errorf("reading question %s: %w", row.ID, err)
		}

		if !ask.Done {
			w.waitingAsks[ask.ID] = &ask
		}
	}

	return nil
}

// FindAsk returns a question as the batch left it.
func (b *Batch) FindAsk(ctx context.Context, id string) (*Ask, bool) {
	if ask, ok := b.asks[id]; ok {
		return ask, true
	}

	row, ok, err := b.w.Store.AskByID(ctx, id)
	if err != nil || !ok {
		return nil, false
	}

	return decodeAsk(row)
}

func decodeAsk(row store.Ask) (*Ask, bool) {
	var ask Ask
	if err := json.Unmarshal(row.Body, &ask); err != nil {
		return nil, false
	}
	return &ask, true
}

// FindRecentAsk returns the same question of the same person within
// Settings.JoinCommands.
func (b *Batch) FindRecentAsk(ctx context.Context, key string) (*Ask, bool) {
	since := b.Now.Add(-b.w.Config().JoinCommands)
	for _, ask := range b.asks {
		if ask.Key == key && !ask.Created.Before(since) {
			return ask, true
		}
	}

	row, ok, err := b.w.Store.AskByKey(ctx, key, since)
	if err != nil || !ok {
		return nil, false
	}

	return decodeAsk(row)
}

// KeepAsk stores a question with the batch. It waits for a diagnosis unless it is done.
func (b *Batch) KeepAsk(ask *Ask) {
	b.asks[ask.ID] = ask

	if ask.Done {
		delete(b.w.waitingAsks, ask.ID)
	} else {
		b.w.waitingAsks[ask.ID] = ask
	}
}

// ListWaitingFor returns the questions that a job's diagnosis answers, by id.
func (b *Batch) ListWaitingFor(job check.Job) (asks []Ask) {
	for _, id := range slices.Sorted(maps.Keys(b.w.waitingAsks)) {
		ask := b.w.waitingAsks[id]
		isOwnJob := ask.Job == job.ID
		isIncidentsJob := ask.Job == "" && ask.Incident != "" && ask.Incident == job.Incident

		if isOwnJob || isIncidentsJob {
			asks = append(asks, *ask)
		}
	}

	return asks
}

func (b *Batch) saveAsks(ctx context.Context, tx *store.Tx) error {
	for id, ask := range b.asks {
		body, err := json.Marshal(ask)
		if err != nil {
			return fmt.Errorf("encoding a question: %w", err)
		}

		row := store.Ask{ID: id, Key: ask.Key, Created: ask.Created, Body: body}
		if err := tx.SaveAsk(ctx, row); err != nil {
			return err
		}
	}

	return nil
}
