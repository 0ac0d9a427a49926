"""Finds the lines in the log of a job of GitHub Actions that say why it failed."""

import re
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime

from bot.text.hidden import strip_invisible_characters, strip_terminal_escapes
from bot.text.secrets import SecretScanner

ERROR = "##[error]"
GAP = "[…]"
"""Stands for lines that are left out."""
LAST_LINES = 10
FIRST_ERRORS = 20
LONGEST_LINE = 500

_TIMESTAMP = re.compile(r"\ufeff?(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.\d+)?Z ?")
_STEP_BEGINS = ("##[group]Run ", "Post job cleanup.", "Cleaning up orphan processes")
_STEP_FAILS = f"{ERROR}Process completed with exit code"
_SUSPICIOUS = re.compile(
    r"\b(?:FAIL|ERR|Traceback|panic|fatal|not ok)|(?:Error|Exception)\b|\berror\b|^E  |[✕✗✘●]"
)
"""How compilers and test runners mark a failure."""


def clean_output(output: str) -> str:
    """Return what a program printed without terminal escapes, invisible characters and well-known secrets."""
    return SecretScanner().mask(strip_invisible_characters(strip_terminal_escapes(output)))


def find_failed_step(log: str, started_at: datetime | None = None) -> list[str]:
    """Return the clean lines of the step that failed, up to its last error; all lines if there is no error.

    ``started_at``: when that step began. An error before it is of a step that was allowed to fail.
    """
    start_time = f"{started_at.astimezone(UTC):%Y-%m-%dT%H:%M:%S}" if started_at else ""
    lines = list[str]()
    errors = list[int]()
    own_errors = list[int]()
    for number, line in enumerate(log.split("\n")):
        stamp = _TIMESTAMP.match(line)
        text = line[stamp.end() :] if stamp else line
        lines.append(text.rstrip("\r").rpartition("\r")[2])  # a progress bar overwrites itself
        if text.startswith(ERROR):
            errors.append(number)
            if stamp and stamp[1] >= start_time:
                own_errors.append(number)
    if errors:
        lines = _cut_step(lines, (own_errors or errors)[0])
    cleaned = clean_output("\n".join(lines)).split("\n")
    return [
        line.removeprefix("##[group]").rstrip()
        for line in cleaned
        if line.strip() not in ("", "##[endgroup]")
    ]


def _cut_step(lines: list[str], error: int) -> list[str]:
    """Return the lines of the step that has this error, up to its last error."""
    start = error
    while start > 0 and not lines[start].startswith(_STEP_BEGINS):
        start -= 1
    last_error = error
    for number in range(error, len(lines)):
        if lines[number].startswith(ERROR):
            last_error = number
        if lines[number].startswith((*_STEP_BEGINS, _STEP_FAILS)):
            break
    end = last_error + 1
    # Only the first line of an error's message is marked.
    while end < min(len(lines), last_error + LAST_LINES // 2):
        if lines[last_error].startswith(_STEP_FAILS) or lines[end].startswith(_STEP_BEGINS):
            break
        end += 1
    return lines[start:end]


def shorten_log(lines: Sequence[str], size: int) -> str:
    """Return the most telling ``lines`` in their order, in at most ``size`` characters."""
    longest = min(LONGEST_LINE, size // 3)
    kept: dict[int, str] = {}
    room = size - len(GAP) - 1
    for number in _rank_lines(lines):
        if number in kept or not 0 <= number < len(lines):
            continue
        line = lines[number] if len(lines[number]) <= longest else lines[number][:longest] + "…"
        neighbours = (number - 1 in kept) + (number + 1 in kept)
        new_gaps = 1 - neighbours
        room -= len(line) + 1 + new_gaps * (len(GAP) + 1)
        if room < 0:
            break
        kept[number] = line
    shown = []
    for number in sorted(kept):
        if number > 0 and number - 1 not in kept and kept[number] != GAP:
            shown.append(GAP)
        shown.append(kept[number])
    return "\n".join(shown)


def _rank_lines(lines: Sequence[str]) -> Iterator[int]:
    """Yield the numbers of the lines, the most telling first. Some come twice, and some do not exist."""
    backwards = range(len(lines) - 1, -1, -1)
    errors = [number for number, line in enumerate(lines) if line.startswith(ERROR)]
    suspicious = [number for number, line in enumerate(lines) if _SUSPICIOUS.search(line)]
    # The first failure is often the cause of the others, and the last lines often sum them up.
    suspects = [*errors[:FIRST_ERRORS], *suspicious[:FIRST_ERRORS], *suspicious[-FIRST_ERRORS:]]
    yield from backwards[:2]
    yield from (*errors[:1], *suspicious[:1])
    yield from backwards[:LAST_LINES]
    yield 0  # the step's command
    yield from suspects
    for distance in (1, -1, 2, -2, 3, 4, 5):
        yield from (number + distance for number in suspects)
    yield from backwards
