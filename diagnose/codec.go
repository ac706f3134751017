package diagnose

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

const (
	// MaxEvidenceBytes is the size of evidence that every release can read. This one reads [MaxEncodedBytes].
	MaxEvidenceBytes = 32 << 20
	// MaxEncodedBytes bounds what [Encode] writes and what [Decode] reads. An hour of 100 brokers' metrics takes a tenth.
	MaxEncodedBytes = 256 << 20

	// maxIndentedBytes is the size beyond which nobody reads evidence by eye. Indenting would double it.
	maxIndentedBytes = 4 << 20
)

// Encode writes evidence as JSON, sorted, in the present schema. It indents all but large evidence, and refuses
// what is too large for [Decode].
func Encode(e Evidence) ([]byte, error) { return encodeWithin(e, MaxEncodedBytes) }

func encodeWithin(e Evidence, limit int) ([]byte, error) {
	e = e.Sorted()
	e.Schema = SchemaVersion

	compact, err := json.Marshal(e.Packed())
	if err != nil {
		return nil, fmt.Errorf("encoding evidence: %w", err)
	}

	compact = append(compact, '\n')
	if len(compact) > limit {
		return nil, fmt.Errorf("evidence takes more than the limit of %d MB: ask about a shorter time, or about one group", limit>>20)
	}
	if err := checkElements(compact, maxDecodedBytes); err != nil {
		return nil, fmt.Errorf("%w: ask about a shorter time, or about one group", err)
	}

	if len(compact) > maxIndentedBytes {
		return compact, nil
	}

	var indented bytes.Buffer
	if err := json.Indent(&indented, compact, "", " "); err != nil {
		return nil, fmt.Errorf("encoding evidence: %w", err)
	}

	return compactPairs(indented.Bytes()), nil
}

// compactPairs puts each sample on one line: indented, a file of samples would
// be three times as long and harder to read.
func compactPairs(in []byte) []byte {
	lines := bytes.Split(in, []byte("\n"))
	out := make([]byte, 0, len(in)+1)
	for i := 0; i < len(lines); i++ {
		out = append(out, lines[i]...)
		if i+3 < len(lines) && isOpen(lines[i]) && isScalar(lines[i+1]) && isScalar(lines[i+2]) && isClose(lines[i+3]) {
			for range 3 {
				i++
				out = append(out, bytes.TrimSpace(lines[i])...)
			}
		}

		out = append(out, '\n')
	}

	return out[:len(out)-1]
}

func isOpen(b []byte) bool { return string(bytes.TrimSpace(b)) == "[" }

func isClose(b []byte) bool { s := string(bytes.TrimSpace(b)); return s == "]" || s == "]," }

// isScalar recognises a number, or a number spelled as text, alone on its line.
func isScalar(b []byte) bool {
	s := strings.Trim(strings.TrimSuffix(string(bytes.TrimSpace(b)), ","), `"`)
	_, err := strconv.ParseFloat(s, 64)
	return err == nil
}

// Decode reads evidence of this or an earlier schema. Unknown keys are
// ignored, so that a file with an added key still loads; a newer schema is
// refused, since its meaning is not known here. Errors say which line and
// field is wrong. Stored evidence goes through evidencefile.Decode, which also upgrades its log findings.
func Decode(b []byte) (Evidence, error) {
	if len(b) > MaxEncodedBytes {
		return Evidence{}, fmt.Errorf("evidence is %d bytes, more than the limit of %d", len(b), MaxEncodedBytes)
	}
	if err := checkElements(b, maxDecodedBytes); err != nil {
		return Evidence{}, err
	}

	e, err := parseEvidence(b)
	if err != nil {
		return Evidence{}, err
	}

	if err := unpackRecords(e.Groups); err != nil {
		return Evidence{}, err
	}

	e = e.Sorted()
	if err := e.Validate(); err != nil {
		return Evidence{}, err
	}

	return e, nil
}

// parseEvidence reads a valid file of the present schema at the first attempt. Any other
// is read again, schema first, to upgrade it or to say what is wrong.
func parseEvidence(b []byte) (Evidence, error) {
	var current Evidence
	if json.Unmarshal(b, &current) == nil && current.Schema == SchemaVersion {
		return current, nil
	}

	b, err := upgrade(b)
	if err != nil {
		return Evidence{}, err
	}

	var e Evidence
	err = strictJSON(b, &e)

	return e, err
}

// strictJSON decodes exactly one value and locates what is wrong.
func strictJSON(b []byte, into any) error {
	dec := json.NewDecoder(bytes.NewReader(b))
	if err := dec.Decode(into); err != nil {
		return located(b, err)
	}

	if _, err := dec.Token(); !errors.Is(err, io.EOF) {
		return located(b, &trailing{at: dec.InputOffset()})
	}

	return nil
}

type trailing struct{ at int64 }

func (*trailing) Error() string {
	return "something follows the evidence object; one file holds one object"
}

// located adds the line and field to a JSON error.
func located(b []byte, err error) error {
	var syntax *json.SyntaxError
	var wrong *json.UnmarshalTypeError
	var rest *trailing

	switch {
	case errors.As(err, &syntax):
		return fmt.Errorf("evidence, line %d: not valid JSON: %w", lineAt(b, syntax.Offset), err)
	case errors.As(err, &wrong):
		return fmt.Errorf("evidence, line %d, field %s: a %s cannot be read as %s", lineAt(b, wrong.Offset), wrong.Field, wrong.Value, wrong.Type)
	case errors.As(err, &rest):
		return fmt.Errorf("evidence, line %d: %w", lineAt(b, rest.at), err)
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Errorf("evidence, line %d: the file ends too early", lineAt(b, int64(len(b))))
	default:
		return fmt.Errorf("evidence: %w", err)
	}
}

func lineAt(b []byte, offset int64) int {
	offset = max(0, min(offset, int64(len(b))))
	return 1 + bytes.Count(b[:offset], []byte("\n"))
}

// MarshalJSON writes [unix milliseconds, value]. JSON has no NaN and no
// infinity; they are written as text.
func (s Sample) MarshalJSON() ([]byte, error) {
	b := make([]byte, 0, 32)
	b = append(b, '[')
	b = strconv.AppendInt(b, s.T.UnixMilli(), 10)
	b = append(b, ',')

	if math.IsNaN(s.V) || math.IsInf(s.V, 0) {
		b = strconv.AppendQuote(b, strconv.FormatFloat(s.V, 'g', -1, 64))
	} else {
		b = strconv.AppendFloat(b, s.V, 'g', -1, 64)
	}

	return append(b, ']'), nil
}

// UnmarshalJSON reads [unix milliseconds, value]. Most of a file is samples, so
// it is done by hand.
func (s *Sample) UnmarshalJSON(b []byte) error {
	inside, ok := bytes.CutPrefix(b, []byte("["))
	first, second, two := bytes.Cut(bytes.TrimSuffix(inside, []byte("]")), []byte(","))
	if !ok || !two || bytes.ContainsAny(second, ",[") {
		return fmt.Errorf("a sample is [unix milliseconds, value], not %s", short(b))
	}

	ms, err := strconv.ParseFloat(string(bytes.TrimSpace(first)), 64)
	if err != nil || !(math.Abs(ms) <= MaxUnixMilli) {
		return fmt.Errorf("a sample's time is unix milliseconds, not %s", short(first))
	}

	v, err := strconv.ParseFloat(string(bytes.Trim(bytes.TrimSpace(second), `"`)), 64)
	if err != nil {
		return fmt.Errorf("a sample's value is a number, not %s", short(second))
	}

	s.T = time.UnixMilli(int64(ms)).UTC()
	s.V = v

	return nil
}

// MaxUnixMilli is the end of year 9999, the last that JSON times can write.
const MaxUnixMilli = 253402300799999

// short bounds outside text in an error.
func short(b []byte) string {
	const most = 40
	if len(b) > most {
		return strconv.Quote(string(b[:most])) + "…"
	}
	return strconv.Quote(string(b))
}

// targetJSON is the public form of a target: null, not "", where the question
// names nothing.
type targetJSON struct {
	Cluster string  `json:"cluster"`
	Broker  *int32  `json:"broker"`
	Group   *string `json:"group"`
	Topic   *string `json:"topic"`
}

// MarshalJSON writes null for a group or topic that is not named.
func (t Target) MarshalJSON() ([]byte, error) {
	return json.Marshal(targetJSON{t.Cluster, t.Broker, orNull(t.Group), orNull(t.Topic)})
}

// UnmarshalJSON reads null and "" alike.
func (t *Target) UnmarshalJSON(b []byte) error {
	var v targetJSON
	if err := json.Unmarshal(b, &v); err != nil {
		return fmt.Errorf("target: %w", err)
	}

	*t = Target{Cluster: v.Cluster, Broker: v.Broker}
	if v.Group != nil {
		t.Group = *v.Group
	}

	if v.Topic != nil {
		t.Topic = *v.Topic
	}

	return nil
}

func orNull(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}

// Sorted returns the evidence with every list in its documented order and all
// times in UTC, so that paths into it (see [PathOfGroup]) and the diagnosis do
// not depend on the order in which collectors finished. Lists that are already
// in order are shared with the receiver, which is never changed.
func (e Evidence) Sorted() Evidence {
	e.At = e.At.UTC()
	e.Brokers = mapped(Ordered(e.Brokers, func(a, b Broker) int { return cmp.Compare(a.ID, b.ID) }), sortedBroker)
	e.Basics = sortedBasics(e.Basics)
	e.Alert.Metrics = Ordered(e.Alert.Metrics, func(a, b AlertMetric) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.About, b.About)) })
	e.Alert.History = Ordered(e.Alert.History, func(a, b Sample) int { return a.T.Compare(b.T) })
	e.Alert.Peers = Ordered(e.Alert.Peers, func(a, b AlertPeer) int { return cmp.Compare(a.Name, b.Name) })
	e.Groups = mapped(Ordered(e.Groups, func(a, b Group) int { return cmp.Compare(a.ID, b.ID) }), sortedGroup)
	e.OtherLags = Ordered(e.OtherLags, compareLags)
	e.Clients = mapped(Ordered(e.Clients, compareClients), sortedClient)
	e.Watcher.Losses = Ordered(e.Watcher.Losses, compareLosses)
	e.Departures.Losses = Ordered(e.Departures.Losses, compareLosses)
	byBroker := func(a, b CoordinatorGroups) int { return cmp.Compare(a.Broker, b.Broker) }
	e.Departures.StableGroups = Ordered(e.Departures.StableGroups, byBroker)
	e.Watcher.StableGroups = Ordered(e.Watcher.StableGroups, byBroker)
	e.PodList = mapped(Ordered(e.PodList, comparePods), sortedPod)
	e.Exported = sortedExported(e.Exported)
	e.LogText = sortedLogText(e.LogText)
	e.Changes, e.Silence = sortedChanges(e.Changes), sortedSilence(e.Silence)
	e.Connect.Paused = Ordered(e.Connect.Paused, func(a, b PausedConnector) int { return cmp.Compare(a.Name, b.Name) })
	e.Connect.Unsettled, e.Connect.Asked = Ordered(e.Connect.Unsettled, cmp.Compare[string]), Ordered(e.Connect.Asked, cmp.Compare[string])
	e.Connect.Outputs = mapped(Ordered(e.Connect.Outputs, func(a, b ConnectorOutput) int { return cmp.Compare(a.Name, b.Name) }), func(o ConnectorOutput) ConnectorOutput {
		return ConnectorOutput{o.Name, Ordered(o.Topics, cmp.Compare[string]), Ordered(o.Groups, cmp.Compare[string])}
	})
	e.Connect.Failed = Ordered(e.Connect.Failed, func(a, b FailedConnector) int { return cmp.Compare(a.Name, b.Name) })

	return e
}

func compareClients(a, b Client) int {
	return cmp.Or(cmp.Compare(a.ClientID, b.ClientID), cmp.Compare(a.Instance, b.Instance))
}

func compareLosses(a, b Loss) int {
	return cmp.Or(a.By.Compare(b.By), a.After.Compare(b.After),
		cmp.Compare(a.Group, b.Group), cmp.Compare(a.MemberID, b.MemberID))
}

func sortedBroker(b Broker) Broker {
	b.Signals = sortedSignals(b.Signals)
	b.Demand.ByGroup = Ordered(b.Demand.ByGroup, func(x, y GroupDemand) int {
		return cmp.Or(cmp.Compare(y.Members, x.Members), cmp.Compare(x.Group, y.Group))
	})
	b.Demand.ByClient, b.Demand.ByHost = Ordered(b.Demand.ByClient, compareNamed), Ordered(b.Demand.ByHost, compareNamed)
	b.Software, b.SoftwareGone = Ordered(b.Software, compareSoftware), Ordered(b.SoftwareGone, compareSoftware)
	return b
}

func compareNamed(x, y NamedDemand) int {
	return cmp.Or(cmp.Compare(y.Members, x.Members), cmp.Compare(x.Name, y.Name), cmp.Compare(x.Groups, y.Groups))
}

func compareSoftware(x, y Software) int {
	return cmp.Or(cmp.Compare(x.Name, y.Name), cmp.Compare(x.Version, y.Version), cmp.Compare(x.Connections, y.Connections))
}

func sortedClient(c Client) Client {
	c.Signals = sortedSignals(c.Signals)
	return c
}

// sortedSignals sorts the series of each signal by labels and their samples by
// time. The map is copied only if something moves.
func sortedSignals(in map[Signal]Metric) map[Signal]Metric {
	out := in
	copied := false
	for name, m := range in {
		if metricSorted(m) {
			continue
		}

		if !copied {
			out = maps.Clone(in)
			copied = true
		}

		out[name] = sortedMetric(m)
	}

	return out
}

func sortedMetric(m Metric) Metric {
	m.Series = mapped(Ordered(m.Series, compareSeries), func(s Series) Series {
		s.Samples = Ordered(s.Samples, compareSamples)
		return s
	})
	return m
}

func metricSorted(m Metric) bool {
	return slices.IsSortedFunc(m.Series, compareSeries) && !slices.ContainsFunc(m.Series, func(s Series) bool {
		for i := 1; i < len(s.Samples); i++ {
			if s.Samples[i].T.Before(s.Samples[i-1].T) {
				return true
			}
		}

		return false
	})
}

func compareSamples(a, b Sample) int { return a.T.Compare(b.T) }

func compareSeries(a, b Series) int {
	return cmp.Compare(LabelKey(a.Labels, nil), LabelKey(b.Labels, nil))
}

// LabelKey writes labels in a fixed order, without those in skip.
func LabelKey(labels map[string]string, skip map[string]bool) string {
	if len(labels) == 0 {
		return ""
	}

	keys := make([]string, 0, 16)
	size := 0
	for k, v := range labels {
		if !skip[k] {
			keys = append(keys, k)
			size = size + len(k) + len(v) + 2
		}
	}

	slices.Sort(keys)
	var b strings.Builder
	b.Grow(size)

	for _, k := range keys {
		b.WriteString(k)
		b.WriteByte('=')
		b.WriteString(labels[k])
		b.WriteByte(0)
	}

	return b.String()
}

func sortedGroup(g Group) Group {
	g.Diversions = Ordered(g.Diversions, func(a, b Diversion) int { return cmp.Compare(a.Topic, b.Topic) })
	g.Snapshots = mapped(Ordered(g.Snapshots, func(a, b GroupSnapshot) int { return a.At.Compare(b.At) }), func(s GroupSnapshot) GroupSnapshot {
		s.Members = mapped(Ordered(s.Members, func(a, b Member) int { return cmp.Compare(a.ID, b.ID) }), func(m Member) Member {
			m.Partitions = Ordered(m.Partitions, comparePartitions)
			return m
		})
		return s
	})

	g.History.Records = mapped(Ordered(g.History.Records, func(a, b GroupRecord) int {
		return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Generation, b.Generation), a.StateAt.Compare(b.StateAt), cmp.Compare(a.Leader, b.Leader))
	}), func(r GroupRecord) GroupRecord {
		r.Members = sortedMembers(r.Members)
		return r
	})

	g.History.Summary = sortedCommitSummary(g.History.Summary)
	g.History.Elections = Ordered(g.History.Elections, func(a, b CoordinatorElection) int { return a.After.Compare(b.After) })
	g.History.Commits = Ordered(g.History.Commits, func(a, b Commit) int {
		if d := a.At.Compare(b.At); d != 0 {
			return d
		}
		return cmp.Or(comparePartitions(a.TopicPartition, b.TopicPartition), cmp.Compare(a.Offset, b.Offset))
	})

	g.LostMembers = sortedMemberOffsets(g.LostMembers)
	g.Lag = Ordered(g.Lag, func(a, b LagPoint) int { return a.At.Compare(b.At) })
	g.Progress = sortedProgress(g.Progress)
	g.Streams = sortedStreams(g.Streams)
	g.Locks = sortedLocks(g.Locks)

	return g
}

func comparePartitions(a, b TopicPartition) int {
	if a.Topic == b.Topic {
		return cmp.Compare(a.Partition, b.Partition)
	}
	return strings.Compare(a.Topic, b.Topic)
}

// Ordered returns the slice itself when it is in order, else a sorted copy.
func Ordered[T any](s []T, by func(a, b T) int) []T {
	if slices.IsSortedFunc(s, by) {
		return s
	}
	out := slices.Clone(s)
	slices.SortStableFunc(out, by)
	return out
}

// mapped applies f to a copy of the slice; nil stays nil.
func mapped[T any](s []T, f func(T) T) []T {
	if s == nil {
		return nil
	}

	out := make([]T, len(s))
	for i, v := range s {
		out[i] = f(v)
	}

	return out
}

// upgrader turns one schema into the next. It works on the raw object, since
// the types of old schemas are gone.
type upgrader func(map[string]json.RawMessage) error

// upgraders holds, at index n, the step from schema n to n+1. A file of any
// past schema runs through the rest of the table.
func upgraders() []upgrader { return []upgrader{from0} }

// from0 reads the form that was recorded before the first release: the window
// was a Go duration text under "window".
func from0(o map[string]json.RawMessage) error {
	raw, ok := o["window"]
	if !ok {
		return nil
	}

	var text string
	if err := json.Unmarshal(raw, &text); err != nil {
		return fmt.Errorf("field window: %w", err)
	}

	d, err := parseDuration(text)
	if err != nil {
		return fmt.Errorf("field window: %w", err)
	}

	delete(o, "window")
	o["window_seconds"] = json.RawMessage(fmt.Sprint(int(d.Seconds())))

	return nil
}

// upgrade brings a file to the present schema; one of the present schema comes
// back as it is.
func upgrade(b []byte) ([]byte, error) {
	var head struct {
		Schema *int `json:"schema"`
	}

	if err := strictJSON(b, &head); err != nil {
		return nil, err
	}
	if head.Schema == nil {
		return nil, fmt.Errorf("evidence: field schema is missing; is this an evidence file?")
	}

	n := *head.Schema
	switch {
	case n > SchemaVersion:
		return nil, fmt.Errorf("evidence has schema %d, this program knows up to %d: use a newer kafka-oncall", n, SchemaVersion)
	case n < 0:
		return nil, fmt.Errorf("evidence has schema %d; schemas are counted from 0", n)
	case n == SchemaVersion:
		return b, nil
	}

	var o map[string]json.RawMessage
	if err := strictJSON(b, &o); err != nil {
		return nil, err
	}

	for ; n < SchemaVersion; n++ {
		if err := upgraders()[n](o); err != nil {
			return nil, fmt.Errorf("evidence, from schema %d to %d: %w", n, n+1, err)
		}
	}

	o["schema"] = json.RawMessage(fmt.Sprint(SchemaVersion))
	out, err := json.Marshal(o)
	if err != nil {
		return nil, fmt.Errorf("evidence, upgraded: %w", err)
	}

	return out, nil
}

func parseDuration(s string) (time.Duration, error) {
	d, err := time.ParseDuration(s)
	if err != nil {
		return 0, fmt.Errorf("%q is not a duration such as 10m", s)
	}
	return d, nil
}

// The errors of [Evidence.Validate] are bounded in number, and in length, since they quote the file.
const (
	maxValidationErrors = 10
	maxValidationRunes  = 300
)

// Validate checks what the rules rely on. It reports the first faults together, and counts the others.
func (e Evidence) Validate() error {
	var errs []error
	leftOut := 0

	bad := func(format string, args ...any) {
		if len(errs) == maxValidationErrors {
			leftOut++
			return
		}

		text := fmt.Sprintf(format, args...)
		if utf8.RuneCountInString(text) > maxValidationRunes {
			text = fmt.Sprintf("%.*s…", maxValidationRunes, text)
		}
		errs = append(errs, errors.New("evidence, "+text))
	}

	if e.At.IsZero() {
		bad("field at: the moment is missing")
	}

	if w := time.Duration(e.WindowSeconds) * time.Second; w <= 0 || w > MaxWindow {
		bad("field window_seconds: %d is not between 1 and %d", e.WindowSeconds, int(MaxWindow/time.Second))
	}

	seen := map[int32]bool{}
	for _, b := range e.Brokers {
		if b.ID < 0 {
			bad("field brokers: id %d is negative", b.ID)
		}
		if seen[b.ID] {
			bad("field brokers: broker %d is there twice", b.ID)
		}

		seen[b.ID] = true
	}

	ids := map[string]bool{}
	for _, g := range e.Groups {
		if g.ID == "" {
			bad("field groups: a group has no id")
		}
		if ids[g.ID] {
			bad("field groups: group %q is there twice", g.ID)
		}

		ids[g.ID] = true
	}

	e.Exported.validate(bad)
	for _, p := range e.PodList {
		if p.Name == "" {
			bad("field pods: a pod has no name")
		}
	}

	e.LogText.validate(bad)
	e.validateStatuses(bad)

	if leftOut > 0 {
		errs = append(errs, fmt.Errorf("evidence has %d more faults, which are left out", leftOut))
	}

	return errors.Join(errs...)
}

// valid reports whether the status is one of the list, or the zero value.
func (s Status) valid() bool {
	switch s {
	case "", StatusOK, StatusPartial, StatusEmpty, StatusForbidden, StatusTimeout, StatusUnreachable,
		StatusUnsupported, StatusNotExported, StatusSkipped, StatusFailed:
		return true
	default:
		return false
	}
}

type placed struct {
	path   string
	status Status
}

// validateStatuses checks the statuses of the sections.
func (e Evidence) validateStatuses(bad func(format string, args ...any)) {
	check := func(prefix string, statuses []placed) {
		for _, s := range statuses {
			if !s.status.valid() {
				bad("field %s%s: status %q is not known", prefix, s.path, s.status)
			}
		}
	}

	check("", []placed{
		{"alert", e.Alert.Status}, {"target_reading", e.TargetReading.Status}, {"cluster", e.Cluster.Status}, {"metrics", e.Metrics.Status}, {"groups_reading", e.GroupsReading.Status},
		{"exported_groups", e.Exported.Status}, {"watcher", e.Watcher.Status}, {"departures", e.Departures.Status}, {"clients_reading", e.ClientsReading.Status},
		{"pods_reading", e.Pods.Status}, {"logs_reading", e.Logs.Status}, {"connect", e.Connect.Status},
	})

	for _, b := range e.Brokers {
		statuses := []placed{{"identity", b.Identity.Status}, {"slots", b.Slots.Status}, {"demand", b.Demand.Status}}
		for _, signal := range BrokerSignals() {
			if metric, isListed := b.Signals[signal]; isListed {
				statuses = append(statuses, placed{string(signal), metric.Status})
			}
		}

		check(fmt.Sprintf("brokers[%d].", b.ID), statuses)
	}

	for _, g := range e.Groups {
		check("groups["+g.ID+"].", []placed{
			{"reading", g.Status}, {"history", g.History.Status}, {"lag_reading", g.LagReading.Status}, {"progress", g.Progress.Status},
			{"progress.transactions_reading", g.Progress.TransactionsReading.Status}, {"progress.quotas_reading", g.Progress.QuotasReading.Status},
		})
	}
}
