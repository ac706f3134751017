package collect

import "github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"

// client is the connection to one cluster, which all its readers share.
type client struct {
	*readkafka.Client
	// cfg has its files and variables resolved.
	cfg readkafka.Config
}

// newClient takes a connection, and the configuration that it was made with.
func newClient(c *readkafka.Client, cfg readkafka.Config) *client {
	return &client{Client: c, cfg: cfg}
}
