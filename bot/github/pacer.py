"""When a call may be sent, for each installation, so that GitHub never has to tell ecos to slow down.

Sans-IO: time is passed in, and nothing sleeps; a caller that is too early puts the call back into its queue. A new
leader learns from the log when content was written. Of other calls it knows nothing, but it obeys GitHub's own
``retry-after``.
"""

import re
from collections import deque
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field

from bot.github.limits import Limits, is_limit, named_wait, nearly_used_up, primary
from bot.github.port import Answer, Call, Outcome
from bot.state.pending import is_recent
from bot.vocabulary import Duration, InstallationId, Instant

READ_POINTS = 1
WRITE_POINTS = 5
MOST_DOUBLINGS = 6
KEPT_SHARE = 5
"""One part in this many of each allowance is kept for calls that somebody waits for, and half of each burst."""

_LONG_AGO = Instant(0)
_CONTENT = re.compile(r"/(issues|pulls|comments|reviews)(/\d+)?$")
_RELATION = re.compile(r"/(sub_issues?|dependencies/blocked_by(/\d+)?)$")


def creates_content(call: Call) -> bool:
    """Whether it writes an issue, pull request, comment or review, or adds or removes a relation between issues.

    Edits count as well: GitHub does not say that they do not.
    """
    if _RELATION.search(call.path):
        return call.writes
    return call.method in ("POST", "PATCH") and _CONTENT.search(call.path) is not None


def points(call: Call) -> int:
    return WRITE_POINTS if call.writes else READ_POINTS


@dataclass(slots=True)
class _Window:
    """What was spent within the last ``length`` ms; an entry expires when it is exactly ``length`` old."""

    length: Duration
    most: int
    spent: deque[tuple[Instant, int]] = field(default_factory=deque)
    total: int = 0

    def free_at(self, cost: int, now: Instant, kept: int = 0) -> Instant:
        """When ``cost`` fits in, with ``kept`` left for others."""
        over = self.total + cost + kept - self.most
        for at, spent in self.spent:
            if over <= 0:
                break
            over -= spent
            now = Instant(max(now, at + self.length))
        return now

    def left(self, now: Instant) -> int:
        return max(0, self.most - sum(cost for at, cost in self.spent if at + self.length > now))

    def spend(self, cost: int, now: Instant) -> None:
        while self.spent and self.spent[0][0] + self.length <= now:
            self.total -= self.spent.popleft()[1]
        self.spent.append((now, cost))
        self.total += cost

    def set_back(self, by: Duration) -> None:
        self.spent = deque((Instant(at - by), cost) for at, cost in self.spent)


@dataclass(slots=True)
class _Account:
    """What is known of one installation's allowance. ``rested_at``: when a whole burst of writes is allowed again.

    ``background_from``: when background calls may go on, since little is left of the hour's requests.
    """

    points: _Window
    content: _Window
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
    ``now`` may go back by seconds, and calls wait until it has caught up; if it goes back by more, call
    :meth:`set_back`.
    """

    def __init__(self, limits: Limits | None = None) -> None:
        self._limits = limits or Limits()
        self._accounts: dict[InstallationId | None, _Account] = {}

    def ready_at(self, call: Call, now: Instant, *, background: bool = False) -> Instant:
        """``now`` if ``call`` may be sent now; else the earliest time to ask again."""
        account = self._account(call.installation)
        spent = [(account.points, points(call))]
        if creates_content(call):
            spent.append((account.content, 1))
        free = (
            window.free_at(cost, now, window.most // KEPT_SHARE if background else 0)
            for window, cost in spent
        )
        ready = max(
            now, account.blocked_until, *free, account.background_from if background else now
        )
        if call.writes:
            burst = self._limits.burst // 2 if background else self._limits.burst
            ready = max(ready, Instant(account.rested_at - (burst - 1) * self._limits.write_gap))
        return ready

    def set_back(self, by: Duration) -> None:
        """Adjust to a clock that was set back by so much: counts stay as old, and waits as long, as they are."""
        for account in self._accounts.values():
            for window in (account.points, account.content):
                window.set_back(by)
            account.rested_at = Instant(account.rested_at - by)
            account.blocked_until = Instant(account.blocked_until - by)
            account.background_from = Instant(account.background_from - by)
            account.latest = Instant(account.latest - by)

    def admit(self, call: Call, now: Instant) -> None:
        """Count ``call`` as sent at ``now``; only after ``ready_at(call, now)`` returned ``now``."""
        account = self._account(call.installation)
        # A wall clock that is set back must not reorder the windows.
        account.latest = at = Instant(max(now, account.latest))
        account.points.spend(points(call), at)
        if creates_content(call):
            account.content.spend(1, at)
        if call.writes:
            account.rested_at = Instant(max(account.rested_at, at) + self._limits.write_gap)

    def recall(self, written: Mapping[InstallationId, Iterable[Instant]], now: Instant) -> None:
        """Count the content that was ``written`` before, by any replica, instead of what is counted."""
        limits, times = self._limits, list[tuple[Instant, InstallationId]]()
        for installation, dates in written.items():
            account = self._account(installation)
            account.content = _Window(limits.hour, limits.content_per_hour)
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
        if not isinstance(outcome, Answer):
            return
        account = self._account(call.installation)
        until = named_wait(outcome, now)
        if is_limit(outcome):
            doublings = min(account.strikes, MOST_DOUBLINGS)
            account.strikes += 1
            until = until or Instant(now + self._limits.unexplained_wait * 2**doublings)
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
        for home in sorted(filter(None, self._accounts)):
            one = self._accounts[home]
            if one.requests is not None and one.requests[2] > now:
                yield Allowance(home, "requests per hour", *one.requests)
            yield Allowance(home, "points per minute", one.points.left(now), one.points.most)
            yield Allowance(home, "content per hour", one.content.left(now), one.content.most)

    def _account(self, installation: InstallationId | None) -> _Account:
        if self._limits.shared and installation is not None:
            installation = next(filter(None, self._accounts), installation)
        account = self._accounts.get(installation)
        if account is None:
            limits = self._limits
            account = self._accounts[installation] = _Account(
                points=_Window(limits.minute, limits.points_per_minute),
                content=_Window(limits.hour, limits.content_per_hour),
            )
        return account
