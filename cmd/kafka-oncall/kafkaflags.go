package main

import (
	"fmt"
	"log/slog"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// kafkaFlags are the flags by which Kafka's own tools connect.
type kafkaFlags struct {
	bootstrap     []string
	commandConfig string
}

func (f *kafkaFlags) register(fl *pflag.FlagSet) {
	fl.StringSliceVar(&f.bootstrap, "bootstrap-server", nil, "`host:port` of any brokers")
	fl.Var(fl.Lookup("bootstrap-server").Value, "bootstrap", "short for --bootstrap-server")
	fl.StringVar(&f.commandConfig, "command-config", "", "client.properties `file` with TLS and SASL settings, as for kafka-topics.sh or kcat")
}

func (f kafkaFlags) given() bool { return len(f.bootstrap) > 0 || f.commandConfig != "" }

var serversKey = regexp.MustCompile(`(?m)^bootstrap_servers(\[\d+\])?`)

// apply puts the flags over k. Its errors name flags, not keys of the configuration.
func (f kafkaFlags) apply(k readkafka.Config) (readkafka.Config, error) {
	if len(f.bootstrap) > 0 {
		k.BootstrapServers = f.bootstrap
	}

	if f.commandConfig != "" {
		k.CommandConfig = f.commandConfig
		k.TLS = readkafka.TLSConfig{}
		k.SASL = readkafka.SASLConfig{}
	}

	k, err := k.Resolve()
	if err == nil {
		err = k.Validate()
	}

	if err != nil {
		return k, usage("%s", serversKey.ReplaceAllString(strings.ReplaceAll(err.Error(), "command_config: ", "--command-config: "), "--bootstrap-server"))
	}

	client, err := collect.NewKafka(k, slog.New(slog.DiscardHandler)) // reads the AWS profile, and doesn't connect
	if err != nil {
		return k, asUsage(err)
	}

	client.Close()
	return k, nil
}

// loadConfig reads a configuration file, with the flags over the named or only cluster.
func (a *app) loadConfig(file, cluster string, f kafkaFlags) (config.Config, error) {
	return config.LoadEdited(file, a.getenv, func(cfg *config.Config) error { return f.applyToCluster(cfg, cluster) })
}

// applyToCluster puts the flags over the named or only cluster of a file.
func (f kafkaFlags) applyToCluster(cfg *config.Config, cluster string) (err error) {
	if !f.given() {
		return nil
	}

	i := slices.IndexFunc(cfg.Clusters, func(c config.Cluster) bool { return c.Name == cluster || len(cfg.Clusters) == 1 })
	if i < 0 {
		return usage("--bootstrap-server and --command-config are for one cluster, and %s has %d: set kafka.bootstrap_servers and kafka.command_config there", cfg.File, len(cfg.Clusters))
	}

	cfg.Clusters[i].Kafka, err = f.apply(cfg.Clusters[i].Kafka)
	return err
}

func (a *app) warnOfUnusedKeys(c config.Cluster) {
	for _, warning := range c.Kafka.Warnings() {
		_, _ = fmt.Fprintln(a.stderr, "warning:", richtext.Clean(warning, 1000))
	}
}
