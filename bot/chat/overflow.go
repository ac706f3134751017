package chat

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// splitFromOverflow gives the subject that a command names a thread of its own, if it is on the list that a storm shares.
// A command is for a whole card, and must not reach the others there.
func (b *batch) splitFromOverflow(channel string, given givenCommand) {
	cfg := b.chat.Config()
	isNamed := func(c *incident.Case) bool {
		cluster := cfg.NameCluster(c.Cluster)
		isInCluster := given.Cluster == "" || strings.EqualFold(given.Cluster, cluster)
		hasName := given.Name != "" && given.Name == nameInCommands(c.Subject)
		return (c.IsWaiting() || c.IsOpen()) && hasName && isInCluster && cfg.SpokenOf(cluster, channel)
	}

	for _, state := range b.listShownIn(channel) {
		if named := state.ListCases(isNamed); len(named) > 0 && state.List == incident.KindRest {
			b.GiveThread(state, *named[0])
			return
		}
	}
}
