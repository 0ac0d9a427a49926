"""Pure rules for how often and when each repository is polled.

Each repository has its own offset within the polling interval, so that the requests are spread evenly.
"""

from collections.abc import Mapping
from copy import replace

from bot.basics.record import Record
from bot.basics.vocabulary import DAY, Duration, Instant, RepoId
from bot.github.limits import MINUTE
from bot.orchestrator.runtime.limits import PollingSettings

MAX_OTHER_LISTS = 4
"""The most lists that are polled for a repository besides its list of issues."""
MAX_QUIET_REQUEST_SHARE = 0.7
"""The largest share of all requests that quiet repositories take. With more repositories, each is polled more
rarely.
"""
SLOWDOWN_FACTOR = 0.8
"""The requests per minute are reduced in steps of this factor, since each change of the rate moves all poll times."""
GOLDEN_RATIO = (1 + 5**0.5) / 2


class PollSchedule(Record):
    """The polling intervals of one repository, and its offset within them."""

    items: Duration
    """The interval at which the list of issues is read."""
    others: Duration
    """The interval at which the other lists are read."""
    place: int = 0
    """The position of this repository among all polled ones, which sets its offset."""
    places: int = 1
    """The number of polled repositories."""

    def compute_next_items_poll(self, after: Instant) -> Instant:
        """Return the first time after ``after`` at which the list of issues is to be read."""
        return _compute_next_tick(after, self.items, self.place / self.places)

    def compute_next_other_lists_poll(self, after: Instant) -> Instant:
        """Return the first time after ``after`` at which the other lists are to be read.

        They are read together with the list of issues, so repositories that are neighbours in one order must
        be far apart in the other.
        """
        return _compute_next_tick(after, self.others, self.place * GOLDEN_RATIO % 1)


def compute_poll_schedules(
    changed_at: Mapping[RepoId, Instant], pace: PollingSettings, now: Instant, *, is_saving_requests: bool = False
) -> dict[RepoId, PollSchedule]:
    """Return a schedule for each repository: a fast one if it is active, and otherwise a slow one.

    Of the repositories that changed within a day, the latest are active, as many as the allowed requests
    permit. With ``is_saving_requests``, polling has used its share of the rate limit, so no repository is
    active.
    """
    quiet_rate = _compute_requests_per_minute(pace.quiet, pace.quiet_others) * len(changed_at)
    stretch = max(1.0, quiet_rate / (pace.per_minute * MAX_QUIET_REQUEST_SHARE))
    slow_intervals = Duration(int(pace.quiet * stretch)), Duration(int(pace.quiet_others * stretch))
    fast_intervals = pace.active, pace.active_others
    extra_rate = _compute_requests_per_minute(*fast_intervals) - _compute_requests_per_minute(*slow_intervals)
    max_active = (
        0 if is_saving_requests or extra_rate <= 0 else int((pace.per_minute - quiet_rate / stretch) / extra_rate)
    )
    latest = sorted(changed_at, key=lambda repo: (-changed_at[repo], repo))[:max_active]
    active = {repo for repo in latest if changed_at[repo] > now - DAY}
    return {
        repo: PollSchedule(*(fast_intervals if repo in active else slow_intervals), place, len(changed_at))
        for place, repo in enumerate(sorted(changed_at))
    }


def limit_request_rate(pace: PollingSettings, affordable: float) -> PollingSettings:
    """Return ``pace`` with no more requests per minute than are ``affordable``, but at least one."""
    per_minute = pace.per_minute
    while per_minute > max(1, affordable):
        per_minute = int(per_minute * SLOWDOWN_FACTOR)
    return replace(pace, per_minute=per_minute)


def _compute_next_tick(after: Instant, interval: Duration, phase: float) -> Instant:
    """Return the first time after ``after`` that lies at the fraction ``phase`` of a repeating ``interval``."""
    return Instant(after + interval - (after - int(phase * interval)) % interval)


def _compute_requests_per_minute(items_interval: Duration, others_interval: Duration) -> float:
    """Return the requests per minute that one repository takes when it is polled at these intervals."""
    return MINUTE / items_interval + MAX_OTHER_LISTS * MINUTE / others_interval
