package rules

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

func cardAboutError(e diagnose.Evidence, name diagnose.ErrorName) (diagnose.Diagnosis, string) {
	e.ErrorName = name
	d := Classify(e, diagnose.DefaultLimits())

	card := wording.Answer(wording.View{Target: d.Target, Diagnosis: &d})
	return d, card.Title.String() + "\n" + card.Summary.String() + "\n" + card.Also.String()
}

// askAboutGroupOn turns a case about a broker into the question of a group that fetches from it.
func askAboutGroupOn(t *testing.T, brokersCase string) diagnose.Evidence {
	e := evidencetest.Clone(evidencetest.CaseNamed(t, brokersCase))
	leader := *e.Target.Broker

	healthy := evidencetest.Clone(evidencetest.CaseNamed(t, "quiet/group"))
	e.Target = healthy.Target
	e.Groups = healthy.Groups
	e.Watcher = healthy.Watcher
	e.FetchedFrom = map[int32]int{leader: 4}
	e.Trigger = nil
	return e
}

func TestTheAnswerAboutAnError(t *testing.T) {
	named := func(name string) diagnose.Evidence {
		e := evidencetest.Clone(evidencetest.CaseNamed(t, name))
		e.Trigger = nil
		return e
	}

	withoutPrometheus := named("quiet/group")
	withoutPrometheus.Metrics.Reading = diagnose.Reading{Status: diagnose.StatusSkipped}

	onHealthyBroker := askAboutGroupOn(t, "cache-thrash/in-its-silence")
	healthy := slices.IndexFunc(onHealthyBroker.Brokers, func(b diagnose.Broker) bool { return onHealthyBroker.FetchedFrom[b.ID] == 0 })
	onHealthyBroker.FetchedFrom = map[int32]int{onHealthyBroker.Brokers[healthy].ID: 4}

	for _, c := range []struct {
		about    string
		evidence diagnose.Evidence
		name     diagnose.ErrorName
		class    diagnose.Class
		says     []string
	}{
		{
			"thrashing", askAboutGroupOn(t, "cache-thrash/in-its-silence"), diagnose.FetchSessionIDNotFound,
			diagnose.CacheThrash, []string{"🟡", "Group orders fetches 4 partitions from broker"},
		},
		{
			"a restart", askAboutGroupOn(t, "restart-burst/during"), diagnose.FetchSessionIDNotFound,
			diagnose.RestartBurst, []string{"Group orders fetches 4 partitions from broker"},
		},
		{
			"wrong epochs", askAboutGroupOn(t, "epoch-mismatch/duplicates"), diagnose.InvalidFetchSessionEpoch,
			diagnose.EpochMismatch, []string{"Group orders fetches 4 partitions from broker"},
		},
		{
			"a full cache without errors", askAboutGroupOn(t, "cache-saturated/counted"), diagnose.FetchSessionIDNotFound,
			diagnose.CacheSaturated, []string{"Group orders fetches 4 partitions", "No FETCH_SESSION_ID_NOT_FOUND on broker"},
		},
		{
			"another broker thrashes", onHealthyBroker, diagnose.FetchSessionIDNotFound,
			diagnose.Quiet, []string{"⚪ No FETCH_SESSION_ID_NOT_FOUND on broker", "so ask about broker"},
		},
		{
			"a healthy cluster", named("quiet/cluster"), diagnose.FetchSessionIDNotFound,
			diagnose.Quiet, []string{"🟢 No FETCH_SESSION_ID_NOT_FOUND on brokers", "in the last 10 min", "since 1h"},
		},
		{
			"a healthy group", named("quiet/group"), diagnose.UnknownMemberID,
			diagnose.Quiet, []string{"No UNKNOWN_MEMBER_ID on broker", "is the coordinator", "lost no member"},
		},
		{
			"no Prometheus", withoutPrometheus, diagnose.FetchSessionIDNotFound,
			diagnose.Undecided, []string{"⚪ I can't see whether", "Without Prometheus"},
		},
		{"an eviction", named("session-timeout/back-4.4.0"), diagnose.UnknownMemberID, diagnose.SessionTimeout, nil},
		{"commits from outside", named("stray-commits/broker-asked"), diagnose.UnknownMemberID, diagnose.StrayCommits, nil},
	} {
		d, card := cardAboutError(c.evidence, c.name)
		t.Logf("%s:\n%s", c.about, card)

		if d.Primary().Class != c.class {
			t.Errorf("%s: %s leads, want %s", c.about, d.Primary().Class, c.class)
		}
		for _, words := range c.says {
			if !strings.Contains(card, words) {
				t.Errorf("%s: the card lacks %q", c.about, words)
			}
		}
	}
}

func TestAnOutageComesBeforeTheCauseOfAnError(t *testing.T) {
	e := askAboutGroupOn(t, "cache-thrash/in-its-silence")
	e.Target.Group = ""
	e.Groups = nil
	e.FetchedFrom = nil
	e.Basics = evidencetest.CaseNamed(t, "partitions-offline/disk-failed").Basics

	d, card := cardAboutError(e, diagnose.FetchSessionIDNotFound)
	t.Log(card)

	if d.Primary().Urgency != diagnose.ActNow || d.Findings[1].Class != diagnose.CacheThrash {
		t.Errorf("the findings are %v", evidencetest.Verdicts(d))
	}
	if !strings.Contains(card, "About FETCH_SESSION_ID_NOT_FOUND: ") || strings.Count(card, "thrashing") != 1 {
		t.Error("the card must name the error's cause, once")
	}
}

func TestAGroupsTieToABrokerIsToldOnce(t *testing.T) {
	e := askAboutGroupOn(t, "restart-burst/during")
	e.ErrorName = diagnose.FetchSessionIDNotFound

	burst := Classify(e, diagnose.DefaultLimits()).Primary()
	full := diagnose.Finding{Class: diagnose.CacheSaturated, Subject: burst.Subject, Urgency: diagnose.CanWait}

	_, note := leadWithCauses(facts.New(&e, diagnose.DefaultLimits()), []diagnose.Finding{burst}, []diagnose.Finding{full})
	if !strings.Contains(note, burst.Headline) || strings.Contains(note, "Group orders fetches") {
		t.Errorf("the note is %q, want the restart without what the full cache's summary says", note)
	}
}

func TestANamedErrorIsAlwaysAnsweredAndHidesNoOutage(t *testing.T) {
	names := []diagnose.ErrorName{diagnose.FetchSessionIDNotFound, diagnose.InvalidFetchSessionEpoch, diagnose.UnknownMemberID}

	for i, c := range evidencetest.Corpus(t) {
		name := names[i%len(names)]
		d, card := cardAboutError(c.Ev, name)
		if d.ErrorName == "" {
			continue // only a log was given, or the subject doesn't exist
		}

		lead := d.Primary()
		namesCause := name.CanComeFrom(lead.Class) || (lead.Class == diagnose.Undecided && len(lead.Alternatives) > 0)
		if !namesCause && !strings.Contains(card, string(name)) {
			t.Errorf("%s: %s isn't answered:\n%s", c.Name, name, card)
		}

		plain := Classify(c.Ev, diagnose.DefaultLimits()).Primary()
		isOutage := plain.Urgency == diagnose.ActNow && !plain.Aside && c.Ev.Target.Group != ""
		if isOutage && lead.Urgency != diagnose.ActNow {
			t.Errorf("%s: %s hides %q:\n%s", c.Name, name, plain.Headline, card)
		}
	}
}

func TestAnErrorIsNotRuledOutForHoursThatWereNotScraped(t *testing.T) {
	e := synthetic.World(synthetic.Burstless(3, synthetic.Ago(12*time.Minute))).Evidence()
	e.WindowSeconds = 3 * 3600

	_, card := cardAboutError(e, diagnose.FetchSessionIDNotFound)

	if !strings.Contains(card, "in the last 20 min") || !strings.Contains(card, "The metrics reach no further back.") {
		t.Error(card)
	}
}
