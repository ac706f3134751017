package logs

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestFindRecords(t *testing.T) {
	for _, line := range []string{
		"Error deserializing VALUE for partition orders.v1-3 at offset 17. If needed, please seek past the record",
		"Backoff FixedBackOff{interval=0, currentAttempts=10, maxAttempts=9} exhausted for orders.v1-3@17",
		"failed on orders.v1 [3] at offset 17: bad input",
		"failed on orders.v1[3]@17",
		"failed on orders.v1 [3] offset 17",
		"ConsumerRecord(topic = orders.v1, partition = 3, leaderEpoch = 0, offset = 17, CreateTime = 1)",
		"ConsumerRecord(topic='orders.v1', partition=3, offset=17, timestamp=1)",
		"Exception caught during Deserialization, taskId: 0_3, topic: orders.v1, partition: 3, offset: 17",
		"Error converting message value in topic 'orders.v1' partition 3 at offset 17 and timestamp 1",
	} {
		got := findRecords(line)
		isKafkasWord := !strings.HasPrefix(line, "failed on")

		if len(got) != 1 || !got[0].IsIn("orders.v1-3") || got[0].Offset != 17 || (got[0].Partition != "") != isKafkasWord {
			t.Errorf("%q names %v", line, got)
		}
	}

	for _, line := range []string{
		"Offset commit failed on partition orders-3 at offset 17: The request timed out.",
		"Error deserializing VALUE for partition orders-3 at offset 17…",
		"could not mail team-3@17.example.com",
		"failed on orders-3 at offset 99999999999999999999",
	} {
		if got := findRecords(line); len(got) > 0 {
			t.Errorf("%q names %v", line, got)
		}
	}
}

func TestOnlyADeserializerThatRejectsTheBytesBlamesARecord(t *testing.T) {
	const (
		head    = "2031-03-01 10:00:13.120 ERROR shop.Reader - poll failed\n"
		wrapper = head + "org.apache.kafka.common.errors.RecordDeserializationException: Error deserializing VALUE for partition " +
			"orders-3 at offset 17. If needed, please seek past the record to continue consumption.\n"
		serialization = "Caused by: org.apache.kafka.common.errors.SerializationException: "
	)

	for name, c := range map[string]struct {
		trace     string
		malformed int
	}{
		"no cause":         {wrapper, 3},
		"broken JSON":      {wrapper + "Caused by: com.fasterxml.jackson.core.JsonParseException: Unrecognized token 'x'\n", 3},
		"the wrong length": {wrapper + serialization + "Size of data received by IntegerDeserializer is not 4\n", 3},
		"no magic byte":    {wrapper + serialization + "Unknown magic byte!\n", 3},

		"Schema Registry is down": {
			wrapper + serialization + "Error retrieving Avro value schema for id 7\nCaused by: java.net.ConnectException: Connection refused\n", 0,
		},
		"Schema Registry is slow": {
			wrapper + serialization + "Error deserializing Avro message for id 7\nCaused by: java.net.SocketTimeoutException: Read timed out\n", 0,
		},
		"a table is missing":       {wrapper + "Caused by: java.sql.SQLSyntaxErrorException: Table 'schemas' doesn't exist\n", 0},
		"a setting is missing":     {wrapper + "Caused by: java.lang.IllegalArgumentException: Could not resolve placeholder 'kms.key'\n", 0},
		"its class isn't deployed": {wrapper + serialization + "Could not find class shop.Order specified in writer's schema\n", 0},
		"its name is unknown":      {wrapper + "Caused by: java.net.UnknownHostException: registry\n", 0},
		"a trace that was cut":     {wrapper + serialization + "Error retrieving Avro value schema for id 7\n", 0},
		"a class is missing":       {wrapper + "Caused by: java.lang.ClassNotFoundException: shop.Order\n", 0},
		"the deserializer's bug":   {wrapper + "Caused by: java.lang.NullPointerException\n", 0},
		"a database rejects it":    {head + "java.sql.SQLException: insert failed for orders-3 at offset 17\n", 0},
		"the listener has failed":  {"2031-03-01 10:00:13.120 ERROR o.s.k.l.DefaultErrorHandler - Backoff none exhausted for orders-3@17\n", 0},
	} {
		text, err := Read(strings.NewReader(strings.Repeat(c.trace, 3)), Options{Now: time.Date(2031, 3, 1, 11, 0, 0, 0, time.UTC)})
		if err != nil {
			t.Fatal(err)
		}

		var most diagnose.LogRecord
		for _, finding := range text.Findings {
			for _, record := range finding.Records {
				record.Malformed = max(record.Malformed, most.Malformed)
				most = record
			}
		}

		if !most.IsIn("orders-3") || most.Offset != 17 || most.Count != 3 || most.Malformed != c.malformed {
			t.Errorf("%s: %+v, want %d malformed", name, most, c.malformed)
		}
	}
}

func TestEachRecordIsCountedByItself(t *testing.T) {
	var log strings.Builder
	for _, offset := range []string{"17", "18", "18"} {
		log.WriteString("ERROR Error deserializing VALUE for partition orders-3 at offset " + offset + ".\n")
	}

	text, err := Read(strings.NewReader(log.String()), Options{})
	if err != nil || len(text.Findings) != 1 {
		t.Fatalf("%d findings: %v", len(text.Findings), err)
	}

	want := []diagnose.LogRecord{
		{Partition: "orders-3", Checksum: diagnose.SumPartition("orders-3"), Offset: 17, Count: 1, Malformed: 1},
		{Partition: "orders-3", Checksum: diagnose.SumPartition("orders-3"), Offset: 18, Count: 2, Malformed: 2},
	}
	if got := text.Findings[0].Records; !slices.Equal(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestARecordInAStackTraceIsOfTheGroupAboveIt(t *testing.T) {
	const log = "2031-03-01 10:00:13.120 ERROR [Consumer clientId=a, groupId=audit] poll failed\n" +
		"org.apache.kafka.common.errors.RecordDeserializationException: Error deserializing VALUE for partition orders-3 at offset 17.\n"

	text, err := Read(strings.NewReader(log), Options{})
	if err != nil || text.Findings[0].Group != "audit" {
		t.Errorf("%+v: %v", text.Findings, err)
	}
}
