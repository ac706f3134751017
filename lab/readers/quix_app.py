"""A stateful Quix Streams application. Arguments: BOOTSTRAP GROUP TOPIC DIR.

Its sink asks for a pause while DIR/broken exists.
"""

import sys
from pathlib import Path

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


app = Application(
    broker_address=bootstrap,
    consumer_group=group,
    auto_offset_reset="earliest",
    state_dir=Path(folder, "state"),
    consumer_extra_config={"enable.metrics.push": False},
    producer_extra_config={"enable.metrics.push": False},
)
app.dataframe(app.topic(topic)).apply(count, stateful=True).sink(Database())
app.run()
