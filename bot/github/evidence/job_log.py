"""Finds the lines in the log of a job of GitHub Actions that say why it failed."""

import re
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime

from bot.text.hidden_text import strip_invisible_characters, strip_terminal_escapes
from bot.text.secrets import SecretScanner

ERROR_PREFIX = "##[error]"
GAP_MARKER = "[…]"
"""The text that stands for lines that are left out of a log."""
TAIL_LINE_COUNT = 10
MAX_RANKED_ERRORS = 20
MAX_LINE_LENGTH = 500

_TIMESTAMP = re.compile(r"\ufeff?(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.\d+)?Z ?")
_STEP_START_PREFIXES = ("##[group]Run ", "Post job cleanup.", "Cleaning up orphan processes")
_STEP_FAILURE_PREFIX = f"{ERROR_PREFIX}Process completed with exit code"
_FAILURE_HINT = re.compile(r"\b(?:FAIL|ERR|Traceback|panic|fatal|not ok)|(?:Error|Exception)\b|\berror\b|^E  |[✕✗✘●]")
"""Matches the words and signs with which compilers and test runners mark a failure."""


def clean_output(output: str) -> str:
    """Return what a program printed without terminal escapes, invisible characters and well-known secrets."""
    return SecretScanner().mask(strip_invisible_characters(strip_terminal_escapes(output)))


def extract_failed_step_lines(log: str, started_at: datetime | None = None) -> list[str]:
    """Return the cleaned log lines of the step that failed, up to its last error. Return all lines if there
    is no error.

    ``started_at`` is when that step began. An error before that time belongs to a step that was allowed to
    fail.
    """
    start_time = f"{started_at.astimezone(UTC):%Y-%m-%dT%H:%M:%S}" if started_at else ""
    lines = list[str]()
    errors = list[int]()
    own_errors = list[int]()
    for number, line in enumerate(log.split("\n")):
        stamp = _TIMESTAMP.match(line)
        text = line[stamp.end() :] if stamp else line
        lines.append(text.rstrip("\r").rpartition("\r")[2])  # a progress bar overwrites itself
        if text.startswith(ERROR_PREFIX):
            errors.append(number)
            if stamp and stamp[1] >= start_time:
                own_errors.append(number)
    if errors:
        lines = _slice_step_lines(lines, (own_errors or errors)[0])
    cleaned = clean_output("\n".join(lines)).split("\n")
    return [line.removeprefix("##[group]").rstrip() for line in cleaned if line.strip() not in ("", "##[endgroup]")]


def _slice_step_lines(lines: list[str], error_index: int) -> list[str]:
    """Return the lines of the step that has the error at ``error_index``, up to the step's last error."""
    start = error_index
    while start > 0 and not lines[start].startswith(_STEP_START_PREFIXES):
        start -= 1
    last_error = error_index
    for number in range(error_index, len(lines)):
        if lines[number].startswith(ERROR_PREFIX):
            last_error = number
        if lines[number].startswith((*_STEP_START_PREFIXES, _STEP_FAILURE_PREFIX)):
            break
    end = last_error + 1
    # Only the first line of an error's message is marked.
    while end < min(len(lines), last_error + TAIL_LINE_COUNT // 2):
        if lines[last_error].startswith(_STEP_FAILURE_PREFIX) or lines[end].startswith(_STEP_START_PREFIXES):
            break
        end += 1
    return lines[start:end]


def shorten_log(lines: Sequence[str], size: int) -> str:
    """Return the most relevant ``lines`` in their order, in at most ``size`` characters."""
    max_line_length = min(MAX_LINE_LENGTH, size // 3)
    selected_lines: dict[int, str] = {}
    room = size - len(GAP_MARKER) - 1
    for number in _rank_lines(lines):
        if number in selected_lines or not 0 <= number < len(lines):
            continue
        line = lines[number] if len(lines[number]) <= max_line_length else lines[number][:max_line_length] + "…"
        neighbours = (number - 1 in selected_lines) + (number + 1 in selected_lines)
        new_gaps = 1 - neighbours
        room -= len(line) + 1 + new_gaps * (len(GAP_MARKER) + 1)
        if room < 0:
            break
        selected_lines[number] = line
    output_lines = []
    for number in sorted(selected_lines):
        if number > 0 and number - 1 not in selected_lines and selected_lines[number] != GAP_MARKER:
            output_lines.append(GAP_MARKER)
        output_lines.append(selected_lines[number])
    return "\n".join(output_lines)


def _rank_lines(lines: Sequence[str]) -> Iterator[int]:
    """Yield the indexes of ``lines``, the most relevant first. Some indexes come twice, and some are out of range."""
    backwards = range(len(lines) - 1, -1, -1)
    errors = [number for number, line in enumerate(lines) if line.startswith(ERROR_PREFIX)]
    suspicious = [number for number, line in enumerate(lines) if _FAILURE_HINT.search(line)]
    # The first failure is often the cause of the others, and the last lines often sum them up.
    suspects = [*errors[:MAX_RANKED_ERRORS], *suspicious[:MAX_RANKED_ERRORS], *suspicious[-MAX_RANKED_ERRORS:]]
    yield from backwards[:2]
    yield from (*errors[:1], *suspicious[:1])
    yield from backwards[:TAIL_LINE_COUNT]
    yield 0  # the step's command
    yield from suspects
    for distance in (1, -1, 2, -2, 3, 4, 5):
        yield from (number + distance for number in suspects)
    yield from backwards
