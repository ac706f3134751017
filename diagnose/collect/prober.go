package collect

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
)

// prober asks the brokers of one cluster what a sweep doesn't tell. It keeps nothing between two
// questions, and is safe for concurrent use.
type prober struct {
	client *cluster.Client
	// version and flavour are what the configuration states, "" where it leaves them to be found out.
	version string
	flavour string
	// seeds are the bootstrap servers, host:port.
	seeds []string
}

// newProber sends no request.
func newProber(c *cluster.Client) *prober {
	return &prober{
		client:  c,
		version: c.Config.Version,
		flavour: strings.ToLower(c.Config.Flavour),
		seeds:   c.Config.BootstrapServers,
	}
}

// statedCluster is what the configuration says of a cluster that doesn't answer.
func (pr *prober) statedCluster(r diagnose.Reading) diagnose.Cluster {
	return diagnose.Cluster{Reading: r, ControllerID: -1, Version: pr.version, Flavour: pr.flavour}
}
