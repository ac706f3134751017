package collect

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
)

// Advice on TLS and SASL, in the keys of the bot's configuration. A card has room for eleven words.
const (
	hintTLSOn      = "set tls.enabled to true, give --command-config, or use a plaintext port"
	hintTLSOff     = "turn tls off, or use a TLS listener's port"
	hintSASLOn     = "give --command-config, or set sasl.mechanism to "
	hintSASLOff    = "leave the sasl block out, or use a SASL listener's port"
	hintLogin      = "check the sasl block: user, and password or token"
	hintSecret     = "check the files or variables of the sasl block"
	hintTrust      = "set tls.ca_file to the CA that signed it"
	hintHostname   = "connect by a name that it lists, or set tls.server_name"
	hintClientCert = "set tls.cert_file and key_file to a trusted certificate"
	hintListener   = "check --command-config, or the tls and sasl blocks"
)

// propertyHints give the same advice in the keys of a client.properties.
var propertyHints = strings.NewReplacer(
	hintTLSOn, "set security.protocol to SSL or SASL_SSL, or use a plaintext port",
	hintTLSOff, "use the port of a listener with TLS, or check security.protocol",
	hintSASLOn, "set security.protocol to SASL_SSL or SASL_PLAINTEXT, and sasl.mechanism to ",
	hintSASLOff, "use the port of a listener with SASL, or check security.protocol",
	hintLogin, "check sasl.mechanism, and sasl.jaas.config or sasl.username and sasl.password",
	hintSecret, "check sasl.oauthbearer.token.endpoint.url, and the client id and secret",
	hintTrust, "add its CA to ssl.truststore.location or ssl.ca.location",
	hintHostname, "connect by a name that it lists, or empty ssl.endpoint.identification.algorithm",
	hintClientCert, "set ssl.keystore.location to a store with a trusted certificate",
	hintListener, "check that security.protocol fits this listener",
)

// fitHint words advice for the place where this client's settings are.
func fitHint(c readkafka.Config, hint string) string {
	if c.CommandConfig == "" {
		return hint
	}
	return propertyHints.Replace(hint)
}
