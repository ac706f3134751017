package diagnose

import (
	"regexp"
	"strconv"
	"strings"
)

// Connection is what a command for Kafka's own tools has to know about the cluster.
type Connection struct {
	// Secured says that clients need TLS or SASL.
	Secured bool `json:"secured,omitempty"`
	// CommandConfig is the path of the user's client.properties, if Kafka's tools can read it.
	CommandConfig string `json:"command_config,omitempty"`
	// MaxRelease is the newest release that the oldest broker may run; zero when no bound is known.
	MaxRelease Release `json:"max_release,omitzero"`
}

// Release is a Kafka version without its patch level.
type Release struct {
	Major int `json:"major"`
	Minor int `json:"minor"`
}

// Before reports whether r is known, and older than other.
func (r Release) Before(other Release) bool {
	return r != Release{} && (r.Major < other.Major || (r.Major == other.Major && r.Minor < other.Minor))
}

var releaseNumber = regexp.MustCompile(`(\d+)\.(\d+)[.\d]*`)

// Connection reads the bound from Version, the only form in which evidence files hold it:
// "3.9.2", "3.1 to 3.4", "4.0 or newer", "older than 3.0", or several joined by "and".
func (c Cluster) Connection() Connection {
	conn := Connection{Secured: c.Secured, CommandConfig: c.CommandConfig}
	for version := range strings.SplitSeq(c.Version, " and ") {
		numbers := releaseNumber.FindAllStringSubmatch(version, -1)
		if len(numbers) == 0 || strings.HasSuffix(version, "or newer") {
			continue
		}

		var r Release
		r.Major, _ = strconv.Atoi(numbers[len(numbers)-1][1])
		r.Minor, _ = strconv.Atoi(numbers[len(numbers)-1][2])

		if version == "older than 3.0" {
			r = Release{Major: 2, Minor: 8}
		}
		if !conn.MaxRelease.Before(r) {
			conn.MaxRelease = r
		}
	}

	return conn
}
