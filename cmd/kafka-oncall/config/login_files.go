package config

import (
	"fmt"
	"os"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
)

// CheckLoginFiles reports the secret files of Kafka logins that are empty or can't be read. The bot starts without them,
// since it reads them at each connection.
func (c Config) CheckLoginFiles() []strictyaml.Problem {
	k := &checker{doc: c.Doc, teamsDoc: c.teamsDoc}

	for i, cluster := range c.Clusters {
		sasl := cluster.Kafka.SASL
		mechanism := strings.ToUpper(strings.TrimSpace(sasl.Mechanism))

		var key, file string

		switch {
		case mechanism == "PLAIN" || strings.HasPrefix(mechanism, "SCRAM-"):
			key, file = "password_file", sasl.PasswordFile
		case mechanism == "OAUTHBEARER" && sasl.OAuth.TokenURL == "":
			key, file = "oauth.token_file", sasl.OAuth.TokenFile
		case mechanism == "OAUTHBEARER":
			key, file = "oauth.client_secret_file", sasl.OAuth.ClientSecretFile
		}

		if file != "" && !isPipe(file) {
			k.checkSecretFile(fmt.Sprintf("clusters[%d].kafka.sasl.%s", i, key), file)
		}
	}

	return k.problems
}

// isPipe reports whether reading a file would take its content away from the bot.
func isPipe(file string) bool {
	info, err := os.Stat(file)
	return err == nil && info.Mode()&os.ModeNamedPipe != 0
}
