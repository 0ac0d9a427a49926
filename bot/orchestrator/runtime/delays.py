"""Why work waits at present, and until when: kept in memory, for the terminal. The log has the work itself."""

from collections.abc import Mapping

from bot.frozen import dataclass
from bot.vocabulary import Instant

FEW = 1_000


@dataclass(frozen=True, slots=True)
class Delay:
    """``planned``: nothing fails, it waits by intention."""

    why: str
    until: Instant
    planned: bool = False


class Delays:
    """By work, as in :mod:`bot.state.backlog`. Those that have ended are dropped when there are many."""

    def __init__(self) -> None:
        self._known: dict[str, Delay] = {}
        self._most = FEW

    def note(
        self, work: str, why: str, until: Instant, now: Instant, *, planned: bool = False
    ) -> None:
        self._known[work] = Delay(why, until, planned)
        if len(self._known) > self._most:
            self._known = dict(self.at(now))
            self._most = max(FEW, 2 * len(self._known))

    def at(self, now: Instant) -> Mapping[str, Delay]:
        return {work: one for work, one in self._known.items() if one.until > now}
