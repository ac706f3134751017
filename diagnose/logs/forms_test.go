package logs_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

type exportForm struct{ open, record, between, end string }

var exportStart = time.Date(2031, 3, 14, 10, 0, 0, 0, time.UTC)

// write makes n fetch session errors, a minute apart.
func (f exportForm) write(n int) string {
	var records []string
	for i := range n {
		at := exportStart.Add(time.Duration(i) * time.Minute)
		records = append(records, strings.NewReplacer(
			"MSG", "Node 4 was unable to process the fetch request with (sessionId=9, epoch=31): FETCH_SESSION_ID_NOT_FOUND.",
			"ISO", at.Format(time.RFC3339), "MILLIS", strconv.FormatInt(at.UnixMilli(), 10), "CLOCK", at.Format(time.TimeOnly),
			"POD", []string{"web", "mailer-x", "api"}[i%3], "NUMBER", strconv.Itoa(i*i),
		).Replace(f.record))
	}
	return f.open + strings.Join(records, f.between) + f.end
}

var exportForms = map[string]exportForm{
	"stern":             {"", "POD main ISO INFO MSG", "\n", ""},
	"kubectl --prefix":  {"", "[pod/POD/main] ISO MSG", "\n", ""},
	"grep -rn":          {"", "POD.log:NUMBER:ISO INFO MSG", "\n", ""},
	"spark":             {"", "31/03/14 CLOCK INFO FetchSessionHandler: MSG", "\n", ""},
	"csv":               {"time,text\n", `MILLIS,"MSG"`, "\r\n", ""},
	"csv, time last":    {"", `"MSG";ISO`, "\n", ""},
	"csv of json":       {"", `POD,"{""ts"":MILLIS,""msg"":""MSG""}"`, "\n", ""},
	"kibana csv":        {"", `"Mar 14, 2031 @ CLOCK.000",POD,"MSG"`, "\n", ""},
	"stern of json":     {"", `POD main {"time":"ISO","msg":"MSG"}`, "\n", ""},
	"zap console":       {"", "ISO\tinfo\tMSG\t" + `{"pod": "POD"}`, "\n", ""},
	"strings":           {"[", `"ISO MSG"`, ",", "]"},
	"cloudwatch":        {`{"events": [`, `{"timestamp": MILLIS, "message": "MSG"}`, ", ", `], "next": null}`},
	"google cloud":      {"[", `{"jsonPayload":{"message":"MSG"},"timestamp":"ISO"}`, ",", "]"},
	"elasticsearch":     {`{"took":3,"hits":{"hits":[`, `{"_source":{"@timestamp":"ISO","message":"MSG"},"sort":[1]}`, ",", "]}}"},
	"java.util.logging": {"", "Mar 14, 2031 CLOCK a.b.Fetcher handle\nINFO: MSG", "\n", ""},
	"log4j2":            {"", `{"instant":{"epochSecond":MILLIS},"message":"MSG"}`, "\n", ""},
	"opentelemetry":     {"", `{"timeUnixNano":"MILLIS000000","body":{"stringValue":"MSG"}}`, "\n", ""},
	"azure":             {"[", `{"TimeGenerated":"ISO","LogMessage":"MSG"}`, ",", "]"},
	"logs insights":     {`{"results":[`, `[{"field":"@timestamp","value":"ISO"},{"field":"@message","value":"MSG"}]`, ",", "]}"},
	"loki":              {`{"data":{"result":[{"stream":{},"values":[`, `["MILLIS000000","MSG"]`, ",", "]}]}}"},
}

func TestEveryRecordCounts(t *testing.T) {
	const n = 150 // longer than the read buffer
	for name, form := range exportForms {
		if testing.Short() && !sample.Has(name, 4) {
			continue
		}
		texts := []string{form.write(n)}
		if indented := new(bytes.Buffer); json.Indent(indented, []byte(texts[0]), "", "  ") == nil {
			texts = append(texts, indented.String())
		}
		for _, text := range texts {
			d, e := classify(t, text)
			if got := e.LogText; got.Recognised != n || !got.From.Equal(exportStart) || got.To.Sub(got.From) != (n-1)*time.Minute || got.Gaps.String() != "" || d.Primary().Class != diagnose.CacheThrash {
				t.Errorf("%s: %s, %d records from %s to %s; %s", name, d.Primary().Class, got.Recognised, got.From, got.To, got.Gaps)
			}
		}
	}
}

// stampForms are spellings of 2031-03-14 18:05 UTC, with their seconds.
var stampForms = map[string]int{
	"Mar 14, 2031 @ 18:05:09.000": 9, "March 14th 2031, 18:05:09.000": 9, "Mar 14, 2031 6:05:09 PM": 9, "03/14/2031 06:05:09 PM": 9,
	"3/14/31 18:05": 0, "14/03/2031 18:05:09": 9, "14.03.2031, 18:05:09": 9, "14-Mar-2031 18:05:09.000": 9, "[14/Mar/2031:23:35:09 +0530]": 9,
	"Fri Mar 14 19:05:09 CET 2031": 9, "2031-03-14 14:35:09.000 -03:30": 9, "I20310314 18:05:09.000000": 9, "2031.03.14 18:05:09": 9, "1931277909": 9,
	"2031-03-14 20:05:09+02": 9, "2031-03-14 20:05:09:000 +0200": 9, "2031年03月14日 18:05:09": 9, "20310314T180509Z": 9, "20310314180509000": 9,
}

func TestStamps(t *testing.T) {
	for stamp, second := range stampForms {
		got := read(t, stamp+" WARN "+pollLine)
		if want := time.Date(2031, 3, 14, 18, 5, second, 0, time.UTC); !got.To.Equal(want) || got.Gaps.String() != "" {
			t.Errorf("%s: %s; %s", stamp, got.To, got.Gaps)
		}
	}
	if got := read(t, "31/03/2031 23:59:00 "+pollLine+"\n01/04/2031 00:01:00 "+pollLine); got.To.Sub(got.From) != 2*time.Minute || got.Gaps.String() != "" {
		t.Errorf("an earlier date shows the order: %s to %s; %s", got.From, got.To, got.Gaps)
	}
}

func TestNoBreakSpacesAreSpaces(t *testing.T) {
	if got := read(t, strings.ReplaceAll(pollLine, " ", "\u00a0")); got.Recognised != 1 {
		t.Errorf("%+v", got)
	}
}

func TestLinesWithoutStampsHaveNoDuration(t *testing.T) {
	d, _ := classify(t, exportForm{record: "MSG", between: "\n"}.write(9))
	if got := d.Primary().Summary; !strings.Contains(got, "9 FETCH_SESSION_ID_NOT_FOUND. ") {
		t.Error(got)
	}
}

func pack(text string) string {
	var b strings.Builder
	z := gzip.NewWriter(&b)
	io.WriteString(z, text)
	z.Close()
	return b.String()
}

func readPacked(in string, most int64) (diagnose.LogText, error) {
	b, err := logs.Unzipped(strings.NewReader(in), most)
	if err != nil {
		return diagnose.LogText{}, err
	}
	return logs.Read(b, logs.Options{Now: testNow, MaxLine: 2000})
}

func TestGapsAreSaid(t *testing.T) {
	packed, record := pack(pollLine+"\n\n"+strings.Repeat("INFO fine\n", 99)), `{"msg":"`+pollLine+`"}`
	for _, c := range []struct{ in, want string }{
		{packed[:len(packed)-12], "ends early"},
		{"[" + record + `,{"msg":"ha`, "ends early"},
		{strings.Repeat("x", 50000) + "\n" + pollLine, "1 line over the length limit"},
		{`[{"msg":"` + strings.Repeat("x", 50000) + `","a":[{}]},` + record + "]", "1 line over the length limit"},
		{`[{"a":` + strings.Repeat("[", 500) + strings.Repeat("]", 500) + "}," + record + "]", "nested too deeply"},
		{"03/04/2031 10:00:00 " + pollLine, "03/04/2031 is (ambiguous; read month first)"},
	} {
		text, err := readPacked(c.in, 1<<20)
		f := rules.Classify(logs.Evidence(text, testNow), diagnose.DefaultLimits()).Primary()
		if err != nil || f.Class != diagnose.PollInterval || !strings.Contains(f.Missing[0], c.want) {
			t.Errorf("%s: %v, %s, %q", c.want, err, f.Class, f.Missing)
		}
	}
}

func TestUnpackedSize(t *testing.T) {
	sample.SkipLong(t)
	const size = 4 << 20
	packed := pack(strings.Repeat("x", size))
	for _, c := range []struct {
		members int
		most    int64
		want    error
	}{{1, size, nil}, {1, size - 1, logs.ErrTooLarge}, {100, 1 << 40, logs.ErrTooLarge}} {
		if _, err := readPacked(strings.Repeat(packed, c.members), c.most); !errors.Is(err, c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

// Whatever one record of an export holds, the next one is read.
func FuzzExport(f *testing.F) {
	f.Add(`a "]}, \`)
	f.Add("{\"a\":[{\n")
	f.Fuzz(func(t *testing.T, message string) {
		raw, _ := json.Marshal([]map[string]string{{"message": message}, {"message": "WARN " + pollLine}})
		if got := read(t, string(raw)); got.Recognised == 0 || got.Gaps.Truncated {
			t.Errorf("%s: %+v", raw, got)
		}
	})
}

// BenchmarkScale reads a log and one ten times as long. A tenth of the records are errors with
// ever new names; live-MB is the heap at the end, with the reader still alive.
func BenchmarkScale(b *testing.B) {
	for _, form := range [][3]string{{"lines", "", "%s\n"}, {"export", "[", `{"message":%q},`}} {
		for _, records := range []int{200_000, 2_000_000} {
			if testing.Short() && records > 200_000 {
				break
			}
			b.Run(fmt.Sprint(form[0], "/", records), func(b *testing.B) {
				var r *logs.Reader
				for b.Loop() {
					r = logs.NewReader(logs.Options{Now: testNow})
					if err := r.Add(io.MultiReader(strings.NewReader(form[1]), &generatedLog{format: form[2], left: records})); err != nil {
						b.Fatal(err)
					}
				}
				var m runtime.MemStats
				runtime.GC()
				runtime.ReadMemStats(&m)
				b.ReportMetric(float64(m.HeapAlloc)/1e6, "live-MB")
				b.SetBytes(r.Text().Bytes)
			})
		}
	}
}

type generatedLog struct {
	bytes.Buffer
	format string
	left   int
}

func (g *generatedLog) Read(p []byte) (int, error) {
	for ; g.left > 0 && g.Len() < len(p); g.left-- {
		line := fmt.Sprintf("INFO [http-%d] shop.Orders - handled request /api/v1/orders/%d", g.left%50, g.left)
		if g.left%10 == 0 {
			line = fmt.Sprintf("WARN [Consumer clientId=c%d, groupId=g] %s", g.left, []string{pollLine, refusedLine, "odd"}[g.left%3])
		}
		fmt.Fprintf(g, g.format, "2031-03-01 10:00:00,221 "+line)
	}
	return g.Buffer.Read(p)
}
