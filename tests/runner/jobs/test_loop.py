"""The loop of jobs says why it gets none, and ends its jobs in order."""

import asyncio
from contextlib import nullcontext
from dataclasses import dataclass
from types import SimpleNamespace
from unittest.mock import AsyncMock

import pytest

from bot.basics.errors import Outage, UserMistake
from bot.runner.connection import BotConnection
from bot.runner.folder import Folder
from bot.runner.jobs import loop
from bot.runner.jobs.kinds import verdicts
from bot.runner.jobs.local import LocalProfiles
from bot.runner_api.jobs import JobInput, LeasedJob, ReportResult, TakeJob, TakeResult, WaitingJob
from bot.runner_api.operations import REPORT_JOB
from bot.system.tasks import cancel_and_wait, wait_for

pytestmark = pytest.mark.anyio

JOB = LeasedJob(lease="1", kind="verdicts", subject="shop/api#2", profile="kilo", order=JobInput(1, {}))


class ScriptedBot(BotConnection):
    """Answers the requests for jobs with ``answers``, of which it repeats the last."""

    def __init__(self, *answers):
        self.answers = [*answers]
        self.reports = []

    async def call(self, operation, params, token=""):
        if operation is REPORT_JOB:
            self.reports.append(params)
            return ReportResult(may_go_on=True)
        answer = self.answers.pop(0) if len(self.answers) > 1 else self.answers[0]
        if isinstance(answer, Exception):
            raise answer
        return answer


@dataclass
class Parts:
    item: str = ""
    pulls = SimpleNamespace(fetch_own_account=AsyncMock(return_value=None))

    def gather_secrets(self):
        return SimpleNamespace(mask=str)


class NoProfiles:
    async def list_offered_profiles(self, waiting):
        return []

    def open_parts(self, profile):
        return nullcontext(Parts())


def build_loop(bot, tell=print):
    return loop.JobLoop(bot, NoProfiles(), TakeJob(runner="laptop"), tell)


async def test_refusal_of_the_bot_is_told_once():
    told = []
    words = "shop/api#7 has no method"
    jobs = build_loop(ScriptedBot(UserMistake(words)), told.append)

    assert [await jobs.run_until_idle() for _ in range(2)] == [False, False]

    assert [words in sentence for sentence in told] == [True]


@pytest.mark.parametrize(
    ("obstacle", "words"),
    [
        ("not-granted", "--jobs"),
        ("repositories", "repositories"),
        ("wrapper", "ECOS_BUBBLEWRAP=yes"),
        ("commands", "description"),
    ],
)
async def test_runner_says_once_why_it_may_not_take_a_job_that_nobody_takes(obstacle, words):
    told = []
    untaken = WaitingJob(kind="merge_test", subject="shop/api#2", profile="kilo", own_obstacle=obstacle)
    other = WaitingJob(kind="pin", subject="shop/api#3", profile="kilo")
    jobs = build_loop(ScriptedBot(TakeResult(waiting=(untaken, other))), told.append)

    assert [await jobs.run_until_idle() for _ in range(2)] == [False, False]

    assert ["shop/api#2" in sentence and words in sentence for sentence in told] == [True]


async def test_command_waits_out_a_short_outage_but_not_a_bot_that_has_ended(monkeypatch):
    monkeypatch.setattr(loop, "OUTAGE_POLL_SECONDS", 0)
    assert not await build_loop(ScriptedBot(Outage("no leader"), TakeResult())).run_until_idle()
    monkeypatch.setattr(loop, "MAX_OUTAGE_SECONDS", 0)

    with pytest.raises(Outage, match="no bot runs"):
        await wait_for(build_loop(ScriptedBot(Outage("no bot runs"))).run_until_idle(), 2)


async def test_bug_in_a_job_is_its_fault_and_does_not_stop_the_runner(monkeypatch):
    async def run_job(session):
        raise KeyError("head")

    monkeypatch.setattr(verdicts, "run_job", run_job)
    told = []
    bot = ScriptedBot(TakeResult(JOB), TakeResult())

    assert await build_loop(bot, told.append).run_until_idle()

    (report,), (sentence,) = bot.reports, told
    assert "KeyError('head')" in report.fault
    assert "in run_job" in sentence


async def test_job_cleans_up_and_reports_its_use_however_often_its_loop_is_cancelled(monkeypatch):
    has_begun = asyncio.Event()
    steps = []

    async def run_job(session):
        has_begun.set()
        try:
            await asyncio.Event().wait()
        finally:
            await asyncio.sleep(0.05)
            steps.append("cleaned up")

    monkeypatch.setattr(verdicts, "run_job", run_job)
    bot = ScriptedBot(TakeResult(JOB), TakeResult())
    task = asyncio.create_task(build_loop(bot).run_until_idle())
    await has_begun.wait()

    await cancel_and_wait(task, repeat_seconds=0.001)

    assert (steps, [report.is_last for report in bot.reports]) == (["cleaned up"], [True])


@pytest.mark.parametrize(
    ("obstacle", "own_subjects", "offered"), [("no-runner", (), ["kilo"]), ("", (), []), ("", ("draft",), ["kilo"])]
)
async def test_profile_that_has_never_run_here_does_not_compete_with_a_connected_runner(
    tmp_path, monkeypatch, obstacle, own_subjects, offered
):
    monkeypatch.setattr(LocalProfiles, "_enroll", lambda *_: asyncio.sleep(0))
    profiles = LocalProfiles(
        environment={"HOME": str(tmp_path), "ECOS_BUBBLEWRAP": "no"},
        folder=Folder(tmp_path),
        bot=ScriptedBot(),
        open_runner_parts=NoProfiles().open_parts,
        tell=print,
        own_subjects=own_subjects,
    )
    job = WaitingJob(kind="planning", subject="draft", profile="kilo", is_personal=True, obstacle=obstacle)

    assert [offered_profile.name for offered_profile in await profiles.list_offered_profiles([job])] == offered
