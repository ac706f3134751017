package connect

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

// MatchSinks names the group of each failed or paused sink. It takes the groups that were read whole, and a test for
// any other that the brokers list.
func MatchSinks(out *diagnose.Connect, groups []diagnose.Group, listed func(group string) bool) {
	sinks := map[string]string{}
	for _, g := range slices.Backward(groups) {
		sinks[FindSink(g)] = g.ID
	}

	findGroup := func(sink string) string {
		if id, found := sinks[sink]; found {
			return id
		}
		if id := clients.NameSinkGroup(sink); listed(id) {
			return id
		}

		return ""
	}

	for i, failed := range out.Failed {
		if failed.Type == diagnose.SinkConnector {
			out.Failed[i].Group = findGroup(failed.Name)
		}
	}

	for i, paused := range out.Paused {
		if paused.Type == diagnose.SinkConnector {
			out.Paused[i].Group = findGroup(paused.Name)
		}
	}
}

// ListStoppedSources names the sources that leave records uncopied.
func ListStoppedSources(c diagnose.Connect) (names []string) {
	for _, x := range c.Failed {
		if x.Type == diagnose.SourceConnector && x.Stops() {
			names = append(names, x.Name)
		}
	}

	for _, x := range c.Paused {
		if x.Type == diagnose.SourceConnector && !slices.Contains(names, x.Name) {
			names = append(names, x.Name)
		}
	}

	return names
}

// FindSink names the connector that consumes as a group, or nothing.
func FindSink(g diagnose.Group) string {
	if r := clients.RecognizeReader(&g); r.Kind == diagnose.ReaderSink {
		return r.Name
	}
	return ""
}
