"""Tests of the clock that accepts a jump of the system time only if GitHub's ``Date`` header confirms it."""

import asyncio
from dataclasses import dataclass, field
from email.utils import formatdate

import pytest
from structlog.testing import capture_logs

from bot.basics.vocabulary import DAY, HOUR, Instant
from bot.system import checked_clock as checked
from bot.system.checked_clock import CheckedClock

NOW, WEEK, YEAR = 1_800_000_000_000, 7 * DAY, 365 * DAY


@dataclass
class Machine:
    """``wall``: what its clock shows; ``logged``: the time of the last entry."""

    wall: int = NOW
    logged: int | None = NOW
    steady: int = 5
    corrections: list[int] = field(default_factory=list)

    def start(self, *dates: int) -> CheckedClock:
        clock = CheckedClock(
            lambda: Instant(self.wall),
            lambda: self.steady,
            lambda: None if self.logged is None else Instant(self.logged),
        )
        clock.on_correction = lambda: self.corrections.append(clock())
        for github_time in dates:
            clock.observe_date_header(date(github_time))
        return clock

    def run(self, milliseconds: int) -> None:
        self.wall += milliseconds
        self.steady += milliseconds


def date(at: int) -> str:
    return formatdate(at / 1000, usegmt=True)


@pytest.mark.parametrize("jump", [YEAR, 60_000, -YEAR])
def test_clock_jump_not_confirmed_by_github_is_ignored(jump: int) -> None:
    clock = (machine := Machine()).start(NOW)
    machine.wall += jump
    machine.run(HOUR)
    assert (clock(), clock.machine_ahead_ms) == (NOW + HOUR, jump)
    clock.observe_date_header(date(NOW + HOUR - 2_000))
    assert clock.build_report() == {"now": NOW + HOUR, "ahead": jump, "refuted": True}
    machine.wall -= jump
    assert (clock(), clock.machine_ahead_ms, machine.corrections) == (NOW + HOUR, 0, [])


def test_clock_jump_after_suspend_is_accepted_once_github_confirms_it() -> None:
    clock = (machine := Machine()).start(NOW)
    machine.wall += WEEK
    clock.observe_date_header(date(NOW))  # it waited in the socket
    assert clock() == NOW
    clock.observe_date_header(date(NOW + WEEK))
    assert (clock(), machine.corrections) == (NOW + WEEK, [NOW + WEEK])


def test_wrong_clock_adopts_github_time_after_suspend() -> None:
    clock = (machine := Machine(NOW + YEAR)).start(NOW)
    machine.wall += WEEK
    clock.observe_date_header(date(NOW + WEEK))
    assert clock() == NOW + WEEK


@pytest.mark.parametrize("told", [date(NOW + YEAR), date(NOW - YEAR), None, "", "soon", "1 Jan 99999 00:00:00 GMT"])
def test_wrong_or_invalid_date_header_alone_does_not_move_clock(told: str | None) -> None:
    clock = Machine().start(NOW)
    clock.observe_date_header(told)
    assert (clock(), clock.machine_ahead_ms) == (NOW, 0)


def test_small_clock_steps_are_accepted_only_until_their_sum_exceeds_tolerance() -> None:
    clock = (machine := Machine()).start(NOW)
    machine.wall += 20_000
    assert clock() == NOW + 20_000
    machine.wall += 20_000
    assert clock() == NOW


@pytest.mark.parametrize(
    ("wall", "logged", "before", "after"),
    [
        pytest.param(NOW, NOW - WEEK, NOW - WEEK, NOW, id="stopped for a week"),
        pytest.param(NOW + YEAR, NOW - WEEK, NOW - WEEK, NOW, id="clock ahead"),
        pytest.param(NOW + YEAR, None, NOW + YEAR, NOW, id="clock ahead, no log"),
        pytest.param(NOW, NOW + YEAR, NOW, NOW, id="log ahead"),
        pytest.param(NOW + YEAR, NOW + YEAR, NOW + YEAR, NOW, id="both ahead"),
        pytest.param(NOW - YEAR, NOW - WEEK, NOW - YEAR, NOW - WEEK, id="clock behind"),
    ],
)
def test_startup_time_is_earlier_of_system_and_log_time_until_github_answers(
    wall: int, logged: int | None, before: int, after: int
) -> None:
    clock = Machine(wall, logged).start()
    assert clock() == before
    clock.observe_date_header(date(NOW))
    assert clock() == after


@pytest.mark.anyio
@pytest.mark.parametrize("logged", [NOW - WEEK, None])
async def test_clock_follows_replicated_log_time_and_retries_until_github_answers(
    monkeypatch: pytest.MonkeyPatch, logged: int | None
) -> None:
    monkeypatch.setattr(checked, "COMPARISON_INTERVAL_SECONDS", 0)
    clock, seen = (machine := Machine(NOW + YEAR, logged)).start(), []
    machine.logged = NOW - DAY

    async def ask() -> None:
        seen.append(clock())
        machine.logged = NOW - HOUR
        if len(seen) == 8:
            clock.observe_date_header(date(NOW))

    clock.request_github_time = ask
    running = asyncio.create_task(clock.run())
    while len(seen) < 8:
        assert not running.done()
        await asyncio.sleep(0)
    running.cancel()
    assert (seen, clock()) == ([NOW - DAY, *[NOW - HOUR] * 7], NOW)


@pytest.mark.anyio
@pytest.mark.parametrize(("github", "warnings"), [(None, 0), (NOW + DAY, 0), (NOW, 1)])
async def test_forward_clock_jump_logs_warning_only_if_github_disagrees(
    monkeypatch: pytest.MonkeyPatch, github: int | None, warnings: int
) -> None:
    monkeypatch.setattr(checked, "COMPARISON_INTERVAL_SECONDS", 0)
    clock = (machine := Machine()).start(NOW)
    machine.wall += DAY
    clock.observe_date_header(date(NOW))  # it waited in the socket

    async def ask() -> None:
        clock.observe_date_header(None if github is None else date(github))

    clock.request_github_time = ask
    with capture_logs() as logs:
        running = asyncio.create_task(clock.run())
        for _ in range(20):
            await asyncio.sleep(0)
        running.cancel()
    assert len(logs) == warnings
