"""Decides whether a person has agreed that a copy loses its local changes. Pure."""

import re
from collections.abc import Sequence
from itertools import pairwise

from bot.record.looks import CopyTask
from bot.runner_api.agent_tools import QuestionEntry

_QUOTED_LINE_PATTERN = re.compile(r"^ *>.*", re.MULTILINE)
_CONSENT_PATTERN = re.compile(r"[\s`\"«]*(?:overwrite|[ée]craser)[\s`\"».!]*", re.IGNORECASE)


def may_overwrite(version: str, task: CopyTask, questions: Sequence[QuestionEntry]) -> bool:
    """Return whether a person has ticked ``version`` in the proposal, or answered "overwrite" when asked about it.

    In ``questions``, the newest comes first, and each is followed by its answer.
    """
    if task.overwrites == version:
        return True
    for question, answer in pairwise(questions):
        if question.get("kind") == "question" and version in (question.get("text") or ""):
            is_maintainers = (answer.get("kind"), answer.get("origin")) == ("answer", "maintainer")
            own_words = _QUOTED_LINE_PATTERN.sub("", answer.get("text") or "")
            return is_maintainers and _CONSENT_PATTERN.fullmatch(own_words) is not None
    return False
