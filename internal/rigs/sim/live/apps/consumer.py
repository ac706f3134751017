"""One librdkafka consumer. process.go has its arguments and commands, and report.go what it reports."""

import os
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

TOPIC, BATCH, ORDER, COMMITS, CLOSING = sys.argv[1], int(sys.argv[2]), sys.argv[3], sys.argv[4], sys.argv[5]
IN_TURN = ORDER == "all partitions in turn"
CRASHED = 3
TRANSACTION_WAIT = 10


def report(*words: object) -> None:
    os.write(1, f"@@ {int(time.time() * 1000)} {' '.join(map(str, words))}\n".encode())


class App:
    def __init__(self, settings: dict[str, str]) -> None:
        self.closing = self.crashing = self.stalled = self.busy = self.uncommitted = False
        self.stall = self.worked_until = self.reported_at = self.identified_at = 0.0
        self.tried_at = time.time()
        self.turn = 0
        self.member = ""
        self.owned: set[int] = set()
        self.fetched: dict[int, list[int]] = {}  # the offsets from and up to which records wait for a batch
        self.unreported: dict[int, int] = {}
        self.unsent: dict[int, int] = {}  # what the next transaction commits
        self.bootstrap = settings["bootstrap.servers"]
        self.producer: Producer | None = None
        self.abandoned: list[Producer] = []  # destroying one that waits for a broker might block
        self.consumer = Consumer(settings)

    def obey(self, verb: str, *words: str) -> None:
        if verb == "conditions":
            self.work, self.dependency_back = int(words[0]) / 1e6, int(words[1]) / 1e3
            self.blocked, self.poison = (int(words[2]), int(words[3])), (int(words[4]), int(words[5]))
            self.crash_leaves = words[6] == "true"
        elif verb == "stall":
            self.stall, self.stalled = int(words[0]) / 1e3, False
        elif verb == "kill-if-stalled":
            if self.stalled:
                report("died")
                os._exit(1)
            self.stall = 0
        elif verb == "close":
            self.closing = True

    def listen(self) -> None:
        for line in sys.stdin:
            self.obey(*line.split())
        os._exit(0)

    def run(self) -> None:
        report("ready")
        self.consumer.subscribe([TOPIC], on_assign=self.take, on_revoke=self.give_up, on_lost=self.lose)
        while not self.closing:
            if COMMITS == "every minute" and time.time() - self.tried_at >= 60:
                self.commit()
            self.poll(0 if self.busy else 1)
            batch = self.take_batch()
            if batch and not self.busy:
                self.busy, self.worked_until = True, time.time()
                report("busy", batch[0][0])
            for chunk in batch:
                self.process(*chunk)
            if self.busy and not batch:
                self.busy = False
                self.report_progress()
                report("idle")
            # A commit for each of many small batches a second would take longer than the work that was drawn.
            if COMMITS in ("after each batch", "in transactions") and self.uncommitted and (not batch or time.time() - self.tried_at >= 0.9):
                self.commit()
        self.report_progress()
        self.commit()
        if CLOSING == "leaves":
            self.consumer.close()
        report("closed")
        os._exit(0)

    def poll(self, timeout: float) -> None:
        """Fetches ahead if it takes partitions in turn, for the library hands records out as they came."""
        wanted = 5000 if IN_TURN else BATCH - sum(self.count_waiting(p) for p in self.fetched)
        for _ in range(max(1, wanted)):
            message, timeout = self.consumer.poll(timeout), 0
            if message is None:
                break
            if (error := message.error()) is None:
                offset = message.offset()
                self.fetched.setdefault(message.partition(), [offset, 0])[1] = offset + 1
            elif error.fatal() or error.code() == KafkaError._FATAL:
                raise KafkaException(error)
            else:
                print(error, file=sys.stderr)
        if time.time() - self.identified_at > 5:
            self.identify()

    def identify(self) -> None:
        self.identified_at, member = time.time(), self.consumer.memberid()
        if member and member != self.member:
            self.member = member
            report("member", member)

    def count_waiting(self, partition: int) -> int:
        start, end = self.fetched[partition]
        return max(0, min(end, self.blocked[1] if self.blocked[0] == partition else end) - start)

    def take_batch(self) -> list[tuple[int, int, int]]:
        batch, room = [], BATCH
        while room and (waiting := sorted(p for p in self.fetched if self.count_waiting(p))):
            p = next((p for p in waiting if p >= self.turn), waiting[0])
            count = min(self.count_waiting(p), room, max(1, BATCH // len(self.owned)) if IN_TURN else room)
            start = self.fetched[p][0]
            batch.append((p, start, start + count))
            self.fetched[p][0], room, self.turn = start + count, room - count, p + IN_TURN
        return batch

    def process(self, partition: int, start: int, end: int) -> None:
        while start < end:
            self.work_for(self.dependency_back - time.time())
            to = min(end, start + max(1, int(0.5 / self.work)))
            if self.poison[0] == partition and start <= self.poison[1] < to:
                if (to := self.poison[1]) == start:
                    self.crash()
            takes = (to - start) * self.work
            if self.stall:
                to, takes, self.stall, self.stalled = start + 1, self.stall, 0, True
            self.work_for(takes)
            start = self.unreported[partition] = self.unsent[partition] = to
            self.uncommitted = True
            try:
                self.consumer.store_offsets(offsets=[TopicPartition(TOPIC, partition, to)])
            except KafkaException:
                pass  # it has lost the partition, and finishes its batch all the same

    def work_for(self, seconds: float) -> None:
        """Sleeps for many short records at once, and makes up for a little lateness."""
        if seconds <= 0:
            return
        now = time.time()
        self.worked_until = max(self.worked_until, now - 0.25) + seconds
        if self.worked_until - self.reported_at >= 0.5:
            self.report_progress()
        if self.worked_until - now >= 0.05:
            time.sleep(self.worked_until - now)

    def report_progress(self) -> None:
        for partition, offset in self.unreported.items():
            report("done", partition, offset)
        self.unreported, self.reported_at = {}, time.time()

    def commit(self) -> None:
        self.tried_at, self.uncommitted = time.time(), False
        try:
            if COMMITS != "in transactions":
                self.consumer.commit(asynchronous=False)
            elif offsets := [TopicPartition(TOPIC, p, offset) for p, offset in self.unsent.items() if p in self.owned]:
                self.commit_transaction(offsets)
        except KafkaException as e:
            if e.args[0].code() != KafkaError._NO_OFFSET:
                print("commit failed:", e, file=sys.stderr)

    def commit_transaction(self, offsets: list[TopicPartition]) -> None:
        """Without a limit, a producer can wait for a killed broker until that is back. A new one finds its successor."""
        try:
            if self.producer is None:
                self.producer = Producer({"bootstrap.servers": self.bootstrap, "transactional.id": f"{TOPIC}-{os.getpid()}"})
                self.producer.init_transactions(TRANSACTION_WAIT)
            self.producer.begin_transaction()
            self.producer.send_offsets_to_transaction(offsets, self.consumer.consumer_group_metadata(), TRANSACTION_WAIT)
            self.producer.commit_transaction(TRANSACTION_WAIT)
            self.unsent = {}
        except KafkaException as e:
            if e.args[0].txn_requires_abort():
                try:
                    self.producer.abort_transaction(TRANSACTION_WAIT)
                except KafkaException:
                    self.abandon_producer()
            else:
                self.abandon_producer()
            raise

    def abandon_producer(self) -> None:
        self.abandoned.append(self.producer)
        self.producer, self.uncommitted = None, True

    def take(self, _: Consumer, partitions: list[TopicPartition]) -> None:
        self.owned |= {p.partition for p in partitions}
        self.identify()

    def give_up(self, consumer: Consumer, partitions: list[TopicPartition]) -> None:
        if COMMITS != "automatically" and not self.crashing:
            self.commit()
        self.lose(consumer, partitions)

    def lose(self, _: Consumer, partitions: list[TopicPartition]) -> None:
        for p in partitions:
            self.owned.discard(p.partition)
            self.fetched.pop(p.partition, None)
            self.unsent.pop(p.partition, None)

    def crash(self) -> None:
        self.crashing = True
        self.report_progress()
        if self.crash_leaves and CLOSING == "leaves":
            self.consumer.close()
            report("crashed-and-closed")
        else:
            report("died")
        os._exit(CRASHED)


def main() -> None:
    app = App(dict(setting.split("=") for setting in sys.argv[6:]))
    app.obey(*sys.stdin.readline().split())
    threading.Thread(target=app.listen, daemon=True).start()
    try:
        app.run()
    except Exception as e:
        report("failed", repr(e))
        os._exit(1)


main()
