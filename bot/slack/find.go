package slack

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	slackapi "github.com/slack-go/slack"
)

// Pages of history. Slack gives distributed, unlisted apps 15 objects at most;
// others up to 999. The number of pages bounds a search in a busy channel.
const (
	pageSize      = 200
	smallPageSize = 15
	maxPages      = 10
)

const waitingToRead = "waiting to read the history"

// Find looks for a post whose answer was lost: a message since the given time
// whose metadata holds the post's incident and sequence number. Replies are
// looked for in their thread, and in the channel if the thread is gone. The
// error is ErrNoHistory if the bot may not read there; then the caller cannot
// know whether the message exists.
func (s *Sender) Find(ctx context.Context, p Post, since time.Time) (Posted, bool, error) {
	if p.UpdateTS != "" {
		return s.findEdit(ctx, p)
	}

	all, err := s.copies(ctx, p, since, 1)
	if len(all) == 0 {
		return Posted{}, false, err
	}

	return all[0], true, nil
}

// Copies looks for all messages that a post became: it is sent again when the first one
// can't be found, and that may appear later.
func (s *Sender) Copies(ctx context.Context, p Post, since time.Time) ([]Posted, error) {
	return s.copies(ctx, p, since, pageSize)
}

func (s *Sender) copies(ctx context.Context, p Post, since time.Time, most int) ([]Posted, error) {
	if p.ThreadTS != "" {
		all, err := s.search(ctx, p, since, most, s.replies)
		if !errors.Is(err, ErrGone) {
			return all, err
		}
	}
	return s.search(ctx, p, since, most, s.history)
}

// page asks for one page of messages since oldest.
type page func(ctx context.Context, p Post, oldest, cursor string, limit int) ([]slackapi.Message, string, error)

func (s *Sender) search(ctx context.Context, p Post, since time.Time, most int, next page) (all []Posted, err error) {
	oldest := fmt.Sprintf("%010d.000000", since.Unix())
	cursor := ""
	limit := pageSize

	for range maxPages {
		messages, more, err := next(ctx, p, oldest, cursor, limit)
		if err != nil && limit > smallPageSize && ErrorCode(err) == "invalid_limit" {
			limit = smallPageSize
			continue
		}

		if err != nil {
			return all, noHistory(err)
		}

		for _, m := range messages {
			if isCopy(m, p) {
				all = append(all, Posted{Channel: p.Channel, TS: m.Timestamp, Threaded: m.ThreadTimestamp != "" && m.ThreadTimestamp != m.Timestamp})
			}
		}

		if cursor = more; cursor == "" || len(all) >= most {
			return all, nil
		}
	}

	return all, fmt.Errorf("searching the channel: not found in %d pages, and there are more: %w", maxPages, ErrNoHistory)
}

// findEdit says whether the edit was made. It would do no harm to make it twice.
func (s *Sender) findEdit(ctx context.Context, p Post) (Posted, bool, error) {
	parent := p
	if parent.ThreadTS == "" {
		parent.ThreadTS = p.UpdateTS
	}

	messages, _, err := s.replies(ctx, parent, p.UpdateTS, "", smallPageSize)
	if err != nil {
		return Posted{}, false, noHistory(err)
	}

	made := slices.ContainsFunc(messages, func(m slackapi.Message) bool { return m.Timestamp == p.UpdateTS && isCopy(m, p) })
	if !made {
		return Posted{}, false, nil
	}

	return Posted{Channel: p.Channel, TS: p.UpdateTS, Threaded: p.ThreadTS != ""}, true, nil
}

func (s *Sender) history(ctx context.Context, p Post, oldest, cursor string, limit int) ([]slackapi.Message, string, error) {
	if err := s.enter(ctx, methodHistory, waitingToRead); err != nil {
		return nil, "", err
	}

	var out *slackapi.GetConversationHistoryResponse
	err := s.call(ctx, methodHistory, "reading the channel's history", func() (err error) {
		out, err = s.api.get().GetConversationHistoryContext(ctx, &slackapi.GetConversationHistoryParameters{
			ChannelID: p.Channel, Oldest: oldest, Inclusive: true, Cursor: cursor, Limit: limit, IncludeAllMetadata: true,
		})
		return err
	})

	if err != nil {
		return nil, "", err
	}

	return out.Messages, out.ResponseMetaData.NextCursor, nil
}

func (s *Sender) replies(ctx context.Context, p Post, oldest, cursor string, limit int) (messages []slackapi.Message, more string, err error) {
	if err := s.enter(ctx, methodReplies, waitingToRead); err != nil {
		return nil, "", err
	}

	err = s.call(ctx, methodReplies, "reading the thread", func() (err error) {
		messages, _, more, err = s.api.get().GetConversationRepliesContext(ctx, &slackapi.GetConversationRepliesParameters{
			ChannelID: p.Channel, Timestamp: p.ThreadTS, Oldest: oldest, Inclusive: true, Cursor: cursor, Limit: limit, IncludeAllMetadata: true,
		})
		return err
	})

	return messages, more, err
}

// isCopy tells by the metadata. Without a sequence number any post of the incident is one.
func isCopy(m slackapi.Message, p Post) bool {
	return m.Metadata.EventType == metadataType && m.Metadata.EventPayload["incident_id"] == p.IncidentID &&
		(p.Seq == 0 || number(m.Metadata.EventPayload["seq"]) == p.Seq)
}

// number reads a JSON number; a string is taken, too.
func number(v any) int64 {
	switch n := v.(type) {
	case float64:
		return int64(n)
	case string:
		i, err := strconv.ParseInt(n, 10, 64)
		if err == nil {
			return i
		}
	}

	return -1
}

// noHistory turns refusals to read into ErrNoHistory. A failing call stays what
// it is: it can be tried again.
func noHistory(err error) error {
	if errors.Is(err, ErrAuth) || errors.Is(err, ErrChannel) || errors.Is(err, ErrRefused) {
		return fmt.Errorf("%w: %w", ErrNoHistory, err)
	}
	return err
}
