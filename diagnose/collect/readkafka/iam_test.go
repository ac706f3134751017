package readkafka

import (
	"crypto/tls"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/awstest"
)

func TestIAMLogin(t *testing.T) {
	const file = `security.protocol = SASL_SSL
ssl.truststore.location = trust.jks
sasl.mechanism = AWS_MSK_IAM
sasl.client.callback.handler.class = software.amazon.msk.auth.iam.IAMClientCallbackHandler
sasl.jaas.config = software.amazon.msk.auth.iam.IAMLoginModule required %s;`
	const right = "secret-" + awstest.UserKey
	for _, tc := range []struct{ name, options, secret, key, want string }{
		{"environment", "", right, awstest.UserKey, "<nil>"},
		{"role", `awsRoleArn="` + awstest.RoleARN + `"`, right, awstest.RoleKey, "<nil>"},
		{"role alone", `awsRoleArn="` + awstest.RoleARN + `" awsAddDefaultProviders="false"`, right, awstest.RoleKey, "<nil>"},
		{"role refused", `awsRoleArn="` + awstest.RoleARN + `2"`, right, awstest.RoleKey, "(AccessDenied)"},
		{"wrong secret", "", "wrong", awstest.UserKey, "SASL_AUTHENTICATION_FAILED"},
		{"no credentials", "", "", awstest.UserKey, "no AWS credentials"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			awstest.Isolate(t)
			t.Setenv("AWS_SECRET_ACCESS_KEY", tc.secret)
			broker, port := startTLSBroker(t, tls.NoClientCert)
			broker.Control(func(req kmsg.Request) (kmsg.Response, error, bool) {
				broker.KeepControl()
				switch req := req.(type) {
				case *kmsg.SASLHandshakeRequest:
					return req.ResponseKind(), nil, req.Mechanism == MechanismIAM
				case *kmsg.SASLAuthenticateRequest:
					resp := &kmsg.SASLAuthenticateResponse{Version: req.Version, SASLAuthBytes: []byte("{}")}
					if !awstest.VerifyLogin(req.SASLAuthBytes, "localhost", tc.key) {
						resp.ErrorCode = kerr.SaslAuthenticationFailed.Code
					}
					return resp, nil, true
				}
				return nil, nil, false
			})
			if err := logIn(t, "localhost"+port, fmt.Sprintf(file, tc.options)); !strings.Contains(fmt.Sprint(err), tc.want) {
				t.Errorf("got %v, want %s", err, tc.want)
			}
		})
	}
}
