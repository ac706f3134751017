package secret

import "regexp"

var (
	// secretValue finds values that must not be repeated, in quotes with escapes, in
	// quotes that are escaped themselves, or bare.
	secretValue = regexp.MustCompile(`(?i)((?:password|passwd|passphrase|\bpass|pwd|secret|token|api[_-]?key|access[_-]?key|private[_-]?key|credentials?|authorization|signature)[\w.-]*\\?["']?\s*[=:]\s*(?:(?:bearer|basic)\s+)?)` +
		`("(?:[^"\\]|\\.)*"?|'(?:[^'\\]|\\.)*'?|\\"[^"]*"?|[^\s,;&)}\]]+)`)
	// apiName is the value of "apiKey" in request logs: the name or number of a
	// Kafka request, which is no secret.
	apiName = regexp.MustCompile(`^\W*(?:\d{1,3}|(?i:Produce|Fetch|List_?Offsets?|Metadata|Leader_?And_?Isr|Stop_?Replica|Update_?Metadata|Controlled_?Shutdown|Offset_?(?:Commit|Fetch|For_?Leader_?Epoch|Delete)|Find_?Coordinator|Join_?Group|Heartbeat|Leave_?Group|Sync_?Group|Describe_?\w{1,30}|List_?Groups|Delete_?(?:Groups|Topics|Records)|Sasl_?(?:Handshake|Authenticate)|Api_?Versions|Create_?(?:Topics|Partitions)|Init_?Producer_?Id|(?:Add|Write)_?\w{1,8}_?To_?Txn|End_?Txn|Write_?Txn_?Markers|Txn_?Offset_?Commit|(?:Incremental_?)?Alter_?\w{1,30}|Consumer_?Group_?\w{1,10}|Share_?\w{1,20}))\W*$`)
	// dataSource follows the user and password of a database address, which begin
	// like login: user:pw@tcp(host). One pattern for all of it takes 200 times as long.
	dataSource = regexp.MustCompile(`@(?:tcp[46]?|udp|unix)\(`)
	login      = regexp.MustCompile(`[^\s:@/"'=]+:\S`)
	bearer     = regexp.MustCompile(`(?i)\b(bearer|basic)\s+[\w.~+/=-]{8,}`)
	// knownTokens are secrets that show by their own form: Slack, GitHub, GitLab, AWS
	// key ids, JSON web tokens.
	knownTokens = regexp.MustCompile(`\b(?:xox[a-z]-[\w-]{4,}|xapp-[\w-]{4,}|gh[a-z]_\w{10,}|github_pat_\w{10,}|glpat-[\w-]{10,}|(?:AKIA|ASIA)[0-9A-Z]{8,}|eyJ[\w-]{8,}\.[\w-]{8,}(?:\.[\w-]*)?)`)
	privateKey  = regexp.MustCompile(`(?s)(-----BEGIN [A-Z ]*PRIVATE KEY-----).*?(-----END|$)`)
)

// form is a way in which errors repeat a setting or a record. It is only tried on text that has its hint, in any
// case: most lines have none.
type form struct {
	hint    string
	pattern *regexp.Regexp
	kept    string
}

// keyForms are keys whose names don't say that they are secret.
var keyForms = []form{
	{"key", regexp.MustCompile(`(?i)((?:account|\.)key"?\s*[=:]\s*)[^\s;,]+`), "$1***"},
	{"user.info", regexp.MustCompile(`(?i)(user\.info"?\s*[=:]\s*)[^\s;,]+`), "$1***"},
	{"sig=", regexp.MustCompile(`(?i)(\bsig=)[^\s;,&]+`), "$1***"},
}

// errorForms are how errors that people copy into a note repeat data. They fit no ordinary sentence.
var errorForms = []form{
	// A PEM key or a key file is cut off before the name of its setting.
	{"invalid value ", regexp.MustCompile(`(?i)(Invalid value ).*( for configuration (?:property )?\S*(?:pass|secret|token|\.key|keyfile|credential|jaas|auth|ur[il]|connection)|…$)`), "$1***$2"},
	// JAAS takes the rest of a badly quoted password for a key.
	{"not specified for key", regexp.MustCompile(`(?i)(Value not specified for key ').*?(' in JAAS|$)`), "$1***$2"},
	// Postgres prints the record, whose values may hold parentheses.
	{"failing row", regexp.MustCompile(`(?i)(Failing row contains \().*`), "$1***)"},
	{"batch entry ", regexp.MustCompile(`(?i)(Batch entry \S+ (?:UPDATE|DELETE|MERGE)\b.*?\b(?:SET|WHERE|USING) ).*?( was aborted: |$)`), "$1***$2"},
	{"duplicate ", regexp.MustCompile(`(?i)(Duplicate entry '|duplicate key value is \(|dup key: \{).*?(' for key |$)`), "$1***$2"},
	// Connect prints a record's fields, which may hold braces.
	{"struct{", regexp.MustCompile(`(Struct\{).*`), "$1***}"},
	{"for input string", regexp.MustCompile(`(For input string: ").*`), `$1***"`},
	{")=(", regexp.MustCompile(`(Key \(.*?\)=\().*?(\) already exists|\) is not present|$)`), "$1***$2"},
	// Jackson quotes the value that doesn't fit its field, and the first word of what isn't JSON.
	{"from string", regexp.MustCompile(`(from String \\*").*?(\\*": |$)`), "$1***$2"},
	{" value (", regexp.MustCompile(`(from (?:String|Number) value \().*?(\)(?:[:;]|$)|$)`), "$1***$2"},
	{"unrecognized token", regexp.MustCompile(`(Unrecognized token ').*?(': was |$)`), "$1***$2"},
	// Spring's JsonDeserializer prints the record's bytes.
	{"deserialize data [", regexp.MustCompile(`(deserialize data \[)\[[-\d, ]*\]?`), "$1***"},
}

// settingForms hide more than the secret, where its end is uncertain.
var settingForms = []form{
	// Each JDBC driver has its own place for the password, and some allow blanks in it.
	{"jdbc:", regexp.MustCompile(`(?i)(jdbc:\w+:).*`), "$1***"},
	// A password may be unescaped.
	{"://", regexp.MustCompile(`(\w://)\S*@`), "$1***@"},
	// Webhooks and signed URLs carry the secret in the path or the query.
	{"://", regexp.MustCompile(`(?i)(https?://[^\s/?]+)[/?]\S+`), "$1/***"},
	// Any scheme, with a token or a list of parameters.
	{"authorization", regexp.MustCompile(`(?i)(authorization\\?["']?\s*[=:]\s*)(?:\[[^\]]*\]?|[\w-]+ +(?:"[^"]*"|,\s*|\S)+)`), "$1***"},
	{"loginmodule", regexp.MustCompile(`(?i)((?:Plain|Scram|OAuthBearer|Krb5)LoginModule\s+\w+).*`), "$1 ***"},
}

// typedForms are narrower than settingForms, because people write on behind an address, and share links.
var typedForms = []form{
	{"jdbc:", regexp.MustCompile(`(?i)(jdbc:\w+:)(?:\{[^}]*\}|\S)*(?: [^\s;]+;\S*)*`), "$1***"},
	{"://", regexp.MustCompile(`(\w://)(?:[^\s/]*:\S*|[^\s/]*)@`), "$1***@"},
	// An address that Slack has made a link of comes without its scheme.
	{"@", regexp.MustCompile(`(^|[\s"'(<=])[\w.-]+:[^\s/]+@([\w-]+(?:\.[a-zA-Z\d]|:\d{2,5}\b|/))`), "$1***@$2"},
	{"hooks.slack.com/", regexp.MustCompile(`(?i)(hooks\.slack\.com/)\S+`), "$1***"},
	{"/webhook", regexp.MustCompile(`(?i)(/webhook\w*/)\S{20,}`), "$1***"},
	{"=", regexp.MustCompile(`(?i)([?&](?:key|code|auth)=)[^\s&]+`), "$1***"},
	{"authorization", regexp.MustCompile(`(?i)(authorization\\?["']?\s*[=:]\s*)` +
		`(?:\[[^\]]*\]?|(?:bearer|basic|digest|splunk|ssws|token|apikey|oauth|negotiate|aws4\S*) +(?:"[^"]*"|,\s*|\S)+)`), "$1***"},
	{"values", regexp.MustCompile(`(\bVALUES\s*\(|(?i:\b(?:insert|merge|upsert) into\b.*?\bvalues\s*\()).*?(\) was aborted: |$)`), "$1***$2"},
	{"loginmodule", regexp.MustCompile(`(LoginModule\s+(?:required|requisite|sufficient|optional)\b) +\w+ ?=.*`), "$1 ***"},
	{"--", regexp.MustCompile(`(?i)(--[\w-]*(?:password|secret|token) +)(?:"[^"]*"|'[^']*'|[^\s-]\S*)`), "$1***"},
	{"curl ", regexp.MustCompile(`( (?:-u|--user) +)\S+:\S+`), "$1***"},
	{"password is ", regexp.MustCompile(`(?i)(password is (?:now )?)\S*[a-z]\S*\d\S*`), "$1***"},
}
