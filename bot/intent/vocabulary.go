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
	// keywords are worth offering for a typo.
	keywords = strings.Fields(`group topic broker brokers cluster partition consumer consumers history status help list playbook runbook since kafka
		lagging behind stuck rebalancing wrong incidents diagnose check what whats everything anything healthy happening please broken`)

	// applicationWords follow the name of a group, or pad it.
	applicationWords = strings.Fields(`consumer service svc app application worker job listener processor connector pod deployment group cg`)

	// groupCues and topicCues begin words that tell a group from a topic of the same name.
	groupCues = strings.Fields(`lag behind stuck stall slow rebalanc consum member commit kick evict catch keep process crash restart poll backlog offset los drop fall coordinat`)
	topicCues = strings.Fields(`reader produc writ publish subscriber`)
	// storageCues count where no cue of a group does.
	storageCues = strings.Fields(`partition replica leader retention messag record`)

	// likelyNames begin everyday words that sites also like as names.
	likelyNames = strings.Fields(`report alert logging update sync delivery messaging listing rating recovery news platform`)

	// leadIns stand before the name that a question is about, verbsOfState after or before it.
	leadIns      = strings.Fields(`with about for of on at from in into check diagnose investigate debug inspect describe show why whys hows whats history reads reading consumes consuming and or vs`)
	verbsOfState = strings.Fields(`is are was were isnt arent has have hasnt does did doesnt didnt keeps seems looks stopped wont cant`)
	articles     = strings.Fields(`the my our a an this that id name named called`)
	questions    = strings.Fields(`why how what where when so and but or`)
	courtesies   = strings.Fields(`hey hi hello yo morning please pls plz just`)

	// summaryWords ask how a subject is doing, or without one for the recent incidents.
	summaryWords = strings.Fields(`summary summarize summarise`)

	// troubleCues begin the words for what an incident is.
	troubleCues = strings.Fields(`problem issue trouble alert page error fail wrong bad down ok health kafka cluster group topic broker histor`)
	// copulas stand before a word that says how something is.
	copulas = strings.Fields(`is are was were been seems looks keeps`)
	// actions are everyday words that ask for more than a diagnosis.
	actions = strings.Fields(`restart reboot bounce kill stop reset rewind skip scale upgrade roll change raise lower increase decrease set resolve close`)

	// environments name a cluster by its stage.
	environments = map[string]string{
		"prod": "prod", "production": "prod", "prd": "prod", "live": "prod", "staging": "staging", "stage": "staging", "stg": "staging",
		"dev": "dev", "development": "dev", "test": "test", "testing": "test", "qa": "qa", "uat": "uat",
	}
)

// The stems of everyday words, which say nothing about a name. A group or topic that is called
// like one of them counts only where a name is expected.
const (
	// grammarWords ask for nothing.
	grammarWords = `
	i im ive id me mine we weve us you youre your u ur he she it its they them their theyre there theres here heres these those thats who whos whose which whom wheres
	am be been being do dont done had havent wasnt werent can cannot could couldnt will would should shouldnt shall may might must let lets get got gotten go goes gone went
	no not nope yes yeah yep ok okay oh ah uh um umm hm hmm ugh argh wtf omg lol ffs damn hell heck fuck shit crap yikes oops sorry thank thanks thx ty cheers bot mate guy folk team
	all any some none each every both either other another else more most much many few less least lot bit too very quite really pretty super kinda sort such same only even also
	anything everything something nothing anyone anybody everyone someone somebody nobody anywhere everywhere somewhere thing stuff one ones whole entire overall general total
	to as by if then than because cause cuz due out up down off over under between through across around after before during until while without within via per like way`
	// stateWords are about Kafka, or about how something is doing: they ask for a diagnosis.
	stateWords = `
	good fine great well alright nice cool bad worse worst better best normal usual unusual weird strange odd funny wrong sick happy unhappy sad angry mad crazy nuts safe sure stable unstable
	health unhealthy alive awake asleep sleep woke woken wake dead die dying death break broke borked bust hose toast fire burn melt mess haywire wonky flaky sluggish degrade
	fail failure error err exception problem issue trouble incident outage alert alarm page pager warn warning critical fault bug matter deal story situation reason root
	state summary overview report detail info information update news diagnosis analyze analyse examine verify test scan triage troubleshoot fix solve resolve recover back
	lag lagged laggy behind ahead slow stall hang hung freeze froze frozen block jam wedge idle silent quiet empty full fill delay latency wait pending backlog pile build grow grew
	rise rising climb spike jump increase decrease drop fall fell shrink catch caught drain progress flow throughput traffic rate load overload busy hot skew throttle quota pressure
	lose lost loss miss leave left join rejoin kick evict expire fence kill crash loop flap bounce restart reboot deploy redeploy release rollout roll upgrade scale change
	rebalance rebalancing storm churn thrash sustained burst timeout session heartbeat poll commit offset reset rewind skip duplicate twice retry retries assign assignment own member generation
	consume consumption produce producer read reader write writer wrote written publish send sent receive arrive deliver process handle fetch subscribe subscriber listen
	message msg record data log line client instance host node server machine box brk controller coordinator leader leaderless follower replica replicate replication isr urp sync
	disk space cpu memory gc network connect connection disconnect reach unreachable available unavailable offline online respond response request cache slot retention
	happen going doing sup look`
	otherWords = `
	now right current again still already yet ever never always often sometimes sudden constant recent late later latest early earlier soon ago anymore today tonight yesterday night
	asap urgent quick fast moment atm rn time sec second minute min hour day week last past previous prior next first new old long short high low big huge large small massive far
	see saw seen seem tell told say said know think thought want need give gave take took make made try help find found figure ask mean explain understand wonder guess
	work run ran start begin began stop end keep kept come came move act behave misbehave struggle suffer complain worry care bother affect impact hit hurt involve
	zookeeper zk kraft msk system platform infra env environment open close active inactive use usage command example option syntax doc man h ls ping version uptime
	number count size level percent million thousand hundred half couple two three four five six seven eight nine ten part side case point idea clue chance possible maybe probably
	actual basic exact apparent especial specific main real true false max limit set setting config value default raise lower code top guide step
	tldr sitrep fyi btw imo tbh idk gimme gonna wanna anyway literal certain definite serious severe major minor heavy insane crap extra further several various random oncall call`
)

var (
	grammarVocabulary = makeSet(strings.Fields(grammarWords), leadIns, verbsOfState, articles, questions, courtesies)
	stateVocabulary   = makeSet(strings.Fields(stateWords), keywords, applicationWords)
	vocabulary        = makeSet(strings.Fields(grammarWords+stateWords+otherWords), keywords, applicationWords, leadIns, verbsOfState, articles, questions, courtesies,
		slices.Collect(maps.Keys(keywordKinds)))
)

func makeSet(lists ...[]string) map[string]bool {
	set := map[string]bool{}
	for _, w := range slices.Concat(lists...) {
		set[w] = true
	}
	return set
}
