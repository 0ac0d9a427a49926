"""Recognizes the numbers that a plan gives its own tasks and sections: ``T014``, ``2.1``, ``Phase 2``, ``Issue #3``."""

import re
from collections.abc import Sequence

from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import BlockKind, VisibleLine

TASK_ID = compile_lazily(r"(?:(?P<code>T-?[0-9]{2,4}[a-z]?)|(?P<number>[0-9]{1,3}(?:(?:\.[0-9]{1,3})+|(?=\.))))[.:]? ")
TASK_TAG = compile_lazily(r"\[(?:P|(?P<story>US[0-9]{1,2}))\] ?")
"""Matches a task's tag. ``[P]`` lets the task run in parallel with its neighbours, and ``[US1]`` names its
user story.
"""
PHASE_NAME = compile_lazily(
    r"\W*(?:[0-9][0-9.]* )?(?P<kind>phase|wave|stage|milestone|sprint|lot|vague|jalon|[ée]tape|step)"
    r" ?(?P<nth>[0-9]{1,3}(?:\.[0-9]{1,2})?[a-z]?|(?<= )(?-i:[IVX]{1,4}|[A-Z]))\b",
    re.IGNORECASE,
)
STEP_NAME = compile_lazily(r"(?:step|[ée]tape) [0-9]{1,2}\b", re.IGNORECASE)
_NUMBERED_ISSUE_HEADING = compile_lazily(r"\W*(?:[0-9][0-9.]* )?(?:issue|ticket) #([0-9]{1,3})\b", re.IGNORECASE)


def read_task_number(words: str) -> str:
    """Return the number that a task begins with, such as ``2`` or ``2.1``, or an empty string if it has none."""
    task_id = TASK_ID.match(words)
    return (task_id and task_id["number"]) or ""


def find_numbers_of_issue_numbered_headings(lines: Sequence[VisibleLine]) -> range:
    """Return the numbers of headings that count up as ``Issue #1``, ``Issue #2`` and so on. These numbers
    mean sections, not items.
    """
    headings = (_NUMBERED_ISSUE_HEADING.match(line.text) for line in lines if line.block is BlockKind.HEADING)
    numbers = [int(heading[1]) for heading in headings if heading]
    expected_numbers = range(1, len(numbers) + 1)
    return expected_numbers if len(numbers) > 1 and numbers == [*expected_numbers] else range(0)
