package offsets

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// The versions of a consumer's subscription that added a field.
const (
	versionOwnedPartitions = 1
	versionGeneration      = 2
	versionRack            = 3
)

// nullLength is the length of a null string or of null bytes.
const nullLength = -1

// describeSubscription returns the format of a classic consumer's subscription. It returns the zero value for garbled
// bytes and unknown versions. kmsg can't do this, since it refuses a truncated subscription and ignores extra bytes.
func describeSubscription(encoded []byte) diagnose.SubscriptionFormat {
	w := &wire{b: encoded}
	format := diagnose.SubscriptionFormat{Version: w.int16()}

	w.skipArray(func() { w.string16() }) // topics

	userData, state := w.takeNullable(int(w.int32()))
	format.UserData = state
	format.Sticky = isStickyUserData(userData)

	if format.Version >= versionOwnedPartitions {
		format.Truncated = len(w.b) == 0
		if !format.Truncated {
			w.skipTopicPartitions()
		}
	}

	if format.Version >= versionGeneration && !format.Truncated {
		w.int32()
	}

	if format.Version >= versionRack && !format.Truncated {
		_, format.Rack = w.takeNullable(int(w.int16()))
	}

	isKnownVersion := format.Version >= 0 && format.Version <= versionRack
	if !isKnownVersion || w.end("a subscription") != nil {
		return diagnose.SubscriptionFormat{}
	}

	return format
}

// isStickyUserData reports whether the bytes are a list of partitions, with or without a generation after it.
func isStickyUserData(userData []byte) bool {
	w := &wire{b: userData}
	w.skipTopicPartitions()

	if len(w.b) > 0 {
		w.int32()
	}

	return w.err == nil && len(w.b) == 0
}

func (w *wire) takeNullable(length int) ([]byte, diagnose.FieldState) {
	switch length {
	case nullLength:
		return nil, diagnose.FieldNull
	case 0:
		return nil, diagnose.FieldEmpty
	default:
		return w.take(length), diagnose.FieldPresent
	}
}

func (w *wire) skipTopicPartitions() {
	w.skipArray(func() {
		w.string16()
		w.skipArray(func() { w.int32() })
	})
}

// skipArray reads past an array that is neither compact nor nullable.
func (w *wire) skipArray(skipElement func()) {
	count := w.int32()
	if count < 0 {
		w.err = errShort
	}

	for ; count > 0 && w.err == nil; count-- {
		skipElement()
	}
}
