//go:build long

package service

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func TestARetryTopicsReaderMentionsOnlyOnceItIsGone(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		kafka := scriptedkafka.New("127.0.0.1", 9092, 1)
		kafka.CreateTopic("mail-retry", 3, 1)
		group := kafka.AddGroup("app-retry", "mail-retry", 1, 100, time.Now())
		ch := serveScripted(t, kafka, time.Minute)
		time.Sleep(10 * time.Minute)

		group.Hang(1)
		time.Sleep(55 * time.Minute)
		if threads := ch.listThreads(); len(threads) > 0 {
			t.Fatalf("while it may wait for its delay: %v", threads)
		}
		time.Sleep(30 * time.Minute)
		if threads := ch.listThreads(); len(threads) != 1 || threads[0].mentions > 0 || !strings.Contains(threads[0].last, "don't know its delay") {
			t.Fatalf("after more than an hour, want a card and no mention: %v", threads)
		}
		group.Leave(1)
		time.Sleep(8 * time.Minute)
		if threads := ch.listThreads(); len(threads) != 1 || threads[0].mentions != 1 {
			t.Fatalf("once it is gone, want a mention: %v", threads)
		}
	})
}
