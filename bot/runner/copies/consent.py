"""Decides whether a person has agreed that a copy loses its local changes. Pure."""

from collections.abc import Sequence
from itertools import pairwise

from bot.record.previews import CopyTask
from bot.runner_api.agent_tools import QuestionEntry
from bot.text.consent import agrees_to_overwrite


def may_overwrite(version: str, task: CopyTask, questions: Sequence[QuestionEntry]) -> bool:
    """Return whether a person has ticked ``version`` in the proposal, or answered "overwrite" when asked about it.

    In ``questions``, the newest comes first, and each is followed by its answer.
    """
    if task.overwrites == version:
        return True
    for question, answer in pairwise(questions):
        if question.get("kind") == "question" and version in (question.get("text") or ""):
            is_maintainers = (answer.get("kind"), answer.get("origin")) == ("answer", "maintainer")
            return is_maintainers and agrees_to_overwrite(answer.get("text") or "")
    return False
