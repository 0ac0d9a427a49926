"""Decides when each installation may send a call, so that GitHub never has to tell ecos to slow down.

The module is sans-IO: time is passed in, and nothing sleeps. A caller that is too early puts the call back
into its queue. A new leader learns from the log when content was written. It knows nothing of other calls,
but it obeys GitHub's own ``retry-after``.
"""

import re
from collections.abc import Iterable, Iterator, Mapping
from operator import itemgetter

from msgspec import Struct

from bot.basics.record import Record
from bot.basics.vocabulary import Duration, InstallationId, Instant
from bot.github.limits import (
    LimitScope,
    RateLimits,
    find_limit_scope,
    find_reset_if_nearly_exhausted,
    read_primary_limit,
    read_retry_time,
)
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.github.spending.new_issues import NewIssues
from bot.github.spending.pause import LimitPause
from bot.github.spending.response_times import ResponseTimes
from bot.github.spending.window import SlidingWindow
from bot.state.pending import is_recent

READ_POINTS = 1
WRITE_POINTS = 5
FOREGROUND_RESERVE_DIVISOR = 5
"""One part in this many of each allowance is reserved for calls that somebody waits for. So is half of each burst."""
PULL_BURST = 3
"""How many pull requests may be opened at once after a pause. GitHub has refused the tenth in a row."""

_LONG_AGO = Instant(0)
_CONTENT_PATH = re.compile(r"/(issues|pulls|comments|reviews)(/\d+)?$")
_ISSUES_PATH = re.compile(r"/repos/[^/]+/[^/]+/issues")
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


def opens_issue(call: Call) -> bool:
    return call.method == "POST" and _ISSUES_PATH.fullmatch(call.path) is not None


def opens_pull(call: Call) -> bool:
    return call.method == "POST" and call.path.endswith("/pulls")


def get_point_cost(call: Call) -> int:
    """Return how many points ``call`` costs under GitHub's limit of points per minute."""
    return WRITE_POINTS if call.is_write else READ_POINTS


class _InstallationUsage(Struct):
    """What is known about one installation's use of its rate limits."""

    points: SlidingWindow
    content: SlidingWindow
    response_times: ResponseTimes
    issues: NewIssues
    request_pause: LimitPause
    content_pause: LimitPause
    rested_at: Instant = _LONG_AGO
    """When a whole burst of writes is allowed again."""
    pulls_rested_at: Instant = _LONG_AGO
    """When a whole burst of pull requests is allowed again."""
    background_from: Instant = _LONG_AGO
    """When background calls may go on, if they are held back because little is left of the hour's requests."""
    latest: Instant = _LONG_AGO
    """The latest time at which a call was counted."""
    requests: tuple[int, int, Instant] | None = None
    """The requests left, the limit and its reset, as GitHub last reported them."""

    def compute_write_speed(self, now: Instant) -> float:
        """Return the share of the full speed at which writes may be sent now."""
        return min(self.request_pause.compute_speed(now), self.content_pause.compute_speed(now))


class RateLimitAllowance(Record):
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
    New issues and pull requests have longer gaps of their own, in which other writes go on.

    ``now`` may go back by seconds, and calls then wait until it has caught up. If it goes back by more, call
    :meth:`set_clock_back`.
    """

    def __init__(self, limits: RateLimits | None = None) -> None:
        self._limits = limits or RateLimits()
        self._usages: dict[InstallationId | None, _InstallationUsage] = {}
        self._runner_pause = LimitPause(LimitScope.CONTENT, self._limits)
        self._waits: dict[tuple[InstallationId | None, bool], Instant] = {}

    def find_send_time(self, call: Call, now: Instant, *, background: bool = False) -> Instant:
        """Return ``now`` if ``call`` may be sent now, and otherwise the earliest time to ask again."""
        usage = self._get_or_create_usage(call.installation)
        limits = self._limits
        speed = usage.request_pause.compute_speed(now)
        share = speed * (FOREGROUND_RESERVE_DIVISOR - 1) / FOREGROUND_RESERVE_DIVISOR if background else 1
        max_response_time = limits.response_time
        if background and not call.is_write:
            max_response_time = Duration(round(limits.background_response_time * speed))
        waits = [
            usage.request_pause.until,
            usage.points.find_spend_time(get_point_cost(call), round(limits.points_per_minute * share), now),
            usage.response_times.find_send_time(max_response_time, now),
        ]
        if background:
            waits.append(usage.background_from)
        if creates_content(call):
            reserved = limits.content_per_hour // FOREGROUND_RESERVE_DIVISOR if background else 0
            waits.append(usage.content.find_spend_time(1, limits.content_per_hour - reserved, now))
            waits.append(usage.content_pause.until)
        if opens_issue(call):
            waits.append(usage.issues.find_send_time(now))
        if opens_pull(call):
            waits += (self._runner_pause.until, Instant(usage.pulls_rested_at - (PULL_BURST - 1) * limits.pull_gap))
        if call.is_write:
            burst = limits.burst // 2 if background else limits.burst
            waits.append(Instant(usage.rested_at - (burst - 1) * limits.write_gap))
        return max(waits)

    def find_end_of_limit(self, installation: InstallationId | None) -> Instant:
        """Return the time until which GitHub's rate limits hold back background reads. That time may be in the past."""
        usage = self._get_or_create_usage(installation)
        return max(usage.request_pause.until, usage.background_from)

    def estimate_end_of_issues(self, installation: InstallationId | None, count: int, now: Instant) -> Instant:
        """Return about when the last of ``count`` more issues can be opened."""
        usage = self._get_or_create_usage(installation)
        return usage.issues.estimate_end(count, max(now, usage.request_pause.until, usage.content_pause.until))

    def record_wait(self, call: Call, until: Instant) -> None:
        """Remember that ``call`` waits until ``until``, so that a user can be told."""
        key = call.installation, call.is_write
        self._waits[key] = max(until, self._waits.get(key, _LONG_AGO))

    def get_waits(self) -> Mapping[tuple[InstallationId | None, bool], Instant]:
        """Map an installation, and whether the calls write, to the latest time until which a call had to wait."""
        return self._waits

    def record_runner_limit(self, until: Instant, now: Instant, *, is_own_user: bool) -> None:
        """Learn that GitHub takes no writes of a runner until ``until``. No pull request is allowed until then.

        If ``is_own_user`` and this bot writes with the user's token too, its other content waits as well.
        """
        limit_pauses = [self._runner_pause]
        if is_own_user and self._limits.shared:
            limit_pauses += (usage.content_pause for usage in self._usages.values())
        for limit_pause in limit_pauses:
            limit_pause.extend(until)
            limit_pause.slow_down(now)
        self.record_wait(Call(None, "POST", "/pulls"), until)

    def count_affordable_reads(self, wanted: int, now: Instant) -> float:
        """Return how many of ``wanted`` reads a minute a steady background task should make.

        These reads take at most three quarters of the response time allowed to background calls, in the
        installation that is worst off.
        """
        time_budget_ms = self._limits.background_response_time * 3 / 4
        affordable = float(wanted)
        for usage in self._usages.values():
            fitting = min(wanted, time_budget_ms / max(1, usage.response_times.mean_ms))
            affordable = min(affordable, fitting * usage.request_pause.compute_speed(now))
        return affordable

    def set_clock_back(self, by: Duration) -> None:
        """Adjust to a clock that was set back by ``by``, so that counted calls keep their age and waits keep
        their length.
        """
        for response_times in {usage.response_times for usage in self._usages.values()}:
            response_times.set_clock_back(by)
        for usage in self._usages.values():
            for record in (usage.points, usage.content, usage.issues, usage.request_pause, usage.content_pause):
                record.set_clock_back(by)
            usage.rested_at = Instant(usage.rested_at - by)
            usage.pulls_rested_at = Instant(usage.pulls_rested_at - by)
            usage.background_from = Instant(usage.background_from - by)
            usage.latest = Instant(usage.latest - by)
        self._runner_pause.set_clock_back(by)
        self._waits = {key: Instant(until - by) for key, until in self._waits.items()}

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
        speed = usage.compute_write_speed(sent_at)
        if call.is_write:
            usage.rested_at = Instant(max(usage.rested_at, sent_at) + round(self._limits.write_gap / speed))
        if opens_issue(call):
            usage.issues.record_send(sent_at, speed)
        if opens_pull(call):
            gap = round(self._limits.pull_gap / min(speed, self._runner_pause.compute_speed(sent_at)))
            usage.pulls_rested_at = Instant(max(usage.pulls_rested_at, sent_at) + gap)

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

    def restore_issue_history(self, opened: Iterable[tuple[InstallationId, Instant]], now: Instant) -> None:
        """Replace the counted new issues by those in ``opened``, which any replica may have filed before."""
        for usage in self._usages.values():
            usage.issues = NewIssues.create_empty(self._limits)
        for installation, opened_at in sorted(opened, key=itemgetter(1)):
            issues = self._get_or_create_usage(installation).issues
            if is_recent(opened_at, now, issues.recent.length):
                issues.record_send(min(opened_at, now))

    def record_outcome(self, call: Call, outcome: Outcome, now: Instant) -> None:
        """Learn from GitHub's answer to ``call``. A rate limit, or an allowance that is used up, blocks the
        installation. A limit on content blocks only the calls that create some.
        """
        usage = self._get_or_create_usage(call.installation)
        usage.response_times.record_outcome(call, outcome, now)
        if opens_issue(call):
            # Counted from the answer, the gap is never shorter at GitHub, however long the request took.
            usage.issues.begin_gap(now, usage.compute_write_speed(now))
        if not isinstance(outcome, GitHubAnswer):
            return
        scope = find_limit_scope(outcome)
        if scope is not None:
            limit_pause = usage.content_pause if scope is LimitScope.CONTENT else usage.request_pause
            limit_pause.record_refusal(outcome, now)
            self.record_wait(call, limit_pause.until)
        elif until := read_retry_time(outcome, now):
            usage.request_pause.extend(until)
        if scope is None and outcome.status < 400:
            usage.request_pause.record_success()
            if creates_content(call):
                usage.content_pause.record_success()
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
            usage = _InstallationUsage(
                points=SlidingWindow(limits.minute),
                content=SlidingWindow(limits.hour),
                response_times=response_times,
                issues=NewIssues.create_empty(limits),
                request_pause=LimitPause(LimitScope.REQUESTS, limits),
                content_pause=LimitPause(LimitScope.CONTENT, limits),
            )
            self._usages[installation] = usage
        return usage
