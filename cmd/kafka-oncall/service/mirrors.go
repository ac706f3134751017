package service

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
)

// syncSlack is how long before a mirror's last record its standbys may have got their last offsets.
const syncSlack = 3 * time.Minute

// dropMirrorEchoes leaves a stopped mirror one card. It shows both as standbys without new offsets and as silent
// topics, and what was found first stays.
// If the standbys have no lag and Connect doesn't report the stop, the silence may be mistaken for a usual pause.
func dropMirrorEchoes(troubles []watcher.Trouble, silent []watch.SilentTopic) ([]watcher.Trouble, []watch.SilentTopic) {
	silent = slices.DeleteFunc(silent, func(t watch.SilentTopic) bool {
		return slices.ContainsFunc(troubles, func(x watcher.Trouble) bool { return !x.Found.After(t.Found) && stoppedWith(x, t) })
	})
	troubles = slices.DeleteFunc(troubles, func(x watcher.Trouble) bool {
		return slices.ContainsFunc(silent, func(t watch.SilentTopic) bool { return stoppedWith(x, t) })
	})
	return troubles, silent
}

// stoppedWith reports whether a trouble is a standby's, and may come from the stop of a silent topic's mirror.
func stoppedWith(x watcher.Trouble, t watch.SilentTopic) bool {
	return clients.ReaderProfileOf(x.Traits.Reader).Standby && !x.IsUnproven() && t.Since.Sub(x.Sign.Since) <= syncSlack &&
		slices.ContainsFunc(x.Traits.Topics, func(own string) bool { return clients.MayShareMirror(own, t.Topic) })
}
