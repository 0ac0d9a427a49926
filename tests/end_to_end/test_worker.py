"""``ecos worker`` in a process that has only the bot's address and a token."""

import json
from contextlib import AsyncExitStack
from copy import replace
from pathlib import Path

import pytest

from bot.app.lifecycle import Running
from bot.basics.vocabulary import Duration
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.plans.drafts.writers.draft_runner import DraftRunner
from bot.lab.sandbox import acts
from bot.messaging.bus.queue import QueueLimits
from bot.messaging.jobs.worker_choice import WorkerInfo
from bot.orchestrator.leader import Leader
from bot.record.draft import CrewFault, DraftAuthorKind
from bot.system.clock import wall_clock
from tests.cli.living import (
    LONG_TIMEOUTS,
    STORY,
    WAZAA,
    LiveSandbox,
    open_live_sandbox,
    run_bot_in_sandbox,
    wait_until_bot_idle,
)
from tests.crews.provider import Provider
from tests.end_to_end.operator_of_drafts_harness import DOCS, PLAN
from tests.end_to_end.process import ecos, wait_until
from tests.end_to_end.worker_harness import run_worker

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def ask_for_a_draft(life: LiveSandbox, replica: Running) -> str:
    await wait_until_bot_idle(life, replica)
    life.world.act(acts.EditIssue("anna", WAZAA, 29, None, PLAN), wall_clock())
    life.box.touched()
    await wait_until_bot_idle(life, replica)
    code, _, err = await ecos(life.environment, *DOCS)
    assert (code, "No worker takes the job" in err) == (0, True)
    await wait_until(lambda: bool(replica.bot.messaging.dispatchers["crews"].cached_jobs))
    (job,) = json.loads((await ecos(life.environment, "jobs", "--json"))[1])
    assert (job["key"], job["state"]) == ("gerivdb/WAZAA#29", "waiting")
    return str(job["id"])


@pytest.mark.parametrize(
    ("local", "timeout"),
    [
        ("none", None),
        pytest.param("imports", None, marks=pytest.mark.long),
        pytest.param("crews", 0.01, marks=pytest.mark.long),
    ],
)
async def test_large_import_completes_on_a_worker_with_a_read_only_token_or_in_the_bot(
    tmp_path: Path, local: str, timeout: float | None, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.messaging.jobs.pages.WORKER_TIMEOUT_SECONDS", timeout)
    many = "".join(f"        - {{number: {n}, by: anna, title: T}}\n" for n in range(100, 310))
    async with open_live_sandbox(tmp_path, story=STORY.replace("acts:", f"{many}acts:")) as life:
        life.environment["ECOS_LOCAL_QUEUES"] = local
        async with run_bot_in_sandbox(life) as replica:
            if local == "none":
                async with run_worker(life, replica, "w", "imports"):
                    await wait_until_bot_idle(life, replica)
            await wait_until_bot_idle(life, replica)
            assert len(replica.bot.state.items) == 213
    narrow = [token for token in life.world.store.tokens.values() if token.repositories]

    assert [(len(token.repositories or ()), {*token.permissions.values()}) for token in narrow] == (
        [(1, {"read"})] if local == "none" else []
    )


@pytest.mark.long
async def test_dropping_a_crew_job_falls_back_to_a_draft_without_a_model(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life:
        life.environment["ECOS_LOCAL_QUEUES"] = "none"
        async with run_bot_in_sandbox(life) as replica:
            job = await ask_for_a_draft(life, replica)
            assert "1 waiting, none running" in (await ecos(life.environment, "doctor"))[1]
            assert "only dead jobs" in (await ecos(life.environment, "jobs", "retry", job))[2]
            await ecos(life.environment, "jobs", "drop", job)
            await wait_until_bot_idle(life, replica)
            (draft,) = OPEN_DRAFTS.of(replica.bot.state).values()

    assert (draft.engine, draft.fault) == (DraftAuthorKind.TEMPLATE, CrewFault.BROKEN)


@pytest.mark.long
async def test_queued_crew_job_reserves_no_budget_and_is_not_dispatched_after_erasure(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life:
        life.environment["ECOS_LOCAL_QUEUES"] = "none"
        async with run_bot_in_sandbox(life) as replica:
            await ask_for_a_draft(life, replica)
            leader = replica.bot.replica.leader
            assert isinstance(leader, Leader)
            workers = leader._feature_workers
            first, *others = (worker for worker in workers if isinstance(worker, DraftRunner))
            assert first._budgets.reserved == {}
            assert all(other._budgets.reserved is first._budgets.reserved for other in others)
            await ecos(life.environment, "erase", "WAZAA#29", "--yes")
            assert await replica.bot.messaging.dispatchers["crews"].claim(WorkerInfo("w"), 0) is None
            await wait_until_bot_idle(life, replica)
            assert not OPEN_DRAFTS.of(replica.bot.state)


@pytest.mark.long
async def test_crew_job_moves_to_another_worker_when_its_worker_is_killed(tmp_path: Path) -> None:
    timeouts = replace(LONG_TIMEOUTS, jobs=QueueLimits(Duration(3_000), attempts=30, pause=Duration(0)))
    async with open_live_sandbox(tmp_path) as life, AsyncExitStack() as stack:
        provider = stack.enter_context(Provider())
        life.environment.update(provider.environment, ECOS_LOCAL_QUEUES="none")
        async with run_bot_in_sandbox(life, timeouts) as replica:
            await ask_for_a_draft(life, replica)
            async with run_worker(life, replica, "first", "crews") as first:
                first.process.kill()
                await first.wait_for_exit_code()
            async with run_worker(life, replica, "second", "crews"):
                await wait_until_bot_idle(life, replica)
            (draft,) = OPEN_DRAFTS.of(replica.bot.state).values()

    assert draft.engine is DraftAuthorKind.CREW
    assert any("the model `openai/fake`" in comment for comment in life.comments())
