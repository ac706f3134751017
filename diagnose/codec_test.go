package diagnose

import (
	"encoding/json"
	"math"
	"strings"
	"testing"
	"time"
)

const minimal = `{"schema":1,"at":"2026-11-30T02:16:03Z","window_seconds":600,"target":{"cluster":"c","broker":3,"group":null,"topic":null}}`

func TestDecodeErrors(t *testing.T) {
	with := func(old, new string) string { return strings.Replace(minimal, old, new, 1) }
	for _, tt := range []struct{ name, in, want string }{
		{"empty", "", "the file ends too early"},
		{"cut", minimal[:40], "the file ends too early"},
		{"not JSON", "at: today", "line 1: not valid JSON"},
		{"line", "{\n\"schema\":1,\n\"at\": nonsense}", "line 3"},
		{"wrong type", with(`600`, `"ten minutes"`), "field window_seconds: a string cannot be read as int"},
		{"nested", with(`"target"`, `"brokers":[{"id":1,"demand":{"status":"ok","consumers":"x"}}],"target"`), "field brokers.demand.consumers"},
		{"no schema", with(`"schema":1,`, ""), "field schema is missing"},
		{"newer", with(`"schema":1`, `"schema":2`), "use a newer kafka-oncall"},
		{"negative", with(`"schema":1`, `"schema":-1`), "counted from 0"},
		{"two objects", minimal + minimal, "one file holds one object"},
		{"no time", with(`"at":"2026-11-30T02:16:03Z",`, ""), "field at: the moment is missing"},
		{"no window", with(`600`, `0`), "field window_seconds"},
		{"twice", with(`"target"`, `"brokers":[{"id":1},{"id":1}],"target"`), "broker 1 is there twice"},
		{"nameless group", with(`"target"`, `"groups":[{}],"target"`), "a group has no id"},
		{"status", with(`"target"`, `"watcher":{"status":"fine"},"target"`), `field watcher: status "fine" is not known`},
		{"sample", with(`"target"`, `"brokers":[{"id":1,"signals":{"leaders":{"status":"ok","series":[{"samples":[[1,2,3]]}]}}}],"target"`), "a sample is [unix milliseconds, value]"},
		{"sample time", with(`"target"`, `"brokers":[{"id":1,"signals":{"leaders":{"status":"ok","series":[{"samples":[[1e30,2]]}]}}}],"target"`), "a sample's time is unix milliseconds"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			_, err := Decode([]byte(tt.in))
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("error %v, want one with %q", err, tt.want)
			}
			if err != nil && len(err.Error()) > 300 {
				t.Errorf("the error is %d bytes long", len(err.Error()))
			}
		})
	}
}

func TestDecodeBound(t *testing.T) {
	if _, err := Decode(make([]byte, MaxEncodedBytes+1)); err == nil || !strings.Contains(err.Error(), "more than the limit") {
		t.Errorf("error %v", err)
	}
}

func TestEncodeIndentsOnlySmallEvidence(t *testing.T) {
	for size, wantIndented := range map[int]bool{1: true, maxIndentedBytes: false} {
		data, err := Encode(Evidence{Near: []string{strings.Repeat("a", size)}})
		if err != nil {
			t.Fatal(err)
		}

		isIndented := strings.Count(string(data), "\n") > 1
		if isIndented != wantIndented || !strings.HasSuffix(string(data), "}\n") {
			t.Errorf("with %d bytes of text: indented is %v, and it ends in %q", size, isIndented, data[len(data)-5:])
		}
	}
}

func TestEncodeRefusesWhatIsTooLargeToDecode(t *testing.T) {
	_, err := encodeWithin(Evidence{Near: []string{strings.Repeat("a", 1<<20)}}, 1<<20)
	if err == nil || !strings.Contains(err.Error(), "limit of 1 MB: ask about a shorter time") {
		t.Errorf("error %v", err)
	}
}

func TestDecodeTolerates(t *testing.T) {
	e, err := Decode([]byte(strings.Replace(minimal, `"target"`, `"added_later":{"x":1},"target"`, 1)))
	if err != nil || e.WindowSeconds != 600 || *e.Target.Broker != 3 {
		t.Errorf("%+v, %v", e, err)
	}
}

func TestUpgrade(t *testing.T) {
	if len(upgraders()) != SchemaVersion {
		t.Fatalf("%d upgraders for schema %d", len(upgraders()), SchemaVersion)
	}
	old := `{"schema":0,"at":"2026-11-30T02:16:03Z","window":"10m","target":{"cluster":"c"}}`
	e, err := Decode([]byte(old))
	if err != nil || e.WindowSeconds != 600 || e.Schema != SchemaVersion {
		t.Errorf("%+v, %v", e, err)
	}
	if _, err := Decode([]byte(strings.Replace(old, "10m", "soon", 1))); err == nil || !strings.Contains(err.Error(), "from schema 0 to 1: field window") {
		t.Errorf("error %v", err)
	}
}

func TestSampleForms(t *testing.T) {
	for _, v := range []float64{0, 20, -1.5, 1.796001124648e9, math.Inf(1), math.Inf(-1), math.NaN(), math.MaxFloat64} {
		in := Sample{T: time.UnixMilli(1796001124648).UTC(), V: v}
		b, err := json.Marshal(in)
		if err != nil {
			t.Fatal(err)
		}
		var out Sample
		if err := json.Unmarshal(b, &out); err != nil {
			t.Fatal(err)
		}
		if !out.T.Equal(in.T) || out.V != v && !math.IsNaN(v) || math.IsNaN(v) != math.IsNaN(out.V) {
			t.Errorf("%v became %v through %s", in, out, b)
		}
	}
}

func TestTargetIsNullNotEmpty(t *testing.T) {
	id := int32(3)
	b, err := json.Marshal(Target{Cluster: "kafka-prod", Broker: &id})
	if want := `{"cluster":"kafka-prod","broker":3,"group":null,"topic":null}`; err != nil || string(b) != want {
		t.Errorf("%s, want %s", b, want)
	}
	b, _ = json.Marshal(Target{Cluster: "kafka-prod", Group: "orders"})
	if want := `{"cluster":"kafka-prod","broker":null,"group":"orders","topic":null}`; string(b) != want {
		t.Errorf("%s, want %s", b, want)
	}
}
