package cluster

import (
	"fmt"
	"log/slog"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// Client is the connection to one cluster, which all its readers share.
type Client struct {
	*readkafka.Client
	// Config has its files and variables resolved.
	Config readkafka.Config
}

// Connect checks the configuration and prepares the client; it sends no request.
func Connect(cfg readkafka.Config, log *slog.Logger, o readkafka.Options) (*Client, error) {
	cfg, err := cfg.Resolve()
	if err != nil {
		return nil, fmt.Errorf("kafka configuration: %w", err)
	}

	c, err := readkafka.New(cfg, log, o)
	if err != nil {
		return nil, err
	}

	return &Client{Client: c, Config: cfg}, nil
}
