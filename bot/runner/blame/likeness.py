"""Tells whether two programs failed in the same way. Times, ports, ids and the names of folders may differ."""

import re
from dataclasses import dataclass

from bot.runner.agents import launch, supervise

_VARYING = re.compile(r"\b(?:\d[\w.:-]*|(?=[\w-]*\d)[\w-]{12,})")
"""Numbers, and long words with a digit."""
_COMPARED_LINES = 10
_SHARE_OF_LINES = 0.8
_ERROR_LINES = 3
"""An agent's error is among its last lines: standard output and standard error may arrive in either order."""
_SHARE_OF_WORDS = 0.5
_END_OF_TURN = "--- turn ended: end_turn"
"""The runner logs this after each finished turn of ACP, whatever the agent said."""


@dataclass(frozen=True, slots=True)
class Failure:
    """How a program ended, without what differs from one run to the next."""

    ending: str
    """Such as "the agent exited with code 1"."""
    lines: tuple[str, ...]
    """The end of its log. A short one begins with the command."""
    varying_lines: int = 0
    """How many more lines it printed, which a second run did not repeat."""


def describe_failure(ended: supervise.Ending, job: launch.Job) -> Failure:
    output = ended.output
    for folder in (job.workspace, *job.siblings, job.folder):
        output = output.replace(str(folder), "").replace(folder.as_posix(), "")
    lines = (" ".join(line.split()) for line in _VARYING.sub("0", output).splitlines())
    return Failure(ended.detail, tuple(filter(None, lines)))


def describe_agent_failure(ended: supervise.Ending, job: launch.Job) -> Failure:
    """Keep only the agent's last words, since all before them is about its task."""
    if ended.kind == "silent":
        return Failure(ended.detail, ())  # It has named no error.
    after_command = describe_failure(ended, job).lines[1:]
    own_lines = tuple(line for line in after_command if not line.startswith(_END_OF_TURN))
    return Failure(ended.detail, own_lines[-_ERROR_LINES:])


def is_contained(on_base: Failure, on_work: Failure) -> bool:
    """Whether the work shows the failure of the base. It may have more failures of its own."""
    if on_base.ending != on_work.ending:
        return False
    if len(on_base.lines) <= 1:
        # Only the command is known of the base, so any further output of the work is a failure of its own.
        return len(on_work.lines) <= len(on_base.lines) + on_base.varying_lines
    last_lines = on_base.lines[-_COMPARED_LINES:]
    shared = sum(line in on_work.lines for line in last_lines)
    return shared >= _SHARE_OF_LINES * len(last_lines)


def keep_stable_lines(first: Failure, second: Failure) -> Failure:
    """Return ``first`` without the lines that a second run of the same program did not repeat."""
    stable_lines = tuple(line for line in first.lines if line in second.lines)
    return Failure(first.ending, stable_lines, len(first.lines) - len(stable_lines))


def is_same_error(first: Failure, second: Failure) -> bool:
    """Whether two agents ended alike, with similar last words."""
    if first.ending != second.ending:
        return False
    if not first.lines or not second.lines:
        return first.lines == second.lines
    return _has_last_line(first, second) or _has_last_line(second, first)


def _has_last_line(failure: Failure, other: Failure) -> bool:
    words = set(other.lines[-1].split())
    return any(
        len(words.intersection(line.split())) >= _SHARE_OF_WORDS * len(words)
        for line in failure.lines
    )
