"""Defines the formats of events. Each writes an event as JSON and reads it back, so all translate to one another.

The module has no side effects.
"""

import json
from collections.abc import Callable, Mapping
from datetime import UTC, datetime, timedelta
from functools import lru_cache
from typing import Any

from bot.basics.errors import UserMistake
from bot.basics.record import Record
from bot.basics.vocabulary import Instant
from bot.config.values import quote_for_error
from bot.messaging.events.event import EVENT_TYPE_PREFIX, FeedEvent
from bot.record import codec
from bot.record.plain import from_plain

_EPOCH = datetime.fromtimestamp(0, UTC)
_MILLISECOND = timedelta(milliseconds=1)


class EventFormat(Record):
    """A JSON format for events, defined by how it wraps a CloudEvent."""

    wrap: Callable[[Mapping[str, Any]], Any]
    """Puts a CloudEvent into a document of this format."""
    unwrap: Callable[[Any], Any]
    """Takes the CloudEvent out of a document of this format, or raises ValueError."""

    def encode(self, event: FeedEvent) -> bytes:
        """Encode ``event`` as one line of JSON, without a line break at the end."""
        return codec.encode_document(self.wrap(_build_cloud_event(event)))

    def decode(self, line: bytes | str) -> FeedEvent:
        """Parse one line of this format as an event. Raises UserMistake if it is none."""
        try:
            return _parse_cloud_event(self.unwrap(json.loads(line)))
        except (ValueError, TypeError, RecursionError) as error:
            reason = "it is not JSON" if isinstance(error, json.JSONDecodeError) else str(error)[:200]
            raise UserMistake(f"no event of ecos: {reason}") from None


@lru_cache(maxsize=256)  # Each list of claims repeats their times.
def format_timestamp(instant: Instant) -> str:
    """Format ``instant`` as an ISO 8601 time in UTC, with milliseconds."""
    time = _EPOCH + instant * _MILLISECOND
    return time.isoformat(timespec="milliseconds").replace("+00:00", "Z")


def _build_cloud_event(event: FeedEvent) -> dict[str, Any]:
    """Return ``event`` as a CloudEvent in the JSON format.

    See https://github.com/cloudevents/spec/blob/v1.0.2/cloudevents/formats/json-format.md.
    """
    item = event.item
    return {
        "specversion": "1.0",
        "id": event.id,
        "source": f"/repositories/{item.repository_id}",
        "type": EVENT_TYPE_PREFIX + event.type,
        "subject": str(item),
        "time": format_timestamp(event.time),
        "datacontenttype": "application/json",
        "partitionkey": f"{item.repository_id}/{item.number}",
        **({"sequence": event.sequence} if event.sequence else {}),
        "data": {"item": item, **({"other": event.other} if event.other else {}), **event.data},
    }


def _parse_cloud_event(document: Any) -> FeedEvent:
    match document:
        case {"specversion": "1.0", "type": str(type_), "time": str(time), "data": {**data}} if type_.startswith(
            EVENT_TYPE_PREFIX
        ):
            fields = {
                "id": document.get("id"),
                "type": type_.removeprefix(EVENT_TYPE_PREFIX),
                "time": (datetime.fromisoformat(time) - _EPOCH) // _MILLISECOND,
                "item": data.pop("item", None),
                "other": data.pop("other", None),
                "data": data,
                "sequence": document.get("sequence"),
            }
            return from_plain(FeedEvent, fields)
        case _:
            raise ValueError(f"expected a CloudEvent 1.0 with time, data and a type {EVENT_TYPE_PREFIX}…")


def _unwrap_notification(document: Any) -> Any:
    """Return the CloudEvent inside a JSON-RPC notification. Raises ValueError."""
    match document:
        case {"jsonrpc": "2.0", "method": str(), "params": event}:
            return event
        case _:
            raise ValueError("expected a notification of JSON-RPC 2.0")


def _unwrap_repository_dispatch(document: Any) -> Any:
    """Return the CloudEvent inside a ``repository_dispatch``. Raises ValueError.

    It accepts both the request to GitHub and the webhook that GitHub sends for it, which have the same
    ``client_payload``.
    """
    match document:
        case {"client_payload": {"event": event}}:
            return event
        case _:
            raise ValueError("expected a repository_dispatch with client_payload.event")


CLOUD_EVENTS = EventFormat(lambda event: event, lambda document: document)
FORMATS = {
    "cloudevents": CLOUD_EVENTS,
    "jsonrpc": EventFormat(
        lambda event: {"jsonrpc": "2.0", "method": event["type"], "params": event}, _unwrap_notification
    ),
    # https://docs.github.com/rest/repos/repos#create-a-repository-dispatch-event
    "github": EventFormat(
        lambda event: {"event_type": event["type"], "client_payload": {"event": event}}, _unwrap_repository_dispatch
    ),
}


def get_format(name: str) -> EventFormat:
    """Return the event format called ``name``. Raises UserMistake if there is none."""
    if name not in FORMATS:
        raise UserMistake(f"{quote_for_error(name)} is no format: choose from {', '.join(FORMATS)}")
    return FORMATS[name]
