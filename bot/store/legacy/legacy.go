// Package legacy converts what databases of schemas 1 to 11 hold to the shapes of schema 12. It is the only package
// that knows the old shapes, and it reads and writes nothing itself.
//
// An old incident had one diagnosis, one set of mutes and one list of pages, with a health record for each subject.
// It becomes an [incident.State] with a case for each subject:
//
//	stored.go   the old shapes
//	older.go    what releases before the last one didn't store, or shouldn't have
//	state.go    the thread
//	cases.go    which cases it gets, and which of them takes each alert and page
//	episode.go  a case's trouble
//	mutes.go    what people know of it, and how they have muted it
package legacy

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// ConvertIncident returns a stored incident in today's shape. channel is that of its thread, if known, because early
// releases didn't store it in the incident. An incident that has today's shape is returned as it is.
func ConvertIncident(body []byte, channel string) ([]byte, error) {
	if bytes.HasPrefix(body, []byte(`{"format":`)) {
		return body, nil
	}

	var old state
	if err := json.Unmarshal(body, &old); err != nil {
		return nil, fmt.Errorf("decoding the incident: %w", err)
	}

	old.complete(channel)
	old.dropSensitiveText()
	return json.Marshal(old.convert())
}

// ConvertEntry returns an entry of an incident's log in today's shape. Converting it again changes nothing.
func ConvertEntry(body []byte) ([]byte, error) {
	var entry incident.Entry
	if err := json.Unmarshal(body, &entry); err != nil {
		return nil, fmt.Errorf("decoding the entry: %w", err)
	}

	switch {
	case entry.Verdict != nil:
		dropVerdictQuote(entry.Verdict)
	case entry.Step != nil:
		dropStepQuotes(entry.Step)
	case entry.Silence != nil && entry.Silence.Until.IsZero():
		entry.Silence.Kind = incident.MuteWhileEmpty
	case entry.Silence != nil:
		entry.Silence.Kind = incident.MuteSilence
	default:
		return body, nil
	}

	return json.Marshal(entry)
}

// IsCheck reports whether a stored job is an incident's check. Such a job names no cases, so it has to be dropped. The
// converted incident asks for another.
func IsCheck(job []byte) bool {
	var old struct {
		Incident string `json:"incident"`
		Purpose  string `json:"purpose"`
	}

	return json.Unmarshal(job, &old) == nil && old.Incident != "" && (old.Purpose == "first" || old.Purpose == "again")
}

// CommandEvent is the kind of the inbox event that [FindWaitingCommand] returns.
const CommandEvent = "orders"

// FindWaitingCommand returns the command that a stored ask holds back until its incident's first check, as an event
// for the inbox. Commands no longer wait, and the ask has no other purpose.
func FindWaitingCommand(ask []byte) (event []byte, found bool) {
	var old struct {
		ID      string `json:"id"`
		Done    bool   `json:"done"`
		Waiting struct {
			Message map[string]json.RawMessage `json:"command"`
			Given   json.RawMessage            `json:"order"`
		} `json:"order"`
	}

	if json.Unmarshal(ask, &old) != nil || old.Done || old.Waiting.Message == nil {
		return nil, false
	}

	// The message's own id counts as handled already.
	id, idErr := json.Marshal(old.ID)
	commands, commandsErr := json.Marshal([]json.RawMessage{old.Waiting.Given})
	message := old.Waiting.Message
	message["id"], message["orders"] = id, commands

	event, err := json.Marshal(message)
	return event, idErr == nil && commandsErr == nil && err == nil
}
