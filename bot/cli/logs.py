"""Sets up logging: JSON lines for machines, readable ones on a terminal, and secrets removed from both.

Logs of other libraries are handled in the same way. Every line about a delivery has its GUID as ``trace``.
"""

import logging
import re
import sys
from collections.abc import Iterable, Mapping
from typing import Any

import structlog
from structlog.typing import EventDict, Processor, WrappedLogger

from bot.config.crews import KEY_FILE, model_secrets
from bot.config.given import webhook_secrets
from bot.config.values import is_path
from bot.config.variables import KEY, KEY_PATH
from bot.crews.settings import HIDDEN

_SECRETS = re.compile(
    r"-----BEGIN [A-Z0-9 ]+-----.*?(?:-----END [A-Z0-9 ]+-----|\Z)"
    r"|\beyJ[\w-]+\.[\w-]+(?:\.[\w-]*)?"
    r"|\b(?:gh[a-z]_|github_pat_)\w+|\becos_[0-9a-f]{32,}"
    r"|\b(?:sk-|gsk_|xai-|hf_|AIza)[\w-]{8,}"  # keys of models' providers
    r"|(?<=://)[^\s/@]+(?=@)"
    r"|(?<=\b[Bb]earer )[\w.~+/=-]+",
    re.DOTALL,
)
_DELIVERY = re.compile(r"\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b", re.IGNORECASE)
_SHORTEST = 4
"""Shorter secrets are not removed, since that would hide half the log."""


class Redaction:
    """Removes everything that looks like a key, a token or a signature, and the given secrets."""

    def __init__(self, secrets: Iterable[str]) -> None:
        self._secrets: list[str] = []
        self.add(secrets)

    def add(self, secrets: Iterable[str]) -> None:
        """Remove these, too."""
        known = {*self._secrets, *(one for one in secrets if len(one) >= _SHORTEST)}
        self._secrets = sorted(known, key=len, reverse=True)

    def __call__(self, text: str) -> str:
        for secret in self._secrets:
            text = text.replace(secret, HIDDEN)
        return _SECRETS.sub(HIDDEN, text)

    def process(self, _: WrappedLogger, __: str, event: EventDict) -> EventDict:
        """The same as a processor of structlog, before the line is rendered."""
        return {name: self._cleaned(value) for name, value in event.items()}

    def _cleaned(self, value: Any) -> Any:
        match value:
            case bool() | int() | float() | None:
                return value
            case str():
                return self(value)
            case Mapping():
                return {self(str(name)): self._cleaned(each) for name, each in value.items()}
            case list() | tuple():
                return [self._cleaned(each) for each in value]
            case _:
                return self(repr(value))


def secrets_of(environment: Mapping[str, str]) -> tuple[str, ...]:
    """The secret settings, including a key that was given in place of its path."""
    paths = (environment.get(name, "").strip() for name in (KEY_PATH, KEY_FILE))
    misplaced = (path for path in paths if not is_path(path))
    webhook = webhook_secrets(environment)
    keys = (environment.get(name, "").strip() for name in (KEY, "ECOS_CLIENT_SECRET"))
    return (*webhook, *keys, *misplaced, *model_secrets(environment))


def configure_logs(redaction: Redaction) -> None:
    """Send all logs to standard error. Call it once per process."""
    steps: list[Processor] = [
        structlog.stdlib.add_log_level,
        structlog.processors.TimeStamper(fmt="iso", utc=True),
        structlog.processors.format_exc_info,
        structlog.processors.StackInfoRenderer(),
        _traced,
        redaction.process,
    ]
    render: Processor = structlog.processors.JSONRenderer(ensure_ascii=False)
    if sys.stderr.isatty():
        render = structlog.dev.ConsoleRenderer(colors=False)
    handler = logging.StreamHandler(sys.stderr)
    handler.setFormatter(
        structlog.stdlib.ProcessorFormatter(
            foreign_pre_chain=steps,
            processors=[structlog.stdlib.ProcessorFormatter.remove_processors_meta, render],
        )
    )
    logging.basicConfig(handlers=[handler], level=logging.WARNING, force=True)
    structlog.configure(
        processors=[*steps, render],
        logger_factory=structlog.PrintLoggerFactory(sys.stderr),
    )


def _traced(_: WrappedLogger, __: str, event: EventDict) -> EventDict:
    """Add the delivery that a line is about, so that all lines about one webhook can be found."""
    for name in ("delivery", "cause", "key", "event"):
        found = _DELIVERY.search(str(event.get(name, "")))
        if found is not None:
            event.setdefault("trace", found[0])
            break
    return event
