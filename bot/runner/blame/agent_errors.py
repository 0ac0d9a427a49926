"""Tells from an agent's output whether it met an outage, and whether it failed twice in the same way."""

import re
from dataclasses import dataclass

from bot.runner.agents import launch
from bot.runner.agents.log import list_filled_lines
from bot.runner.agents.output import SUMMARY_END_MARKER
from bot.runner.agents.summary import SummaryStore
from bot.runner.agents.supervised_program import ProgramEnding

_VARYING_WORD_PATTERN = re.compile(r"\b(?:\d[\w.:-]*|(?=[\w-]*\d)[\w-]{12,})")
"""Matches the words that may differ between two runs: numbers, and long words with a digit."""
_AGENT_ERROR_LINES = 3
"""How many of an agent's last lines are kept as its error.

One line is not enough, since standard output and standard error may arrive in either order.
"""
_MIN_SHARE_OF_COMMON_WORDS = 0.5

_ERROR_OPENING_PATTERN = re.compile(
    r"\W*(?:[\w.]+\W+){0,3}?(?:\w*(?:error|erreur|exception)\s?:|(?:40[123]|429|5\d\d) \w)", re.IGNORECASE
)
"""Matches the beginning of a program's error message, such as "API Error: …" or "502 Bad Gateway"."""
_SERVICE_WORD_PATTERN = re.compile(
    r"\bAPI|gateway|connec|connexion|network|réseau|request|fetch|server|service|provider|upstream|overloaded"
    r"|timed? ?out|rate.?limit|\b(?:40[123]|429|5\d\d)\b",
    re.IGNORECASE,
)


@dataclass(frozen=True, slots=True)
class FailureSignature:
    """How an agent failed, without the details that differ from one run to the next."""

    ending: str
    """The sentence that says how the program ended, such as "the agent exited with code 1", or else "silent"."""
    lines: tuple[str, ...]
    """The last lines of the agent's output."""


def _normalize_output(output: str, launch_spec: launch.LaunchSpec) -> list[str]:
    """Return the lines of ``output`` without the launch's folders, and with one word for all numbers and ids."""
    for folder in (launch_spec.workspace, *launch_spec.siblings, launch_spec.folder):
        output = output.replace(str(folder), "").replace(folder.as_posix(), "")
    lines = (" ".join(line.split()) for line in _VARYING_WORD_PATTERN.sub("0", output).splitlines())
    return [*filter(None, lines)]


def build_agent_failure_signature(ending: ProgramEnding, launch_spec: launch.LaunchSpec) -> FailureSignature:
    """Build the signature of an agent's failure from its last lines only, since the earlier ones are about its task."""
    if ending.kind == "silent":
        # It has named no error. Its tool is left out, since an outage also silences a tool that asks the model.
        return FailureSignature(ending.kind, ())
    lines = _normalize_output(ending.printed, launch_spec)
    return FailureSignature(ending.detail, tuple(lines[-_AGENT_ERROR_LINES:]))


def may_be_outage(words: str, *, is_in_asked_form: bool) -> bool:
    """Return whether an agent's last ``words`` may be an error that its program has told as an answer.

    Only a model that has read the prompt writes the summary's file or marks, unless a script does so for it.
    """
    return not is_in_asked_form or _ERROR_OPENING_PATTERN.match(words) is not None


def reads_like_outage(words: str) -> bool:
    """Return whether ``words`` begin as a program's error message about a service does."""
    return bool(_ERROR_OPENING_PATTERN.match(words) and _SERVICE_WORD_PATTERN.search(words.partition("\n")[0]))


def has_ended_well(ending: ProgramEnding, launch_spec: launch.LaunchSpec, *, is_answer_of_model: bool) -> bool:
    """Return whether an agent has finished, as far as can be told without a probe.

    Some agents exit normally in an outage. Their last lines then speak of a network or a service.
    """
    if ending.kind != "exited":
        return False
    last_lines = build_agent_failure_signature(ending, launch_spec).lines
    return is_answer_of_model or not any(map(_SERVICE_WORD_PATTERN.search, last_lines))


def may_have_lost_gateway(ending: ProgramEnding, launch_spec: launch.LaunchSpec) -> bool:
    """Return whether an agent has ended as one does whose gateway is down: in silence, or with an error about it."""
    if ending.kind == "silent":
        return not ending.silent_tool
    last_lines = list_filled_lines(ending.printed)[-_AGENT_ERROR_LINES:]
    if ending.kind == "exited":
        has_summary = SUMMARY_END_MARKER in ending.printed or SummaryStore(launch_spec.folder).file.is_file()
        return not has_summary and any(map(reads_like_outage, last_lines))
    return ending.kind == "crashed" and any(map(_SERVICE_WORD_PATTERN.search, last_lines))


def is_same_error(first: FailureSignature, second: FailureSignature) -> bool:
    """Return whether two agents ended in the same way, and with similar last lines of output."""
    if first.ending != second.ending:
        return False
    if not first.lines or not second.lines:
        return first.lines == second.lines
    return _resembles_last_line_of(first, second) or _resembles_last_line_of(second, first)


def _resembles_last_line_of(failure: FailureSignature, other: FailureSignature) -> bool:
    """Return whether a line of ``failure`` has at least half of the words of the last line of ``other``."""
    words = set(other.lines[-1].split())
    return any(
        len(words.intersection(line.split())) >= _MIN_SHARE_OF_COMMON_WORDS * len(words) for line in failure.lines
    )
