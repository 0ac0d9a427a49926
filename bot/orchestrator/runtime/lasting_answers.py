"""Keeps GitHub's answers about what cannot change, so that a worker that polls does not ask again each time."""

from cachetools import LRUCache

from bot.basics.vocabulary import HOUR, Instant
from bot.github.port import Call, GitHubAnswer, Outcome

MAX_ANSWERS = 500
MAX_AGE = HOUR
"""GitHub also answers 404 while ecos lacks a right, so no answer is kept for good."""


class LastingAnswers:
    """The answers to the latest calls that are marked with ``is_lasting``."""

    def __init__(self) -> None:
        self._answers = LRUCache[Call, tuple[GitHubAnswer, Instant]](MAX_ANSWERS)

    def find_answer(self, call: Call, now: Instant) -> GitHubAnswer | None:
        kept = self._answers.get(call) if call.is_lasting else None
        if kept is None:
            return None
        answer, received_at = kept
        return answer if 0 <= now - received_at < MAX_AGE else None

    def remember(self, call: Call, outcome: Outcome, now: Instant) -> None:
        if call.is_lasting and isinstance(outcome, GitHubAnswer) and outcome.status in (200, 404):
            self._answers[call] = (outcome, now)
