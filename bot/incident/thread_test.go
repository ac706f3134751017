package incident

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestWhichGroupsShareACardAndWhichAreLinked(t *testing.T) {
	for name, test := range map[string]struct {
		first, second trouble
		topic         string
		owner         Owner
		after         time.Duration
		cards         int
		link          LinkKind
	}{
		"they stop together on one topic":   {first: hung, second: hung, topic: "orders", cards: 1},
		"they only stop together":           {first: hung, second: hung, cards: 2, link: LinkStopped},
		"they stop minutes apart":           {hung, hung, "orders", shop, 5 * time.Minute, 2, ""},
		"they stop in different ways":       {first: hung, second: empty, topic: "orders", cards: 2, link: LinkStopped},
		"they slow down together":           {first: lagging, second: lagging, cards: 2, link: LinkSlowed},
		"two teams' groups have one cause":  {hung, hung, "orders", platform, 0, 2, LinkCause},
		"two teams' groups merely coincide": {first: hung, second: hung, owner: platform, cards: 2},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.topics[billing], r.owners[billing] = test.topic, test.owner
			r.begin(orders, test.first)
			r.run(test.after)
			r.begin(billing, test.second)
			equal(t, "cards", len(r.listCards()), test.cards)

			var want []Link
			if test.link != "" {
				want = []Link{{ID: r.threadOf(orders).ID, Subject: orders, Kind: test.link}}
			}
			if got := r.threadOf(billing).Links; !slices.Equal(got, want) {
				t.Errorf("links: got %v, want %v", got, want)
			}
		})
	}
}

func TestThreeGroupsThatStopAlikeShareACardAndAMention(t *testing.T) {
	r := newRig(t)
	for _, subject := range []Subject{orders, billing, mailer} {
		r.set(subject, hung)
	}
	r.fire(orders, billing, mailer)
	equal(t, "cards", len(r.listCards()), 1)
	r.wantMentions(1)
	r.wantPages("group billing critical", "group mailer critical", "group orders critical")
}

func TestAGroupStaysInItsThreadWhenBrokersTurnOutToHoldItUp(t *testing.T) {
	r := newRig(t)
	r.begin(orders, lagging)
	home := r.threadOf(orders)
	r.begin(Broker(1), leaderless)
	r.run(2 * time.Minute)

	equal(t, "thread", r.threadOf(orders).ID, home.ID)
	want := Link{ID: r.threadOf(Broker(1)).ID, Subject: Broker(1), Kind: LinkCause}
	equal(t, "links the brokers' thread", slices.Contains(home.Links, want), true)
}

func TestAlertsThatAnOutageOfBrokersExplainsGoToItsThread(t *testing.T) {
	r := newRig(t)
	r.begin(Broker(1), leaderless)
	r.fire(orders)
	r.set(Broker(2), down)
	r.fire(Broker(2))
	r.run(time.Minute)
	equal(t, "cards", len(r.listCards()), 1)
	r.wantMentions(1)
}

func TestOnlyTheSameKindOfTroubleReturnsToItsThread(t *testing.T) {
	for cards, second := range map[int]trouble{1: stuck, 2: lagging} {
		r := newRig(t)
		r.begin(orders, hung)
		r.mend(orders)
		r.begin(orders, second)
		equal(t, "cards", len(r.listCards()), cards)
		r.wantCause(orders, second.class, second.urgency)
	}
}

func TestAGroupThatReturnsToASharedCardWithOtherTroubleIsPaged(t *testing.T) {
	r := newRig(t)
	r.topics[billing] = "orders"
	r.begin(billing, hung)
	r.begin(orders, hung)
	r.set(orders, lagging)
	r.run(10 * time.Minute)
	r.mend(orders)
	r.mend(billing)
	r.wantCause(orders, diagnose.LagStableGroup, diagnose.Today)

	r.begin(billing, hung)
	r.begin(orders, hung)
	r.run(10 * time.Minute)
	r.wantPages("group billing critical", "group orders critical")
}

func TestAGroupOnAListIsPagedForOtherTroubleUnderTheSameAlert(t *testing.T) {
	r := newRig(t)
	r.maxThreads = 0
	r.begin(orders, lagging)
	r.set(orders, healthy)
	r.run(3 * time.Minute)

	r.set(orders, hung)
	r.run(2 * time.Minute)
	r.wantMentions(1)
	r.wantPages("group orders critical")
}

func TestABrokerOnAListIsPagedForASecondFault(t *testing.T) {
	r := newRig(t)
	r.maxThreads = 0
	r.begin(Broker(1), thrashing)
	r.set(Broker(1), thrashing, diskFull)
	r.run(5 * time.Minute)
	r.wantMentions(1)
	r.wantPages("broker 1 critical", "broker 1 warning")
}

func TestAFaultThatACheckComesAcrossGetsACaseEachTime(t *testing.T) {
	r := newRig(t)
	r.needsAlerts = true
	r.begin(Broker(1), down)
	for range 2 {
		r.set(Broker(2), diskFull)
		r.run(2 * time.Minute)
		r.wantPages("broker 1 critical", "broker 2 critical")
		r.mend(Broker(2))
		r.wantPages("broker 1 critical")
	}
}

func TestAGroupOnAListRecoversFromEachOfItsOutages(t *testing.T) {
	r := newRig(t)
	r.maxThreads = 0
	for outages := 1; outages <= 2; outages++ {
		r.begin(orders, hung)
		r.wantMentions(outages)
		r.wantPages("group orders critical")
		r.mend(orders)
		r.wantPages()
		equal(t, "phase", r.threadOf(orders).Phase, Resolved)
	}
}

func TestAListCountsEveryAlertOfAStormAndChecksTheCriticalOnes(t *testing.T) {
	r := newRig(t)
	r.maxThreads = 0

	var storm []Alert
	for i := range 300 {
		alert := r.alertOn(group(fmt.Sprint("group-", i)))
		if i < 299 {
			alert.Severity = "warning"
		}
		storm = append(storm, alert)
	}
	r.set(group("group-299"), hung)
	r.deliver(storm...)
	r.run(time.Second)

	firing, _ := r.threads[0].Counts()
	equal(t, "firing alerts", firing, 300)
	r.wantMentions(1)
	r.wantPages("group group-299 critical")
}
