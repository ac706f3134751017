"""One consumer of librdkafka, kafka-python or aiokafka. Arguments and orders: see ../member.go."""

import asyncio
import logging
import os
import sys
import threading
import time

STYLE, REPORTS, BOOTSTRAP, GROUP, TOPIC, *SETTINGS = sys.argv[1:]

# Changes to the code: see ../code.go.
BATCH = int(os.environ.get("BATCH", 0))
CALL_TIMEOUT = float(os.environ.get("CALL_TIMEOUT_MS", "inf")) / 1000
CALL_IN_THREAD = "CALL_IN_THREAD" in os.environ

log = logging.getLogger("worker")
reports = open(REPORTS, "a", buffering=1)
armed: dict[str, float] = {}
closing = threading.Event()


def listen() -> None:
    for line in sys.stdin:
        verb, ms, lasts = line.split()
        armed[verb] = int(ms) / 1000
        if verb == "slow":
            armed["slow until"] = time.time() + int(lasts) / 1000
        if verb == "close":
            closing.set()
    os._exit(0)


def take(verb: str) -> float:
    seconds = armed.pop(verb, 0)
    if seconds:
        print("fault", verb, file=reports)
    return seconds


def take_work() -> float:
    if time.time() < armed.get("slow until", 0):
        print("fault slow", file=reports)
        return armed["slow"]
    return min(take("stall"), CALL_TIMEOUT)


def handle(partition: int, offset: int) -> None:
    recovers = time.time() + take("fail")
    back_off = 1.0
    while time.time() < recovers:
        log.warning("the downstream service answered 503, retrying in %.0f s", back_off)
        time.sleep(back_off)
        back_off = min(2 * back_off, 8)

    time.sleep(take_work())
    print("record", partition, offset, file=reports)


def read_settings() -> dict[str, str | int]:
    pairs = (setting.split("=", 1) for setting in SETTINGS)
    return {name: int(value) if value.isdigit() else value for name, value in pairs}


def run_librdkafka() -> None:
    from confluent_kafka import Consumer, KafkaException

    config = {"bootstrap.servers": BOOTSTRAP, "group.id": GROUP, **read_settings()}
    stores = STYLE == "store-offsets"
    if stores:
        config["enable.auto.offset.store"] = False
    consumer = Consumer(config)
    consumer.subscribe([TOPIC])

    while not closing.is_set():
        messages = consumer.consume(BATCH or 500, 1.0) if stores else [consumer.poll(1.0)]
        try:
            for message in messages:
                if message is None:
                    continue
                if message.error():
                    log.error("Consumer error: %s", message.error())
                    continue
                handle(message.partition(), message.offset())
                if stores:
                    consumer.store_offsets(message)
        except KafkaException as error:
            log.error("Storing an offset failed: %s", error)
    consumer.close()


def run_kafka_python() -> None:
    from kafka import KafkaConsumer
    from kafka.coordinator.assignors.range import RangePartitionAssignor
    from kafka.errors import CommitFailedError, RebalanceInProgressError

    class SlowAssignor(RangePartitionAssignor):
        @classmethod
        def assign(cls, cluster, members):
            time.sleep(take("assign"))
            return super().assign(cluster, members)

    config = read_settings()
    if STYLE == "own-assignor":
        config["partition_assignment_strategy"] = [SlowAssignor]
    commits = STYLE == "commit-record"

    # The default of 2 s for the versions ends the application on a busy machine.
    consumer = KafkaConsumer(
        TOPIC,
        bootstrap_servers=BOOTSTRAP.split(","),
        group_id=GROUP,
        enable_auto_commit=not commits,
        consumer_timeout_ms=1000,
        api_version_auto_timeout_ms=30_000,
        **config,
    )
    while not closing.is_set():
        for message in consumer:
            handle(message.partition, message.offset)
            try:
                if commits:
                    consumer.commit()
            except (CommitFailedError, RebalanceInProgressError) as error:
                log.error("Commit failed: %s", error)
            if closing.is_set():
                break
    consumer.close()


async def run_aiokafka() -> None:
    from aiokafka import AIOKafkaConsumer, ConsumerRebalanceListener

    class Flusher(ConsumerRebalanceListener):
        async def on_partitions_revoked(self, revoked):
            await asyncio.sleep(take("revoke"))

        async def on_partitions_assigned(self, assigned):
            pass

    config = {"enable_auto_commit": not CALL_IN_THREAD, **read_settings()}
    consumer = AIOKafkaConsumer(bootstrap_servers=BOOTSTRAP.split(","), group_id=GROUP, **config)
    consumer.subscribe([TOPIC], listener=Flusher())
    async with consumer:
        while not closing.is_set():
            batches = await consumer.getmany(timeout_ms=1000, max_records=BATCH or None)
            for messages in batches.values():
                for message in messages:
                    if CALL_IN_THREAD:
                        await asyncio.to_thread(time.sleep, take("block"))
                    else:
                        time.sleep(take("block"))
                    await asyncio.sleep(take_work())
                    print("record", message.partition, message.offset, file=reports)
            if CALL_IN_THREAD and batches:
                await consumer.commit()


def main() -> None:
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(name)s %(message)s")
    threading.Thread(target=listen, daemon=True).start()

    library = os.environ["CONSUMER_LIBRARY"]
    if library == "librdkafka":
        run_librdkafka()
    elif library == "kafka-python":
        run_kafka_python()
    else:
        asyncio.run(run_aiokafka())
    os._exit(0)


main()
