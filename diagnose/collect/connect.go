package collect

import (
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/connect"
)

// readConnect takes the groups that were read whole, and a test for any other that the brokers list.
func readConnect(ctx context.Context, client *connect.Client, topic string, groups []diagnose.Group, listed func(group string) bool) diagnose.Connect {
	out := client.Read(ctx, topic)
	connect.MatchSinks(&out, groups, listed)
	return out
}

// listOutputs finds what the stopped sources among those asked about starve.
func listOutputs(
	ctx context.Context, client *connect.Client, read diagnose.Connect, asked []string, listReaders func(topics []string) []string,
) (all []diagnose.ConnectorOutput) {
	for _, name := range connect.ListStoppedSources(read) {
		if !slices.Contains(asked, name) {
			continue
		}
		if topics, _ := client.ListTopics(ctx, name); len(topics) > 0 { // its state is worth telling without them
			all = append(all, diagnose.ConnectorOutput{Name: name, Topics: topics, Groups: listReaders(topics)})
		}
	}

	return all
}

// concernsConnect is false for brokers and other applications' groups: a worker that hangs
// must not delay their answers.
func concernsConnect(t diagnose.Target, groups []diagnose.Group) bool {
	if t.Group == "" {
		return t.Broker == nil
	}
	return slices.ContainsFunc(groups, func(g diagnose.Group) bool {
		return g.ID == t.Group && (g.ProtocolType == "connect" || connect.FindSink(g) != "")
	})
}
