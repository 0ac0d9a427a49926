"""When a call may be sent, for each installation, so that GitHub never has to tell ecos to slow down.

Sans-IO: time is passed in, and nothing sleeps; a caller that is too early puts the call back into its queue. A new
leader learns from the log when content was written. Of other calls it knows nothing, but it obeys GitHub's own
``retry-after``.
"""

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass

from bot.github.limits import (
    Limits,
    is_limit,
    is_secondary_limit,
    named_wait,
    nearly_used_up,
    primary,
)
from bot.github.port import Answer, Call, Outcome
from bot.github.spending.response_times import ResponseTimes
from bot.github.spending.window import Window
from bot.state.pending import is_recent
from bot.vocabulary import Duration, InstallationId, Instant

READ_POINTS = 1
WRITE_POINTS = 5
MOST_DOUBLINGS = 6
KEPT_SHARE = 5
"""One part in this many of each allowance is kept for calls that somebody waits for, and half of each burst."""
SLOWEST_SPEED = 1 / 8
RECOVERY_PER_HOUR = 2
"""Each secondary limit halves the speed, which then grows by this much: from a half to full in 15 minutes."""

_LONG_AGO = Instant(0)
_CONTENT = re.compile(r"/(issues|pulls|comments|reviews)(/\d+)?$")
_RELATION = re.compile(r"/(sub_issues?|dependencies/blocked_by(/\d+)?)$")
_MERGE = re.compile(r"/pulls/\d+/merge$")


def creates_content(call: Call) -> bool:
    """Whether it writes an issue, pull request, comment or review, merges, or changes a relation between issues.

    Edits count as well: GitHub does not say that they do not.
    """
    if _RELATION.search(call.path) or _MERGE.search(call.path):
        return call.writes
    return call.method in ("POST", "PATCH") and _CONTENT.search(call.path) is not None


def points(call: Call) -> int:
    return WRITE_POINTS if call.writes else READ_POINTS


@dataclass(slots=True)
class _Account:
    """What is known of one installation's allowance. ``rested_at``: when a whole burst of writes is allowed again.

    ``background_from``: when background calls may go on, since little is left of the hour's requests.
    ``slowed_to``: the share of the full speed after the last secondary limit; it grows from ``slowed_until`` on.
    """

    points: Window
    content: Window
    response_times: ResponseTimes
    slowed_to: float = 1.0
    slowed_until: Instant = _LONG_AGO
    rested_at: Instant = _LONG_AGO
    blocked_until: Instant = _LONG_AGO
    background_from: Instant = _LONG_AGO
    strikes: int = 0
    latest: Instant = _LONG_AGO
    requests: tuple[int, int, Instant] | None = None


@dataclass(frozen=True, slots=True)
class Allowance:
    """``left`` of ``most``. ``reset``: when GitHub begins to count anew, if it said so."""

    installation: InstallationId
    limit: str
    left: int
    most: int
    reset: Instant | None = None


class Pacer:
    """Counts calls by installation: ask :meth:`ready_at`, then report with :meth:`admit` and :meth:`note`.

    Writes go at once in a short burst, then one at a time, with a gap between them. Nobody waits for a ``background``
    call. It leaves a share of each allowance to others, so these do not wait behind a backlog.
    After a secondary limit, background calls get less, and writes are further apart.
    ``now`` may go back by seconds, and calls wait until it has caught up; if it goes back by more, call
    :meth:`set_back`.
    """

    def __init__(self, limits: Limits | None = None) -> None:
        self._limits = limits or Limits()
        self._accounts: dict[InstallationId | None, _Account] = {}

    def ready_at(self, call: Call, now: Instant, *, background: bool = False) -> Instant:
        """``now`` if ``call`` may be sent now; else the earliest time to ask again."""
        account = self._account(call.installation)
        limits = self._limits
        speed = self._compute_speed(account, now)
        share = speed * (KEPT_SHARE - 1) / KEPT_SHARE if background else 1
        most_time = limits.response_time
        if background and not call.writes:
            most_time = Duration(round(limits.background_response_time * speed))
        waits = [
            account.blocked_until,
            account.points.free_at(points(call), round(limits.points_per_minute * share), now),
            account.response_times.find_room(most_time, now),
        ]
        if background:
            waits.append(account.background_from)
        if creates_content(call):
            kept = limits.content_per_hour // KEPT_SHARE if background else 0
            waits.append(account.content.free_at(1, limits.content_per_hour - kept, now))
        if call.writes:
            burst = limits.burst // 2 if background else limits.burst
            waits.append(Instant(account.rested_at - (burst - 1) * limits.write_gap))
        return max(waits)

    def find_end_of_limit(self, installation: InstallationId | None) -> Instant:
        """Return until when GitHub's rate limits keep background reads back; that may be in the past."""
        account = self._account(installation)
        return max(account.blocked_until, account.background_from)

    def count_affordable_reads(self, wanted: int, now: Instant) -> float:
        """Return how many of ``wanted`` reads a minute a steady background task should make.

        They take at most three quarters of the background's response time, in the installation that is worst off.
        """
        time = self._limits.background_response_time * 3 / 4
        affordable = float(wanted)
        for account in self._accounts.values():
            fitting = min(wanted, time / max(1, account.response_times.mean))
            affordable = min(affordable, fitting * self._compute_speed(account, now))
        return affordable

    def set_back(self, by: Duration) -> None:
        """Adjust to a clock that was set back by so much: counts stay as old, and waits as long, as they are."""
        for response_times in {account.response_times for account in self._accounts.values()}:
            response_times.set_back(by)
        for account in self._accounts.values():
            for window in (account.points, account.content):
                window.set_back(by)
            account.rested_at = Instant(account.rested_at - by)
            account.blocked_until = Instant(account.blocked_until - by)
            account.background_from = Instant(account.background_from - by)
            account.slowed_until = Instant(account.slowed_until - by)
            account.latest = Instant(account.latest - by)

    def admit(self, call: Call, now: Instant) -> None:
        """Count ``call`` as sent at ``now``; only after ``ready_at(call, now)`` returned ``now``."""
        account = self._account(call.installation)
        # A wall clock that is set back must not reorder the windows.
        at = Instant(max(now, account.latest))
        account.latest = at
        account.points.spend(points(call), at)
        account.response_times.begin(call, at)
        if creates_content(call):
            account.content.spend(1, at)
        if call.writes:
            gap = round(self._limits.write_gap / self._compute_speed(account, at))
            account.rested_at = Instant(max(account.rested_at, at) + gap)

    def recall(self, written: Mapping[InstallationId, Iterable[Instant]], now: Instant) -> None:
        """Count the content that was ``written`` before, by any replica, instead of what is counted."""
        limits = self._limits
        times = list[tuple[Instant, InstallationId]]()
        for installation, dates in written.items():
            account = self._account(installation)
            account.content = Window(limits.hour)
            account.rested_at = _LONG_AGO
            times += (
                (min(at, now), installation) for at in dates if is_recent(at, now, limits.hour)
            )
        for at, installation in sorted(times):
            account = self._account(installation)
            account.content.spend(1, at)
            account.rested_at = Instant(max(account.rested_at, at) + limits.write_gap)

    def note(self, call: Call, outcome: Outcome, now: Instant) -> None:
        """Learn from GitHub's answer: a limit, or an allowance that is used up, blocks the installation."""
        account = self._account(call.installation)
        account.response_times.end(call, outcome, now)
        if not isinstance(outcome, Answer):
            return
        until = named_wait(outcome, now)
        if is_limit(outcome):
            doublings = min(account.strikes, MOST_DOUBLINGS)
            account.strikes += 1
            until = until or Instant(now + self._limits.unexplained_wait * 2**doublings)
            if is_secondary_limit(outcome):
                self._slow_down(account, until, now)
        elif outcome.status < 400:
            account.strikes = 0
        if until is not None:
            account.blocked_until = Instant(max(account.blocked_until, until))
        if outcome.headers.get("x-ratelimit-resource", "core") == "core":
            account.background_from = (
                nearly_used_up(outcome, KEPT_SHARE, now) or account.background_from
            )
            account.requests = primary(outcome, now) or account.requests

    def allowances(self, now: Instant) -> Iterator[Allowance]:
        """Requests as in GitHub's last answer, until its reset; points and content as counted here."""
        most_points = self._limits.points_per_minute
        most_content = self._limits.content_per_hour
        for home in sorted(filter(None, self._accounts)):
            account = self._accounts[home]
            if account.requests is not None and account.requests[2] > now:
                yield Allowance(home, "requests per hour", *account.requests)
            points_left = account.points.left(most_points, now)
            yield Allowance(home, "points per minute", points_left, most_points)
            content_left = account.content.left(most_content, now)
            yield Allowance(home, "content per hour", content_left, most_content)

    def _slow_down(self, account: _Account, until: Instant, now: Instant) -> None:
        """Halve the speed, but only once for the calls that were under way together."""
        if now >= account.slowed_until:
            account.slowed_to = max(SLOWEST_SPEED, self._compute_speed(account, now) / 2)
        account.slowed_until = max(account.slowed_until, until)

    def _compute_speed(self, account: _Account, now: Instant) -> float:
        """Return the share of the full speed at which the installation goes on."""
        hours = max(0, now - account.slowed_until) / self._limits.hour
        return min(1.0, account.slowed_to + hours * RECOVERY_PER_HOUR)

    def _account(self, installation: InstallationId | None) -> _Account:
        if self._limits.shared and installation is not None:
            installation = next(filter(None, self._accounts), installation)
        account = self._accounts.get(installation)
        if account is None:
            limits = self._limits
            response_times = ResponseTimes(limits.minute)
            # Calls that name no installation share the user's response times too.
            if limits.shared and self._accounts:
                response_times = next(iter(self._accounts.values())).response_times
            account = _Account(Window(limits.minute), Window(limits.hour), response_times)
            self._accounts[installation] = account
        return account
