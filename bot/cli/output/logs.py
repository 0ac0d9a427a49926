"""Sets up logging: JSON lines for machines, readable ones on a terminal, and secrets removed from both.

Logs of other libraries are handled in the same way. Every line about a delivery has its GUID as ``trace``.
"""

import logging
import re
import sys
import time
from typing import TextIO, cast

import structlog
from structlog.typing import EventDict, Processor, WrappedLogger

from bot.cli.output.formatting import replace_hidden_characters
from bot.cli.output.redaction import SecretRedactor

_DELIVERY_GUID = re.compile(r"\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b", re.IGNORECASE)


class _CurrentStandardError:
    """Writes to what ``sys.stderr`` is at that moment. A live table replaces it, to keep new lines above itself."""

    def write(self, text: str) -> int:
        return sys.stderr.write(text)

    def flush(self) -> None:
        sys.stderr.flush()


def configure_logs(redaction: SecretRedactor) -> None:
    """Send all logs to standard error as JSON lines. If that is a terminal, log for a person instead."""
    if sys.stderr.isatty():
        configure_logs_for_person(redaction)
    else:
        _send_logs_to_standard_error(redaction, structlog.processors.JSONRenderer(ensure_ascii=False))


def _send_logs_to_standard_error(redaction: SecretRedactor, render: Processor) -> None:
    steps: list[Processor] = [
        structlog.stdlib.add_log_level,
        structlog.processors.TimeStamper(fmt="iso", utc=True),
        structlog.processors.format_exc_info,
        structlog.processors.StackInfoRenderer(),
        _add_trace_id,
        lambda _, __, event: redaction.redact_value(event),
    ]
    stream = cast("TextIO", _CurrentStandardError())
    handler = logging.StreamHandler(stream)
    handler.setFormatter(
        structlog.stdlib.ProcessorFormatter(
            foreign_pre_chain=steps, processors=[structlog.stdlib.ProcessorFormatter.remove_processors_meta, render]
        )
    )
    logging.basicConfig(handlers=[handler], level=logging.WARNING, force=True)
    structlog.configure(processors=[*steps, render], logger_factory=structlog.WriteLoggerFactory(stream))


def configure_logs_for_person(redaction: SecretRedactor, *hidden_events: str) -> None:
    """Log only warnings and errors from now on, as plain lines, also into a pipe or a file.

    Other news is logged only if it has the field ``is_for_person``. The ``hidden_events`` are dropped, since the
    user is told of them in another way.
    """

    def drop_hidden_events(_: WrappedLogger, level: str, event: EventDict) -> EventDict:
        is_routine = level == "info" and not event.pop("is_for_person", False)
        if is_routine or event.get("event") in hidden_events:
            raise structlog.DropEvent
        return event

    _send_logs_to_standard_error(redaction, _render_plain_line)
    structlog.configure(
        processors=[drop_hidden_events, *structlog.get_config()["processors"]],
        wrapper_class=structlog.make_filtering_bound_logger(logging.INFO),
    )


def _render_plain_line(_: WrappedLogger, __: str, event: EventDict) -> str:
    """Render the local time and the message, followed by the other fields and by any traceback.

    A warning about a setting has the setting's name as its event, and its words in the field ``doubt``.
    """
    message = str(event.get("event", ""))
    if "doubt" in event:
        message += f": {event['doubt']}"
    fields = [
        f"{name}={value!r}"
        for name, value in event.items()
        if name not in ("event", "doubt", "level", "timestamp", "trace", "exception")
    ]
    line = "  ".join([time.strftime("%H:%M:%S"), message, *fields])
    traceback_lines = str(event.get("exception", "")).splitlines()
    return "\n".join(map(replace_hidden_characters, [line, *traceback_lines]))


def _add_trace_id(_: WrappedLogger, __: str, event: EventDict) -> EventDict:
    """Add the GUID of the delivery that a log line is about as ``trace``, so that a webhook's lines can be found."""
    for name in ("delivery", "cause", "key", "event"):
        guid = _DELIVERY_GUID.search(str(event.get(name, "")))
        if guid is not None:
            event.setdefault("trace", guid[0])
            break
    return event
