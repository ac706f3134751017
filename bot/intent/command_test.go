package intent

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestCommands(t *testing.T) {
	for text, want := range map[string][]Command{
		"ack, I'm on it":                                       {{Kind: Acknowledge}},
		"don't worry, I’m on it":                               {{Kind: Acknowledge}},
		"Ack. Who else is affected?":                           {{Kind: Acknowledge}},
		"ack Orders":                                           {{Kind: Acknowledge, Name: "Orders"}},
		"ack broker 3 in staging":                              {{Kind: Acknowledge, Name: "broker 3", Cluster: "staging"}},
		"ack ack":                                              {{Kind: Acknowledge, Name: "ack"}},
		"how do I ack this?":                                   {{Kind: Acknowledge, Asked: true}},
		"oops, undo that, export is not a job":                 {{Kind: Undo}},
		"unsilence orders":                                     {{Kind: Undo, Name: "orders"}},
		"I'm on it :eyes: :+1:":                                {{Kind: Acknowledge}},
		"on it 👀":                                              {{Kind: Acknowledge}},
		"ack 👍🏽 thx":                                           {{Kind: Acknowledge}},
		"*ack*":                                                {{Kind: Acknowledge}},
		"ok, acked":                                            {{Kind: Acknowledge}},
		"ack a:b:c":                                            {{Kind: Acknowledge, Name: "a:b:c"}},
		"tell bob to look and ack":                             {{Kind: Acknowledge, Asked: true}},
		"two suspects: config, release":                        {{Kind: Release, Asked: true}},
		"ignore orders for 2 days in staging":                  {{Kind: Ignore, Name: "orders", Cluster: "staging", For: 2 * Daily}},
		"silence for 4h in staging":                            {{Kind: Silence, Cluster: "staging", For: 4 * time.Hour}},
		"ignore a, b and c for 10 minutes":                     {{Kind: Ignore, Name: "a", MoreNames: "b\nc", For: 10 * time.Minute}},
		"ignore orders and ack":                                {{Kind: Ignore, Name: "orders"}, {Kind: Acknowledge, Name: "orders"}},
		"a is a job that runs every 10 minutes":                {{Kind: Job, Name: "a", Period: 10 * time.Minute}},
		"silence the orders alerts for 2 hours":                {{Kind: Silence, Name: "orders", For: 2 * time.Hour}},
		"silence alerts for broker 3 for 2h":                   {{Kind: Silence, Name: "broker 3", For: 2 * time.Hour}},
		"silence 1h orders":                                    {{Kind: Silence, Name: "orders", For: time.Hour}},
		"release":                                              {{Kind: Release}},
		"silence email-dispatcher 1h":                          {{Kind: Silence, Name: "email-dispatcher", For: time.Hour}},
		"silence 1h30m":                                        {{Kind: Silence, For: 90 * time.Minute}},
		"silence for 2 hours":                                  {{Kind: Silence, For: 2 * time.Hour}},
		"can you mute this for half an hour?":                  {{Kind: Silence, For: 30 * time.Minute}},
		"silence it for now":                                   {{Kind: Silence}},
		"silence a.b.v2 until Monday":                          {{Kind: Silence, Name: "a.b.v2", UnreadTime: "until Monday"}},
		"silence this for 0m":                                  {{Kind: Silence, UnreadTime: "for 0m"}},
		"ack orders and silence it for 4h":                     {{Kind: Acknowledge, Name: "orders"}, {Kind: Silence, Name: "orders", For: 4 * time.Hour}},
		"ignore X for 2 days":                                  {{Kind: Ignore, Name: "X", For: 2 * Daily}},
		"ignore group “my group” for a week":                   {{Kind: Ignore, Name: "my group", For: Weekly}},
		"ignore `it` cluster prod":                             {{Kind: Ignore, Name: "it", Cluster: "prod"}},
		"ignore this group forever":                            {{Kind: Ignore, UnreadTime: "forever"}},
		"how do I tell you to ignore this group?":              {{Kind: Ignore, Asked: true}},
		"X is a nightly job":                                   {{Kind: Job, Name: "X", Period: Daily}},
		"it's a job":                                           {{Kind: Job}},
		"daily-report is a job":                                {{Kind: Job, Name: "daily-report"}},
		"it's a cron job, it runs once a week":                 {{Kind: Job, Period: Weekly}},
		"this is a nightly batch job, it's supposed to be off": {{Kind: Job, Period: Daily}},
		"those are the old pods, we replaced them. please resolve this": {{Kind: Resolve}},
		"mark orders as resolved":               {{Kind: Resolve, Name: "orders"}},
		"nothing is wrong":                      {{Kind: NothingWrong}},
		"nothing's wrong with orders, close it": {{Kind: NothingWrong, Name: "orders"}},
		"that's a false alarm":                  {{Kind: NothingWrong}},
	} {
		if got := ReadCommands(text); !slices.Equal(got, want) {
			t.Errorf("%q is read as %+v, want %+v", text, got, want)
		}
	}
}

func TestNoCommands(t *testing.T) {
	for _, text := range []string{
		"", "don't ack", "do not silence this", "don't ack and resolve it", "never ignore orders", "I'm not on it", "this is not a job", "it isn't a nightly job",
		"who acked?", "who is on it", "is it resolved?", "resolved", "should I silence it?", "should I wait, ack and sleep", "is this a job?", "what is a job", "ack?",
		"nothing is wrong?", "if nobody answers, ack", "how do I resolve this?", "how to resolve UNKNOWN_MEMBER_ID", "can I ignore this", "can we close it",
		"group ack", "why is ignore lagging?", "ack is stuck", "ack since 2h", "job-runner", "job", "is job-runner ok", "history ignore", "acks", "ack-service",
		"akc", "silnce orders 1h", "ignroe this", "we replaced them", "should I undo the deploy?", "undo the deploy to fix it", "the release broke it", "good job", "ack " + strings.Repeat("x", maxCommandText),
	} {
		if got := ReadCommands(text); got != nil {
			t.Errorf("%q is read as %+v", text, got)
		}
	}
}

// A mistake in one of these patterns panics when it is first used.
func TestEveryPatternCompiles(t *testing.T) {
	for _, p := range patterns {
		if p.clause().MatchString("") {
			t.Errorf("an empty clause is the command %v", p.kind)
		}
	}

	if !ignoredList().MatchString("ignore a, b and c") {
		t.Error("a list of groups isn't recognised")
	}
}
