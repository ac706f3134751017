package calls

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/awstest"
)

func TestRoleCredentialsAreRenewedEarly(t *testing.T) {
	awstest.Isolate(t)
	file := filepath.Join(t.TempDir(), "config")
	const profile = `[profile bot]
credential_process = echo '{"Version":1,"AccessKeyId":"MADEUP","SecretAccessKey":"made-up","Expiration":"2999-01-01T00:00:00Z"}'
`
	if err := os.WriteFile(file, []byte(profile), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("AWS_CONFIG_FILE", file)
	issuedUntil := time.Date(2999, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, c := range []AWSConfig{{RoleARN: awstest.RoleARN}, {Profile: "bot"}} {
		provider, err := NewAWSProvider(c)
		if err != nil {
			t.Fatal(err)
		}
		got, err := provider.Retrieve(t.Context())
		if err != nil || issuedUntil.Sub(got.Expires) != 5*time.Minute {
			t.Errorf("%+v: kept until %s, error %v", c, got.Expires, err)
		}
	}
}
