package readkafka

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
)

// Resolve returns the configuration with CommandConfig read into it, and with bootstrap
// servers as plain host:port. A second call reads nothing.
func (c Config) Resolve() (Config, error) {
	if c.CommandConfig != "" && c.origin == nil {
		if c.TLS != (TLSConfig{}) || c.SASL.Mechanism != "" || c.SASL.Username != "" {
			return c, errors.New("command_config: replaces the tls and sasl blocks; leave them out")
		}

		read, errs := c.readCommandConfig()
		for i, err := range errs {
			errs[i] = fmt.Errorf("command_config: %w", err)
		}

		if len(errs) > 0 {
			return c, errors.Join(errs...)
		}

		c = read
	}

	servers, err := c.splitServers()
	if err == nil {
		c.BootstrapServers = servers
	}

	return c, err
}

// origin is what else a command config told.
type origin struct {
	warnings []string
	// fitsTools says that Kafka's own tools can read the file too.
	fitsTools bool
}

// Warnings name the security keys of a resolved CommandConfig that have no effect.
func (c Config) Warnings() []string {
	if c.origin == nil {
		return nil
	}
	return c.origin.warnings
}

// FindToolConfig returns the file to name in commands for Kafka's own tools, "" if there is none.
func FindToolConfig(c Config) string {
	if c.origin == nil || !c.origin.fitsTools {
		return ""
	}
	return c.CommandConfig
}

func (c Config) readCommandConfig() (Config, []error) {
	f, err := readClientFile(c.CommandConfig)
	if err != nil {
		return c, []error{err}
	}

	if len(c.BootstrapServers) == 0 {
		c.BootstrapServers = strings.Fields(f.take("bootstrap.servers", "metadata.broker.list").Value)
	}

	c.ClientID = cmp.Or(c.ClientID, f.take("client.id").Value)
	switch protocol := f.take("security.protocol"); strings.ToUpper(protocol.Value) {
	case "", "PLAINTEXT":
	case "SSL":
		c.TLS = f.takeTLS()
	case "SASL_PLAINTEXT":
		c.SASL = f.takeSASL()
	case "SASL_SSL":
		c.TLS, c.SASL = f.takeTLS(), f.takeSASL()
	default:
		f.refuse(protocol, "must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL")
	}

	f.warnOfUnused()
	info, err := os.Stat(c.CommandConfig)
	c.origin = &origin{warnings: f.warnings, fitsTools: !f.librdkafka && err == nil && info.Mode().IsRegular()}

	return c, f.errs
}

var listenerPrefix = regexp.MustCompile(`^[\w+.-]+://`)

// splitServers takes lists and listener names, as Kafka's clients do. A prefix turns nothing
// on, so one that promises TLS is refused without it: a password would travel in the clear.
func (c Config) splitServers() (servers []string, err error) {
	for _, server := range splitList(strings.Join(c.BootstrapServers, ",")) {
		server = strings.Trim(server, `"'`)
		prefix := listenerPrefix.FindString(server)
		switch {
		case strings.Contains(server, "@"):
			return nil, errors.New("bootstrap_servers: must not hold a user or password")
		case strings.HasSuffix(strings.ToUpper(prefix), "SSL://") && !c.TLS.Enabled:
			return nil, fmt.Errorf("bootstrap_servers: %s needs TLS: set security.protocol in a file for --command-config, or tls.enabled in the configuration", server)
		}

		servers = append(servers, strings.TrimSuffix(server[len(prefix):], "/"))
	}

	return servers, nil
}
