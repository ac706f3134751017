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
		". Use webhook_configs, or Grafana's webhook contact point, without a custom payload"
}

// wirePairs are labels or annotations. Only the first maxPairs are read: a body has
// room for millions.
type wirePairs map[string]string

const maxPairs = 1000

// UnmarshalJSON reads an object of strings.
func (p *wirePairs) UnmarshalJSON(data []byte) error {
	d := json.NewDecoder(bytes.NewReader(data))
	open, err := d.Token()
	if err != nil || open == nil {
		return err
	}

	if open != json.Delim('{') {
		return &json.UnmarshalTypeError{Value: "value", Type: reflect.TypeFor[wirePairs]()}
	}

	*p = wirePairs{}
	for n := 0; n < maxPairs && d.More(); n++ {
		name, err := d.Token()
		if err != nil {
			return err
		}

		var value string
		if err := d.Decode(&value); err != nil {
			return err
		}

		(*p)[name.(string)] = value
	}

	return nil
}

func (d *decoding) text(name string, into *string, limit int) error {
	if err := d.value(name, "a string", into); err != nil {
		return err
	}
	*into = d.bounds.cutTo(*into, limit, &d.out.Cut)
	return nil
}

func (d *decoding) value(name, want string, into any) error {
	err := d.dec.Decode(into)
	var typ *json.UnmarshalTypeError
	if errors.As(err, &typ) {
		return &ShapeError{fmt.Sprintf("field %q is not %s", name, want)}
	}
	return err
}

func (d *decoding) delim(want json.Delim, problem string) error {
	t, err := d.dec.Token()
	if err != nil {
		return err
	}

	if got, ok := t.(json.Delim); !ok || got != want {
		return &ShapeError{problem}
	}

	return nil
}

// maxDepth bounds values that are passed over: the decoder keeps account of each
// open bracket.
const maxDepth = 100

// skip passes over one value without holding it.
func (d *decoding) skip() error {
	for depth := 0; ; {
		t, err := d.dec.Token()
		if err != nil {
			return err
		}

		switch t {
		case json.Delim('{'), json.Delim('['):
			if depth++; depth > maxDepth {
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

// memberError keeps transport errors as they are and words the others.
func (d *decoding) memberError(n int, err error) error {
	var typ *json.UnmarshalTypeError
	var at *time.ParseError
	switch {
	case errors.As(err, &typ):
		return &ShapeError{fmt.Sprintf("alerts[%d].%s is not of the expected type", n, typ.Field)}
	case errors.As(err, &at):
		return &ShapeError{fmt.Sprintf("alerts[%d] has a time that is not RFC 3339", n)}
	}

	return err
}

// explain words the decoder's own errors; what the reader returned stays.
func (d *decoding) explain(err error) error {
	var syntax *json.SyntaxError
	switch {
	case errors.As(err, &syntax):
		return &ShapeError{fmt.Sprintf("the body is not JSON at byte %d", syntax.Offset)}
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return &ShapeError{"the body ends too early"}
	}

	return err
}
