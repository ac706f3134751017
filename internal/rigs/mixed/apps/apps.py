"""librdkafka applications. Argument: BOOTSTRAP. Commands: see consumer.go."""

import logging
import os
import queue
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaError, Message


class App(threading.Thread):
    def __init__(self, group: str, topic: str, settings: list[str]) -> None:
        super().__init__(daemon=True)
        self.commands: queue.SimpleQueue[tuple[str, float]] = queue.SimpleQueue()
        self.log = logging.getLogger(group)
        self.work = 0.0
        config = {"bootstrap.servers": sys.argv[1], "group.id": group}
        config.update(setting.split("=") for setting in settings)
        self.consumer = Consumer(config, logger=self.log)
        self.consumer.subscribe(topic.split(","))

    def run(self) -> None:
        while True:
            while not self.commands.empty():
                verb, seconds = self.commands.get()
                if verb == "close":
                    self.consumer.close()
                    return
                self.obey(verb, seconds)
            message = self.consumer.poll(1.0)
            if message is not None:
                self.handle(message)

    def obey(self, verb: str, seconds: float) -> None:
        if verb == "work":
            self.work = seconds
        elif verb == "stall":
            time.sleep(seconds)
        elif verb == "pause":
            self.consumer.pause([p for p in self.consumer.assignment() if p.partition == 0])
        else:
            raise ValueError(f"unknown command: {verb}")

    def handle(self, message: Message) -> None:
        error = message.error()
        if error and error.code() == KafkaError._AUTO_OFFSET_RESET:
            self.log.error("crashed: %s", error)
            self.consumer.close()
            os._exit(1)
        elif error:
            self.log.warning("%s", error)
        elif not message.value().startswith(b"{"):
            self.log.error("crashed: the record is not JSON")
            os._exit(1)
        elif self.work:
            time.sleep(self.work)


def main() -> None:
    logging.basicConfig(level=logging.INFO, format="[%(asctime)s] %(levelname)s %(name)s %(message)s")
    apps: dict[str, App] = {}
    for line in sys.stdin:
        verb, name, *rest = line.split()
        if verb == "start":
            group, topic, _, *settings = rest
            apps[name] = App(group, topic, settings)
            apps[name].start()
        else:
            app = apps.pop(name) if verb == "close" else apps[name]
            app.commands.put((verb, int(rest[0]) / 1000))
    os._exit(0)


main()
