package diagnose

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

// listStormRecords has 100 records of 250 members, each with a change of every kind.
func listStormRecords(start time.Time) (records []GroupRecord) {
	var members []RecordMember
	for i := range int32(250) {
		members = append(members, RecordMember{ID: fmt.Sprint("m", 1000+i), Partitions: []TopicPartition{{"a", i}}})
	}

	for i := range int32(100) {
		at := start.Add(time.Duration(i) * time.Second)

		members = append(slices.Clone(members[1:]), RecordMember{ID: fmt.Sprint("n", 1000+i)})
		members[10].Partitions = nil
		members[20].Partitions = []TopicPartition{{"a", 1}, {"a", 2}, {"b", i}}
		members[30].Epoch = i
		members[40].StateAt = at
		members[50].State = MemberUnrevoked

		records = append(records, GroupRecord{At: at, Generation: i, Members: members})
	}

	return records
}

func TestManyRecordsAreStoredAsChanges(t *testing.T) {
	at := time.Date(2026, 11, 30, 0, 0, 0, 0, time.UTC)
	evidence := Evidence{Schema: SchemaVersion, At: at, WindowSeconds: 600, Groups: []Group{{ID: "g"}}}
	evidence.Groups[0].History.Records = listStormRecords(at)

	plain, _ := json.Marshal(evidence)
	packed, _ := json.Marshal(evidence.Packed())
	if len(packed) > len(plain)/10 {
		t.Errorf("%d bytes are packed to %d", len(plain), len(packed))
	}

	read, err := Decode(packed)
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(read.Groups[0].History.Records, listStormRecords(at)) {
		t.Error("the records came back changed")
	}

	damaged := strings.Replace(string(packed), `"removed":[0`, `"removed":[250`, 1)
	if _, err := Decode([]byte(damaged)); err == nil || !strings.Contains(err.Error(), "history.records[1].changes: an index names no member") {
		t.Errorf("error %v", err)
	}
}
