package collect

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// prober asks the brokers of one cluster what a sweep doesn't tell. It keeps nothing between two
// questions, and is safe for concurrent use.
type prober struct {
	client *client
	// version and flavour are what the configuration states, "" where it leaves them to be found out.
	version string
	flavour string
	// seeds are the bootstrap servers, host:port.
	seeds []string
}

// newProber sends no request.
func newProber(c *client) *prober {
	return &prober{
		client:  c,
		version: c.cfg.Version,
		flavour: strings.ToLower(c.cfg.Flavour),
		seeds:   c.cfg.BootstrapServers,
	}
}

// statedCluster is what the configuration says of a cluster that doesn't answer.
func (pr *prober) statedCluster(r diagnose.Reading) diagnose.Cluster {
	return diagnose.Cluster{Reading: r, ControllerID: -1, Version: pr.version, Flavour: pr.flavour}
}
