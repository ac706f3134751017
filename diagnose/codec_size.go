package diagnose

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"sync"
)

// A file's size says little about the memory that it needs: the three bytes "{}," become a group of over a kilobyte.
// Package json has no limit for that, so a first pass counts the elements without decoding any.

const (
	// maxDecodedBytes bounds the memory of all elements. A file of [MaxEncodedBytes] that holds only samples fits.
	maxDecodedBytes = 512 << 20
	// listsPerLimit says that one list may take a quarter of that, because a slice that grows leaves several times its
	// size as garbage.
	listsPerLimit = 4

	// maxNesting is the depth beyond which package json refuses a file.
	maxNesting = 10_000
	// unknownKeyBytes is the cost of a key that no field has, which the upgrade of an old schema keeps in a map.
	unknownKeyBytes = 128
	// mapSlots is the number of entries for which even the smallest map has room.
	mapSlots = 8
)

// footprint says how much memory package json allocates to decode a type.
type footprint struct {
	// ownBytes are allocated once, for what a pointer or a map refers to.
	ownBytes int
	// element describes the elements of a slice or map, each of which takes elementBytes.
	element      *footprint
	elementBytes int
	// fields has a struct's fields by their JSON keys.
	fields map[string]*footprint
}

// noFootprint is that of a value which is skipped, or lies within its parent.
var noFootprint = &footprint{}

var evidenceFootprint = sync.OnceValue(func() *footprint {
	known := map[reflect.Type]*footprint{}
	root := findFootprint(reflect.TypeFor[Evidence](), known)

	// unpackRecords turns each of these numbers into a TopicPartition.
	known[reflect.TypeFor[TopicAssignment]()].fields["partitions"] = findFootprint(reflect.TypeFor[[]TopicPartition](), known)

	return root
})

func findFootprint(t reflect.Type, known map[reflect.Type]*footprint) *footprint {
	if found, isKnown := known[t]; isKnown {
		return found
	}

	f := &footprint{}
	known[t] = f

	switch t.Kind() {
	case reflect.Pointer:
		*f = *findFootprint(t.Elem(), known)
		f.ownBytes += int(t.Elem().Size())
	case reflect.Slice:
		f.element = findFootprint(t.Elem(), known)
		f.elementBytes = int(t.Elem().Size())

		if t.Elem() != reflect.TypeFor[Sample]() {
			f.elementBytes *= 2 // [Evidence.Sorted] copies most other lists
		}
	case reflect.Map:
		f.element = findFootprint(t.Elem(), known)
		f.elementBytes = int(t.Key().Size() + t.Elem().Size())
		f.ownBytes = mapSlots * f.elementBytes
	case reflect.Struct:
		f.fields = map[string]*footprint{}
		f.addFields(t, known)
	}

	return f
}

func (f *footprint) addFields(t reflect.Type, known map[reflect.Type]*footprint) {
	for field := range t.Fields() {
		key, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		isInlined := field.Anonymous && key == "" && field.Type.Kind() == reflect.Struct

		switch {
		case isInlined:
			f.addFields(field.Type, known)
		case !field.IsExported() || key == "-":
		case key == "":
			f.fields[field.Name] = findFootprint(field.Type, known)
		default:
			f.fields[key] = findFootprint(field.Type, known)
		}
	}
}

// findField takes a key in its quotes. Like package json, it accepts escapes and any case.
func (f *footprint) findField(quoted []byte) (_ *footprint, found bool) {
	if field, found := f.fields[string(bytes.Trim(quoted, `"`))]; found {
		return field, true
	}

	var key string
	if json.Unmarshal(quoted, &key) == nil {
		for name, field := range f.fields {
			if strings.EqualFold(name, key) {
				return field, true
			}
		}
	}

	return noFootprint, false
}

// checkElements refuses evidence whose elements would take more than limit bytes once decoded, or of which one list
// is too long. It leaves invalid JSON to the decoder, which finds that before it allocates.
func checkElements(b []byte, limit int) error {
	type container struct {
		*footprint
		elements int
	}

	var (
		open     []container
		lastText []byte
		total    int
	)

	next := evidenceFootprint()

	for i := 0; i < len(b) && len(open) <= maxNesting; i++ {
		beginsElement := false

		switch c := b[i]; {
		case c == '"':
			end := findEndOfString(b, i)
			lastText = b[i:end]
			i = end - 1
		case c == '{' || c == '[':
			open = append(open, container{footprint: next})
			total += next.ownBytes
			beginsElement = true
		case len(open) == 0:
		case c == '}' || c == ']':
			open = open[:len(open)-1]
		case c == ',':
			beginsElement = true
		case c == ':' && open[len(open)-1].element == nil:
			var isKnown bool
			if next, isKnown = open[len(open)-1].findField(lastText); !isKnown {
				total += unknownKeyBytes
			}
		}

		if !beginsElement {
			continue
		}

		parent := &open[len(open)-1]
		parent.elements++
		total += parent.elementBytes

		if next = parent.element; next == nil {
			next = noFootprint
		}

		if parent.elements*parent.elementBytes > limit/listsPerLimit {
			return fmt.Errorf("evidence, line %d: a list has more than the limit of %d entries", lineAt(b, int64(i)), parent.elements-1)
		}
		if total > limit {
			return fmt.Errorf("evidence has too many elements: they would take more than the limit of %d MB of memory", limit>>20)
		}
	}

	return nil
}

// findEndOfString returns the index after the quote that closes the string at start.
func findEndOfString(b []byte, start int) int {
	for i := start + 1; i < len(b); i++ {
		switch b[i] {
		case '\\':
			i++
		case '"':
			return i + 1
		}
	}

	return len(b)
}
