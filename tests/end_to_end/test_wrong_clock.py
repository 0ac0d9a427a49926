"""A real bot whose machine has a wrong clock, or was suspended, while GitHub's clock is correct."""

import asyncio
from pathlib import Path

import pytest

from bot.app.lifecycle import Running
from bot.basics.vocabulary import DAY, HOUR
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.sessions import SESSIONS
from bot.system.clock import wall_clock
from tests.cli.living import open_live_sandbox, wait_until_bot_idle
from tests.end_to_end.wrong_clock_harness import YEAR, Clock, bot
from tests.features.agents.sessions.served import SessionHarness, build_story_yaml, open_session_harness

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def create_sessions_and_claim(served: SessionHarness) -> None:
    """Create an open session, a closed session with a note, and a claim."""
    await served.create(sync_strategy="strong")
    await served.tool("note", text="keep this")
    await served.tool("close")
    await served.create()
    assert (await served.call("work.claim", "ada", item="WAZAA#29"))["ok"]


def summarize_state(run: Running) -> tuple[list[bool], int, bool]:
    """Return whether each session is closed, the number of claims, and whether the log's time is not in the future."""
    state = run.bot.state
    closed = sorted(session.closed is not None for session in SESSIONS.of(state).values())
    return closed, len(CLAIMS.of(state)), state.recorded_at < wall_clock() + HOUR


async def test_clock_jumping_a_year_ahead_expires_nothing_and_does_not_affect_log_timestamps(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path, story=build_story_yaml(2)) as life, bot(life, clock := Clock()) as run:
        await wait_until_bot_idle(life, run)
        async with open_session_harness(life, {"a": run}) as served:
            await create_sessions_and_claim(served)
        clock.ahead = YEAR
        run.bot.shell.run_due_timers()
        life.say("anna", "/ecos help")
        await wait_until_bot_idle(life, run)

        assert summarize_state(run) == ([False, True], 1, True)
        assert "/ecos link" in life.comments()[-1]


@pytest.mark.parametrize("api", [{}, {"ECOS_GITHUB_API_URL": "http://127.0.0.1:1/api"}])
async def test_startup_with_the_clock_a_year_ahead_keeps_sessions_and_claims_even_without_github(
    tmp_path: Path, api: dict[str, str]
) -> None:
    async with open_live_sandbox(tmp_path, story=build_story_yaml(2)) as life:
        async with bot(life, Clock()) as run:
            await wait_until_bot_idle(life, run)
            async with open_session_harness(life, {"a": run}) as served:
                await create_sessions_and_claim(served)
        async with bot(life, Clock(YEAR), **api) as run:
            while run.bot.state.term < 2 or not run.bot.shell.idle:
                assert not run.has_ended
                await asyncio.sleep(0.01)

            assert summarize_state(run) == ([False, True], 1, True)


async def test_first_log_entry_is_not_timestamped_by_a_wrong_local_clock(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life, bot(life, Clock(YEAR)) as run:
        assert (run.bot.ledger.get_head().recorded_at or 0) < wall_clock() + HOUR


@pytest.mark.long
async def test_after_a_long_suspend_sessions_get_their_warning_and_claims_a_grace_period(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path, story=build_story_yaml(2)) as life, bot(life, clock := Clock()) as run:
        await wait_until_bot_idle(life, run)
        async with open_session_harness(life, {"a": run}) as served:
            await create_sessions_and_claim(served)
        await wait_until_bot_idle(life, run)
        life.box.clock, clock.ahead = clock, 100 * DAY
        # Nobody calls: the bot asks GitHub by itself.
        while not all(session.warned for session in SESSIONS.of(run.bot.state).values()):
            assert not run.has_ended
            await asyncio.sleep(0.01)
        await wait_until_bot_idle(life, run)

        assert summarize_state(run) == ([False], 1, False)
