package wording

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

const (
	// aboutWithin is the widest span that is told as one moment.
	aboutWithin = 90 * time.Second
	// maxChangeValue bounds a name or value in a change's words.
	maxChangeValue = 80
)

// FormatWithCode puts names and values as code in the place of each %s, so that nothing in them is read as a time or a term.
func FormatWithCode(format string, values ...string) (r richtext.Rich) {
	for i, text := range strings.Split(format, "%s") {
		if i > 0 {
			r = append(r, richtext.Span{Text: richtext.Clean(values[i-1], maxChangeValue), Style: richtext.Code})
		}
		if text != "" {
			r = append(r, richtext.Span{Text: text})
		}
	}

	return r
}

// dateChange begins a change's sentence with when it happened.
func dateChange(c diagnose.Change) richtext.Rich {
	switch {
	case c.To.Sub(c.From) > aboutWithin:
		return richtext.T("between " + say.Clock(c.From) + " and " + say.Clock(c.To) + " ")
	case c.End().Sub(c.To) > aboutWithin:
		return richtext.T("from about " + say.Clock(c.To) + " to " + say.Clock(c.Until) + " ")
	case c.From.Equal(c.To):
		return richtext.T("at " + say.Clock(c.To) + " ")
	}

	return richtext.T("at about " + say.Clock(c.To) + " ")
}

// TellChange words a change with its time, for the middle of a sentence.
func TellChange(c diagnose.Change) richtext.Rich {
	return slices.Concat(dateChange(c), NameEntity(c.Of), tellDifference(c))
}

// NameEntity words what a change was made to, such as "broker 3".
func NameEntity(e diagnose.Entity) richtext.Rich {
	named := func(kind, name string) richtext.Rich {
		if name == "*" {
			return richtext.T("the default " + kind)
		}
		return FormatWithCode(kind+" %s", name)
	}

	switch {
	case e.Kind == diagnose.EntityCluster:
		return richtext.T("the cluster")
	case e.Kind == diagnose.EntityBroker:
		return richtext.T("broker " + richtext.Clean(e.Name, maxLabel))
	case e.Kind == diagnose.EntityAddress:
		return named("IP address", e.Name)
	case e.Kind != diagnose.EntityClient && e.Prefixed:
		return FormatWithCode("the "+richtext.Clean(string(e.Kind), maxLabel)+" prefix %s", e.Name)
	case e.Kind != diagnose.EntityClient:
		return FormatWithCode(richtext.Clean(string(e.Kind), maxLabel)+" %s", e.Name)
	case e.User == "":
		return named("client id", e.Name)
	case e.Name == "":
		return named("user", e.User)
	}

	return slices.Concat(named("client id", e.Name), richtext.T(" of "), named("user", e.User))
}

func tellDifference(c diagnose.Change) richtext.Rich {
	before := richtext.Clean(c.Before, maxChangeValue)
	after := richtext.Clean(c.After, maxChangeValue)
	switch c.Kind {
	case diagnose.ChangeAppeared:
		return tellAppearance(c)
	case diagnose.ChangeGone:
		if c.Of.Kind == diagnose.EntityBroker {
			return richtext.T(" left the cluster")
		}
		return richtext.T(" was deleted")
	case diagnose.ChangeRecreated:
		return richtext.T(" was deleted and created again")
	case diagnose.ChangeStarted:
		return richtext.T(" started")
	case diagnose.ChangePartitions:
		return richtext.T(" went from " + before + " to " + after + " partitions")
	case diagnose.ChangeReplicas:
		if before == after {
			return richtext.T(" had its replicas reassigned among brokers " + after)
		}
		return richtext.T(" had its replicas moved from brokers " + before + " to " + after)
	case diagnose.ChangeSetting:
		return tellSetting(c)
	case diagnose.ChangeMembers:
		return tellMembers(c)
	case diagnose.ChangeNewHosts:
		return append(richtext.T(" got consumers on the new "+say.Fitting(len(c.Names), "host ", "hosts ")), nameSome(c.Names)...)
	case diagnose.ChangeNewClientIDs:
		return append(richtext.T(" got consumers with the new client "+say.Fitting(len(c.Names), "id ", "ids ")), nameSome(c.Names)...)
	case diagnose.ChangeSubscription:
		if c.After == "" {
			return FormatWithCode(" unsubscribed from topic %s", c.Item)
		}
		return FormatWithCode(" subscribed to topic %s", c.Item)
	case diagnose.ChangeAssignor, diagnose.ChangeProtocol:
		return FormatWithCode(" changed its "+string(c.Kind)+" from %s to %s", c.Before, c.After)
	case diagnose.ChangeOffsets:
		return append(FormatWithCode(" had its offset in %s", c.Item), richtext.Span{Text: " moved from " + before + " to " + after})
	case diagnose.ChangeAllow, diagnose.ChangeDeny:
		return tellACL(c)
	case diagnose.ChangeRate:
		return tellRate(c)
	}

	return richtext.T(" changed")
}

func tellAppearance(c diagnose.Change) richtext.Rich {
	switch partitions, err := strconv.Atoi(c.After); {
	case c.Of.Kind == diagnose.EntityBroker:
		return richtext.T(" joined the cluster")
	case err == nil:
		return richtext.T(" appeared, with " + richtext.Count(partitions, "partition"))
	case len(c.Names) > 0:
		return append(richtext.T(" appeared on "+say.Fitting(len(c.Names), "topic ", "topics ")), nameSome(c.Names)...)
	}

	return richtext.T(" appeared")
}

// nameSome names two. It doesn't count the others, as a change keeps only the first of its names.
func nameSome(names []string) richtext.Rich {
	switch len(names) {
	case 1:
		return FormatWithCode("%s", names...)
	case 2:
		return FormatWithCode("%s and %s", names...)
	}
	return FormatWithCode("%s, %s and others", names...)
}

func tellSetting(c diagnose.Change) richtext.Rich {
	had := "it had the default"
	has := "is back at the default"
	if c.Aspect == diagnose.AspectQuotas {
		had = "it had no such quota"
		has = "has no such quota now"
	}

	switch {
	case c.Before == "":
		return FormatWithCode(" got %s; "+had, c.Key+"="+c.After)
	case c.After == "":
		return FormatWithCode(" lost %s, and "+has, c.Key+"="+c.Before)
	}

	return FormatWithCode(" got %s; it had %s", c.Key+"="+c.After, c.Before)
}

func tellMembers(c diagnose.Change) richtext.Rich {
	before, _ := strconv.Atoi(c.Before)
	after, _ := strconv.Atoi(c.After)
	words := " went from " + say.Count(before) + " to " + richtext.Count(after, "member")

	switch {
	case before == after && c.Left == after && c.Stayed == 0 && len(c.Names) > 0: // on its old host, a new member may be an evicted one
		words = " was probably redeployed"
	case before == after && c.Left == 1 && after == 1:
		words = " had its only consumer restart or rejoin"
	case before == after && c.Left == after && c.Stayed == 0 && after > 1:
		words = " had all its consumers restart or rejoin"
	case before == after && c.Left <= after-c.Stayed:
		words = " had " + say.Count(c.Left) + " of its " + richtext.Count(after, "consumer") + " restart or rejoin"
	case before == after:
		words = " had consumers restart or rejoin " + say.Plural(c.Left, "time", "times") + ", and has " + richtext.Count(after, "member")
	case c.Joined > 0 && c.Left > 0:
		words += ": " + say.Count(c.Left) + " left and " + say.Count(c.Joined) + " joined"
	}

	if len(c.Names) == 0 || before == 0 {
		return richtext.T(words)
	}

	return slices.Concat(richtext.T(words+" (new "+say.Fitting(len(c.Names), "host ", "hosts ")), nameSome(c.Names), richtext.T(")"))
}

func tellRate(c diagnose.Change) richtext.Rich {
	what := " writes a second"
	if c.Of.Kind == diagnose.EntityGroup {
		what = " records read a second"
	} else if c.Aspect == diagnose.AspectRecordSizes {
		what = " bytes a record"
	}
	return richtext.T(" went from " + richtext.Clean(c.Before, maxChangeValue) + " to " + richtext.Clean(c.After, maxChangeValue) + what)
}

func tellACL(c diagnose.Change) richtext.Rich {
	verb := " got an"
	effect := "allows"
	if c.After == "" {
		verb = " lost the"
	} else if c.First {
		verb = " got its first"
	}

	if c.Kind == diagnose.ChangeDeny {
		effect = "denies"
	}

	r := FormatWithCode(verb+" ACL that "+effect+" %s to %s", c.Key, c.Item)
	if c.Host != "*" && c.Host != "" {
		r = append(r, FormatWithCode(" from %s", c.Host)...)
	}

	return r
}
