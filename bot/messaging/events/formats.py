"""The registry of formats: each writes an event as JSON and reads it again, so all translate to one another. Pure."""

import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Any

from bot.config.values import quote_for_error
from bot.errors import UserMistake
from bot.messaging.events.event import PREFIX, Event
from bot.record import codec
from bot.record.plain import from_plain
from bot.vocabulary import Instant

_EPOCH = datetime.fromtimestamp(0, UTC)
_MILLISECOND = timedelta(milliseconds=1)


@dataclass(frozen=True, slots=True)
class Format:
    """``wrap`` puts a CloudEvent into a document of this format; ``unwrap`` takes it out, or raises ValueError."""

    wrap: Callable[[Mapping[str, Any]], Any]
    unwrap: Callable[[Any], Any]

    def write(self, event: Event) -> bytes:
        """One line, without its end."""
        return codec.dump(self.wrap(_cloud_event(event)))

    def read(self, line: bytes | str) -> Event:
        """Raises UserMistake."""
        try:
            return _event(self.unwrap(json.loads(line)))
        except (ValueError, TypeError, RecursionError) as error:
            why = "it is not JSON" if isinstance(error, json.JSONDecodeError) else str(error)[:200]
            raise UserMistake(f"no event of ecos: {why}") from None


def timestamp(at: Instant) -> str:
    time = _EPOCH + at * _MILLISECOND
    return time.isoformat(timespec="milliseconds").replace("+00:00", "Z")


def _cloud_event(event: Event) -> dict[str, Any]:
    """https://github.com/cloudevents/spec/blob/v1.0.2/cloudevents/formats/json-format.md."""
    item = event.item
    return {
        "specversion": "1.0",
        "id": event.id,
        "source": f"/repositories/{item.repository_id}",
        "type": PREFIX + event.type,
        "subject": str(item),
        "time": timestamp(event.time),
        "datacontenttype": "application/json",
        "partitionkey": f"{item.repository_id}/{item.number}",
        **({"sequence": event.sequence} if event.sequence else {}),
        "data": {"item": item, **({"other": event.other} if event.other else {}), **event.data},
    }


def _event(document: Any) -> Event:
    match document:
        case {"specversion": "1.0", "type": str(type_), "time": str(time), "data": {**data}} if (
            type_.startswith(PREFIX)
        ):
            fields = {
                "id": document.get("id"),
                "type": type_.removeprefix(PREFIX),
                "time": (datetime.fromisoformat(time) - _EPOCH) // _MILLISECOND,
                "item": data.pop("item", None),
                "other": data.pop("other", None),
                "data": data,
                "sequence": document.get("sequence"),
            }
            return from_plain(Event, fields)
        case _:
            raise ValueError(f"expected a CloudEvent 1.0 with time, data and a type {PREFIX}…")


def _from_notification(document: Any) -> Any:
    match document:
        case {"jsonrpc": "2.0", "method": str(), "params": event}:
            return event
        case _:
            raise ValueError("expected a notification of JSON-RPC 2.0")


def _from_dispatch(document: Any) -> Any:
    """The request to GitHub, and the webhook that GitHub sends for it, have the same ``client_payload``."""
    match document:
        case {"client_payload": {"event": event}}:
            return event
        case _:
            raise ValueError("expected a repository_dispatch with client_payload.event")


CLOUD_EVENTS = Format(lambda event: event, lambda document: document)
FORMATS = {
    "cloudevents": CLOUD_EVENTS,
    "jsonrpc": Format(
        lambda event: {"jsonrpc": "2.0", "method": event["type"], "params": event},
        _from_notification,
    ),
    # https://docs.github.com/rest/repos/repos#create-a-repository-dispatch-event
    "github": Format(
        lambda event: {"event_type": event["type"], "client_payload": {"event": event}},
        _from_dispatch,
    ),
}


def format_named(name: str) -> Format:
    if name not in FORMATS:
        raise UserMistake(f"{quote_for_error(name)} is no format: choose from {', '.join(FORMATS)}")
    return FORMATS[name]
