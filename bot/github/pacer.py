"""Decides when each installation may send a call, so that GitHub never has to tell ecos to slow down.

The module is sans-IO: time is passed in, and nothing sleeps. A caller that is too early puts the call back
into its queue. A new leader learns from the log when content was written. It knows nothing of other calls,
but it obeys GitHub's own ``retry-after``.
"""

import re
from collections.abc import Iterable, Iterator, Mapping

from bot.basics.backoff import compute_backoff
from bot.basics.frozen import dataclass
from bot.basics.vocabulary import Duration, InstallationId, Instant
from bot.github.limits import (
    RateLimits,
    find_reset_if_nearly_exhausted,
    is_rate_limited,
    is_secondary_limit,
    read_primary_limit,
    read_retry_time,
)
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.github.spending.response_times import ResponseTimes
from bot.github.spending.window import SlidingWindow
from bot.state.pending import is_recent

READ_POINTS = 1
WRITE_POINTS = 5
MAX_BACKOFF_FACTOR = 64
"""The wait after a rate limit that names no end grows to at most this many times the first wait."""
FOREGROUND_RESERVE_DIVISOR = 5
"""One part in this many of each allowance is reserved for calls that somebody waits for. So is half of each burst."""
MIN_SPEED = 1 / 8
SPEED_RECOVERY_PER_HOUR = 2
"""How much the speed grows in an hour after a secondary limit has halved it. It goes from a half to full in
15 minutes.
"""

_LONG_AGO = Instant(0)
_CONTENT_PATH = re.compile(r"/(issues|pulls|comments|reviews)(/\d+)?$")
_RELATION_PATH = re.compile(r"/(sub_issues?|dependencies/blocked_by(/\d+)?)$")
_MERGE_PATH = re.compile(r"/pulls/\d+/merge$")


def creates_content(call: Call) -> bool:
    """Return whether ``call`` writes an issue, pull request, comment or review, merges, or changes a relation
    between issues.

    Edits count as well, since GitHub does not say that they do not.
    """
    if _RELATION_PATH.search(call.path) or _MERGE_PATH.search(call.path):
        return call.is_write
    return call.method in ("POST", "PATCH") and _CONTENT_PATH.search(call.path) is not None


def get_point_cost(call: Call) -> int:
    """Return how many points ``call`` costs under GitHub's limit of points per minute."""
    return WRITE_POINTS if call.is_write else READ_POINTS


@dataclass(slots=True)
class _InstallationUsage:
    """What is known about one installation's use of its rate limits."""

    points: SlidingWindow
    content: SlidingWindow
    response_times: ResponseTimes
    slowed_to: float = 1.0
    """The share of the full speed after the last secondary limit. The speed grows again from ``slowed_until`` on."""
    slowed_until: Instant = _LONG_AGO
    rested_at: Instant = _LONG_AGO
    """When a whole burst of writes is allowed again."""
    blocked_until: Instant = _LONG_AGO
    background_from: Instant = _LONG_AGO
    """When background calls may go on, if they are held back because little is left of the hour's requests."""
    strikes: int = 0
    """How many rate limits were hit since the last successful call."""
    latest: Instant = _LONG_AGO
    """The latest time at which a call was counted."""
    requests: tuple[int, int, Instant] | None = None
    """The requests left, the limit and its reset, as GitHub last reported them."""


@dataclass(frozen=True, slots=True)
class RateLimitAllowance:
    """How much of one rate limit an installation has: ``left`` out of ``most``."""

    installation: InstallationId
    limit: str
    left: int
    most: int
    reset: Instant | None = None
    """When GitHub begins to count anew, if it said so."""


class Pacer:
    """Counts the calls of each installation, and says when the next may be sent without hitting a rate limit.

    Ask :meth:`find_send_time` first, then report with :meth:`record_send` and :meth:`record_outcome`.

    Writes go at once in a short burst, and then one at a time with a gap between them. A ``background`` call
    is one that nobody waits for. It leaves a share of each allowance to other calls, so that these do not
    wait behind a backlog. After a secondary limit, background calls get less, and writes are further apart.

    ``now`` may go back by seconds, and calls then wait until it has caught up. If it goes back by more, call
    :meth:`set_clock_back`.
    """

    def __init__(self, limits: RateLimits | None = None) -> None:
        self._limits = limits or RateLimits()
        self._usages: dict[InstallationId | None, _InstallationUsage] = {}

    def find_send_time(self, call: Call, now: Instant, *, background: bool = False) -> Instant:
        """Return ``now`` if ``call`` may be sent now, and otherwise the earliest time to ask again."""
        usage = self._get_or_create_usage(call.installation)
        limits = self._limits
        speed = self._compute_speed(usage, now)
        share = speed * (FOREGROUND_RESERVE_DIVISOR - 1) / FOREGROUND_RESERVE_DIVISOR if background else 1
        max_response_time = limits.response_time
        if background and not call.is_write:
            max_response_time = Duration(round(limits.background_response_time * speed))
        waits = [
            usage.blocked_until,
            usage.points.find_spend_time(get_point_cost(call), round(limits.points_per_minute * share), now),
            usage.response_times.find_send_time(max_response_time, now),
        ]
        if background:
            waits.append(usage.background_from)
        if creates_content(call):
            reserved = limits.content_per_hour // FOREGROUND_RESERVE_DIVISOR if background else 0
            waits.append(usage.content.find_spend_time(1, limits.content_per_hour - reserved, now))
        if call.is_write:
            burst = limits.burst // 2 if background else limits.burst
            waits.append(Instant(usage.rested_at - (burst - 1) * limits.write_gap))
        return max(waits)

    def find_end_of_limit(self, installation: InstallationId | None) -> Instant:
        """Return the time until which GitHub's rate limits hold back background reads. That time may be in the past."""
        usage = self._get_or_create_usage(installation)
        return max(usage.blocked_until, usage.background_from)

    def count_affordable_reads(self, wanted: int, now: Instant) -> float:
        """Return how many of ``wanted`` reads a minute a steady background task should make.

        These reads take at most three quarters of the response time allowed to background calls, in the
        installation that is worst off.
        """
        time_budget_ms = self._limits.background_response_time * 3 / 4
        affordable = float(wanted)
        for usage in self._usages.values():
            fitting = min(wanted, time_budget_ms / max(1, usage.response_times.mean_ms))
            affordable = min(affordable, fitting * self._compute_speed(usage, now))
        return affordable

    def set_clock_back(self, by: Duration) -> None:
        """Adjust to a clock that was set back by ``by``, so that counted calls keep their age and waits keep
        their length.
        """
        for response_times in {usage.response_times for usage in self._usages.values()}:
            response_times.set_clock_back(by)
        for usage in self._usages.values():
            for window in (usage.points, usage.content):
                window.set_clock_back(by)
            usage.rested_at = Instant(usage.rested_at - by)
            usage.blocked_until = Instant(usage.blocked_until - by)
            usage.background_from = Instant(usage.background_from - by)
            usage.slowed_until = Instant(usage.slowed_until - by)
            usage.latest = Instant(usage.latest - by)

    def record_send(self, call: Call, now: Instant) -> None:
        """Count ``call`` as sent at ``now``. Use this only after ``find_send_time(call, now)`` returned ``now``."""
        usage = self._get_or_create_usage(call.installation)
        # A wall clock that is set back must not reorder the windows.
        sent_at = Instant(max(now, usage.latest))
        usage.latest = sent_at
        usage.points.spend(get_point_cost(call), sent_at)
        usage.response_times.record_send(call, sent_at)
        if creates_content(call):
            usage.content.spend(1, sent_at)
        if call.is_write:
            gap = round(self._limits.write_gap / self._compute_speed(usage, sent_at))
            usage.rested_at = Instant(max(usage.rested_at, sent_at) + gap)

    def restore_write_history(self, written: Mapping[InstallationId, Iterable[Instant]], now: Instant) -> None:
        """Replace the counted writes of content by those in ``written``, which any replica may have made before."""
        limits = self._limits
        times = list[tuple[Instant, InstallationId]]()
        for installation, dates in written.items():
            usage = self._get_or_create_usage(installation)
            usage.content = SlidingWindow(limits.hour)
            usage.rested_at = _LONG_AGO
            times += (
                (min(written_at, now), installation) for written_at in dates if is_recent(written_at, now, limits.hour)
            )
        for written_at, installation in sorted(times):
            usage = self._get_or_create_usage(installation)
            usage.content.spend(1, written_at)
            usage.rested_at = Instant(max(usage.rested_at, written_at) + limits.write_gap)

    def record_outcome(self, call: Call, outcome: Outcome, now: Instant) -> None:
        """Learn from GitHub's answer to ``call``. A rate limit, or an allowance that is used up, blocks the
        installation.
        """
        usage = self._get_or_create_usage(call.installation)
        usage.response_times.record_outcome(call, outcome, now)
        if not isinstance(outcome, GitHubAnswer):
            return
        until = read_retry_time(outcome, now)
        if is_rate_limited(outcome):
            first_wait = self._limits.unexplained_wait
            wait = compute_backoff(first_wait, usage.strikes, MAX_BACKOFF_FACTOR * first_wait)
            usage.strikes += 1
            until = until or Instant(now + wait)
            if is_secondary_limit(outcome):
                self._slow_down(usage, until, now)
        elif outcome.status < 400:
            usage.strikes = 0
        if until is not None:
            usage.blocked_until = Instant(max(usage.blocked_until, until))
        if outcome.headers.get("x-ratelimit-resource", "core") == "core":
            usage.background_from = (
                find_reset_if_nearly_exhausted(outcome, FOREGROUND_RESERVE_DIVISOR, now) or usage.background_from
            )
            usage.requests = read_primary_limit(outcome, now) or usage.requests

    def list_allowances(self, now: Instant) -> Iterator[RateLimitAllowance]:
        """Yield what is left of each rate limit of each installation.

        The requests are as in GitHub's last answer, until their reset. The points and the content are as
        counted here.
        """
        max_points = self._limits.points_per_minute
        max_content = self._limits.content_per_hour
        for installation in sorted(filter(None, self._usages)):
            usage = self._usages[installation]
            if usage.requests is not None and usage.requests[2] > now:
                yield RateLimitAllowance(installation, "requests per hour", *usage.requests)
            points_left = usage.points.count_remaining(max_points, now)
            yield RateLimitAllowance(installation, "points per minute", points_left, max_points)
            content_left = usage.content.count_remaining(max_content, now)
            yield RateLimitAllowance(installation, "content per hour", content_left, max_content)

    def _slow_down(self, usage: _InstallationUsage, until: Instant, now: Instant) -> None:
        """Halve the installation's speed after a secondary limit, but only once for calls that were under way
        together.
        """
        if now >= usage.slowed_until:
            usage.slowed_to = max(MIN_SPEED, self._compute_speed(usage, now) / 2)
        usage.slowed_until = max(usage.slowed_until, until)

    def _compute_speed(self, usage: _InstallationUsage, now: Instant) -> float:
        """Return the share of the full speed at which the installation may send calls now."""
        hours = max(0, now - usage.slowed_until) / self._limits.hour
        return min(1.0, usage.slowed_to + hours * SPEED_RECOVERY_PER_HOUR)

    def _get_or_create_usage(self, installation: InstallationId | None) -> _InstallationUsage:
        if self._limits.shared and installation is not None:
            installation = next(filter(None, self._usages), installation)
        usage = self._usages.get(installation)
        if usage is None:
            limits = self._limits
            response_times = ResponseTimes(limits.minute)
            # Calls that name no installation share the user's response times too.
            if limits.shared and self._usages:
                response_times = next(iter(self._usages.values())).response_times
            usage = _InstallationUsage(SlidingWindow(limits.minute), SlidingWindow(limits.hour), response_times)
            self._usages[installation] = usage
        return usage
