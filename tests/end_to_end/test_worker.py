"""``ecos worker`` in a process that has only the bot's address and a token."""

import json
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import replace
from pathlib import Path

import pytest

from bot.features.drafts.table import OPEN_DRAFTS
from bot.features.drafts.writers.draft_runner import DraftRunner
from bot.lab.sandbox import acts
from bot.messaging.bus.queue import QueueLimits
from bot.messaging.jobs.spread import WorkerInfo
from bot.orchestrator.leader import Leader
from bot.record.draft import CrewFault, DraftEngine
from bot.running import Running
from bot.system.clock import wall_clock
from bot.vocabulary import Duration
from tests.cli.living import LONG_TIMEOUTS, STORY, WAZAA, Life, lived_in, sandbox, settled
from tests.crews.provider import Provider
from tests.end_to_end.process import FRESH, Served, begin, ecos, until
from tests.end_to_end.test_operator_of_drafts import DOCS, PLAN

pytestmark = pytest.mark.anyio


@asynccontextmanager
async def worker(life: Life, replica: Running, name: str, queue: str) -> AsyncIterator[Served]:
    """From when it has started its first job."""
    _, token, _ = await ecos(life.environment, "token", "add", name, "--work", queue)
    given = {"ECOS_URL": replica.url, "ECOS_TOKEN": token, "ECOS_REQUEST_DEADLINE": "600"}
    given |= {name: value for name, value in life.environment.items() if "_LLM" in name}
    served = Served(await begin(given, "worker", command=FRESH), "")
    try:
        assert served.process.stdout is not None
        assert b"takes jobs" in await served.process.stdout.readline()
        assert b"started" in await served.process.stdout.readline()
        yield served
    finally:
        if served.process.returncode is None:
            served.process.terminate()
            assert (await served.ends(), served.err) == (0, "")


async def ask_for_a_draft(life: Life, replica: Running) -> str:
    await settled(life, replica)
    life.world.act(acts.EditIssue("anna", WAZAA, 29, None, PLAN), wall_clock())
    life.box.touched()
    await settled(life, replica)
    code, _, err = await ecos(life.environment, *DOCS)
    assert (code, "No worker takes the job" in err) == (0, True)
    await until(lambda: bool(replica.bot.messaging.dispatchers["crews"].cached_jobs))
    (job,) = json.loads((await ecos(life.environment, "jobs", "--json"))[1])
    assert (job["key"], job["state"]) == ("gerivdb/WAZAA#29", "waiting")
    return str(job["id"])


@pytest.mark.parametrize(("local", "timeout"), [("none", None), ("imports", None), ("crews", 0.01)])
async def test_a_large_import_is_read_by_a_worker_or_by_the_bot(
    tmp_path: Path, local: str, timeout: float | None, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.messaging.jobs.pages.WORKER_TIMEOUT_SECONDS", timeout)
    many = "".join(f"        - {{number: {n}, by: anna, title: T}}\n" for n in range(100, 310))
    async with sandbox(tmp_path, story=STORY.replace("acts:", f"{many}acts:")) as life:
        life.environment["ECOS_LOCAL_QUEUES"] = local
        async with lived_in(life) as replica:
            if local == "none":
                async with worker(life, replica, "w", "imports"):
                    await settled(life, replica)
            await settled(life, replica)
            assert len(replica.bot.state.items) == 213
    narrow = [one for one in life.world.store.tokens.values() if one.repositories]

    assert [(len(one.repositories or ()), {*one.permissions.values()}) for one in narrow] == (
        [(1, {"read"})] if local == "none" else []
    )


@pytest.mark.long
async def test_a_dropped_job_leads_to_a_draft_by_words(tmp_path: Path) -> None:
    async with sandbox(tmp_path) as life:
        life.environment["ECOS_LOCAL_QUEUES"] = "none"
        async with lived_in(life) as replica:
            job = await ask_for_a_draft(life, replica)
            assert "1 waiting, none running" in (await ecos(life.environment, "doctor"))[1]
            assert "only dead jobs" in (await ecos(life.environment, "jobs", "retry", job))[2]
            await ecos(life.environment, "jobs", "drop", job)
            await settled(life, replica)
            (draft,) = OPEN_DRAFTS.of(replica.bot.state).values()

    assert (draft.engine, draft.fault) == (DraftEngine.TEMPLATE, CrewFault.BROKEN)


@pytest.mark.long
async def test_a_waiting_job_holds_no_budget_and_hands_out_nothing_erased(tmp_path: Path) -> None:
    async with sandbox(tmp_path) as life:
        life.environment["ECOS_LOCAL_QUEUES"] = "none"
        async with lived_in(life) as replica:
            await ask_for_a_draft(life, replica)
            leader = replica.bot.replica.leader
            assert isinstance(leader, Leader)
            workers = leader._feature_workers
            assert [one._reserved_budgets for one in workers if isinstance(one, DraftRunner)] == [
                {}
            ]
            await ecos(life.environment, "erase", "WAZAA#29", "--yes")
            assert (
                await replica.bot.messaging.dispatchers["crews"].claim(WorkerInfo("w"), 0) is None
            )
            await settled(life, replica)
            assert not OPEN_DRAFTS.of(replica.bot.state)


@pytest.mark.long
async def test_a_crew_goes_to_another_worker_when_its_own_is_killed(tmp_path: Path) -> None:
    timeouts = replace(
        LONG_TIMEOUTS, jobs=QueueLimits(Duration(3_000), attempts=30, pause=Duration(0))
    )
    async with sandbox(tmp_path) as life, AsyncExitStack() as stack:
        provider = stack.enter_context(Provider())
        life.environment.update(provider.environment, ECOS_LOCAL_QUEUES="none")
        async with lived_in(life, timeouts) as replica:
            await ask_for_a_draft(life, replica)
            async with worker(life, replica, "first", "crews") as first:
                first.process.kill()
                await first.ends()
            async with worker(life, replica, "second", "crews"):
                await settled(life, replica)
            (draft,) = OPEN_DRAFTS.of(replica.bot.state).values()

    assert draft.engine is DraftEngine.CREW
    assert any("the model `openai/fake`" in one for one in life.comments())
