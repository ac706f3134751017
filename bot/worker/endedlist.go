package worker

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Slack takes one message a second. Where many wait, cards would say for minutes that something fires which is long
// over. So one message lists all incidents that have ended, ahead of everything else, and their threads follow.
const (
	// endedListBacklog is how many messages have to wait before endings are listed.
	endedListBacklog = 10
	// endedListDelay is how long a list waits for more endings.
	endedListDelay = 15 * time.Second
	// endedListNames is how many incidents a list names; it counts the others.
	endedListNames = 200
)

// addToEndedList adds an incident to its channel's list of ended incidents, if its own reply will come late.
func (b *Batch) addToEndedList(ctx context.Context, tx *store.Tx, lane string, state incident.State) error {
	const firstRank = -1 // ahead of all that outbox.Rank returns

	waiting, err := tx.Waiting(ctx, outbox.PostLane(lane), b.Now)
	if err != nil || waiting < endedListBacklog {
		return err
	}

	threadID := "over " + lane
	unsent, isUnsent, err := tx.Unsent(ctx, threadID, store.KindCard)
	if err != nil {
		return err
	}

	var list outbox.Outgoing
	if isUnsent {
		if err := json.Unmarshal(unsent, &list); err != nil {
			return fmt.Errorf("reading what is over: %w", err)
		}
	}

	list.Over = append(list.Over, b.w.Cards.NameInList(state))
	list.Message = wordEndedList(list.Over)
	body, err := outbox.Encode(list)
	if err != nil {
		return err
	}

	isMerged, err := tx.Merge(ctx, threadID, store.KindCard, body, firstRank)
	if err != nil || isMerged {
		return err
	}

	if err := tx.SaveThread(ctx, store.Thread{ID: threadID, Lane: lane}); err != nil {
		return err
	}

	_, err = tx.Enqueue(ctx, store.Out{
		Lane:    outbox.PostLane(lane),
		Thread:  threadID,
		Kind:    store.KindCard,
		Body:    body,
		Rank:    firstRank,
		Created: b.Now,
		Due:     b.Now.Add(endedListDelay),
	})
	return err
}

func wordEndedList(names []string) richtext.Message {
	title := "1 incident is over"
	if len(names) > 1 {
		title = richtext.Count(len(names), "incident") + " are over"
	}

	message := richtext.Message{
		Text:    title + ". First: " + names[0] + ".",
		Title:   richtext.Rich{{Text: "🟢 "}, {Text: title, Style: richtext.Bold}},
		Summary: richtext.T("The threads follow: Slack takes one message a second."),
	}

	var lines []richtext.Rich
	for _, name := range names[:min(len(names), endedListNames)] {
		lines = append(lines, richtext.T(name))
	}

	if more := len(names) - endedListNames; more > 0 {
		lines = append(lines, richtext.T(fmt.Sprintf("+%d more", more)))
	}

	message.Details = []richtext.Detail{{Lines: lines}}
	return message
}
