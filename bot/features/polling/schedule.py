"""How often each repository is asked. Pure.

Each has its own place in an interval, so that the requests are spread evenly.
"""

from collections.abc import Mapping
from dataclasses import replace

from bot.frozen import dataclass
from bot.github.limits import MINUTE
from bot.orchestrator.runtime.limits import PollingSettings
from bot.vocabulary import DAY, Duration, Instant, RepoId

OTHER_LISTS = 4
"""The most lists of a repository beside that of its issues."""
QUIET_SHARE = 0.7
"""The most that quiet repositories take of all requests. With more repositories, each is asked more rarely."""
SLOWER = 0.8
"""The requests of a minute are reduced in steps of this factor, since each change moves all turns."""
GOLDEN_RATIO = (1 + 5**0.5) / 2


@dataclass(frozen=True, slots=True)
class Turns:
    """The intervals of a repository's list of ``items`` and of its ``others``. It is one ``place`` of ``places``."""

    items: Duration
    others: Duration
    place: int = 0
    places: int = 1

    def of_items(self, after: Instant) -> Instant:
        return _next(after, self.items, self.place / self.places)

    def of_others(self, after: Instant) -> Instant:
        """They are read with the items, so neighbours in one order must be far apart in the other."""
        return _next(after, self.others, self.place * GOLDEN_RATIO % 1)


def plan(
    changed: Mapping[RepoId, Instant], pace: PollingSettings, now: Instant, *, saving: bool = False
) -> dict[RepoId, Turns]:
    """Of the repositories that ``changed`` within a day, the latest are active: as many as the requests allow.

    ``saving``: polling has used its share of the rate limit, so none is.
    """
    quiet = _rate(pace.quiet, pace.quiet_others) * len(changed)
    stretch = max(1.0, quiet / (pace.per_minute * QUIET_SHARE))
    slow = Duration(int(pace.quiet * stretch)), Duration(int(pace.quiet_others * stretch))
    fast = pace.active, pace.active_others
    more = _rate(*fast) - _rate(*slow)
    room = 0 if saving or more <= 0 else int((pace.per_minute - quiet / stretch) / more)
    latest = sorted(changed, key=lambda repo: (-changed[repo], repo))[:room]
    active = {repo for repo in latest if changed[repo] > now - DAY}
    return {
        repo: Turns(*(fast if repo in active else slow), place, len(changed))
        for place, repo in enumerate(sorted(changed))
    }


def slow_down(pace: PollingSettings, affordable: float) -> PollingSettings:
    """Return ``pace`` with no more requests a minute than are ``affordable``, but at least one."""
    per_minute = pace.per_minute
    while per_minute > max(1, affordable):
        per_minute = int(per_minute * SLOWER)
    return replace(pace, per_minute=per_minute)


def _next(after: Instant, interval: Duration, phase: float) -> Instant:
    return Instant(after + interval - (after - int(phase * interval)) % interval)


def _rate(items: Duration, others: Duration) -> float:
    """Requests a minute for one repository."""
    return MINUTE / items + OTHER_LISTS * MINUTE / others
