package intent

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
)

// readInThread reads a mention in the thread of an incident about a target.
func readInThread(text string, about diagnose.Target) Intent {
	names := diagnose.Names{
		Groups:  []string{"orders", "payments", "restart-job", "status"},
		Topics:  map[string]int{"sales": 3},
		Brokers: map[int32][]string{2: nil, 3: nil},
	}

	about.Cluster = "prod"
	incident := &Incident{Target: about, Subjects: []diagnose.Target{about, {Cluster: "prod", Topic: "sales"}}}

	return Read(text, Known{Clusters: []Cluster{{"prod", names}}, Now: night, Incident: incident})
}

var orders = diagnose.Target{Group: "orders"}

func describe(qs []question.Question) string {
	var out []string
	for _, q := range qs {
		switch q.Kind {
		case question.Should:
			out = append(out, cmp.Or(strings.TrimSpace(string(q.Remedy.Action)+" "+q.Remedy.Setting), "should"))
		case question.Suspect:
			out = append(out, "suspect "+string(q.Classes[0]))
		default:
			out = append(out, string(q.Kind))
		}
	}
	return strings.Join(out, ", ")
}

// asked has messages, with " | " between them, by what they ask.
var asked = map[string]string{
	"": "thanks | thx! | ok | on it | :thumbsup: | 👍 | ty bot | ok thanks, looking now | got it, will do | thanks for the help | cool cool | ack | I'm on it | :+1: | great, thank you so much | k | " +
		"ok im taking a look | good bot | nvm | thanks, that helps | thansk | cheers mate :pray: | okay makes sense | thanks, I'll take it from here | alright, looking into it",
	"unknown": "what's the weather in Berlin | the nextgen whystle | <!channel> `rm -rf` | order me a pizza | tell me a joke | how much is this costing us | are we losing money",
	"sleep": "can I go back to sleep? | can i sleep | may I sleep | can this wait till morning | is it urgent | do i need to get up for this | how bad is it | is this serious | should i be worried | " +
		"can i ignore this | safe to ignore? | cna i go back to slep | do I need to wake anyone up | should i page the team | is this a real problem or just noise | false alarm? | going back to bed | " +
		"do i need to do anything | can it wait | is it bad | urgnet? | can I deal with this tomorrow | should we escalate | is this a sev1 | its 3am can this wait | do i have to fix this now | " +
		"how screwed are we | is this worth waking up for | ok to leave it until 9? | does this need attention right now | anything I need to do tonight? | is this a big deal | do i care | how much time do i have | is there anything i need to do | do I need to tell anyone | is this normal?",
	"lost": "is data lost? | are we losing messages | any data loss | did we lose anything | r we loosing data | dataloss? | is the data safe | are messages being dropped | no data lost right? | " +
		"will we lose orders | did any records get skipped | are we dropping events | is anything lost | will those messages get processed eventually | are we going to hit retention | dat lsot? | how long until retention deletes them | are msgs gone | will the messages still be there",
	"twice":       "any duplicates? | will records be processed twice | dupes? | are we double processing | did customers get charged twice | is anything being reprocessed | duplicatse? | could we have double charged anyone | will it send the same email again",
	"lost, twice": "is data lost or doubled? | any loss or dupes | did we lose or duplicate anything | are messages lost/duplicated",
	"lost, sleep": "is data lost? can I sleep? | is data lost can i sleep",
	"since, else": "since when, and who else? | when did it start and is anyone else affected",
	"else":        "who else? | who else is hit | is anyone else affected | blast radius? | is it just us | are other groups affected too | what else is broken | only this group? | which services are impacted | anything else affected | is it just orders or everything | are the other consumers ok",
	"impact":      "what's the impact | are customers affected | is this customer facing | do users notice | what happens if I do nothing | can producers still write | whats the worst case | what breaks if i ignore it",
	"since":       "since when? | when did this start | how long has this been going on | what time did it begin | how long has it been down | when did it break | wen did it start | how longs it been like this | did this just start",
	"until":       "eta? | how long until it catches up | will it fix itself | will it recover on its own | when will it be fixed | is it going to self heal | how long will this take | does it go away by itself",
	"lag":         "how big is the lag | how far behind are we | is it getting worse | lag? | is it catching up | is the lag going down | how many messages are waiting | any better? | whats the backlog now | is it getting better or worse | is orders still consuming",
	"fixed":       "is it fixed? | fixed? | is it over | are we good now | still happening? | is it still broken | did that work | did the restart help | all good? | has it recovered | is it back to normal | resolved yet | is it fixd | is the broker back | is the consumer alive | still firing? | are we ok | can I close this | is orders ok now",
	"changed":     "what changed? | anything different right before it broke? | was there something unusual today | what happened just before this | did anything change | What's changed since 3? | what’s new | any recent changes | wat chnaged | did someone change the config",
	"happened":    "what happened | timeline please | catch me up | what has been tried",
	"before":      "has this happened before | is this the first time | how often does this happen | seen this before? | is this a known issue | didn't we have this last week",
	"recurs":      "will it happen again | is it going to come back | could this recur",
	"why": "why? | WHY is this | how do you know | root cause? | what caused this | why is orders lagging | y tho | whats causing it | why did it restart | explain | why was it kicked out of the group | show me the evidence | " +
		"why did the pod get thrown out | so why does it stutter at night? | whys it wobbly | why did it restart suddenly",
	"why, status":                     "why was I paged",
	"why, lag":                        "why is the lag growing?",
	"why, restart-consumer":           "why not restart it?",
	"sure":                            "are you sure | how confident are you | could it be something else | u sure? | what did you rule out | I don't believe you",
	"side":                            "is it kafka or our app | is this our fault | is it a broker problem | is it us or kafka? | client side or server side | is it kafka | app issue?",
	"brokers":                         "are the brokers ok | is kafka down | is the cluster healthy | is kafka itself fine",
	"where":                           "which consumer | which partition is stuck | what host | which pod is it? | what topic is this | which broker | who's the culprit | what offset is it stuck on",
	"meaning":                         "what does that mean | eli5 | what is a rebalance | what's UNKNOWN_MEMBER_ID | i dont understand | explain like I'm five",
	"value":                           "what is max.poll.interval.ms set to | whats the session timeout",
	"status":                          "status | tldr | whats going on | wtf | what's wrong | summary pls | sum it up | any update | what do I tell my manager | summarize this thread for my manager | wtf is happening | what is this",
	"next":                            "what now? | next | ok -- so what do we do | What should I do now?! | how do i fix it | whats the fix | give me the command | now what | wat do | where do I start | what should i check first | any ideas | just tell me what to do | how do we make it stop | how do i get it moving again | whats the plan",
	"steps":                           "show all steps | what else can I try | any other options | how do we prevent this",
	"risk":                            "is it safe to do that | will that cause downtime | is that change risky | any side effects?",
	"do_it":                           "can you restart it for me | can you fix it",
	"should":                          "should I acknowledge | should i pause the producer | would turning the knob help",
	"avoid":                           "what should I not do | anything I should avoid | what would make it worse",
	"verify":                          "how do I know it worked | how will i know when it's fixed",
	"rights":                          "I don't have admin rights | no access to the brokers | do I need admin for that",
	"silence":                         "can I silence this | mute it | how do i snooze the alert | stop paging me | shut up | can I silence it until morning",
	"owner":                           "who is on it | who should I call | is anyone looking at this | who owns this service | which team do I page",
	"notify":                          "wake me if it gets worse | will you tell me when it's over | keep an eye on it | ping me when its fixed",
	"did":                             "I restarted it | done | just bounced the pods | rolled back | that didn't work | no luck | nothing in the logs | we scaled to 6 | ok i lowered max.poll.records",
	"look_again":                      "check again | refresh | can you look again",
	"help":                            "help | what can you do",
	"suspect rolling-deploy":          "was there a deploy | is it because of the deploy | did someone deploy something | could it be the release | we deployed at 2, related?",
	"suspect client-unreachable":      "is it the network | network issue? | could it be dns",
	"suspect session-timeout":         "is it gc | gc pause? | is this a session timeout",
	"suspect restart-burst":           "did someone restart kafka",
	"started":                         "did a broker restart",
	"suspect crash-loop":              "is it a poison pill | bad message?",
	"suspect slow-batch":              "is it the database | maybe the db is slow",
	"restart-consumer":                "should I restart it | restart? | shoud i bounse it | would a restart help | can i just bounce the pod | kill the pod? | should I restart orders-1 | is it safe to restart | will I lose data if I restart it | have you tried turning it off and on again | gonna kick it",
	"restart-group":                   "should I restart orders? | restart the consumers? | should we bounce the app | should i restart order | im going to restart all the pods | rolling restart of the consumers? | would restarting the service fix it",
	"restart-broker":                  "should i restart the broker",
	"safe_restart, restart-broker":    "reboot broker 3? | can I bring broker 3 back",
	"restart-other-brokers":           "should we restart kafka | rolling restart? | restart the other brokers",
	"add-consumers":                   "should I scale up | add more consumers? | would more pods help | scale out? | can we throw more consumers at it | bump replicas to 10? | should i scale orders",
	"add-partitions":                  "should I add partitions | more partitions? | increase the partition count",
	"remove-consumers":                "scale down? | should we run fewer consumers",
	"skip-record":                     "can I skip the message | should i skip it | skip the poison pill? | how do I skip that offset | can we just drop the bad record",
	"reset-offsets":                   "should I reset the offsets | reset offsets?",
	"reset-to-latest":                 "reset to latest? | can we just skip the backlog | should i seek to the end",
	"reset-to-earliest":               "should I rewind | reset to earliest? | do we need to replay",
	"roll-back":                       "should we roll back | rollback? | revert the deploy? | should i roll it back",
	"delete-group":                    "can I delete the consumer group",
	"delete-topic":                    "should we purge the topic",
	"add-memory":                      "give it more memory? | increase the heap",
	"wait":                            "should I just wait | can we ride it out",
	"restart-consumer, add-consumers": "should I restart or scale",
	"raise session.timeout.ms":        "should I raise session.timeout.ms? | bump the session timeout | would increasing `session.timeout.ms` help | can we up the sesion timeout",
	"raise max.poll.interval.ms":      "increase max.poll.interval.ms? | should i bump max poll interval | longer poll timeout? | what if I raise max.poll.interval.ms to 10 min",
	"lower max.poll.records":          "lower max.poll.records? | should we reduce the batch size | would smaller batches help",
	"change max.poll.records":         "what should I set max.poll.records to | max.poll.records to 100, good idea? | set max.poll.records=100?",
	"raise timeouts":                  "should i just raise the timeout | increase timeouts?",
	"raise fetch.max.bytes":           "should I raise fetch.max.bytes",
	"raise retention.ms":              "should we extend retention",
	"raise max.incremental.fetch.session.cache.slots":      "should I increase the cache | more slots?",
	"change unclean.leader.election.enable":                "should I force an unclean election | enable unclean leader election?",
	"raise session.timeout.ms, raise max.poll.interval.ms": "raise session.timeout.ms or max.poll.interval.ms?",
	"restart-group, lost":                                  "lag is huge, should I restart the consumers? and are we losing data",
}

// A message is answered as it was meant, or what it means is among the buttons.
func TestWhatPeopleAskInAThread(t *testing.T) {
	var all int
	var offered []string
	for want, texts := range asked {
		for text := range strings.SplitSeq(texts, " | ") {
			all++
			r := readInThread(text, orders)
			sure, both := strings.Split(describe(r.Sure), ", "), strings.Split(describe(slices.Concat(r.Sure, r.Nearest)), ", ")
			wanted := strings.Split(want, ", ")
			switch {
			case describe(r.Sure) == want && len(r.Nearest) == 0, want == "unknown" && len(r.Sure) == 0 && len(r.Nearest) > 0:
			case (len(r.Sure) == 0 || holdsAll(wanted, sure)) && holdsAll(both, wanted):
				offered = append(offered, text)
			default:
				t.Errorf("%q is read as %q, or else %q; want %q", text, describe(r.Sure), describe(r.Nearest), want)
			}
		}
	}
	if t.Logf("%d of %d get buttons: %q", len(offered), all, offered); len(offered) > all/10 {
		t.Error("that is over a tenth")
	}
}

func holdsAll(list, wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(w string) bool { return !slices.Contains(list, w) })
}

func TestAQuestionInAThreadGoesToTheSubjectThatItNames(t *testing.T) {
	for want, texts := range map[string]string{
		"diagnose group payments": "is payments affected too? | what about payments | is payments ok | payments too? | does this affect payments | " +
			"is the payments group also lagging | and payments? | should I restart payments?",
		"diagnose group restart-job": "is restart-job affected | restart-job?",
		"diagnose group status":      "is group status affected",
		"diagnose broker 2":          "is broker 2 affected | what about broker 2",
		"diagnose group orders":      "group orders | orders since 2h",
		"unknown checkout":           "does this touch checkout | should I restart the checkout service | should i restart checkout | members of checkout",
		"lookup group orders":        "who has partition 2? | how many members are there? | what is max.poll.interval.ms set to | which library is it?",
		"lookup topic sales":         "what is the retention? | who has sales-1? | who is the leader of sales partition 1",
		"lookup cluster prod":        "how full are the disks? | which groups are there? | any under-replicated partitions?",
		"question cluster prod":      "can I sleep? | I restarted payments as well | is it just us?",
		"question group orders":      "is orders ok now? | why is orders lagging?",
		"not understood, cluster prod": "disks look fine | moved it to the classic protocol | checked the members, all fine | " +
			"broker 3 is down for maintenance | ben is rolling it back | payments was deployed by ben at the same time | what is the schema registry doing?",
	} {
		for text := range strings.SplitSeq(texts, " | ") {
			in := readInThread(text, orders)
			part := in.Split()[0]

			got := string(part.Verb) + " " + Label(part.Fits[0])
			switch {
			case in.Unknown == "checkout":
				got = "unknown checkout"
			case in.Doubted, in.Unknown != "":
				got = "not understood, " + Label(part.Fits[0])
			}

			if got != want {
				t.Errorf("%q: %s (%s), want %s", text, got, describe(in.Sure), want)
			}
		}
	}
}

func TestAPlannedRestartMayBeANote(t *testing.T) {
	for _, text := range []string{"restarting broker 2 now", "we will restart broker 2 at 4am"} {
		if in := readInThread(text, orders); !in.TellsMore || in.IsAsked || in.Since != 0 {
			t.Errorf("%q: %+v", text, in)
		}
	}
}

func TestAnotherQuestionIsNotAnswered(t *testing.T) {
	for _, text := range []string{
		"those are the old pods, we replaced them", "how do I tell you to ignore this group?", "this is a nightly batch job, it's supposed to be off",
		"should I restart the database?", "what is the status of my pull request", "I lost my badge", "who owns the coffee machine?",
		"were they replaced?", "are there lots?", "is it foxed?", "is it a sheep?", // one typo from replayed, lost, fixed and sleep
	} {
		if r := readInThread(text, orders); len(r.Nearest) == 0 || len(r.Sure) > 0 {
			t.Errorf("%q is read as %q, or else %q", text, describe(r.Sure), describe(r.Nearest))
		}
	}
}

func TestYesAndNoFollowTheQuestion(t *testing.T) {
	for text, want := range map[string]question.Form{
		"can it wait?": question.Direct, "is it urgent?": question.Inverse, "how urgent is it": question.Open, "is it urgent or can it wait": question.Open, "not urgent, right?": question.Open,
		"is data lost": question.Direct, "is the data safe": question.Inverse, "no data lost?": question.Open, "is it fixed": question.Direct, "is it still broken": question.Inverse,
		"is it dangerous to sleep on this?": question.Open, "is it bad to escalate?": question.Open, "are messages not being dropped?": question.Open, "will it be fixed?": question.Open,
		"should I restart it?": question.Direct, "is it bad to restart it?": question.Open, "how do I skip it?": question.Open,
		"should I silence it?": question.Direct, "is it bad to silence it?": question.Open, "can I go back to sleep?": question.Direct, "that would be reckless, to sleep?": question.Open,
	} {
		if got := readInThread(text, orders).Sure; len(got) != 1 || got[0].Form != want {
			t.Errorf("%q is read as %+v, want form %d", text, got, want)
		}
	}
}

func TestWhyAlwaysGetsTheCause(t *testing.T) {
	for _, texts := range asked {
		for text := range strings.SplitSeq(texts, " | ") {
			text = "why " + text

			in := readInThread(text, orders)
			hasTypo := in.Doubted && in.Nearest[0].Kind == question.Why // it may be a name
			if !hasTypo && (len(in.Sure) == 0 || in.Sure[0].Kind != question.Why) {
				t.Errorf("%q is read as %q", text, describe(in.Sure))
			}
		}
	}

	for _, q := range readInThread("why not restart it?", orders).Sure {
		if q.Form != question.Open {
			t.Errorf("%s would get a yes or a no", q.Kind)
		}
	}
}

func TestRestartFollowsTheSubject(t *testing.T) {
	broker := diagnose.Target{Broker: new(int32(3))}
	for text, want := range map[string]string{"restart it?": "restart-broker", "restart kafka-3?": "safe_restart, restart-broker", "should I restart broker 2": "safe_restart, restart-other-brokers"} {
		if got := describe(readInThread(text, broker).Sure); got != want {
			t.Errorf("%q is read as %q, want %q", text, got, want)
		}
	}
}

func FuzzReadInThread(f *testing.F) {
	for _, text := range []string{"", "group", "broker broker 3 3", "group group orders", "é\xff?", strings.Repeat("why ", 2000)} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if r := readInThread(text, orders); max(len(r.Sure), len(r.Nearest)) > 5 {
			t.Errorf("%+v", r)
		}
	})
}
