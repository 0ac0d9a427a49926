"""Holds back the requests of all of a runner's slots while a rate limit of GitHub lasts."""

import asyncio
from collections.abc import Callable

from bot.basics.vocabulary import Duration, Instant
from bot.github.limits import MINUTE, SECOND, LimitScope, RateLimits, find_limit_scope
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.github.spending.pause import LimitPause
from bot.system.clock import wall_clock

LONGEST_UNWATCHED_WAIT = Duration(2 * MINUTE)
"""The longest rate limit that is waited for while nobody is told of it."""
MAX_UNWATCHED_RETRIES = 2
LONGEST_SLEEP = SECOND
"""A wait looks at the clock this often, since the time in which the machine sleeps counts too."""


class LimitGate:
    """Says when a request may be sent, and whether one that hit a rate limit is repeated."""

    def __init__(self, limits: RateLimits | None = None) -> None:
        self.on_limit: Callable[[LimitScope, Instant], None] | None = None
        """A callback that is told of each new wait, and until when it lasts.

        While there is one, requests wait for as long as it takes. Otherwise they fail during a long limit.
        """
        self._limits = limits or RateLimits()
        self._limit_pauses = {scope: LimitPause(scope, self._limits) for scope in LimitScope}
        self._next_write_at = Instant(0)

    @property
    def is_holding_writes(self) -> bool:
        return any(limit_pause.until > wall_clock() for limit_pause in self._limit_pauses.values())

    async def wait_for_turn(self, call: Call) -> bool:
        """Wait until ``call`` may be sent. Return False at once if that would take too long."""
        has_waited = False
        while (pause := self._find_send_time(call) - wall_clock()) > 0:
            if self.on_limit is None and pause > LONGEST_UNWATCHED_WAIT:
                return False
            has_waited = True
            await asyncio.sleep(min(pause, LONGEST_SLEEP) / SECOND)
        if has_waited and call.is_write:
            # If all slots wrote at the end of a limit, they would bring about the next.
            self._next_write_at = Instant(wall_clock() + self._limits.issue_gap)
        return True

    def record_outcome(self, call: Call, outcome: Outcome, retries: int) -> bool:
        """Learn from GitHub's answer to ``call``, and return whether to repeat that call after a rate limit."""
        if not isinstance(outcome, GitHubAnswer):
            return False
        scope = find_limit_scope(outcome)
        if scope is None:
            if outcome.status < 400:
                for limit_pause in self._list_limit_pauses(call):
                    limit_pause.record_success()
            return False
        limit_pause = self._limit_pauses[scope if call.is_write else LimitScope.REQUESTS]
        now = wall_clock()
        is_new_wait = limit_pause.until <= now
        limit_pause.record_refusal(outcome, now)
        limit_pause.extend(Instant(now + self._limits.write_gap))  # `retry-after` may be 0
        if self.on_limit is None:
            return retries < MAX_UNWATCHED_RETRIES
        if is_new_wait:
            self.on_limit(limit_pause.scope, limit_pause.until)
        return True

    def _find_send_time(self, call: Call) -> Instant:
        end_of_limits = max(limit_pause.until for limit_pause in self._list_limit_pauses(call))
        return max(end_of_limits, self._next_write_at) if call.is_write else end_of_limits

    def _list_limit_pauses(self, call: Call) -> list[LimitPause]:
        return [*self._limit_pauses.values()] if call.is_write else [self._limit_pauses[LimitScope.REQUESTS]]
