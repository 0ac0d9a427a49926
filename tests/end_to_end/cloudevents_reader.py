"""A standalone event consumer that imports nothing from ecos and appends each event to a file.

Tests may kill it at any moment. The first argument is the output file. The others are either the URL of
Redis, or the file that holds the bot's address and then a token.
"""

import sys
import time
from pathlib import Path
from typing import Any

import httpx2
import redis
from cloudevents.core.formats.json import JSONFormat
from cloudevents.core.v1.event import CloudEvent

TOPIC = "ecosystem_events"


def append_event(file: Path, body: str | bytes) -> None:
    """Parse ``body`` as a CloudEvent, and append its id and type to ``file``."""
    event = JSONFormat().read(CloudEvent, body)
    with file.open("a") as out:
        out.write(f"{event.get_id()} {event.get_type()}\n")


def consume_over_http(file: Path, address: str, token: str) -> None:
    """Follow the bot's event stream, resuming after the last event in ``file``.

    ``address`` is the path of the file that holds the bot's URL.
    """
    last = ["0", "", *file.read_text().split()][-2]
    headers = {"authorization": f"Bearer {token}", "last-event-id": last}
    url = f"{Path(address).read_text().strip()}/events"
    with httpx2.stream("GET", url, headers=headers, trust_env=False) as answer:
        for line in answer.iter_lines():
            if line.startswith("data: {"):
                append_event(file, line.removeprefix("data: "))


def consume_from_redis(file: Path, url: str) -> None:
    """Follow the Redis stream in a consumer group forever, and acknowledge each event after writing it to ``file``."""
    client: Any = redis.Redis.from_url(url, protocol=2)
    try:
        client.xgroup_create(TOPIC, "mine", "0", mkstream=True)
    except redis.ResponseError as error:
        if "BUSYGROUP" not in str(error):
            raise
    while True:
        for start in ("0", ">"):  # first what it received and has not confirmed
            for _, entries in client.xreadgroup("mine", "me", {TOPIC: start}, block=1000):
                for position, fields in entries:
                    append_event(file, fields[b"event"])
                    client.xack(TOPIC, "mine", position)


if __name__ == "__main__":
    name, *where = sys.argv[1:]
    while True:
        try:
            (consume_from_redis if len(where) == 1 else consume_over_http)(Path(name), *where)
        except OSError, httpx2.HTTPError, redis.RedisError:
            time.sleep(0.05)
