package slack

import (
	"crypto/sha256"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Slack sends a mention again whenever its message is edited, as a new event.

// editLife is how long after a message an edit of it counts. Later, nobody waits for an answer,
// and that the message was answered may be forgotten.
const editLife = 24 * time.Hour

// nameMention makes an id of a message and its words. Case counts, as it does in a group's name.
func nameMention(channel, ts, text string) string {
	var words []string
	for word := range strings.FieldsSeq(text) {
		if word = strings.Trim(word, ".,:;!?*_~`\"'“”‘’"); word != "" {
			words = append(words, word)
		}
	}

	sum := sha256.Sum256([]byte(strings.Join(words, " ")))
	return fmt.Sprintf("mention:%s:%s:%x", channel, ts, sum[:8])
}

// isLateEdit reports whether a message was edited after editLife. editedTS is empty for an original.
func isLateEdit(ts, editedTS string) bool {
	written, writtenErr := strconv.ParseFloat(ts, 64)
	edited, editedErr := strconv.ParseFloat(editedTS, 64)
	return writtenErr == nil && editedErr == nil && edited-written > editLife.Seconds()
}
