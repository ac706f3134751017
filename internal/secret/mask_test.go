package secret

import (
	"strings"
	"testing"
)

// recordValues are the forms in which a log line holds a record. HIDEME stands in the data, and KEPT beside it.
var recordValues = []string{
	`KEPT at [Source: (String)"{"mail":"HIDEME@example.com"}"; line: 1, column: 9] KEPT`,
	`KEPT at [Source: (byte[])"{"a":[1],"b":"HIDEME"[truncated 12 bytes]; line: 1, column: 9] KEPT`,
	`KEPT at [Source: (String)\"{\\\"mail\\\":\\\"HIDEME\\\"}\"; line: 1, column: 9] KEPT`,
	`KEPT at [Source: {"mail":"HIDEME"}; line: 1, column: 9] KEPT`,
	`KEPT at [Source: (String)"{"mail":"HIDEME`,
	`KEPT of type int from String "HIDEME": KEPT`,
	`KEPT from String value ('HIDEME'): KEPT`,
	`KEPT Unrecognized token 'HIDEME': was expecting KEPT`,
	`ConsumerRecord(topic = KEPT, serialized key size = 1, headers = RecordHeaders(headers = [HIDEME]), key = HIDEME, value = {"card":"HIDEME"}) KEPT`,
	`ConsumerRecord(topic = KEPT, key = null, value = smile :) HIDEME) KEPT`,
	`ConsumerRecord(topic = KEPT, value = {"a":") (","b":"HIDEME"}) KEPT`,
	`[ConsumerRecord(topic = a, value = HIDEME), ConsumerRecord(topic = KEPT, value = HIDEME)]`,
	`ConsumerRecord(topic = KEPT, key = null, value = {"cut":"HIDEME`,
	`ConsumerRecord(topic='KEPT', offset=1, key=None, value=b'HIDEME', headers=[]) KEPT`,
	`ProducerRecord(topic=KEPT, partition=null, key=a, value=HIDEME, timestamp=null) KEPT`,
	`SinkRecord{kafkaOffset=1} ConnectRecord{topic='KEPT', key=null, value={a={b=HIDEME}}, timestamp=1} KEPT`,
	`KEPT failedMessage=GenericMessage [payload=HIDEME, headers={a=[1]}] KEPT`,
}

func wantMasked(t *testing.T, mask func(string) string, text string) {
	t.Helper()

	got := mask(text)
	if strings.Contains(got, "HIDEME") || strings.Count(got, "KEPT") != strings.Count(text, "KEPT") {
		t.Errorf("%s\nbecomes %s", text, got)
	}
	if again := mask(got); again != got {
		t.Errorf("%s\nbecomes %s the second time", got, again)
	}
}

func TestRecordValuesAreMasked(t *testing.T) {
	for _, text := range recordValues {
		wantMasked(t, Mask, text)
	}

	if got := Mask("Can't deserialize data [[123, 34, -3]] from topic [a]"); strings.Contains(got, "123") {
		t.Errorf("the bytes are in %s", got)
	}
}

func TestTypedSecretsAreMasked(t *testing.T) {
	for _, text := range []string{
		"```panic: dial postgres://app:HIDEME@db:5432/shop: KEPT``` KEPT",
		"KEPT app:HIDEME@db.example.com/shop KEPT",
		"KEPT root:HIDEME@tcp(db:3306)/shop KEPT",
		"KEPT jdbc:oracle:thin:scott/HIDEME@db:1521/x KEPT",
		"KEPT jdbc:sqlserver://db;password=a HIDEME;user=b KEPT",
		"KEPT password=HIDEME KEPT",
		"KEPT password: HIDEME KEPT",
		"KEPT the password is HIDEME2 KEPT",
		"KEPT --password HIDEME KEPT",
		"KEPT curl -u bob:HIDEME KEPT",
		"KEPT Authorization: Splunk HIDEME KEPT",
		"KEPT Bearer HIDEME0123 KEPT",
		"KEPT xoxb-1234-HIDEME KEPT",
		"KEPT hooks.slack.com/services/T1/B1/HIDEME KEPT",
		"KEPT https://example.com/a?key=HIDEME&b=KEPT",
		"```PlainLoginModule required username=\"a\" password=\"HIDEME\";``` KEPT",
		"ScramLoginModule required\n  username=\"KEPT\"\n  password=\"HIDEME\";\nKEPT",
		"KEPT\n-----BEGIN PRIVATE KEY-----\nHIDEME\n-----END PRIVATE KEY-----\nKEPT",
		"insert into t (a) values ('HIDEME')\nKEPT",
		"KEPT [Source: (String)\"{\n  \"mail\": \"HIDEME\"\n}\"; line: 2, column: 1] KEPT",
		"ConsumerRecord(topic = KEPT, value = {\n  \"card\": \"HIDEME\"\n})\nKEPT",
		"ConsumerRecord(topic = KEPT, value = {\"cut\": HIDEME\n\tat a.b.C.d(KEPT.java:1)",
	} {
		wantMasked(t, Mask, text)
	}

	if got := Mask("password: swordfish works"); strings.Contains(got, "swordfish") {
		t.Errorf("a password that is a word stays in %q", got)
	}
}

func TestOrdinaryTextIsNotMasked(t *testing.T) {
	for _, text := range []string{
		"that was my release, ben is rolling it back",
		"we rotated the password: it works again",
		"the password is wrong since 14:00, ask ben@example.com",
		"token-service: restarted it twice",
		"basic authentication fails, and authorization: still denied",
		"see https://grafana.example.com/d/lag?group=orders&from=now-1h and https://example.com/@ben",
		"I looked into the values (helm) and PlainLoginModule is missing",
		"running `orders:1.2@sha256:0a1b2c` with ```max.poll.records=500```",
		"[Source: orders -> Map (1/1)#0] switched from RUNNING to FAILED",
		"at [Source: REDACTED (disabled); line: 1, column: 2]",
		"at a.b.Listener.onRecord(Listener.java:12)",
	} {
		if got := Mask(text); got != text {
			t.Errorf("%s\nbecomes %s", text, got)
		}
	}
}
