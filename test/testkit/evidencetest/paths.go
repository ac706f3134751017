package evidencetest

import (
	"fmt"
	"iter"
	"reflect"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// HasPath reports whether a citation's path leads to something in the evidence. A signal counts as found when it was
// asked for, with or without samples.
func HasPath(e diagnose.Evidence, path string) bool {
	return hasPath(reflect.ValueOf(e.Sorted()), "."+path)
}

func hasPath(v reflect.Value, path string) bool {
	if v = reflect.Indirect(v); !v.IsValid() || path == "" {
		return v.IsValid()
	}

	// Names may hold dots and brackets, so each step that fits is tried.
	for step, child := range listSteps(v) {
		if rest, fits := strings.CutPrefix(path, step); fits && hasPath(child, rest) {
			return true
		}
	}

	return false
}

// listSteps yields what a path may go on with. The step is empty for what a path may leave out.
func listSteps(v reflect.Value) iter.Seq2[string, reflect.Value] {
	return func(yield func(string, reflect.Value) bool) {
		switch v.Kind() {
		case reflect.Struct:
			for field, child := range v.Fields() {
				name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
				isOptional := field.Anonymous || name == "signals"

				if (isOptional && !yield("", child)) || (name != "" && !yield("."+name, child)) {
					return
				}
			}
		case reflect.Map:
			for key, child := range v.Seq2() {
				if !yield("."+key.String(), child) {
					return
				}
			}
		case reflect.Slice:
			for i := range v.Len() {
				if !yield("["+nameItem(v.Index(i), i)+"]", v.Index(i)) {
					return
				}
			}
		}
	}
}

func nameItem(item reflect.Value, position int) string {
	switch item := item.Addr().Interface().(type) {
	case *diagnose.Broker:
		return fmt.Sprint(item.ID)
	case *diagnose.Group:
		return item.ID
	case *diagnose.Client:
		return item.ClientID
	}

	return fmt.Sprint(position)
}
