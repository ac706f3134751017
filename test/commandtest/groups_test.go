//go:build lab

package commandtest

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

func TestStepsHelpGroups(t *testing.T) {
	startSite(t, lab.Options{NoOwnScrapes: true, HeapMB: 1024, Set: []lab.Setting{
		{Key: "transaction.partition.verification.enable", Value: "false"}, // lets a transaction hang
		{Key: "transaction.state.log.num.partitions", Value: "1"},
		{Key: "share.coordinator.state.topic.num.partitions", Value: "1"},
		{Key: "group.share.min.record.lock.duration.ms", Value: "5000"},
	}}, 160*time.Second).playSideBySide(t, slices.Concat(groupTrials, newerTrials))
}

var groupTrials = []trial{
	{step: "stuck-partition/skip-the-record", fault: logBadRecord(playPoison), alike: playPoison, carryOut: resetOffsets, gauge: lag},
	{step: "stuck-partition/restart-one-client", fault: playPaused, alike: playOpenTransaction, carryOut: removeTrouble, gauge: lag},
	{step: "crash-loop/skip-the-record", fault: logBadRecord(playCrashes(true)), alike: playCrashes(true), carryOut: resetOffsets, gauge: lag},
	{step: "crash-loop/go-back-a-version", fault: playCrashes(false), alike: playDeploys, carryOut: removeTrouble, gauge: lag},
	{step: "offset-out-of-range/resume-at-log-start", fault: playDeletedOffset(true), alike: playDeletedOffset(false), carryOut: resetOffsets, gauge: pace},
	{step: "offset-out-of-range/start-at-the-beginning", fault: playPastTheEnd(0), alike: playPastTheEnd(time.Hour), carryOut: resetOffsets, gauge: pace},
	{step: "offset-out-of-range/let-it-reset-itself", fault: playPastTheEnd(0), alike: playPastTheEnd(time.Hour), gauge: pace, carryOut: func(s *stage) {
		s.redeploy(func(a *app) { a.opts = []kgo.Opt{kgo.ConsumeResetOffset(kgo.NewOffset().AtStart())} })
	}},
	{step: "offset-rewound/stop-if-duplicates-hurt", fault: playRewind, alike: playSlow(1, 3, 3), carryOut: (*stage).stop, gauge: gauge{"records read again a second", pace.read, falls}, stays: true},
	{step: "open-transaction/abort-it", fault: playHangingTransaction, alike: playOpenTransaction, carryOut: abortByTheManual, gauge: lag},
	{step: "open-transaction/find-the-producer", fault: playOpenTransaction, alike: playHangingTransaction, gauge: lag, carryOut: func(s *stage) {
		_, _, err := s.connect(kgo.TransactionalID(s.group)).ProducerID(s.Context())
		check(s.T, err)
	}},
	{step: "throttled-client/raise-the-quota", fault: playOwnQuota, alike: playRoomyQuota, carryOut: pasteCommand, gauge: commitRate(40 * time.Second)},
	{step: "records-expiring/keep-them-longer", fault: playExpiry(byAge, slowly), alike: playExpiry(byAge, briskly), carryOut: pasteCommand, gauge: byAge.margin()},
	{step: "records-expiring/keep-more-of-them", fault: playExpiry(bySize, slowly), alike: playExpiry(byAge, slowly), carryOut: pasteCommand, gauge: bySize.margin()},
	{step: "records-expiring/put-it-back", fault: playExpiry(byAge, slowly), alike: playSlow(1, 10, 10), carryOut: restoreRetention, gauge: byAge.margin()},
	{step: "unowned-partition/restart-one-by-one", fault: playNewPartition, alike: playServiceGone(time.Hour), carryOut: removeTrouble, gauge: lag},
	{step: "unowned-partition/own-group-id", fault: playSharedID(true), alike: playSharedID(false), carryOut: moveSecondService, gauge: secondServiceLag},
	{step: "hot-partition/handle-it-faster", fault: playSlow(4, 20, 2, 2, 2), alike: playSlow(2, 16, 16), carryOut: speedUp, gauge: lag},
	{step: "hot-partition/spread-the-key", fault: playSlow(4, 20, 2, 2, 2), alike: playSlow(1, 5, 5, 5, 5), gauge: pace, carryOut: func(s *stage) {
		s.rates.Store(&[]int{6, 7, 7, 6})
	}},
	{step: "lag-stable-group/add-consumers", fault: playSlow(1, 5, 5, 5, 5), alike: playSlow(2, 20, 2, 2, 2), carryOut: scaleUp, gauge: pace},
	{step: "lag-stable-group/more-partitions", fault: playSlow(1, 16, 16), alike: playSlow(2, 16, 16), carryOut: scaleUp, gauge: pace, stays: true},
	{step: "lag-stable-group/cheaper-records", fault: playSlow(2, 16, 16), alike: playSlow(1, 5, 5, 5, 5), carryOut: speedUp, gauge: lag},
	{step: "slow-batch/give-the-call-a-timeout", fault: playBlockedCall(time.Hour), alike: playPaused, gauge: lag, carryOut: func(s *stage) {
		s.redeploy(func(a *app) { a.trouble = blockFor(3 * time.Second) })
	}},
	{step: "slow-batch/smaller-batches", fault: playLongBatches, alike: playBlockedCall(time.Minute), gauge: pace, carryOut: func(s *stage) {
		s.redeploy(func(a *app) { a.batch /= 2 })
	}},
}

func pasteCommand(s *stage) { s.paste() }

func removeTrouble(s *stage) { s.redeploy(func(a *app) { a.trouble = nil }) }

func speedUp(s *stage) { s.redeploy(func(a *app) { a.work /= 10 }) }

func scaleUp(s *stage) { s.start(s.findNumber(`up to (\d+) consumers`) - len(s.members)) }

func resetOffsets(s *stage) {
	s.redeploy(func(*app) {
		before, _ := s.sumOffsets()
		s.paste()
		if after, _ := s.sumOffsets(); after != before {
			s.Error("the dry run moved offsets")
		}
		s.paste("--dry-run", "--execute")
		after, unread := s.sumOffsets()
		s.Logf("RESULT %s/%s: offsets moved by %+.0f, leaving %.0f records to read", s.step.Playbook, s.step.ID, after-before, unread)
	})
}

// abortByTheManual runs the manual's command, with the start offset that the step names.
func abortByTheManual(s *stage) {
	s.command = fmt.Sprintf("%sabort --topic %s --partition 1 --start-offset %d", transactions, s.topic, s.findNumber(`start offset ([\d,]+)`))
	s.paste()
}

// logBadRecord gives the diagnoses a log in which a deserializer keeps rejecting the bad record.
func logBadRecord(play func(*stage)) func(*stage) {
	return func(s *stage) {
		line := fmt.Sprintf("ERROR Error deserializing VALUE for partition %s-0 at offset %d.\n", s.topic, badOffset)
		s.givenLog = strings.Repeat(line, 3)
		play(s)
	}
}

// badOffset of partition 0 is where consumers get into trouble, 20 s after the start.
const badOffset = 40

func isBad(r *kgo.Record) bool { return r.Partition == 0 && r.Offset == badOffset }

func (s *stage) playTrouble(trouble func(context.Context, *kgo.Client, *kgo.Record, func()) bool) {
	s.open(0, 2, 2)
	s.app.trouble = trouble
	s.start(1)
}

// failAtBadRecord finishes nothing in the partition once a process has met the record.
func failAtBadRecord(then func(cl *kgo.Client, crash func())) func(context.Context, *kgo.Client, *kgo.Record, func()) bool {
	var failed *kgo.Client
	return func(_ context.Context, cl *kgo.Client, r *kgo.Record, crash func()) bool {
		if isBad(r) {
			failed = cl
			then(cl, crash)
		}
		return r.Partition != 0 || cl != failed
	}
}

func playPoison(s *stage) { s.playTrouble(failAtBadRecord(func(*kgo.Client, func()) {})) }

func playPaused(s *stage) {
	s.playTrouble(failAtBadRecord(func(cl *kgo.Client, _ func()) { cl.PauseFetchPartitions(map[string][]int32{s.topic: {0}}) }))
}

// playCrashes ends each process at one record, or else from some time on before it has read any.
func playCrashes(oneRecord bool) func(*stage) {
	return func(s *stage) {
		if oneRecord {
			s.playTrouble(failAtBadRecord(func(_ *kgo.Client, crash func()) { time.AfterFunc(8*time.Second, crash) }))
			return
		}
		broken := false
		s.playTrouble(func(_ context.Context, _ *kgo.Client, r *kgo.Record, crash func()) bool {
			if broken = broken || isBad(r); broken {
				crash()
			}
			return !broken
		})
	}
}

func playDeploys(s *stage) {
	s.playTrouble(func(_ context.Context, _ *kgo.Client, r *kgo.Record, crash func()) bool {
		if r.Partition == 0 && r.Offset%120 == badOffset {
			time.AfterFunc(3*time.Second, crash)
		}
		return true
	})
}

func blockFor(d time.Duration) func(context.Context, *kgo.Client, *kgo.Record, func()) bool {
	return func(life context.Context, _ *kgo.Client, r *kgo.Record, _ func()) bool {
		return !isBad(r) || pause(life, d)
	}
}

func playBlockedCall(d time.Duration) func(*stage) {
	return func(s *stage) { s.playTrouble(blockFor(d)) }
}

// playLongBatches gives a consumer that kept up a backlog, of which a batch takes 250 s.
func playLongBatches(s *stage) {
	s.app = app{batch: 500, work: 500 * time.Millisecond, opts: []kgo.Opt{kgo.FetchMaxPartitionBytes(1 << 20)}}
	s.open(0, 1)
	s.start(1)
	time.Sleep(20 * time.Second)
	var burst []*kgo.Record
	for range 3000 {
		burst = append(burst, &kgo.Record{Topic: s.topic})
	}
	check(s.T, s.client.ProduceSync(s.Context(), burst...).FirstErr())
}

var noReset = kgo.ConsumeResetOffset(kgo.NoResetOffset())

// playDeletedOffset deletes what the group would read next. A strict one has auto.offset.reset=none.
func playDeletedOffset(strict bool) func(*stage) {
	return func(s *stage) {
		s.open(time.Minute, 2, 2)
		s.commit(4)
		var below kadm.Offsets
		below.AddOffset(s.topic, 0, 100, -1)
		below.AddOffset(s.topic, 1, 100, -1)
		_, err := s.admin.DeleteRecords(s.Context(), below)
		check(s.T, err)
		if strict {
			s.app.opts = []kgo.Opt{noReset}
		}
		s.start(1)
	}
}

// playPastTheEnd leaves the state after a truncation, or without older records after a topic was recreated.
func playPastTheEnd(older time.Duration) func(*stage) {
	return func(s *stage) {
		s.createTopic(s.topic, 2)
		if older > 0 {
			s.feed(s.topic, older, 2, 2)
		}
		s.commit(20000)
		time.Sleep(5 * time.Second)
		if older == 0 {
			s.feed(s.topic, 0, 2, 2)
		}
		s.app.opts = []kgo.Opt{noReset}
		s.start(1)
	}
}

func playRewind(s *stage) {
	s.open(10*time.Minute, 3, 3)
	s.start(1)
	time.Sleep(30 * time.Second)
	s.redeploy(func(a *app) { s.commit(0); a.work = slowWork })
}

func (s *stage) readCommitted() {
	s.open(0, 2, 2)
	s.app.opts = []kgo.Opt{kgo.FetchIsolationLevel(kgo.ReadCommitted())}
	s.start(1)
	time.Sleep(20 * time.Second)
}

func playOpenTransaction(s *stage) {
	s.readCommitted()
	producer := s.connect(kgo.TransactionalID(s.group), kgo.TransactionTimeout(14*time.Minute))
	check(s.T, producer.BeginTransaction())
	check(s.T, producer.ProduceSync(s.Context(), &kgo.Record{Topic: s.topic, Partition: 1}).FirstErr())
}

func playHangingTransaction(s *stage) {
	s.readCommitted()
	id, epoch, err := s.connect(kgo.TransactionalID(s.group)).ProducerID(s.Context())
	check(s.T, err)
	s.writeUnregistered(s.group, id, epoch, time.Now())
}

// slowWork lets a consumer handle 12 records a second.
const slowWork = time.Second / 12

func playSlow(members int, rates ...int) func(*stage) {
	return func(s *stage) {
		s.open(time.Minute, rates...)
		s.app.work = slowWork
		s.start(members)
	}
}

const userQuota, ownQuota = 8000, 12000

func (s *stage) setQuota(kind, name string, bytes float64) {
	_, err := s.admin.AlterClientQuotas(s.Context(), []kadm.AlterClientQuotaEntry{
		{Entity: kadm.ClientQuotaEntity{{Type: kind, Name: &name}}, Ops: []kadm.AlterClientQuotaOp{{Key: "consumer_byte_rate", Value: bytes}}},
	})
	check(s.T, err)
}

// exceedQuota writes 1.4 times as much as a quota allows.
func (s *stage) exceedQuota(quota int) {
	s.recordBytes = 900
	s.open(2*time.Minute, quota*14/10/s.recordBytes)
	s.app.opts = append(s.app.opts, kgo.FetchMaxPartitionBytes(int32(quota)))
	s.start(1)
}

func playOwnQuota(s *stage) {
	s.setQuota("client-id", s.group+"-app", ownQuota)
	s.exceedQuota(ownQuota)
}

func playRoomyQuota(s *stage) {
	s.setQuota("client-id", s.group+"-app", 10e6)
	s.app.work = slowWork
	s.exceedQuota(ownQuota)
}

func playUserQuota(s *stage) {
	s.allowReading()
	s.setQuota("user", lab.SASLUser, userQuota)
	s.app.opts = s.login(lab.SASLUser)
	s.exceedQuota(userQuota)
}

// retention is a topic's limit, with how much of it one record takes.
type retention struct {
	key              string
	limit, perRecord float64
}

// Ten records arrive in a second, and consumers start with 55 % of the retention unread.
var (
	byAge  = retention{"retention.ms", 600000, 100}
	bySize = retention{"retention.bytes", 360000, 60}
)

const slowly, briskly = time.Second / 8, time.Second / 15

func playExpiry(r retention, work time.Duration) func(*stage) {
	return func(s *stage) {
		s.open(330*time.Second, 10)
		s.setConfig(kmsg.ConfigResourceTypeTopic, s.topic, r.key, fmt.Sprint(r.limit))
		s.app.work = work
		s.start(1)
	}
}

func (s *stage) readTopicConfig(key string) float64 {
	all, err := s.admin.DescribeTopicConfigs(s.Context(), s.topic)
	check(s.T, err)
	i := slices.IndexFunc(all[0].Configs, func(c kadm.Config) bool { return c.Key == key })
	n, err := strconv.ParseFloat(all[0].Configs[i].MaybeValue(), 64)
	check(s.T, err)
	return n
}

func (r retention) margin() gauge {
	return gauge{"records may arrive before an unread one expires", func(s *stage) float64 {
		return s.readTopicConfig(r.key)/r.perRecord - lag.read(s)
	}, rises}
}

func restoreRetention(s *stage) {
	s.awaitStep("records-expiring/keep-them-longer")
	s.paste()
	speedUp(s)
	s.poll("the group catch up", 5*time.Second, func() bool { return lag.read(s) < 100 })
	old := s.findNumber(`go back, set retention.ms=(\d+)`)
	s.paste(fmt.Sprint(2*old), fmt.Sprint(old))
	s.expectConfig(kmsg.ConfigResourceTypeTopic, s.topic, byAge.key, fmt.Sprint(byAge.limit))
}

func (s *stage) secondTopic() string { return s.topic + "-second" }

// startSecondService reads another topic.
func (s *stage) startSecondService(opts ...kgo.Opt) {
	s.app.opts = slices.Concat(opts, []kgo.Opt{kgo.ConsumeTopics(s.secondTopic()), kgo.ClientID("second")})
	s.start(1)
}

func (s *stage) openTwoTopics() {
	s.open(0, 2, 2)
	s.createTopic(s.secondTopic(), 2)
	s.feed(s.secondTopic(), 0, 2, 2)
}

// playServiceGone ends one of two services that share a group id.
func playServiceGone(away time.Duration) func(*stage) {
	return func(s *stage) {
		s.openTwoTopics()
		s.start(1)
		s.startSecondService()
		leave := s.members[1]
		s.background(func(ctx context.Context) {
			if !pause(ctx, 130*time.Second) {
				return
			}
			if leave(); pause(ctx, away) {
				s.startSecondService()
			}
		})
	}
}

// ownTopicOnly assigns as a leader does that has no metadata of the other service's topic.
type ownTopicOnly struct {
	kgo.GroupBalancer
	unknown string
}

func (b ownTopicOnly) MemberBalancer(members []kmsg.JoinGroupResponseMember) (kgo.GroupMemberBalancer, map[string]struct{}, error) {
	balancer, known, err := b.GroupBalancer.MemberBalancer(members)
	delete(known, b.unknown)
	return balancer, known, err
}

func playSharedID(blind bool) func(*stage) {
	return func(s *stage) {
		s.openTwoTopics()
		balancer := kgo.RangeBalancer()
		s.app.opts = []kgo.Opt{kgo.Balancers(balancer)}
		if blind {
			s.app.opts = []kgo.Opt{kgo.Balancers(ownTopicOnly{balancer, s.secondTopic()})}
		}
		s.start(1)
		time.Sleep(10 * time.Second) // the first member leads
		s.startSecondService(kgo.Balancers(balancer))
	}
}

func moveSecondService(s *stage) {
	s.paste()
	s.members[1]()
	s.startSecondService(kgo.ConsumerGroup(s.group + "-second"))
}

var secondServiceLag = gauge{"records of lag in the second topic", func(s *stage) float64 {
	second := &stage{fixture: fixture{T: s.T, cluster: s.cluster, topic: s.secondTopic(), group: s.group + "-second"}}
	return lag.read(second)
}, falls}

// playNewPartition adds one that the consumer won't notice for an hour.
func playNewPartition(s *stage) {
	s.open(0, 2, 2)
	s.app.opts = []kgo.Opt{kgo.MetadataMaxAge(time.Hour)}
	s.start(1)
	time.Sleep(20 * time.Second)
	_, err := s.admin.CreatePartitions(s.Context(), 1, s.topic)
	check(s.T, err)
	s.expectPartitions(s.topic, 3)
	s.feed(s.topic, time.Minute, 0, 0, 2)
	s.rates.Store(&[]int{1, 1, 1})
}
