"""Parses what an agent reports about itself: its cost, its final message, what it was refused, and why it failed.

Only the agent's own error counts, never what its tools printed: a test about quotas must not pause the
profile.
"""

import json
import math
import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import takewhile
from pathlib import Path
from textwrap import dedent
from typing import Any, ClassVar, Literal

from bot.basics.nested import get_nested_value

ExitKind = Literal["exited", "crashed", "silent", "looped", "limit", "sign-in", "quota"]
"""The ways in which a program can end. ``exited`` means that it finished normally."""
MAX_EVENT_BYTES = 16_000_000
"""The largest size of one line of JSON, or of an agent's report file."""
MAX_REFUSED_CALLS = 10
SUMMARY_START_MARKER = "BEGIN SUMMARY"
SUMMARY_END_MARKER = "END SUMMARY"
_MAX_MESSAGE_CHARACTERS = 50_000
_QUOTA_ERROR_PATTERN = re.compile(
    r"usage limit|(?:hit|reached) your (?:\w+ )?limit|(?:hour|weekly) limit reached|credit balance is too low"
    r"|insufficient[ _](?:quota|credits)|exceeded your (?:\w+ )?quota|quota[ _](?:exceeded|exhausted)"
    r"|\bno quota\b|hit (?:a|your) (?:\w+ )?rate limit|rate_limited|exceeded your copilot token usage"
    r"|rate[ _]?limit(?:[ _]?error|[ _]exceeded| reached)|resource_exhausted|quotaerror|too many requests"
    r"|\b(?:status|error):? 429\b",
    re.IGNORECASE,
)
_SIGN_IN_ERROR_PATTERN = re.compile(
    r"not (?:logged|signed) in|please (?:run /login|log ?in|sign in|set an auth method)|(?:log|sign) in again"
    r"|(?:invalid|incorrect|missing)[ _](?:x-)?api[ _-]key|api key not valid|401 unauthorized"
    r"|authentication[ _]?(?:error|failed|required)|no authentication information|token has expired",
    re.IGNORECASE,
)
_USAGE_FOOTER_PATTERN = re.compile(r"\s*(?:Changes +\+\d+ -\d+|Total usage est:)")
"""Matches the first line of the statistics that Copilot prints on standard error, also after a failure."""
_COPILOT_REFUSAL_PATTERN = re.compile(r"\s+(?:└ )?Permission denied and could not request permission from user\s*")
_OPENCODE_REFUSAL_PATTERN = re.compile(r"The user has specified a rule which prevents you|Permission denied: \w+$")
"""Matches the error of a call that a rule denies: in Kilo and OpenCode 1, or in OpenCode 2."""
_SUBJECT_ARGUMENTS = ("command", "file_path", "filePath", "notebook_path", "path", "url")
"""The arguments of tools that say what a call is about."""
_FINAL_ERROR_LINES = 3
_LOGGED_EVENT_KEYS = {
    *("text", "content", "title", "command", "file_path"),
    *("output", "aggregated_output", "message", "result"),
}
"""The keys in an agent's JSON events whose values a person wants to read in the log."""


def classify_error(error: str) -> ExitKind | None:
    """Return ``quota`` or ``sign-in`` if the text of an error shows that cause, and otherwise ``None``."""
    if _QUOTA_ERROR_PATTERN.search(error):
        return "quota"
    if _SIGN_IN_ERROR_PATTERN.search(error):
        return "sign-in"
    return None


def extract_final_error(error_lines: Iterable[str]) -> str:
    """Return a program's last words on standard error. Earlier ones may be about a fault that it got over."""
    lines = [*takewhile(lambda line: not _USAGE_FOOTER_PATTERN.match(line), error_lines)]
    return "\n".join(lines[-_FINAL_ERROR_LINES:])


def parse_json_event(line: str | bytes) -> dict[str, Any] | None:
    """Parse ``line`` as a JSON object. Return ``None`` if it is anything else."""
    with suppress(ValueError, RecursionError):
        if isinstance(event := json.loads(line), dict):
            return event
    return None


def _extract_texts(value: Any, key: str = "", depth: int = 8) -> Iterator[str]:
    """Yield the strings under the keys in ``_LOGGED_EVENT_KEYS``, from at most ``depth`` levels of nested JSON."""
    if isinstance(value, str) and key in _LOGGED_EVENT_KEYS:
        yield value
    elif isinstance(value, dict) and depth:
        for child_key, child in value.items():
            yield from _extract_texts(child, child_key, depth - 1)
    elif isinstance(value, list) and depth:
        for child in value:
            yield from _extract_texts(child, key, depth - 1)


def _describe_call(tool: object, arguments: object) -> str:
    """Return the name of a tool, followed by the command, path or address in its ``arguments``."""
    subjects = (get_nested_value(arguments, name) for name in _SUBJECT_ARGUMENTS)
    return f"{tool or ''} {next(filter(None, subjects), '')}".strip()


def _find_marked_summary(message: str) -> str:
    """Return the text between the last pair of summary marker lines, which the prompt asks the agent to write."""
    lines = message.splitlines()
    summary = ""
    start = None
    for number, line in enumerate(lines):
        bare_line = line.strip(' \t*#`":●')
        if bare_line == SUMMARY_START_MARKER:
            start = number + 1
        elif bare_line == SUMMARY_END_MARKER and start is not None:
            summary = dedent("\n".join(lines[start:number]))
            start = None
    return summary


@dataclass
class OutputReader:
    """Reads an agent's standard output. This base class is for plain text, which reports no cost and no ending."""

    granting_arguments: ClassVar[str] = ""
    """The ``arguments`` of a profile with which this agent gets what it is refused, if it has any."""

    files: Path
    """The folder in which the agent may write files."""
    dollars: float | None = None
    """The highest cost that the agent has reported, or ``None`` if it has reported none."""
    end: ExitKind | None = None
    """How the agent said that it ended, or ``None`` if it has not said so."""
    has_events: bool = False
    """Whether the agent has produced any JSON event or report."""
    refused_calls: list[str] = field(default_factory=list)
    """The first calls for which the agent was refused a permission. They are not masked."""
    _words: str = ""
    """The streamed text that is held back from the log until its line is complete."""
    _message: str = ""
    """The agent's latest message, in which the summary is searched."""

    def feed_line(self, line: str) -> str | None:
        """Process one line of standard output, and return the text to write to the log, if there is any."""
        if SUMMARY_START_MARKER in line and line.isupper():
            self._message = f"{line}\n"
        elif self._message:
            self._extend_message(f"{line}\n")
        return line

    def find_summary(self) -> str:
        """Return the agent's summary of its work.

        Plain text also contains what tools printed, so only a summary between the marker lines counts there.
        """
        return _find_marked_summary(self._message)

    def is_cause_on_stderr(self) -> bool:
        """Return whether standard error says why the agent has failed, as it does before the first event."""
        return not self.has_events

    def _extend_message(self, text: object) -> None:
        if isinstance(text, str) and len(self._message) < _MAX_MESSAGE_CHARACTERS:
            self._message += text

    def _begin_message(self, text: object = "") -> None:
        self._message = ""
        self._extend_message(text)

    def poll_report_file(self) -> None:
        """Read the cost and the ending from the agent's report file. Does nothing for agents that write none."""

    def flush_partial_line(self) -> str:
        """Return and clear the text that was held back because its line was not complete."""
        partial_line = self._words
        self._words = ""
        return partial_line

    def _record_refusal(self, call: str) -> None:
        if call and call not in self.refused_calls and len(self.refused_calls) < MAX_REFUSED_CALLS:
            self.refused_calls.append(call)

    def _record_cost(self, dollars: object) -> None:
        """Record the total cost that the agent reports, if it is a valid amount. The recorded cost never decreases."""
        with suppress(OverflowError):
            if isinstance(dollars, int | float) and math.isfinite(dollars) and dollars >= 0:
                self.dollars = max(self.dollars or 0.0, float(dollars))


class _CopilotReader(OutputReader):
    """Reads the plain text of Copilot CLI, in which a failed call has a title, its indented details, and its error."""

    granting_arguments = "[--allow-all-paths, --allow-all-urls]"
    _failed_call: tuple[str, ...] = ()
    """The title and the first two lines of details, while the lines belong to a failed call."""

    def feed_line(self, line: str) -> str | None:
        if not line.startswith(" "):
            self._failed_call = (line.removeprefix("✗ ").strip(),) if line.startswith("✗ ") else ()
        elif self._failed_call and _COPILOT_REFUSAL_PATTERN.fullmatch(line):
            call = ": ".join(self._failed_call[:2])
            is_cut = len(self._failed_call) > 2 or call.endswith("…")
            # It breaks lines inside words, and half a key would not be masked.
            self._record_refusal(f"{call.rpartition(' ')[0]} …" if is_cut else call)
        elif self._failed_call:
            self._failed_call = (*self._failed_call, line.strip(" │\r"))[:3]
        return super().feed_line(line)


class JsonEventReader(OutputReader):
    """Reads the output of an agent that prints one JSON event on each line."""

    def feed_line(self, line: str) -> str | None:
        if (event := parse_json_event(line)) is None:
            return line
        self.has_events = True
        self._handle_event(event)
        text = "\n".join(self._list_texts(event))
        if not text:  # such as a report of the cost, which may come in the middle of a key
            return None
        if not self._is_text_chunk(event):
            return "\n".join(filter(None, (self.flush_partial_line(), text))) or None
        complete_text, _, self._words = (self._words + text).rpartition("\n")
        if not complete_text and len(self._words) > 2_000:
            complete_text, _, self._words = self._words.rpartition(" ")  # half a key would not be masked
            # The log keeps less of a line than this.
            self._words = self._words[:_MAX_MESSAGE_CHARACTERS]
        return complete_text or None

    def find_summary(self) -> str:
        """Return the marked summary, or else the whole final message of an agent that finished."""
        return super().find_summary() or (self._message if self.end == "exited" else "")

    def _handle_event(self, event: dict[str, Any]) -> None:
        """Update the cost, the ending and the final message from one event."""
        raise NotImplementedError

    def _list_texts(self, event: dict[str, Any]) -> list[str]:
        """List the texts of ``event`` that are written to the log."""
        return [*_extract_texts(event)]

    def _is_text_chunk(self, event: dict[str, Any]) -> bool:
        """Return whether the text of ``event`` is a streamed piece of a longer text."""
        return event.get("delta") is True


class _ClaudeReader(JsonEventReader):
    granting_arguments = "[--permission-mode, bypassPermissions]"
    _cause: ExitKind | None = None
    """The cause of failure that the latest assistant event named, if any."""

    def is_cause_on_stderr(self) -> bool:
        # When Cursor fails, its events just end, without a result.
        return self.end is None

    def _handle_event(self, event: dict[str, Any]) -> None:
        if event.get("type") == "assistant":
            causes: dict[str, ExitKind] = {
                "authentication_failed": "sign-in",
                "billing_error": "quota",
                "rate_limit": "quota",
            }
            self._cause = causes.get(str(event.get("error")))
        elif event.get("type") == "result":
            self._record_cost(event.get("total_cost_usd"))
            denials = event.get("permission_denials")
            for denial in denials if isinstance(denials, list) else ():
                tool = get_nested_value(denial, "tool_name")
                self._record_refusal(_describe_call(tool, get_nested_value(denial, "tool_input")))
            if str(event.get("subtype")).startswith("error_max_"):
                self.end = "limit"
            elif event.get("is_error"):
                error = f"{event.get('result')} {event.get('errors')}"
                self.end = self._cause or classify_error(error) or "crashed"
            else:
                self.end = "exited"
                self._begin_message(event.get("result"))


class _CodexReader(JsonEventReader):
    def _handle_event(self, event: dict[str, Any]) -> None:
        if event.get("type") == "turn.completed":
            self.end = "exited"
        elif event.get("type") == "turn.failed":
            self.end = classify_error(str(event.get("error"))) or "crashed"
        elif get_nested_value(event, "item", "type") == "agent_message":
            self._begin_message(get_nested_value(event, "item", "text"))


class _GeminiReader(JsonEventReader):
    def _handle_event(self, event: dict[str, Any]) -> None:
        if event.get("type") == "result":
            failed = event.get("status") == "error"
            self.end = (classify_error(str(event.get("error"))) or "crashed") if failed else "exited"
        elif event.get("type") == "tool_use":
            self._begin_message()
        elif event.get("type") == "message" and event.get("role") == "assistant":
            self._extend_message(event.get("content"))


class AcpUpdateReader(JsonEventReader):
    """Reads the messages of an agent that speaks the Agent Client Protocol. ``acp_session.py`` supplies ``end``."""

    _last_tool_call_id: object = None
    _logged_texts: frozenset[str] = frozenset()
    """The texts that were last logged for the latest tool call."""

    def _list_texts(self, event: dict[str, Any]) -> list[str]:
        """List the texts of ``event``, without those that were already logged for the same tool call.

        Some agents repeat all fields in each update.
        """
        if _is_end_of_turn(event):
            return ["\n"]
        texts = super()._list_texts(event)
        tool_call_id = get_nested_value(event, "params", "update", "toolCallId")
        if tool_call_id is None:
            return texts
        already_logged = self._logged_texts if tool_call_id == self._last_tool_call_id else frozenset()
        self._last_tool_call_id = tool_call_id
        self._logged_texts = frozenset(texts) or already_logged
        return [text for text in dict.fromkeys(texts) if text and text not in already_logged]

    def _handle_event(self, event: dict[str, Any]) -> None:
        update = get_nested_value(event, "params", "update")
        if get_nested_value(update, "sessionUpdate") == "tool_call":
            self._begin_message()
        elif get_nested_value(update, "sessionUpdate") == "agent_message_chunk":
            self._extend_message(get_nested_value(update, "content", "text"))
        elif _is_end_of_turn(event):  # The words of a further turn begin on a line of their own.
            self._extend_message("\n")
        elif _OPENCODE_REFUSAL_PATTERN.match(str(get_nested_value(update, "rawOutput", "error"))):
            self._record_refusal(_describe_call(update.get("kind"), update.get("rawInput")))
        cost = get_nested_value(update, "cost")
        if get_nested_value(cost, "currency") == "USD":
            self._record_cost(get_nested_value(cost, "amount"))

    def _is_text_chunk(self, event: dict[str, Any]) -> bool:
        kind = str(get_nested_value(event, "params", "update", "sessionUpdate"))
        return kind.endswith("_chunk") or _is_end_of_turn(event)


def _is_end_of_turn(event: dict[str, Any]) -> bool:
    return get_nested_value(event, "result", "stopReason") is not None


class _MiniSweAgentReader(OutputReader):
    """Reads the report file that mini-swe-agent writes again after each step."""

    _report_stamp: object = None
    """The modification time and the size that the report had when it was last read."""

    def poll_report_file(self) -> None:
        path = self.files / "mini.json"
        report = None
        with suppress(OSError):  # not written yet
            status = path.stat()
            stamp = status.st_mtime_ns, status.st_size
            if path.is_file() and status.st_size <= MAX_EVENT_BYTES and stamp != self._report_stamp:
                report = parse_json_event(path.read_bytes())
                self._report_stamp = stamp
        self._record_cost(get_nested_value(report, "info", "model_stats", "instance_cost"))
        self.has_events |= report is not None
        if exit_status := str(get_nested_value(report, "info", "exit_status") or ""):
            kinds_by_status: dict[str, ExitKind] = {
                "Submitted": "exited",
                "LimitsExceeded": "limit",
                "TimeExceeded": "limit",
            }
            messages = get_nested_value(report, "messages")
            last_message = messages[-1] if isinstance(messages, list) and messages else None
            error = f"{exit_status} {get_nested_value(last_message, 'extra', 'exception_str')}"
            self.end = kinds_by_status.get(exit_status) or classify_error(error) or "crashed"


READERS_BY_FORMAT: dict[str, type[OutputReader]] = {
    "text": OutputReader,
    "claude": _ClaudeReader,
    "codex": _CodexReader,
    "copilot": _CopilotReader,
    "gemini": _GeminiReader,
    "mini": _MiniSweAgentReader,
}
"""The reader class for each value of a profile's ``output`` key."""
