"""GitHub's answers to one cause within the last minute: if some calls of a round fail, only those are repeated.

Without it a text that names a hundred items would never be read while one call in ten fails. Answers are kept for
:data:`FRESH` only, since a decision must not depend on old ones.
"""

from bot.frozen import dataclass, field
from bot.github.limits import is_limit
from bot.github.port import Answer, Call, Outcome
from bot.vocabulary import Duration, Instant

FRESH = Duration(60_000)


@dataclass(slots=True)
class ResponseCache:
    """By call."""

    _kept: dict[Call, tuple[Answer, Instant]] = field(default_factory=dict)

    def keep(self, call: Call, outcome: Outcome, now: Instant) -> None:
        """Keep ``outcome``, unless it is a failure."""
        if isinstance(outcome, Answer) and outcome.status < 500 and not is_limit(outcome):
            self._kept[call] = outcome, now

    def of(self, call: Call, now: Instant) -> Answer | None:
        answer, at = self._kept.get(call, (None, now))
        return answer if now - at < FRESH else None
