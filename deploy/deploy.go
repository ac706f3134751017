// Package deploy holds the files that other systems load, so that the program knows what it
// asks for.
package deploy

import _ "embed"

// SlackManifest is the Slack app.
//
//go:embed slack/manifest.yaml
var SlackManifest []byte

// BrokerJMXExporter is the configuration of the JMX exporter for brokers and controllers.
//
//go:embed jmx-exporter/kafka-broker.yaml
var BrokerJMXExporter []byte
