package slack

import "encoding/json"

// The Web API's answers carry whole messages, other apps' too. slack-go's types refuse some that Slack
// takes, and one of them fails the whole answer. So it gets to see only what the bot reads.

// messageHead is what the bot reads of a message in an answer.
type messageHead struct {
	TS       string `json:"ts,omitempty"`
	ThreadTS string `json:"thread_ts,omitempty"`
	Metadata struct {
		EventType string                     `json:"event_type"`
		Payload   map[string]json.RawMessage `json:"event_payload"`
	} `json:"metadata"`
}

// decodeHead leaves a field empty if it has an unexpected type.
func decodeHead(message json.RawMessage) (h messageHead) {
	_ = json.Unmarshal(message, &h)
	if h.Metadata.EventType != metadataType {
		h.Metadata.Payload = nil
	}
	return h
}

// stripMessages cuts each message in an answer down to its head: the one that was posted or edited, and a page of
// them. A channel's newest message is left out.
func stripMessages(answer []byte) ([]byte, error) {
	var fields, channel map[string]json.RawMessage
	err := json.Unmarshal(answer, &fields)
	if err != nil {
		return nil, err
	}

	if message, has := fields["message"]; has {
		if fields["message"], err = json.Marshal(decodeHead(message)); err != nil {
			return nil, err
		}
	}

	var page []json.RawMessage
	if json.Unmarshal(fields["messages"], &page) == nil {
		heads := make([]messageHead, len(page))
		for i, message := range page {
			heads[i] = decodeHead(message)
		}

		if fields["messages"], err = json.Marshal(heads); err != nil {
			return nil, err
		}
	}

	if json.Unmarshal(fields["channel"], &channel) == nil { // elsewhere it is an id
		delete(channel, "latest")
		if fields["channel"], err = json.Marshal(channel); err != nil {
			return nil, err
		}
	}

	return json.Marshal(fields)
}
