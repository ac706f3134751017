package readkafka

import "strings"

// aclCaution ends every hint at a missing ACL. With allow.everyone.if.no.acl.found=true the
// first ACL on a resource closes it, and only check looks at which resources are open.
const aclCaution = "; run kafka-oncall check first, as a new ACL can lock other clients out"

// AdviseACL words the hint for a missing permission, such as "Describe on Group orders".
func AdviseACL(need string) string { return "needs " + need + aclCaution }

// Advice on TLS and SASL, in the keys of the bot's configuration. A card has room for eleven words.
const (
	HintTLSOn      = "set tls.enabled to true, give --command-config, or use a plaintext port"
	HintTLSOff     = "turn tls off, or use a TLS listener's port"
	HintSASLOn     = "give --command-config, or set sasl.mechanism to "
	HintSASLOff    = "leave the sasl block out, or use a SASL listener's port"
	HintLogin      = "check the sasl block: user, and password or token"
	hintSecret     = "check the files or variables of the sasl block"
	hintTrust      = "set tls.ca_file to the CA that signed it"
	hintHostname   = "connect by a name that it lists, or set tls.server_name"
	hintClientCert = "set tls.cert_file and key_file to a trusted certificate"
	hintListener   = "check that the port isn't a controller's, and then --command-config or the tls and sasl blocks"
)

// propertyHints give the same advice in the keys of a client.properties.
var propertyHints = strings.NewReplacer(
	HintTLSOn, "set security.protocol to SSL or SASL_SSL, or use a plaintext port",
	HintTLSOff, "use the port of a listener with TLS, or check security.protocol",
	HintSASLOn, "set security.protocol to SASL_SSL or SASL_PLAINTEXT, and sasl.mechanism to ",
	HintSASLOff, "use the port of a listener with SASL, or check security.protocol",
	HintLogin, "check sasl.mechanism, and sasl.jaas.config or sasl.username and sasl.password",
	hintSecret, "check sasl.oauthbearer.token.endpoint.url, and the client id and secret",
	hintTrust, "add its CA to ssl.truststore.location or ssl.ca.location",
	hintHostname, "connect by a name that it lists, or empty ssl.endpoint.identification.algorithm",
	hintClientCert, "set ssl.keystore.location to a store with a trusted certificate",
	hintListener, "check that the port isn't a controller's, and that security.protocol fits this listener",
)

// FitHint words advice for the place where this client's settings are.
func FitHint(c Config, hint string) string {
	if c.CommandConfig == "" {
		return hint
	}
	return propertyHints.Replace(hint)
}
