package slackdouble

import (
	"cmp"
	"maps"
	"slices"
)

// bytesPerMessage is how much of a long text or a file counts as one more message.
const bytesPerMessage = 64 << 10

// trimAfter keeps the double within Options.MaxMessages after something has happened. d.mu is held.
func (d *Double) trimAfter(e Entry) {
	d.dropExpired()

	switch e.Kind {
	case Posted, Private, Edited:
		ch := d.channels[e.Message.Channel]
		d.markUsed(e.Message)
		if parent := ch.visible(e.Message.ThreadTS, ""); parent != nil {
			d.markUsed(parent) // last, so that it outlives its replies
		}
		ch.dropLeastUsed(d.opts.MaxMessages)
	case Deleted:
		clear(d.channels[e.Message.Channel].deleted)
	default:
	}
}

func (d *Double) markUsed(m *Message) {
	d.serial["use"]++
	m.lastUse = d.serial["use"]
}

// dropExpired forgets what a command or a click has left behind, once the app can't use it any more.
func (d *Double) dropExpired() {
	now := d.opts.Now()
	maps.DeleteFunc(d.links, func(_ string, l *responseLink) bool { return now.Sub(l.born) > d.lim.ResponseLife })
	maps.DeleteFunc(d.triggers, func(_ string, t *trigger) bool { return now.Sub(t.born) > d.lim.TriggerLife })
	maps.DeleteFunc(d.sock.pending, func(_ string, v *Delivery) bool { return v.acked || v.failed != "" })
}

// dropLeastUsed goes by use and not by age, so that the card of a long incident stays.
func (ch *channel) dropLeastUsed(limit int) {
	const newestWithParent = 2

	total := 0
	for _, m := range ch.messages {
		total += m.weigh()
	}

	for total > limit && len(ch.messages) > newestWithParent {
		idlest := slices.MinFunc(ch.messages, func(a, b *Message) int { return cmp.Compare(a.lastUse, b.lastUse) })
		ch.messages = slices.DeleteFunc(ch.messages, func(m *Message) bool { return m == idlest })
		total -= idlest.weigh()
	}
}

// weigh returns for how many messages this one counts.
func (m *Message) weigh() int {
	size := len(m.Text)
	for _, file := range m.Files {
		size += len(file.Content)
	}
	return 1 + size/bytesPerMessage
}
