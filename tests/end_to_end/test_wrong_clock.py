"""A whole bot whose machine has a wrong clock, or has slept, beside a GitHub that knows the time."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass, replace
from pathlib import Path

import pytest

from bot.app import Adapters
from bot.running import Running, run_replica
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.sessions import SESSIONS
from bot.system.clock import wall_clock
from bot.vocabulary import DAY, HOUR, Instant
from tests.cli.living import LONG_TIMEOUTS, Life, sandbox, settled
from tests.features.sessions.served import Served, serving, story

pytestmark = pytest.mark.anyio

YEAR = 365 * DAY


@dataclass
class Clock:
    ahead: int = 0

    def __call__(self) -> Instant:
        return Instant(wall_clock() + self.ahead)


@asynccontextmanager
async def bot(life: Life, clock: Clock, **changed: str) -> AsyncIterator[Running]:
    settings = replace(life, environment=life.environment | changed).settings()
    async with run_replica(replace(settings, crews=None), LONG_TIMEOUTS, Adapters(clock)) as run:
        life.box.webhook_url = f"{run.url}/webhooks"
        yield run


async def fill(served: Served) -> None:
    """An open session, a closed one with a note, and a claim."""
    await served.create(sync_strategy="strong")
    await served.tool("note", text="keep this")
    await served.tool("close")
    await served.create()
    assert (await served.call("work.claim", "ada", item="WAZAA#29"))["ok"]


def kept(run: Running) -> tuple[list[bool], int, bool]:
    """Whether each session is closed, how many claims there are, and whether the log is of today."""
    state = run.bot.state
    closed = sorted(one.closed is not None for one in SESSIONS.of(state).values())
    return closed, len(CLAIMS.of(state)), state.recorded_at < wall_clock() + HOUR


async def test_a_clock_that_jumps_a_year_ahead_ends_nothing_and_dates_nothing(
    tmp_path: Path,
) -> None:
    async with sandbox(tmp_path, story=story(2)) as life, bot(life, clock := Clock()) as run:
        await settled(life, run)
        async with serving(life, {"a": run}) as served:
            await fill(served)
        clock.ahead = YEAR
        run.bot.shell.run_due_timers()
        life.say("anna", "/ecos help")
        await settled(life, run)

        assert kept(run) == ([False, True], 1, True)
        assert "/ecos link" in life.comments()[-1]


@pytest.mark.long
@pytest.mark.parametrize("api", [{}, {"ECOS_GITHUB_API_URL": "http://127.0.0.1:1/api"}])
async def test_a_start_with_a_clock_a_year_ahead_loses_nothing_with_or_without_github(
    tmp_path: Path, api: dict[str, str]
) -> None:
    async with sandbox(tmp_path, story=story(2)) as life:
        async with bot(life, Clock()) as run:
            await settled(life, run)
            async with serving(life, {"a": run}) as served:
                await fill(served)
        async with bot(life, Clock(YEAR), **api) as run:
            while run.bot.state.term < 2 or not run.bot.shell.idle:
                assert not run.has_ended
                await asyncio.sleep(0.01)

            assert kept(run) == ([False, True], 1, True)


async def test_the_first_entry_of_a_log_is_not_dated_by_a_wrong_clock(tmp_path: Path) -> None:
    async with sandbox(tmp_path) as life, bot(life, Clock(YEAR)) as run:
        assert (run.bot.ledger.get_head().recorded_at or 0) < wall_clock() + HOUR


@pytest.mark.long
async def test_after_a_real_sleep_sessions_age_and_holders_of_claims_get_time_to_show_up(
    tmp_path: Path,
) -> None:
    async with sandbox(tmp_path, story=story(2)) as life, bot(life, clock := Clock()) as run:
        await settled(life, run)
        async with serving(life, {"a": run}) as served:
            await fill(served)
        await settled(life, run)
        life.box.clock, clock.ahead = clock, 100 * DAY
        while kept(run)[0] != [True]:  # nobody calls: the bot asks GitHub by itself
            assert not run.has_ended
            await asyncio.sleep(0.01)
        await settled(life, run)

        assert kept(run) == ([True], 1, False)
