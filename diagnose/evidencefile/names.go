package evidencefile

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

// Names replaces the names of a house by made-up words, the same name by the same word
// wherever it stands: in a group, the client ids made from it, its pods and topics. What
// rules read from a name stays: its length, its numbers, the hashes of pods, and words
// that Kafka's own tools put there. So the verdict stays the same.
type Names struct {
	words, addresses map[string]string
	used             map[string]bool
	random           *rand.Rand
	// as replaces one name, and within the names in a sentence.
	as, within func(string) string
	// drops empties what may hold more than names.
	drops bool
}

// NewNames returns one that has replaced nothing yet. Evidence that belongs together
// needs the same one.
func NewNames() *Names {
	n := &Names{
		words: map[string]string{}, addresses: map[string]string{}, used: map[string]bool{},
		random: rand.New(rand.NewPCG(1, 2)), //nolint:gosec // the words only have to differ
	}

	n.as = n.Name
	n.within = n.Text
	n.drops = true

	return n
}

// Rename writes into e what as makes of each name, and then what within makes of each
// sentence, query and link.
func Rename(e *diagnose.Evidence, as, within func(string) string) {
	nameLoggedPartitions(e)

	n := &Names{as: as, within: within}
	for _, of := range []treatment{name, text} {
		n.walk(reflect.ValueOf(e).Elem(), of)
	}
}

// Hide returns the evidence with other names. Links are left out.
func (n *Names) Hide(e diagnose.Evidence) (diagnose.Evidence, error) {
	data, err := diagnose.Encode(e)
	if err != nil {
		return e, err
	}

	if e, err = diagnose.Decode(data); err != nil { // a copy that shares nothing
		return e, err
	}

	nameLoggedPartitions(&e)

	// Names first: a sentence may hold one that comes later.
	for _, of := range []treatment{name, text} {
		n.walk(reflect.ValueOf(&e).Elem(), of)
	}

	return e, nil
}

// nameLoggedPartitions replaces the checksums in a log's records by the names that they stand for, since a checksum
// fits no other name.
func nameLoggedPartitions(e *diagnose.Evidence) {
	names := map[uint16]string{}
	for _, group := range e.Groups {
		for _, partition := range group.Progress.Partitions {
			names[diagnose.SumPartition(partition.Name())] = partition.Name()
		}
	}

	for _, finding := range e.LogText.Findings {
		for i, record := range finding.Records {
			finding.Records[i].Partition = cmp.Or(record.Partition, names[record.Checksum])
			finding.Records[i].Checksum = 0
		}
	}
}

// treatment is what becomes of a field. A field that isn't listed is a name: whoever adds
// one has to say that it is none.
type treatment int

const (
	name treatment = iota
	// text is sentences and queries, in which known names are replaced.
	text
	// kept are words of Kafka or Prometheus.
	kept
	// dropped is emptied.
	dropped
	// value is a setting's value: a name, unless it is made of Kafka's own words.
	value
)

var fields = map[string]treatment{
	"Reading.Source": text, "Reading.Error": text, "Reading.Hint": text, "Reading.Link": dropped,
	"Trigger.AlertName": kept, "Trigger.Severity": kept, "Trigger.Expression": text, "Trigger.RunbookURL": dropped,
	"Alert.Expression": text, "Alert.Comparison": kept, "Alert.PeerKind": kept, "AlertMetric.Name": kept, "AlertMetric.About": kept,
	"MetricsSource.Dialect": kept, "MetricsSource.Selector": text,
	"Address.Said": text, "Address.Hint": text, "Disk.Dir": text, "StoredTopic.Dir": text,
	"Cluster.Version": kept, "Cluster.Flavour": kept, "Cluster.CommandConfig": dropped, "Setting.Value": kept, "Setting.Origin": kept,
	"Software.Name": kept, "Software.Version": kept,
	"Group.Protocol": kept, "Group.ProtocolType": kept, "GroupSnapshot.State": kept, "GroupSnapshot.Assignor": kept,
	"LogSettings.Protocol": kept, "ListedGroup.Protocol": kept, "ListedGroup.ProtocolType": kept,
	"GroupRecord.Protocol": kept, "GroupRecord.Assignor": kept, "RecordMember.State": kept, "Transaction.State": kept,
	"SubscriptionFormat.UserData": kept, "SubscriptionFormat.Rack": kept,
	"ClientQuota.Key": kept, "StreamsTopic.Role": kept, "ExportedGroup.Exporter": kept, "ExportedGroup.Doubt": text, "StateSpan.State": kept,
	"Change.Key": kept, "Change.Before": value, "Change.After": value,
	"Finding.Past": text, "Alternative.Because": text, "GivenAnswer.Step": kept, "GivenAnswer.Found": text,
	"FailedConnector.Exception": kept, "FailedConnector.Pattern": kept,
	"LogGaps.AmbiguousDate": kept, "LogFinding.Cause": kept, "LogFinding.By": kept, "LogFinding.Level": kept, "LogFinding.Source": kept,
	"LogFinding.Pattern": kept, "LogFinding.Exception": kept, "LogFinding.Setting": kept, "LogFinding.Version": kept,
	"LogMarks.Doing": kept, "LogPlace.Query": text,
}

// keptFacts are the facts of a remembered finding whose texts are the rules' own words.
var keptFacts = []string{"protocol", "library", "possible_libraries", "framework", "reason", "batches", "process_log", "process_in_log", "end_reason"}

// keptLabels are labels whose values are no names.
var keptLabels = []string{"alertname", "severity", "error", "version", "request", "reason", "gc", "listener", "quantile", "le", alertrule.ShippedLabel}

func (n *Names) walk(v reflect.Value, of treatment) {
	if t := v.Type(); t == reflect.TypeFor[[]diagnose.Sample]() || t == reflect.TypeFor[time.Time]() {
		return // most of the evidence, and no name in it
	}

	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			n.walk(v.Elem(), of)
		}
	case reflect.Slice:
		for i := range v.Len() {
			n.walk(v.Index(i), of)
		}
	case reflect.Map:
		for _, k := range slices.SortedFunc(slices.Values(v.MapKeys()), func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) }) {
			x := reflect.New(v.Type().Elem()).Elem()
			x.Set(v.MapIndex(k))
			n.walk(x, of)
			v.SetMapIndex(k, x)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() {
				n.field(v.Field(i), v.Type().Name()+"."+f.Name, of)
			}
		}
	default:
	}
}

// field treats one field of a struct, which is named as in fields. The pass says whether names or texts
// are replaced now.
func (n *Names) field(v reflect.Value, field string, pass treatment) {
	treatAs := fields[field]

	switch content := v.Interface().(type) {
	case string:
		isName := treatAs == name || (treatAs == value && !kafkaValue.MatchString(content))
		isText := treatAs == text || treatAs == dropped

		switch {
		case treatAs == dropped && n.drops:
			v.SetString("")
		case pass == name && isName:
			v.SetString(n.as(content))
		case pass == text && isText:
			v.SetString(n.within(content))
		}

	case []string:
		if pass == name && treatAs == name {
			for i := range content {
				content[i] = n.as(content[i])
			}
		}

	case []diagnose.Fact:
		for i, fact := range content {
			isOwnWord := fact.Text == "yes" || fact.Text == "no" || slices.Contains(keptFacts, fact.Name)
			if pass == name && fact.Unit == diagnose.UnitText && !isOwnWord {
				content[i].Text = n.as(fact.Text)
			}
		}

	case map[string]string:
		if pass == name {
			for _, label := range slices.Sorted(maps.Keys(content)) {
				if !slices.Contains(keptLabels, label) {
					content[label] = n.as(content[label])
				}
			}
		}

	default:
		if v.CanSet() {
			n.walk(v, pass)
		}
	}
}

var (
	// ids are made by programs and tell nothing: UUIDs, and the end of a pod's name.
	ids  = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|-[bcdfghjklmnpqrstvwxz2456789]{6,10}-[bcdfghjklmnpqrstvwxz2456789]{5}\b`)
	ipv4 = regexp.MustCompile(`\b\d{1,3}(\.\d{1,3}){3}\b`)
	ipv6 = regexp.MustCompile(`\b[0-9a-fA-F]{1,4}(:[0-9a-fA-F]{0,4}){2,7}`)
	uuid = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
	word = regexp.MustCompile(`\pL+`)
	// kafkaValue matches lists of the words that Kafka's settings, assignors and protocols take.
	kafkaValue = regexp.MustCompile(`^(,?(yes|true|false|delete|compact|uncompressed|gzip|snappy|lz4|zstd|CreateTime|LogAppendTime|` +
		`range|roundrobin|sticky|cooperative-sticky|uniform|classic))+$`)
)

// own are words that Kafka's clients and tools put into names.
var own = strings.Fields(`consumer producer client admin adminclient stream streams streamthread thread restore global
changelog repartition connect connector cluster kafka rdkafka sarama console broker topic group perf localhost offsets
transaction state share coordinator tcp http https kgo kafkajs aiokafka librdkafka python github com segmentio go confluent node
retry dlt dlq`)

// Name replaces every word of a name.
func (n *Names) Name(s string) string {
	if a, err := netip.ParseAddr(s[strings.LastIndexByte(s, '/')+1:]); err == nil && a.Is6() {
		return s[:strings.LastIndexByte(s, '/')+1] + n.address(a.String(), "fd00::%x")
	}

	if strings.HasPrefix(s, "User:") { // a principal's UUID stands for somebody
		s = uuid.ReplaceAllStringFunc(s, func(id string) string {
			if n.addresses[id] == "" {
				n.addresses[id] = fmt.Sprintf("00000000-0000-0000-0000-%012d", len(n.addresses))
			}
			return n.addresses[id]
		})
	}

	var b strings.Builder
	from := 0
	for _, at := range append(ids.FindAllStringIndex(s, -1), []int{len(s), len(s)}) {
		b.WriteString(word.ReplaceAllStringFunc(n.numbers(s[from:at[0]]), n.word))
		b.WriteString(s[at[0]:at[1]])
		from = at[1]
	}

	return b.String()
}

// Text replaces the names that are known, and addresses.
func (n *Names) Text(s string) string {
	s = uuid.ReplaceAllStringFunc(s, func(id string) string { return cmp.Or(n.addresses[id], id) })
	s = ipv6.ReplaceAllStringFunc(s, func(found string) string {
		for _, text := range []string{found, strings.TrimSuffix(found, ":")} {
			if a, err := netip.ParseAddr(text); err == nil && n.addresses[a.String()] != "" {
				return n.addresses[a.String()] + found[len(text):]
			}
		}

		return found
	})

	return word.ReplaceAllStringFunc(n.numbers(s), func(w string) string {
		if made, ok := n.words[strings.ToLower(w)]; ok {
			return cased(made, w)
		}
		return w
	})
}

func (n *Names) numbers(s string) string {
	return ipv4.ReplaceAllStringFunc(s, func(a string) string {
		if strings.HasPrefix(a, "127.") || a == "0.0.0.0" {
			return a
		}
		return n.address(a, "10.0.%d.%d")
	})
}

func (n *Names) address(a, form string) string {
	if _, ok := n.addresses[a]; !ok {
		i := len(n.addresses) + 1
		if strings.HasPrefix(form, "fd") {
			n.addresses[a] = fmt.Sprintf(form, i)
		} else {
			n.addresses[a] = fmt.Sprintf(form, i/250, i%250+1)
		}
	}

	return n.addresses[a]
}

func (n *Names) word(w string) string {
	key := strings.ToLower(w)
	if len(w) < 3 || slices.Contains(own, key) {
		return w
	}

	if n.words[key] == "" {
		n.words[key] = n.invent(len(w))
	}

	return cased(n.words[key], w)
}

// invent makes a word that can be said aloud and wasn't used yet.
func (n *Names) invent(length int) string {
	for try := 0; ; try++ {
		b := make([]byte, length+try/1000) // short ones run out
		for i := range b {
			letters := "bdfgklmnprstvz"
			if i%2 == 1 {
				letters = "aeiou"
			}
			b[i] = letters[n.random.IntN(len(letters))]
		}

		if w := string(b); !n.used[w] && !slices.Contains(own, w) {
			n.used[w] = true
			return w
		}
	}
}

// cased writes a word with capitals where like has them.
func cased(w, like string) string {
	b := []byte(w)
	for i := range min(len(b), len(like)) {
		if like[i] >= 'A' && like[i] <= 'Z' {
			b[i] -= 'a' - 'A'
		}
	}
	return string(b)
}
