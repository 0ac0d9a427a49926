"""Decides whether tool calls are a loop: a run of calls that bring nothing new, wait for nothing and change no file."""

import hashlib
import math
import re
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

MIN_REPEATS = 10
"""How many calls in a row must repeat earlier ones."""
MIN_REPETITIONS = 4
"""How often one call must be among them. An agent that has lost its context reads many files again, but only once."""
LONG_CALL_SECONDS = 10
"""A call that takes this long has waited for something, unless it has come to an outcome, as a test suite does."""
POLLING_SECONDS = 300
"""For this long after the start of a background task, any call may be a look at whether it has finished."""
_OUTCOME = re.compile(r"\b(?:fail|passed|erreur|éch(?:ec|ou)|réussi)|(?:error|exception)s?\b", re.IGNORECASE)
_TIMEOUT = re.compile(r"timed out|exceed\w+ timeout", re.IGNORECASE)
_IDLE_KEYS = re.compile(
    r"description|explanation|justification|reason|thought|timeout(?:_?ms)?|(?:toolCall|terminal)Id"
    r"|duration\w*|\w*executionTime\w*",
    re.IGNORECASE,
)
"""The fields that may differ between two calls that do and get the same."""
_NOISE = re.compile(
    r"""\b\d{1,12}(?:[.,]\d+)?\ ?(?:[nµum]?s|secs?|(?:milli)?seconde?s?|min|minutes?|m[\d.]+s)\b
      | \d\d?:\d\d:\d\d(?:[.,]\d+)? | \b\d{10,}(?:\.\d+)?
      | (?:\b|_)(?:p?id|process|pgid|port|seed|request|duration(?:_ms)?|elapsed|time)\W{1,4}[a-z_-]{0,20}\d[\w.-]*
      | \b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12} | \b0x[\da-f]+ | (?:\b|_)[\da-f]{7,}\b
      | \b(?:req|call|toolu?|msg)[_-]\w+ | [/\\]te?mp[/\\]\S+ | (?:localhost|127\.0\.0\.1|node):\d+""",
    re.VERBOSE | re.IGNORECASE,
)
"""Durations, times and ids. Other numbers stay, since they may show progress."""
_WAITING_COMMAND = re.compile(
    r"\bsleep[ (]+(?:-\w+ )?(?:\$|[0.]*[1-9])|\btimeout /t|(?:^|[;&] *)wait\b"
    r"|\b(?:run watch|gh run (?:view|list)|gh pr checks|Wait-(?:Job|Process))\b",
    re.IGNORECASE,
)
_POLLING_TOOL = re.compile(
    r"(?:bash|task|shell|command|process|background)_?(?:output|status|process)|write_stdin"
    r"|(?:a?wait|sleep|poll)(?:_\w+|ToolCall)?|(?:bash|task|shell|process|job)_?id",
    re.IGNORECASE,
)
"""The name of a tool that waits or asks about a background task, or of such a tool's argument."""
_UNFINISHED_STATE = re.compile(
    r"(?:\bstill |\b(?:status|state)\W{1,4}|\A(?:\w+:? ){0,3})"
    r"(?<!not )(?:running|building|pending|queued|in[ _]progress|en cours|en attente)\b(?! \w)",
    re.IGNORECASE,
)
_MAX_STATE_CHARS = 500
_BACKGROUND_COMMAND = re.compile(
    r"[^\s&>|;({=] *&(?:[\s\"')]|$)|\b(?:nohup|Start-Job|Start-Process|start /[bB])\b|\bdocker\b.* (?:-d|--detach)\b"
)
"""A ``&`` before a command is PowerShell's way to call it."""
_TASK_POLL = re.compile(r"\b(?:tail|ps|pgrep|jobs|kill -0|tasklist|Get-Job|Get-Process)\b|\.(?:log|out|output)\b")
_REFUSAL = re.compile(r"denied|rejected|blocked|not allowed|permission", re.IGNORECASE)
_TALKING_TOOL = re.compile(r"think|todo_?write|write_todos", re.IGNORECASE)


@dataclass(frozen=True)
class ToolCall:
    """A tool call that has ended."""

    tool: str
    arguments: Mapping[str, object]
    result: object
    has_failed: bool = False
    seconds: float = 0
    ended_at: float = 0
    title: str = ""
    caller: str = ""
    """The subagent that made the call. Several of them may well read the same files."""

    @property
    def command(self) -> str:
        return " ".join(_list_values(self.arguments.get("command") or self.arguments.get("cmd")))

    @property
    def name(self) -> str:
        """The call in the agent's own words, which may hold secrets."""
        return self.command or " ".join((self.tool, *_list_values(self.arguments)))


class LoopRule:
    """Counts the repeated calls since an agent's last sign of life."""

    def __init__(self) -> None:
        self._seen = set[bytes]()
        self._repeats = Counter[bytes]()
        self._task_started_at: float | None = None
        self._seen_at_task_start = 0

    @property
    def has_repeats(self) -> bool:
        return bool(self._repeats)

    def note_changed_files(self) -> None:
        self._repeats.clear()

    def add_call(self, call: ToolCall) -> bool:
        """Count ``call``, and return whether the agent is in a loop with it."""
        result = "\n".join(_list_values(call.result))
        parts = call.caller, call.tool, *_list_values(call.arguments), call.has_failed, _NOISE.sub("", result)
        key = hashlib.sha256(ascii(parts).encode()).digest()
        if self._is_waiting(call, result):
            self._repeats.clear()
        elif key in self._seen:
            self._repeats[key] += 1
        elif not (_TALKING_TOOL.fullmatch(call.tool) or "todos" in call.arguments):
            self._repeats.clear()
        self._seen.add(key)
        if _starts_background_task(call):  # To start a task again, with no new call since, is no waiting.
            is_restart = self._seen_at_task_start == len(self._seen)
            self._task_started_at = -math.inf if is_restart else call.ended_at
            self._seen_at_task_start = len(self._seen)
        return self._repeats.total() >= MIN_REPEATS and self._repeats[key] >= MIN_REPETITIONS

    def _is_waiting(self, call: ToolCall, result: str) -> bool:
        has_outcome = (call.has_failed or _OUTCOME.search(result)) and not _TIMEOUT.search(result)
        if call.seconds >= LONG_CALL_SECONDS and not has_outcome:
            return True
        if call.has_failed and _REFUSAL.search(result):
            return False
        if _WAITING_COMMAND.search(call.command):
            return True
        if len(result) <= _MAX_STATE_CHARS and _UNFINISHED_STATE.search(result):
            return True
        if self._may_poll_task(call):
            return True
        return not call.has_failed and any(map(_POLLING_TOOL.fullmatch, (call.tool, call.title, *call.arguments)))

    def _may_poll_task(self, call: ToolCall) -> bool:
        if self._task_started_at is None or _starts_background_task(call):
            return False
        return call.ended_at - self._task_started_at < POLLING_SECONDS or bool(_TASK_POLL.search(call.name))


def _starts_background_task(call: ToolCall) -> bool:
    has_option = any("background" in name.lower() and value is True for name, value in call.arguments.items())
    return has_option or bool(_BACKGROUND_COMMAND.search(call.command))


def _list_values(value: object, depth: int = 12) -> Iterator[str]:
    """Yield the texts and numbers in nested JSON, without the idle fields and the types of its blocks of text."""
    if isinstance(value, Mapping) and depth:
        for key in sorted(value):
            if not _IDLE_KEYS.fullmatch(key) and not (key == "type" and value[key] in ("text", "content")):
                yield from _list_values(value[key], depth - 1)
    elif isinstance(value, list) and depth:
        for child in value:
            yield from _list_values(child, depth - 1)
    elif isinstance(value, str | int | float):
        yield str(value)
