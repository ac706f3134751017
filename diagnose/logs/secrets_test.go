package logs_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/cputime"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

const secretLine = `2031-03-01 10:00:05,120 WARN [Consumer clientId=a, groupId=g] consumer poll timeout has expired. `

// Nothing that reads as a secret is repeated, whatever it is written in.
func TestSecretsInEveryForm(t *testing.T) {
	for _, secret := range []string{
		`password="a\"HIDEME"`, `password="a\\\"b HIDEME" x`, `password='a\'HIDEME'`, `{"pass":"HIDEME","a":1}`, `"pass": "a\"HIDEME"`,
		`{\"password\":\"HIDE ME\"}`, `dsn=root:HIDEME@tcp(db:3306)/orders`, `root:p@ss/HIDEME@tcp(db:3306)/orders`, `u:HIDEME@unix(/run/x.sock)/a`,
		`a:HIDEME@tcp(h) and b:HIDEME@tcp(h)`, `{"dsn":"a:HIDEME@tcp(h),b:HIDEME@tcp(h)"}`,
		`url=https://user:p@HIDEME@host/x`, `slack xoxb-12345-HIDEME said`, `xapp-1-HIDEME`, `cloned with ghp_HIDEMEHIDEMEHIDEME0123456789`,
		`AKIAHIDEMEHIDEME1234`, `-----BEGIN RSA PRIVATE KEY-----\nHIDEME\n-----END RSA PRIVATE KEY-----`, `-----BEGIN PRIVATE KEY----- HIDEME`,
		`apiKey=HIDEME123`, `apiKey="HIDEME"`, `api-key: HIDEME`, `sent eyJhbGciOiJub25l.eyJIIDEMEzzzzzz.HIDEME`,
	} {
		got := read(t, secretLine+secret+"\n")
		all := fmt.Sprintf("%+v", got)
		if len(got.Findings) != 1 || strings.Contains(all, "HIDEME") || strings.Contains(all, "ME\\\"") {
			t.Errorf("%s: %s", secret, got.Findings[0].Sample)
		}
	}
}

// What only looks like a secret is shown: the name of a request is what a reader
// of a request log looks for.
func TestWhatIsNoSecretIsShown(t *testing.T) {
	for _, plain := range []string{
		`header=RequestHeader(apiKey=FETCH, apiVersion=12)`, `apiKey=OFFSET_COMMIT,`, `"requestApiKey":1,"requestApiKeyName":"FETCH"`, `apiKey: ConsumerGroupHeartbeat`,
		`a:b@host`, `client@tcp-7`, `passed 3 of 4`,
	} {
		if got := read(t, secretLine+plain+"\n").Findings[0].Sample; !strings.HasSuffix(got, plain) {
			t.Errorf("%s: %s", plain, got)
		}
	}
}

// An application's lines may not keep the bot busy: it reads megabytes of them for
// one diagnosis. Two lines of one length are compared, so that a slow machine counts
// for both.
func TestHostileLinesCostLittleMore(t *testing.T) {
	sample.SkipLong(t)
	fillers := []string{" ordinary words", "x:", "a:b@tcp(", "x:@udp("}
	took := make([][]time.Duration, len(fillers))
	for range 15 { // in turn, so that another program's load meets all of them
		for i, filler := range fillers {
			line := "2031-03-01 10:00:05,120 INFO [Consumer clientId=a, groupId=g" + strings.Repeat(filler, 8<<10/len(filler)) +
				"@ Node 1 (sessionId=1, epoch=2): FETCH_SESSION_ID_NOT_FOUND\n"
			took[i] = append(took[i], cputime.Measure(func() { read(t, line) }))
		}
	}
	median := func(d []time.Duration) time.Duration {
		slices.Sort(d)
		return d[len(d)/2]
	}
	plain := median(took[0])
	for i, filler := range fillers[1:] {
		if hostile := median(took[i+1]); hostile > 7*plain {
			t.Errorf("%s…: %s, an ordinary line takes %s", filler, hostile, plain)
		}
	}
}

// A hostile line costs time in proportion to its length. The bound is wide; a
// quadratic pattern takes minutes for this.
func TestRedactionIsLinear(t *testing.T) {
	var d time.Duration
	for _, unit := range []string{`password="\`, `a:b@`, `-----BEGIN PRIVATE KEY-----`, `://`, `xoxb-eyJ.`, `token=token`} {
		d += cputime.Measure(func() { read(t, secretLine+strings.Repeat(unit, 32<<10/len(unit))+"\n") })
	}
	if d > 10*time.Second {
		t.Errorf("took %s", d)
	}
}

func TestErrorsThatRepeatASecret(t *testing.T) {
	for _, message := range []string{
		"Value not specified for key 'HIDEME' in JAAS config", "No suitable driver found for jdbc:oracle:thin:scott/HIDEME@db:1521/x",
		"Invalid value HIDEME. x for configuration ssl.key.password: no", "Invalid value " + strings.Repeat("HIDEME", 400) + " for configuration keyfile",
		"Authorization: Splunk HIDEME", `Authorization: Digest username="a b", response="HIDEME"`, `{"Authorization":["SSWS HIDEME"]}`,
		"INSERT INTO t (a) VALUES ('HIDEME')", "Duplicate entry 'HIDEME' for key 'PRIMARY'", "Struct{a=HIDEME}", `For input string: "HIDEME"`,
		"Failing row contains (1, f(x), HIDEME)", "Key (email)=(HIDEME) already exists", "POST https://hooks.example/HIDEME failed",
	} {
		const head = "2031-03-01 10:00:05,120 ERROR org.apache.kafka.common.KafkaException: "
		for _, before := range []string{head, head + "Failed to construct kafka consumer\nCaused by: java.lang.IllegalArgumentException: "} {
			if all := fmt.Sprintf("%+v", read(t, before+message+"\n")); strings.Contains(all, "HIDEME") || !strings.Contains(all, "***") {
				t.Errorf("%.80s: %s", message, all)
			}
		}
	}
}
