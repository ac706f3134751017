"""kafka-python and aiokafka applications. Argument: BOOTSTRAP. Commands: see consumer.go."""

import asyncio
import logging
import os
import sys
import threading
import time

from aiokafka import AIOKafkaConsumer
from kafka import KafkaConsumer


class App(threading.Thread):
    def __init__(self, group: str, topic: str, library: str, settings: list[str]) -> None:
        super().__init__(daemon=True)
        self.log = logging.getLogger(group)
        self.topic, self.library = topic, library
        self.work = self.stall = 0.0
        self.closed = False
        self.config: dict[str, str | int] = {"bootstrap_servers": sys.argv[1], "group_id": group}
        for key, value in (setting.split("=") for setting in settings):
            self.config[key.replace(".", "_")] = int(value) if value.isdigit() else value

    def run(self) -> None:
        try:
            if self.library == "aiokafka":
                asyncio.run(self.run_aiokafka())
            else:
                self.run_kafka_python()
        except Exception:
            self.log.exception("crashed: the consumer raised")

    def take_seconds(self, records: int) -> float:
        seconds, self.stall = records * self.work + self.stall, 0.0
        return seconds

    def run_kafka_python(self) -> None:
        # The default of 2 s ends the application on a busy machine.
        consumer = KafkaConsumer(self.topic, api_version_auto_timeout_ms=30_000, **self.config)
        while not self.closed:
            batches = consumer.poll(timeout_ms=1000)
            time.sleep(self.take_seconds(sum(map(len, batches.values()))))
        consumer.close()

    async def run_aiokafka(self) -> None:
        async with AIOKafkaConsumer(self.topic, **self.config) as consumer:
            while not self.closed:
                batches = await consumer.getmany(timeout_ms=1000, max_records=self.config.get("max_poll_records"))
                await asyncio.sleep(self.take_seconds(sum(map(len, batches.values()))))


def main() -> None:
    logging.basicConfig(level=logging.WARNING, format="[%(asctime)s] %(levelname)s %(name)s %(message)s")
    apps: dict[str, App] = {}
    for line in sys.stdin:
        verb, name, *rest = line.split()
        if verb == "start":
            group, topic, library, *settings = rest
            apps[name] = App(group, topic, library, settings)
            apps[name].start()
        elif verb == "work":
            apps[name].work = int(rest[0]) / 1000
        elif verb == "stall":
            apps[name].stall = int(rest[0]) / 1000
        elif verb == "close":
            apps.pop(name).closed = True
        else:
            raise ValueError(f"unknown command: {verb}")
    os._exit(0)


main()
