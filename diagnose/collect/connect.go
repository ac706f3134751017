package collect

import (
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/connect"
)

// ConnectConfig says where a cluster's Kafka Connect is. The zero value means: nowhere.
type ConnectConfig struct {
	// URL is the REST API of any worker, with path prefix if there is one.
	URL string `yaml:"url"`
	// HTTP is the same client block as Prometheus'.
	HTTP HTTPClient `yaml:"http_client"`
}

// Connect reads the state of connectors for a [Runner]. It is safe for concurrent use.
type Connect struct{ client *connect.Client }

// NewConnect checks the configuration, and does not connect. Its error names the wrong key.
func NewConnect(cfg ConnectConfig) (*Connect, error) {
	client, err := connect.New(cfg.URL, cfg.HTTP.HTTPClientConfig)
	if err != nil {
		return nil, err
	}
	return &Connect{client}, nil
}

// read takes the groups that were read whole, and a test for any other that the brokers list.
func (c *Connect) read(ctx context.Context, topic string, groups []diagnose.Group, listed func(group string) bool) diagnose.Connect {
	out := c.client.Read(ctx, topic)
	connect.MatchSinks(&out, groups, listed)
	return out
}

// listOutputs finds what the stopped sources among those asked about starve.
func (c *Connect) listOutputs(ctx context.Context, read diagnose.Connect, asked []string, listReaders func(topics []string) []string) (all []diagnose.ConnectorOutput) {
	for _, name := range connect.ListStoppedSources(read) {
		if !slices.Contains(asked, name) {
			continue
		}
		if topics, _ := c.client.ListTopics(ctx, name); len(topics) > 0 { // its state is worth telling without them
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
