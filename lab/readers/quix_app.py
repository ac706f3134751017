"""A stateful Quix Streams application. Arguments: BOOTSTRAP GROUP TOPIC DIR.

Its sink asks for a pause while DIR/broken exists.
It stops fetching partition 0 once DIR/unfetched exists.
"""

import sys
from pathlib import Path

from confluent_kafka import TopicPartition
from quixstreams import Application, State
from quixstreams.sinks import BatchingSink, SinkBackpressureError, SinkBatch

bootstrap, group, topic, folder = sys.argv[1:]


class Database(BatchingSink):
    def write(self, batch: SinkBatch) -> None:
        if Path(folder, "broken").exists():
            raise SinkBackpressureError(retry_after=10)


def count(value: dict[str, int], state: State) -> dict[str, int]:
    seen: int = state.get("seen", 0) + 1
    state.set("seen", seen)
    return {**value, "seen": seen}


def pause_if_asked(name: str, partition: int, _offset: int) -> None:
    if partition == 0 and Path(folder, "unfetched").exists():
        # Quix has no public way to its running consumer, and resumes only what it paused itself.
        app._consumer.pause([TopicPartition(name, partition)])


app = Application(
    broker_address=bootstrap,
    consumer_group=group,
    auto_offset_reset="earliest",
    state_dir=Path(folder, "state"),
    on_message_processed=pause_if_asked,
    consumer_extra_config={"enable.metrics.push": False},
    producer_extra_config={"enable.metrics.push": False},
)
app.dataframe(app.topic(topic)).apply(count, stateful=True).sink(Database())
app.run()
