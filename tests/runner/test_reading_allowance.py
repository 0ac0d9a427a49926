"""The agent of a planner or a reviewer stays within its allowance, and the bot is told what it has used."""

import asyncio
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

from bot.basics.errors import Outage, UserMistake
from bot.record.draft import CrewFault
from bot.runner import meter
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.attempt.reviewing import booking
from bot.runner.jobs import session
from bot.runner.reading.agent import ReadingAgent
from bot.runner_api.jobs import JobInput, LeasedJob, ReportResult
from bot.runner_api.reviews import ReviewAllowance
from bot.runner_api.runs import ProfileLimits

pytestmark = pytest.mark.anyio
LAUNCH_JOB = LaunchSpec(AgentLaunchProfile("coder"), "acme/api", Path(), Path(), Path(), Path(), {})
LEASED_JOB = LeasedJob(lease="1", kind="planning", subject="acme/api#2", profile="coder", order=JobInput(1, {}))


def count_runs(agent, *runs):
    """Return ``agent`` after ``runs``. Each has its seconds, and the dollars that it reports."""
    for seconds, dollars in runs:
        with agent._count_run(agent._allot_next_run(LAUNCH_JOB)) as progress:
            progress.seconds = progress.alive = seconds
            progress.dollars = dollars
    return agent


def script_bot(requests, *answers):
    """Return a bot that adds to ``requests``, and gives ``answers`` in turn, of which it repeats the last."""

    async def call(_, request):
        answer = answers[min(len(requests), len(answers) - 1)]
        requests.append(request)
        if isinstance(answer, Exception):
            raise answer
        return answer

    async def call_with_retry(operation, request):
        try:
            return await call(operation, request)
        except Outage:  # A real connection tries again until its caller's time is up.
            raise TimeoutError from None

    return SimpleNamespace(call=call, call_with_retry=call_with_retry, call_or_raise_outage=call)


@pytest.mark.parametrize(
    ("most_dollars", "runs", "next_allowance", "charged"),
    [
        (16, [], (10, 12), 0),
        (16, [(60, 3), (120, 5)], (7, 6), 8),
        (16, [(60, None)], (9, 3), None),
        (16, [(60, 8), (60, None)], (8, 1.5), 14),
        (16, [(60, 1), (30, None)], (8.5, 10.5), 2),
        (16, [(60, 1), (150, None)], (6.5, 9), 4),
        (16, [(60, 0), (60, None)], (8, 3), None),
        (16, [(60, None), (60, 1)], (8, 2.25), None),
        (16, [(60, 16)], None, 16),
        (16, [(600, 1)], None, 1),
        (None, [(60, 8), (60, None)], (8, None), 8),
    ],
)
def test_next_run_gets_what_is_left_and_an_unknown_cost_is_estimated_only_from_earlier_reports(
    most_dollars, runs, next_allowance, charged
):
    agent = count_runs(ReadingAgent(None, 600, most_dollars), *runs)

    job = agent._allot_next_run(LAUNCH_JOB)

    assert (job and (job.minutes, job.dollars)) == next_allowance
    assert agent.dollars_to_charge == charged


def test_runner_that_is_lost_during_a_correction_has_told_the_bot_what_the_first_run_has_cost():
    agent = count_runs(ReadingAgent(None, 600, 16), (60, 1))
    with agent._count_run(agent._allot_next_run(LAUNCH_JOB)):
        assert agent.dollars_to_charge == 2


async def test_run_without_an_answer_does_not_pass_an_earlier_answer_off_as_its_own(tmp_path):
    workspace = tmp_path / "work"
    workspace.mkdir()
    (workspace / "answer.json").write_text("{}")
    profile = AgentLaunchProfile("coder", (sys.executable, "-S", "-c", ""))
    job = LaunchSpec(profile, "acme/api", workspace, workspace, tmp_path / "job", tmp_path / "log", {})

    result = await ReadingAgent(None, 60, None).ask(job, SimpleNamespace(number=1, prompt="Plan"), "answer.json")

    assert result.fault is CrewFault.NO_ANSWER_FILE


async def work_without_end(_=None):
    for _ in range(1_000):
        await asyncio.sleep(0)
    pytest.fail("it was not stopped")


def build_review(requests, *answers):
    parts = SimpleNamespace(
        profile=AgentLaunchProfile("coder"), workspaces=SimpleNamespace(git=None), bot=script_bot(requests, *answers)
    )
    claim = SimpleNamespace(
        spec=SimpleNamespace(token=10), seconds_used=90, dollars_spent=2, progress=SimpleNamespace()
    )
    return booking.BookedReview(parts, claim, AgentLaunchProfile("critic", limits={"daily_dollars": 9}))


async def test_review_is_booked_with_the_attempts_use_and_reports_its_own_also_after_an_error():
    async def review(agent):
        job = count_runs(agent, (60, 4))._allot_next_run(LAUNCH_JOB)
        assert (job.minutes, job.dollars) == (9, 3)
        raise OSError

    requests = []
    with pytest.raises(OSError):  # noqa: PT011 it has no message
        await build_review(requests, ReviewAllowance(seconds=600, dollars=8), False).run(review)

    begin, last = requests
    assert (begin.reviewer, begin.limits) == ("critic", ProfileLimits(daily_dollars=9))
    assert (begin.seconds, begin.dollars) == (90, 2)
    assert (last.name, last.seconds, last.dollars, last.is_last) == (begin.name, 60, 4, True)


@pytest.mark.parametrize(
    ("allowance", "words"),
    [(ReviewAllowance(seconds=600), "was stopped"), (ReviewAllowance(fault=CrewFault.AGENT_LIMIT), "used up")],
)
async def test_review_ends_when_the_bot_refuses_or_stops_it(allowance, words, monkeypatch):
    monkeypatch.setattr(meter, "REPORT_INTERVAL_SECONDS", 0)

    with pytest.raises(booking.NotReviewed, match=words):
        await build_review([], allowance, False).run(work_without_end)


@pytest.mark.parametrize(
    ("answers", "count"),
    [
        ([ReportResult(may_go_on=True), ReportResult()], 2),
        ([UserMistake("revoked")], 1),
        ([Outage("away")], 3),
        ([Outage("away"), ReportResult(may_go_on=True), Outage("away")], 5),
    ],
)
async def test_job_reports_its_agents_use_until_the_bot_stops_it_or_stays_away(answers, count, monkeypatch):
    monkeypatch.setattr(meter, "REPORT_INTERVAL_SECONDS", 0)
    monkeypatch.setattr(meter, "MAX_FAILED_REPORTS", 3)
    reports = []
    job = session.JobSession(script_bot(reports, *answers), LEASED_JOB, {}, print)
    job.count_agent(count_runs(ReadingAgent(None, 600, 8), (60, 4)))

    await job.keep_lease(work_without_end())

    assert [report.is_last for report in reports] == [False] * count + [True]
    assert {(report.seconds, report.dollars) for report in reports} == {(60, 4)}


async def test_result_does_not_count_unless_the_bot_has_recorded_it():
    answer = ReportResult(may_go_on=True)

    assert not await session.JobSession(script_bot([], answer), LEASED_JOB, {}, print).report({})


async def test_work_that_finishes_during_the_report_which_stops_it_keeps_its_result(monkeypatch):
    monkeypatch.setattr(meter, "REPORT_INTERVAL_SECONDS", 0)
    is_reporting = asyncio.Event()

    async def work():
        await is_reporting.wait()
        return "result"

    async def report_use():
        is_reporting.set()
        await asyncio.sleep(0)
        return False

    assert await meter.run_metered(work(), report_use) == "result"
