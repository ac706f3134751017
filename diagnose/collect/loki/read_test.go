package loki

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
)

const (
	memberQuery    = `{namespace="{{member_namespace}}"} | pod="{{member_pod}}"`
	podLabelQuery  = `{namespace="{{member_namespace}}", pod="{{member_pod}}"}`
	namespaceQuery = `{namespace="shop"}`
	pollTimeout    = "[Consumer clientId=a, groupId=g] consumer poll timeout has expired."
)

func lost(losses ...Loss) func(context.Context) []Loss {
	return func(context.Context) []Loss { return losses }
}

// logStore stands in for Loki. It has the lines of one namespace, oldest first, and heeds a query's pod, span, limit
// and direction.
type logStore []storedLine

type storedLine struct {
	at           time.Time
	origin, text string
}

func (store logStore) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	start, _ := strconv.ParseInt(r.FormValue("start"), 10, 64)
	end, _ := strconv.ParseInt(r.FormValue("end"), 10, 64)
	limit, _ := strconv.Atoi(r.FormValue("limit"))
	query := r.FormValue("query")

	lines := slices.DeleteFunc(slices.Clone(store), func(line storedLine) bool {
		namesIt := strings.Contains(query, `namespace="shop"`) && strings.Contains(query, `pod="`+line.origin+`"`)
		isOtherPod := strings.Contains(query, "pod=") && !namesIt

		return isOtherPod || line.at.UnixNano() < start || line.at.UnixNano() >= end
	})

	if r.FormValue("direction") == "backward" {
		slices.Reverse(lines)
	}

	var results []string
	for _, line := range lines[:min(limit, len(lines))] {
		text, _ := json.Marshal(line.text)
		results = append(results, fmt.Sprintf(`{"stream":{"pod":%q},"values":[["%d",%s]]}`, line.origin, line.at.UnixNano(), text))
	}

	fmt.Fprintf(w, `{"data":{"resultType":"streams","result":[%s]}}`, strings.Join(results, ","))
}

func newClient(t *testing.T, handler http.Handler, cfg Config) *Client {
	t.Helper()

	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	cfg.URL = server.URL

	client, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}

	return client
}

func (store logStore) read(t *testing.T, cfg Config, losses ...Loss) Result {
	t.Helper()

	return newClient(t, store, cfg).Read(t.Context(), lokiQuestion("g"), lost(losses...), time.Now)
}

func minutesAgo(n int) time.Time { return lokiAt.Add(-time.Duration(n) * time.Minute) }

func TestMemberPlaceholdersAreTheLostMembersPods(t *testing.T) {
	store := logStore{{minutesAgo(7), "a-0", pollTimeout}, {minutesAgo(5), "a-1", pollTimeout}, {minutesAgo(3), "exporter-0", pollTimeout}}
	losses := []Loss{{minutesAgo(5), "a-1", "shop"}, {minutesAgo(6), "a-1", "shop"}, {At: minutesAgo(6)}, {minutesAgo(7), "a-0", "shop"}}

	question := lokiQuestion("g")
	question.Trigger = &diagnose.Trigger{Labels: map[string]string{"pod": "exporter-0"}}

	for query, want := range map[string][]string{
		memberQuery:                         {"a-0", "a-1"},
		podLabelQuery:                       {"a-0", "a-1"},
		`{namespace="shop", pod="{{pod}}"}`: {"exporter-0"},
	} {
		var origins []string
		for _, line := range newClient(t, store, Config{Queries: []string{query}}).Read(t.Context(), question, lost(losses...), time.Now).Text.Findings {
			origins = append(origins, line.Origin)
		}

		if !slices.Equal(origins, want) {
			t.Errorf("%s read %v, want %v", query, origins, want)
		}
	}
}

func TestAnUnknownPodIsAGapInTheReading(t *testing.T) {
	store := logStore{{minutesAgo(5), "a-0", pollTimeout}}
	cfg := Config{Queries: []string{namespaceQuery, memberQuery}}

	if got := store.read(t, cfg, Loss{At: minutesAgo(5)}).Reading; got.Status != diagnose.StatusPartial || !strings.Contains(got.Error, "pod") {
		t.Errorf("with a loss: %+v", got)
	}
	if got := store.read(t, cfg).Reading; !got.OK() {
		t.Errorf("without a loss: %+v", got)
	}
}

func TestALineThatTwoQueriesFindCountsOnce(t *testing.T) {
	store := logStore{{minutesAgo(5), "a-0", pollTimeout}}

	got := store.read(t, Config{Queries: []string{namespaceQuery, memberQuery}}, Loss{minutesAgo(5), "a-0", "shop"}).Text
	if len(got.Findings) != 1 || got.Findings[0].Count != 1 {
		t.Errorf("%+v", got.Findings)
	}
}

func TestABusyLogIsReadAroundTheLoss(t *testing.T) {
	lostAt := minutesAgo(6)

	var store logStore
	for at := minutesAgo(10); at.Before(lokiAt); at = at.Add(time.Second) {
		text := "INFO stored an order"
		if at.Sub(lostAt).Abs() == 20*time.Second {
			text = pollTimeout
		}

		store = append(store, storedLine{at, "a-0", text})
	}

	for _, query := range []string{memberQuery, namespaceQuery} {
		got := store.read(t, Config{Queries: []string{query}, MaxLines: 50}, Loss{lostAt, "a-0", "shop"})
		if got.Reading.Status != diagnose.StatusPartial || len(got.Text.Findings) != 1 || got.Text.Findings[0].Count != 2 {
			t.Errorf("%s: %+v", query, got)
		}
	}
}

func TestOnlyAnUnfilteredLogKeepsItsOutline(t *testing.T) {
	store := logStore{{minutesAgo(5), "a-0", `Exception in thread "main" java.lang.IllegalStateException: no database`}}

	for query, entries := range map[string]int{
		memberQuery:                           1,
		podLabelQuery:                         1,
		namespaceQuery:                        1,
		memberQuery + ` | container!="proxy"`: 1,
		namespaceQuery + `|k8s_pod_name =~ "a-.*"`:  1,
		podLabelQuery + ` |= "}"`:                   0,
		memberQuery + ` |= "main"`:                  0,
		memberQuery + ` != "INFO"`:                  0,
		memberQuery + ` | detected_level="error"`:   0,
		memberQuery + ` and detected_level="error"`: 0,
	} {
		got := store.read(t, Config{Queries: []string{query}}, Loss{minutesAgo(4), "a-0", "shop"}).Text.Outline
		if len(got) != entries {
			t.Errorf("%s: %+v", query, got)
		}
	}
}

func TestNoLineGetsItsGroupFromAnotherPod(t *testing.T) {
	store := logStore{
		{minutesAgo(6), "a-0", "INFO [main] " + pollTimeout},
		{minutesAgo(5), "b-0", "ERROR [main] org.apache.kafka.clients.consumer.CommitFailedException: Commit cannot be completed since the group has already rebalanced"},
	}

	got := store.read(t, Config{Queries: []string{namespaceQuery}}).Text.Findings
	if len(got) != 2 || got[1].Kind != diagnose.LogCommitFailed || got[1].Group != "" {
		t.Errorf("%+v", got)
	}
}

func TestWhatIsSlowCostsTheOtherQueriesNothing(t *testing.T) {
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.FormValue("query"), "slow") {
			<-r.Context().Done()
			return
		}

		logStore{{minutesAgo(5), "a-0", pollTimeout}}.ServeHTTP(w, r)
	})

	neverKnown := func(ctx context.Context) []Loss {
		<-ctx.Done()
		return nil
	}

	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Second)
	defer cancel()

	got := newClient(t, handler, Config{Queries: []string{`{app="slow"}`, memberQuery, namespaceQuery}}).Read(ctx, lokiQuestion("g"), neverKnown, time.Now)
	if len(got.Text.Findings) != 1 || !strings.Contains(got.Reading.Error, "2 of 3 queries failed") {
		t.Errorf("%+v", got)
	}
}

func TestAPodOfTheSameNameInAnotherNamespaceIsLeftOut(t *testing.T) {
	for namespace, want := range map[string]int{"shop": 1, "staging": 0} {
		answer := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"data":{"resultType":"streams","result":[{"stream":{"namespace":%q,"pod":"a-0"},"values":[["%d",%q]]}]}}`,
				namespace, minutesAgo(5).UnixNano(), pollTimeout)
		})

		client := newClient(t, answer, Config{Queries: []string{`{app="a"}`}})
		found := client.Read(t.Context(), lokiQuestion("g"), lost(Loss{minutesAgo(5), "a-0", "shop"}), time.Now).Text.Findings

		if len(found) != want || (want > 0 && !found[0].OriginIsPod) {
			t.Errorf("in %s: %+v", namespace, found)
		}
	}
}

func TestAPlaceholderMayHaveSpaces(t *testing.T) {
	store := logStore{{minutesAgo(5), "a-0", pollTimeout}}
	query := `{namespace="{{ member_namespace }}", pod="{{ member_pod}}"} | line_format "{{ __line__ }}"`

	if got := store.read(t, Config{Queries: []string{query}}, Loss{minutesAgo(5), "a-0", "shop"}); len(got.Text.Findings) != 1 {
		t.Errorf("%+v", got)
	}
}

func TestALineFromLokiComesWithACommandThatPrintsIt(t *testing.T) {
	body := streams(
		[2]string{"1930125660000000000", "ERROR odd\njava.lang.IllegalStateException: a\r\n\tat a.b.C.d(C.java:1)"},
		[2]string{"1930125661500000000", "ERROR write failed: No space left on device"},
	)
	serve := func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, body) }

	evidence := logs.Evidence(readLoki(t, serve, Config{Queries: []string{`{app="{{group}}"}`}}, lokiQuestion("it's")).Text, lokiAt)
	citation := facts.CiteLog(&evidence, 1, "no space")

	const want = `logcli query --forward --limit=200 --from=2031-03-01T10:01:01.5Z --to=2031-03-01T10:01:02.5Z '{app="it'\''s"}'`
	if citation.Source != want || citation.Value != "no space, in Loki's log" {
		t.Errorf("got %+v", citation)
	}
}

func TestAnEmptyLogIsAGapInTheReading(t *testing.T) {
	const brokersQuery = `{app="kafka"} |= "{{group}}"`

	loss := Loss{minutesAgo(5), "a-0", "shop"}
	ofBroker := logStore{{minutesAgo(5), "kafka-0", "INFO Stabilized group g generation 2"}}

	for name, c := range map[string]struct {
		store  logStore
		losses []Loss
		status diagnose.Status
		error  string
	}{
		"only the broker has lines": {ofBroker, []Loss{loss}, diagnose.StatusPartial, "Loki has no lines for loki.queries[1]"},
		"nobody has lines":          {nil, []Loss{loss}, diagnose.StatusEmpty, "Loki has no lines for loki.queries[1]"},
		"a filter finds nothing":    {nil, nil, diagnose.StatusEmpty, ""},
		"the pod has lines":         {logStore{{minutesAgo(6), "a-0", pollTimeout}}, []Loss{loss}, diagnose.StatusOK, ""},
	} {
		got := c.store.read(t, Config{Queries: []string{brokersQuery, memberQuery}}, c.losses...).Reading
		if got.Status != c.status || got.Error != c.error {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestASelectorNeedsLabelsThatLokiHas(t *testing.T) {
	for query, want := range map[string]string{
		memberQuery:                               "",
		podLabelQuery:                             "Loki has no label pod",
		`{ namespace = "shop", app =~ "a|b" }`:    "Loki has no label app",
		"{app=`kafka`}":                           "Loki has no label app",
		`{namespace="shop", app!="a", pod=""}`:    "",
		`{namespace="shop", app=~".*"}`:           "",
		`{namespace="a\", app=\"b"} |= "c=\"d\""`: "",
	} {
		got := newClient(t, logStore{}, Config{Queries: []string{query}}).TryQueries(t.Context(), lokiAt, []string{"namespace"})[0]
		if got.Error != want || got.OK() != (want == "") {
			t.Errorf("%s: %+v", query, got)
		}
	}
}

func TestASidecarHidesNoSilence(t *testing.T) {
	began := minutesAgo(6)
	frozeAt, wokeAt := began.Add(10*time.Second), began.Add(70*time.Second)

	stream := func(container string, at time.Time, text string) string {
		return fmt.Sprintf(`{"stream":{"namespace":"shop","pod":"a-0","container":%q},"values":[["%d",%q]]}`, container, at.UnixNano(), text)
	}

	results := []string{stream("app", wokeAt, pollTimeout)}
	for at := began; at.Before(wokeAt); at = at.Add(time.Second) {
		results = append(results, stream("proxy", at, "GET /ready 200"))
		if !at.After(frozeAt) {
			results = append(results, stream("app", at, "INFO stored an order"))
		}
	}

	serve := func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"data":{"resultType":"streams","result":[%s]}}`, strings.Join(results, ","))
	}
	got := readLoki(t, serve, Config{Queries: []string{namespaceQuery}}, lokiQuestion("g")).Text

	if len(got.Findings) != 1 || len(got.Outline) != 1 {
		t.Fatalf("%+v", got)
	}
	if line := got.Findings[0]; line.Origin != "a-0" || !line.OriginIsPod || !line.Place.At.Equal(wokeAt) {
		t.Errorf("the line is %+v", line)
	}

	silence := got.Outline[0]
	isFreeze := silence.Kind == diagnose.LogSilence && silence.First.Equal(frozeAt) && silence.Last.Equal(wokeAt)
	if !isFreeze || silence.Origin != "a-0" || !silence.OriginIsPod {
		t.Errorf("the outline has %+v", silence)
	}
}
