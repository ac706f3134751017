package worker

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Slack takes one message a second. Where many wait, people would read for minutes
// that something fires which is long over. So one message lists all that has ended,
// ahead of everything else, and the threads follow.
const (
	// endedListBacklog is how many messages wait when endings begin to be listed.
	endedListBacklog = 10
	// endedListDelay is how long a list waits for more.
	endedListDelay = 15 * time.Second
	// endedListNames is how many a list names; it counts the others.
	endedListNames = 200
)

// addToEndedList adds an incident to the channel's list if its own reply will come late.
func (b *Batch) addToEndedList(ctx context.Context, tx *store.Tx, lane string, st incident.State) error {
	waiting, err := tx.Waiting(ctx, outbox.PostLane(lane), b.Now)
	if err != nil || waiting < endedListBacklog {
		return err
	}

	id := "over " + lane
	var list outbox.Outgoing
	if body, ok, err := tx.Unsent(ctx, id, store.KindRoot); err != nil {
		return err
	} else if ok {
		if err := json.Unmarshal(body, &list); err != nil {
			return fmt.Errorf("reading what is over: %w", err)
		}
	}

	list.Over = append(list.Over, b.w.Cards.NameInList(st))
	list.Message = wordEndedList(list.Over)
	body, err := outbox.Encode(list)
	if err != nil {
		return err
	}

	const first = -1 // of all ranks
	if there, err := tx.Merge(ctx, id, store.KindRoot, body, first); err != nil || there {
		return err
	}

	if err := tx.SaveThread(ctx, store.Thread{ID: id, Lane: lane}); err != nil {
		return err
	}

	_, err = tx.Enqueue(ctx, store.Out{Lane: outbox.PostLane(lane), Thread: id, Kind: store.KindRoot, Body: body, Rank: first, Created: b.Now, Due: b.Now.Add(endedListDelay)})
	return err
}

func wordEndedList(names []string) playbooks.Message {
	title := "1 incident is over"
	if len(names) > 1 {
		title = playbooks.Count(len(names), "incident") + " are over"
	}

	m := playbooks.Message{
		Text:    title + ". First: " + names[0] + ".",
		Title:   playbooks.Rich{{Text: "🟢 "}, {Text: title, Style: playbooks.Bold}},
		Summary: playbooks.T("The threads follow: Slack takes one message a second."),
	}

	var lines []playbooks.Rich
	for _, name := range names[:min(len(names), endedListNames)] {
		lines = append(lines, playbooks.T(name))
	}

	if more := len(names) - endedListNames; more > 0 {
		lines = append(lines, playbooks.T(fmt.Sprintf("+%d more", more)))
	}

	m.Details = []playbooks.Detail{{Lines: lines}}
	return m
}
