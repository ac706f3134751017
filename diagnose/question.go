package diagnose

import (
	"errors"
	"fmt"
)

// Question is a request as programs write it: about a group, a broker or a topic, or
// about the whole cluster.
type Question struct {
	Cluster string `json:"cluster,omitempty" jsonschema:"name of the cluster; may be left out where there is only one"`
	Group   string `json:"group,omitempty" jsonschema:"consumer group to look at"`
	Broker  *int32 `json:"broker,omitempty" jsonschema:"broker id to look at"`
	Topic   string `json:"topic,omitempty" jsonschema:"topic to look at"`
	Since   string `json:"since,omitempty" jsonschema:"time range to check, for example 30m; 1m to 24h"`
	// Error is checked by [ParseErrorName].
	Error string `json:"error,omitempty" jsonschema:"error that clients log, to find its cause: FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH or UNKNOWN_MEMBER_ID"`
}

// Request checks a question. The error is for whoever asked.
func (q Question) Request() (Request, error) {
	r := NewRequest(Target{Cluster: q.Cluster, Group: q.Group, Broker: q.Broker, Topic: q.Topic}, 0)
	about := 0
	for _, given := range []bool{q.Group != "", q.Broker != nil, q.Topic != ""} {
		if given {
			about++
		}
	}

	switch {
	case about > 1:
		return r, errors.New("group, broker and topic exclude each other: ask about one of them")
	case q.Broker != nil && *q.Broker < 0:
		return r, fmt.Errorf("broker %d: a broker id is not negative", *q.Broker)
	}

	if q.Since != "" {
		var err error
		if r.Window, err = ParseWindow(q.Since); err != nil {
			return r, fmt.Errorf("since %.40q %w", q.Since, err)
		}
	}

	if q.Error != "" {
		var err error
		if r.ErrorName, err = ParseErrorName(q.Error); err != nil {
			return r, fmt.Errorf("error %.60q %w", q.Error, err)
		}
	}

	return r, nil
}
