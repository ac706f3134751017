package alertmanager

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"time"
)

// ShapeError says that a body is not a webhook of version 4. Its text is meant
// for whoever configured the sender.
type ShapeError struct{ Problem string }

func (e *ShapeError) Error() string {
	return "this is not an Alertmanager webhook of version 4: " + e.Problem +
		". Use webhook_configs, or Grafana's webhook contact point, without a custom payload. By hand, this is enough: " +
		`{"alerts":[{"labels":{"alertname":"KafkaConsumerLag","group":"orders"}}]}`
}

// wirePairs are labels or annotations. Only the first maxPairs are read: a body has
// room for millions.
type wirePairs map[string]string

const maxPairs = 1000

// UnmarshalJSON reads an object of strings.
func (p *wirePairs) UnmarshalJSON(data []byte) error {
	decoder := json.NewDecoder(bytes.NewReader(data))
	open, err := decoder.Token()
	if err != nil || open == nil {
		return err
	}

	if open != json.Delim('{') {
		return &json.UnmarshalTypeError{Value: "value", Type: reflect.TypeFor[wirePairs]()}
	}

	*p = wirePairs{}
	for pairs := 0; pairs < maxPairs && decoder.More(); pairs++ {
		name, err := decoder.Token()
		if err != nil {
			return err
		}

		var value string
		if err := decoder.Decode(&value); err != nil {
			return err
		}

		(*p)[name.(string)] = value
	}

	return nil
}

// readText reads a field's string, and cuts it to limit bytes.
func (d *webhookDecoder) readText(name string, into *string, limit int) error {
	if err := d.readValue(name, "a string", into); err != nil {
		return err
	}
	*into = d.bounds.cutText(*into, limit, &d.delivery.Cut)
	return nil
}

// readValue reads a field's value. want names its type, for the error.
func (d *webhookDecoder) readValue(name, want string, into any) error {
	err := d.stream.Decode(into)
	var typeErr *json.UnmarshalTypeError
	if errors.As(err, &typeErr) {
		return &ShapeError{fmt.Sprintf("field %q is not %s", name, want)}
	}
	return err
}

// expectDelim reads an opening bracket. Anything else is a ShapeError with that problem.
func (d *webhookDecoder) expectDelim(want json.Delim, problem string) error {
	token, err := d.stream.Token()
	if err != nil {
		return err
	}

	if got, ok := token.(json.Delim); !ok || got != want {
		return &ShapeError{problem}
	}

	return nil
}

// maxDepth bounds values that are passed over: the decoder keeps account of each
// open bracket.
const maxDepth = 100

// skipValue passes over one value without holding it.
func (d *webhookDecoder) skipValue() error {
	for depth := 0; ; {
		token, err := d.stream.Token()
		if err != nil {
			return err
		}

		switch token {
		case json.Delim('{'), json.Delim('['):
			depth++
			if depth > maxDepth {
				return &ShapeError{fmt.Sprintf("a value is nested more than %d deep", maxDepth)}
			}
		case json.Delim('}'), json.Delim(']'):
			depth--
		}

		if depth == 0 {
			return nil
		}
	}
}

// explainMemberError turns an error in decoding a member into a ShapeError. The reader's errors stay as they are.
func (d *webhookDecoder) explainMemberError(index int, err error) error {
	var typeErr *json.UnmarshalTypeError
	var timeErr *time.ParseError
	switch {
	case errors.As(err, &typeErr):
		return &ShapeError{fmt.Sprintf("alerts[%d].%s is not of the expected type", index, typeErr.Field)}
	case errors.As(err, &timeErr):
		return &ShapeError{fmt.Sprintf("alerts[%d] has a time that is not RFC 3339", index)}
	}

	return err
}

// explainSyntaxError turns an error of the JSON decoder into a ShapeError. The reader's errors stay as they are.
func (d *webhookDecoder) explainSyntaxError(err error) error {
	var syntax *json.SyntaxError
	switch {
	case errors.As(err, &syntax):
		return &ShapeError{fmt.Sprintf("the body is not JSON at byte %d", syntax.Offset)}
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return &ShapeError{"the body ends too early"}
	}

	return err
}
