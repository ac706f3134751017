package intent

import (
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// keywordKinds are the words, flat, that say what the name beside them is.
var keywordKinds = map[string]diagnose.SubjectKind{
	"group": diagnose.SubjectGroup, "groupid": diagnose.SubjectGroup, "consumergroup": diagnose.SubjectGroup, "cg": diagnose.SubjectGroup, "grp": diagnose.SubjectGroup,
	"topic": diagnose.SubjectTopic, "cluster": diagnose.SubjectCluster,
}

var (
	// keywords have a meaning of their own in a question, and are no part of a name.
	keywords = strings.Fields(`group topic broker cluster partition consumer history status help list playbook runbook since kafka
		lagging behind stuck rebalancing wrong incidents diagnose check what whats everything anything healthy happening please broken`)

	// applicationWords follow the name of a group, or pad it.
	applicationWords = strings.Fields(`consumer service svc app application worker job listener processor connector pod deployment group cg`)

	// groupCues and topicCues begin words that tell a group from a topic of the same name.
	groupCues = strings.Fields(`lag behind stuck stall slow rebalanc consum member commit kick evict catch keep process crash restart poll backlog offset los drop fall coordinat`)
	topicCues = strings.Fields(`reader produc writ publish subscriber`)
	// storageCues count where no cue of a group does.
	storageCues = strings.Fields(`partition replica leader retention messag record`)

	// likelyNames begin everyday words that sites also like as names.
	likelyNames = strings.Fields(`report alert logging update delivery messaging listing rating recovery news platform`)

	// leadIns stand before the name that a question is about, verbsOfState after or before it.
	leadIns = strings.Fields(`with about for of on at from in into check diagnose investigate debug inspect describe show why whys hows whats history reads reading consumes consuming and or vs
		affect touch restart owns`)
	verbsOfState = strings.Fields(`is are was were isnt arent has have hasnt does did doesnt didnt keeps seems looks stopped wont cant`)
	articles     = strings.Fields(`the my our a an this that id name named called`)
	questions    = strings.Fields(`why how what where when so and but or`)
	courtesies   = strings.Fields(`hey hi hello yo morning please pls plz just`)

	// summaryWords ask how a subject is doing, or without one for the recent incidents.
	summaryWords = strings.Fields(`summary summarize summarise`)

	// environments name a cluster by its stage.
	environments = map[string]string{
		"prod": "prod", "production": "prod", "prd": "prod", "live": "prod", "staging": "staging", "stage": "staging", "stg": "staging",
		"dev": "dev", "development": "dev", "test": "test", "testing": "test", "qa": "qa", "uat": "uat",
	}
)

// everydayWords are the stems that [question.IsPlain] lacks, because they matter to what is asked. Like those, they say
// nothing about a name: a group or topic that is called like one counts only where a name is expected.
const everydayWords = `
	summary update news verify fix solve resolve recover ahead empty full fill latency build increase decrease shrink drain throughput traffic rate
	load overload busy hot skew throttle quota pressure lose lost loss kill restart reboot deploy redeploy release rollout roll upgrade scale change
	thrash sustained burst session reset rewind skip duplicate twice retry retries assign assignment generation consumption produce producer read
	reader write writer wrote written publish send sent receive arrive deliver handle fetch subscribe subscriber listen log line server machine box brk
	controller coordinator leader leaderless follower replica replicate replication isr urp sync disk space cpu memory gc network connect connection
	disconnect reach available unavailable respond response request cache slot retention sleep woke woken wake awake page pager reason root cause
	matter deal story situation team folk guy mate urgent asap fast sec second week yesterday previous prior next new old short high low large small
	saw seen gave took made figure ask guess run ran start begin began end came come went act behave worry care bother impact hit hurt involve
	zookeeper zk kraft msk platform infra env environment open close active inactive usage command example option syntax doc man ls ping version uptime
	number count size level percent million thousand hundred half four five six seven eight nine ten part side clue chance false max limit set setting
	config value default raise lower code top guide step tldr sitrep fyi btw imo tbh idk extra further various random oncall call per via through
	safe nice cool sad angry mad crazy nuts bug shit crap hell heck fuck cheers thx ty thank nope yep least less early earlier later anymore sup`

var vocabulary = makeSet(strings.Fields(everydayWords), keywords, applicationWords, leadIns, verbsOfState, articles, questions, courtesies,
	slices.Collect(maps.Keys(keywordKinds)))

func makeSet(lists ...[]string) map[string]bool {
	set := map[string]bool{}
	for _, w := range slices.Concat(lists...) {
		set[w] = true
	}
	return set
}
