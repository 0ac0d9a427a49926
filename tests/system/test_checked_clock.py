"""The checked clock: which jumps count, and what a bot with a wrong clock keeps."""

import asyncio
from dataclasses import dataclass, field
from email.utils import formatdate

import pytest
from structlog.testing import capture_logs

from bot.system import checked_clock as checked
from bot.system.checked_clock import CheckedClock
from bot.vocabulary import DAY, HOUR, Instant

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
        for one in dates:
            clock.observe_date_header(date(one))
        return clock

    def run(self, milliseconds: int) -> None:
        self.wall += milliseconds
        self.steady += milliseconds


def date(at: int) -> str:
    return formatdate(at / 1000, usegmt=True)


@pytest.mark.parametrize("jump", [YEAR, 60_000, -YEAR])
def test_a_jump_that_github_does_not_confirm_is_ignored(jump: int) -> None:
    clock = (machine := Machine()).start(NOW)
    machine.wall += jump
    machine.run(HOUR)
    assert (clock(), clock.machine_ahead_ms) == (NOW + HOUR, jump)
    clock.observe_date_header(date(NOW + HOUR - 2_000))
    assert clock.build_report() == {"now": NOW + HOUR, "ahead": jump, "refuted": True}
    machine.wall -= jump
    assert (clock(), clock.machine_ahead_ms, machine.corrections) == (NOW + HOUR, 0, [])


def test_a_week_of_sleep_counts_when_github_confirms_it() -> None:
    clock = (machine := Machine()).start(NOW)
    machine.wall += WEEK
    clock.observe_date_header(date(NOW))  # it waited in the socket
    assert clock() == NOW
    clock.observe_date_header(date(NOW + WEEK))
    assert (clock(), machine.corrections) == (NOW + WEEK, [NOW + WEEK])


def test_a_machine_with_a_wrong_clock_that_slept_gets_the_time_of_github() -> None:
    clock = (machine := Machine(NOW + YEAR)).start(NOW)
    machine.wall += WEEK
    clock.observe_date_header(date(NOW + WEEK))
    assert clock() == NOW + WEEK


@pytest.mark.parametrize(
    "told", [date(NOW + YEAR), date(NOW - YEAR), None, "", "soon", "1 Jan 99999 00:00:00 GMT"]
)
def test_a_date_alone_moves_nothing(told: str | None) -> None:
    clock = Machine().start(NOW)
    clock.observe_date_header(told)
    assert (clock(), clock.machine_ahead_ms) == (NOW, 0)


def test_small_steps_are_followed_but_do_not_add_up_unchecked() -> None:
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
def test_the_time_at_a_start_before_and_after_github_answers(
    wall: int, logged: int | None, before: int, after: int
) -> None:
    clock = Machine(wall, logged).start()
    assert clock() == before
    clock.observe_date_header(date(NOW))
    assert clock() == after


@pytest.mark.anyio
@pytest.mark.parametrize("logged", [NOW - WEEK, None])
async def test_without_github_a_member_counts_on_from_what_it_copies_and_keeps_asking(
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
async def test_a_jump_ahead_gets_a_warning_only_if_github_disagrees(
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
