package readkafka

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/calls"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
)

// handlers are the callback handlers whose work is done here, with the mechanism that does it.
var handlers = map[string]string{
	"org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler":         mechOAuth,
	"org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerLoginCallbackHandler": mechOAuth,
	"io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler":                    mechOAuth,
	"software.amazon.msk.auth.iam.IAMClientCallbackHandler":                                MechanismIAM,
	"software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler":                      MechanismIAM,
}

// googleHandler signs in to Google's Managed Service for Apache Kafka, which takes other logins too.
const googleHandler = "com.google.cloud.hosted.kafka.auth.GcpLoginCallbackHandler"

var (
	loginModule = regexp.MustCompile(`(?:org\.apache\.kafka\.common\.security\.\w+\.(?:Plain|Scram|OAuthBearer)|software\.amazon\.msk\.auth\.iam\.IAM)LoginModule$`)
	// unfinishedLogin is what a provider's template or a word processor left. Event Hubs'
	// $ConnectionString is meant as it is, and expandVariables warns of ${provider:key}.
	unfinishedLogin = regexp.MustCompile(`^(?:\{\{.*\}\}|\$\{\w+\}|<[\w -]+>|[“„‘].*[”“’])$`)
	// harmlessOption can't change who logs in.
	harmlessOption = regexp.MustCompile(`^(?:serviceName|debug|user_.*|awsDebugCreds|awsMax\w+)$`)
)

func (f *clientFile) takeSASL() SASLConfig {
	s := SASLConfig{Mechanism: f.takeMechanism()}
	if s.Mechanism == "" {
		return s
	}

	f.refuseKeys("sasl.login.class")
	entry := f.take("sasl.jaas.config")
	module, options, err := parseJAAS(entry.Value)
	if err != nil {
		f.refuse(entry, err.Error())
		return s
	}

	if module != "" && !loginModule.MatchString(module) {
		f.refuse(entry, "only Kafka's PlainLoginModule, ScramLoginModule and OAuthBearerLoginModule, and MSK's IAMLoginModule are supported")
		return s
	}

	switch s.Mechanism {
	case mechOAuth:
		s.OAuth = f.takeOAuth(options)
	case MechanismIAM:
		options.take("awsAddDefaultProviders") // there is no fallback from a role or a profile either way
		s.AWS = calls.AWSConfig{
			Profile: options.take("awsProfileName"), RoleARN: options.take("awsRoleArn"), Region: options.take("awsStsRegion"),
			SessionName: options.take("awsRoleSessionName"), ExternalID: options.take("awsRoleExternalId"),
		}
	default:
		s.Username, s.Password = options.take("username"), secret.Text(options.take("password"))
		if module == "" {
			s.Username, s.Password = f.take("sasl.username").Value, secret.Text(f.take("sasl.password").Value)
		}

		s.delegationToken = s.Mechanism != mechPlain && strings.EqualFold(options.take("tokenauth"), "true")
		if s.Username == "" || s.Password == "" {
			f.refuse(entry, "needs username and password, or else sasl.username and sasl.password; a JAAS file in KAFKA_OPTS is not read")
		}

		if unfinishedLogin.MatchString(s.Username) || unfinishedLogin.MatchString(s.Password.Reveal()) {
			f.warn(f.take("sasl.jaas.config", "sasl.password"), "the username or password is a placeholder, or is in typographic quotes; it is sent as it is")
		}
	}

	for _, name := range slices.Sorted(maps.Keys(options)) {
		switch {
		case harmlessOption.MatchString(name):
			f.warn(entry, "option "+name+" has no effect here")
		case !strings.Contains(entry.Value, " "+name): // it may be the rest of a password
			f.refuse(entry, `has an unsupported option right after a value: write a quote within a value as \\"`)
		default:
			f.refuse(entry, "option "+name+" is not supported with "+s.Mechanism)
		}
	}

	return s
}

// takeMechanism returns "" after a refusal.
func (f *clientFile) takeMechanism() string {
	e := f.take("sasl.mechanism", "sasl.mechanisms")
	mechanism := strings.ToUpper(e.Value)
	if !slices.Contains(mechanisms, mechanism) {
		f.refuse(e, "must be one of "+strings.Join(mechanisms, ", ")+"; Kerberos (GSSAPI, Kafka's default) is not supported")
		return ""
	}

	for _, key := range []string{"sasl.login.callback.handler.class", "sasl.client.callback.handler.class"} {
		switch e := f.take(key); {
		case e.Value == "", handlers[e.Value] == mechanism:
		case handlers[e.Value] == MechanismIAM && mechanism == mechOAuth:
			mechanism = MechanismIAM // MSK's IAM port takes both
		case e.Value == googleHandler:
			f.refuse(e, "Google's login handler is not supported: use sasl.mechanism=PLAIN with a service account's key, or mutual TLS")
			return ""
		default:
			f.refuse(e, "this Java class is not supported with "+mechanism)
			return ""
		}
	}

	return mechanism
}

func (f *clientFile) takeOAuth(options jaasOptions) OAuthConfig {
	const p, kafka = "sasl.oauthbearer.", "org.apache.kafka.common.security.oauthbearer."
	f.refuseKeys(p+"config", p+"assertion.file", p+"assertion.private.key.file", p+"assertion.private.key.pem", "https.ca.pem")
	f.takeChoice(p+"method", "oidc")
	f.takeChoice(p+"grant.type", "client_credentials")
	f.takeChoice(p+"metadata.authentication.type", "none")
	f.takeChoice(p+"jwt.retriever.class", kafka+"DefaultJwtRetriever", kafka+"ClientCredentialsJwtRetriever", kafka+"FileJwtRetriever")
	endpoint := f.take(p + "token.endpoint.url")
	o := OAuthConfig{
		TokenURL:     cmp.Or(endpoint.Value, options.take("oauth.token.endpoint.uri")),
		ClientID:     cmp.Or(f.take(p+"client.credentials.client.id", p+"client.id").Value, options.take("clientId", "oauth.client.id")),
		ClientSecret: secret.Text(cmp.Or(f.take(p+"client.credentials.client.secret", p+"client.secret").Value, options.take("clientSecret", "oauth.client.secret"))),
		Scopes:       strings.Fields(cmp.Or(f.take(p+"scope").Value, options.take("scope", "oauth.scope"))),
		CAFile:       f.findFile(cmp.Or(f.take("https.ca.location").Value, options.take("ssl.truststore.location", "oauth.ssl.truststore.location"))),
		Extensions:   map[string]string{},
	}

	options.take("ssl.truststore.type", "oauth.ssl.truststore.type") // the content tells
	if password := options.take("ssl.truststore.password", "oauth.ssl.truststore.password"); o.CAFile != "" {
		var err error
		o.roots, err = openStore(o.CAFile).readRoots(secret.Text(password))
		f.refuseStore(f.take("https.ca.location", "sasl.jaas.config"), err, "its option ssl.truststore.password")
	}

	for _, pair := range splitList(f.take(p + "extensions").Value) {
		name, value, _ := strings.Cut(pair, "=")
		o.Extensions[name] = value
	}

	for option := range options {
		if name, ok := strings.CutPrefix(option, "extension_"); ok {
			o.Extensions[name] = options.take(option)
		}
	}

	if path, ok := strings.CutPrefix(o.TokenURL, "file:"); ok {
		o.TokenURL, o.TokenFile = "", f.findFile(strings.TrimPrefix(path, "//"))
	}
	if len(o.check()) > 0 {
		f.refuse(endpoint, "OAUTHBEARER needs an https URL with a client id and secret, or the file: URL of a token")
	}

	return o
}
