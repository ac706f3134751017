package readkafka

import (
	"crypto/tls"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"golang.org/x/text/encoding/unicode"

	"github.com/kafka-oncall/kafka-oncall/internal/calls"
)

// e2e's TestLogin gives the files of testdata/login to a real broker and to Kafka's own tools.

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startTLSBroker also makes testdata/login the working directory.
func startTLSBroker(t *testing.T, auth tls.ClientAuthType, opts ...kfake.Opt) (c *kfake.Cluster, port string) {
	t.Helper()
	t.Chdir("testdata/login")
	cert, err := tls.LoadX509KeyPair("broker.pem", "broker.pem")
	must(t, err)
	roots, err := loadRoots("ca.pem")
	must(t, err)
	c, err = kfake.NewCluster(append(opts, kfake.NumBrokers(1), kfake.TLS(&tls.Config{Certificates: []tls.Certificate{cert}, ClientCAs: roots, ClientAuth: auth}))...)
	must(t, err)
	t.Cleanup(c.Close)
	return c, strings.TrimPrefix(c.ListenAddrs()[0], "127.0.0.1")
}

func writeProperties(t *testing.T, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "c")
	must(t, os.WriteFile(file, []byte(text), 0o600))
	return file
}

func readText(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(file)
	must(t, err)
	return string(data)
}

func logIn(t *testing.T, address, text string) error {
	t.Helper()
	cfg, err := Config{BootstrapServers: []string{address}, CommandConfig: writeProperties(t, text)}.Resolve()
	must(t, err)
	if shown := fmt.Sprintf("%+v %#v", cfg, cfg); len(cfg.Warnings()) > 0 || strings.Contains(shown, "s3cret") {
		t.Errorf("warnings %q, or a secret in %s", cfg.Warnings(), shown)
	}
	c, err := New(cfg, nil, Options{})
	must(t, err)
	defer c.Close()
	return c.Bootstrap(t.Context())[0]
}

func TestCommandConfigLogsIn(t *testing.T) {
	t.Setenv("BOT_PASSWORD", "scram-s3cret")
	tryFiles := func(t *testing.T, port string, files ...string) {
		for _, file := range files {
			text := readText(t, file)
			windows, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(strings.ReplaceAll(text, "\n", "\r\n"))
			must(t, err)
			for i, variant := range []string{text, "\ufeff" + text, windows} {
				if err := logIn(t, "SSL://localhost"+port, variant); err != nil {
					t.Errorf("%s, variant %d: %v", file, i, err)
				}
			}
		}
	}
	t.Run("mutual TLS", func(t *testing.T) {
		_, port := startTLSBroker(t, tls.RequireAndVerifyClientCert)
		tryFiles(t, port, "mtls-jks.properties", "mtls-pkcs12.properties", "mtls-pem.properties", "mtls-inline.properties", "mtls-librdkafka.conf",
			writeProperties(t, readText(t, "mtls-librdkafka.conf")+"ssl.key.location=client-legacy.key"))
	})
	t.Run("SASL", func(t *testing.T) {
		_, port := startTLSBroker(t, tls.NoClientCert, kfake.EnableSASL(), kfake.Superuser(mechPlain, "bot", `s3cret "a\b;`), kfake.Superuser(mechScram5, "bot", "scram-s3cret"))
		tryFiles(t, port, "sasl-plain.properties", "sasl-scram.properties", "sasl-librdkafka.conf")
	})
}

func TestBrokerIsVerified(t *testing.T) {
	_, port := startTLSBroker(t, tls.NoClientCert)
	const anyName = "\nssl.endpoint.identification.algorithm="
	for _, tc := range []struct{ host, text, want string }{
		{"localhost", "ssl.ca.location=ca.pem", "<nil>"},
		{"localhost", "", "failed to verify"},
		{"127.0.0.1", "ssl.ca.location=ca.pem", "IP SANs"},
		{"127.0.0.1", "ssl.ca.location=ca.pem" + anyName, "<nil>"},
		{"127.0.0.1", "ssl.ca.location=client.pem" + anyName, "unknown authority"},
		{"127.0.0.1", "enable.ssl.certificate.verification=false", "<nil>"},
		{"localhost", "ssl.ca.location=ca.pem\nssl.cipher.suites=TLS_AES_256_GCM_SHA384", "doesn't list"},
	} {
		if err := logIn(t, tc.host+port, "security.protocol=SSL\n"+tc.text); !strings.Contains(fmt.Sprint(err), tc.want) {
			t.Errorf("%+v: %v", tc, err)
		}
	}
	settings, err := Config{TLS: TLSConfig{CAFile: "ca.pem"}}.followTLS(nil)
	must(t, err)
	dial := TLSConfig{ServerName: "other"}.newDialer(0, settings)
	if _, err := dial(t.Context(), "tcp", "127.0.0.1"+port); !strings.Contains(fmt.Sprint(err), "valid for localhost, not other") {
		t.Errorf("another name than the CN: %v", err)
	}
}

func TestCommandConfigNamesKeysAndNoSecret(t *testing.T) {
	t.Chdir("testdata/login")
	jks, sasl, pem, rd := readText(t, "mtls-jks.properties"), readText(t, "sasl-plain.properties"), readText(t, "mtls-pem.properties"), readText(t, "mtls-librdkafka.conf")
	jaas := sasl + "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=bot "
	for _, tc := range []struct {
		text, want string
		refused    bool
	}{
		{"s3cret", "no Kafka client property", true},
		{"security.protocol=s3cret", "c:1: security.protocol: must be", true},
		{`security.protocol="SSL"`, "quotes", true},
		{"security.protocol=SSL # prod", "trailing comment", true},
		{"security.protocol=SASL_SSL", "Kerberos", true},
		{jks + "ssl.keystore.password=s3cret", "check ssl.keystore.password", true},
		{jks + "ssl.truststore.password=s3cret", "check ssl.truststore.password", true},
		{jks + "ssl.truststore.location=trust.p12", "check ssl.truststore.password", true},
		{jks + "ssl.key.password=s3cret", "check ssl.key.password", true},
		{pem + "ssl.key.password=s3cret", "check ssl.key.password", true},
		{rd + "ssl.key.password=s3cret", "check ssl.key.password", true},
		{rd + "ssl.key.location=-----BEGIN PRIVATE KEY----- s3cret", "no private key", true},
		{rd + "ssl.certificate.location=ca.pem", "no certificate matches", true},
		{rd + "ssl.crl.location=crl.pem", "c:6: ssl.crl.location: is not supported", true},
		{jks + "ssl.keystore.location=trust.jks", "no private key", true},
		{jks + "ssl.keystore.location=gone.jks", "gone.jks: no such file", true},
		{jks + "ssl.keystore.type=PKCS11", "ssl.keystore.type", true},
		{jks + "ssl.enabled.protocols=TLSv1.1", "ssl.enabled.protocols", true},
		{sasl + "sasl.login.callback.handler.class=com.example.Vault", "sasl.login.callback.handler.class", true},
		{"security.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER\nsasl.login.callback.handler.class=" + googleHandler, "PLAIN with a service account's key, or mutual TLS", true},
		{jaas + `password="s3cret"`, "semicolon", true},
		{jaas + "\npassword=\"s3cret\";", "continued line", true},
		{jaas + `password="s3cret" other="s3cret";`, "option other", true},
		{jaas + `password="a"s3cret="b";`, "sasl.jaas.config", true},
		{readText(t, "sasl-scram.properties") + "ssl.truststore.password=${env:NEVER_SET}", "NEVER_SET}: is not set", true},
		{"KafkaClient {\n a.b.PlainLoginModule required\n password=\"s3cret\";\n};", "is a JAAS or HOCON file", true},
		{"client.id=a\nsecurity.protocol\u00a0= SSL", "c:2: security.protocol: an invisible character (U+00A0)", true},
		{"client.id=a\n\u200bsasl.password\u00a0s3cret", "c:2: sasl.password: an invisible character (U+200B)", true},
		{jks + `ssl.truststore.location=C:\certs\trust.jks`, "a backslash is an escape", true},
		{jks + `ssl.keystore.password="store-s3cret"`, "check ssl.keystore.password; quotes", true},
		{jaas + `password=“s3cret”;`, "typographic quotes", false},
		{jaas + `password='{{ s3cret }}';`, "sasl.jaas.config: the username or password is a placeholder", false},
		{jks + "ssl.truststore.pasword=s3cret", "c:8: ssl.truststore.pasword: has no effect", false},
		{"sasl.password=s3cret", "as security.protocol is not set", false},
		{"consumer.security.protocol=SSL", "consumer.security.protocol", false},
	} {
		cfg, err := Config{CommandConfig: writeProperties(t, tc.text)}.Resolve()
		if said := fmt.Sprint(err, cfg.Warnings()); (err != nil) != tc.refused || !strings.Contains(said, tc.want) || strings.Contains(said, "s3cret") {
			t.Errorf("want %q (refused: %t), got %s", tc.want, tc.refused, said)
		}
	}
}

func TestCommandConfigReadsTokenLogins(t *testing.T) {
	const module = "sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required "
	oauth := SASLConfig{Mechanism: mechOAuth, OAuth: OAuthConfig{TokenURL: "https://localhost/t", ClientID: "bot", ClientSecret: "x", Scopes: []string{"kafka"}, Extensions: map[string]string{"pool": "p"}}}
	for text, want := range map[string]SASLConfig{
		module + "clientId='bot' /* why */ clientSecret='\\\\170' scope=kafka extension_pool='p' ;":                                       oauth,
		strings.ReplaceAll(" method=oidc client.id=bot client.secret=x scope=kafka extensions=pool=p", " ", "\nsasl.oauthbearer."):        oauth,
		module + "awsProfileName=ops;\nsasl.login.callback.handler.class=software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler": {Mechanism: MechanismIAM, AWS: calls.AWSConfig{Profile: "ops"}},
	} {
		cfg, err := Config{CommandConfig: writeProperties(t, "security.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.token.endpoint.url=https://localhost/t\n"+text)}.Resolve()
		if err != nil || !reflect.DeepEqual(cfg.SASL, want) {
			t.Errorf("%s: %+v, %v", text, cfg.SASL, err)
		}
	}
}

func TestPastedBootstrapServers(t *testing.T) {
	for pasted, want := range map[string]string{
		"PLAINTEXT://a:1, INTERNAL://[::1]:2/,": "[a:1 [::1]:2]",
		"SASL_SSL://a:1":                        "needs TLS",
		"kafka://bot:s3cret@a:1":                "must not hold a user or password",
	} {
		cfg, err := Config{BootstrapServers: []string{pasted}}.Resolve()
		if got := fmt.Sprint(cfg.BootstrapServers, err); !strings.Contains(got, want) {
			t.Errorf("%s: %s", pasted, got)
		}
	}
}
