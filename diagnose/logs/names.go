package logs

import (
	"cmp"
	"regexp"
	"strings"
	"unicode/utf8"
)

// Applications have groups, clients and members of their own: in "Order(clientId=…)" that is a customer. So a name is
// taken only from where Kafka's own code writes it.

// javaPrefix opens what a Java client puts before each message, as in "[Consumer clientId=a, groupId=b]". A
// line that was broken at a blank may have lost its first word.
const javaPrefix = `(?:\[(?:Consumer|ShareConsumer|Producer|AdminClient|Worker) |^)(?:instanceId=[^,\]\s]+, ?)?`

// kafkajsPrefix opens a message of kafkajs, whose fields follow it.
const kafkajsPrefix = `^\[(?:Connection|Consumer|ConsumerGroup|Runner|BrokerPool|RequestQueue)\] .* `

// ownForms can stand on any line, since only Kafka and its client libraries write them.
var ownForms = nameForms{
	group: forms(
		"groupId=", javaPrefix+`(?:clientId=[^,\]]*, ?)?groupId=([^,\]\s]+)(?:\]|$)`,
		"groupId=", kafkajsPrefix+`groupId=([\w.-]+)(?: |$)`,
		"[GroupId ", `\[GroupId ([^\]]+)\]`,
		"Group member (", `Group member \(([^,)]+),`, // brod
		`Group "`, `\[thrd:[^\]]*\]: Group "([^"]+)"`, // librdkafka
		"heartbeat-thread | ", `heartbeat-thread \| ([^\])\s"]+)`,
		"access group: ", `authorized to access group: ([\w.-]+)`,
		"; group: ", `; group: ([\w.-]+)(?:,|$)`, // franz-go's own logger
		"roup", `(?i)\b(?:consumer|kafka)[._-]?group(?:[._-]?id)?=["']?([\w.-]+)`, // a field that can mean nothing else
		"coordinator for group ", `coordinator for group ([\w.-]+)`,
	),
	client: forms(
		"ReplicaFetcher replicaId=", `(ReplicaFetcher replicaId=\d+, leaderId=\d+, fetcherId=\d+)`,
		"WorkerSinkTask{id=", `WorkerSinkTask\{id=([^}]+)\}`,
		"clientId=", javaPrefix+`clientId=([^,\]\s]+)(?:\]|, ?(?:groupId|transactionalId)=|,?$)`,
		"clientId=", kafkajsPrefix+`clientId=([\w.-]+)(?: |$)`,
		"#consumer-", `\|([^|\s]+#consumer-\d+)\|`,
		"#consumer-", `\bname=(\S+#consumer-\d+)`,
	),
	member: forms(
		"memberId=", `Generation\{generationId=-?\d+, memberId='([^']+)'`,
		"member_id", `(?:\(generation \d+\) with member_id |generation_id=\d+, member_id=')([^\s']+)`, // Python
	),
	instance: forms(
		"instanceId=", `\[Consumer instanceId=([^,\]\s]+)`,
	),
}

// sentenceForms are how Kafka's sentences about a group name it and its members.
var sentenceForms = nameForms{
	group: forms(
		"[Group ", `\[Group ([^\]]+)\]`,
		`Group "`, `Group "([^"]+)"`,
		" group", `\b(?:to rebalance|Failed to join|Failed to sync|Stabilized|removed dynamic members from|joins|has left|in|for|Joined|joined|synced|joining) group:? ['"]?([^\s'",;:()]+)`,
		"Group ", `Group (\S+) (?:with generation|removed|remove)`,
	),
	member: forms(
		"ember ", `(?:Pending member|Member|member) ([\w.+/=-]{4,}) (?:in group|fenced|left|has|sending|temporarily|joins|will|on LeaveGroup|on heartbeat)`,
		"new member", `(?:new member(?: id)?|Adding new member) ([^\s,;()]+)`,
	),
	instance: forms(
		"instance id", `instance id:? (?:Optional\[)?([\w.-]+)`,
	),
}

// fieldForms are the fields of a structured line. An application may have fields of the same names.
var fieldForms = nameForms{
	group: forms(
		"groupId=", `groupId=([^,\]\s]+)`,
		"group", `\bgroup(?:_?id)?=["']?([^\s"',;)]+)`,
		"group: ", `\bgroup: ([^\s;,]+)`,
	),
	client: forms(
		"clientId=", `clientId=([^,\]\s]+)`,
		"client", `client\.?_?id[=:] ?["']?([^\s"',;]+)`,
	),
	member: forms(
		"memberId=", `memberId=['"]?([^',"\s)]+)`,
		"member_id", `member_id[= ]["']?([^\s"',;)]+)`,
	),
	instance: forms(
		"groupInstanceId=", `groupInstanceId=(?:Some\()?([^,)\]\s]+)`,
		"instanceId=", `instanceId=([^,\]\s]+)`,
		"instance_id=", `instance_id=["']?([^\s"',;]+)`,
	),
}

var (
	// podClientForms name a client by its pod, where its line has no client id.
	podClientForms = forms("pod=", `\bpod=([\w.-]+)`, "pod/", `\bpod/([\w.-]+)`)

	// printedObject is what stands in brackets: an object that an application has printed, or its logging context.
	printedObject = regexp.MustCompile(`\([^()]*=[^()]*\)|\{[^{}]*[=:][^{}]*\}|\[[^\[\]]*=[^\[\]]*\]`)
	// plainName has the characters that Kafka allows in a topic's name, and those that people put into group ids.
	plainName = regexp.MustCompile(`^[\w.:/#-]+$`)
	// madeMemberID is an id as a coordinator or a KIP-848 client makes it: it is, or ends in, a UUID.
	madeMemberID = regexp.MustCompile(`.-[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$|^[\w+/-]{22}$`)
)

type nameForms struct{ group, client, member, instance []form }

// names are those of a group and one of its members.
type names struct{ group, client, member, instance string }

func (f nameForms) find(text string) names {
	return names{first(f.group, text), first(f.client, text), first(f.member, text), first(f.instance, text)}
}

// or fills in the names that are missing.
func (n names) or(other names) names {
	return names{
		cmp.Or(n.group, other.group), cmp.Or(n.client, other.client),
		cmp.Or(n.member, other.member), cmp.Or(n.instance, other.instance),
	}
}

// findNames returns who a line of a known pattern is about. by is the program that the pattern is of.
func (r *Reader) findNames(p *pattern, by, text string) names {
	found := ownForms.find(text)
	if by == broker {
		return found.or(fieldForms.find(text)).or(sentenceForms.find(text))
	}

	if strings.Contains(text, "=") {
		text = printedObject.ReplaceAllString(text, " ")
	}

	// An error's line may go on in the application's words.
	isLibrarysSentence := !p.isError() && by != app
	said := sentenceForms.find(text)
	if !plainName.MatchString(said.group) {
		said.group = ""
	}
	if found.client == "" && !madeMemberID.MatchString(said.member) {
		said.member = ""
	}

	if isLibrarysSentence {
		found = found.or(said)
	}

	// Only franz-go's messages name everything in fields. Elsewhere a field counts if Kafka's words agree with it.
	fields := fieldForms.find(text)
	if isLibrarysSentence && by == franz {
		found = found.or(fields)
	}

	if group := cmp.Or(fields.group, said.group); r.knowsGroup(group) {
		found.group = cmp.Or(found.group, group)
	}
	if r.groups.of["client "+fields.client] != "" {
		found.client = cmp.Or(found.client, fields.client)
	}
	if madeMemberID.MatchString(fields.member) {
		found.member = cmp.Or(found.member, fields.member)
	}

	return found.or(names{client: first(podClientForms, text)})
}

// knowsGroup reports whether a name was asked about, or has stood where only a consumer group's can.
func (r *Reader) knowsGroup(name string) bool { return name == r.o.Group || r.groups.has(name) }

// form is a way to name something: the pattern is tried only where its word
// occurs, since most lines hold few of them.
type form struct {
	word string
	re   *regexp.Regexp
}

// forms takes pairs of a word and a pattern.
func forms(in ...string) []form {
	out := make([]form, 0, len(in)/2)
	for i := 0; i < len(in); i += 2 {
		out = append(out, form{in[i], regexp.MustCompile(in[i+1])})
	}
	return out
}

func (f form) findAll(text string, most int) [][]string {
	if !strings.Contains(text, f.word) {
		return nil
	}
	return f.re.FindAllStringSubmatch(text, most)
}

func first(all []form, text string) string {
	for _, f := range all {
		if !strings.Contains(text, f.word) {
			continue
		}
		if m := f.re.FindStringSubmatch(text); m != nil && !empty(m[1]) {
			return bounded(m[1])
		}
	}

	return ""
}

// empty says that a field holds no name.
func empty(s string) bool {
	if strings.ContainsRune(s, utf8.RuneError) {
		return true // a name with broken bytes would be another name
	}

	switch strings.Trim(s, "'\".") {
	case "", "None", "null", "Optional", "Optional.empty", "none", "nil",
		// Words of prose that stand where a name could.
		"id", "failed", "session", "has", "is", "was", "due", "because", "with", "coordinator", "timed", "management", "and", "the", "to", "member", "request", "in", "for":
		return true
	default:
		return false
	}
}

// maxName bounds names from a line; Kafka's own limit for them is 249.
const maxName = 249

// bounded copies a name, so that it doesn't keep its whole line in memory.
func bounded(s string) string { return strings.Clone(cut(strings.Trim(s, `'"`), maxName)) }
