package outbox

import (
	"crypto/sha256"
	"encoding/json"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// shown remembers what was last written into each message, as a hash, so that an
// edit that changes nothing is not sent: Slack allows a workspace only about
// 50 edits a minute. After a restart each message may be edited once for nothing.
type shown struct {
	mu   sync.Mutex
	last map[string][sha256.Size]byte
}

func newShown() *shown {
	return &shown{last: map[string][sha256.Size]byte{}}
}

// isUnchanged reports whether an edit would change nothing.
func (m *shown) isUnchanged(post slack.Post) bool {
	if post.UpdateTS == "" {
		return false
	}

	m.mu.Lock()
	defer m.mu.Unlock()

	last, known := m.last[post.Channel+" "+post.UpdateTS]
	return known && last == hashMessage(post.Message)
}

// remember notes an edit that Slack has taken.
func (m *shown) remember(post slack.Post) {
	if post.UpdateTS == "" {
		return
	}

	m.mu.Lock()
	defer m.mu.Unlock()

	m.last[post.Channel+" "+post.UpdateTS] = hashMessage(post.Message)
}

// forget is called now and then, so that the memory does not grow for ever.
func (m *shown) forget() {
	m.mu.Lock()
	defer m.mu.Unlock()
	clear(m.last)
}

func hashMessage(message richtext.Message) [sha256.Size]byte {
	encoded, err := json.Marshal(message)
	if err != nil {
		return [sha256.Size]byte{}
	}
	return sha256.Sum256(encoded)
}
