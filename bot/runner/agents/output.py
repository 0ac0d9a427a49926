"""Reads what an agent reports about itself: its cost, its final message, and why it failed.

Only its own error counts, never what its tools printed: a test about quotas must not pause the profile.
"""

import json
import math
import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from textwrap import dedent
from typing import Any, Literal

Kind = Literal["exited", "crashed", "silent", "limit", "sign-in", "quota"]
LONGEST_EVENT = 16_000_000
"""Bytes of one line of JSON, or of a report."""
SUMMARY_BEGINS = "BEGIN SUMMARY"
SUMMARY_ENDS = "END SUMMARY"
_LONGEST_MESSAGE = 50_000
_QUOTA = re.compile(
    r"usage limit|(?:hit|reached) your (?:\w+ )?limit|(?:hour|weekly) limit reached|credit balance is too low"
    r"|insufficient[ _](?:quota|credits)|exceeded your (?:current )?quota|quota (?:exceeded|exhausted)"
    r"|rate[ _]?limit(?:[ _]?error|[ _]exceeded| reached)|resource_exhausted|quotaerror|too many requests"
    r"|\b(?:status|error):? 429\b",
    re.IGNORECASE,
)
_SIGN_IN = re.compile(
    r"not (?:logged|signed) in|please (?:run /login|log ?in|sign in|set an auth method)|(?:log|sign) in again"
    r"|(?:invalid|incorrect|missing)[ _](?:x-)?api[ _-]key|api key not valid|401 unauthorized"
    r"|authentication[ _]?(?:error|failed|required)|no authentication information|token has expired",
    re.IGNORECASE,
)
_SHOWN = {
    *("text", "content", "title", "command", "file_path"),
    *("output", "aggregated_output", "message", "result"),
}
"""The keys of events whose values a person wants to read."""


def cause_in(error: str) -> Kind | None:
    if _QUOTA.search(error):
        return "quota"
    if _SIGN_IN.search(error):
        return "sign-in"
    return None


def event_in(line: str | bytes) -> dict[str, Any] | None:
    with suppress(ValueError, RecursionError):
        if isinstance(event := json.loads(line), dict):
            return event
    return None


def at(value: Any, *keys: str) -> Any:
    for key in keys:
        value = value.get(key) if isinstance(value, dict) else None
    return value


def _texts(value: Any, key: str = "", depth: int = 8) -> Iterator[str]:
    if isinstance(value, str) and key in _SHOWN:
        yield value
    elif isinstance(value, dict) and depth:
        for child_key, child in value.items():
            yield from _texts(child, child_key, depth - 1)
    elif isinstance(value, list) and depth:
        for child in value:
            yield from _texts(child, key, depth - 1)


def _find_marked_summary(message: str) -> str:
    """Return what is between the last pair of the lines that the prompt asks for."""
    lines = message.splitlines()
    summary = ""
    start = None
    for number, line in enumerate(lines):
        words = line.strip(' \t*#`":●')
        if words == SUMMARY_BEGINS:
            start = number + 1
        elif words == SUMMARY_ENDS and start is not None:
            summary = dedent("\n".join(lines[start:number]))
            start = None
    return summary


@dataclass
class Reader:
    """For plain text, which reports nothing. ``end``: how the agent said that it ended."""

    files: Path
    dollars: float | None = None
    end: Kind | None = None
    has_events: bool = False
    _words: str = ""
    _message: str = ""

    def line(self, line: str) -> str | None:
        """Take a line of standard output, and return what the log gets."""
        if SUMMARY_BEGINS in line and line.isupper():
            self._message = f"{line}\n"
        elif self._message:
            self._extend_message(f"{line}\n")
        return line

    def find_summary(self) -> str:
        """Return the summary in the output. Plain text also has what tools printed, so it must be marked there."""
        return _find_marked_summary(self._message)

    def _extend_message(self, words: object) -> None:
        if isinstance(words, str) and len(self._message) < _LONGEST_MESSAGE:
            self._message += words

    def _begin_message(self, words: object = "") -> None:
        self._message = ""
        self._extend_message(words)

    def poll(self) -> None:
        """Look at the files that the agent writes."""

    def rest(self) -> str:
        """Words that were held back, since their line was not complete."""
        words = self._words
        self._words = ""
        return words

    def _spent(self, dollars: object) -> None:
        with suppress(OverflowError):
            if isinstance(dollars, int | float) and math.isfinite(dollars) and dollars >= 0:
                self.dollars = max(self.dollars or 0.0, float(dollars))


class Events(Reader):
    """For lines of JSON."""

    def line(self, line: str) -> str | None:
        if (event := event_in(line)) is None:
            return line
        self.has_events = True
        self._take(event)
        words = "\n".join(self._list_texts(event))
        if not self._is_part(event):
            return "\n".join(filter(None, (self.rest(), words))) or None
        whole, _, self._words = (self._words + words).rpartition("\n")
        if not whole and len(self._words) > 2_000:
            whole, _, self._words = self._words.rpartition(" ")  # half a key would not be masked
            return whole or self.rest()
        return whole or None

    def find_summary(self) -> str:
        """Return the marked summary, or else the whole final message of an agent that finished."""
        return super().find_summary() or (self._message if self.end == "exited" else "")

    def _take(self, event: dict[str, Any]) -> None:
        raise NotImplementedError

    def _list_texts(self, event: dict[str, Any]) -> list[str]:
        return [*_texts(event)]

    def _is_part(self, event: dict[str, Any]) -> bool:
        """Whether its text is a piece of a longer one."""
        return event.get("delta") is True


class _Claude(Events):
    _cause: Kind | None = None

    def _take(self, event: dict[str, Any]) -> None:
        if event.get("type") == "assistant":
            causes: dict[str, Kind] = {
                "authentication_failed": "sign-in",
                "billing_error": "quota",
                "rate_limit": "quota",
            }
            self._cause = causes.get(str(event.get("error")))
        elif event.get("type") == "result":
            self._spent(event.get("total_cost_usd"))
            if str(event.get("subtype")).startswith("error_max_"):
                self.end = "limit"
            elif event.get("is_error"):
                error = f"{event.get('result')} {event.get('errors')}"
                self.end = self._cause or cause_in(error) or "crashed"
            else:
                self.end = "exited"
                self._begin_message(event.get("result"))


class _Codex(Events):
    def _take(self, event: dict[str, Any]) -> None:
        if event.get("type") == "turn.completed":
            self.end = "exited"
        elif event.get("type") == "turn.failed":
            self.end = cause_in(str(event.get("error"))) or "crashed"
        elif at(event, "item", "type") == "agent_message":
            self._begin_message(at(event, "item", "text"))


class _Gemini(Events):
    def _take(self, event: dict[str, Any]) -> None:
        if event.get("type") == "result":
            failed = event.get("status") == "error"
            self.end = (cause_in(str(event.get("error"))) or "crashed") if failed else "exited"
        elif event.get("type") == "tool_use":
            self._begin_message()
        elif event.get("type") == "message" and event.get("role") == "assistant":
            self._extend_message(event.get("content"))


class Updates(Events):
    """For the messages of ACP. ``acp_session.py`` sets the end."""

    _tool_call: object = None
    _shown: frozenset[str] = frozenset()

    def _list_texts(self, event: dict[str, Any]) -> list[str]:
        """Leave out what was shown for this tool call: some agents repeat all fields in each update."""
        texts = super()._list_texts(event)
        tool_call = at(event, "params", "update", "toolCallId")
        if tool_call is None:
            return texts
        shown = self._shown if tool_call == self._tool_call else frozenset()
        self._tool_call = tool_call
        self._shown = frozenset(texts) or shown
        return [text for text in dict.fromkeys(texts) if text and text not in shown]

    def _take(self, event: dict[str, Any]) -> None:
        update = at(event, "params", "update")
        if at(update, "sessionUpdate") == "tool_call":
            self._begin_message()
        elif at(update, "sessionUpdate") == "agent_message_chunk":
            self._extend_message(at(update, "content", "text"))
        cost = at(update, "cost")
        if at(cost, "currency") == "USD":
            self._spent(at(cost, "amount"))

    def _is_part(self, event: dict[str, Any]) -> bool:
        return str(at(event, "params", "update", "sessionUpdate")).endswith("_chunk")


class _Mini(Reader):
    """mini-swe-agent writes its report again after each step."""

    _seen: object = None

    def poll(self) -> None:
        path = self.files / "mini.json"
        report = None
        with suppress(OSError):  # not written yet
            status = path.stat()
            seen = status.st_mtime_ns, status.st_size
            if path.is_file() and status.st_size <= LONGEST_EVENT and seen != self._seen:
                report = event_in(path.read_bytes())
                self._seen = seen
        self._spent(at(report, "info", "model_stats", "instance_cost"))
        self.has_events |= report is not None
        if ended := str(at(report, "info", "exit_status") or ""):
            known: dict[str, Kind] = {
                "Submitted": "exited",
                "LimitsExceeded": "limit",
                "TimeExceeded": "limit",
            }
            messages = at(report, "messages")
            last = messages[-1] if isinstance(messages, list) and messages else None
            error = f"{ended} {at(last, 'extra', 'exception_str')}"
            self.end = known.get(ended) or cause_in(error) or "crashed"


READERS: dict[str, type[Reader]] = {
    "text": Reader,
    "claude": _Claude,
    "codex": _Codex,
    "gemini": _Gemini,
    "mini": _Mini,
}
