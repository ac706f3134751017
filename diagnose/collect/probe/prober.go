package probe

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
)

// Prober asks the brokers of one cluster what a sweep doesn't tell. It keeps nothing between two
// questions itself, and is safe for concurrent use.
type Prober struct {
	client *cluster.Client
	// version and flavour are what the configuration states, "" where it leaves them to be found out.
	version string
	flavour string
	// seeds are the bootstrap servers, host:port.
	seeds []string
	// shared is nil unless the prober comes from [Prober.Share].
	shared *sharedLogs
}

// NewProber sends no request.
func NewProber(c *cluster.Client) *Prober {
	return &Prober{
		client:  c,
		version: c.Config.Version,
		flavour: strings.ToLower(c.Config.Flavour),
		seeds:   c.Config.BootstrapServers,
	}
}

// StatedCluster is what the configuration says of a cluster that doesn't answer.
func (pr *Prober) StatedCluster(r diagnose.Reading) diagnose.Cluster {
	return diagnose.Cluster{Reading: r, ControllerID: -1, Version: pr.version, Flavour: pr.flavour}
}
