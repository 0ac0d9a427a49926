"""Why and until when work is delayed. Kept in memory for the terminal; the work itself is in the log."""

from collections.abc import Mapping

from bot.frozen import dataclass
from bot.vocabulary import Instant

FEW = 1_000


@dataclass(frozen=True, slots=True)
class Delay:
    """``planned``: the delay is intended, not caused by a failure."""

    why: str
    until: Instant
    planned: bool = False


class Delays:
    """The delays by name of work, as in :mod:`bot.state.backlog`. Expired ones are dropped when there are many."""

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
